//! The module that the mutated core gets. `runs.rs` sets its variables and reads its output.

extern crate std;

use core::sync::atomic::Ordering::Relaxed;
use core::sync::atomic::{AtomicBool, AtomicU64};
use std::io::Write as _;
use std::sync::LazyLock;

/// The active mutant. Without one, the core reports what a test reaches.
static MUTANT: LazyLock<Option<usize>> = LazyLock::new(|| variable("MUTANT"));
/// After this many switches the mutant counts as an endless loop.
static MAX_SWITCHES: LazyLock<Option<u64>> = LazyLock::new(|| variable("MAX_SWITCHES"));

static SWITCHES: AtomicU64 = AtomicU64::new(0);
static REPORTED: [AtomicBool; 1 << 16] = [const { AtomicBool::new(false) }; 1 << 16];

fn variable<T: core::str::FromStr>(name: &str) -> Option<T> {
    std::env::var(name).ok()?.parse().ok()
}

/// Returns the active mutant if it is one of `mutants`.
#[inline(never)]
pub(crate) fn select(mutants: &[usize]) -> Option<usize> {
    // An atomic addition would be slower, and a lost count does no harm.
    let switches = SWITCHES.load(Relaxed) + 1;
    SWITCHES.store(switches, Relaxed);
    if switches.is_power_of_two() && MAX_SWITCHES.is_some_and(|max| switches > max) {
        std::process::exit(1);
    }
    let Some(active) = *MUTANT else {
        report(mutants, switches);
        return None;
    };
    mutants.contains(&active).then_some(active)
}

/// The test runner would capture `eprintln!`.
fn report(mutants: &[usize], switches: u64) {
    if switches.is_power_of_two() {
        let _ = writeln!(std::io::stderr(), "switches {switches}");
    }
    if !REPORTED[mutants[0]].swap(true, Relaxed) {
        for mutant in mutants {
            let _ = writeln!(std::io::stderr(), "reaches {mutant}");
        }
    }
}
