//! An example for each kind of violation, and unusual but legal histories.

use raft_model::linearizability::{
    Answer, Call, Explanation, History, Operation, Outcome, Reason, Verdict, check, replay,
};

use crate::support::assert_mentions;

/// A history whose operations are numbered from 1.
#[derive(Default)]
struct HistoryBuilder(History);

impl HistoryBuilder {
    fn add(mut self, (from, call): (u64, Call), outcome: Outcome) -> Self {
        let id = self.0.operations().len() as u64 + 1;
        self.0.push(Operation { id, client: id, invoked: from, call, outcome }).unwrap();
        self
    }

    fn ok(self, (from, at): (u64, u64), call: Call, answer: Answer) -> Self {
        self.add((from, call), Outcome::Done { at, answer })
    }

    fn put(self, span: (u64, u64), key: &str, value: &str) -> Self {
        self.ok(span, put(key, value), Answer::Done)
    }

    fn get(self, span: (u64, u64), key: &str, value: Option<&str>) -> Self {
        let answer = Answer::Value(value.map(Into::into));
        self.ok(span, Call::Get { key: key.into() }, answer)
    }

    fn cas(
        self,
        span: (u64, u64),
        (key, expected, new): (&str, &str, &str),
        swapped: bool,
    ) -> Self {
        let (expected, new) = (Some(expected.into()), Some(new.into()));
        let answer = Answer::Swapped { swapped, found: None };
        self.ok(span, Call::Cas { key: key.into(), expected, new }, answer)
    }

    fn scan(self, span: (u64, u64), pairs: &[(&str, &str)]) -> Self {
        let pairs = pairs.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect();
        let call = Call::Scan { start: "a".into(), end: String::new(), limit: 0 };
        self.ok(span, call, Answer::Pairs(pairs))
    }

    fn operation(&self, id: usize) -> Operation {
        self.0.operations()[id - 1].clone()
    }

    fn legal(&self) -> Vec<u64> {
        match check(&self.0) {
            Verdict::Linearizable { witness } => {
                assert_eq!(replay(&self.0, &witness), Ok(()));
                witness
            }
            other => panic!("{other:?}"),
        }
    }

    fn illegal(&self) -> Explanation {
        match check(&self.0) {
            Verdict::NotLinearizable(why) => *why,
            other => panic!("{other:?}"),
        }
    }
}

fn put(key: &str, value: &str) -> Call {
    Call::Put { key: key.into(), value: value.into() }
}

#[test]
fn a_stale_read_names_the_write_that_had_returned() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .put((2, 3), "other", "x")
        .put((4, 5), "k", "2")
        .get((6, 7), "k", Some("1"));
    let why = history.illegal();
    assert_eq!((why.keys.as_slice(), why.operation), (&["k".to_owned()][..], 4));
    assert_eq!(why.core, [1, 3, 4]);
    let returned = Reason::Returned { operation: history.operation(3), others: vec![1] };
    assert_eq!(*why.reasons, [returned, Reason::HasNoPlace { operation: history.operation(4) }]);
    assert_mentions(&why.before, &["put k=2", "[4, 5]", "#3", "#1"]);
    assert_mentions(&why.now, &["get k -> 1", "[6, 7]", "#4"]);
}

#[test]
fn a_read_that_overlaps_the_write_may_see_either() {
    HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .put((4, 9), "k", "2")
        .get((6, 7), "k", Some("1"))
        .legal();
    HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .put((4, 9), "k", "2")
        .get((6, 7), "k", Some("2"))
        .legal();
}

#[test]
fn two_reads_do_not_see_a_write_come_and_go() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .put((2, 20), "k", "2")
        .get((4, 5), "k", Some("2"))
        .get((6, 7), "k", Some("1"));
    let why = history.illegal();
    assert_eq!(why.operation, 4);
    assert!(why.core.contains(&3), "{why}");
}

#[test]
fn an_update_is_not_lost() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "0")
        .cas((2, 9), ("k", "0", "1"), true)
        .cas((3, 8), ("k", "1", "2"), true)
        .get((10, 11), "k", Some("1"));
    assert_eq!(history.illegal().operation, 4);
}

#[test]
fn a_compare_and_swap_does_not_succeed_twice() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "0")
        .cas((2, 9), ("k", "0", "1"), true)
        .cas((3, 8), ("k", "0", "1"), true);
    let why = history.illegal();
    assert_eq!(why.core, [3, 2]);
    HistoryBuilder::default()
        .put((0, 1), "k", "0")
        .cas((2, 9), ("k", "0", "1"), true)
        .cas((3, 8), ("k", "0", "1"), false)
        .legal();
}

