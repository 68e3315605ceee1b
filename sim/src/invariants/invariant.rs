//! The invariants, with their names and sentences, and [`Violation`].

use std::fmt;

use raft_core::EntryId;
use serde::{Deserialize, Serialize};

use super::Evidence;

/// A property that must hold in every run. Safety (I) must always hold, liveness (L) only after the
/// cluster is healed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Invariant {
    /// I1: a term has at most one leader, over the whole history.
    ElectionSafety,
    /// I2: a vote is durable before it is sent, and never changes within its term.
    VoteOnce,
    /// I3: a leader never changes or removes its own entries.
    LeaderAppendOnly,
    /// I4: entries with the same index and term are equal, and so are all entries before them.
    LogMatching,
    /// I5: a leader has every entry that was committed in an earlier term.
    LeaderCompleteness,
    /// I6: all peers apply the same committed entries, in order, and each entry once.
    StateMachineSafety,
    /// I7: a committed entry is on the disks of a quorum, in both halves of a joint configuration.
    CommitDurability,
    /// I8: a leader commits an entry by counting its replicas only if the entry is of the leader's
    /// own term.
    CommitRule,
    /// I9: a committed entry is never cut off a log.
    Truncation,
    /// I10: base ≤ applied ≤ commit ≤ last index, and terms do not decrease along a log.
    LogOrder,
    /// I11: term, commit index and applied index never decrease, nor does a leader's knowledge of
    /// other logs.
    Monotonicity,
    /// I12: a message leaves only when the term and the entries that it mentions are durable.
    Outbox,
    /// I13: a snapshot is the state after its last entry, and never lowers a peer's applied index.
    SnapshotFidelity,
    /// I14: members change one step at a time, by committed entries and joint majorities.
    Membership,
    /// I15: a read sees every write that was acknowledged or read before the client asked.
    ReadFreshness,
    /// I16: each key behaves as if every operation happened at one moment.
    Linearizability,
    /// I17: a command takes effect once, its repetitions get the same reply, and each request gets
    /// one answer.
    ExactlyOnce,
    /// I18: an acknowledged write is committed and stays.
    AcknowledgedWrites,
    /// I19: the memory of an idle peer matches its disk, and a peer starts with exactly its durable
    /// state.
    DiskMirror,
    /// I20: the same scenario gives the same run on every platform.
    Determinism,
    /// L1: once healed, all peers soon agree, and writes and reads succeed.
    Convergence,
    /// L2: a majority makes progress even if all other peers stay down.
    MajorityProgress,
    /// L3: when all peers agree, no peer raises its term, and the peers send few messages.
    Quiet,
    /// L4: with pre-vote, a peer that was cut off does not raise the cluster's term when it
    /// returns.
    Undisturbed,
}

impl Invariant {
    /// All invariants, in the order of their ids.
    pub const ALL: [Self; 24] = [
        Self::ElectionSafety,
        Self::VoteOnce,
        Self::LeaderAppendOnly,
        Self::LogMatching,
        Self::LeaderCompleteness,
        Self::StateMachineSafety,
        Self::CommitDurability,
        Self::CommitRule,
        Self::Truncation,
        Self::LogOrder,
        Self::Monotonicity,
        Self::Outbox,
        Self::SnapshotFidelity,
        Self::Membership,
        Self::ReadFreshness,
        Self::Linearizability,
        Self::ExactlyOnce,
        Self::AcknowledgedWrites,
        Self::DiskMirror,
        Self::Determinism,
        Self::Convergence,
        Self::MajorityProgress,
        Self::Quiet,
        Self::Undisturbed,
    ];

