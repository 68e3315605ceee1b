//! The runs of one workload on all cores, and their table.

use std::ops::Range;
use std::{panic, thread};

use crate::cluster::{self, Setup};
use crate::counts::{Count, Counts};
use crate::peer::Core;
use crate::workloads::Workload;

pub(crate) struct Comparison {
    pub(crate) release: Core,
    pub(crate) today: Core,
    /// The releases from which clusters upgrade.
    pub(crate) upgrades_from: Vec<Core>,
    pub(crate) seeds: Range<u64>,
    pub(crate) trace: bool,
}

/// The runs of one setup, one for each seed.
struct Row {
    name: String,
    runs: Vec<Counts>,
}

impl Comparison {
    /// Prints the table of `workload`. Returns the counts that are clearly worse today.
    pub(crate) fn judge(&self, workload: &Workload) -> Vec<String> {
        println!("\n{:<22}{}", workload.name, Count::ALL.map(|(_, name)| name).join("  "));
        let row = |first, upgrade| self.row(workload, Setup { first, upgrade });
        let today = row(self.today, None);
        let mut findings = self.findings(workload, &today, &row(self.release, None));
        for &release in &self.upgrades_from {
            // Restarts cost something by themselves, so the release gets the same ones.
            let restarted = row(release, Some(release));
            findings.extend(self.findings(workload, &row(release, Some(self.today)), &restarted));
        }
        findings
    }

    /// Runs all seeds, and prints their totals.
    fn row(&self, workload: &Workload, setup: Setup) -> Row {
        let upgrade = setup.upgrade.map(|core| format!(" -> {}", core.name));
        let name = format!("{}{}", setup.first.name, upgrade.unwrap_or_default());
        let runs = self.map_seeds(|&seed| {
            let plan = workload.plan(seed);
            if self.trace {
                println!("seed {seed} on {name}: {plan:?}");
            }
            cluster::run(plan, setup, self.trace)
        });
        let cells =
            Count::ALL.map(|(count, title)| format!("{:1$}", count.total(&runs), title.len()));
        println!("  {name:<20}{}", cells.join("  "));
        Row { name, runs }
    }

    fn map_seeds(&self, run: impl Fn(&u64) -> Counts + Sync) -> Vec<Counts> {
        let seeds = Vec::from_iter(self.seeds.clone());
        let threads = thread::available_parallelism().map_or(1, usize::from);
        let parts = seeds.chunks(seeds.len().div_ceil(if self.trace { 1 } else { threads }));
        thread::scope(|scope| {
            let jobs = parts.map(|part| scope.spawn(|| Vec::from_iter(part.iter().map(&run))));
            let results = Vec::from_iter(jobs).into_iter().map(thread::ScopedJoinHandle::join);
            results.flat_map(|it| it.unwrap_or_else(|error| panic::resume_unwind(error))).collect()
        })
    }

    fn findings(&self, workload: &Workload, today: &Row, release: &Row) -> Vec<String> {
        let (new, old) = (&today.runs, &release.runs);
        let describe = |(count, title): (Count, &str)| {
            let lost = count.losses(new, old);
            let worst = lost.iter().max_by_key(|&&at| new[at][count].abs_diff(old[at][count]))?;
            let baseline = count.total(old);
            let percent = (100 * count.total(new).abs_diff(baseline)).div_ceil(baseline.max(1));
            Some(format!(
                "{}, {title}: {} is worse than {} in {} seeds (most in seed {}) and better in {}; \
                 the totals differ by {percent}%",
                workload.name,
                today.name,
                release.name,
                lost.len(),
                self.seeds.start + *worst as u64,
                count.losses(old, new).len(),
            ))
        };
        let worse = Count::ALL.into_iter().filter(|(count, _)| count.is_clearly_worse(new, old));
        worse.filter_map(describe).collect()
    }
}
