// The results of the checks, and what they say about a stage.

/** @import { ShownRun } from "./shown-run.js" */
/** @import { Mistake, Outcome, Text } from "./types.js" */

/** @typedef {"passed" | "failed" | "not-reached" | "mistake"} Verdict */

/**
 * @typedef {object} Result
 * @property {Verdict} verdict
 * @property {string} fingerprint That of the code that was checked.
 * @property {number} runs
 * @property {ShownRun} [run]
 * @property {boolean} [isRuledOut] True if it has passed because the Raft never gets into its situation.
 * @property {Text} [awaited] What a check that was not reached has waited for.
 * @property {Mistake} [mistake]
 */

/** @typedef {{ status: Verdict | "running" | "open", isOld: boolean }} Standing */

/** @type {(outcome: Outcome) => Pick<Result, "verdict" | "isRuledOut" | "awaited" | "mistake">} */
export function verdictOf(outcome) {
  if (outcome === "ruled_out") return { verdict: "passed", isRuledOut: true };
  if (typeof outcome === "string") return { verdict: outcome };
  if ("mistake" in outcome) return { verdict: "mistake", mistake: outcome.mistake };
  return { verdict: "not-reached", awaited: outcome.not_reached.awaited };
}

/** @type {(check: string) => boolean} False for a directed scenario. */
export const isRandom = (check) => check.startsWith("random-");

export class Checks {
  /** @type {Map<string, Result>} */
  results = new Map();
  /** @type {{ check: string, done: number, runs: number } | undefined} */
  running;
  /** The fingerprint of the code in the editor. */
  fingerprint = "";

  /** @param {string[][]} names The checks of each stage. */
  constructor(names) {
    this.names = names;
  }

  /** @param {number} stage */
  of(stage) {
    return this.names[stage - 1];
  }

  /** @param {string} check */
  stageOf(check) {
    return this.names.findIndex((names) => names.includes(check)) + 1;
  }

  /** @type {(check: string) => Standing} */
  standing(check) {
    if (this.running?.check === check) return { status: "running", isOld: false };
    const result = this.results.get(check);
    return { status: result?.verdict ?? "open", isOld: !!result && result.fingerprint !== this.fingerprint };
  }

  /**
   * A stage has passed only if each of its checks has.
   *
   * @type {(stage: number) => Standing}
   */
  standingOfStage(stage) {
    const all = this.of(stage).map((check) => this.standing(check));
    const isOld = all.some((it) => it.isOld);
    if (all.every((it) => it.status === "passed")) return { status: "passed", isOld };
    const bad = all.filter((it) => it.status !== "passed" && it.status !== "open");
    const worst = bad.find((it) => it.status === "running") ?? bad.find((it) => !it.isOld) ?? bad[0];
    return worst ?? { status: "open", isOld: false };
  }

  /**
   * The checks of the stages before this one that the present code does not pass.
   *
   * @param {number} stage
   */
  failingBefore(stage) {
    const fails = (/** @type {string} */ check) => {
      const { status, isOld } = this.standing(check);
      return !isOld && !["passed", "open", "running"].includes(status);
    };
    return this.names.slice(0, stage - 1).flat().filter(fails);
  }

  /**
   * What the present code has passed, if that is this stage and all before it.
   *
   * @param {number} stage
   */
  passedUpTo(stage) {
    const checks = this.names.slice(0, stage).flat();
    const passes = checks.map((check) => this.standing(check)).every((it) => it.status === "passed" && !it.isOld);
    const runs = checks.reduce((sum, check) => sum + (this.results.get(check)?.runs ?? 0), 0);
    const ruledOut = checks.filter((check) => this.results.get(check)?.isRuledOut).length;
    return passes ? { checks: checks.length, runs, ruledOut } : undefined;
  }
}
