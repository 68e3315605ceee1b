// A worker that does one job at a time.

/** @import { Answer, Engine, Runner } from "./types.js" */

export class Jobs {
  /** @type {Runner | undefined} */
  #runner;
  /** @type {((answer: Answer) => void) | undefined} */
  #listener;
  #engine;

  /**
   * @param {Engine} engine
   * @param {AbortSignal} closed
   */
  constructor(engine, closed) {
    this.#engine = engine;
    closed.addEventListener("abort", () => this.#runner?.stop());
  }

  get isBusy() {
    return this.#listener !== undefined;
  }

  /**
   * Cancels the job before.
   *
   * @param {object} job
   * @param {(answer: Answer) => void} listener
   */
  ask(job, listener) {
    this.#runner ??= this.#engine.startRunner((text) => {
      const [answer, heard] = [JSON.parse(text), this.#listener];
      if (answer.is === "done") this.#listener = undefined;
      heard?.(answer);
    });
    this.#listener = listener;
    this.#runner.ask(JSON.stringify(job));
  }

  stop() {
    // An idle worker stays, so that the next job starts at once.
    if (this.isBusy) this.#runner?.stop();
    this.#listener = undefined;
  }
}
