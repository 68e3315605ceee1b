//! The lines of the user's program or log that a recording points to.
//!
//! A line of a recording may name its *source*: the place that did it, such as
//! `raft.go:318 AppendEntries`, and the places that called it. The header *quotes* the text of some
//! places, so that the page can show them without the user's files.

use raft_model::invariants::evidence::Evidence;

use super::{Action, Event, Finding, MessageType, Recording, State, Symptom};

/// The number of lines before and after a quoted line that are kept with it.
const LINES_AROUND: u64 = 2;
/// A quoted line is cut after this many characters.
pub(crate) const QUOTED_CHARS_MAX: usize = 200;

/// The line that did something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quote {
    /// The name of the file.
    pub file: String,
    /// The number of the line, from 1.
    pub number: u64,
    /// The function that has the line, and then its callers. Empty for a line of a log.
    pub functions: Vec<String>,
    /// The line and its neighbours with their numbers, as far as the recording quotes them.
    pub around: Vec<(u64, String)>,
}

impl Quote {
    /// The text of the line, without its indentation.
    pub fn text(&self) -> Option<&str> {
        self.around.iter().find(|(number, _)| *number == self.number).map(|(_, text)| text.trim())
    }

    /// The file, the line and the functions, in English.
    pub fn place(&self) -> String {
        let Self { file, number, functions, .. } = self;
        match functions.is_empty() {
            true => format!("{file}:{number}"),
            false => format!("{file}:{number}, in {}", functions.join(", called from ")),
        }
    }

    fn numbers(&self) -> impl Iterator<Item = u64> + use<> {
        self.number.saturating_sub(LINES_AROUND)..=self.number.saturating_add(LINES_AROUND)
    }
}

/// Splits `file:number function`. The function may be missing.
pub(super) fn split(place: &str) -> Option<(&str, u64, &str)> {
    let (file, rest) = place.rsplit_once(':')?;
    let (number, function) = rest.split_once(' ').unwrap_or((rest, ""));
    Some((file, number.parse().ok()?, function))
}

/// The part of a peer that a fact is about.
#[derive(Clone, Copy)]
enum Subject {
    Term,
    Role,
    Vote,
    Commit,
    Entry(u64),
    Log,
    Snapshot,
    SnapshotBytes,
    Applied(u64),
    AppliedSnapshot,
    Sent(fn(&MessageType) -> bool),
}

impl Subject {
    fn of(fact: &Evidence, symptom: Symptom) -> Option<Self> {
        use Evidence::*;
        Some(match *fact {
            Leads { .. } | LeadsWithout { .. } | LeadsAfterOthers { .. } => Self::Role,
            Voted { .. } => Self::Vote,
            HadCommit { .. } | Commits { .. } => Self::Commit,
            HasNow { .. } if symptom == Symptom::CommitFalls => Self::Commit,
            HadTerm { .. } | HasNow { .. } => Self::Term,
            Appends { .. } if symptom == Symptom::IndexesOutOfOrder => Self::Log,
            HasTermAt { index, .. } => Self::Entry(index),
            HasCommand { entry, .. } | HasAfterTerm { entry, .. } | Appends { entry } => {
                Self::Entry(entry.index)
            }
            ReplacesOwnEntries { .. } | Removes { .. } => Self::Log,
            KeepsBehindSnapshot { .. } | HasSnapshotUpTo { .. } => Self::Snapshot,
            SavesSnapshotBytes { .. } | GetsSnapshotBytes { .. } => Self::SnapshotBytes,
            AppliesIndex { index, .. } | AppliesCommand { index, .. } => Self::Applied(index),
            AppliesSnapshot { .. } => Self::AppliedSnapshot,
            Acknowledges { .. } => Self::Sent(|kind| *kind == MessageType::AppendResponse),
            SendsSnapshot { .. } => Self::Sent(|kind| *kind == MessageType::Snapshot),
            _ => return None,
        })
    }

    /// Returns true if the action changes this part. `old` is the state before it.
    fn is_changed_by(self, action: &Action, old: State) -> bool {
        fn differs<T: Copy + PartialEq>(new: Option<T>, old: Option<T>) -> bool {
            new.is_some() && new != old
        }
        match (self, action) {
            (Self::Term, Action::State { state, .. }) => differs(state.term, old.term),
            (Self::Commit, Action::State { state, .. }) => differs(state.commit, old.commit),
            (Self::Role, Action::State { state, .. }) => {
                differs(state.role, old.role) || differs(state.term, old.term)
            }
            (Self::Vote, Action::State { state, .. }) => {
                differs(state.vote, old.vote) || differs(state.term, old.term)
            }
            (Self::Vote, Action::Send { message, .. }) => {
                message.kind == MessageType::Vote
                    || message.kind == MessageType::VoteResponse && message.reject == Some(false)
            }
            (Self::Entry(index), Action::Log { after, .. }) => *after < index,
            (Self::Applied(wanted), Action::Apply { index, snapshot, .. }) => {
                *index == wanted && !snapshot
            }
            (Self::Sent(is_wanted), Action::Send { message, .. }) => is_wanted(&message.kind),
            (Self::Log, Action::Log { .. })
            | (Self::Snapshot, Action::Snapshot { .. })
            | (Self::SnapshotBytes, Action::SnapshotBytes { .. })
            | (Self::AppliedSnapshot, Action::Apply { snapshot: true, .. }) => true,
            _ => false,
        }
    }
}

