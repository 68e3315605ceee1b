//! An entry is committed only when committing is safe, and a committed entry is never removed.

use std::collections::BTreeMap;

use raft_core::EntryId;
use raft_model::invariants::evidence::{Evidence, Peer, Peers};

use super::{Change, EventAtPeer, Findings};
use crate::recording::{Action, Observation, Symptom, stage};

/// The search for an applied command ends this many entries after its index.
pub(in crate::recording) const HIDDEN_ENTRIES_MAX: usize = 100;

/// The first commit of each index.
#[derive(Default)]
pub(super) struct Commits(BTreeMap<u64, Commit>);

#[derive(Clone, Copy)]
struct Commit {
    place: EventAtPeer,
    entry: EntryId,
    /// The term of the peer that committed the entry. Only leaders of this or a later term must
    /// have the entry.
    in_term: Option<u64>,
}

impl Commit {
    fn fact(self) -> (EventAtPeer, Evidence) {
        (self.place, Evidence::Commits { peer: self.place.peer(), entry: self.entry })
    }
}

impl Commits {
    /// The committed entry at this index, with the fact of its first commit.
    pub(super) fn first_of(&self, index: u64) -> Option<(EntryId, (EventAtPeer, Evidence))> {
        self.0.get(&index).map(|commit| (commit.entry, commit.fact()))
    }

    pub(super) fn check(&mut self, change: &Change<'_>, findings: &mut Findings<'_>) {
        for seen in change.seen {
            if let Observation::Removed { first, .. } = *seen {
                self.check_removed(change, first, findings);
            }
        }
        if let Some(term) = change.won_term() {
            self.check_new_leader(change, term, findings);
        }
        let (old, Some(new)) = (change.before.commit.unwrap_or(0), change.peer.state.commit) else {
            return;
        };
        if new < old {
            let before = Evidence::HadCommit { peer: change.place.peer(), value: old };
            let facts =
                [(change.earlier(), before), (change.place, Evidence::HasNow { value: new })];
            findings.add(Symptom::CommitFalls, Some(old), facts);
        } else if new > old {
            self.add(change, old, new, findings);
        }
    }

    /// An applied entry is on a majority, whatever the commit index seems to be. The command
    /// identifies the entry, because a Raft that hides empty entries tells its service lower indexes.
    pub(super) fn check_applies(&self, change: &Change<'_>, findings: &mut Findings<'_>) {
        let (log, header) = (&change.peer.log, &change.recording.header);
        if header.members_change || header.incomplete || change.peer.voters.is_some() {
            return;
        }
        for seen in change.seen {
            if let Observation::Line(Action::Apply { index, command: command @ Some(_), .. }) = seen
                // Else a later copy of the command would be taken for the entry.
                && log.entry(*index).is_some()
                && let Some((at, entry)) = log.entries_from(*index).take(HIDDEN_ENTRIES_MAX).find(|(_, it)| it.command == *command)
                && !self.0.contains_key(&at)
            {
                let entry = EntryId::new(entry.term, at);
                let fact = Evidence::AppliesIndex { peer: change.place.peer(), index: *index };
                report_minority(change, entry, voters_without(change, entry), fact, findings);
            }
        }
    }

    /// Checks the removal of an entry. A leader of an earlier term may still overwrite a committed
    /// entry on a peer outside the majority (figure 8 of the paper). This is allowed only if that
    /// peer does not know of the commit.
    fn check_removed(&self, change: &Change<'_>, entry: EntryId, findings: &mut Findings<'_>) {
        let Some(commit) = self.0.get(&entry.index).filter(|commit| commit.entry == entry) else {
            return;
        };
        let knows = change.before.commit >= Some(entry.index);
        let is_current = commit.in_term.is_some() && change.peer.state.term >= commit.in_term;
        if (knows || is_current) && change.peer.log.lacks(entry) {
            let now = (change.place, Evidence::Removes { peer: change.place.peer(), entry });
            findings.add(Symptom::CommittedEntryCut, Some(entry.index), [commit.fact(), now]);
        }
    }

