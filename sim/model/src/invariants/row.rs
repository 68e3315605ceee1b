//! The columns of the table of invariants, and the macro that reads the table.

use std::fmt;

use strum::VariantArray;

use super::Invariant;
use crate::scenario::{Scenario, TextStyle};

/// All that is known about an invariant, apart from its check.
#[derive(Debug)]
pub struct InvariantRow {
    /// A letter for the kind and a number, such as `I7`.
    pub id: &'static str,
    /// The name in the terminal and in traces, such as `commit durability`.
    pub name: &'static str,
    /// Safety or liveness.
    pub kind: InvariantKind,
    /// When the invariant is checked.
    pub timing: CheckTiming,
    /// The tab of the page that lists the invariant.
    pub group: InvariantGroup,
    /// Where the paper or the thesis describes the invariant.
    pub sections: &'static [Citation],
    /// The invariant in a few everyday words, as the page lists it.
    pub title: fn(TextStyle) -> &'static str,
    /// What a violator did, as a sentence without its subject: `sent before persisting`. The subject
    /// is a peer, or the cluster if only the judge checks the invariant.
    pub violation: fn(TextStyle) -> &'static str,
    /// The invariant in full sentences.
    pub statement: fn(TextStyle) -> &'static str,
    /// What goes wrong if the invariant is broken.
    pub if_broken: fn(TextStyle) -> &'static str,
}

/// The two kinds of promises that a distributed system makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvariantKind {
    /// Something bad never happens. The id begins with `I`.
    Safety,
    /// Something good happens in the end. The id begins with `L`.
    Liveness,
}

/// When an invariant is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckTiming {
    /// The world checks it after every event.
    EveryEvent,
    /// As `EveryEvent`, and the judge checks it again with all answers that the clients received.
    EveryEventAndAtTheEnd,
    /// The judge compares the clients' answers with the log and with each other.
    AgainstAllAnswers,
    /// The judge runs the scenario a second time.
    BySecondRun,
    /// The judge heals the cluster and lets it run on.
    AfterTheHeal,
}

impl CheckTiming {
    /// Returns true if only the judge checks the invariant, so that a live run does not.
    pub fn needs_judge(self) -> bool {
        match self {
            Self::EveryEvent | Self::EveryEventAndAtTheEnd => false,
            Self::AgainstAllAnswers | Self::BySecondRun | Self::AfterTheHeal => true,
        }
    }

    /// Returns true if a violation can show before the scenario is over.
    pub(crate) fn can_end_a_run(self) -> bool {
        match self {
            Self::EveryEvent | Self::EveryEventAndAtTheEnd | Self::AgainstAllAnswers => true,
            Self::BySecondRun | Self::AfterTheHeal => false,
        }
    }
}

/// Invariants that are shown together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, VariantArray)]
pub enum InvariantGroup {
    /// Votes and leaders.
    #[default]
    Elections,
    /// Entries and their commitment.
    Logs,
    /// The state machine and its clients.
    Store,
    /// Each member's own state, and changes of members.
    Members,
    /// What only the judge checks.
    AtTheEnd,
}

impl InvariantGroup {
    /// In the order of the page's tabs.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();
}

/// A place to read more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Citation {
    /// A section of the Raft paper.
    Paper(&'static str),
    /// A figure of the paper.
    Figure(u8),
    /// A section of Ongaro's thesis.
    Thesis(&'static str),
    /// A file of the repository.
    File(&'static str),
}

/// Makes [`Invariant`], [`Invariant::TABLE`] and [`InvariantRow::of`] from the rows of `table.rs`.
macro_rules! invariants {
    ($($variant:ident $id:literal $name:literal {
        kind: $kind:ident, timing: $timing:ident, group: $group:ident, sections: $sections:expr,
        title: $title:literal $title_zh:literal,
        violation: $violation:literal $violation_zh:literal,
        statement: $statement:literal $statement_zh:literal,
        if_broken: $if_broken:literal $if_broken_zh:literal,
    })+) => {
        /// A property that must hold in every run. Safety (I) must always hold, liveness (L) only
        /// after the cluster is healed.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Invariant {
            $(#[doc = concat!($id, ": ", $statement)] $variant,)+
        }

        impl Invariant {
            /// All invariants.
            pub const TABLE: &'static [Self] = &[$(Self::$variant),+];
        }

        impl super::row::InvariantRow {
            /// The row of this invariant.
            pub fn of(invariant: Invariant) -> &'static Self {
                use super::row::{CheckTiming, InvariantGroup, InvariantKind, InvariantRow};
use crate::say;
                static ROWS: &[InvariantRow] = &[$(InvariantRow {
                    id: $id,
                    name: $name,
                    kind: InvariantKind::$kind,
                    timing: CheckTiming::$timing,
                    group: InvariantGroup::$group,
                    sections: &$sections,
                    title: |style| say!(style, &$title, &$title_zh),
                    violation: |style| say!(style, &$violation, &$violation_zh),
                    statement: |style| say!(style, &$statement, &$statement_zh),
                    if_broken: |style| say!(style, &$if_broken, &$if_broken_zh),
                }),+];
                &ROWS[invariant as usize]
            }
        }
    };
}

pub(super) use invariants;

impl Invariant {
    /// The short name, such as `I7`.
    pub fn id(self) -> &'static str {
        InvariantRow::of(self).id
    }

    /// Returns true for a liveness property (something good must happen). Returns false for a
    /// safety property (something bad must never happen).
    pub fn is_liveness(self) -> bool {
        InvariantRow::of(self).kind == InvariantKind::Liveness
    }

    /// The name in a few words, such as `commit durability`.
    pub fn name(self) -> &'static str {
        InvariantRow::of(self).name
    }

    /// The invariant as a sentence.
    pub fn statement(self) -> &'static str {
        (InvariantRow::of(self).statement)(TextStyle::Terminal)
    }

    /// The invariant with this id.
    pub fn with_id(id: &str) -> Option<Self> {
        Self::TABLE.iter().copied().find(|invariant| invariant.id() == id)
    }
}

impl Scenario {
    /// The invariant of [`end_rule`](Self::end_rule).
    pub fn end_invariant(&self) -> Option<Invariant> {
        let invariant = Invariant::with_id(self.end_rule.as_deref()?)?;
        InvariantRow::of(invariant).timing.can_end_a_run().then_some(invariant)
    }
}

impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.id(), self.name())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_ids_of_each_kind_count_from_one() {
        for (kind, letter) in [(InvariantKind::Safety, 'I'), (InvariantKind::Liveness, 'L')] {
            let rows = Invariant::TABLE.iter().copied().map(InvariantRow::of);
            for (number, row) in (1..).zip(rows.filter(|row| row.kind == kind)) {
                assert_eq!(row.id, format!("{letter}{number}"));
            }
        }
    }

    #[test]
    fn no_two_invariants_have_the_same_name_or_statement() {
        for text in [Invariant::name, Invariant::statement] {
            assert_eq!(
                BTreeSet::from_iter(Invariant::TABLE.iter().copied().map(text)).len(),
                Invariant::TABLE.len()
            );
        }
    }

    #[test]
    fn kind_timing_and_group_of_each_row_fit_together() {
        for row in Invariant::TABLE.iter().copied().map(InvariantRow::of) {
            let is_liveness = row.kind == InvariantKind::Liveness;
            assert_eq!(is_liveness, row.timing == CheckTiming::AfterTheHeal, "{}", row.id);
            let is_last = row.group == InvariantGroup::AtTheEnd;
            assert_eq!(is_last, row.timing.needs_judge(), "{}", row.id);
        }
    }
}
