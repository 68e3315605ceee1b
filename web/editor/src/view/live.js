// Live play. The run is a recording that reaches a little beyond the shown moment. It is computed
// again from its start when the user does something to the cluster, or when time nears its end.
// The same code, seed and commands give the same run, so the past does not change.

/** @import { Jobs } from "./jobs.js" */
/** @import { Mistake, Moment, Run } from "./types.js" */

/** The length of a run that the worker accepts. */
export const LIVE_US_MAX = 60_000_000;
const AHEAD_US = 10_000_000;
/** The run is extended when no more than this is left of it. */
const RESERVE_US = 4_000_000;

/**
 * @typedef {object} LiveListener
 * @property {(run: Run, code: string, how: "new-live" | "live") => void} played
 * @property {(mistake: Mistake, isOver: boolean) => void} failed `isOver` if no run is left to show.
 */

export class Live {
  /** The code of the shown run. Undefined until the first recording has arrived. @type {string | undefined} */
  code;
  /** True while the user waits for a recording. That for more time is computed unseen. */
  isAwaited = false;
  /** The mistake that ends the run, until time has reached it. @type {Mistake | null} */
  #mistakeAhead = null;
  /** @type {unknown[]} */
  #commands = [];
  /** The code of the last job. */
  #asked = "";
  #nowUs = 0;
  #untilUs = 0;

  /**
   * @param {Jobs} jobs
   * @param {{ stage: number, seed: number }} settings
   * @param {LiveListener} listener
   */
  constructor(jobs, settings, listener) {
    this.jobs = jobs;
    this.settings = settings;
    this.listener = listener;
  }

  get hasEnded() {
    return this.#nowUs >= LIVE_US_MAX;
  }

  /**
   * Computes the run with this code and the commands so far.
   *
   * @param {string} code
   */
  play(code, isAwaited = true) {
    this.isAwaited = isAwaited;
    this.#asked = code;
    this.#untilUs = Math.min(LIVE_US_MAX, this.#nowUs + AHEAD_US);
    const job = { do: "live", code, ...this.settings, commands: this.#commands, until_us: this.#untilUs };
    this.jobs.ask(job, (answer) => {
      if (answer.is !== "running") this.isAwaited = false;
      if (answer.is === "played") {
        const how = this.code === undefined ? "new-live" : "live";
        [this.code, this.#mistakeAhead] = [code, answer.mistake];
        this.listener.played(answer.run, code, how);
        this.#tellMistake();
      } else if (answer.is === "mistake") {
        const before = this.code === code ? undefined : this.code;
        this.listener.failed(answer.mistake, before === undefined);
        // The edits cannot run, so the run goes on with the code before them.
        if (before !== undefined) this.play(before);
      }
    });
  }

  /** @param {Moment} moment */
  hear({ nowUs, commands }) {
    if (this.code === undefined) return;
    const isNew = JSON.stringify(commands) !== JSON.stringify(this.#commands);
    [this.#nowUs, this.#commands] = [nowUs, commands];
    const isShort = this.#untilUs < LIVE_US_MAX && this.#untilUs - nowUs <= RESERVE_US && !this.jobs.isBusy;
    if (isNew || isShort) this.play(this.#asked, isNew);
    else this.#tellMistake();
  }

  #tellMistake() {
    const mistake = this.#mistakeAhead;
    if (!mistake || this.#nowUs < (mistake.at_us ?? 0)) return;
    this.#mistakeAhead = null;
    this.listener.failed(mistake, false);
  }
}
