// Finds the loop that has used up the fuel. QuickJS names only the last call before it stopped, which
// may be inside the loop or before it. The script's indentation tells the rest.

import { run, withoutComment } from "./run.js";

const LOOP = /\b(while|for)\s*\(|\bdo\s*\{/;
/** A loop that counts is less likely to be endless. */
const OPEN_LOOP = /\bwhile\s*\(|\bfor\s*\([^;]*;\s*;|\bdo\s*\{/;
const METHOD = /^\s*(function\b|(?!(if|for|while|switch|catch)\b)[\w$#]+\s*\(.*\)\s*\{)/;

/** @type {(line: number) => string} */
const textOf = (line) => withoutComment(run.lines[line - 1] ?? "");
/** @type {(line: number) => number} An empty line ends no block. */
const indentOf = (line) => (textOf(line).trim() ? textOf(line).search(/\S/) : Infinity);

/**
 * A line, and the first lines of the blocks around it up to its method.
 * @param {number} line
 */
function blocksAround(line) {
  const blocks = [line];
  for (let above = line - 1; above > 0 && !METHOD.test(textOf(blocks[blocks.length - 1])); above--) {
    if (indentOf(above) < indentOf(blocks[blocks.length - 1])) blocks.push(above);
  }
  return blocks;
}

/**
 * The lines after a line, up to the end of its method.
 * @param {number} line
 */
function restOfMethod(line) {
  const indent = indentOf(Math.min(...blocksAround(line)));
  const rest = [];
  for (let below = line + 1; below <= run.lines.length && indentOf(below) > indent; below++) rest.push(below);
  return rest;
}

/**
 * The line of the likeliest loop, if there is any.
 * @param {number[]} lines The lines of a stack, the innermost first.
 */
export function loopNear(lines) {
  const near = [...lines.flatMap(blocksAround), ...lines.slice(0, 1).flatMap(restOfMethod)];
  return near.find((line) => OPEN_LOOP.test(textOf(line))) ?? near.find((line) => LOOP.test(textOf(line)));
}
