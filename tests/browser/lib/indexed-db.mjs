// Everything that a page keeps, as JSON, and back. Both functions run in the page.

/** All databases and texts of this origin; bytes become `{ bytes: "0aff" }`, blobs `{ blob: "text", type }`. */
export async function dump() {
  const settled = (request) =>
    new Promise((resolve, reject) => {
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
  const blobs = [];
  const plain = (value) => {
    if (value instanceof Blob) {
      const read = { blob: "", type: value.type };
      blobs.push(value.text().then((text) => (read.blob = text)));
      return read;
    }
    if (value instanceof ArrayBuffer) return plain(new Uint8Array(value));
    const hex = (byte) => byte.toString(16).padStart(2, "0");
    if (value instanceof Uint8Array) return { bytes: Array.from(value, hex).join("") };
    if (Array.isArray(value)) return value.map(plain);
    if (value === null || typeof value !== "object") return value;
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, plain(part)]));
  };
  const databases = [];
  for (const { name, version } of await indexedDB.databases()) {
    const database = await settled(indexedDB.open(name));
    const stores = {};
    for (const store of database.objectStoreNames) {
      const records = database.transaction(store).objectStore(store);
      const [keys, values] = await Promise.all([settled(records.getAllKeys()), settled(records.getAll())]);
      stores[store] = keys.map((key, at) => [plain(key), plain(values[at])]);
    }
    database.close();
    databases.push({ name, version, stores });
  }
  await Promise.all(blobs);
  databases.sort((a, b) => (a.name < b.name ? -1 : 1));
  return { databases, localStorage: { ...localStorage } };
}

/** Writes what `dump` returned into an origin that has nothing yet. */
export async function restore({ databases, localStorage: texts }) {
  const back = (value) => {
    if (Array.isArray(value)) return value.map(back);
    if (value === null || typeof value !== "object") return value;
    if (typeof value.blob === "string") return new Blob([value.blob], { type: value.type });
    if (typeof value.bytes === "string") {
      return Uint8Array.from(value.bytes.match(/../g) ?? [], (byte) => parseInt(byte, 16));
    }
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, back(part)]));
  };
  for (const { name, version, stores } of databases) {
    await new Promise((resolve, reject) => {
      const request = indexedDB.open(name, version);
      request.onupgradeneeded = () => {
        for (const [store, records] of Object.entries(stores)) {
          const created = request.result.createObjectStore(store);
          for (const [key, value] of records) created.put(back(value), back(key));
        }
      };
      request.onsuccess = () => resolve(request.result.close());
      request.onerror = () => reject(request.error);
    });
  }
  for (const [name, text] of Object.entries(texts)) localStorage.setItem(name, text);
}
