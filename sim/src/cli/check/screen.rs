//! The last screen of a check. It is made for a terminal of 80 × 24, and a longer report scrolls.
//!
//! It explains one cause: the first failed unit test, or else the worst that fails a test of the
//! course, or else the worst. The diagnoses that this displaces come just before the screen.

use raft_checker::verdict::{Colour, Presentation, Verdict};
use raft_model::scenario::TextStyle;
use serde::Serialize;
use textwrap::core::display_width;

use super::details::{in_full, shortened};
use super::score::Score;
use crate::findings::printable;
use crate::lab::Code;
use crate::output::rows::{cut, wrapped};
use crate::output::{COLUMNS, Output, counted, quoted};
use crate::summary::{Conclusion, Listed, counted_causes};

/// The prompt takes the last row.
const ROWS: usize = 23;
/// Further causes are listed until they take so many rows.
const OTHER_CAUSES_ROWS: usize = 4;

#[derive(Serialize)]
pub(super) struct Races {
    /// The runs that were stopped at their time limit.
    pub(super) unfinished: usize,
    pub(super) runs: u64,
    pub(super) found: usize,
    pub(super) not_checked: Option<String>,
}

/// The positions of the causes that are explained.
pub(super) struct Explained {
    /// On the last screen.
    pub(super) shown: usize,
    /// True if that one was printed in full when it was found.
    pub(super) is_printed: bool,
    /// Before the last screen.
    pub(super) diagnoses: Vec<usize>,
    /// All but the shown one. Those that fail a test come first.
    pub(super) others: Vec<usize>,
}

pub(super) struct Screen<'a> {
    pub(super) code: &'a Code,
    pub(super) conclusion: Conclusion,
    /// The names of its causes.
    pub(super) names: Vec<&'a str>,
    pub(super) explained: Explained,
    /// The words that limit a pass.
    pub(super) extent: String,
    /// The run in which the shown cause was found.
    pub(super) found_in: String,
    /// The scenarios that never got into their situation.
    pub(super) not_reached: Vec<String>,
    pub(super) score: Score,
    pub(super) races: Races,
    pub(super) runs: u64,
    pub(super) fixed: usize,
    pub(super) not_seen: usize,
    /// With `--run`: how many tests and scenarios ran, and how many there are.
    pub(super) selection: Option<(usize, usize)>,
    pub(super) early_ends: Vec<String>,
    /// What the recorder could not read.
    pub(super) notes: Vec<String>,
}

