// What stands above the code: the menu of the drafts, the buttons that run it, and notices. Also the
// reference.

import { button, element, icon, prose } from "./dom.js";
import { download } from "./download.js";
import { allDrafts, isCopyOfLink } from "./drafts.js";
import { say } from "./language.js";
import { reference } from "./reference.js";

/** @import { Draft } from "./drafts.js" */
/** @import { Workspace } from "./workspace.js" */

/** @param {Workspace} workspace */
export function codeHead(workspace) {
  const { live, showsReference, code } = workspace;
  const key = element("kbd", { "aria-hidden": true }, /Mac|iP/.test(navigator.userAgent) ? "⌘ ↵" : "Ctrl ↵");
  const toggle = () => workspace.set({ showsReference: !showsReference, tab: "checks" });
  const edit = () => {
    code.setEditable(true);
    code.focus();
    workspace.set({});
  };
  return [
    menu(workspace),
    status(workspace),
    element("button.quiet.api", { "aria-pressed": String(showsReference), onclick: toggle }, icon("help"), "API"),
    element("button.soft.edit-here", { hidden: code.isEditable, onclick: edit }, icon("code"), say("Edit here", "在此编辑")),
    live
      ? button("soft.other-view", () => workspace.showChecks(), icon("check"), say("Checks", "检查"))
      : button("soft.other-view", () => workspace.playLive(), icon("play"), say("Play live", "实时运行")),
    workspace.isChecking
      ? button("main", () => workspace.stop(), say("Stop checks", "停止检查"))
      : button("main", () => workspace.run(), live ? say("Replay with my edits", "用我的修改重放") : say("Run checks", "运行检查"), !live && key),
  ];
}

/** @param {Workspace} workspace */
function status({ saving, onDisk, moment, shown }) {
  if (onDisk === "refused" || saving === "deleted") return element("small.unsaved", {}, say("not saved", "未保存"));
  if (shown && moment?.steps.length) {
    return element("small", {}, say(`marked: peer ${moment.peer}`, `标记：节点 ${moment.peer}`));
  }
  if (onDisk === "saving") return element("small", {}, say("saving…", "正在保存…"));
  return element("small", {}, onDisk === "saved" ? say("saved in this browser", "已保存在此浏览器") : "");
}

/** @param {Workspace} workspace */
function menu(workspace) {
  const { draft } = workspace;
  /** @type {(sign: Parameters<typeof icon>[0], label: string, onclick: () => unknown) => HTMLElement} */
  const entry = (sign, label, onclick) => button("verb", onclick, icon(sign), element("span", {}, label));
  const entries = [
    entry("save", say("Save as a file", "保存为文件"), () => download(draft)),
    entry("link", say("Copy a link to my code", "复制我的代码的链接"), () => workspace.copyLink()),
    element("hr"),
    entry("open", say("Open a file as a new draft", "把文件作为新草稿打开"), () => chooseFile(workspace)),
    entry("plus", say("New draft from the skeleton", "从骨架新建草稿"), () => workspace.startAgain()),
    workspace.isStored && entry("trash", say("Delete this draft", "删除此草稿"), () => workspace.set({ asksToDelete: true })),
    ...otherDrafts(draft).map((other, at) => [at === 0 && element("hr"), entry("text", describe(other), () => workspace.openDraft(other))]),
  ];
  const label = say("Drafts, file and link", "草稿、文件和链接");
  /** @param {Event} event */
  const onkeydown = (event) => {
    if (!(event instanceof KeyboardEvent && event.key === "Escape" && event.currentTarget instanceof HTMLDetailsElement)) return;
    event.stopPropagation();
    event.currentTarget.open = false;
    event.currentTarget.querySelector("summary")?.focus();
  };
  // The list of drafts is read when the menu opens, not at each key that the user types.
  const onclick = () => {
    others = allDrafts();
    workspace.set({});
  };
  return element(
    "details.more.pops-up.drafts",
    { onkeydown },
    element("summary.quiet", { title: label, onclick }, element("b", {}, draft.name), icon("down")),
    element("nav.menu", { "aria-label": label }, entries.flat()),
  );
}

