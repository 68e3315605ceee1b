//! The history of requests, for the linearizability checker.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use prost::Message;
use raft_core::proto::raft_cmdpb::RaftCmdResponse;
use raft_kv::{DriverWork, Executed, key_layout};
use raft_model::linearizability::{self, Answer, Call, History, Operation, Verdict};
use raft_model::scenario::{Op, Outcome, Reply};
use raft_model::sorting;
use rustc_hash::FxHashMap;

use crate::world::World;
use crate::world::client::{Next, Request, read_result};

/// A position in the log: `(index, 0)` is the entry at `index`, and `(index, 1)` is the state after
/// that entry.
type LogPosition = (u64, u8);

/// The positions in the log at which a request may have taken effect.
#[derive(Clone, Debug, Default)]
pub(in crate::world) struct LogPositions {
    /// The position at which the attempt that answered the client took effect.
    pub(in crate::world) answered: Option<LogPosition>,
    /// The positions of the other attempts and copies of the request. The answer to a read may come
    /// from any of them.
    pub(in crate::world) others: Vec<LogPosition>,
}

/// An operation, with the data that only the simulator knows.
#[derive(Clone, Debug)]
struct KeptOperation {
    operation: Operation,
    /// The session id and the sequence number.
    session: Option<(u64, u64)>,
    places: LogPositions,
}

/// The first execution of a command of a session.
#[derive(Clone, Debug)]
struct Effect {
    at_us: u64,
    index: u64,
    /// The encoded answer.
    reply: Bytes,
}

/// Maximum size of the history that a judge keeps. The check needs about three times as much
/// memory.
const JUDGED_BYTES_MAX: usize = 128 << 20;
/// Extra capacity for the operations that the judge adds after the scenario has ended.
const LATER_OPERATIONS: usize = 128;
/// The number of bytes that an operation or an effect counts as, without its values. It is a
/// constant, so that the history is dropped at the same moment on every platform.
const ITEM_BYTES: usize = 160;

/// The operations on keys that have ended.
#[derive(Clone, Debug)]
pub(in crate::world) struct KeptHistory {
    ended: Vec<KeptOperation>,
    /// The first execution of each command, by session id and sequence number.
    effects: FxHashMap<(u64, u64), Effect>,
    /// The bytes that may still be added. None after the history grew too large and was dropped.
    room: Option<usize>,
}

impl KeptHistory {
    fn with_room(room: Option<usize>) -> Self {
        Self { ended: Vec::new(), effects: FxHashMap::default(), room }
    }

    /// Reserves space for an item with values of this size. If the item does not fit, drops the
    /// whole history and returns false.
    fn make_room(&mut self, value_bytes: usize) -> bool {
        self.room = self.room.and_then(|room| room.checked_sub(ITEM_BYTES + value_bytes));
        if self.room.is_none() {
            *self = Self::with_room(None);
        }
        self.room.is_some()
    }

    pub(in crate::world) fn len(&self) -> usize {
        self.ended.len()
    }
}

impl KeptOperation {
    fn of(request: &Request, places: LogPositions) -> Option<Self> {
        Some(Self { operation: operation(request)?, session: request.session, places })
    }
}

impl World {
    /// Remembers all requests that end from now on, for `history`.
    pub fn keep_history(&mut self) {
        self.past.get_or_insert_with(|| KeptHistory::with_room(Some(usize::MAX)));
    }

    /// As [`keep_history`](Self::keep_history), for a run of any length. A history that grows too
    /// large is dropped, and its verdict is undecided.
    pub(crate) fn keep_history_for_judge(&mut self) {
        let mut past = KeptHistory::with_room(Some(JUDGED_BYTES_MAX));
        past.ended.reserve(self.scenario.commands.len() + LATER_OPERATIONS);
        self.past = Some(past);
    }

    /// Returns true if the history grew too large and was dropped.
    pub(crate) fn is_history_given_up(&self) -> bool {
        self.past.as_ref().is_some_and(|past| past.room.is_none())
    }

    /// The [`history`](Self::history) of a settled world, in which no request or copy of a request
    /// is in flight. The result of an unanswered write is then known: the write took effect when
    /// the first peer executed it, or it never will. This shortens the search. It also exposes a
    /// store that gives other clients a wrong answer about the write.
    pub(crate) fn settled_history(&self) -> History {
        self.make_history(|session, operation| {
            let unknown = operation.outcome == linearizability::Outcome::Unknown;
            if !unknown || session.is_none() {
                return;
            }
            let Some(Effect { at_us, reply, .. }) = self.effect_of(session) else {
                return operation.outcome = linearizability::Outcome::Refused;
            };
            let batch_size =
                if let Call::Batch(calls) = &operation.call { Some(calls.len()) } else { None };
            let response = RaftCmdResponse::decode(reply.clone()).ok();
            let reply = response.and_then(|response| read_result(&response, batch_size));
            if let Some(answer) = reply.as_ref().and_then(answer) {
                operation.outcome = linearizability::Outcome::Done { at: *at_us, answer };
            }
        })
    }

