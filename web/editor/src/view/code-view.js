// CodeMirror in a shadow root. The page's content policy forbids the style elements that it would
// add to a document; in a shadow root it uses style sheet objects.

import { autocompletion, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascriptLanguage, localCompletionSource } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { highlightSelectionMatches, searchKeymap } from "@codemirror/search";
import { Compartment, EditorState } from "@codemirror/state";
import { EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";

import { codeStyle } from "./code-style.js";
import { completeApi, hoverApi } from "./completions.js";
import { decorations, markEffect, markedLines, mistakeEffect, placeOf } from "./decorations.js";
import { element } from "./dom.js";
import { say } from "./language.js";

/** @import { Mark } from "./marks.js" */
/** @import { Mistake } from "./types.js" */

/** For this time after Escape, Tab leaves the code. */
const LEAVE_MS = 5000;

/** CodeMirror's own texts. @type {Record<string, string>} */
const CHINESE = {
  Find: "查找",
  Replace: "替换",
  next: "下一个",
  previous: "上一个",
  all: "全部",
  "match case": "区分大小写",
  regexp: "正则表达式",
  "by word": "全词匹配",
  replace: "替换",
  "replace all": "全部替换",
  close: "关闭",
  "Go to line": "跳到行",
  go: "跳转",
  Completions: "补全",
};

export class CodeView {
  host = element("div.code-text");
  /** False on a phone until the user asks for the keyboard. */
  isEditable = true;
  #root = this.host.attachShadow({ mode: "open" });
  #view = new EditorView({ root: this.#root, parent: this.#root });
  #settings = new Compartment();
  /** @type {{ mistake: Mistake | undefined, unfolds: boolean }} */
  #shown = { mistake: undefined, unfolds: false };
  #marks = "";
  #listener;

  /** @param {{ edited: (code: string) => void, dropped: (file: File) => void }} listener */
  constructor(listener) {
    this.#listener = listener;
    this.host.addEventListener("keydown", (event) => {
      // The page's shortcuts rest while the user types.
      event.stopPropagation();
      // CodeMirror does this, too, but not after an Escape that has closed its completions.
      if (event.key === "Escape") this.#view.setTabFocusMode(LEAVE_MS);
    });
  }

  /**
   * Shows another file. Undo does not lead back to the one before.
   *
   * @param {string} doc
   */
  load(doc) {
    const keys = [...closeBracketsKeymap, ...defaultKeymap, ...searchKeymap, ...historyKeymap, indentWithTab];
    const extensions = [
      [decorations, lineNumbers(), codeStyle, EditorView.lineWrapping],
      [highlightActiveLine(), highlightSpecialChars(), highlightSelectionMatches(), bracketMatching()],
      [javascriptLanguage, history(), indentOnInput(), closeBrackets(), keymap.of(keys)],
      [autocompletion({ override: [completeApi, localCompletionSource], icons: false }), hoverApi],
      this.#settings.of(this.#currentSettings()),
      EditorView.domEventHandlers({ drop: (event) => this.#drop(event) }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (!docChanged) return;
        this.#shown.mistake = undefined;
        this.#listener.edited(state.doc.toString());
      }),
    ];
    [this.#marks, this.#shown.mistake] = ["", undefined];
    this.#view.setState(EditorState.create({ doc, extensions }));
  }

  #currentSettings() {
    const label = say("Your code. Escape and then Tab leaves it.", "你的代码。先按 Escape 再按 Tab 可离开。");
    return [
      EditorState.phrases.of(say({}, CHINESE)),
      EditorView.editable.of(this.isEditable),
      EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    ];
  }

  /**
   * A dropped file opens as a draft. It is no recording, and does not land in the middle of the code.
   *
   * @param {DragEvent} event
   */
  #drop(event) {
    const file = event.dataTransfer?.files[0];
    if (!file) return false;
    event.stopPropagation();
    document.documentElement.removeAttribute("data-dropping");
    this.#listener.dropped(file);
    return true;
  }

  /** Follows the language of the page. */
  translate() {
    const { mistake, unfolds } = this.#shown;
    const effects = [this.#settings.reconfigure(this.#currentSettings()), mistakeEffect(this.#view.state.doc, mistake, unfolds)];
    this.#view.dispatch({ effects });
  }

  /** @param {boolean} isEditable */
  setEditable(isEditable) {
    this.isEditable = isEditable;
    this.translate();
  }

  /**
   * Adds code at the end, as an edit that can be undone, and shows its beginning.
   *
   * @param {string} code
   */
  append(code) {
    const from = this.#view.state.doc.length;
    this.#view.dispatch({ changes: { from, insert: `\n${code}` } });
    this.#view.dispatch({ selection: { anchor: from + 1 }, effects: EditorView.scrollIntoView(from + 1, { y: "start" }) });
  }

  focus() {
    this.#view.focus();
  }

  /**
   * Scrolls to new marks: to the later fact always, to steps unless the user is in the code.
   *
   * @param {Mark[]} marks
   */
  mark(marks) {
    const { doc } = this.#view.state;
    const own = marks.filter((mark) => !mark.isCaller && mark.line <= doc.lines);
    const target = own.findLast((mark) => mark.kind === "step") ?? own.at(-1);
    const [before, effects] = [this.#marks, [markEffect(doc, marks)]];
    this.#marks = JSON.stringify(target ?? null);
    const scrolls = target && this.#marks !== before && !this.#shown.mistake && (target.kind === "fact" || !this.#view.hasFocus);
    this.#view.dispatch({ effects: scrolls ? [...effects, this.#scroll(doc.line(target.line).from)] : effects });
  }

  /** @param {number} position */
  #scroll(position) {
    return EditorView.scrollIntoView(position, { yMargin: this.host.clientHeight / 3 });
  }

  /**
   * @param {Mistake | undefined} mistake
   * @param {{ unfolds: boolean, takesCursor: boolean }} how
   */
  showMistake(mistake, { unfolds, takesCursor }) {
    const { doc } = this.#view.state;
    this.#shown = { mistake, unfolds };
    this.#view.dispatch({ effects: mistakeEffect(doc, mistake, unfolds) });
    if (mistake?.line && takesCursor) this.#moveTo(placeOf(doc, mistake));
  }

  /** @param {number} line */
  goTo(line) {
    const { doc } = this.#view.state;
    const { from, text } = doc.line(Math.min(line, doc.lines));
    this.#moveTo(from + Math.max(0, text.search(/\S/)));
  }

  /**
   * Visits the next marked line, or the one before. A message that was folded unfolds.
   *
   * @param {boolean} backwards
   */
  visitMark(backwards) {
    const { doc, selection } = this.#view.state;
    const [starts, here] = [markedLines(this.#view), doc.lineAt(selection.main.head).from];
    const next = backwards ? (starts.findLast((it) => it < here) ?? starts.at(-1)) : (starts.find((it) => it > here) ?? starts[0]);
    if (next === undefined) return;
    this.showMistake(this.#shown.mistake, { unfolds: true, takesCursor: false });
    this.goTo(doc.lineAt(next).number);
    this.focus();
  }

  /** @param {number} anchor */
  #moveTo(anchor) {
    this.#view.dispatch({ selection: { anchor }, effects: this.#scroll(anchor) });
  }

  destroy() {
    this.#view.destroy();
  }
}
