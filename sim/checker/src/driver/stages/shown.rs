//! A run as the editor shows it: its recording, and what a recording has no lines for.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::driver::directed::Directed;
use crate::driver::javascript::Script;
use crate::driver::mistake::Mistake;
use crate::driver::plan::Faults;
use crate::driver::protocol::Exchange;
use crate::driver::run::Run;

/// A run of a script with sources.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shown {
    /// The text of the recording's file.
    pub recording: String,
    /// The changes of the student's own fields, in the order of time.
    pub fields: Vec<FieldChange>,
    /// Slips of JavaScript that may explain a failure.
    pub slips: Vec<Mistake>,
    /// The first note of a directed scenario. The check's title translates it.
    pub about: Option<String>,
    /// The Chinese for the other notes.
    pub translations: BTreeMap<String, String>,
}

/// What one call of a handler has changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldChange {
    /// The time of the call.
    pub at_us: u64,
    /// The peer that ran.
    pub peer: u64,
    /// True if the peer has started, so that it has no other fields.
    pub starts: bool,
    /// The new values, as texts.
    pub values: BTreeMap<String, String>,
}

impl Shown {
    pub(super) fn new(mut run: Run, script: &Script) -> Self {
        script.quote_in(&mut run.recording);
        let changes = run.stored.exchanges.iter().filter_map(FieldChange::of);
        let about = match &run.stored.plan.faults {
            Faults::Directed { name, .. } => Directed::named(name).ok().map(|it| it.about.into()),
            Faults::Timed(_) => None,
        };
        Self {
            recording: run.recording.to_string(),
            fields: changes.take_while(|it| it.at_us <= run.recording.end_us()).collect(),
            slips: Mistake::slips_in(&run),
            about,
            translations: run.translations,
        }
    }
}

impl FieldChange {
    fn of(Exchange { question, answer }: &Exchange) -> Option<Self> {
        #[derive(Deserialize)]
        struct Question {
            at: u64,
            r#do: String,
            peer: u64,
        }
        #[derive(Deserialize)]
        struct WithFields {
            #[serde(default)]
            fields: BTreeMap<String, String>,
        }
        let Question { at, r#do, peer } = serde_json::from_str(question).ok()?;
        let WithFields { fields } = serde_json::from_str(answer).ok()?;
        let starts = r#do == "start";
        (starts || !fields.is_empty()).then_some(Self { at_us: at, peer, starts, values: fields })
    }
}
