// The code editor of the page: stages, checks, drafts and live play.
//
// The page's Rust program draws the run, and gives these scripts one element for all else.
//
//   view/workspace.js                     the state, and what the user can do
//   view/check-queue.js, live.js          the jobs for the workers
//   view/checks.js                        the results of the checks
//   view/shown-run.js                     a run's notes, fields and requests at the shown time
//   view/drafts.js, link.js               where code is kept
//   view/draft-states.js                  a draft's history and results, while the editor is closed
//   view/layout.js, *-panel.js            what is drawn around the code
//   view/code-view.js, marks.js           CodeMirror, and what it shows at lines
//   view/stages.js, titles.js             the tasks and their checks, in both languages
//   view/reference.js, messages.js        the API, which completions.js offers in the code

import { element } from "./view/dom.js";
import { say } from "./view/language.js";
import { Layout } from "./view/layout.js";
import { Workspace } from "./view/workspace.js";

/** @import { Engine, Page } from "./view/types.js" */

/** The editor needs more of a browser than the rest of the page: for its styles, links and layout. */
const isFit = () => "adoptedStyleSheets" in document && "CompressionStream" in window && CSS.supports("selector(:has(a))");

/**
 * Fills `page.host`, until that element gets the event `closed`. Returns the function that hears
 * each `Moment` of the page as JSON.
 *
 * @param {Engine} engine
 * @param {Page} page
 * @returns {(moment: string) => void}
 */
export function open(engine, page) {
  // The user has left while the scripts were loading.
  if (!page.host.isConnected) return () => {};
  if (!isFit()) {
    const text = say(
      "The editor needs a newer browser: Chrome 105, Firefox 121 or Safari 16.4.",
      "编辑器需要较新的浏览器：Chrome 105、Firefox 121 或 Safari 16.4。",
    );
    page.host.append(element("p.code-editor-status", { role: "alert" }, text));
    return () => {};
  }
  const closed = new AbortController();
  page.host.addEventListener("closed", () => closed.abort());
  const workspace = new Workspace(engine, page, closed.signal);
  const layout = new Layout(workspace, page.host, closed.signal);
  workspace.start(() => layout.draw());
  // The page calls this while it draws. It must first finish, and must not catch our exceptions.
  return (moment) => queueMicrotask(() => workspace.hear(JSON.parse(moment)));
}
