//! The verdict of the checker is right.

use proptest::prelude::*;
use raft_model::linearizability::{
    Answer, Call, History, Operation, Outcome, Reason, Verdict, check, check_within, read_history,
    replay, write_history,
};

use super::brute;
use super::random::{Dice, Mix, Source};
use crate::support::fixed_cases;

/// Checks a history, and replays the order that the checker returns.
pub(super) fn verdict(history: &History) -> bool {
    match check(history) {
        Verdict::Linearizable { witness } => {
            assert_eq!(replay(history, &witness), Ok(()), "{witness:?} for{}", told(history));
            true
        }
        Verdict::NotLinearizable(_) => false,
        Verdict::Undecided => panic!("undecided:{}", told(history)),
    }
}

/// The history as text, with one operation in each line.
pub(super) fn told(history: &History) -> String {
    history.operations().iter().map(|operation| format!("\n{operation}")).collect()
}

fn compare_small_histories(seeds: u64) {
    let mut seen = [0, 0];
    for seed in 0..seeds {
        let mix = Mix::small(3 + (seed % 5) as usize);
        let mix = match seed % 4 {
            0 => Mix { keys: 1, values: 2, unknown: 40, ..mix },
            1 => Mix { keys: 2, values: 2, unknown: 25, get: 10, batch: 20, ..mix },
            _ => mix,
        };
        let mut source = Source::new(seed, mix);
        let mut history = source.legal();
        if seed % 3 > 0 {
            history = source.damaged(&history);
        }
        let truth = brute::is_linearizable(&history);
        assert!(truth || seed % 3 > 0, "the generator is wrong: {seed}{}", told(&history));
        assert_eq!(verdict(&history), truth, "{seed}{}", told(&history));
        seen[usize::from(truth)] += 1;
    }
    assert!(seen.iter().all(|count| *count > seeds / 5), "illegal, legal: {seen:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn small_histories_are_judged_as_by_trying_everything() {
    compare_small_histories(20_000);
}

#[test]
fn a_few_small_histories_are_judged_as_by_trying_everything() {
    compare_small_histories(500);
}

fn compare_small_histories_with_appends(seeds: u64) {
    let mut seen = [0, 0];
    for seed in 0..seeds {
        let mix = Mix { append: 40, ..Mix::small(3 + (seed % 5) as usize) };
        let mix = match seed % 5 {
            0 => Mix { keys: 1, values: 2, unknown: 40, ..mix },
            1 => Mix { keys: 2, values: 2, unknown: 25, get: 10, batch: 20, ..mix },
            2 => Mix { keys: 1, cas: 0, scan: 0, unknown: 5, ..mix },
            3 => Mix { keys: 1, values: 0, get: 30, append: 60, ..mix },
            _ => mix,
        };
        let mut source = Source::new(seed, mix);
        let mut history = source.legal();
        if seed % 3 > 0 {
            history = source.damaged(&history);
        }
        let truth = brute::is_linearizable(&history);
        assert!(truth || seed % 3 > 0, "the generator is wrong: {seed}{}", told(&history));
        assert_eq!(verdict(&history), truth, "{seed}{}", told(&history));
        seen[usize::from(truth)] += 1;
    }
    assert!(seen.iter().all(|count| *count > seeds * 2 / 15), "illegal, legal: {seen:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn small_histories_with_appends_are_judged_as_by_trying_everything() {
    compare_small_histories_with_appends(30_000);
}

#[test]
fn a_few_small_histories_with_appends_are_judged_as_by_trying_everything() {
    compare_small_histories_with_appends(500);
}

fn check_many_appending_clients(seeds: u64) {
    for seed in 0..seeds {
        let mut source = Source::new(seed, Mix::labs(1_500, 5 + seed));
        let history = source.legal();
        assert!(verdict(&history), "{seed}");
        // The history may still be legal, because no other answer need depend on the damaged one.
        verdict(&source.damaged(&history));
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn histories_of_many_clients_that_append_are_judged() {
    check_many_appending_clients(40);
}

#[test]
fn one_history_of_many_clients_that_append_is_judged() {
    check_many_appending_clients(1);
}

/// A random call with an answer of the right type, even if no store would give it.
fn any_call() -> impl Strategy<Value = (Call, Answer)> {
    let key = || prop::sample::select(vec!["a", "b"]).prop_map(str::to_owned);
    let value = || prop::sample::select(vec!["", "1"]).prop_map(str::to_owned);
    let maybe = || prop::option::of(value());
    let pairs = prop::collection::btree_map(key(), value(), 0..=2);
    prop_oneof![
        4 => (key(), value()).prop_map(|(key, value)| (Call::Put { key, value }, Answer::Done)),
        4 => (key(), maybe()).prop_map(|(key, value)| (Call::Get { key }, Answer::Value(value))),
        4 => (key(), value()).prop_map(|(key, value)| (Call::Append { key, value }, Answer::Done)),
        1 => key().prop_map(|key| (Call::Delete { key }, Answer::Done)),
        1 => key().prop_map(|end| (Call::DeleteRange { start: "a".into(), end }, Answer::Done)),
        2 => (pairs, 0..3_u32).prop_map(|(pairs, limit)| {
            let call = Call::Scan { start: "a".into(), end: String::new(), limit };
            (call, Answer::Pairs(pairs.into_iter().collect()))
        }),
        3 => (key(), maybe(), maybe(), any::<bool>(), prop::option::of(maybe())).prop_map(
            |(key, expected, new, swapped, found)| {
                (Call::Cas { key, expected, new }, Answer::Swapped { swapped, found })
            }
        ),
    ]
}

fn any_operation() -> impl Strategy<Value = (Call, Outcome, u64)> {
    let batch = prop::collection::vec(any_call(), 1..3).prop_map(|calls| {
        let (calls, answers) = calls.into_iter().unzip();
        (Call::Batch(calls), Answer::Batch(answers))
    });
    let asked = prop_oneof![5 => any_call(), 1 => batch];
    (asked, 0..10_u64, 0..8_u64, 0..10).prop_map(|((call, answer), from, takes, how)| {
        let outcome = match how {
            0 => Outcome::Refused,
            1 | 2 => Outcome::Unknown,
            _ => Outcome::Done { at: from + takes, answer },
        };
        (call, outcome, from)
    })
}

fn any_history() -> impl Strategy<Value = History> {
    prop::collection::vec(any_operation(), 0..7).prop_map(|operations| {
        let mut history = History::new();
        for (id, (call, outcome, invoked)) in (1..).zip(operations) {
            history.push(Operation { id, client: id, invoked, call, outcome }).unwrap();
        }
        history
    })
}

fn compare_arbitrary_histories(config: &ProptestConfig) {
    proptest!(config, |(history in any_history())| {
        prop_assert_eq!(verdict(&history), brute::is_linearizable(&history), "{}", told(&history));
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn any_history_is_judged_as_by_trying_everything() {
    compare_arbitrary_histories(&ProptestConfig::with_cases(10_000));
}

#[test]
fn a_few_arbitrary_histories_are_judged_as_by_trying_everything() {
    compare_arbitrary_histories(&fixed_cases(100));
}

fn write_and_read_histories(config: &ProptestConfig) {
    proptest!(config, |(history in any_history())| {
        let read = read_history(write_history(&history).unwrap()).unwrap();
        prop_assert_eq!(verdict(&read), verdict(&history));
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_history_means_the_same_after_it_was_written_and_read() {
    write_and_read_histories(&ProptestConfig::with_cases(10_000));
}

#[test]
fn a_few_histories_mean_the_same_after_they_were_written_and_read() {
    write_and_read_histories(&fixed_cases(100));
}

fn check_legal_histories(seeds: u64) {
    for seed in 0..seeds {
        let mix = Mix::any(seed);
        let history = Source::new(seed, mix).legal();
        assert!(verdict(&history), "{seed}, {mix:?}{}", told(&history));
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn legal_histories_of_every_mix_are_accepted() {
    check_legal_histories(3_000);
}

#[test]
fn a_few_legal_histories_are_accepted() {
    check_legal_histories(30);
}

/// Returns the number of explanations that were checked.
fn check_explanations(seeds: u64) -> u32 {
    let mut explained = 0;
    for seed in 0..seeds {
        let mut source = Source::new(seed, Mix::any(seed));
        let history = source.legal();
        let history = source.damaged(&history);
        let Verdict::NotLinearizable(why) = check(&history) else { continue };
        if why.reasons[0] == Reason::NoStoreAnswersSo {
            continue;
        }
        explained += 1;
        assert_eq!(why.core.last(), Some(&why.operation));
        let fewer = without_answers(&history, |id| !why.core.contains(&id));
        assert!(!verdict(&fewer), "{seed} {why}");
        if why.core.len() > 12 {
            continue;
        }
        for needed in &why.core {
            let fewer = without_answers(&history, |id| id == *needed || !why.core.contains(&id));
            assert!(verdict(&fewer), "{seed}: {needed} is not needed: {why}");
        }
    }
    explained
}

/// All answers in an explanation together cause the contradiction, and each of them is needed.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn an_explanation_is_a_smallest_one() {
    let explained = check_explanations(500);
    assert!(explained > 80, "{explained}");
}

#[test]
fn a_few_explanations_are_smallest_ones() {
    assert!(check_explanations(15) > 0);
}

pub(super) fn without_answers(history: &History, which: impl Fn(u64) -> bool) -> History {
    let mut fewer = History::new();
    for operation in history.operations() {
        let mut operation = operation.clone();
        if which(operation.id) && operation.outcome != Outcome::Refused {
            operation.outcome = Outcome::Unknown;
        }
        fewer.push(operation).unwrap();
    }
    fewer
}

/// Returns the numbers of illegal and of legal histories.
fn compare_reordered_histories(seeds: u64) -> [u32; 2] {
    let mut seen = [0, 0];
    for seed in 0..seeds {
        let mut source = Source::new(seed, Mix::any(seed));
        let history = source.legal();
        let history = source.damaged(&history);
        let mut dice = Dice::new(seed);
        let mut operations = history.operations().to_vec();
        for at in (1..operations.len()).rev() {
            operations.swap(at, dice.below(at as u64 + 1) as usize);
        }
        let mut other = History::new();
        for mut operation in operations {
            operation.invoked = 3 * operation.invoked + 1;
            if let Outcome::Done { at, .. } = &mut operation.outcome {
                *at = 3 * *at + 2;
            }
            other.push(operation).unwrap();
        }
        let first = verdict(&history);
        assert_eq!(verdict(&other), first, "{seed}");
        seen[usize::from(first)] += 1;
    }
    seen
}

/// Long histories cannot be compared with the slow checker. Instead, a refused history must still
/// be refused when all its times are scaled and its operations are reordered.
#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_damaged_history_is_judged_the_same_in_any_order() {
    let seen = compare_reordered_histories(600);
    assert!(seen.iter().all(|count| *count > 100), "illegal, legal: {seen:?}");
}

#[test]
fn a_few_damaged_histories_are_judged_the_same_in_any_order() {
    assert!(!compare_reordered_histories(15).contains(&0));
}

fn check_budgets(seeds: u64) {
    for seed in 0..seeds {
        let mut source = Source::new(seed, Mix::any(seed));
        let history = source.legal();
        let history = source.damaged(&history);
        let truth = verdict(&history);
        for states in [0, 10, 100, 1_000, 10_000] {
            match check_within(&history, states) {
                Verdict::Undecided => {}
                verdict => assert_eq!(matches!(verdict, Verdict::Linearizable { .. }), truth),
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_budget_ends_the_search_without_a_false_verdict() {
    check_budgets(100);
}

#[test]
fn a_budget_gives_no_false_verdict_for_a_few_histories() {
    check_budgets(5);
}
