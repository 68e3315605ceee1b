// Runs the command `raft-sim` for the tests.

import { spawn, spawnSync } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { defer } from "./cleanup.mjs";
import { DIST } from "./server.mjs";

const BUILT = fileURLToPath(new URL("../../../target/debug/raft-sim", import.meta.url));

/**
 * A program, where it runs, and its environment.
 * @typedef {{ program: string, cwd: string, env: NodeJS.ProcessEnv }} Setup
 */

/**
 * The program of the tests' build, which has no page and serves the built one.
 * @param {string} cwd
 * @returns {Setup}
 */
export const withBuiltPage = (cwd) => ({
  program: process.env.RAFT_SIM || BUILT,
  cwd,
  env: { ...process.env, RAFT_PLAYGROUND_DIST: DIST },
});

/**
 * Runs the program to its end, and returns what it has printed.
 * @param {Setup} setup
 * @param {string[]} args
 */
export function output({ program, ...options }, args) {
  const ended = spawnSync(program, args, { ...options, encoding: "utf8" });
  const { stdout, stderr, status, error } = ended;
  if (status !== 0 && status !== 1) throw new Error(`${program} ${args}: ${error ?? stderr}`);
  return stdout;
}

/**
 * Starts a command that serves the page until the test `t` ends. Resolves to the address.
 * @param {import("node:test").TestContext} t
 * @param {Setup} setup
 * @param {string[]} args
 */
export async function served(t, { program, cwd, env }, args) {
  // The test has its own browser. `true` stands in for the user's.
  const options = { cwd, env: { ...env, BROWSER: "true" }, stdio: ["ignore", "pipe", "inherit"] };
  const server = spawn(program, args, options);
  defer(t, () => server.kill());
  for await (const line of createInterface(server.stdout)) {
    const [, url] = /^serving (\S+)/.exec(line) ?? [];
    if (url) return url;
  }
  throw new Error(`${program} ${args} has ended without serving`);
}