    /// The short name, such as `I7`.
    pub fn id(self) -> &'static str {
        self.words().0
    }

    /// Returns true for a liveness property (something good must happen). Returns false for a
    /// safety property (something bad must never happen).
    pub fn is_liveness(self) -> bool {
        self >= Self::Convergence
    }

    /// The name in a few words, such as `commit durability`.
    pub fn name(self) -> &'static str {
        self.words().1
    }

    /// The invariant as a sentence.
    pub fn statement(self) -> &'static str {
        self.words().2
    }

    fn words(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::ElectionSafety => {
                ("I1", "election safety", "A term has at most one leader, over the whole history.")
            }
            Self::VoteOnce => (
                "I2",
                "one vote a term",
                "A vote is durable before it is sent, and never changes within its term.",
            ),
            Self::LeaderAppendOnly => {
                ("I3", "leader append-only", "A leader never changes or removes its own entries.")
            }
            Self::LogMatching => (
                "I4",
                "log matching",
                "Entries of the same index and term are equal, and so are those before them.",
            ),
            Self::LeaderCompleteness => (
                "I5",
                "leader completeness",
                "A leader has every entry that was committed in an earlier term.",
            ),
            Self::StateMachineSafety => (
                "I6",
                "state machine safety",
                "All peers apply the committed entries, the same ones, in order and once.",
            ),
            Self::CommitDurability => (
                "I7",
                "commit durability",
                "A committed entry is on the disks of a quorum, in each half of a joint one.",
            ),
            Self::CommitRule => {
                ("I8", "commit rule", "A leader commits by counting only entries of its own term.")
            }
            Self::Truncation => ("I9", "truncation", "A committed entry is never cut off a log."),
            Self::LogOrder => (
                "I10",
                "log order",
                "Base, applied, commit and last index do not decrease, nor do terms along a log.",
            ),
            Self::Monotonicity => (
                "I11",
                "monotonicity",
                "Term, commit and applied index never go back, nor does what a leader knows.",
            ),
            Self::Outbox => (
                "I12",
                "outbox",
                "A message leaves only when the term and the entries it speaks of are durable.",
            ),
            Self::SnapshotFidelity => (
                "I13",
                "snapshot fidelity",
                "A snapshot is the state after its last entry, and never moves a peer back.",
            ),
            Self::Membership => (
                "I14",
                "membership",
                "Members change one step at a time, by committed entries and joint majorities.",
            ),
            _ => self.words_of_clients_and_liveness(),
        }
    }

    fn words_of_clients_and_liveness(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::ReadFreshness => (
                "I15",
                "read freshness",
                "A read sees whatever was acknowledged or read before it was asked.",
            ),
            Self::Linearizability => (
                "I16",
                "linearizability",
                "Each key behaves as if every operation happened at one moment.",
            ),
            Self::ExactlyOnce => (
                "I17",
                "exactly once",
                "A command takes effect once, its repetitions get the same reply, each request one answer.",
            ),
            Self::AcknowledgedWrites => (
                "I18",
                "acknowledged writes",
                "What was acknowledged to a client is committed and stays.",
            ),
            Self::DiskMirror => (
                "I19",
                "disk mirror",
                "A peer has in memory what it made durable, and starts with exactly that.",
            ),
            Self::Determinism => {
                ("I20", "determinism", "The same scenario gives the same run on every platform.")
            }
            Self::Convergence => (
                "L1",
                "convergence",
                "Once healed, all peers soon agree, and writes and reads succeed.",
            ),
            Self::MajorityProgress => (
                "L2",
                "majority progress",
                "A majority makes progress with the rest dead for good.",
            ),
            Self::Quiet => {
                ("L3", "quiet", "A cluster that agrees raises no term and sends few messages.")
            }
            _ => ("L4", "undisturbed", "With pre-vote, a peer that returns raises no term."),
        }
    }
}

impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.id(), self.name())
    }
}

/// A broken invariant: when, where, and the two facts that disagree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The invariant. In JSON the field is `rule`, and contains the id.
    #[serde(rename = "rule", with = "rule_by_id")]
    pub invariant: Invariant,
    /// The time of the violation in virtual microseconds.
    pub at_us: u64,
    /// The peer that broke the invariant, or 0 if no single peer did.
    pub peer: u64,
    /// The log entry that the facts are about, if there is one. In JSON it is a list of term and
    /// index.
    #[serde(default, with = "entry_as_pair")]
    pub entry: Option<EntryId>,
    /// The earlier of the two facts, in English.
    pub before: String,
    /// The later fact, which contradicts `before`, in English.
    pub now: String,
    /// The same two facts as values, for sentences in other languages.
    pub evidence: Box<[Evidence; 2]>,
}

impl Violation {
    /// Creates a violation. Writes both facts in English, too.
    pub fn new(
        invariant: Invariant,
        at_us: u64,
        peer: u64,
        entry: Option<EntryId>,
        evidence: Box<[Evidence; 2]>,
    ) -> Self {
        let [before, now] = evidence.each_ref().map(ToString::to_string);
        Self { invariant, at_us, peer, entry, before, now, evidence }
    }

    /// The peers that the violation is about: the peer that broke the invariant, and the peers that
    /// the facts name.
    pub fn peers(&self) -> Vec<u64> {
        let named = self.evidence.iter().flat_map(Evidence::peers);
        let mut all: Vec<u64> = named.chain([self.peer]).filter(|id| *id != 0).collect();
        all.sort_unstable();
        all.dedup();
        all
    }

    /// Returns the violation with each peer id replaced by `name(id)`.
    #[must_use]
    pub fn with_peers(self, name: &dyn Fn(u64) -> u64) -> Self {
        let Self { invariant, at_us, peer, entry, mut evidence, .. } = self;
        evidence.iter_mut().for_each(|fact| fact.rename_peers(name));
        Self::new(invariant, at_us, name(peer), entry, evidence)
    }
}