    /// The operations on keys since [`keep_history`](Self::keep_history). Unfinished operations
    /// have an unknown outcome. Without sessions, a write that was sent twice may take effect
    /// twice, which a history cannot express.
    pub(crate) fn history(&self) -> History {
        self.make_history(|_, _| {})
    }

    /// The operations on keys of the requests that the clients still remember. This works without
    /// [`keep_history`](Self::keep_history). If a violation has stopped the world, answers in
    /// flight count as received, because they may have caused the violation.
    pub(crate) fn recent_history(&self) -> History {
        let mut history = History::new();
        let broken = self.violation().is_some();
        for request in self.clients.iter() {
            let (id, mut request) = (request.id, request.clone());
            let answers = self.queue.answers().filter(|(to, _)| broken && *to == id);
            for (_, response) in answers {
                if let (None, Next::End(outcome)) = (&request.outcome, request.read(response)) {
                    request.end(outcome, self.now_us);
                }
            }
            if let Some(operation) = operation(&request) {
                let fits = history.push(operation);
                debug_assert_eq!(fits, Ok(()));
            }
        }
        history
    }

    /// Builds the history: first the ended operations, then the unfinished ones. `settle` is called
    /// with each operation and its session.
    fn make_history(&self, settle: impl Fn(Option<(u64, u64)>, &mut Operation)) -> History {
        let mut history = History::with_capacity(self.ended_operations().len() + LATER_OPERATIONS);
        let ended = self.ended_operations().iter();
        let ended = ended.map(|kept| (kept.session, kept.operation.clone()));
        let open = self.clients.iter().filter(|request| request.outcome.is_none());
        let open = open.filter_map(|request| Some((request.session, operation(request)?)));
        for (session, mut operation) in ended.chain(open) {
            settle(session, &mut operation);
            // This cannot fail: ids are unique, and each answer has the kind of its call.
            let fits = history.push(operation);
            debug_assert_eq!(fits, Ok(()));
        }
        history
    }

    fn ended_operations(&self) -> &[KeptOperation] {
        self.past.as_ref().map_or(&[], |past| &past.ended)
    }

    fn effect_of(&self, session: Option<(u64, u64)>) -> Option<&Effect> {
        self.past.as_ref()?.effects.get(&session?)
    }

    /// Remembers a request that has ended.
    pub(in crate::world) fn remember(&mut self, request: u64, places: LogPositions) {
        let Some(past) = &mut self.past else { return };
        let request = self.clients.get(request);
        let request = request.filter(|request| past.make_room(request.value_bytes()));
        past.ended.extend(request.and_then(|request| KeptOperation::of(request, places)));
    }

    /// Checks the history of a settled world for linearizability. The order of the log usually
    /// explains all answers, and a replay of that order is then enough. Otherwise the check
    /// searches for another order.
    pub fn judge_history(&self) -> Verdict {
        self.judge(&self.settled_history())
    }

    /// As [`judge_history`](Self::judge_history), with a read of every key at the end. This checks
    /// I18: each acknowledged write is in the final state or was overwritten, and the state
    /// contains nothing else. The reads need no messages, because all peers have the same state.
    pub(crate) fn judge_end(&self) -> Verdict {
        let mut history = self.settled_history();
        let held = self.final_state(&history);
        for ((key, value), id) in held.into_iter().zip(self.clients.last_id() + 1..) {
            let (call, answer) = (Call::Get { key }, Answer::Value(value));
            let outcome = linearizability::Outcome::Done { at: self.now_us, answer };
            let read = Operation { id, client: 0, invoked: self.now_us, call, outcome };
            let fits = history.push(read);
            debug_assert_eq!(fits, Ok(()));
        }
        self.judge(&history)
    }

    /// Returns the keys and values of the peer with the highest applied index. A key that a client
    /// wrote but that the peer lacks maps to `None`.
    fn final_state(&self, history: &History) -> BTreeMap<String, Option<String>> {
        let mut written = BTreeSet::new();
        history
            .operations()
            .iter()
            .for_each(|operation| add_written(&operation.call, &mut written));
        let mut held: BTreeMap<_, _> =
            sorting::inserted(written.into_iter().map(|key| (key.to_owned(), None)));
        let peers = self.nodes.iter().filter_map(|(_, node)| node.peer());
        let Some(peer) = peers.max_by_key(|peer| peer.storage().applied_index()) else {
            return BTreeMap::new();
        };
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        for (key, value) in peer.kv().iter() {
            if let Some((_, key)) = key_layout::user_key(key) {
                held.insert(text(key), Some(text(value)));
            }
        }
        held
    }

