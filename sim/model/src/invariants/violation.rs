//! [`Violation`]: the report of a broken invariant, and its JSON.

use std::fmt;

use raft_core::EntryId;
use serde::{Deserialize, Serialize};

use super::Invariant;
use super::evidence::Plain;
use crate::invariants::evidence::Evidence;

/// A broken invariant: when, where, and the two facts that disagree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The invariant. In JSON the field is `rule`, and contains the id.
    #[serde(rename = "rule", with = "invariant_by_id")]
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

    /// Both facts as the terminal shows them. `before` and `now` have the text that files store.
    pub fn sentences(&self) -> [String; 2] {
        self.evidence.each_ref().map(|fact| fact.in_english(&Plain))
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

mod invariant_by_id {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    use super::Invariant;

    #[allow(clippy::trivially_copy_pass_by_ref, reason = "serde wants it so")]
    pub(super) fn serialize<S: Serializer>(
        invariant: &Invariant,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        to.serialize_str(invariant.id())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Invariant, D::Error> {
        let id = String::deserialize(from)?;
        Invariant::with_id(&id).ok_or_else(|| D::Error::custom(format!("unknown invariant {id:?}")))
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
        let Self { invariant, at_us, peer, .. } = self;
        let [before, now] = self.sentences();
        match peer {
            0 => write!(f, "{invariant} violated at {at_us} us: {before}; {now}"),
            _ => write!(f, "{invariant} violated by n{peer} at {at_us} us: {before}; {now}"),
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
            assert_eq!(json["now"], Evidence::NobodyLeads {}.to_string());
            assert_eq!(json["entry"], serde_json::json!(entry.map(|id| [id.term, id.index])));
            assert_eq!(crate::input::json::from_json(&json.to_string()), Ok(violation));
        }
    }

    #[test]
    fn evidence_with_any_kind_of_value_is_read_as_it_was_written() {
        use crate::invariants::evidence::{Fingerprint, Peers, Replies};
        use crate::scenario::{Outcome, Reply};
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
            assert_eq!(
                crate::input::json::from_json(&serde_json::to_string(&evidence).unwrap()),
                Ok(evidence)
            );
        }
        assert!(crate::input::json::from_json::<Evidence>(r#"{"Leads":{"peer":1}}"#).is_err());
    }
}
