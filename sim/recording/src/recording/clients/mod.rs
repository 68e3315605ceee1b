//! Judges what the clients of a key-value service were told, and finds the likely cause of a fault.
//!
//! Only the linearizability checker decides whether answers are wrong. The rest of this module
//! names a wrong history in the words of the service's author, and ties its requests to the logs.
//!
//! | file | what it does |
//! | --- | --- |
//! | `history.rs` | gives the requests to the checker |
//! | `wrong.rs` | names a wrong answer, and chooses the fewest requests that show it |
//! | `waiting.rs` | says why a request has no answer although the faults are over |
//! | `logs.rs` | finds the entries of a request, and the state of the peer that served it |
//! | `browse.rs` | gives the page any request, its calls, and the place of its entries |

mod browse;
mod history;
mod logs;
mod waiting;
mod wrong;

use std::collections::BTreeMap;

use raft_model::linearizability::{Verdict, check_within};
use raft_model::scenario::Moment;

use super::client_action::{Answer, AnswerOutcome, ClientAction, Request, RequestOp};
use super::{Action, Event, Finding, Recording, Symptom};

pub use self::browse::{CallEnd, LogIndexes, RequestCall};
pub use self::logs::{RequestEntry, Server};

/// The checker gives up after so many states, which take about a second. The page waits for it.
const STATES_MAX: u64 = 2_000_000;

/// A request, and what became of it. Numbers named `line` are positions of events.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Followed {
    request: Request,
    line: usize,
    /// The number of `case` lines before it. Each case has a new store.
    case: usize,
    calls: Vec<Call>,
    answer: Option<(usize, Answer)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Call {
    line: usize,
    to: u64,
    result_line: Option<usize>,
    has_failed: bool,
}

impl Followed {
    fn is_write(&self) -> bool {
        self.request.op != RequestOp::Get
    }

    fn outcome(&self) -> Option<AnswerOutcome> {
        self.answer.as_ref().map(|(_, answer)| answer.outcome)
    }

    fn answer_line(&self) -> Option<usize> {
        self.answer.as_ref().map(|(line, _)| *line)
    }

    /// The line at which a write was confirmed.
    fn confirmed_at(&self) -> Option<usize> {
        self.answer_line().filter(|_| self.is_write() && self.outcome() == Some(AnswerOutcome::Ok))
    }

    /// What a get has read. A missing key is empty.
    fn read(&self) -> Option<&Answer> {
        let answer = self.answer.as_ref().filter(|_| !self.is_write()).map(|(_, answer)| answer)?;
        matches!(answer.outcome, AnswerOutcome::Ok | AnswerOutcome::NoKey).then_some(answer)
    }

    fn has_key_of(&self, other: &Self) -> bool {
        self.case == other.case && self.request.key == other.request.key
    }

    /// The call whose result the client has got last.
    fn last_served(&self) -> Option<&Call> {
        let is_in_time = |line: usize| self.answer_line().is_none_or(|answer| line < answer);
        let served = self.calls.iter().filter(|call| !call.has_failed);
        served
            .filter(|call| call.result_line.is_some_and(is_in_time))
            .max_by_key(|it| it.result_line)
    }
}

/// The most likely reason for a fault of the service. Peers have the user's numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The recording does not tell.
    Unknown,

    RetryApplied {
        first: u64,
        second: u64,
    },
    RetryAppliedAfterSnapshot {
        first: u64,
        second: u64,
        peer: u64,
    },
    EntryAppliedTwice {
        index: u64,
    },
    NeverCommitted,
    OtherEntryAwaited {
        peer: u64,
    },
    ReadWithoutEntry {
        peer: u64,
        applied: u64,
        index: u64,
    },
    ReadBeforeApply {
        peer: u64,
        applied: u64,
        index: u64,
    },
    SnapshotLacksWrite {
        peer: u64,
        index: u64,
    },
    AppliedWithoutEffect {
        peer: u64,
        index: u64,
    },
    RefusedOnRetry,

    ServiceWaits {
        peer: u64,
    },
    HandlerNeverReturns {
        peer: u64,
    },
    ClerkStopsCalling,
    LeaderNeverAsked {
        leader: u64,
        calls: usize,
    },
    LeaderAskedInVain {
        leader: u64,
        calls: usize,
    },
}

/// A fault of the service, before it becomes a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Fault {
    pub(super) symptom: Symptom,
    pub(super) cause: Cause,
    /// The fewest requests that contradict each other, as positions in [`Clients::requests`]. The
    /// last one reveals the fault, and the one before it is the first fact.
    requests: Vec<usize>,
    /// Writes that the last request has read.
    context: Vec<usize>,
    /// The events whose sources belong to the two facts.
    pub(super) sources: [Option<usize>; 2],
    /// Set for a client that waits.
    pub(super) deadline: Option<Deadline>,
}

/// A line by which all requests must have their answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Deadline {
    line: usize,
    /// The time from which these peers have been healthy.
    pub(super) since_us: u64,
    pub(super) peers: Vec<u64>,
}

/// The requests of a recording, and the verdict on them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Clients {
    requests: Vec<Followed>,
    /// At most one wrong answer, and one request without an answer.
    pub(super) faults: Vec<Fault>,
    /// True if the history was too hard for the checker.
    pub(super) is_undecided: bool,
}

