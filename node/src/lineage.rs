//! Tells whether one state has grown from another.
//!
//! Raft guarantees that, unless a member starts from an old copy of its disk. Then a leader may lack
//! committed entries, and even reuse their term. A snapshot has no entries to compare, so the state
//! itself counts the rounds of each term, in a row that names the rounds before it. These rows stay
//! for good, because a member may return after any time.

use serde::{Deserialize, Serialize};

use crate::state::{CLUSTER_FAMILY, State, Table};

/// For each term that has run a round: its rounds, and those of the row before it.
const TERMS: Table<u64, (Rounds, Rounds)> = Table::in_family(CLUSTER_FAMILY, "terms");

/// The seed of a leader's first round, which tells two leaders of one term apart, and a count.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Rounds(u64, u64);

/// The last round that a state has the writes of.
#[derive(Clone, Copy)]
pub(crate) struct LastRound {
    term: u64,
    rounds: Rounds,
}

pub(crate) fn count_round(state: &mut State<'_>, term: u64, seed: u64) {
    let (Rounds(seed, count), before) = TERMS.get(state, &term).unwrap_or_else(|| {
        (Rounds(seed, 0), LastRound::of(state).map(|it| it.rounds).unwrap_or_default())
    });
    TERMS.put(state, &term, &(Rounds(seed, count + 1), before));
}

impl LastRound {
    /// `None` if no leader has counted its rounds yet. Those up to release 0.7.0 do not.
    pub(crate) fn of(state: &State<'_>) -> Option<Self> {
        TERMS.last(state).map(|(term, (rounds, _))| Self { term, rounds })
    }

    /// Returns true if `state` has this round, and all its later rounds have run on top of it.
    pub(crate) fn leads_to(self, state: &State<'_>) -> bool {
        let mut rows = TERMS.range(state, self.term..).map(|(_, row)| row);
        let Rounds(seed, count) = self.rounds;
        let own = rows.next().map(|(own, _)| own).filter(|it| it.0 == seed && it.1 >= count);
        let follow = |last, (next, before)| (before == last).then_some(next);
        own.and_then(|own| rows.try_fold(own, follow)).is_some()
    }
}

#[cfg(test)]
mod tests {
    use raft_kv::MemEngine;

    use super::*;
    use crate::rng::Rng;

    /// The state after these rounds, each with its term and its seed.
    fn after(rounds: &[(u64, u64)]) -> MemEngine {
        let mut stored = MemEngine::default();
        let mut state = State::new(&stored, 0, 0);
        rounds.iter().for_each(|&(term, seed)| count_round(&mut state, term, seed));
        stored.write_owned(state.into_writes());
        stored
    }

    /// Continues `rounds` with new leaders, the first of which may reuse a lost term.
    fn continued(rounds: &[(u64, u64)], rng: &mut Rng) -> Vec<(u64, u64)> {
        let (mut rounds, mut term) = (rounds.to_vec(), rounds.last().map_or(0, |it| it.0));
        for _ in 0..rng.below(4u64) {
            term += 1 + rng.below(2u64);
            rounds.extend((0..=rng.below(3u64)).map(|_| (term, rng.number())));
        }
        rounds
    }

    #[test]
    fn a_round_leads_to_exactly_the_states_that_have_all_rounds_up_to_it() {
        for seed in 0..2000 {
            let mut rng = Rng::new(seed);
            let all = continued(&[(1, 1)], &mut rng);
            let own = &all[..=rng.below(all.len())];
            let other = continued(&all[..rng.below(all.len() + 1)], &mut rng);
            let last = LastRound::of(&State::new(&after(own), 0, 0)).unwrap();
            let leads = last.leads_to(&State::new(&after(&other), 0, 0));
            assert_eq!(leads, other.starts_with(own), "{own:?} {other:?}");
        }
    }

    #[test]
    fn a_new_terms_writes_follow_only_the_rounds_that_they_ran_after() {
        let own = [(1, 1), (1, 2)];
        for (rounds, expected) in [(&own[..], true), (&own[..1], false), (&[(1, 3), (1, 4)], false)]
        {
            let (mut stored, other) = (after(&own), after(rounds));
            let last = LastRound::of(&State::new(&stored, 0, 0)).unwrap();
            let mut state = State::new(&other, 0, 0);
            count_round(&mut state, 2, 5);
            stored.write_owned(state.into_writes());
            assert_eq!(last.leads_to(&State::new(&stored, 0, 0)), expected, "{rounds:?}");
        }
    }
}
