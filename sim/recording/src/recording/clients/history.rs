//! Translates the requests of a recording for the linearizability checker.
//!
//! Times are positions of events, so two lines of one microsecond keep their order. An operation's
//! id is the position of its request in the list.
//!
//! With versions, a key holds `version:value`, and a put is a compare-and-swap. The value that it
//! expects is the one that a client has read or written with that version. If there is none, no
//! client can tell the writers of that version apart, so they all write the same.

use std::collections::BTreeMap;

use raft_model::linearizability::{Answer, Call, History, Operation, Outcome};

use super::Followed;
use crate::recording::client_action::{AnswerOutcome, RequestOp};

/// The value of each version that some client knows, by key and version.
type Versions<'a> = BTreeMap<(String, u64), &'a str>;

/// The requests as the checker gets them.
pub(super) fn of(requests: &[Followed]) -> History {
    let has_versions = requests.iter().any(|it| it.request.version.is_some());
    let versions = has_versions.then(|| known_versions(requests));
    let mut history = History::new();
    for (id, followed) in (0..).zip(requests) {
        let (call, answer) = match &versions {
            Some(versions) => with_versions(followed, versions),
            None => plain(followed),
        };
        let outcome = match answer.zip(followed.answer_line()) {
            Some((answer, line)) => Outcome::Done { at: line as u64, answer },
            None => Outcome::Unknown,
        };
        let (client, invoked) = (followed.request.client, followed.line as u64);
        // This cannot fail: ids differ, and each answer follows its request and fits its call.
        let _ = history.push(Operation { id, client, invoked, call, outcome });
    }
    history.without_empty_values()
}

fn key_of(followed: &Followed) -> String {
    match followed.case {
        0 => followed.request.key.to_string(),
        case => format!("{} in case {case}", followed.request.key),
    }
}

fn plain(followed: &Followed) -> (Call, Option<Answer>) {
    let (key, value) = (key_of(followed), followed.request.value.to_string());
    let done = followed.confirmed_at().map(|_| Answer::Done);
    match followed.request.op {
        RequestOp::Get => {
            (Call::Get { key }, followed.read().map(|it| Answer::Value(Some(it.value.to_string()))))
        }
        RequestOp::Put => (Call::Put { key, value }, done),
        RequestOp::Append => (Call::Append { key, value }, done),
    }
}

fn known_versions(requests: &[Followed]) -> Versions<'_> {
    let mut known: Vec<_> =
        requests.iter().filter_map(|it| Some((it.answer_line()?, it))).collect();
    known.sort_unstable_by_key(|(line, _)| *line);
    let mut versions = Versions::new();
    for (_, followed) in known {
        let written = followed.confirmed_at().and(followed.request.version);
        let written = written.map(|version| (version.saturating_add(1), &*followed.request.value));
        let read = followed.read().and_then(|read| Some((read.version?, &*read.value)));
        if let Some((version, value)) = written.or(read) {
            versions.entry((key_of(followed), version)).or_insert(value);
        }
    }
    versions
}

fn with_versions(followed: &Followed, versions: &Versions<'_>) -> (Call, Option<Answer>) {
    let key = key_of(followed);
    let known = |version: u64| versions.get(&(key.clone(), version)).copied();
    let text = |version: u64, value: &str| format!("{version}:{value}");
    let Some(version) = followed.request.version.filter(|_| followed.is_write()) else {
        if followed.is_write() {
            return plain(followed);
        }
        let read = followed.read().map(|read| match read.version.unwrap_or(0) {
            0 if read.value.is_empty() => Answer::Value(None),
            version => Answer::Value(Some(text(version, &read.value))),
        });
        return (Call::Get { key }, read);
    };
    let (expected, next) = (known(version).unwrap_or_default(), version.saturating_add(1));
    let expected = (version > 0).then(|| text(version, expected));
    let new = Some(text(next, known(next).map_or("", |_| &followed.request.value)));
    let answer = match followed.outcome() {
        Some(AnswerOutcome::Ok) => Some(true),
        Some(AnswerOutcome::NoKey | AnswerOutcome::WrongVersion) => Some(false),
        _ => None,
    };
    let answer = answer.map(|swapped| Answer::Swapped { swapped, found: None });
    (Call::Cas { key, expected, new }, answer)
}
