// The look of the code. It is ink and grey, because colour belongs to terms. The page's variables
// reach into the shadow root, so both themes follow.

import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const highlights = HighlightStyle.define([
  { tag: [tags.controlKeyword, tags.definitionKeyword, tags.operatorKeyword, tags.modifier], fontWeight: "700" },
  { tag: [tags.function(tags.definition(tags.variableName)), tags.definition(tags.className)], fontWeight: "700" },
  { tag: tags.string, color: "var(--ink-soft)" },
  { tag: tags.comment, color: "var(--ink-soft)", fontStyle: "italic" },
]);

const theme = EditorView.theme({
  "&": { height: "100%", color: "var(--ink)", fontSize: "var(--code-size)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.54", scrollbarWidth: "thin" },
  ".cm-content": { caretColor: "var(--ink)", paddingBottom: "3rem" },
  // The rest of a long line is indented.
  ".cm-line": { padding: "0 0.75rem 0 7ch", textIndent: "-6ch" },
  ".cm-gutters": { border: "0", background: "var(--panel)", color: "var(--ink-soft)" },
  ".cm-lineNumbers .cm-gutterElement": { padding: "0 0.375rem 0 0", fontSize: "var(--text-xs)" },
  ".cm-activeLine": { background: "none" },
  "&.cm-focused .cm-activeLine": { background: "var(--ground)" },
  ".cm-selectionMatch, .cm-searchMatch": { background: "var(--line)" },
  ".cm-searchMatch-selected": { outline: "1.5px solid var(--ink)" },
  "&.cm-focused .cm-matchingBracket": { background: "var(--line)" },
  ".cm-tooltip": { border: "1px solid var(--line)", borderRadius: "var(--r-control)", background: "var(--raised)", boxShadow: "var(--shadow-2)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { fontFamily: "var(--mono)" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { background: "var(--action)", color: "var(--on-action)" },
  ".cm-completionInfo": { fontFamily: "var(--sans)" },
  ".explanation": { maxWidth: "22rem", padding: "0.375rem 0.625rem", font: "var(--text-s)/1.4 var(--sans)" },
  ".explanation > code": { fontWeight: "700" },
  ".cm-panels": { borderColor: "var(--line)", background: "var(--ground)", color: "var(--ink)", fontFamily: "var(--sans)" },
  ".cm-panel.cm-search :is(.cm-button, .cm-textfield, label)": { fontSize: "var(--text-s)" },
  ".cm-button, .cm-textfield": { border: "1px solid var(--line-strong)", borderRadius: "0.3125rem", background: "var(--panel)", color: "var(--ink)" },
  ".cm-panel.cm-search [name=close]": { color: "var(--ink)" },

  ".badges": { minWidth: "1.625rem" },
  ".badges .cm-gutterElement": { display: "flex", justifyContent: "flex-end", paddingLeft: "0.25rem" },
  ".badge": { flex: "none", width: "1.125rem", height: "1.125rem", marginTop: "1px", borderRadius: "50%", color: "var(--panel)", font: "700 var(--text-xs)/1.125rem var(--sans)", textAlign: "center" },
  ".badge.of-fact": { background: "var(--bad)" },
  ".badge.of-fact-caller": { boxShadow: "inset 0 0 0 1px var(--bad)", color: "var(--bad)" },
  ".badge.of-mistake": { background: "var(--warn)" },
  ".cm-content .cm-line.step-caller": { boxShadow: "inset 3px 0 var(--band)" },
  ".cm-content .cm-line.step": { background: "var(--tint)", boxShadow: "inset 3px 0 var(--rim)" },
  ".cm-content .cm-line.fact": { background: "var(--bad-tint)" },
  ".cm-content .cm-line.mistake, .message": { background: "var(--warn-tint)" },
  ".did": { display: "inline-block", marginLeft: "0.75rem", font: "650 var(--text-xs)/1.125rem var(--sans)", textIndent: "0" },
  ".did.of-step": { padding: "0 0.5rem", borderRadius: "0.5625rem", background: "var(--band)" },
  ".did.of-fact": { color: "var(--bad)" },
  ".underlined": { textDecoration: "underline wavy var(--warn)", textDecorationSkipInk: "none", textUnderlineOffset: "3px" },
  ".message": { padding: "0.375rem 1rem 0.625rem 1ch", font: "var(--text-m)/1.4 var(--sans)", whiteSpace: "normal" },
  ".message p, .explanation p": { margin: "0" },
  ".message code, .explanation code": { font: "0.9em var(--mono)" },
});

export const codeStyle = [syntaxHighlighting(highlights), theme];
