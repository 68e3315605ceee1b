// CodeMirror in a shadow root. The page's content policy forbids the style elements that it would
// add to a document; in a shadow root it uses style sheet objects.

import { autocompletion, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyField, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascriptLanguage, localCompletionSource } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { highlightSelectionMatches, searchKeymap } from "@codemirror/search";
import { Compartment, EditorState, Transaction } from "@codemirror/state";
import { EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";

import { codeStyle } from "./code-style.js";
import { completeApi, hoverApi } from "./completions.js";
import { decorations, markEffect, markedLines, mistakeEffect, placeOf } from "./decorations.js";
import { element } from "./dom.js";
import { say } from "./language.js";

/** @import { Mark } from "./marks.js" */
/** @import { Mistake } from "./types.js" */

/** @typedef {{ doc: string }} EditorSnapshot The code with its selection and history, as JSON. */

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
  #edited;

  /** @param {(code: string) => void} edited Hears the user's changes. */
  constructor(edited) {
    this.#edited = edited;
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
   * @param {EditorSnapshot} [snapshot] How the user has left this file.
   */
  load(doc, snapshot) {
    const keys = [...closeBracketsKeymap, ...defaultKeymap, ...searchKeymap, ...historyKeymap, indentWithTab];
    const extensions = [
      [decorations, lineNumbers(), codeStyle, EditorView.lineWrapping],
      [highlightActiveLine(), highlightSpecialChars(), highlightSelectionMatches(), bracketMatching()],
      [javascriptLanguage, history(), indentOnInput(), closeBrackets(), keymap.of(keys)],
      [autocompletion({ override: [completeApi, localCompletionSource], icons: false }), hoverApi],
      this.#settings.of(this.#currentSettings()),
      // A dropped file does not land in the middle of the code.
      EditorView.domEventHandlers({ drop: (event) => !!event.dataTransfer?.files.length }),
      EditorView.updateListener.of(({ docChanged, state, transactions }) => {
        if (!docChanged) return;
        this.#shown.mistake = undefined;
        if (!transactions.every((it) => it.annotation(Transaction.remote))) this.#edited(state.doc.toString());
      }),
    ];
    [this.#marks, this.#shown.mistake] = ["", undefined];
    this.#view.setState(snapshot ? EditorState.fromJSON(snapshot, { extensions }, { history: historyField }) : EditorState.create({ doc, extensions }));
    this.follow(doc);
    if (snapshot) this.#view.dispatch({ effects: EditorView.scrollIntoView(this.#view.state.selection.main.head, { y: "center" }) });
  }

  /** @returns {EditorSnapshot} */
  snapshot() {
    return this.#view.state.toJSON({ history: historyField });
  }

  /**
   * Shows what another tab has made of this file. Undo still takes back only the edits of this tab.
   *
   * @param {string} code
   */
  follow(code) {
    const shown = this.#view.state.doc.toString();
    if (shown === code) return;
    const shorter = Math.min(shown.length, code.length);
    let [from, sameAtEnd] = [0, 0];
    while (from < shorter && shown[from] === code[from]) from++;
    while (from + sameAtEnd < shorter && shown.at(-1 - sameAtEnd) === code.at(-1 - sameAtEnd)) sameAtEnd++;
    const changes = { from, to: shown.length - sameAtEnd, insert: code.slice(from, code.length - sameAtEnd) };
    this.#view.dispatch({ changes, annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)] });
  }

  #currentSettings() {
    const label = say("Your code. Escape and then Tab leaves it.", "你的代码。先按 Escape 再按 Tab 可离开。");
    return [
      EditorState.phrases.of(say({}, CHINESE)),
      EditorView.editable.of(this.isEditable),
      EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    ];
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
