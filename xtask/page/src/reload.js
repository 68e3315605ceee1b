// Reloads the page when `cargo xtask serve` has a new build.

const { page } = document.currentScript.dataset;
const RETRY_MS = 1_000;
let waiting;

/**
 * Waits for a new build and then reloads. The server answers only when its build differs from ours.
 */
async function waitForAnother({ signal }) {
  while (!signal.aborted) {
    const answer = await fetch(`changed?${page}`, { signal }).catch(() => null);
    if (answer?.ok) return location.reload();
    // The server has been stopped, and may be started again.
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

/**
 * Waits for builds only while the tab is visible. Each wait holds a connection, and a browser
 * allows only six to one server across all tabs.
 */
function follow() {
  waiting?.abort();
  if (document.hidden) return;
  waiting = new AbortController();
  waitForAnother(waiting);
}

// The editor says that it is still being built for as long as the page has this attribute.
if (document.documentElement.hasAttribute("data-building")) {
  fetch("built").then(() => document.documentElement.removeAttribute("data-building"), () => {});
}

document.addEventListener("visibilitychange", follow);
follow();