impl Screen<'_> {
    /// With `is_verbose`, the causes have been printed in full.
    pub(super) fn say(&self, is_verbose: bool, out: &Output) {
        let mut lines = [self.figures(), self.verdict(out)].concat();
        if !is_verbose {
            self.explained.diagnoses.iter().for_each(|at| self.say_in_full(*at, out));
            if let Some(shown) = self.conclusion.listed.get(self.explained.shown) {
                let rows = ROWS.saturating_sub(lines.len() + 1);
                lines = [self.in_detail(shown, rows, out), lines].concat();
            }
            self.say_warnings(out);
        }
        out.say("");
        lines.iter().for_each(|line| out.say(line));
    }

    fn say_warnings(&self, out: &Output) {
        let ends = self.early_ends.iter().filter(|_| !self.names.is_empty());
        let notes = self.notes.iter().map(|note| format!("Recorder: {note}"));
        for text in notes.chain(ends.map(|reason| format!("There may be more causes: {reason}"))) {
            out.say_note(&printable(&text));
        }
    }

    fn title(&self, at: usize, remark: &str, out: &Output) -> Vec<String> {
        let text = format!("{}: {}{remark}", self.conclusion.listed[at].harm, self.names[at]);
        wrapped("", &text).iter().map(|line| out.paint(Colour::Red, line)).collect()
    }

    fn say_in_full(&self, at: usize, out: &Output) {
        let Listed { excerpt, file, .. } = &self.conclusion.listed[at];
        let mut lines = [self.title(at, "", out), in_full(excerpt, &self.code.lab)].concat();
        lines.extend(file.as_deref().map(how_to_see));
        lines.iter().for_each(|line| out.say(line));
    }

    /// The shown cause. If it was printed before, it gets at most so many rows.
    fn in_detail(&self, shown: &Listed, rows: usize, out: &Output) -> Vec<String> {
        let (Listed { excerpt, failed_test, .. }, at) = (shown, self.explained.shown);
        let found_in = format!("found in {}", self.found_in);
        let effect = match (failed_test, self.score.without_failure()) {
            _ if !excerpt.cause.is_explained() => Vec::new(),
            (Some(test), _) => row("This cause", &format!("fails {test}")),
            (None, Some(reason)) => row("This cause", &format!("{reason}; {found_in}")),
            (None, None) => row("This cause", &found_in),
        };
        let rows = rows.saturating_sub(effect.len());
        let mut lines = [self.title(at, "", out), in_full(excerpt, &self.code.lab)].concat();
        if lines.len() > rows && self.explained.is_printed {
            lines = self.title(at, " (in full above)", out);
            lines.extend(shortened(excerpt, &self.code.lab, rows.saturating_sub(lines.len())));
        }
        [lines, vec![String::new()], effect].concat()
    }

    fn other_causes(&self) -> Vec<String> {
        let others = self.explained.others.iter();
        let others = others.map(|at| (&self.conclusion.listed[*at], self.names[*at]));
        let (tests, causes): (Vec<_>, Vec<_>) =
            others.partition(|(it, _)| it.excerpt.cause.is_unit_test());
        let mut lines = Vec::new();
        if !tests.is_empty() {
            let names = tests.iter().map(|(_, name)| name.trim_start_matches("test/"));
            lines.extend(row("Also failing", &Vec::from_iter(names).join(", ")));
        }
        for (at, (cause, name)) in causes.iter().enumerate() {
            if lines.len() >= OTHER_CAUSES_ROWS {
                lines.extend(row("", &format!("and {} more; -v shows all", causes.len() - at)));
                break;
            }
            let mut text = format!("{}: {name}", cause.harm);
            if let Some(test) = &cause.failed_test
                && cause.excerpt.cause.is_explained()
            {
                text += &format!(" (fails {test})");
            } else if let Some(test) = &cause.also_in {
                // It is worth no further row.
                let longer = format!("{text} (also in {test})");
                text = if titled("", &longer).len() == 1 { longer } else { text };
            }
            lines.extend(row(if at == 0 { "Other causes" } else { "" }, &text));
        }
        lines
    }

    fn figures(&self) -> Vec<String> {
        let races = match &self.races {
            Races { found: 0, not_checked: Some(reason), .. } => format!("not checked: {reason}"),
            Races { found: 0, runs, unfinished: 0, .. } => {
                format!("none in {}", counted(*runs, "run"))
            }
            Races { found: 0, runs, unfinished, .. } => {
                format!("none in {} ({unfinished} stopped early)", counted(*runs, "run"))
            }
            Races { found, not_checked: Some(reason), .. } => {
                format!("{found}; others not checked: {reason}")
            }
            Races { found, runs, .. } => format!("{found} in {}", counted(*runs, "run")),
        };
        let mut lines =
            [row("Course tests", &self.score.text()), row("Data races", &races)].concat();
        if self.fixed + self.not_seen > 0 {
            lines.extend(row(
                "Known causes",
                &format!("{} fixed, {} not seen", self.fixed, self.not_seen),
            ));
        }
        let listed = &self.conclusion.listed;
        if listed.is_empty() && !self.not_reached.is_empty() {
            lines.extend(titled("Not reached", &self.not_reached.join(", ")));
        }
        lines.extend(self.other_causes());
        let shown = listed.get(self.explained.shown);
        lines.extend(shown.and_then(|it| it.file.as_deref()).map(how_to_see));
        lines
    }

    fn verdict(&self, out: &Output) -> Vec<String> {
        let (verdict, runs) = (&self.conclusion.verdict, counted(self.runs, "run"));
        let Presentation { words, colour, .. } = verdict.presentation();
        let mut texts = match verdict {
            Verdict::Fail(_) => {
                vec![format!("{words}: {} in {runs}", counted_causes(&self.conclusion.listed))]
            }
            Verdict::Pass(_) => vec![format!("{words} in {runs}{}", self.extent)],
            Verdict::Inconclusive(gaps) => gaps
                .iter()
                .map(|gap| format!("{words}: {}", gap.reason(TextStyle::English)))
                .collect(),
        };
        match (self.selection, verdict) {
            (Some((ran, all)), _) => {
                texts.push(format!("only {ran} of {all} tests and scenarios ran"));
            }
            (None, Verdict::Pass(_)) => texts[0] += "; a longer --time finds rarer bugs",
            _ => {}
        }
        texts
            .iter()
            .flat_map(|text| wrapped("", text))
            .map(|line| out.paint(colour, &line))
            .collect()
    }
}

fn titled(title: &str, text: &str) -> Vec<String> {
    wrapped(&format!("{title:14}"), text)
}

fn row(title: &str, text: &str) -> Vec<String> {
    cut(titled(title, text), 2)
}

fn how_to_see(file: &str) -> String {
    let (title, text) = match file.ends_with(".jsonl") {
        true => ("See it", format!("raft-sim open {}", quoted(file))),
        false => ("Test output", file.into()),
    };
    // A command is not wrapped, so that it can be copied.
    let line = format!("{title:14}{text}");
    if display_width(&line) <= COLUMNS { line } else { text }
}
