// The log of a peer. Indexes count from 1, as in the paper.

import { checkAppend } from "./clients.js";
import { commandText, frozenCopy, isCommand } from "./data.js";
import { Misuse, emit, isCount, lastStep, run, shown } from "./run.js";
import { isSnapshotOf } from "./service.js";

/** @import { Entry, SavedLog } from "./run.js" */

/** @type {(entry: Entry) => unknown[]} */
const reportedEntry = ({ term, command }) => [term, commandText(command)];

export class Log {
  /** @type {Entry[]} */
  #entries;
  #base;
  #baseTerm;
  #snapshot;

  /** @param {SavedLog} saved */
  constructor({ base, baseTerm, snapshot, entries }) {
    this.#entries = entries.slice();
    this.#base = base;
    this.#baseTerm = baseTerm;
    this.#snapshot = snapshot;
    if (base > 0) emit({ do: "snapshot", index: base, term: baseTerm });
    emit({ do: "log", after: base, entries: entries.map(reportedEntry) });
  }

  /** The last index that the snapshot has replaced; 0 without a snapshot. */
  get base() {
    return this.#base;
  }

  get baseTerm() {
    return this.#baseTerm;
  }

  get snapshot() {
    return this.#snapshot;
  }

  get lastIndex() {
    return this.#base + this.#entries.length;
  }

  get lastTerm() {
    return this.termAt(this.lastIndex);
  }

  /** @param {number} index */
  at(index) {
    return this.#entries[this.#countUpTo(index, this.#base + 1) - 1];
  }

  /** @param {number} index */
  termAt(index) {
    return index === this.#base ? this.#baseTerm : this.at(index).term;
  }

  /** @param {number} index */
  after(index, most = Infinity) {
    const count = this.#countUpTo(index, this.#base);
    return this.#entries.slice(count, count + most);
  }

  /** @param {Entry[]} entries */
  append(...entries) {
    const copies = entries.map((entry) => {
      if (Array.isArray(entry)) throw new Misuse("entry_list");
      const copy = frozenCopy(entry);
      if (!isCount(copy?.term) || !("command" in copy) || !isCommand(copy.command)) throw new Misuse("entry", shown(entry));
      return copy;
    });
    if (copies.length === 0) return;
    checkAppend();
    // A cut and the appends after it are one event, so that the rules see which entries are really gone.
    const earlier = /** @type {{ do?: string, entries: unknown[] } | undefined} */ (lastStep().events.at(-1));
    if (earlier?.do === "log") earlier.entries.push(...copies.map(reportedEntry));
    else emit({ do: "log", after: this.lastIndex, entries: copies.map(reportedEntry) });
    this.#entries.push(...copies);
  }

  /** @param {number} index */
  cutAfter(index) {
    const count = this.#countUpTo(index, this.#base);
    if (count === this.#entries.length) return;
    this.#entries.length = count;
    emit({ do: "log", after: index, entries: [] });
  }

  /**
   * Replaces the entries up to `index`, which may be beyond the last one, by a snapshot.
   * @param {number} index
   * @param {number} term
   * @param {string} data
   */
  compact(index, term, data) {
    if (!isCount(index) || !isCount(term)) throw new Misuse("compact", shown(index), shown(term));
    if (index < this.#base) throw new Misuse("old_snapshot", index, this.#base);
    if (!isSnapshotOf(index, data)) throw new Misuse("snapshot_data", index, shown(data));
    const isOwn = run.handler === "onCompact" && index <= this.lastIndex;
    if (isOwn && term !== this.termAt(index)) throw new Misuse("snapshot_term", index, this.termAt(index), term);
    this.#entries = this.#entries.slice(index - this.#base);
    [this.#base, this.#baseTerm, this.#snapshot] = [index, term, data];
    emit({ do: "snapshot", index, term });
  }

  /** The whole log, for the disk and for `console.log`. */
  toJSON() {
    return { base: this.#base, baseTerm: this.#baseTerm, snapshot: this.#snapshot, entries: this.#entries.slice() };
  }

  /**
   * The number of entries up to an index, which must be between `first` and the last one.
   * @param {number} index
   * @param {number} first
   */
  #countUpTo(index, first) {
    if (!Number.isSafeInteger(index)) throw new Misuse("index", shown(index));
    if (index > this.lastIndex) throw new Misuse("index_beyond", index, this.lastIndex);
    if (index >= first) return index - this.#base;
    throw this.#base === 0 ? new Misuse("index_below", index) : new Misuse("index_replaced", index, this.#base);
  }
}

// Only names that a log lacks get here. `log.length` or `log[1]` would else be `undefined`, and the
// error would show much later.
const lacking = new Proxy(Object.prototype, {
  get(target, name) {
    if (name in target || (typeof name === "symbol" && name !== Symbol.iterator)) return Reflect.get(target, name);
    throw new Misuse("no_array", shown(name));
  },
  set(_, name) {
    throw new Misuse("no_array", shown(name));
  },
});
Object.setPrototypeOf(Log.prototype, lacking);
