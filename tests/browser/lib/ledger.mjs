// The ledger of a random visit. Each piece of work that the visitor makes contains a marker, a word
// that occurs nowhere else. Once the browser has stored a marker, the ledger expects to find it there,
// under any key and in any database.

import { inflateRawSync } from "node:zlib";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {Map<string, string[]>} Stored The markers under each key of localStorage, and in each database. */

const MARKER = /mk\d+z/g;
/** The checksum before the deflated JSON of a link. */
const CHECKSUM_BYTES = 4;

/**
 * The markers in a text, also inside the links that it has.
 *
 * @param {string} text
 */
export function markersIn(text) {
  const inflated = (text.match(/\b1[\w-]{40,}/g) ?? []).map((link) => {
    try {
      return inflateRawSync(Buffer.from(link.slice(1), "base64url").subarray(CHECKSUM_BYTES)).toString();
    } catch {
      return "";
    }
  });
  return [...new Set([text, ...inflated].join(" ").match(MARKER))];
}

/** @type {(page: Page) => Promise<Stored>} */
export async function readStored(page) {
  const places = await page.evaluate(readInPage, MARKER.source);
  return new Map(places.map(([place, text]) => [place, markersIn(text)]));
}

/**
 * Runs in the page. Of a database it returns only the markers.
 *
 * @param {string} marker
 */
async function readInPage(marker) {
  const settled = (request) => new Promise((resolve) => (request.onsuccess = request.onerror = () => resolve(request.result)));
  const textOf = (value) => {
    if (value instanceof ArrayBuffer || ArrayBuffer.isView(value)) return new TextDecoder("latin1").decode(value);
    return value instanceof Object ? Object.values(value).map(textOf).join(" ") : String(value);
  };
  const places = [];
  for (const { name } of await indexedDB.databases()) {
    const opening = indexedDB.open(name);
    // The page has deleted it since it was listed.
    opening.onupgradeneeded = () => opening.transaction.abort();
    const database = await settled(opening);
    if (!database) continue;
    const stores = [...database.objectStoreNames];
    const transaction = stores.length > 0 && database.transaction(stores);
    const records = await Promise.all(stores.map((store) => settled(transaction.objectStore(store).getAll())));
    database.close();
    places.push([name, [...new Set(textOf(records).match(new RegExp(marker, "g")))].join(" ")]);
  }
  return [...places, ...Object.entries(localStorage)];
}

export class Ledger {
  /** The kind of work of each marker that must be stored. @type {Map<string, string>} */
  #kinds = new Map();
  #made = 0;

  newMarker() {
    this.#made += 1;
    return `mk${this.#made}z`;
  }

  /** @type {(marker: string, kind: string) => void} */
  add(marker, kind) {
    this.#kinds.set(marker, kind);
  }

  /** @param {string[]} markers Work that the visitor has knowingly given up. */
  release(markers) {
    for (const marker of markers) this.#kinds.delete(marker);
  }

  /** @param {string} [kind] */
  markers(kind) {
    return [...this.#kinds.keys()].filter((marker) => kind === undefined || this.#kinds.get(marker) === kind);
  }

  /** @param {Stored} stored */
  missingFrom(stored) {
    const found = new Set([...stored.values()].flat());
    return this.markers().filter((marker) => !found.has(marker));
  }

  /** @param {string[]} markers */
  describe(markers) {
    return markers.map((marker) => `${marker} (${this.#kinds.get(marker)})`).join(", ");
  }
}
