// The service worker. It caches all files of one release, so that the page works offline.
//
// `cargo xtask dist` writes the list of files into this script. So each release changes the script,
// and the browser notices the update. The new worker installs while the old one still runs. It
// takes over when the page asks for it, or when no page is open. So a visit never mixes two
// versions.
//
// The editor is large and not everybody uses it, so its files are cached from its first use on.
//
// The cache may be lost, damaged or unavailable at any time. After any failure this worker falls
// back to the network, so the page always loads if the server answers.

const RELEASE = { version: "", files: {} };

/** How long to wait for the cache before falling back to the network. */
const PATIENCE_MS = 3_000;
// How long to wait for the cache now. It is 0 after the cache was too slow, until it answers again.
let patience = PATIENCE_MS;

const scope = new URL(self.registration.scope);
// All pages of an origin share its caches, so the cache name includes the path of this page.
const prefix = `raft-playground ${scope.pathname} `;
const name = prefix + RELEASE.version;
const at = (file) => new URL(file, scope).href;

const isOfEditor = (address) => /\/editor-[0-9a-f]{16}\//.test(address);
const pageFiles = Object.keys(RELEASE.files).filter((file) => !isOfEditor(file));
const editorFiles = Object.keys(RELEASE.files).filter(isOfEditor);

addEventListener("install", (event) => event.waitUntil(install()));
addEventListener("activate", (event) => event.waitUntil(activate()));
addEventListener("message", (event) => {
  const [port] = event.ports;
  if (event.data === "take over") self.skipWaiting();
  else if (event.data === "version") port.postMessage(RELEASE.version);
  else if (event.data === "mend") event.waitUntil(mend().then((why) => port.postMessage(why)));
  else if (event.data === "keep editor") {
    event.waitUntil(mendFiles(editorFiles).then((why) => port.postMessage(why)));
  }
});
addEventListener("fetch", (event) => {
  const { request } = event;
  const url = new URL(request.url);
  const file = url.origin === scope.origin && request.method === "GET" ? fileOf(url) : null;
  if (file !== null) event.respondWith(answer(request, file));
});

/**
 * Returns the file of this release that a URL asks for, or null. Only the path counts, because the
 * rest of the URL holds the state of the page.
 */
function fileOf({ pathname }) {
  if (!pathname.startsWith(scope.pathname)) return null;
  const file = pathname.slice(scope.pathname.length);
  if (file === "" || file === "index.html") return "./";
  const name = `./${file.replace(/^manual\/(index\.html)?$/, "manual/contents.html")}`;
  return name in RELEASE.files ? name : null;
}

/**
 * Caches all files of the release or none, because a server in the middle of an update has files of
 * two versions. If the cache cannot be written, the install fails, unless an older worker is
 * active. That worker may be the reason why the page does not open, so it must be replaced.
 */
async function install() {
  try {
    const files = (await wasEditorUsed()) ? [...pageFiles, ...editorFiles] : pageFiles;
    const responses = await Promise.all(files.map(load));
    await Promise.all(files.map((file, i) => put(file, responses[i]))).catch(async (error) => {
      await caches.delete(name).catch(() => {});
      if (!self.registration.active) throw error;
    });
  } catch (error) {
    const pages = await self.clients.matchAll({ includeUncontrolled: true });
    for (const page of pages) page.postMessage({ notKept: reason(error) });
    throw error;
  }
}

/** Resolves to true if any version of this page has cached a file of its editor. */
async function wasEditorUsed() {
  const hasEditor = async (other) =>
    (await (await caches.open(other)).keys()).some(({ url }) => isOfEditor(url));
  try {
    const names = (await caches.keys()).filter((other) => other.startsWith(prefix));
    return (await Promise.all(names.map(hasEditor))).includes(true);
  } catch {
    return false;
  }
}

async function activate() {
  // Takes over the open pages. Otherwise the first visit would use the network until it is loaded
  // again.
  await self.clients.claim();
  const names = await caches.keys();
  const old = names.filter((other) => other.startsWith(prefix) && other !== name);
  await Promise.all(old.map((other) => caches.delete(other)));
}

async function answer(request, file) {
  const found = find(file)
    .then((response) => response ?? restore(file))
    // If reading the cache fails, do not try to repair it. Use the network.
    .catch(() => null);
  const late = new Promise((resolve) => setTimeout(resolve, patience, "late"));
  let response = await Promise.race([found, late]);
  if (response === "late") {
    patience = 0;
    found.then(() => (patience = PATIENCE_MS));
    // When offline, the slow cache is the only source, so keep waiting for it.
    response = navigator.onLine ? null : await found;
  }
  if (response) return response;
  return fetch(request).catch(async (error) => {
    const response = await found;
    if (response) return response;
    throw error;
  });
}

/** Returns the cached file, or null if it is missing or has the wrong checksum. */
async function find(file) {
  const cache = await caches.open(name);
  const response = await cache.match(at(file), { ignoreVary: true });
  // Browsers refuse a page that was redirected elsewhere.
  if (!response?.ok || response.redirected) return null;
  const bytes = await response
    .clone()
    .arrayBuffer()
    .catch(() => null);
  return bytes && (await checksum(bytes)) === RELEASE.files[file] ? response : null;
}

/**
 * Downloads and caches a lost or damaged file. If that file is the page itself, repairs all other
 * files too.
 */
async function restore(file) {
  if (file === "./") {
    await mend();
    return find(file);
  }
  const response = await load(file);
  await put(file, response.clone()).catch(() => {});
  return response;
}

/**
 * Downloads those of `files` that are lost or damaged. Resolves to "" if the cache now has them all,
 * or else to the reason of the failure.
 */
function mendFiles(files) {
  const mendFile = async (file) => (await find(file)) ?? put(file, await load(file));
  return Promise.all(files.map(mendFile)).then(() => "", reason);
}

/** Mends all files of the page but the editor's. */
function mend() {
  mending ??= mendFiles(pageFiles).finally(() => (mending = null));
  return mending;
}
let mending = null;

const put = async (file, response) => (await caches.open(name)).put(at(file), response);

/** Downloads a file of this release, and returns a response that can be put into the cache. */
async function load(file) {
  // The page has just loaded most files, so the HTTP cache has them. A file with a hash in its name
  // never changes and needs no revalidation.
  const quick = /-[0-9a-f]{16}/.test(file) ? "force-cache" : "no-cache";
  return (await loadAs(file, quick).catch(() => null)) ?? loadAs(file, "reload");
}

async function loadAs(file, cache) {
  const response = await fetch(at(file), { cache });
  if (!response.ok) throw new Error(`${response.status} for ${at(file)}`);
  const bytes = await response.arrayBuffer();
  if ((await checksum(bytes)) !== RELEASE.files[file]) {
    throw new Error(`${at(file)} is not as it was published`);
  }
  // Build a new response for the cache. It is not marked as redirected, has no `vary` header (the
  // cache refuses `vary: *`), and its body is already decompressed.
  const headers = new Headers(response.headers);
  for (const header of ["vary", "content-encoding", "content-length"]) headers.delete(header);
  return new Response(bytes, { headers });
}

async function checksum(bytes) {
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  return `sha256-${btoa(String.fromCharCode(...digest))}`;
}

const reason = (error) => `${error.name}: ${error.message}`;