fn append(key: &str, value: &str) -> Call {
    Call::Append { key: key.into(), value: value.into() }
}

#[test]
fn appends_are_read_in_one_order_and_none_is_lost() {
    let both = || {
        HistoryBuilder::default().ok((0, 9), append("k", "a"), Answer::Done).ok(
            (0, 9),
            append("k", "b"),
            Answer::Done,
        )
    };
    both().get((10, 11), "k", Some("ab")).legal();
    both().get((10, 11), "k", Some("ba")).get((12, 13), "k", Some("ba")).legal();
    both().get((2, 3), "k", Some("b")).get((10, 11), "k", Some("ba")).legal();
    let lost = both().get((10, 11), "k", Some("a")).illegal();
    assert_eq!((lost.operation, lost.keys), (3, vec!["k".to_owned()]));
    let turned = both().get((10, 11), "k", Some("ab")).get((12, 13), "k", Some("ba"));
    assert_eq!(turned.illegal().operation, 4);
    let twice = both().get((10, 11), "k", Some("aba"));
    let why = twice.illegal();
    assert_eq!(why.reasons[1], Reason::HasNoPlace { operation: twice.operation(3) });
}

#[test]
fn an_append_adds_to_a_missing_key_and_to_what_was_put() {
    let history = || HistoryBuilder::default().ok((0, 1), append("k", "a"), Answer::Done);
    history().get((2, 3), "k", Some("a")).legal();
    assert_eq!(history().get((2, 3), "k", None).illegal().operation, 2);
    history().put((2, 3), "k", "x").get((4, 5), "k", Some("x")).legal();
    assert_eq!(history().put((2, 3), "k", "x").get((4, 5), "k", Some("ax")).illegal().operation, 3);
    let empty = HistoryBuilder::default().ok((0, 1), append("k", ""), Answer::Done);
    empty.get((2, 3), "k", Some("")).legal();
}

#[test]
fn appends_in_a_batch_happen_at_once() {
    let batch = || {
        let calls = vec![append("a", "1"), append("b", "1"), append("a", "2")];
        HistoryBuilder::default().ok(
            (0, 9),
            Call::Batch(calls),
            Answer::Batch(vec![Answer::Done; 3]),
        )
    };
    batch().scan((1, 8), &[("a", "12"), ("b", "1")]).legal();
    assert_eq!(batch().scan((1, 8), &[("a", "12")]).illegal().keys, ["a", "b"]);
    batch().get((1, 8), "a", Some("1")).illegal();
    let read = |found: &str| {
        let calls = vec![append("k", "b"), Call::Get { key: "k".into() }];
        let answers = vec![Answer::Done, Answer::Value(Some(found.into()))];
        HistoryBuilder::default().put((0, 1), "k", "a").ok(
            (2, 3),
            Call::Batch(calls),
            Answer::Batch(answers),
        )
    };
    read("ab").get((4, 5), "k", Some("ab")).legal();
    read("b").illegal();
    assert_eq!(read("a").illegal().reasons[0], Reason::NoStoreAnswersSo);
}

#[test]
fn an_unknown_append_may_take_effect_late_or_never() {
    let history = || {
        HistoryBuilder::default()
            .put((0, 1), "k", "a")
            .add((2, append("k", "b")), Outcome::Unknown)
            .get((10, 11), "k", Some("a"))
    };
    assert_eq!(history().get((20, 21), "k", Some("ab")).legal(), [1, 3, 2, 4]);
    assert_eq!(history().get((20, 21), "k", Some("a")).legal(), [1, 3, 4]);
    history().get((20, 21), "k", Some("abb")).illegal();
}

#[test]
fn a_refused_write_is_not_read() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .add((2, put("k", "2")), Outcome::Refused)
        .get((4, 5), "k", Some("2"));
    let why = history.illegal();
    assert_eq!((why.operation, why.core.as_slice()), (3, &[3][..]));
    assert_eq!(why.reasons[0], Reason::NobodySent { keys: vec!["k".into()] });
}

#[test]
fn a_value_that_nobody_wrote_is_not_read() {
    let history = HistoryBuilder::default().put((0, 9), "k", "1").get((2, 3), "k", Some("7"));
    assert_eq!(history.illegal().core, [2]);
}

#[test]
fn a_value_is_not_read_before_it_was_sent() {
    let history = HistoryBuilder::default().get((0, 1), "k", Some("1")).put((2, 3), "k", "1");
    assert_eq!(history.illegal().core, [1]);
}

