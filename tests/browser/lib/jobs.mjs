// Gives jobs to the worker of the editor, without its user interface.

import { readFileSync } from "node:fs";

/** A file of `tests/labs/javascript`. */
export const sample = (name) => readFileSync(new URL(`../../labs/javascript/${name}`, import.meta.url), "utf8");

/** The reference solution, without what later stages teach. */
export const solutionOf = (stage) => sample("by-stage.js").replace("const STAGE = 11;", `const STAGE = ${stage};`);

/** The answers to each job, without progress and end. One runner does them all. */
export const answersToAll = (page, jobs) =>
  page.evaluate(async (jobs) => {
    let listen;
    const runner = (await window.raftEditor()).startRunner((text) => listen(JSON.parse(text)));
    const all = [];
    for (const job of jobs) {
      const answers = [];
      await new Promise((resolve) => {
        listen = (answer) => (answer.is === "done" ? resolve() : answer.is !== "running" && answers.push(answer));
        runner.ask(JSON.stringify(job));
      });
      all.push(answers);
    }
    runner.stop();
    return all;
  }, jobs);

export const answersTo = async (page, job) => (await answersToAll(page, [job]))[0];

/** The mistake that has ended a job. */
export const mistakeIn = (answers) => answers.at(-1).mistake ?? answers.at(-1).outcome?.mistake;

/** The names of the checks that are not passed. */
export const notPassed = (answers) =>
  answers.filter(({ outcome }) => outcome !== "passed").map(({ check, mistake }) => check ?? mistake.kind);
