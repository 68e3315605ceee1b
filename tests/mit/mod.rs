//! The tests of MIT 6.824's lab 2, parts A to D, for this core in virtual time. They have the same
//! limits as the originals: the time of an election, the number of messages for elections and
//! agreement, the number of bytes, and the size of the data on disk.
//!
//! The tests were written from a description of the steps of each original. The functions of the
//! lab correspond to this core as follows:
//!
//! | lab | this core |
//! | --- | --- |
//! | `Make`, `Kill` | create a `RawNode<Disk>` from the disk, or drop it |
//! | `Start` | `propose`, with `forward_proposals` disabled |
//! | `applyCh` | `committed_entries` and `snapshot` of a `Ready` |
//! | `Persister` | a disk that is kept when the peer stops. The data of a `Ready` is synced before its messages are sent. |
//! | `Snapshot(index)` | `create_snapshot` and `compact` on the disk |
//! | `CondInstallSnapshot` | the core checks that a snapshot is new. The test fails if an old one is installed. |
//! | an RPC | a request and its answers (see [`network`]) |
//! | a goroutine | a task of [`time`], which waits only for virtual time |
//!
//! In the lab the log contains only commands, and the first command has the index 1. A leader of
//! this core starts its term with an empty entry. The tests therefore count only commands: the
//! index that `Start` returns, and the index of an applied command, is the number of commands in
//! the log up to this point. Two equal logs have the same number of commands, even if they are
//! compacted. The tests can therefore use the indices of the originals.
//!
//! Each test runs 20 seeds. `MIT_SEEDS=1000 cargo test --release --test library mit:: --
//! --include-ignored` runs more, and
//! `MIT_FIRST=7` starts at another seed. The seed also selects some settings: see [`world::Setup`].

mod agreement;
mod broken;
mod churn;
mod elections;
mod network;
mod persistence;
mod server;
mod snapshots;
mod tester;
mod time;
mod world;

use std::env;
use std::future::Future;
use std::panic::catch_unwind;
use std::time::Instant;

use tester::Tester;
use world::Setup;

/// The maximum duration of a test in virtual time.
const TIME_MAX_MS: u64 = 120_000;

fn setting(name: &str, default: u64) -> u64 {
    env::var(name).ok().and_then(|text| text.parse().ok()).unwrap_or(default)
}

/// Runs one seed of a test. Returns its duration in virtual milliseconds.
fn play<F: Future<Output = ()> + 'static>(
    seed: u64,
    setup: &Setup,
    test: impl Fn(Tester) -> F,
) -> u64 {
    let tester = Tester::new(seed, setup);
    time::run(&tester.shared(), test(tester.clone()));
    tester.now_ms()
}

/// Runs the requested number of seeds of a test.
fn holds<F: Future<Output = ()> + 'static>(setup: Setup, test: fn(Tester) -> F) {
    let (start, first) = (Instant::now(), setting("MIT_FIRST", 1));
    let seeds = setting("MIT_SEEDS", 20);
    let (mut total, mut longest) = (0, 0);
    for seed in first..first + seeds {
        let Ok(took) = catch_unwind(|| play(seed, &setup, test)) else {
            panic!("seed {seed} fails: MIT_FIRST={seed} MIT_SEEDS=1 plays it alone");
        };
        (total, longest) = (total + took, longest.max(took));
    }
    let (mean, time) = (total / seeds.max(1), start.elapsed());
    println!("{seeds} seeds, {mean} ms virtual each, {longest} at most; took {time:.1?}");
}
