// Recordings for the tests, and the ways to give files to the page.

import { tool } from "./page.mjs";

const text = (lines) => lines.map((line) => `${JSON.stringify(line)}\n`).join("");

/** The time at which a second peer leads the same term in a broken recording. */
export const BROKEN_US = 305_000;
/** The number of events of one write. */
export const EVENTS_PER_WRITE = 17;

/** Peer 0 leads, and commits an entry every 100 ms. With `only`, the events of that peer alone. */
export function recording(test, { writes = 5, broken = false, only } = {}) {
  const events = [0, 1, 2].flatMap((peer) => [
    { at: 0, peer, do: "start" },
    { at: 1_000, peer, do: "state", term: 1, vote: 0, commit: 0, role: peer ? "follower" : "leader" },
  ]);
  for (let index = 1; index <= writes; index += 1) events.push(...write(index));
  if (broken) {
    const failure = "term 1 has 2 (>1) leaders";
    events.push({ at: BROKEN_US, peer: 2, do: "state", term: 1, role: "leader" });
    events.push({ at: (writes + 1) * 100_000, do: "end", passed: false, text: failure });
  }
  return text([{ recording: 1, test }, ...events.filter(({ peer }) => only === undefined || peer === only)]);
}

function write(index) {
  const [at, command] = [index * 100_000, `x=${index}`];
  const log = { do: "log", after: index - 1, entries: [[1, command]] };
  const copies = [1, 2].flatMap((peer) => {
    const id = index * 10 + peer;
    const answer = { type: "append_response", answers: id, term: 1, reject: false };
    return [
      { at, peer: 0, do: "send", id, to: peer, type: "append", term: 1, index: index - 1, entries: 1 },
      { at: at + 10_000, peer, do: "receive", id },
      { at: at + 10_000, peer, ...log },
      { at: at + 10_000, peer, do: "send", id: id + 5, to: 0, ...answer },
      { at: at + 20_000, peer: 0, do: "receive", id: id + 5 },
    ];
  });
  const commits = [0, 1, 2].flatMap((peer) => [
    { at: at + 30_000, peer, do: "state", commit: index },
    { at: at + 30_000, peer, do: "apply", index, command },
  ]);
  return [{ at, peer: 0, ...log }, ...copies, ...commits];
}

export const PLAIN_LOG = `10:00:00.100 S0 becomes leader in term 1
10:00:00.150 S0 <b>sleeps</b>
10:00:00.300 S1 becomes leader in term 1
`;
export const PATTERN = "{time} S{peer} becomes leader in term {term} => state role=leader";

/** Chooses files in the tool: a path, or contents by name. */
export async function choose(page, files) {
  const file = ([name, content]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(content) });
  const input = (await tool(page, "Your lab")).getByLabel("Choose a file");
  await input.setInputFiles(typeof files === "string" ? files : Object.entries(files).map(file));
}

/** Drops files, which are texts by name, on the picture of the cluster. */
export const drop = (page, files) =>
  page.evaluate((files) => {
    const dataTransfer = new DataTransfer();
    for (const [name, text] of Object.entries(files)) dataTransfer.items.add(new File([text], name));
    for (const type of ["dragover", "drop"]) {
      const event = new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true });
      if (document.querySelector(".stage, .own-picture").dispatchEvent(event)) throw new Error(`${type} was not taken`);
    }
  }, files);

/** Waits until the toolbar names the recording. */
export const shown = (page, name) => page.getByText(`Your Raft in ${name}`).waitFor();

/** Presses a button, and resolves to the file that the browser saves. */
export async function download(page, button) {
  const [file] = await Promise.all([page.waitForEvent("download"), button.click()]);
  return file;
}
