// Prints the size of every file of the built page, raw and compressed. Then compares two sizes with
// their budgets: the wasm, and all files that a visitor loads before the page can be used. Fails
// only above `TOLERANCE` times a budget, so watch the printed ratios.

import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";

const [folder] = process.argv.slice(2);
if (!folder) {
  console.error("usage: node sizes.mjs <folder>");
  process.exit(2);
}

// The budgets, in bytes after brotli compression.
const WASM_MAX = 800_000;
const START_MAX = 860_000;
const TOLERANCE = 1.5;
// The files that the page does not need to start. They do not count towards `START_MAX`.
const LATER = /^(worker.*\.js|sw\.js|.*\.png|.*\.webmanifest|.*\.go|.*\.jsonl)$/;

const files = readdirSync(folder, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
  .sort();

const rows = files.map((file) => {
  const bytes = readFileSync(file);
  const sizes = [bytes, gzipSync(bytes, { level: 9 }), brotliCompressSync(bytes)];
  return [relative(folder, file), ...sizes.map(({ length }) => length)];
});
const total = [1, 2, 3].map((column) => rows.reduce((sum, row) => sum + row[column], 0));

const width = Math.max(5, ...rows.map(([name]) => name.length));
const kib = (bytes) => `${(bytes / 1024).toFixed(1)} KiB`.padStart(12);
const line = ([name, ...sizes]) => name.padEnd(width) + sizes.map(kib).join("");
const title = (word) => word.padStart(12);

console.log(" ".repeat(width) + ["raw", "gzip", "brotli"].map(title).join(""));
rows.forEach((row) => console.log(line(row)));
console.log(line(["total", ...total]));

const brotli = (wanted) =>
  rows.filter(([name]) => wanted(name)).reduce((sum, [, , , size]) => sum + size, 0);
const isWasm = (name) => name.endsWith(".wasm");
const isFirst = (name) => !LATER.test(name);
const kb = (bytes) => (bytes / 1000).toFixed(1);
const ratios = [
  ["the program", brotli(isWasm), WASM_MAX],
  ["all before interaction", brotli(isFirst), START_MAX],
].map(([what, size, max]) => {
  const ratio = size / max;
  console.log(`${what}: ${kb(size)} KB after brotli, ${ratio.toFixed(2)} of ${max / 1000} KB`);
  return ratio;
});
if (ratios.some((ratio) => ratio > TOLERANCE)) {
  console.error(`far above the budget: more than ${TOLERANCE} of it`);
  process.exit(1);
}
