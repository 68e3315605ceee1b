//! I15 read freshness, I17 exactly once, I18 acknowledged writes.
//!
//! The *version* of a state machine is the index of its last applied entry. This module checks the
//! version that each answer comes from. That is stricter than any check by a client, because a
//! client sees only keys and values. All three read methods (read index, lease and log) must pass
//! this stricter check.
//!
//! The version also shows whether a quorum confirmed the read index in a new round, after the
//! client asked. If so, the version includes every entry that any peer had committed by the time
//! when the client asked, for these reasons:
//!
//! - It includes the leader's own commits.
//! - It includes the commits of earlier terms, because the leader has committed an entry of its
//!   own.
//! - No later term can have committed anything by then. Otherwise its quorum would not have
//!   confirmed the older term.

use std::collections::VecDeque;

use raft_core::EntryId;
use rustc_hash::FxHashMap;

use super::checker_state::CheckerState;
use super::evidence::{Evidence, Fingerprint};
use super::fact::{ClientReply, Executed, Fact};
use super::{BrokenInvariant, Invariant};

/// The number of commands that are remembered for each client.
const COMMANDS_MAX: usize = 1_024;
/// The number of log indices whose commands are found without a search.
const LATEST: u8 = 64;

/// The data that the clients have learned from their answers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clients {
    /// The highest version in any answer that a client has received.
    heard: u64,
    /// For each open request, the value of `heard` and the last committed index at the time when
    /// the request was sent.
    open: FxHashMap<u64, (u64, u64)>,
    /// Applied commands by client, in the order of their sequence numbers.
    executed: FxHashMap<u64, VecDeque<Executed>>,
    /// The latest applied commands, each at its log index modulo [`LATEST`].
    latest: Vec<Option<Executed>>,
}

impl Clients {
    pub(super) fn add(&mut self, fact: &Fact<'_>, committed: u64) {
        match *fact {
            Fact::Invoked { request } => {
                self.open.insert(request, (self.heard, committed));
            }
            Fact::Answered { request, answer } => {
                self.open.remove(&request);
                if let ClientReply::Read(version)
                | ClientReply::Written(EntryId { index: version, .. }) = answer
                {
                    self.heard = self.heard.max(version);
                }
            }
            Fact::GaveUp { request } => {
                self.open.remove(&request);
            }
            Fact::Executed { command, .. } => {
                self.latest.resize(LATEST.into(), None);
                self.latest[position(command)] = Some(command);
                let known = self.executed.entry(command.client).or_default();
                match search(known, command.sequence) {
                    Ok(place) if command.index < known[place].index => known[place] = command,
                    Ok(_) => {}
                    Err(place) => known.insert(place, command),
                }
                if known.len() > COMMANDS_MAX {
                    known.pop_front();
                }
            }
            _ => {}
        }
    }

    /// Returns true if a peer has lately reported the same command with the same result.
    pub(super) fn was_just_executed(&self, command: Executed) -> bool {
        self.latest.get(position(command)) == Some(&Some(command))
    }

    fn executed(&self, command: Executed) -> Option<Executed> {
        let known = self.executed.get(&command.client)?;
        known.get(search(known, command.sequence).ok()?).copied()
    }
}

fn position(command: Executed) -> usize {
    usize::try_from(command.index % u64::from(LATEST)).unwrap_or_default()
}

/// A binary search that tries the end first, because most commands are the latest of their client.
fn search(known: &VecDeque<Executed>, sequence: u64) -> Result<usize, usize> {
    match known.back() {
        Some(last) if last.sequence == sequence => Ok(known.len() - 1),
        Some(last) if last.sequence < sequence => Err(known.len()),
        _ => known.binary_search_by_key(&sequence, |command| command.sequence),
    }
}

/// I15: a read sees every write that was acknowledged, read or committed before the client asked.
/// The read also waits for its read index, and sees no uncommitted entry.
pub(super) fn check_read(
    seen: &CheckerState,
    request: u64,
    version: u64,
    read_index: Option<u64>,
) -> Option<BrokenInvariant> {
    let (heard, before) = seen.clients.open.get(&request).copied().unwrap_or_default();
    let (committed, wanted) = (seen.committed.last(), read_index.unwrap_or(0));
    let before = if version < before && version >= heard && version >= wanted {
        Evidence::CommittedBeforeRead { request, index: before }
    } else if version < heard {
        Evidence::KnownBeforeRead { request, version: heard }
    } else if version < wanted {
        Evidence::ReadHadToWait { request, index: wanted }
    } else if version > committed {
        Evidence::CommittedUpTo { index: committed }
    } else {
        return None;
    };
    BrokenInvariant::new(Invariant::ReadFreshness, before, Evidence::ServedFrom { version })
}

/// I18: an acknowledged write is a committed entry. Committed entries are never replaced, so the
/// entry stays committed. At the end of a run, the judge checks that the effect of the write also
/// remains: it treats the final value of every key as one more read.
pub(super) fn check_answer(
    seen: &CheckerState,
    request: u64,
    answer: ClientReply,
) -> Option<BrokenInvariant> {
    let id = match answer {
        ClientReply::Written(id) => id,
        ClientReply::Read(_) => return None,
        ClientReply::Unlogged => {
            let before = Evidence::NoEntryMade { request };
            let now = Evidence::AcknowledgedAsWritten {};
            return BrokenInvariant::new(Invariant::AcknowledgedWrites, before, now);
        }
    };
    let committed = seen.committed.term(id.index);
    let unknown = id.index <= seen.committed.base().index;
    if unknown || committed == Some(id.term) {
        return None;
    }
    let before = match committed {
        Some(term) => Evidence::WasCommitted { entry: EntryId::new(term, id.index) },
        None => Evidence::CommittedUpToEntry { last: seen.committed.last_id() },
    };
    let now = Evidence::AcknowledgedAs { request, entry: id };
    BrokenInvariant::of_entry(Invariant::AcknowledgedWrites, id, before, now)
}

/// I17: a command takes effect at one index of the log, and every repetition gets the same reply.
pub(super) fn check_executed(seen: &CheckerState, command: Executed) -> Option<BrokenInvariant> {
    let first = seen.clients.executed(command)?;
    let Executed { client, sequence, index, effect, reply } = command;
    // After a start from old disks, a lagging peer may execute what another one has only repeated.
    let twice = effect && if first.effect { index != first.index } else { index > first.index };
    if !twice && reply == first.reply {
        return None;
    }
    let first_reply = Fingerprint(first.reply);
    let before = Evidence::TookEffect { sequence, client, index: first.index, reply: first_reply };
    let reply = Fingerprint(reply);
    let now = if twice {
        Evidence::TakesEffectAgain { index, reply }
    } else {
        Evidence::IsAnswered { index, reply }
    };
    BrokenInvariant::new(Invariant::ExactlyOnce, before, now)
}
