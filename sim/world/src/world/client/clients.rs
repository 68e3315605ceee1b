//! All clients and their requests: the order of sending, and a bounded list of finished requests.

use std::collections::VecDeque;

use raft_model::scenario::{Op, Outcome, Reply};
use rustc_hash::FxHashMap;

use super::Request;

/// Maximum number of finished requests that are kept.
pub(super) const HISTORY_MAX: usize = 1_000;
/// Maximum size of the values in the finished requests and their answers. The latest request is
/// kept even if it is larger.
const HISTORY_BYTES_MAX: usize = 16 << 20;

/// All requests of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clients {
    /// The requests from `first_id` on. A request that was dropped leaves `None` in its position.
    requests: VecDeque<Option<Box<Request>>>,
    first_id: u64,
    next_id: u64,
    /// The ended requests that are still in memory.
    ended: VecDeque<u64>,
    /// The size of the values in the `ended` requests.
    ended_bytes: usize,
    states: FxHashMap<u64, ClientState>,
}

/// The data that a client keeps between its requests.
#[derive(Clone, Debug, Default)]
struct ClientState {
    /// The leader, as far as the client knows.
    leader: Option<u64>,
    /// The last peer that the client asked.
    target: u64,
    session: Option<u64>,
    /// The sequence number of the client's last write in its session.
    sequence: u64,
    /// The request that the client waits for. This may be the request that opens its session.
    busy: Option<u64>,
    /// Requests that wait for their turn.
    waiting: VecDeque<u64>,
}

/// The next action of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NextStep {
    /// Send this request.
    Send(u64),
    /// Open a session first.
    OpenSession,
}

impl Clients {
    /// Creates an empty list of requests. The first request gets the id `last_id + 1`.
    pub(crate) fn starting_after(last_id: u64) -> Self {
        Self { next_id: last_id, ..Self::default() }
    }

    pub(crate) fn invoke(&mut self, client: u64, op: Op, only: Option<u64>, now_us: u64) -> u64 {
        self.next_id += 1;
        let target = self.states.entry(client).or_default().target;
        let request = Request::new(self.next_id, client, op, only, target, now_us);
        if self.requests.is_empty() {
            self.first_id = self.next_id;
        }
        self.requests.push_back(Some(Box::new(request)));
        self.forget_oldest();
        self.next_id
    }

    fn forget_oldest(&mut self) {
        while self.ended.len() > if self.ended_bytes > HISTORY_BYTES_MAX { 1 } else { HISTORY_MAX }
        {
            let place = self.ended.pop_front().and_then(|id| self.place(id));
            if let Some(oldest) = place.and_then(|place| self.requests[place].take()) {
                self.ended_bytes -= oldest.value_bytes();
            }
        }
        while self.requests.front().is_some_and(Option::is_none) {
            self.requests.pop_front();
            self.first_id += 1;
        }
    }

    fn place(&self, id: u64) -> Option<usize> {
        usize::try_from(id.checked_sub(self.first_id)?).ok()
    }

    pub(crate) fn get_mut(&mut self, id: u64) -> Option<&mut Request> {
        let place = self.place(id)?;
        self.requests.get_mut(place)?.as_deref_mut()
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &Request> {
        self.requests.iter().filter_map(Option::as_deref)
    }

    pub(crate) fn get(&self, id: u64) -> Option<&Request> {
        self.requests.get(self.place(id)?)?.as_deref()
    }

    /// The size of the values in all requests that are remembered.
    pub(crate) fn value_bytes(&self) -> usize {
        self.iter().map(Request::value_bytes).sum()
    }

    pub(crate) fn last_id(&self) -> u64 {
        self.next_id
    }

    /// Starts another attempt and returns its number and target; none if the request has ended, or
    /// if its only peer has refused it.
    pub(crate) fn attempt(
        &mut self,
        id: u64,
        hint: Option<u64>,
        peers: u64,
        now_us: u64,
    ) -> Option<(u32, u64)> {
        let place = self.place(id)?;
        let request = self.requests.get_mut(place)?.as_mut();
        let request = request.filter(|it| it.outcome.is_none() && !it.is_refused())?;
        let state = self.states.entry(request.client).or_default();
        request.attempts += 1;
        request.sent_us.get_or_insert(now_us);
        request.end_round(peers);
        let first_try = state.leader.filter(|_| request.attempts == 1);
        let wanted = request.only.or_else(|| hint.or(first_try).filter(|id| request.may_ask(*id)));
        request.target = wanted.unwrap_or_else(|| request.following(peers));
        state.target = request.target;
        Some((request.attempts, request.target))
    }

    /// Sets the leader that the client of request `id` knows. `None` means that it knows no leader.
    pub(crate) fn set_leader(&mut self, id: u64, leader: Option<u64>) {
        let Some(client) = self.get(id).map(|request| request.client) else { return };
        self.states.entry(client).or_default().leader = leader;
    }

    /// Queues request `id` behind the earlier requests of its client.
    pub(crate) fn wait(&mut self, id: u64) {
        let Some(client) = self.get(id).map(|request| request.client) else { return };
        self.states.entry(client).or_default().waiting.push_back(id);
    }

    /// The next action of the client. None if it waits for an answer or has no request.
    pub(crate) fn next_step(&mut self, client: u64) -> Option<NextStep> {
        let state = self.states.get_mut(&client).filter(|state| state.busy.is_none())?;
        while let Some(&id) = state.waiting.front() {
            let place = usize::try_from(id.saturating_sub(self.first_id)).unwrap_or(usize::MAX);
            let request = self.requests.get_mut(place).and_then(Option::as_mut);
            let Some(request) = request.filter(|request| request.outcome.is_none()) else {
                // The request reached its deadline before it was sent.
                state.waiting.pop_front();
                continue;
            };
            // A batch uses the session even if it only reads, so that a retry gets the same answer.
            if request.op.is_write() || matches!(request.op, Op::Batch { .. }) {
                let Some(session) = state.session else { return Some(NextStep::OpenSession) };
                state.sequence += 1;
                request.session = Some((session, state.sequence));
            }
            state.waiting.pop_front();
            state.busy = Some(id);
            return Some(NextStep::Send(id));
        }
        None
    }

    /// Makes `client` wait until request `id`, which opens its session, has ended.
    pub(crate) fn wait_for_session(&mut self, client: u64, id: u64) {
        self.states.entry(client).or_default().busy = Some(id);
    }

    /// Records that request `id` has ended. Returns its client if the client was waiting for this
    /// request. If `expired` is true, that client also forgets its session.
    pub(crate) fn ended(&mut self, id: u64, expired: bool) -> Option<u64> {
        self.ended.push_back(id);
        let place = self.place(id)?;
        let request = self.requests.get(place)?.as_ref()?;
        self.ended_bytes += request.value_bytes();
        let state = self.states.get_mut(&request.client).filter(|state| state.busy == Some(id))?;
        state.busy = None;
        if expired {
            state.session = None;
        }
        if let Some(Outcome::Done(Reply::Opened(session))) = request.outcome {
            (state.session, state.sequence) = (Some(session), 0);
        }
        Some(request.client)
    }

    /// Returns request `id` if it has not ended and `attempt` is its latest attempt.
    pub(crate) fn current(&mut self, id: u64, attempt: u32) -> Option<&mut Request> {
        self.open(id).filter(|request| request.attempts == attempt)
    }

    pub(crate) fn open(&mut self, id: u64) -> Option<&mut Request> {
        self.get_mut(id).filter(|request| request.outcome.is_none())
    }
}