    /// Checks `history` for linearizability, and tries the order of the log first. The history must
    /// begin with the operations of `ended_operations`, in the same order.
    fn judge(&self, history: &History) -> Verdict {
        let (ended, mut has_copies) = (self.ended_operations(), false);
        let mut witness = Vec::with_capacity(history.operations().len());
        for (position, operation) in history.operations().iter().enumerate() {
            let mut add =
                |place: LogPosition| witness.push((place, operation.invoked, operation.id));
            let Some(KeptOperation { session, places, .. }) = ended.get(position) else {
                // An id above all request ids belongs to one of the final reads that `judge_end`
                // adds. These reads come last in the order.
                if operation.id > self.clients.last_id() {
                    add((u64::MAX, 0));
                }
                continue;
            };
            // Order a command of a session by its first execution, even if the answer belongs to a
            // later copy.
            let first = self.effect_of(*session).map(|effect| (effect.index, 0));
            if let Some(place) = first.or(places.answered).filter(|_| operation.answer().is_some())
            {
                add(place);
            }
            // A copied read has several possible positions. `first_fits` picks the position that
            // matches the answer.
            if matches!(operation.call, Call::Get { .. } | Call::Scan { .. }) {
                has_copies |= !places.others.is_empty();
                places.others.iter().copied().for_each(add);
            }
        }
        sorting::sort(&mut witness);
        let mut witness: Vec<u64> = witness.into_iter().map(|(.., id)| id).collect();
        if has_copies {
            witness = linearizability::first_fits(history, &witness);
        }
        match linearizability::replay(history, &witness) {
            Ok(()) => Verdict::Linearizable { witness },
            Err(_) => linearizability::check(history),
        }
    }

    /// Notes the commands of sessions that a peer has executed.
    pub(in crate::world) fn remember_effects(&mut self, work: &DriverWork) {
        let Some(past) = &mut self.past else { return };
        for command in work.executed.iter().filter(|command| command.effect) {
            let Executed { client, sequence, index, ref reply, .. } = *command;
            if !past.effects.contains_key(&(client, sequence)) && past.make_room(reply.len()) {
                let effect = Effect { at_us: self.now_us, index, reply: reply.clone() };
                past.effects.insert((client, sequence), effect);
            }
        }
    }
}

fn operation(request: &Request) -> Option<Operation> {
    let call = call(&request.op)?;
    let outcome = match (&request.outcome, request.ended_us) {
        (Some(Outcome::Done(reply)), Some(at)) => {
            linearizability::Outcome::Done { at, answer: answer(reply)? }
        }
        (Some(Outcome::Refused(_)), _) => linearizability::Outcome::Refused,
        _ => linearizability::Outcome::Unknown,
    };
    // A request that waited for its turn could not take effect before it was sent.
    let (id, client, invoked) = (request.id, request.client, request.sent_us?);
    Some(Operation { id, client, invoked, call, outcome })
}

/// Adds the keys that a call names and may write.
fn add_written<'a>(call: &'a Call, keys: &mut BTreeSet<&'a str>) {
    match call {
        Call::Put { key, .. }
        | Call::Append { key, .. }
        | Call::Delete { key }
        | Call::Cas { key, .. } => drop(keys.insert(key)),
        Call::Batch(calls) => calls.iter().for_each(|call| add_written(call, keys)),
        Call::Get { .. } | Call::Scan { .. } | Call::DeleteRange { .. } => {}
    }
}

fn call(op: &Op) -> Option<Call> {
    Some(match op.clone() {
        Op::Put { key, value } => Call::Put { key, value },
        Op::Get { key } => Call::Get { key },
        Op::Delete { key } => Call::Delete { key },
        Op::DeleteRange { start, end } => Call::DeleteRange { start, end },
        Op::Scan { start, end, limit } => Call::Scan { start, end, limit },
        Op::Cas { key, expected, new } => Call::Cas { key, expected, new },
        Op::Batch { ops } => Call::Batch(ops.iter().map(call).collect::<Option<_>>()?),
        Op::Members { .. } | Op::TransferLeader { .. } | Op::OpenSession => return None,
    })
}

fn answer(reply: &Reply) -> Option<Answer> {
    Some(match reply.clone() {
        Reply::Written | Reply::Deleted(_) => Answer::Done,
        Reply::Value(value) => Answer::Value(value),
        Reply::Pairs(pairs) => Answer::Pairs(pairs),
        Reply::Swapped { done, previous } => {
            Answer::Swapped { swapped: done, found: Some(previous) }
        }
        Reply::Batch(replies) => Answer::Batch(replies.iter().map(answer).collect::<Option<_>>()?),
        Reply::Members(_) | Reply::Opened(_) => return None,
    })
}
