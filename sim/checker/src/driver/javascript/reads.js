// Without a clock, a peer can know that a get is not stale only by news from a majority that is
// younger than the get. A *witness* of a get is a peer that messages have reached after its arrival,
// and from which messages have led on to the peer that answers.

import { Misuse, STAGE, allIds, run } from "./run.js";

/** @import { Request } from "./clients.js" */
/** @typedef {[request: Request, witnesses: number][]} News For each get, a bit for each witness. */

/** @type {Map<Request, number[]>} For each open get, the witnesses that each peer knows of. */
const gets = new Map();

/** @type {(known: number[], witnesses: number) => void} */
function addWitnesses(known, witnesses) {
  known[run.machine.id] |= witnesses | (1 << run.machine.id);
}

/** @param {Request} request It arrives at the running peer. */
export function noteArrival(request) {
  if (run.stage < STAGE.reads || request.op !== "get") return;
  const known = gets.get(request) ?? [];
  gets.set(request, known);
  addWitnesses(known, 0);
}

/** @param {Request} request Its client has an answer. */
export const forgetWitnesses = (request) => gets.delete(request);

/** @returns {News | undefined} What a message of the running peer carries. */
export const newsToSend = () => (gets.size > 0 ? [...gets].map(([request, known]) => [request, known[run.machine.id]]) : undefined);

/** @param {News} [news] That of a message that arrives at the running peer. */
export function takeNews(news) {
  if (!news) return;
  for (const [request, witnesses] of news) {
    const known = gets.get(request);
    if (known && witnesses) addWitnesses(known, witnesses);
  }
}

/** @param {Request} request The running peer answers it. */
export function checkWitnesses(request) {
  const known = gets.get(request)?.[run.machine.id];
  if (!known) return;
  const witnesses = allIds().filter((id) => known & (1 << id));
  if (2 * witnesses.length > run.size) return;
  throw new Misuse("unconfirmed_read", witnesses.length, run.size, witnesses.includes(run.sender) ? 0 : run.sender);
}
