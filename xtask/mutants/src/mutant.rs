//! One change of the source.

use std::ops::Range;

#[derive(Debug)]
pub(crate) struct Mutant {
    /// Unique among all files.
    pub(crate) id: usize,
    pub(crate) line: usize,
    /// The file, the function and the changed line. It has no line number, so it survives edits.
    pub(crate) description: String,
    /// The bytes that `replacement` replaces.
    pub(crate) span: Range<usize>,
    pub(crate) replacement: String,
}

impl Mutant {
    /// `place` names the file and the function.
    pub(crate) fn new(id: usize, place: &str, text: &str, span: Range<usize>, new: &str) -> Self {
        let before = text[..span.start].rsplit('\n').next().unwrap_or_default().trim_start();
        let after = text[span.end..].lines().next().unwrap_or_default();
        let mut old_lines = text[span.clone()].lines();
        let old = old_lines.next().unwrap_or_default();
        let more = if old_lines.next().is_some() { " …" } else { "" };
        Self {
            id,
            line: text[..span.start].matches('\n').count() + 1,
            description: format!("{place}: {before}«{old}{more} → {new}»{after}"),
            span,
            replacement: new.to_owned(),
        }
    }
}