impl Recording {
    /// The source of the event at this position.
    pub(crate) fn quote(&self, line: usize) -> Option<Quote> {
        self.quote_of(self.events.get(line)?.source.as_deref()?)
    }

    pub(super) fn quote_of(&self, source: &[Box<str>]) -> Option<Quote> {
        let mut places = source.iter().filter_map(|it| split(it));
        let (file, number, function) = places.next()?;
        let functions = [function].into_iter().chain(places.map(|(_, _, caller)| caller));
        let mut functions: Vec<String> =
            functions.filter(|name| !name.is_empty()).map(String::from).collect();
        functions.dedup();
        let mut quote = Quote { file: file.into(), number, functions, around: Vec::new() };
        let text = |at| Some((at, self.header.quotes.get(&format!("{file}:{at}"))?.clone()));
        quote.around = quote.numbers().filter_map(text).collect();
        Some(quote)
    }

    /// The position of the event that made fact number `which` of a finding true.
    pub(super) fn line_of_fact(&self, finding: &Finding, which: usize) -> Option<usize> {
        if let Some(fault) = self.fault_behind(finding) {
            return fault.sources[which];
        }
        if let Some(message) = finding.own_message() {
            let own = [Some(message.send), Some(message.line).filter(|it| *it != message.send)];
            // A student's run has the line of every change, so the second fact is looked up there.
            if own[which].is_some() || !self.header.tasks {
                return own[which];
            }
        }
        let subject = Subject::of(&finding.violation.evidence[which], finding.symptom)?;
        let seen = &finding.sightings[which];
        let end = self.lines_of(seen.moment.events.max(1)).end;
        let (number, mut state, mut found) = (self.number_of(seen.id), State::default(), None);
        for (line, Event { action, .. }) in self.events[..end].iter().enumerate() {
            if action.peer() != Some(number) {
                continue;
            }
            // A message without a source must not hide the line that set the vote.
            let is_silent = matches!((subject, action), (Subject::Vote, Action::Send { .. }))
                && self.events[line].source.is_none();
            if subject.is_changed_by(action, state) && !is_silent {
                found = Some(line);
            }
            match action {
                Action::Start { .. } => (state, found) = (State::default(), None),
                Action::State { state: new, .. } => {
                    state.term = new.term.or(state.term);
                    state.role = new.role.or(state.role);
                    state.vote = new.vote.or(state.vote);
                    state.commit = new.commit.or(state.commit);
                }
                _ => {}
            }
        }
        found
    }

    /// The lines that did the two facts of a finding, where the recording knows them.
    pub fn quotes_of(&self, finding: &Finding) -> [Option<Quote>; 2] {
        [0, 1].map(|which| self.quote(self.line_of_fact(finding, which)?))
    }

    /// Names the package that ran, and quotes the lines that the verdict points to. `read` returns
    /// the text of a file. The rest of the user's code stays out of the recording, which may be
    /// shared.
    pub fn add_quotes(&mut self, package: &str, read: &dyn Fn(&str) -> Option<String>) {
        let of_findings = self.findings.iter().flat_map(|it| self.quotes_of(it)).flatten();
        let of_messages = self.wrong_messages().filter_map(|it| it.quote(self));
        let of_votes = self.findings.iter().filter_map(|it| self.cleared_vote(it)?.quote);
        let of_findings = of_findings.chain(of_messages).chain(of_votes);
        let rows = self.stall.iter().flat_map(|stall| &stall.rows);
        let of_raftstore = self.raftstore_findings().into_iter().filter_map(|it| it.quote);
        let quotes: Vec<Quote> =
            of_findings.chain(of_raftstore).chain(rows.flat_map(|row| row.quotes(self))).collect();
        let of_panic = self.first_panic.and_then(|it| self.quote(it));
        let of_assertion = self
            .failed_assertion()
            .into_iter()
            .flat_map(|it| it.facts.into_iter().flat_map(|fact| fact.places).chain(it.quote));
        for quote in quotes.into_iter().chain(of_panic).chain(of_assertion) {
            let text = read(&quote.file).unwrap_or_default();
            let wanted = |(number, _): &(u64, &str)| quote.numbers().any(|it| it == *number);
            for (number, line) in (1..).zip(text.lines()).filter(wanted) {
                let line = line.chars().take(QUOTED_CHARS_MAX).collect();
                self.header.quotes.insert(format!("{}:{number}", quote.file), line);
            }
        }
        self.header.package = package.into();
    }
}
