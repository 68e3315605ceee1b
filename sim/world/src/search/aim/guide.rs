//! Learns which styles reach rare items and situations, and gives these styles to later seeds.

use raft_model::scenario::{WorldRng, mix};

use super::run::AimedRun;
use super::situation::Situation;
use crate::judge::{Coverage, RuleOutcome, Verdict};
use crate::world::counters::Effect;

/// Separates this random stream from the other streams of the same seed.
const SALT: u64 = 0x0047_5549_4445;
/// Share of the seeds that get the style of an earlier run, in thousandths. The other seeds try a
/// new style.
const GUIDED_PERMILLE: u32 = 400;
/// The minimum number of runs in a round.
const ROUND_MIN: u64 = 32;
/// The maximum number of runs in a round.
const ROUND_MAX: u64 = 4_096;
/// The weight of an item that occurred once. An item that occurred n times weighs `ONCE` / n².
const ONCE: u64 = 1 << 40;

/// Counts the items and situations that occurred in the runs of a search.
///
/// A search goes in rounds. All styles of a [`Round`] are chosen from the earlier rounds, so its runs
/// may be made in any order, on any number of threads.
#[derive(Clone, Debug)]
pub struct Guide {
    runs: u64,
    /// The total number of events of the runs.
    events: u64,
    /// One sighting for each item of [`hits`].
    items: Vec<Sighting>,
    /// One sighting for each situation.
    situations: Vec<Sighting>,
}

/// The occurrences of one item or situation. A situation counts once in a run.
#[derive(Clone, Copy, Debug, Default)]
struct Sighting {
    total: u64,
    /// The style of a recent run with many occurrences.
    style: u64,
    /// The occurrences that a run needs to replace `style`. Each run with fewer lowers this number,
    /// so that one lucky run does not keep its place for ever.
    record: u64,
}

impl Sighting {
    fn add(&mut self, hits: u64, style: u64) {
        if hits == 0 {
            return;
        }
        self.total += hits;
        if hits >= self.record {
            (self.style, self.record) = (style, hits);
        } else {
            self.record -= 1;
        }
    }
}

/// Chooses the styles for some seeds in a row.
#[derive(Clone, Debug)]
pub struct Round {
    /// Number of seeds.
    pub seeds: u64,
    /// Sightings of items and of situations. The groups are separate, because the many rare
    /// situations would outweigh a rare answer of a rule.
    groups: [Vec<Sighting>; 2],
}

impl Default for Guide {
    fn default() -> Self {
        let unseen = |count| vec![Sighting::default(); count];
        let items = unseen(hits(&Coverage::default()).count());
        Self { runs: 0, events: 0, items, situations: unseen(Situation::COUNT) }
    }
}

impl Guide {
    /// Counts a run. Call it in the order of the seeds.
    pub fn learn(&mut self, run: &AimedRun) {
        self.runs += 1;
        let Verdict { violation, events, coverage, .. } = &run.verdict;
        self.events += events;
        // Skip failures and long runs. The style of a failure would show the same failure again. A
        // long run covers more only because it is long, and its style would slow the search down.
        let is_long = *events > 2 * (self.events / self.runs);
        if violation.is_some() || is_long || coverage.undecided() > 0 {
            return;
        }
        for (item, hits) in self.items.iter_mut().zip(hits(coverage)) {
            item.add(hits, run.style);
        }
        run.situations.numbers().for_each(|number| self.situations[number].add(1, run.style));
    }

    /// The next round. Rounds grow, because threads wait for each other at the end of each round.
    pub fn round(&self) -> Round {
        let seen = |all: &Vec<Sighting>| all.iter().filter(|one| one.total > 0).copied().collect();
        let seeds = (self.runs / 4).clamp(ROUND_MIN, ROUND_MAX);
        Round { seeds, groups: [&self.items, &self.situations].map(seen) }
    }
}

/// How often each answer of a rule and each effect occurred. Answers that a correct cluster hardly
/// gives are left out, because they would always be the rarest.
fn hits(coverage: &Coverage) -> impl Iterator<Item = u64> {
    let rules = RuleOutcome::ALL.iter().filter(|outcome| outcome.out_of_reach().is_none());
    let rules = rules.map(|&outcome| coverage.branch(outcome));
    rules.chain(Effect::ALL.iter().map(|&effect| coverage.effect(effect)))
}

impl Round {
    /// Returns the style for a seed. This is the seed itself, or the style of a run that reached a
    /// rare item or situation.
    pub fn style(&self, seed: u64) -> u64 {
        let mut rng = WorldRng::new(mix(seed, SALT));
        if !rng.chance(GUIDED_PERMILLE) {
            return seed;
        }
        let group = &self.groups[rng.position(self.groups.len())];
        let weight =
            |position: usize| (ONCE / group[position].total / group[position].total).max(1);
        rng.weighted(group.len(), &weight).map_or(seed, |position| group[position].style)
    }
}

#[cfg(test)]
mod tests {
    use raft_model::scenario::nemesis::{FaultClass, NemesisSettings};

    use super::*;
    use crate::judge::RunConfig;

    /// A run of 1,000 events under these faults, which claims this style.
    fn run(classes: &[FaultClass], style: u64) -> AimedRun {
        let (classes, faults_us) = (classes.to_vec(), Some(30_000_000));
        let config =
            RunConfig::honest(NemesisSettings { classes, faults_us, ..NemesisSettings::default() });
        let run = config.run_aimed(1, 1).unwrap();
        AimedRun { verdict: Verdict { events: 1_000, ..run.verdict }, style, ..run }
    }

    /// How many of 1,000 seeds get this style.
    fn seeds_with(guide: &Guide, style: u64) -> usize {
        let round = guide.round();
        (100..1_100).filter(|&seed| round.style(seed) == style).count()
    }

    #[test]
    fn the_style_with_most_occurrences_is_kept_for_a_while() {
        let mut sighting = Sighting::default();
        let styles = [(1, 1), (3, 2), (0, 3), (1, 4), (1, 5), (1, 6)].map(|(hits, style)| {
            sighting.add(hits, style);
            sighting.style
        });
        assert_eq!((styles, sighting.total), ([1, 2, 2, 2, 2, 6], 7));
    }

    #[test]
    fn the_first_round_gives_each_seed_its_own_style() {
        let round = Guide::default().round();
        assert!((0..100).all(|seed| round.style(seed) == seed));
    }

    #[test]
    fn a_style_that_met_something_rare_is_preferred_unless_its_run_was_long() {
        let (usual, mut rare) = (run(&[], 1), run(&NemesisSettings::default().classes, 2));
        let mut guide = Guide::default();
        (0..30).for_each(|_| guide.learn(&usual));
        let mut after_long_run = guide.clone();
        guide.learn(&rare);
        guide.learn(&usual);
        let counts = [1, 2].map(|style| seeds_with(&guide, style));
        assert!(counts[0] < 50 && (300..500).contains(&counts[1]), "{counts:?}");

        rare.verdict.events = 10_000;
        after_long_run.learn(&rare);
        assert_eq!(seeds_with(&after_long_run, 2), 0);
    }
}
