//! The Readys of a recorded raftstore, with their phases in the order that the user's code took.
//!
//! A Ready is no event. It changes no peer, has no moment of its own, and no check sees it. So a
//! recording plays and is judged alike with and without its Readys.

use super::MessageType;

/// One call of `HandleRaftReady`. Peers have the user's numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedReady {
    /// It ended after the events up to this time.
    pub at_us: u64,
    /// The peer that handled it.
    pub peer: u64,
    /// Counts the recorded Readys of that peer.
    pub number: u64,
    /// How many of the peer's latest inputs it handles.
    pub inputs: u64,
    /// True if the phases ran outside `HandleRaftReady`.
    pub is_outside: bool,
    /// True if the peer's later Readys may be missing.
    pub is_sparse: bool,
    /// The disk before the first phase.
    pub disk: Option<RecordedDisk>,
    /// In the order of the calls.
    pub phases: Vec<RecordedPhase>,
}

impl RecordedReady {
    /// The disk after the first `count` phases.
    pub fn disk_after(&self, count: usize) -> Option<RecordedDisk> {
        self.phases.iter().take(count).rev().find_map(|phase| phase.disk).or(self.disk)
    }
}

/// One call of the user's code, or several in a row from one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedPhase {
    /// What it did.
    pub work: PhaseWork,
    /// The disk after it, if that has changed.
    pub disk: Option<RecordedDisk>,
    /// The line of the call, as `file:number`.
    pub source: Option<String>,
}

/// What a phase did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PhaseWork {
    /// `SaveReadyState` with what its Ready had, or another write to raftdb.
    Persist { entries: Option<[u64; 2]>, snapshot: Option<u64>, has_hard_state: bool },
    /// The transport got these messages, each for a peer.
    Send { messages: Vec<(MessageType, u64)> },
    /// A write to kvdb.
    Apply,
    /// The callback of the command in entry `index` got its response.
    Answer { index: Option<u64>, error: Option<String> },
    /// `RawNode.Advance`.
    Advance,
}

impl PhaseWork {
    /// Its word in recordings.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Persist { .. } => "persist",
            Self::Send { .. } => "send",
            Self::Apply => "apply",
            Self::Answer { .. } => "answer",
            Self::Advance => "advance",
        }
    }
}

/// `RaftLocalState` and `RaftApplyState`, as the recorder has read them from badger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordedDisk {
    pub term: u64,
    pub vote: u64,
    pub commit: u64,
    pub last_index: u64,
    pub applied: u64,
    pub truncated: u64,
}

/// What the note of a violation points to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Culprit {
    pub(super) peer: u64,
    /// The number of a Ready, and the position of a phase in it.
    pub(super) phase: Option<(u64, usize)>,
}

impl Culprit {
    /// None if it names no phase, or if the run ended before its Ready was written.
    pub(super) fn phase_in(self, readys: &[RecordedReady]) -> Option<(&RecordedReady, usize)> {
        let (number, position) = self.phase?;
        let ready = readys.iter().find(|it| (it.peer, it.number) == (self.peer, number))?;
        (position < ready.phases.len()).then_some((ready, position))
    }
}
