//! Leaders only append, indexes and terms rise along a log, and logs with one equal entry are equal up
//! to it.

use std::collections::BTreeMap;

use raft_core::EntryId;
use raft_model::invariants::evidence::Evidence;

use super::{Change, EventAtPeer, Findings};
use crate::recording::{Entry, Observation, Symptom};

/// The first copy of each entry, by index and term.
#[derive(Default)]
pub(super) struct Logs(BTreeMap<(u64, u64), Stored>);

#[derive(Clone)]
struct Stored {
    place: EventAtPeer,
    entry: Entry,
    previous_term: Option<u64>,
}

impl Logs {
    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let (place, log) = (change.place, &change.peer.log);
        for seen in change.seen {
            match *seen {
                Observation::Removed { first, .. }
                    if change.keeps_leading() && first.index > log.snapshot_index() =>
                {
                    let had = Evidence::HasTermAt {
                        peer: place.peer(),
                        term: first.term,
                        index: first.index,
                    };
                    let now = (place, Evidence::ReplacesOwnEntries { from: first.index });
                    findings.add(
                        Symptom::LeaderCutsLog,
                        Some(first.index),
                        [(change.earlier(), had), now],
                    );
                }
                Observation::Appended { first, last, .. } => {
                    for (index, entry) in log.entries_from(first).take_while(|(at, _)| *at <= last)
                    {
                        let previous_term = log.entry(index - 1).map(|previous| previous.term);
                        self.check_entry(
                            index,
                            &Stored { place, entry: entry.clone(), previous_term },
                            findings,
                        );
                    }
                }
                _ => {}
            }
        }
    }

    fn check_entry(&mut self, index: u64, new: &Stored, findings: &mut Findings<'_>) {
        let entry = EntryId::new(new.entry.term, index);
        if let Some(stated) = new.entry.stated_index.filter(|stated| *stated != index) {
            let last = EntryId::new(new.previous_term.unwrap_or(0), index - 1);
            let facts = [
                Evidence::LogEnds { peer: new.place.peer(), last },
                Evidence::Appends { entry: EntryId::new(entry.term, stated) },
            ];
            findings.add(Symptom::IndexesOutOfOrder, Some(index), facts.map(|it| (new.place, it)));
        }
        let first = self.0.entry((index, entry.term)).or_insert_with(|| new.clone());
        if first.entry.differs_from(&new.entry) {
            let fact = |stored: &Stored| {
                let command = stored.entry.command.as_deref().unwrap_or_default().into();
                (stored.place, Evidence::HasCommand { peer: stored.place.peer(), entry, command })
            };
            findings.add(Symptom::LogsDiffer, Some(index), [fact(first), fact(new)]);
        }
        let Some(term) = new.previous_term else { return };
        if let Some(other) = first.previous_term.filter(|other| *other != term) {
            let fact = |place: EventAtPeer, term| {
                (place, Evidence::HasAfterTerm { peer: place.peer(), entry, term })
            };
            findings.add(
                Symptom::LogsDiffer,
                Some(index),
                [fact(first.place, other), fact(new.place, term)],
            );
        } else if term > entry.term {
            let before = Evidence::HasTermAt { peer: new.place.peer(), term, index: index - 1 };
            let facts = [(new.place, before), (new.place, Evidence::Appends { entry })];
            findings.add(Symptom::TermsOutOfOrder, Some(index), facts);
        }
    }
}
