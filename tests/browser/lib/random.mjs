// Choices that a seed repeats.

export class Random {
  #state;

  /** @param {number} seed */
  constructor(seed) {
    this.#state = seed;
  }

  /** A number from 0 up to, but not including, 1. */
  fraction() {
    this.#state = (Math.imul(this.#state ^ (this.#state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return this.#state / 2 ** 32;
  }

  /** @type {<T>(choices: T[]) => T} */
  pick(choices) {
    return choices[Math.floor(this.fraction() * choices.length)];
  }
}
