// Makes the files of the editor: `node bundle.mjs BINDINGS OUT`. `BINDINGS` is the folder that
// wasm-bindgen has written for `checks/`. `xtask/page` runs this.

import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

import { build } from "esbuild";

const folder = fileURLToPath(new URL(".", import.meta.url));
const [bindings, out] = process.argv.slice(2).map((path) => resolve(path));
/** @type {(path: string) => string} */
const read = (path) => readFileSync(join(folder, path), "utf8");

/** @param {string} name */
const inBoth = (name) => ({ en: read(`src/${name}.js`), zh: read(`src/${name}.zh.js`) });

rmSync(out, { recursive: true, force: true });
await build({
  absWorkingDir: folder,
  entryPoints: ["src/index.js", "src/worker.js"],
  outdir: out,
  bundle: true,
  minify: true,
  format: "esm",
  charset: "utf8",
  // The browsers that `www/index.html` names.
  target: ["chrome97", "firefox98", "safari16"],
  alias: { "raft-checks": join(bindings, "raft_checks.js") },
  define: { SKELETONS: JSON.stringify({ peer: inBoth("skeleton"), store: inBoth("store-skeleton") }) },
  banner: { js: "// Contains code of others: see licenses.txt." },
}).catch(() => process.exit(1));
copyFileSync(join(bindings, "raft_checks_bg.wasm"), join(out, "checks.wasm"));
copyFileSync(join(folder, "node_modules/quickjs-wasi/quickjs.wasm"), join(out, "quickjs.wasm"));

/** @type {[string, { dev?: boolean, version: string }][]} */
const packages = Object.entries(JSON.parse(read("package-lock.json")).packages);
const licenses = packages
  .filter(([path, { dev }]) => path && !dev)
  .map(([path, { version }]) => `${path.replace("node_modules/", "")} ${version}\n\n${read(`${path}/LICENSE`)}`);
writeFileSync(join(out, "licenses.txt"), licenses.join("\n\n"));
