//! Histories in which each value is written once are decided without a search.

use raft_model::linearizability::{
    Answer, Call, Explanation, History, Operation, Outcome, Verdict, check, check_within, replay,
};

use super::brute;
use super::random::{Dice, Mix, Source};
use super::truth::{told, verdict, without_answers};

/// Far too few states for a search through a dozen overlapping writes.
const FEW_STATES: u64 = 2_000;

/// A call, the time at which it was sent, and its outcome.
type Request = (Call, u64, Outcome);

fn history(requests: impl IntoIterator<Item = Request>) -> History {
    let mut history = History::new();
    for (id, (call, invoked, outcome)) in (1..).zip(requests) {
        history.push(Operation { id, client: id, invoked, call, outcome }).unwrap();
    }
    history
}

fn done(at: u64) -> Outcome {
    Outcome::Done { at, answer: Answer::Done }
}

fn put(value: &str, invoked: u64, outcome: Outcome) -> Request {
    (Call::Put { key: "k".into(), value: value.into() }, invoked, outcome)
}

fn append(value: &str, invoked: u64, outcome: Outcome) -> Request {
    (Call::Append { key: "k".into(), value: value.into() }, invoked, outcome)
}

fn get(value: &str, invoked: u64, at: u64) -> Request {
    let answer = Answer::Value(Some(value.into()));
    (Call::Get { key: "k".into() }, invoked, Outcome::Done { at, answer })
}

fn cas(expected: Option<&str>, new: &str, invoked: u64, outcome: Outcome) -> Request {
    let (expected, new) = (expected.map(Into::into), Some(new.into()));
    (Call::Cas { key: "k".into(), expected, new }, invoked, outcome)
}

fn swapped(swapped: bool, at: u64) -> Outcome {
    Outcome::Done { at, answer: Answer::Swapped { swapped, found: None } }
}

/// `count` puts and a get of each value, all at the same time.
fn overlapping(count: u64, outcome: &Outcome) -> Vec<Request> {
    let puts = (0..count).map(|n| put(&format!("v{n}"), n, outcome.clone()));
    puts.chain((0..count).map(|n| get(&format!("v{n}"), count + n, 2_000 + n))).collect()
}

fn assert_accepted_at_once(history: &History) {
    match check_within(history, FEW_STATES) {
        Verdict::Linearizable { witness } => assert_eq!(replay(history, &witness), Ok(())),
        other => panic!("{other:?}{}", told(history)),
    }
}

fn refused_at_once(history: &History) -> Box<Explanation> {
    match check_within(history, FEW_STATES) {
        Verdict::NotLinearizable(why) => why,
        other => panic!("{other:?}{}", told(history)),
    }
}

#[test]
fn overlapping_puts_and_their_gets_are_accepted() {
    for count in [12, 300] {
        assert_accepted_at_once(&history(overlapping(count, &done(1_000))));
        assert_accepted_at_once(&history(overlapping(count, &Outcome::Unknown)));
    }
}

#[test]
fn a_value_that_comes_back_after_overlapping_puts_is_explained() {
    let late = [get("v3", 3_000, 3_001), get("v7", 3_002, 3_003), get("v3", 3_004, 3_005)];
    let answered = history([overlapping(12, &done(1_000)), late.to_vec()].concat());
    let why = refused_at_once(&answered);
    assert_eq!((why.operation, why.core.len()), (26, 3), "{why}");
    let unanswered = history([overlapping(12, &Outcome::Unknown), late.to_vec()].concat());
    let why = refused_at_once(&unanswered);
    assert_eq!((why.operation, why.core.len()), (26, 3), "{why}");
}

#[test]
fn a_scan_of_other_keys_does_not_cause_a_search() {
    let scan = Call::Scan { start: "a".into(), end: "k".into(), limit: 0 };
    let scan = (scan, 5, Outcome::Done { at: 6, answer: Answer::Pairs(Vec::new()) });
    assert_accepted_at_once(&history([overlapping(12, &done(1_000)), vec![scan]].concat()));
}

