//! The lists of round trips, against known ones and against the real core.

use std::ops::Range;

use raft_core::eraftpb::MessageType;
use raft_model::scenario::WorldRng;
use raft_world::HappeningKind;

use super::runs::play_through;
use super::{answers, seeds};
use crate::answers::Answers;
use crate::claims::Claim;
use crate::exercise::random_logs;
use crate::logs::{Logs, common_length};
use crate::repair::{Hint, Method, Pair, Repair};
use crate::run::log_of;
use crate::worksheet::FIGURE_7;

fn next_indexes(repair: &Repair) -> Vec<usize> {
    repair.round_trips.iter().map(|trip| trip.next_index).collect()
}

#[test]
fn the_followers_of_figure_7_are_repaired_as_the_paper_says() {
    let answers = answers(FIGURE_7);
    assert_eq!(answers.pair(None, None), Some(Pair { leader: 0, follower: 6 }));
    let repair = |follower, method| answers.repair(Pair { leader: 0, follower }, method).unwrap();
    let counts: Vec<_> = (1..7).map(|it| repair(it, Method::Figure2).round_trips.len()).collect();
    assert_eq!(counts, [2, 7, 1, 1, 6, 8]);
    let [longer, last] = [4, 6].map(|follower| repair(follower, Method::Figure2));
    assert_eq!((longer.deleted, longer.copied, longer.kept), (vec![], vec![], vec![11, 12]));
    assert_eq!((last.deleted, last.copied), ((4..=11).collect(), (4..=10).collect()));
    assert_eq!(repair(4, Method::Core).deleted, [11, 12]);
}

#[test]
fn fast_backup_has_three_cases() {
    for (follower, hint) in [
        (&[4, 5, 5, 5][..], Hint::Term { x_term: 5, x_index: 2 }),
        (&[4, 4, 4, 4], Hint::Term { x_term: 4, x_index: 1 }),
        (&[4], Hint::Length { x_len: 2 }),
    ] {
        let repair = Repair::of(&[4, 6, 6, 6], follower, 7, Method::FastBackup);
        assert_eq!((next_indexes(&repair), repair.round_trips[0].hint), (vec![5, 2], Some(hint)));
    }
}

#[test]
fn a_peer_that_is_named_leader_leads_unless_the_user_chooses() {
    let answers = answers("follower: 1 2 2/leader: 1 3");
    assert_eq!(answers.pair(None, None), Some(Pair { leader: 1, follower: 0 }));
    assert_eq!(answers.pair(None, Some(1)), Some(Pair { leader: 0, follower: 1 }));
}

#[test]
fn logs_that_contradict_each_other_have_no_repair() {
    assert_eq!(answers("1 1 3/1 2 3").repair(Pair { leader: 0, follower: 1 }, Method::Core), None);
}

#[test]
fn any_two_logs_that_satisfy_log_matching_have_a_repair() {
    let log =
        |code: u64| Vec::from_iter((0..4).map(|at| code >> (2 * at) & 3).filter(|it| *it > 0));
    for (leader, follower) in (0..256 * 256).map(|code| (log(code / 256), log(code % 256))) {
        let shared = common_length(&leader, &follower);
        if leader.iter().zip(&follower).skip(shared).all(|(one, other)| one != other) {
            for method in Method::ALL {
                let next = next_indexes(&Repair::of(&leader, &follower, 4, method));
                assert!(next.is_sorted_by(|a, b| a > b) && next[next.len() - 1] <= shared + 1);
            }
        }
    }
    let repair = answers("1 1 2/1 2").repair(Pair { leader: 0, follower: 1 }, Method::FastBackup);
    assert_eq!(next_indexes(&repair.unwrap()), [4, 3, 2]);
}

#[test]
fn tables_have_the_indexes_of_the_text() {
    for (indexes, rows) in
        [("20 21", ["22 21 3", "21 20 3", "20 19 ?"]), ("0 1", ["2 1 3", "1 0 3", "0 -1 0"])]
    {
        let answers = answers(&format!("index: {indexes}/S1: 3 3/S2: 2"));
        let table = answers.repair_table(
            Pair { leader: 0, follower: 1 },
            Method::Figure2,
            raft_model::scenario::TextStyle::English,
        );
        assert_eq!(Vec::from_iter(table.unwrap().rows.iter().map(|row| row[..3].join(" "))), rows);
    }
}