impl Clients {
    pub(super) fn judge(recording: &Recording) -> Self {
        let mut clients = Self { requests: follow(&recording.events), ..Self::default() };
        if clients.requests.is_empty() {
            return clients;
        }
        let requests = &clients.requests;
        // A missing line may be the write that explains a read.
        let verdict = match recording.header.incomplete {
            true => Verdict::Undecided,
            false => check_within(&history::of(requests), STATES_MAX),
        };
        let wrong = match &verdict {
            Verdict::NotLinearizable(why) => wrong::name(recording, requests, why),
            _ => wrong::error_answer(requests),
        };
        clients.faults = wrong.into_iter().chain(waiting::find(recording, requests)).collect();
        clients.is_undecided = verdict == Verdict::Undecided;
        clients
    }

    pub(super) fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }
}

/// Collects the lines of each request. Lines about an unknown request or call are skipped.
fn follow(events: &[Event]) -> Vec<Followed> {
    let (mut all, mut case) = (Vec::<Followed>::new(), 0);
    let (mut requests, mut calls) = (BTreeMap::new(), BTreeMap::<u64, (usize, usize)>::new());
    for (line, event) in events.iter().enumerate() {
        case += usize::from(event.action == Action::Case);
        let Action::Client(action) = &event.action else { continue };
        match &**action {
            ClientAction::Request(request) => {
                requests.insert(request.id, all.len());
                let (request, calls) = (request.clone(), Vec::new());
                all.push(Followed { request, line, case, calls, answer: None });
            }
            ClientAction::Call { id, request, to } => {
                if let Some(&at) = requests.get(request) {
                    calls.insert(*id, (at, all[at].calls.len()));
                    all[at].calls.push(Call {
                        line,
                        to: *to,
                        result_line: None,
                        has_failed: false,
                    });
                }
            }
            ClientAction::Result { id, .. } | ClientAction::CallFailed { id } => {
                let Some(&(request, call)) = calls.get(id) else { continue };
                match (&**action, &mut all[request].calls[call]) {
                    (ClientAction::Result { .. }, call) => call.result_line = Some(line),
                    (_, call) => call.has_failed = true,
                }
            }
            ClientAction::Answer(answer) => {
                if let Some(&at) = requests.get(&answer.id) {
                    all[at].answer.get_or_insert_with(|| (line, answer.clone()));
                }
            }
        }
    }
    all
}

/// A request with what the recording shows of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TiedRequest {
    /// What the client has asked for.
    pub request: Request,
    /// The moment of the request.
    pub asked: Moment,
    /// What the client was told, and when.
    pub answer: Option<(Moment, Answer)>,
    /// The number of its calls; 0 if the recording has none.
    pub calls: usize,
    /// The applied entries that hold a write. Empty if there is none, or if that is not known.
    pub entries: Vec<RequestEntry>,
    /// The peer whose result the client has got.
    pub server: Option<Server>,
    /// 0 or 1 if this is the first or the second fact of the finding.
    pub fact: Option<usize>,
    /// True if the contradiction does not need it. It is a write that the wrong read has seen.
    pub is_context: bool,
}

/// The requests behind a finding about clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientFinding {
    /// The most likely reason.
    pub cause: Cause,
    /// The fewest requests that contradict each other, with some context, in the order of time.
    pub requests: Vec<TiedRequest>,
    /// The number of all requests in the recording.
    pub all: usize,
}

impl Recording {
    pub(super) fn fault_behind(&self, finding: &Finding) -> Option<&Fault> {
        self.clients.faults.iter().find(|fault| fault.symptom == finding.symptom)
    }

    /// The two facts of a fault, each with its line and the request that it is about.
    pub(super) fn facts_of(&self, fault: &Fault) -> [(usize, &Request, Option<&Answer>); 2] {
        let last = fault.requests.len() - 1;
        let [first, second] =
            [last.saturating_sub(1), last].map(|at| &self.clients.requests[fault.requests[at]]);
        fn ending(it: &Followed) -> Option<(usize, &Request, Option<&Answer>)> {
            it.answer.as_ref().map(|(line, answer)| (*line, &it.request, Some(answer)))
        }
        let now = match &fault.deadline {
            Some(deadline) => (deadline.line, &second.request, None),
            None => ending(second).unwrap_or((second.line, &second.request, None)),
        };
        let before = ending(first).filter(|(line, ..)| *line < now.0);
        [before.unwrap_or((first.line, &first.request, None)), now]
    }

    fn tied(&self, at: usize) -> TiedRequest {
        let followed = &self.clients.requests[at];
        TiedRequest {
            request: followed.request.clone(),
            asked: self.moment_of(followed.line),
            answer: followed.answer.clone().map(|(line, answer)| (self.moment_of(line), answer)),
            calls: followed.calls.len(),
            entries: logs::entries_of(self, &self.clients.requests, followed).unwrap_or_default(),
            server: logs::server_of(self, followed),
            fact: None,
            is_context: false,
        }
    }

    /// The requests behind a finding. None if the finding is about Raft.
    pub fn client_finding(&self, finding: &Finding) -> Option<ClientFinding> {
        let fault = self.fault_behind(finding)?;
        let mut places: Vec<usize> = fault.requests.iter().chain(&fault.context).copied().collect();
        places.sort_unstable();
        places.dedup();
        let tie = |at: usize| {
            let from_end = fault.requests.iter().rev().position(|it| *it == at);
            let fact = from_end.and_then(|from_end| 1_usize.checked_sub(from_end));
            TiedRequest { fact, is_context: from_end.is_none(), ..self.tied(at) }
        };
        let (requests, all) = (places.into_iter().map(tie).collect(), self.clients.requests.len());
        Some(ClientFinding { cause: fault.cause, requests, all })
    }
}
