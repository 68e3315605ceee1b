//! The facts of a finding as the terminal lists them: in the order of time, each with its line.

use raft_model::scenario::{Moment, TextStyle};

use crate::recording::source::Quote;
use crate::recording::{Finding, Recording};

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

impl Recording {
    /// The two facts of a finding, with the wrong message and the cleared vote that came before it.
    pub fn quoted_facts(&self, finding: &Finding) -> Vec<QuotedFact> {
        let style = TextStyle::English;
        let own = finding.sightings.iter().zip(finding.violation.evidence.iter());
        let own = own.zip(self.quotes_of(finding));
        let mut facts = Vec::from_iter(
            own.map(|((seen, fact), quote)| (seen.moment, fact.in_english(self), quote)),
        );
        let message = finding
            .message_before()
            .map(|it| (it.moment, it.headline(self, style), it.quote(self)));
        let cleared =
            self.cleared_vote(finding).map(|it| (it.moment, it.headline(self, style), it.quote));
        for (moment, headline, quote) in message.into_iter().chain(cleared) {
            let mut text = headline.trim_end_matches('.').to_owned();
            text.get_mut(..1).into_iter().for_each(str::make_ascii_lowercase);
            let earlier = facts.iter().filter(|(other, ..)| *other < moment).count();
            facts.insert(earlier, (moment, text, quote));
        }
        let fact = |(Moment { at_us, .. }, text, quote)| QuotedFact { at_us, text, quote };
        facts.into_iter().map(fact).collect()
    }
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