    fn check_new_leader(&self, change: &Change<'_>, term: u64, findings: &mut Findings<'_>) {
        let is_earlier = |commit: &&Commit| commit.in_term.is_some_and(|earlier| earlier < term);
        let latest = self.0.values().rfind(is_earlier);
        if let Some(commit) = latest.filter(|commit| change.peer.log.lacks(commit.entry)) {
            let (peer, entry) = (change.place.peer(), commit.entry);
            let now = (change.place, Evidence::LeadsWithout { peer, term, entry });
            findings.add(Symptom::LeaderLacksEntry, Some(entry.index), [commit.fact(), now]);
        }
    }

    fn add(&mut self, change: &Change<'_>, old: u64, new: u64, findings: &mut Findings<'_>) {
        let (place, in_term) = (change.place, change.peer.state.term);
        let mut newest = None;
        for (index, entry) in change.peer.log.entries_from(old + 1).take_while(|(at, _)| *at <= new)
        {
            let commit = Commit { place, entry: EntryId::new(entry.term, index), in_term };
            let first = *self.0.entry(index).or_insert(commit);
            if first.entry != commit.entry {
                findings.add(Symptom::CommitsDiffer, Some(index), [first.fact(), commit.fact()]);
            }
            newest = (first.place.event == place.event
                && Some(index) == change.peer.log.last_index().min(Some(new)))
            .then_some(commit);
        }
        // Do not check the commit index with which a peer starts: that commit was decided earlier,
        // perhaps before the recording began.
        let is_new = change.before.commit.is_some() || change.peer.leads() && !change.starts();
        if let Some(commit) = newest.filter(|_| is_new) {
            check_decision(change, commit, findings);
        }
    }
}

/// The peers that count for the change's majority. None if they are unknown, or if the change also
/// changes them: then it may have counted the old or the new ones.
fn voters<'a>(change: &'a Change<'_>) -> Option<&'a [u64]> {
    let header = &change.recording.header;
    let is_members = |seen: &Observation| matches!(seen, Observation::Line(Action::Members { .. }));
    let fixed = (!header.members_change).then_some(&header.peers[..]);
    change.peer.voters.as_deref().or(fixed).filter(|_| !change.seen.iter().any(is_members))
}

/// Checks a commit that no peer knew of before.
fn check_decision(change: &Change<'_>, commit: Commit, findings: &mut Findings<'_>) {
    let Commit { place, entry, in_term } = commit;
    let lacking = voters_without(change, entry);
    // An entry that all peers have is safe whatever its term (section 5.4.2).
    if lacking.is_empty() || report_minority(change, entry, lacking, commit.fact().1, findings) {
        return;
    }
    if let Some(term) = in_term.filter(|term| change.peer.leads() && *term != entry.term)
        && change.before.commit.is_some()
        && stage::is_reached(change.recording.header.stage, stage::COMMIT_SAFELY)
    {
        let before = (change.earlier(), Evidence::Leads { peer: Peer(place.id), term });
        findings.add(Symptom::OldTermCommitted, Some(entry.index), [before, commit.fact()]);
    }
}

/// The ids of the voters that certainly lack the entry.
fn voters_without(change: &Change<'_>, entry: EntryId) -> Vec<u64> {
    let voters = voters(change);
    let all = (1..).zip(change.peers).filter(|(_, peer)| peer.log.lacks(entry)).map(|(id, _)| id);
    let is_voter = |id: &u64| voters.is_none_or(|it| it.contains(&change.recording.number_of(*id)));
    all.filter(is_voter).collect()
}

/// Adds a finding and returns true if the voters that have the entry are no majority.
fn report_minority(
    change: &Change<'_>,
    entry: EntryId,
    lacking: Vec<u64>,
    fact: Evidence,
    findings: &mut Findings<'_>,
) -> bool {
    let is_minority = voters(change).is_some_and(|voters| lacking.len() * 2 >= voters.len());
    let Some(&id) = lacking.first().filter(|_| is_minority) else { return false };
    let symptom = match change.peer.leads() {
        true => Symptom::CommitWithoutMajority,
        false => Symptom::FollowerCommitsAlone,
    };
    let before =
        (EventAtPeer { id, ..change.place }, Evidence::MissingOn { entry, peers: Peers(lacking) });
    findings.add(symptom, Some(entry.index), [before, (change.place, fact)]);
    true
}
