//! What last changed each field of a peer.

use raft_model::scenario::Moment;

use super::summary::Input;

/// Something that the inside of a peer shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The current term.
    Term,
    /// The id of the peer that has this peer's vote.
    Vote,
    /// The commit index.
    Committed,
    /// The first index of the log.
    First,
    /// The last index of the log.
    Last,
    /// The last index that Raft counts as saved.
    Stabled,
    /// The last index that Raft counts as applied.
    Applied,
    /// The number of requests without a reply.
    Waiting,
    /// The role and the leader in a `Ready`.
    SoftState,
    /// Term, vote and commit index in a `Ready`.
    HardState,
    /// The entries that a `Ready` saves.
    Entries,
    /// The entries that a `Ready` applies.
    CommittedEntries,
    /// The messages of a `Ready` that is summarised.
    Messages,
    /// The replies to clients that a `Ready` leads to.
    Replies,
    /// The log and its state on the disk.
    RaftDb,
    /// The keys and their applied index on the disk.
    KvDb,
}

/// The number of the fields that are numbers. They come first.
pub(super) const NUMBERS: usize = Field::Waiting as usize + 1;
const FIELDS: usize = Field::KvDb as usize + 1;

/// The latest change of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// What happened to the field.
    pub effect: Effect,
    /// The call of Raft that caused it.
    pub input: Input,
    /// The event in which it happened.
    pub moment: Moment,
}

/// What happened to a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// A number changed from the first value to the second.
    Number(u64, u64),
    /// The `Ready` with this number had the field, or saved it.
    Ready(u64),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Changes {
    numbers: [u64; NUMBERS],
    latest: [Option<Change>; FIELDS],
    /// The present event.
    pub(super) now: Moment,
}

impl Changes {
    pub(super) fn new(numbers: [u64; NUMBERS], now: Moment) -> Self {
        Self { numbers, now, ..Self::default() }
    }

    pub(super) fn latest(&self, field: Field) -> Option<Change> {
        self.latest[field as usize]
    }

    pub(super) fn note_numbers(&mut self, numbers: [u64; NUMBERS], input: Input) {
        for (at, (from, to)) in self.numbers.into_iter().zip(numbers).enumerate() {
            if from != to {
                let effect = Effect::Number(from, to);
                self.latest[at] = Some(Change { effect, input, moment: self.now });
            }
        }
        self.numbers = numbers;
    }

    pub(super) fn note_waiting(&mut self, count: u64, input: Input) {
        let mut numbers = self.numbers;
        numbers[Field::Waiting as usize] = count;
        self.note_numbers(numbers, input);
    }

    /// Notes those of `fields` that the `Ready` with this number has.
    pub(super) fn note_ready(&mut self, number: u64, input: Input, fields: &[(Field, bool)]) {
        let change = Change { effect: Effect::Ready(number), input, moment: self.now };
        for (field, _) in fields.iter().filter(|(_, is_there)| *is_there) {
            self.latest[*field as usize] = Some(change);
        }
    }
}
