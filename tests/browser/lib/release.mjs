// Releases for the tests of delivery: copies of the built page, with changes.

import { createHash } from "node:crypto";
import { cp, mkdtemp, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { defer } from "./cleanup.mjs";
import { PATIENCE_MS } from "./cluster.mjs";
import { DIST } from "./server.mjs";

/** A copy of the built page in a folder of its own, removed when the test `t` ends. */
export async function copyOfPage(t) {
  const folder = await mkdtemp(join(tmpdir(), "raft-playground-page-"));
  defer(t, () => rm(folder, { recursive: true, force: true }));
  await cp(DIST, folder, { recursive: true });
  return folder;
}

/** The names of the files in `folder` that end so. */
export const named = async (folder, end) =>
  (await readdir(folder)).filter((name) => name.endsWith(end));

/** The name of the program of the page in `folder`. */
export const programOf = async (folder) => (await named(folder, ".wasm"))[0];

const sha256 = (bytes) => `sha256-${createHash("sha256").update(bytes).digest("base64")}`;

/**
 * Makes of the page in `folder` the next release: one whose `<html>` has `data-commit="${commit}"`,
 * with its checksum and a version of its own in `sw.js`.
 */
export async function nextRelease(folder, commit) {
  const file = join(folder, "index.html");
  const page = await readFile(file, "utf8");
  const next = page.replace(/data-commit="[^"]*"/, `data-commit="${commit}"`);
  await writeFile(file, next);
  const worker = join(folder, "sw.js");
  const script = await readFile(worker, "utf8");
  await writeFile(
    worker,
    script.replace(/version: "[^"]*"/, `version: "${commit}"`).replace(sha256(page), sha256(next)),
  );
}

/** The same with another `start.js`, so that the one of the release before is no longer there. */
export async function nextScripts(folder, commit) {
  const [old] = (await named(folder, ".js")).filter((name) => name.startsWith("start-"));
  const script = await readFile(join(folder, old));
  const next = Buffer.concat([script, Buffer.from("\n")]);
  const name = `start-${"0".repeat(16)}.js`;
  await writeFile(join(folder, name), next);
  await rm(join(folder, old));
  const [worker, index] = ["sw.js", "index.html"].map((file) => join(folder, file));
  const page = await readFile(index, "utf8");
  const changed = page.replaceAll(old, name).replaceAll(sha256(script), sha256(next));
  await writeFile(index, changed);
  const list = (await readFile(worker, "utf8")).replaceAll(old, name);
  const checked = list.replaceAll(sha256(script), sha256(next));
  await writeFile(worker, checked.replace(sha256(page), sha256(changed)));
  await nextRelease(folder, commit);
}

/** Waits until the service worker of the page keeps all of it. */
export const kept = (page) =>
  page.evaluate(async () => {
    await navigator.serviceWorker.ready;
    const name = (await caches.keys()).find((name) => name.startsWith("raft-playground "));
    return (await (await caches.open(name)).keys()).map(({ url }) => new URL(url).pathname);
  });

/** What the page says of visits without a network: "" is that it opens. */
export async function offline(page) {
  const isTold = () => document.documentElement.dataset.offline !== undefined;
  await page.waitForFunction(isTold, null, { timeout: PATIENCE_MS });
  return page.evaluate(() => document.documentElement.dataset.offline);
}

/** The commit that the page says it is. */
export const commitOf = (page) => page.evaluate(() => document.documentElement.dataset.commit);