#[test]
fn an_append_that_took_effect_twice_is_refused() {
    let twice = [append("a", 0, done(1)), append("b", 2, Outcome::Unknown), get("abb", 4, 5)];
    assert_eq!(refused_at_once(&history(twice)).core, [3]);
}

#[test]
fn a_value_with_two_possible_origins_is_accepted_if_one_fits() {
    let parts = [append("1", 0, done(1)), append("2", 2, done(3))];
    assert!(verdict(&history([&parts[..], &[get("12", 4, 5), put("12", 6, done(7))]].concat())));
    assert!(verdict(&history([&parts[..], &[put("21", 4, done(5)), get("21", 6, 7)]].concat())));
    for (parts, whole) in [(0, 9), (9, 0)] {
        let append = |value, invoked| append(value, invoked, Outcome::Unknown);
        let appends = [append("1", parts), append("2", parts), append("12", whole)];
        assert!(verdict(&history(appends.into_iter().chain([get("12", 4, 5)]))));
    }
}

#[test]
fn failed_swaps_may_need_the_later_of_two_unanswered_swaps() {
    let first = cas(None, "a", 0, Outcome::Unknown);
    let second = cas(None, "b", 1, Outcome::Unknown);
    let failed = [cas(None, "c", 5, swapped(false, 6)), cas(Some("a"), "d", 7, swapped(false, 8))];
    assert!(!verdict(&history([vec![first.clone()], failed.to_vec()].concat())));
    assert!(verdict(&history([vec![first, second], failed.to_vec()].concat())));
}

#[test]
fn a_swap_cannot_fail_on_the_result_of_an_append_that_nobody_read() {
    let failed = cas(Some("ab"), "c", 4, swapped(false, 5));
    assert!(!verdict(&history([put("a", 0, done(1)), append("b", 2, done(3)), failed])));
}

#[test]
fn swaps_of_a_counter_may_repeat_each_other() {
    let swap = |old: u64, outcome| cas(Some(&old.to_string()), &(old + 1).to_string(), 2, outcome);
    let mut requests = vec![put("0", 0, done(1)), get("200", 3, 9)];
    requests.extend((0..400).map(|n| swap(n / 2, Outcome::Unknown)));
    requests.push(swap(7, swapped(true, 9)));
    assert_accepted_at_once(&history(requests.clone()));
    requests.push(swap(7, swapped(true, 9)));
    assert_eq!(refused_at_once(&history(requests)).core, [403, 404]);
}

#[test]
fn a_stale_read_in_a_long_history_has_a_short_explanation() {
    let puts = (0..50_000).map(|n| put(&n.to_string(), 4 * n, done(4 * n + 1)));
    let Verdict::NotLinearizable(why) = check(&history(puts.chain([get("7", 199_998, 199_999)])))
    else {
        panic!("the read is stale");
    };
    assert!(matches!(why.core[..], [8, _, 50_001]), "{why}");
}

#[test]
fn times_may_use_all_64_bits() {
    for shift in 0..62 {
        let [early, late] = [1 << shift, 3 << shift];
        let (first, second) = (put("a", 0, done(early)), put("b", 0, done(u64::MAX)));
        assert!(verdict(&history([get("b", late, late), second, get("a", early, early), first])));
    }
}

#[test]
fn one_read_may_show_thousands_of_appends() {
    let values: Vec<String> = (0..5_000).map(|n| format!("x{n}")).collect();
    let appends = values.iter().map(|value| append(value, 0, done(1)));
    assert!(verdict(&history(appends.chain([get(&values.concat(), 2, 3)]))));
}

