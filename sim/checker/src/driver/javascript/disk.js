// Compares what a peer tells and counts with what it has saved. This begins with stage 7.

import { Misuse, STAGE, allIds, run } from "./run.js";

/** @import { Disk } from "./run.js" */

/** @type {Disk} */
export const EMPTY_DISK = { term: 0, vote: null, log: { base: 0, baseTerm: 0, snapshot: null, entries: [] } };

/** @type {(peer: any) => Disk} */
export const diskOf = (peer) => ({ term: peer.currentTerm, vote: peer.votedFor, log: peer.log.toJSON() });

/**
 * Returns true if a disk lacks an entry that the running peer has in its log.
 * @param {Disk} disk
 * @param {number} index
 */
function lacksEntry({ log: { base, entries } }, index) {
  const { log } = run.machine.peer;
  if (index <= base || index < log.base || index > log.lastIndex) return false;
  return entries[index - base - 1]?.term !== log.termAt(index);
}

/**
 * Returns true if a crash would make the running peer forget what it tells in a message.
 * @param {Record<string, any>} sent The fields of the event `send`.
 */
export function tellsUnsaved({ type, term, reject, index }) {
  const { peer, saved } = run.machine;
  if (run.stage < STAGE.crashes || term !== peer.currentTerm) return false;
  if (saved.term < term) return true;
  if (type === "vote" || (type === "vote_response" && !reject)) return saved.vote !== peer.votedFor;
  if (type === "snapshot_response") return lacksEntry(saved, peer.log.base);
  return type === "append_response" && !reject && lacksEntry(saved, index ?? 0);
}

/** @param {number} index What the running leader commits. */
export function checkOwnCopy(index) {
  const { id, saved } = run.machine;
  if (run.stage < STAGE.crashes || !lacksEntry(saved, index)) return;
  const copies = allIds().filter((other) => other !== id && !lacksEntry(run.disks[other] ?? EMPTY_DISK, index)).length;
  // With fewer copies the count itself is wrong, and the rules say so.
  if (copies === Math.floor(run.size / 2)) throw new Misuse("own_copy", index);
}
