// An installed `raft-sim` leads from a lab with a mistake to its picture, in two commands.
// `cargo xtask test long-install` installs the programs, and names them in `PROGRAMS`.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cp } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { launch, temporaryProfile } from "../lib/browser.mjs";
import { open } from "../lib/cluster.mjs";
import { output, served } from "../lib/raft-sim.mjs";

const LAB = fileURLToPath(new URL("../../labs/mit", import.meta.url));

for (const program of process.env.PROGRAMS.split(delimiter)) {
  test(`${program} shows the mistake of a lab`, async (t) => {
    const cwd = await temporaryProfile(t);
    await cp(LAB, cwd, { recursive: true });
    execFileSync("patch", ["-p1", "-i", join(LAB, "mistakes", "vote-not-saved.patch")], { cwd });
    const setup = { program, cwd, env: { ...process.env, RAFT_PLAYGROUND_DIST: "" } };

    const report = output(setup, ["peers", "./src/raft"]);
    const [, file] = /^see it: raft-sim open (\S+)$/m.exec(report) ?? assert.fail(report);
    const url = await served(t, setup, ["open", file]);

    const browser = await launch(t);
    const page = await open(browser, url);
    await page.getByRole("button", { name: "2 violations, 1 ahead" }).waitFor();
    await page.getByText("forgets its vote").first().waitFor();
    await page.goto(new URL("manual/your-raft.html", url).href);
    await page.getByRole("heading", { name: "Your Raft", exact: true }).waitFor();
    assert.deepEqual(browser.errors, []);
  });
}