/// Operations on single keys with unique values: a register, a register with appends, a value with
/// versions, and all of them together.
fn mix(seed: u64, operations: usize) -> Mix {
    let mut dice = Dice::new(!seed);
    let mix = Mix {
        keys: 1 + dice.below(2),
        unknown: [0, 10, 40][dice.below(3) as usize],
        span: 2 + dice.below(20),
        ..Mix::labs(operations, 2 + dice.below(5))
    };
    match seed % 5 {
        0 => Mix { get: 50, append: 0, ..mix },
        1 => Mix { get: 40, append: 45, ..mix },
        2 => Mix { get: 30, append: 0, cas: 70, ..mix },
        3 => Mix { get: 30, append: 0, cas: 50, ..mix },
        _ => Mix { get: 30, append: 20, cas: 25, delete: 3, scan: 2, ..mix },
    }
}

/// A legal history, or one in which up to two operations were moved, were repeated or have other
/// answers. A move keeps the values plausible, so that only their order can be wrong.
fn random_history(seed: u64, operations: usize) -> History {
    let mix = mix(seed, operations);
    let mut source = Source::new(seed, mix);
    let legal = source.legal();
    if source.dice.percent(30) {
        return source.damaged(&legal);
    }
    let mut operations = legal.operations().to_vec();
    let end = operations.iter().map(|operation| operation.invoked).max().unwrap();
    for _ in 0..source.dice.below(3) {
        let at = source.dice.below(operations.len() as u64) as usize;
        if source.dice.percent(30) {
            operations.push(operations[at].clone());
            if source.dice.percent(70) {
                operations[at].outcome = Outcome::Unknown;
            }
        }
        let Operation { invoked, outcome, .. } = &mut operations[at];
        *invoked = source.dice.below(end + mix.span);
        if let Outcome::Done { at, .. } = outcome {
            *at = *invoked + source.dice.below(mix.span);
        }
    }
    history(operations.into_iter().map(|o| (o.call, o.invoked, o.outcome)))
}

/// The same history with each call in a batch of its own, which only the search can decide.
fn in_batches(plain: &History) -> History {
    history(plain.operations().iter().cloned().map(|operation| {
        let outcome = match operation.outcome {
            Outcome::Done { at, answer } => {
                Outcome::Done { at, answer: Answer::Batch(vec![answer]) }
            }
            other => other,
        };
        (Call::Batch(vec![operation.call]), operation.invoked, outcome)
    }))
}

/// Compares the verdicts on random histories with those of `truth`, which also confirms that each
/// explanation is a contradiction and needs all its answers.
fn compare(seeds: u64, operations: impl Fn(u64) -> usize, truth: impl Fn(&History) -> bool) {
    let mut seen = [0, 0];
    for seed in 0..seeds {
        let history = random_history(seed, operations(seed));
        let is_legal = truth(&history);
        assert_eq!(verdict(&history), is_legal, "{seed}{}", told(&history));
        seen[usize::from(is_legal)] += 1;
        let Verdict::NotLinearizable(why) = check(&history) else { continue };
        let core = without_answers(&history, |id| !why.core.contains(&id));
        assert!(!truth(&core), "{seed}: {why}{}", told(&history));
        for needed in &why.core {
            let fewer = without_answers(&core, |id| id == *needed);
            assert!(truth(&fewer), "{seed}: {needed} is not needed: {why}{}", told(&history));
        }
    }
    assert!(seen.iter().all(|count| *count > seeds / 8), "illegal, legal: {seen:?}");
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn small_histories_are_judged_as_by_trying_everything() {
    compare(20_000, |seed| 4 + (seed % 4) as usize, brute::is_linearizable);
}

#[test]
fn a_few_small_histories_are_judged_as_by_trying_everything() {
    compare(300, |seed| 4 + (seed % 4) as usize, brute::is_linearizable);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn longer_histories_are_judged_as_by_the_search() {
    compare(3_000, |seed| 10 + (seed % 31) as usize, |history| verdict(&in_batches(history)));
}

#[test]
fn a_few_longer_histories_are_judged_as_by_the_search() {
    compare(30, |seed| 10 + (seed % 31) as usize, |history| verdict(&in_batches(history)));
}
