// IndexedDB by hand: what a test needs to look at a database from outside, and to break it.

function settled(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
    request.onblocked = () => reject(new Error("blocked"));
  });
}

/** Opens a database at a version; at a higher one than it has, its upgrade adds nothing. */
export function open(name, version) {
  return settled(indexedDB.open(name, version));
}

/** Deletes a database. */
export function remove(name) {
  return settled(indexedDB.deleteDatabase(name));
}

/** Writes one record. */
export async function put(name, store, key, value) {
  const database = await open(name);
  await settled(database.transaction(store, "readwrite").objectStore(store).put(value, key));
  database.close();
}

/** Reads one record. */
export async function get(name, store, key) {
  const database = await open(name);
  const value = await settled(database.transaction(store).objectStore(store).get(key));
  database.close();
  return value;
}

/** Replaces a property, such as a browser's API, and returns what puts it back. */
function replace(owner, property, descriptor) {
  const before = Object.getOwnPropertyDescriptor(owner, property);
  Object.defineProperty(owner, property, { configurable: true, ...descriptor });
  return () => {
    if (before) Object.defineProperty(owner, property, before);
    else delete owner[property];
  };
}

/** Makes `window.indexedDB` undefined, or throw if `denied`. */
export function hide_indexed_db(denied) {
  const get = () => {
    if (denied) throw new DOMException("not here", "SecurityError");
  };
  return replace(window, "indexedDB", { get });
}

/** Makes `navigator.locks` undefined. */
export function hide_locks() {
  return replace(navigator, "locks", { get: () => undefined });
}

/** Lets every opening of a database ask for `version`. */
export function ask_for_version(version) {
  const original = IDBFactory.prototype.open;
  const value = function (name) {
    return original.call(this, name, version);
  };
  return replace(IDBFactory.prototype, "open", { value });
}

/** Lets the put of this number, counted from 1, end badly: `throw` or `abort` after its success. */
export function break_put(number, how) {
  const original = IDBObjectStore.prototype.put;
  let count = 0;
  const value = function (...args) {
    count += 1;
    if (count === number && how === "throw") throw new DOMException("full", "QuotaExceededError");
    const request = original.apply(this, args);
    if (count === number) request.onsuccess = () => request.transaction.abort();
    return request;
  };
  return replace(IDBObjectStore.prototype, "put", { value });
}

/** Records every transaction as "mode durability stores" and keeps the last database it was on. */
export function spy() {
  const original = IDBDatabase.prototype.transaction;
  const spied = { seen: [], database: null };
  const value = function (...args) {
    const transaction = original.apply(this, args);
    const stores = [...transaction.objectStoreNames].join("+");
    spied.seen.push(`${transaction.mode} ${transaction.durability} ${stores}`);
    spied.database = this;
    return transaction;
  };
  spied.restore = replace(IDBDatabase.prototype, "transaction", { value });
  return spied;
}

/** What the browser does when it closes a database on its own. */
export function close_unexpectedly(spied) {
  spied.database.close();
  spied.database.dispatchEvent(new Event("close"));
}

/** Makes a database as the first version of the page did, by hand: `[store, key, value]` records. */
export async function make_version_1(name, records) {
  const request = indexedDB.open(name, 1);
  request.onupgradeneeded = () => {
    for (const store of ["raft", "kv", "meta"]) request.result.createObjectStore(store);
    for (const [store, key, value] of records) {
      request.transaction.objectStore(store).put(value, key);
    }
  };
  (await settled(request)).close();
}

/** The version of a database; 0 if there is none, and then none is made. */
export async function version_of(name) {
  const known = (await indexedDB.databases()).find((database) => database.name === name);
  return known ? known.version : 0;
}

/** What the browser tells a page that is put aside (`pagehide`) or shown again (`pageshow`). */
export function page_event(name, persisted) {
  window.dispatchEvent(new PageTransitionEvent(name, { persisted }));
}

/** What the browser tells a page that was frozen. */
export function wake() {
  document.dispatchEvent(new Event("resume"));
}

/** Deletes one record. */
export async function drop_record(name, store, key) {
  const database = await open(name);
  await settled(database.transaction(store, "readwrite").objectStore(store).delete(key));
  database.close();
}

/** Flips one bit of the bytes of a record. */
export async function flip_bit(name, store, key, bit) {
  const value = await get(name, store, key);
  value[bit >> 3] ^= 1 << (bit & 7);
  await put(name, store, key, value);
}

/** Makes `indexedDB.databases` undefined. */
export function hide_databases() {
  return replace(IDBFactory.prototype, "databases", { value: undefined });
}

/** Makes `navigator.storage` what is given. */
export function replace_storage(storage) {
  return replace(navigator, "storage", { get: () => storage });
}

/** What a browser may answer about its storage. */
export function storage_that_says(persisted, usage, quota) {
  return {
    persisted: async () => persisted,
    persist: async () => persisted,
    estimate: async () => ({ usage, quota }),
  };
}

/** How many requests wait for a lock. */
export async function lock_requests(name) {
  const { pending } = await navigator.locks.query();
  return pending.filter((lock) => lock.name === name).length;
}

/** Opens a database as a tab does that the browser has frozen: nobody can tell it to close. */
export async function keep_open(name) {
  return settled(indexedDB.open(name));
}

/** Makes a database without stores, as an upgrade that never ended may leave one. */
export async function make_bare(name, version) {
  (await settled(indexedDB.open(name, version))).close();
}

/** Lets the browser name a database of version 0, as WebKit does after an aborted upgrade. */
export function name_version_0(name) {
  const original = IDBFactory.prototype.databases;
  const value = async function () {
    return [...(await original.call(this)), { name, version: 0 }];
  };
  return replace(IDBFactory.prototype, "databases", { value });
}

/** Lets the next `count` transactions of pages fail at once, as after the browser has closed the database. */
export function refuse_transactions(count) {
  const original = IDBDatabase.prototype.transaction;
  let left = count;
  const value = function (...args) {
    if (left-- > 0) throw new DOMException("The database connection is closing.", "InvalidStateError");
    return original.apply(this, args);
  };
  return replace(IDBDatabase.prototype, "transaction", { value });
}

/** Lets the next transaction that writes say that it was aborted, though it is complete. */
export function deny_commit() {
  const original = IDBDatabase.prototype.transaction;
  let left = 1;
  const value = function (...args) {
    const transaction = original.apply(this, args);
    if (transaction.mode === "readwrite" && left-- > 0) {
      const told = (event) => transaction.onabort(event);
      Object.defineProperty(transaction, "oncomplete", { set() {} });
      transaction.addEventListener("complete", told);
    }
    return transaction;
  };
  return replace(IDBDatabase.prototype, "transaction", { value });
}

/** Makes a browser that does not know how durable transactions are. */
export function hide_durability() {
  return replace(IDBTransaction.prototype, "durability", { get: () => undefined });
}

/** Lets every put abort its transaction. */
export function break_all_puts() {
  const original = IDBObjectStore.prototype.put;
  const value = function (...args) {
    const request = original.apply(this, args);
    request.onsuccess = () => request.transaction.abort();
    return request;
  };
  return replace(IDBObjectStore.prototype, "put", { value });
}

/** Closes a database and tells nobody. */
export function close_silently(spied) {
  spied.database.close();
}
