//! Seeds whose runs must end with the same digest on every platform.

use raft_model::scenario::Scenario;
use raft_model::scenario::nemesis::NemesisSettings;
use serde::{Deserialize, Serialize};

use crate::judge::RunConfig;

/// Some plain seeds that every change must pass, with the digests at the end of their runs.
pub const PINNED_SEEDS: [(u64, &str); 5] = [
    (0, "92289104192d0b98"),
    (1, "e00759d7955e3e3a"),
    (904, "36ed22703053341f"),
    (37_970, "233fd28eda50fb9a"),
    (49_999, "5654f53935e3a79f"),
];

/// A seed that was run to its end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplayedSeed {
    /// The scenario that the seed gives.
    pub scenario: Scenario,
    /// Digest of the world at the end, in hexadecimal.
    pub digest: String,
    /// Number of events.
    pub events: u64,
}

/// Runs a seed under faults to its end, as a plain sweep does.
///
/// # Errors
/// The invariant that the run breaks.
pub fn replay_seed(seed: u64) -> Result<ReplayedSeed, String> {
    let config = RunConfig::honest(NemesisSettings::default());
    let verdict = config.run(seed).map_err(|error| error.to_string())?;
    match verdict.violation {
        Some(violation) => Err(violation.to_string()),
        None => Ok(ReplayedSeed {
            scenario: verdict.scenario,
            digest: format!("{:016x}", verdict.digest),
            events: verdict.events,
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "slow: cargo xtask test slow"]
    fn seeds_end_with_the_digests_that_the_page_promises() {
        let found = PINNED_SEEDS.map(|(seed, _)| (seed, replay_seed(seed).unwrap().digest));
        assert_eq!(found, PINNED_SEEDS.map(|(seed, digest)| (seed, digest.to_owned())));
    }
}