/** @type {Draft[]} */
let others = [];

/** @param {Draft} shown */
const otherDrafts = (shown) => others.filter(({ id }) => id !== shown.id);

/** @param {Draft} draft */
function describe({ name, stage, usedMs }) {
  const when = new Date(usedMs).toLocaleString(say("en", "zh"), { dateStyle: "medium", timeStyle: "short" });
  return say(`${name}, stage ${stage}, ${when}`, `${name}，第 ${stage} 阶段，${when}`);
}

/** @param {Workspace} workspace */
function chooseFile(workspace) {
  const input = document.createElement("input");
  input.type = "file";
  input.onchange = () => input.files?.[0] && workspace.openFile(input.files[0]);
  input.click();
}

/** @param {Workspace} workspace */
export function codeNotices(workspace) {
  const { notice, linked, draft } = workspace;
  /** @type {(look: string, text: string, ...rest: (HTMLElement | false)[]) => HTMLElement} */
  const box = (look, text, ...rest) => element(`div.box.${look}`, {}, element("p", {}, text), rest);
  return [
    linked !== undefined &&
      box(
        "info.linked",
        say("This code came with a link. It runs only when you ask, and your own draft stays as it is.", "这段代码来自链接。只有你要求时它才会运行，你自己的草稿不受影响。"),
        button("soft", () => workspace.keepDraft(), say("Keep a copy", "保留副本")),
        button("soft", () => workspace.openOwnDraft(), say("My draft", "我的草稿")),
      ),
    workspace.saving === "saved" &&
      isCopyOfLink(draft) &&
      box(
        "info.linked",
        say(`This code came with a link, and is saved as ${draft.name} beside your own draft.`, `这段代码来自链接，已另存为 ${draft.name}，你自己的草稿不受影响。`),
        button("soft", () => workspace.adoptDraft(), say("Make it my draft", "设为我的草稿")),
        button("soft", () => workspace.openOwnDraft(), say("My draft", "我的草稿")),
      ),
    workspace.saving === "deleted" &&
      box(
        "stopped",
        say("This draft was deleted in another tab.", "此草稿已在另一个标签页中被删除。"),
        button("soft", () => workspace.keepDraft(), say("Save it again", "重新保存")),
      ),
    workspace.onDisk === "refused" &&
      box(
        "stopped",
        say("The browser does not save your code. It may be lost when this tab closes.", "浏览器没有保存你的代码。关闭此标签页后它可能丢失。"),
        button("soft", () => download(draft), say("Save as a file", "保存为文件")),
      ),
    workspace.asksToDelete &&
      box(
        "stopped",
        say(`Delete the draft ${draft.name}? This cannot be undone.`, `删除草稿 ${draft.name}？此操作无法撤销。`),
        button("soft", () => workspace.deleteDraft(), say("Delete", "删除")),
        button("soft", () => workspace.set({ asksToDelete: false }), say("Keep it", "保留")),
      ),
    notice &&
      box(
        "info",
        notice.text(),
        !!notice.link && element("input.field", { readonly: true, value: notice.link, "aria-label": notice.text() }),
        element("button.quiet.only-icon", { "aria-label": say("Dismiss", "关闭"), onclick: () => workspace.set({ notice: undefined }) }, icon("close")),
      ),
  ];
}

/** @param {Workspace} workspace */
export function referencePanel(workspace) {
  const close = () => workspace.set({ showsReference: false });
  const back = element("button.quiet.only-icon", { "aria-label": say("Close the reference", "关闭参考"), onclick: close }, icon("left"));
  const manual = element("a.link", { href: "manual/editor.html", target: "_blank", rel: "noopener" }, say("Manual", "手册"));
  const parts = reference().flatMap(({ title, intro, rows }) => [
    element("h3", {}, title),
    intro && element("p", {}, prose(intro)),
    element("dl", {}, rows.flatMap(([name, text]) => [element("dt", {}, element("code", {}, name)), element("dd", {}, prose(text))])),
  ]);
  const title = say("API reference", "API 参考");
  return [element("header", {}, back, element("h2", {}, title), manual), element("div", { tabindex: 0, role: "region", "aria-label": title }, parts)];
}
