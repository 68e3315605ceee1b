//! The facts of a finding as the terminal lists them: in the order of time, each with its line.

use crate::recording::source::{Quote, quotes_of};
use crate::recording::{Finding, Recording};
use crate::scenario::wording::TextStyle;

/// Something that a peer was recorded to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuotedFact {
    /// Its time.
    pub at_us: u64,
    /// What happened, in English.
    pub text: String,
    /// The line that did it.
    pub quote: Option<Quote>,
}

impl QuotedFact {
    /// The text, followed by the place of its line.
    pub fn with_place(&self) -> String {
        with_place(&self.text, self.quote.as_ref())
    }
}

/// The two facts of a finding, and the wrong message that came before it.
pub fn quoted_facts(recording: &Recording, finding: &Finding) -> Vec<QuotedFact> {
    let own = finding.sightings.iter().zip(finding.violation.evidence.iter());
    let own = own.zip(quotes_of(recording, finding)).map(|((seen, fact), quote)| QuotedFact {
        at_us: seen.moment.at_us,
        text: fact.in_english(recording),
        quote,
    });
    let mut facts = Vec::from_iter(own);
    if let Some(message) = finding.message_before() {
        let headline = message.headline(recording, TextStyle::English);
        let mut text = headline.trim_end_matches('.').to_owned();
        text.get_mut(..1).into_iter().for_each(str::make_ascii_lowercase);
        let earlier = finding.sightings.iter().filter(|seen| seen.moment < message.moment).count();
        let (at_us, quote) = (message.moment.at_us, message.quote(recording));
        facts.insert(earlier, QuotedFact { at_us, text, quote });
    }
    facts
}

/// Adds a short place. It has one caller, because the line is often in a helper such as `send`.
pub(super) fn with_place(text: &str, quote: Option<&Quote>) -> String {
    let Some(Quote { file, number, functions, .. }) = quote else { return text.into() };
    let file = file.rsplit('/').next().unwrap_or(file);
    match &functions[..] {
        [] => format!("{text} ({file}:{number})"),
        [function] => format!("{text} ({file}:{number} in {function})"),
        [function, caller, ..] => format!("{text} ({file}:{number} in {function}, in {caller})"),
    }
}
