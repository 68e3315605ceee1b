//! A short run of the fuzz targets with fixed inputs: random bytes from a seed, and messages that
//! are almost valid. `fuzz/` contains the same targets for `cargo fuzz`, which searches for new
//! inputs.
//!
//! `FUZZ_INPUTS=5000000 FUZZ_SEED=7 cargo test --release --test library random_search:: -- --ignored`
//! runs more and different inputs. A failing input is printed.
//!
//! `cargo test --profile dev --test library every_mode -- --ignored --nocapture` runs the search of
//! `cluster/`, and prints how often it has met each mode. `FUZZ_CLUSTERS=100000` runs more clusters, starting with
//! the number `FUZZ_FIRST`. `FUZZ_TRACE=1` prints messages, starts and membership changes.

mod broken;
mod bytes;
mod cluster;
mod disk;
mod driver;
mod found;
mod natural;

use std::env;
use std::panic::catch_unwind;
use std::time::Instant;

use prost::Message as _;
use raft_core::eraftpb::{ConfState, Entry, Message, Snapshot, SnapshotMetadata};
use raft_test_support::{Liberty, Rng};

use self::cluster::{Mistakes, Modes};

fn setting(name: &str, default: u64) -> u64 {
    env::var(name).ok().and_then(|text| text.parse().ok()).unwrap_or(default)
}

/// Runs `target` with this number of inputs. Prints an input that fails.
fn run(name: &str, target: fn(&[u8]), inputs: u64, input: impl Fn(&mut Rng) -> Vec<u8>) {
    let (start, seed) = (Instant::now(), setting("FUZZ_SEED", 1));
    let mut bytes = 0;
    for number in 0..inputs {
        let input = input(&mut Rng::new(seed << 40 | number));
        bytes += input.len();
        if catch_unwind(|| target(&input)).is_err() {
            panic!("{name} fails on input {number} of seed {seed}: {input:?}");
        }
    }
    println!("{name}: {inputs} inputs, {bytes} bytes, {:.1?}", start.elapsed());
}