#[test]
fn answers_claim_nothing_about_the_entries_before_the_first_index() {
    let (style, pair) = (raft_model::scenario::TextStyle::English, Pair { leader: 0, follower: 1 });
    for (first, x_index, is_empty) in [("1 2", "XIndex 1", true), ("20 21", "XIndex ≤ 20", false)]
    {
        let answers = answers(&format!("index: {first}/S1: 3 3/S2: 2 2/S3: -"));
        let table = answers.repair_table(pair, Method::FastBackup, style).unwrap();
        assert!(table.rows[0][4].ends_with(x_index), "{table:?}");
        assert_eq!(answers.texts(style)[0].reason.contains("empty logs"), is_empty);
    }
}

fn random_pair(seed: u64) -> (Answers, Pair) {
    let rng = &mut WorldRng::new(seed);
    let (peers, terms) = (2 + rng.position(4), rng.below(10));
    let mut logs = random_logs(rng, peers + 2, terms, 0);
    // An excerpt may need further peers for its run.
    logs.truncate(peers);
    let leader = rng.position(peers);
    let follower = (leader + 1 + rng.position(peers - 1)) % peers;
    (Answers::of(Logs::unnamed(logs)), Pair { leader, follower })
}

#[test]
fn each_method_ends_at_the_last_shared_entry_and_none_is_slower_than_figure_2() {
    for seed in seeds(10) {
        let (answers, pair) = random_pair(seed);
        let logs = &answers.input.logs;
        let shared = common_length(&logs[pair.leader], &logs[pair.follower]);
        for method in Method::ALL {
            let next = next_indexes(&answers.repair(pair, method).unwrap());
            assert!(next.is_sorted_by(|a, b| a > b), "{method:?}, {pair:?} of {logs:?}");
            assert_eq!((next[0], next[next.len() - 1]), (logs[pair.leader].len() + 1, shared + 1));
        }
    }
}

fn check_against_the_core(seeds: Range<u64>) {
    let mut longest = 0;
    for seed in seeds {
        let (answers, pair) = random_pair(seed);
        let (logs, repair) = (&answers.input.logs, answers.repair(pair, Method::Core).unwrap());
        let run = answers.run(Claim::Repairs(pair));
        let world = play_through(&run.unwrap_or_else(|| panic!("{pair:?} of {logs:?}")));
        let mut observed = Vec::new();
        for happening in world.happenings() {
            let HappeningKind::Delivered(flight) = &happening.what else { continue };
            let message = flight.message.message.as_deref().unwrap();
            let [index, hint] =
                [message.index, message.reject_hint].map(|it| usize::try_from(it).unwrap());
            if message.msg_type == i32::from(MessageType::MsgAppend) {
                observed.push((index, message.log_term, message.entries.len(), None));
            } else if message.reject
                && message.msg_type == i32::from(MessageType::MsgAppendResponse)
            {
                let hint = Hint::Entry { hint_index: hint, hint_term: message.log_term };
                observed.last_mut().unwrap().3 = Some(hint);
            }
        }
        let listed = repair.round_trips.iter();
        let listed: Vec<_> =
            listed.map(|it| (it.prev_log_index, it.prev_log_term, it.entries, it.hint)).collect();
        assert_eq!(observed, listed, "{pair:?} of {logs:?}");
        let length = logs[pair.follower].len() - repair.deleted.len() + repair.copied.len();
        assert_eq!(log_of(&world, pair.follower).unwrap().len(), length);
        longest = longest.max(listed.len());
    }
    assert!(longest > 1);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_real_core_makes_the_listed_round_trips() {
    check_against_the_core(seeds(10));
}

#[test]
fn the_real_core_makes_the_listed_round_trips_for_a_few_logs() {
    check_against_the_core(0..8);
}