#[test]
fn a_scan_does_not_mix_two_states() {
    // Each key alone has a valid order, but both together have none.
    let history = HistoryBuilder::default()
        .put((0, 1), "a", "1")
        .put((2, 3), "b", "1")
        .put((4, 9), "a", "2")
        .get((5, 6), "a", Some("2"))
        .put((10, 11), "b", "2")
        .scan((4, 12), &[("a", "1"), ("b", "2")]);
    let why = history.illegal();
    assert_eq!(why.keys, ["a", "b"]);
    assert!(why.core.contains(&6), "{why}");
    HistoryBuilder::default()
        .put((0, 1), "a", "1")
        .put((2, 3), "b", "1")
        .put((4, 11), "a", "2")
        .put((5, 10), "b", "2")
        .scan((4, 12), &[("a", "1"), ("b", "2")])
        .legal();
}

#[test]
fn two_scans_agree_on_the_order_of_two_writes() {
    let history = HistoryBuilder::default()
        .put((0, 9), "a", "1")
        .put((0, 9), "b", "1")
        .scan((1, 8), &[("a", "1")])
        .scan((1, 8), &[("b", "1")]);
    let why = history.illegal();
    assert_eq!(why.keys, ["a", "b"]);
}

#[test]
fn a_batch_is_seen_as_a_whole() {
    let batch = Call::Batch(vec![put("a", "1"), put("b", "1")]);
    let done = Answer::Batch(vec![Answer::Done, Answer::Done]);
    let history = HistoryBuilder::default()
        .ok((0, 9), batch.clone(), done.clone())
        .scan((1, 8), &[("a", "1")]);
    assert_eq!(history.illegal().keys, ["a", "b"]);
    HistoryBuilder::default()
        .ok((0, 9), batch, done)
        .scan((1, 8), &[("a", "1"), ("b", "1")])
        .legal();
}

#[test]
fn a_delete_range_takes_all_keys_at_once() {
    let range = Call::DeleteRange { start: "a".into(), end: "c".into() };
    let base = || {
        HistoryBuilder::default().put((0, 1), "a", "1").put((0, 1), "b", "1").put((0, 1), "c", "1")
    };
    let half = base().ok((2, 9), range.clone(), Answer::Done);
    assert_eq!(half.scan((3, 8), &[("b", "1"), ("c", "1")]).illegal().keys, ["a", "b"]);
    base().ok((2, 9), range, Answer::Done).scan((3, 8), &[("c", "1")]).legal();
}

#[test]
fn an_unknown_put_may_take_effect_late_or_never() {
    let late = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .add((2, put("k", "2")), Outcome::Unknown)
        .get((10, 11), "k", Some("1"))
        .get((20, 21), "k", Some("2"));
    assert_eq!(late.legal(), [1, 3, 2, 4]);
    let never = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .add((2, put("k", "2")), Outcome::Unknown)
        .get((10, 11), "k", Some("1"));
    assert_eq!(never.legal(), [1, 3]);
}

#[test]
fn an_unknown_put_of_what_is_there_may_hide_another_put() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .add((2, put("k", "1")), Outcome::Unknown)
        .put((3, 9), "k", "2")
        .cas((4, 8), ("k", "1", "3"), true)
        .get((10, 11), "k", Some("3"));
    let before = history.legal();
    assert!(before == [1, 3, 2, 4, 5], "{before:?}");
}

#[test]
fn an_unknown_put_that_was_seen_is_not_unseen() {
    let history = HistoryBuilder::default()
        .put((0, 1), "k", "1")
        .add((2, put("k", "2")), Outcome::Unknown)
        .get((10, 11), "k", Some("2"))
        .get((20, 21), "k", Some("1"));
    let why = history.illegal();
    assert_eq!((why.operation, why.core.as_slice()), (4, &[1, 3, 4][..]));
}

#[test]
fn an_empty_value_is_not_a_missing_key() {
    let history = || HistoryBuilder::default().put((0, 1), "k", "");
    history().get((2, 3), "k", Some("")).legal();
    assert_eq!(history().get((2, 3), "k", None).illegal().operation, 2);
    let history = HistoryBuilder::default().get((2, 3), "k", Some(""));
    assert_eq!(history.illegal().operation, 1);
}

#[test]
fn an_answer_that_contradicts_itself_is_refused_at_once() {
    let history =
        HistoryBuilder::default().put((0, 1), "a", "1").scan((2, 3), &[("a", "1"), ("Z", "1")]);
    assert_eq!(history.illegal().reasons[0], Reason::NoStoreAnswersSo);
}

#[test]
fn a_small_budget_ends_the_search() {
    let history = HistoryBuilder::default().put((0, 1), "k", "1");
    assert_eq!(raft_model::linearizability::check_within(&history.0, 0), Verdict::Undecided);
}