fn decode_and_step(inputs: u64) {
    let input = |rng: &mut Rng| {
        let mut input = rng.bytes(18);
        for _ in 0..rng.below(4) {
            let mut message = any_message(rng).encode_to_vec();
            if rng.below(4) == 0 && !message.is_empty() {
                let place = rng.below(message.len() as u64);
                message[usize::try_from(place).unwrap()] = rng.bytes(1)[0];
            }
            input.push(u8::try_from(message.len().min(255)).unwrap());
            input.extend(message);
        }
        input
    };
    run("decode and step", driver::decode_and_step, inputs, input);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn any_bytes_decoded_and_stepped_leave_a_sound_peer() {
    decode_and_step(setting("FUZZ_INPUTS", 60_000));
}

#[test]
fn a_few_decoded_messages_leave_a_sound_peer() {
    decode_and_step(1_000);
}

fn call_sequences(inputs: u64) {
    let input = |rng: &mut Rng| {
        let length = 20 + rng.below(400);
        rng.bytes(length)
    };
    run("call sequence", driver::call_sequence, inputs, input);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn any_calls_in_any_order_on_a_failing_disk_leave_a_sound_peer() {
    call_sequences(setting("FUZZ_INPUTS", 60_000));
}

#[test]
fn a_few_sequences_of_calls_leave_a_sound_peer() {
    call_sequences(500);
}

/// The number of clusters that CI runs.
const CLUSTERS: u64 = 2_000;

/// The choices of the cluster with this number.
fn cluster_input(number: u64) -> Vec<u8> {
    let mut rng = Rng::new(setting("FUZZ_SEED", 1) << 40 | number);
    let length = 500 + rng.below(4_500);
    rng.bytes(length)
}

fn check_clusters(first: u64, count: u64) {
    let (mut modes, mut failed) = (Modes::default(), Vec::new());
    for number in first..first + count {
        match catch_unwind(|| cluster::run(&cluster_input(number), Mistakes::default())) {
            Ok(met) => modes.count(&met),
            Err(_) => failed.push(number),
        }
    }
    assert!(failed.is_empty(), "FUZZ_CLUSTERS=1 FUZZ_FIRST=… repeats one of {failed:?}");
    // One run in two hundred. Fewer runs than usual are too few for the rare modes.
    let least = if count < CLUSTERS { 0 } else { count / 200 };
    println!("of {count} clusters, these have met each mode (at least {least} must):");
    modes.rows().for_each(|(mode, runs)| println!("{runs:>8}  {mode}"));
    let rare: Vec<_> = modes.rows().filter(|&(_, runs)| runs < least).collect();
    assert!(rare.is_empty(), "tested too little: {rare:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn clusters_in_every_mode_lose_nothing_fall_silent_and_recover() {
    check_clusters(setting("FUZZ_FIRST", 0), setting("FUZZ_CLUSTERS", CLUSTERS));
}

#[test]
fn a_few_clusters_lose_nothing_fall_silent_and_recover() {
    check_clusters(0, 10);
}

/// The storages take turns, so the number of a cluster also names its storage.
fn check_storages(first: u64, count: u64) {
    let liberty = |number| Liberty::ALL[usize::try_from(number).unwrap() % Liberty::ALL.len()];
    let fails = |&(number, liberty): &(u64, Liberty)| {
        let input = cluster_input(number);
        catch_unwind(|| cluster::run_on(Some(liberty), &input, Mistakes::default())).is_err()
    };
    let failed = Vec::from_iter((first..first + count).map(|it| (it, liberty(it))).filter(fails));
    assert!(failed.is_empty(), "FUZZ_CLUSTERS=1 FUZZ_FIRST=… repeats one of {failed:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn clusters_on_every_storage_lose_nothing_and_admit_new_peers() {
    check_storages(setting("FUZZ_FIRST", 0), setting("FUZZ_CLUSTERS", CLUSTERS));
}

#[test]
fn a_cluster_on_each_storage_loses_nothing_and_admits_new_peers() {
    check_storages(0, Liberty::ALL.len() as u64);
}

#[test]
fn a_cluster_recovers_when_a_removed_peer_deposes_its_leader() {
    check_storages(17_238, 1);
    // It hands over to the same leader within one tick.
    check_storages(27_835, 1);
}

/// A message with random values in all fields.
fn any_message(rng: &mut Rng) -> Message {
    let number = |rng: &mut Rng| match rng.below(40) {
        0 => rng.number(),
        1 => u64::MAX,
        _ => rng.below(9),
    };
    let index = number(rng);
    let mut entries = Vec::new();
    for position in 1..=rng.below(4) {
        let index = if rng.below(9) == 0 { number(rng) } else { index.wrapping_add(position) };
        let length = rng.below(12);
        entries.push(Entry {
            entry_type: i32::try_from(rng.below(4)).unwrap(),
            term: number(rng),
            index,
            data: rng.bytes(length).into(),
            ..Entry::default()
        });
    }
    let snapshot = (rng.below(3) == 0).then(|| any_snapshot(number(rng), number(rng), rng));
    Message {
        msg_type: i32::try_from(rng.below(21)).unwrap() - 1,
        to: if rng.below(20) == 0 { number(rng) } else { 1 },
        from: rng.below(6),
        term: number(rng),
        log_term: number(rng),
        index,
        entries,
        commit: number(rng),
        reject: rng.below(2) == 0,
        reject_hint: number(rng),
        context: rng.bytes(8).into(),
        request_snapshot: if rng.below(5) == 0 { number(rng) } else { 0 },
        commit_term: number(rng),
        priority: 0,
        snapshot,
        ..Message::default()
    }
}

/// A snapshot with a random last entry and members that may be invalid.
fn any_snapshot(index: u64, term: u64, rng: &mut Rng) -> Box<Snapshot> {
    let ids = |rng: &mut Rng, most: u64| -> Vec<u64> {
        (0..rng.below(most)).map(|_| rng.below(6)).collect()
    };
    let conf_state = Some(ConfState {
        voters: if rng.below(3) == 0 { ids(rng, 5) } else { vec![1, 2, 3] },
        learners: ids(rng, 3),
        voters_outgoing: ids(rng, 3),
        learners_next: ids(rng, 2),
        auto_leave: rng.below(2) == 0,
    });
    let metadata = (rng.below(9) > 0).then_some(SnapshotMetadata { conf_state, index, term });
    Box::new(Snapshot { data: rng.bytes(4).into(), metadata })
}
