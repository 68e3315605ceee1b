//! Tests a guessed reading of the logs against what the peers have sent, accepted and applied.
//!
//! The recorder for 6.824 has to guess which numbers of a Raft are the offset of its log, the end,
//! and the commit index. The lines `log` and `snapshot` and the field `commit` are its *reading*.
//! Messages and applies need no such guess: they are the *witnesses*.
//!
//! One witness against the reading may be the Raft's mistake, such as a wrong `prevLogTerm`. Two that
//! agree with each other refute the reading. And if a peer's own snapshot or its restart seems to move
//! both the offset and the entries, as any wrong offset would, a witness must confirm that. A run
//! whose reading fails is judged without it, and cannot pass.
//!
//! Only guesses are doubted, and a field that the student has named is none. The number of entries in
//! a message is a guess, too: `entry_counts.rs` tests it before the message can be a witness.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_core::{EntryId, StateRole};

use super::checks::HIDDEN_ENTRIES_MAX;
use super::course::Course;
use super::note::{self, Note, NoteKind};
use super::{
    Action, Content, Event, Message, MessageType, Observation, RecordedLog, RecordedPeer,
    Recording, Symptom, position,
};

/// The parts of the reading, with their keys in `raft-sim.fields`.
const FIELDS: [(NoteKind, &str); 3] = [
    (NoteKind::LogNamed, "log"),
    (NoteKind::SnapshotIndexNamed, "snapshot.index"),
    (NoteKind::CommitNamed, "commit"),
];

/// Returns true if the recording accuses a Raft whose logs a recorder has read by guessing.
pub(super) fn are_needed(recording: &Recording) -> bool {
    let accuses = !recording.findings.is_empty() || recording.stall.is_some();
    accuses && recording.course() == Course::Mit && recording.has(Content::Logs)
}

/// Returns the note that takes the reading back, if the witnesses contradict a guess in it.
pub(super) fn objection(recording: &Recording) -> Option<Event> {
    let mut witnesses = Witnesses::new(recording, Guessed::of(recording));
    let refuting = (1..=recording.end().events).find(|event| witnesses.refute_at(*event));
    let at_us = recording.events_of(refuting.or_else(|| witnesses.unconfirmed())?)[0].at_us;
    let guessed = FIELDS.iter().filter(|(named, _)| !named.is_among(&recording.events));
    let lines = Vec::from_iter(guessed.map(|(_, key)| format!("`{key} = NAME`"))).join(", ");
    // The text is the same for all runs, so that a search says it once.
    let text = format!(
        "{}logs are not checked because they may have been misread: the peers' messages and \
         applied entries do not confirm them. Specify your fields in raft-sim.fields, next to \
         your raft.go: {lines}.",
        note::PREFIX
    );
    let note = Note { text, kind: Some(NoteKind::LogsMisread), ..Note::default() };
    Some(Event::new(at_us, Action::Note(note.into())))
}

/// The parts of the reading that do not follow from named fields.
#[derive(Clone, Copy)]
struct Guessed {
    offset: bool,
    end: bool,
    commit: bool,
}

impl Guessed {
    fn of(recording: &Recording) -> Self {
        let [log, snapshot_index, commit] =
            FIELDS.map(|(named, _)| !named.is_among(&recording.events));
        let mut actions = recording.events.iter().map(|event| &event.action);
        // A Raft without snapshots has no offset that the student could name.
        let offset =
            snapshot_index && (log || actions.any(|it| matches!(it, Action::Snapshot { .. })));
        Self { offset, end: log || offset, commit }
    }
}

struct Witnesses<'a> {
    recording: &'a Recording,
    guessed: Guessed,
    peers: Vec<Reading>,
    /// For the index and the command of an apply: where the first peer's reading has that command.
    applied: BTreeMap<(u64, &'a str), Option<u64>>,
    /// The event from which the applies contradict each other. They refute nothing then.
    first_wrong_apply: Option<u64>,
    /// True once an append has shown that messages count entries as the reading does.
    counts_alike: bool,
    /// The appends that the reading of their sender contradicts, by the position of their `Send`.
    disputed: BTreeSet<usize>,
}