mod rule_by_id {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    use super::Invariant;

    #[allow(clippy::trivially_copy_pass_by_ref, reason = "serde wants it so")]
    pub(super) fn serialize<S: Serializer>(rule: &Invariant, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(rule.id())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Invariant, D::Error> {
        let id = String::deserialize(from)?;
        let rule = Invariant::ALL.into_iter().find(|rule| rule.id() == id);
        rule.ok_or_else(|| D::Error::custom(format!("there is no rule {id:?}")))
    }
}

mod entry_as_pair {
    use raft_core::EntryId;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    #[allow(clippy::ref_option, reason = "serde wants it so")]
    pub(super) fn serialize<S: Serializer>(
        entry: &Option<EntryId>,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        entry.map(|id| (id.term, id.index)).serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        from: D,
    ) -> Result<Option<EntryId>, D::Error> {
        let pair = Option::<(u64, u64)>::deserialize(from)?;
        Ok(pair.map(|(term, index)| EntryId::new(term, index)))
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { invariant, at_us, peer, before, now, .. } = self;
        match peer {
            0 => write!(f, "{invariant} broken at {at_us} us: {before}; {now}"),
            _ => write!(f, "{invariant} broken by n{peer} at {at_us} us: {before}; {now}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::evidence::Peer;

    #[test]
    fn peers_are_renamed_by_value_and_numbers_stay() {
        let peer = Peer(14);
        let before = Evidence::Voted { peer, candidate: Peer(1), term: 14 };
        let evidence = Box::new([before, Evidence::VotesFor { candidate: Peer(141) }]);
        let violation = Violation::new(Invariant::VoteOnce, 14, 14, None, evidence);
        assert_eq!(violation.before, "n14 voted for n1 in term 14");
        assert_eq!(violation.peers(), [1, 14, 141]);
        let renamed = violation.with_peers(&|id| if id == 14 { 4 } else { id });
        assert_eq!(renamed.before, "n4 voted for n1 in term 14");
        assert_eq!((renamed.peer, renamed.at_us), (4, 14));
        assert_eq!(renamed.peers(), [1, 4, 141]);
    }

    /// Scripts get this JSON from `window.raft`.
    #[test]
    fn in_json_a_violation_has_the_fields_of_version_0_1_0_and_its_evidence() {
        let evidence = || Box::new([Evidence::AllAgree {}, Evidence::NobodyLeads {}]);
        let entry = Some(EntryId::new(2, 7));
        for entry in [entry, None] {
            let violation = Violation::new(Invariant::VoteOnce, 5, 3, entry, evidence());
            let json = serde_json::to_value(&violation).unwrap();
            assert_eq!(json["rule"], "I2");
            assert_eq!(json["now"], "nobody leads");
            assert_eq!(json["entry"], serde_json::json!(entry.map(|id| [id.term, id.index])));
            assert_eq!(crate::from_json(&json.to_string()), Ok(violation));
        }
    }

    #[test]
    fn evidence_with_any_kind_of_value_is_read_as_it_was_written() {
        use crate::invariants::evidence::{Fingerprint, Peers, Replies};
        use crate::scenario::outcome::{Outcome, Reply};
        let (entry, nothing) = (EntryId::new(2, 7), Reply::Value(None));
        for evidence in [
            Evidence::LoggedWith { entry, data: Fingerprint(u64::MAX) },
            Evidence::KeyShouldHold { version: 1, key: "1.0".into(), value: None },
            Evidence::SeveralLead { peers: Peers(vec![1, 2]) },
            Evidence::Answers {
                store: Peer(1),
                answer: Replies(vec![None, Some(nothing.clone())]),
            },
            Evidence::ReadEnds { outcome: Some(Outcome::Done(nothing)) },
        ] {
            assert_eq!(crate::from_json(&serde_json::to_string(&evidence).unwrap()), Ok(evidence));
        }
        assert!(crate::from_json::<Evidence>(r#"{"Leads":{"peer":1}}"#).is_err());
    }

    #[test]
    fn every_rule_has_an_id_a_name_and_a_sentence_of_its_own() {
        let unique = |of: fn(Invariant) -> &'static str| {
            let mut words: Vec<_> = Invariant::ALL.map(of).to_vec();
            words.sort_unstable();
            words.dedup();
            words.len()
        };
        assert_eq!(unique(Invariant::id), Invariant::ALL.len());
        assert_eq!(unique(Invariant::name), Invariant::ALL.len());
        assert_eq!(unique(Invariant::statement), Invariant::ALL.len());
        let ids = Invariant::ALL.map(Invariant::id);
        assert_eq!((ids[0], ids[6], ids[18], ids[23]), ("I1", "I7", "I19", "L4"));
    }
}
