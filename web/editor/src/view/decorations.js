// Draws marks and mistakes in CodeMirror. Marks move with their lines while the user types.

import { RangeSet, StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, GutterMarker, WidgetType, gutter } from "@codemirror/view";

import { element, prose } from "./dom.js";
import { said } from "./language.js";
import { headlineOf } from "./marks.js";

/** @import { Range, StateEffectType, Text } from "@codemirror/state" */
/** @import { Mark } from "./marks.js" */
/** @import { Mistake } from "./types.js" */

/** @typedef {{ inText: RangeSet<Decoration>, inGutter: RangeSet<GutterMarker> }} Drawn */

/** @type {StateEffectType<Drawn>} */
const setMarks = StateEffect.define();
/** @type {StateEffectType<Drawn>} */
const setMistake = StateEffect.define();

/** @type {Drawn} */
const NOTHING = { inText: RangeSet.empty, inGutter: RangeSet.empty };

class Label extends WidgetType {
  /** @param {HTMLElement} node */
  constructor(node) {
    super();
    this.node = node;
  }
  /** @param {Label} other */
  eq(other) {
    return this.node.isEqualNode(other.node);
  }
  toDOM() {
    return /** @type {HTMLElement} */ (this.node.cloneNode(true));
  }
}

class Badge extends GutterMarker {
  /**
   * @param {string} classes
   * @param {string} text
   */
  constructor(classes, text) {
    super();
    this.classes = classes;
    this.text = text;
  }
  toDOM() {
    return element(`span.badge.${this.classes}`, {}, this.text);
  }
}

/**
 * @param {StateEffectType<Drawn>} effect
 * @param {boolean} survivesEdits
 */
const fieldOf = (effect, survivesEdits) =>
  StateField.define({
    create: () => NOTHING,
    update(drawn, { effects, changes, docChanged }) {
      const set = effects.find((it) => it.is(effect));
      if (set) return /** @type {Drawn} */ (set.value);
      if (!docChanged) return drawn;
      return survivesEdits ? { inText: drawn.inText.map(changes), inGutter: drawn.inGutter.map(changes) } : NOTHING;
    },
    provide: (field) => EditorView.decorations.from(field, (drawn) => drawn.inText),
  });

const FIELDS = [fieldOf(setMarks, true), fieldOf(setMistake, false)];

export const decorations = [
  FIELDS,
  gutter({ class: "badges", markers: ({ state }) => FIELDS.map((field) => state.field(field).inGutter) }),
];

/** @type {(text: Range<Decoration>[], badges: Range<GutterMarker>[]) => Drawn} */
const drawn = (text, badges) => ({ inText: RangeSet.of(text, true), inGutter: RangeSet.of(badges, true) });

/**
 * @param {Text} doc
 * @param {Mark[]} marks
 */
export function markEffect(doc, marks) {
  const [text, badges] = /** @type {[Range<Decoration>[], Range<GutterMarker>[]]} */ ([[], []]);
  for (const { line, kind, isCaller, number, text: did } of marks.filter((mark) => mark.line <= doc.lines)) {
    const [{ from, to }, look] = [doc.line(line), isCaller ? `${kind}-caller` : kind];
    text.push(Decoration.line({ class: look }).range(from));
    if (did) text.push(Decoration.widget({ widget: new Label(element(`span.did.of-${kind}`, {}, did)), side: 1 }).range(to));
    if (number) badges.push(new Badge(`of-${look}`, String(number)).range(from));
  }
  return setMarks.of(drawn(text, badges));
}

/**
 * Where a mistake begins: at its column, or else at the first letter of its line.
 *
 * @type {(doc: Text, mistake: Mistake) => number}
 */
export function placeOf(doc, { line, column }) {
  const { from, text } = doc.line(Math.min(line ?? 1, doc.lines));
  return from + Math.max(0, Math.min(column ? column - 1 : text.search(/\S/), text.length - 1));
}

/**
 * @param {Text} doc
 * @param {Mistake | undefined} mistake
 * @param {boolean} unfolds True if the message stands below the line, and not only in a tooltip.
 */
export function mistakeEffect(doc, mistake, unfolds) {
  if (!mistake?.line) return setMistake.of(NOTHING);
  const start = placeOf(doc, mistake);
  const { from, to } = doc.lineAt(start);
  const text = [];
  if (start < to) {
    const end = start + (/^[\w$]+/.exec(doc.sliceString(start, to))?.[0].length ?? 1);
    const attributes = { title: said(mistake.text).replaceAll("`", "") };
    text.push(Decoration.mark({ class: "underlined", attributes }).range(start, mistake.column ? end : to));
  }
  if (unfolds) {
    const message = element("div.message", {}, element("b", {}, headlineOf(mistake)), element("p", {}, prose(said(mistake.text))));
    text.push(Decoration.line({ class: "mistake" }).range(from));
    text.push(Decoration.widget({ widget: new Label(message), block: true, side: 1 }).range(to));
  }
  return setMistake.of(drawn(text, [new Badge("of-mistake", "!").range(from)]));
}

/**
 * The beginnings of all lines with a mark or a mistake, in order.
 *
 * @param {EditorView} view
 */
export function markedLines({ state }) {
  /** @type {Set<number>} */
  const starts = new Set();
  for (const field of FIELDS) {
    for (const at = state.field(field).inText.iter(); at.value; at.next()) starts.add(state.doc.lineAt(at.from).from);
  }
  return [...starts].sort((a, b) => a - b);
}