/// A peer as the recorder has read it.
#[derive(Clone, Default)]
struct Reading {
    peer: RecordedPeer,
    /// The command of each entry when it was read as committed.
    committed: BTreeMap<u64, Option<Arc<str>>>,
    /// True if the entries have changed since the peer last accepted some.
    has_changed: bool,
    /// Where the log ends according to the append that has changed it last.
    accepted_end: Option<u64>,
    /// True from the arrival of a snapshot to the reply.
    is_installing: bool,
    /// The indexes of its snapshot and of its last entry, until the first log after a restart.
    before_crash: Option<(u64, u64)>,
    /// The event in which its entries have moved with its offset, until a message confirms that.
    unconfirmed: Option<u64>,
    /// Such an event whose log an installed snapshot has replaced. No later message is about it.
    never_confirmed: Option<u64>,
}

impl<'a> Witnesses<'a> {
    fn new(recording: &'a Recording, guessed: Guessed) -> Self {
        use Symptom::{AppliesBehindSnapshot, AppliesDiffer, AppliesOutOfOrder};
        let wrong_apply = recording.findings.iter().find(|it| {
            matches!(it.symptom, AppliesDiffer | AppliesOutOfOrder | AppliesBehindSnapshot)
        });
        Self {
            recording,
            guessed,
            peers: vec![Reading::default(); recording.header.peers.len()],
            applied: BTreeMap::new(),
            first_wrong_apply: wrong_apply.map(|it| it.moment().events),
            counts_alike: false,
            disputed: BTreeSet::new(),
        }
    }

    /// Follows one event. Returns true if it has the second witness against the reading.
    fn refute_at(&mut self, event: u64) -> bool {
        let recording = self.recording;
        let first = &recording.events_of(event)[0].action;
        let Some(number) = first.peer() else {
            if *first == Action::Case || first.note_kind() == Some(NoteKind::LogsUnread) {
                *self = Self::new(recording, self.guessed);
            }
            return false;
        };
        let at = position(recording.id_of(number));
        self.peers[at].follow(recording, event);
        recording.lines_of(event).any(|line| match &recording.events[line].action {
            _ if self.peers[at].peer.is_down => false,
            Action::Apply { index, command: Some(command), snapshot: false, .. } => {
                (self.guessed.offset || self.guessed.commit)
                    && self.first_wrong_apply.is_none_or(|wrong| event < wrong)
                    && self.apply_refutes(at, *index, command)
            }
            Action::Send { message, .. } => self.message_refutes(at, line, message) == Some(true),
            _ => false,
        })
    }

    /// Two peers apply one command at one index, so both have committed it at one place.
    fn apply_refutes(&mut self, at: usize, index: u64, command: &'a str) -> bool {
        let Reading { peer: RecordedPeer { log, .. }, committed, .. } = &self.peers[at];
        if log.last_index().is_none() || index <= log.snapshot_index() {
            return false;
        }
        let read = |index| committed.get(&index).or_else(|| Some(&log.entry(index)?.command));
        let has_command = |index: &u64| read(*index).and_then(Option::as_deref) == Some(command);
        let place = (index..).take(HIDDEN_ENTRIES_MAX).find(has_command);
        *self.applied.entry((index, command)).or_insert(place) != place
    }

    fn message_refutes(&mut self, at: usize, line: usize, message: &Message) -> Option<bool> {
        let reading = &mut self.peers[at];
        let (state, last) = (reading.peer.state, reading.peer.log.last_index()?);
        match (&message.kind, state.role.filter(|_| message.term == state.term)) {
            // The candidate and its former leader agree on another end of its log.
            (MessageType::Vote, Some(StateRole::Candidate)) => {
                let end = message.index?;
                reading.unconfirmed.take_if(|_| end == last);
                let is_refuted = end != last && reading.accepted_end == Some(end);
                return Some(self.guessed.end && self.counts_alike && is_refuted);
            }
            (MessageType::Append, Some(StateRole::Leader)) => {
                reading.unconfirmed.take_if(|_| message.last_index() == Some(last));
                if contradicts(&reading.peer.log, message) {
                    self.disputed.insert(line);
                }
            }
            (MessageType::AppendResponse, _) => {
                return Some(self.reply_refutes(at, line, message)? && self.guessed.offset);
            }
            (MessageType::SnapshotResponse, _) => reading.is_installing = false,
            _ => {}
        }
        None
    }

    /// A follower accepts an append that its leader, as it is read, could not have sent, or that ends
    /// behind its own unconfirmed log.
    fn reply_refutes(&mut self, at: usize, line: usize, reply: &Message) -> Option<bool> {
        let (Recording { events, flights, .. }, reading) = (self.recording, &mut self.peers[at]);
        let send = flights.all.get(flights.begun_by(line).start)?.request?;
        let (_, _, request) = events[send].action.sent()?;
        let (end, last) = (request.last_index()?, reading.peer.log.last_index()?);
        if reply.reject? {
            let is_current = request.term == reading.peer.state.term;
            reading.unconfirmed.take_if(|_| is_current && request.index > Some(last));
            return None;
        }
        reading.unconfirmed.take_if(|_| end == last);
        if reading.unconfirmed.is_some() && self.counts_alike && end > last {
            return Some(true);
        }
        // A follower need not compare a heartbeat, nor an append that begins in its snapshot.
        if request.entries? == 0 || request.index? < reading.peer.log.snapshot_index() {
            return None;
        }
        if std::mem::take(&mut reading.has_changed) || end > last {
            reading.accepted_end = Some(end);
        }
        let is_disputed = self.disputed.contains(&send);
        self.counts_alike |= end == last && !is_disputed;
        Some(self.counts_alike && is_disputed)
    }

    /// The event of a change that no witness has confirmed, and that the failure may rest on.
    fn unconfirmed(&self) -> Option<u64> {
        let event =
            self.peers.iter().filter_map(|it| it.never_confirmed.or(it.unconfirmed)).min()?;
        let is_confirmed = self.first_wrong_apply.is_some() || self.recording.first_panic.is_some();
        let failure = self.recording.first_harmful().map(|it| it.moment().events);
        (self.guessed.offset && !is_confirmed && failure.is_none_or(|it| event <= it))
            .then_some(event)
    }
}

fn contradicts(log: &RecordedLog, append: &Message) -> bool {
    let named = append.log_term.zip(append.index).map(|(term, index)| EntryId::new(term, index));
    append.last_index() > log.last_index() || named.is_some_and(|it| log.lacks(it))
}

impl Reading {
    fn follow(&mut self, recording: &Recording, event: u64) {
        let (Recording { events, flights, .. }, mut seen) = (recording, Vec::new());
        let lines = recording.lines_of(event);
        match events[lines.start].action {
            Action::Start { .. } => {
                let log = &self.peer.log;
                let before_crash = log.last_index().map(|last| (log.snapshot_index(), last));
                let Self { unconfirmed, never_confirmed, .. } = *self;
                *self = Self { unconfirmed, never_confirmed, before_crash, ..Self::default() };
            }
            Action::Receive { .. } => {
                let flight = flights.all.get(flights.ended_by(lines.start));
                let sent = flight.and_then(|it| events[it.send].action.sent());
                self.is_installing |= sent.is_some_and(|it| it.2.kind == MessageType::Snapshot);
            }
            _ => {}
        }
        let (old_snapshot, old_commit) = (self.peer.log.snapshot_index(), self.peer.state.commit);
        for line in &events[lines] {
            self.peer.follow(&line.action, &mut seen);
        }
        let RecordedPeer { log, state, .. } = &self.peer;
        if let Some((snapshot, last)) = self.before_crash.take_if(|_| log.last_index().is_some())
            && log.snapshot_index() != snapshot
            && log.last_index() != Some(last)
        {
            self.unconfirmed.get_or_insert(event);
        }
        let has_moved = log.snapshot_index() != old_snapshot;
        if has_moved && self.is_installing {
            self.accepted_end = None;
            self.never_confirmed = self.never_confirmed.or(self.unconfirmed.take());
        }
        if seen
            .iter()
            .any(|it| matches!(it, Observation::Removed { .. } | Observation::Appended { .. }))
        {
            (self.has_changed, self.accepted_end) = (true, None);
            if has_moved && !self.is_installing && Some(log.snapshot_index()) <= old_commit {
                self.unconfirmed.get_or_insert(event);
            }
        }
        let next = self.committed.last_key_value().map_or(1, |(index, _)| index + 1);
        let new = log.entries_from(next).take_while(|(index, _)| Some(*index) <= state.commit);
        self.committed.extend(new.map(|(index, entry)| (index, entry.command.clone())));
    }
}
