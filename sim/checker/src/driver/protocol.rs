//! The questions that the simulator sends to the child process, and the child's answers. Both name
//! a peer by the number that the child gave it in `hello`, not by the simulator's id.
//!
//! The child also finds the seed of `hello` in the environment variable `RAFT_SIM_SEED`.

use raft_model::input::json::{self, Node, Value};
use raft_recording::{Action, ClientAction, Event, stage};
use serde::{Deserialize, Serialize};

use super::error::ChildError;

const VERSION: u64 = 1;
/// The rules for tasks give a peer a few of these ticks to react.
pub(super) const TASKS_TICK_US_MAX: u64 = 50_000;
pub(super) const OWN_LINE: &str = "this event type is reserved for the simulator";

/// The source of answers: a process, or the stored answers of an earlier run.
pub(super) trait Child {
    /// Sends a question line, and returns the answer line.
    fn ask(&mut self, question: &str) -> Result<String, ChildError>;

    /// The earlier release that stored this run. The driver then asks the same questions as it did.
    fn release(&self) -> Option<&'static str> {
        None
    }
}

/// A question and its answer, as the lines that went through the pipes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Exchange {
    pub(super) question: String,
    pub(super) answer: String,
}

/// The questions of `docs/peer-protocol.md`.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(tag = "do", rename_all = "snake_case")]
pub(super) enum Question<'a> {
    Hello {
        protocol: u64,
        peers: u64,
        seed: u64,
    },
    Start {
        peer: u64,
    },
    Crash {
        peer: u64,
    },
    Deliver {
        peer: u64,
        id: u64,
        keep: bool,
    },
    Lose {
        id: u64,
    },
    Propose {
        peer: u64,
        command: &'a str,
    },
    Tick {
        peer: u64,
    },
    Wait,
    Saved {
        peer: u64,
    },
    Compact {
        peer: u64,
    },
    Service {
        peer: u64,
        delay_us: u64,
        snapshot_every: u64,
    },
    Pause {
        peer: u64,
        before: PauseBefore,
    },
    Resume,
    Transfer {
        peer: u64,
        to: u64,
    },
    Voters {
        voters: &'a [u64],
    },
    Add {
        peer: u64,
        member: u64,
    },
    Remove {
        peer: u64,
        member: u64,
    },
    Store {
        snapshots: bool,
    },
    Request {
        id: u64,
        client: u64,
        op: &'a str,
        key: &'a str,
        value: &'a str,
        #[serde(skip_serializing_if = "Option::is_none")]
        version: Option<u64>,
    },
    Serve {
        peer: u64,
        id: u64,
    },
    Return {
        id: u64,
    },
    Fail {
        id: u64,
    },
}

/// The step before which the threads of a peer pause.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum PauseBefore {
    /// Handing a snapshot to the service.
    Snapshot,
    /// Encoding the request of a call.
    Call,
}

/// The writes that a program's key-value service knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum StoreKind {
    /// Put and append.
    Append,
    /// A put that names the version which the key must have.
    Versions,
}

impl Question<'_> {
    pub(super) fn hello(peers: u64, seed: u64) -> Self {
        Self::Hello { protocol: VERSION, peers, seed }
    }

    pub(super) fn line(self, number: u64, at_us: u64) -> String {
        #[derive(Serialize)]
        struct Line<'a> {
            ask: u64,
            at: u64,
            #[serde(flatten)]
            question: Question<'a>,
        }
        // This cannot fail: all keys are field names.
        serde_json::to_string(&Line { ask: number, at: at_us, question: self }).unwrap_or_default()
    }

    /// Returns the peer whose code the child runs to answer this question, if there is one.
    pub(super) fn running_peer(self) -> Option<u64> {
        match self {
            Self::Start { peer }
            | Self::Deliver { peer, .. }
            | Self::Propose { peer, .. }
            | Self::Tick { peer }
            | Self::Saved { peer }
            | Self::Transfer { peer, .. }
            | Self::Add { peer, .. }
            | Self::Remove { peer, .. }
            | Self::Serve { peer, .. }
            | Self::Compact { peer } => Some(peer),
            Self::Hello { .. }
            | Self::Crash { .. }
            | Self::Lose { .. }
            | Self::Wait
            | Self::Voters { .. }
            | Self::Store { .. }
            | Self::Request { .. }
            | Self::Return { .. }
            | Self::Fail { .. }
            | Self::Pause { .. }
            | Self::Resume
            | Self::Service { .. } => None,
        }
    }
}

/// The answer to `hello`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Hello {
    protocol: u64,
    /// The numbers of the peers, in ascending order.
    pub(super) peers: Vec<u64>,
    pub(super) made_by: String,
    /// The time between two ticks of a peer. None if the child needs no ticks, because it has a
    /// virtual clock of its own.
    pub(super) tick_us: Option<u64>,
    pub(super) calls: bool,
    /// True if a request can arrive twice although messages are calls.
    repeats_requests: bool,
    pub(super) snapshots: bool,
    /// True if each peer has a service in a thread of its own, which the question `service` sets.
    pub(super) service: bool,
    /// True if the child knows the questions `pause` and `resume`.
    pub(super) pauses: bool,
    /// True if the child knows the question `transfer`.
    pub(super) transfers: bool,
    /// True if the child knows the questions `voters`, `add` and `remove`.
    pub(super) members: bool,
    /// True if the leader of two members may be asked to remove itself.
    pub(super) leader_of_two: bool,
    /// Set if each peer has a key-value service, whose clients take the place of `propose`.
    pub(super) store: Option<StoreKind>,
    /// The time after which a client's call fails. None if clients wait for ever, or keep the time
    /// themselves.
    pub(super) call_timeout_us: Option<u64>,
    /// False if the Raft only elects so far.
    commands: Option<bool>,
    /// False if the Raft saves nothing yet.
    restarts: Option<bool>,
    /// Set if the Raft is not finished. The run then asks only for what this stage teaches.
    pub(super) stage: Option<u64>,
    /// True if each sentence of the stages' tasks is binding. The Raft must have ticks, and no threads.
    pub(super) tasks: bool,
}

impl Hello {
    /// Returns true if the child can deliver a request more than once.
    pub(super) fn has_repeats(&self) -> bool {
        !self.calls || self.repeats_requests
    }

    pub(super) fn read(line: &str, peers: u64) -> Result<Self, String> {
        let mut hello: Self = json::from_json(line).map_err(|error| error.reason())?;
        hello.peers.sort_unstable();
        hello.peers.dedup();
        if hello.protocol != VERSION {
            return Err(format!("`protocol` must be {VERSION}"));
        }
        if hello.peers.len() as u64 != peers {
            return Err(format!("`peers` must be a list of {peers} distinct numbers"));
        }
        if hello.tick_us.is_some_and(|tick_us| !(1_000..=1_000_000).contains(&tick_us)) {
            return Err("`tick_us` must be between 1000 and 1000000".into());
        }
        if hello.call_timeout_us.is_some_and(|us| !(100_000..=5_000_000).contains(&us)) {
            return Err("`call_timeout_us` must be between 100000 and 5000000".into());
        }
        if hello.stage.is_some_and(|stage| !(1..=stage::READS).contains(&stage)) {
            return Err(format!("`stage` must be between 1 and {}", stage::READS));
        }
        if hello.tasks && hello.tick_us.is_none_or(|tick_us| tick_us > TASKS_TICK_US_MAX) {
            return Err(format!("`tasks` requires a `tick_us` of at most {TASKS_TICK_US_MAX}"));
        }
        Ok(hello)
    }

    pub(super) fn has_commands(&self) -> bool {
        self.commands != Some(false)
    }

    pub(super) fn has_restarts(&self) -> bool {
        self.restarts != Some(false)
    }

    /// Returns true if the Raft is meant to do what this stage teaches.
    pub(super) fn has_reached(&self, stage: u64) -> bool {
        stage::is_reached(self.stage, stage)
    }
}

/// The answer to any question.
#[derive(Debug)]
pub(super) struct Response {
    /// The events in the order of their times.
    pub(super) events: Vec<Event>,
    pub(super) saving: bool,
    /// True if a message of this answer tells what its sender has not saved.
    pub(super) unsaved: bool,
    pub(super) stopped_us: Option<u64>,
    pub(super) error: Option<String>,
}

impl Response {
    /// Reads the answer to question `number`, which moves the time from `from_us` to `to_us`.
    pub(super) fn read(line: &str, number: u64, from_us: u64, to_us: u64) -> Result<Self, String> {
        let node = json::parse(line).map_err(|error| error.reason())?;
        let error: Option<String> = field(&node, "error")?;
        // An answer with an error needs no question number. It may come from a watchdog inside the
        // child, which does not know the current question.
        if error.is_none() && field(&node, "answer")? != Some(number) {
            return Err(format!(
                "`answer` must be {number}: each request requires exactly one reply"
            ));
        }
        let stopped_us = time(&node, "stopped_at", from_us, to_us)?;
        if stopped_us.is_some() && from_us == to_us {
            return Err("`stopped_at` is not allowed when the request does not advance time".into());
        }
        let lines = match node.get("events").map(|events| &events.value) {
            None => &[][..],
            Some(Value::List(lines)) => lines,
            Some(_) => return Err("`events` must be a list".into()),
        };
        let read = |(position, line)| {
            event(line, from_us, stopped_us.unwrap_or(to_us))
                .map_err(|reason| format!("events[{position}]: {reason}"))
        };
        let mut events = lines.iter().enumerate().map(read).collect::<Result<Vec<_>, _>>()?;
        // A line about a client must not split the change of a peer.
        events.sort_by_key(|event| (event.at_us, matches!(event.action, Action::Client(_))));
        let flag = |name| Ok::<_, String>(field(&node, name)?.unwrap_or(false));
        Ok(Self { events, saving: flag("saving")?, unsaved: flag("unsaved")?, stopped_us, error })
    }
}

fn event(line: &Node<'_>, from_us: u64, to_us: u64) -> Result<Event, String> {
    let read = Event::read(line).map_err(|error| error.reason())?;
    match &read.action {
        Action::Client(action)
            if matches!(**action, ClientAction::Request(_) | ClientAction::CallFailed { .. }) =>
        {
            Err(OWN_LINE.into())
        }
        Action::Client(_)
        | Action::Propose { .. }
        | Action::State { .. }
        | Action::Log { .. }
        | Action::Snapshot { .. }
        | Action::Apply { .. }
        | Action::Send { .. }
        | Action::Timeout { .. }
        | Action::Note(_)
        | Action::Members { .. }
        | Action::SnapshotBytes { .. }
        | Action::Blocked { .. }
        | Action::Crash { error: Some(_), .. } => {
            Ok(Event { at_us: time(line, "at", from_us, to_us)?.unwrap_or(to_us), ..read })
        }
        _ => Err(OWN_LINE.into()),
    }
}

fn time(node: &Node<'_>, name: &str, from_us: u64, to_us: u64) -> Result<Option<u64>, String> {
    match field(node, name)? {
        Some(at_us) if !(from_us..=to_us).contains(&at_us) => {
            Err(format!("`{name}` must be between {from_us} and {to_us}"))
        }
        at_us => Ok(at_us),
    }
}

fn field<T: serde::de::DeserializeOwned>(node: &Node<'_>, name: &str) -> Result<Option<T>, String> {
    let value = node.get(name).cloned().map(T::deserialize).transpose();
    value.map_err(|error| format!("`{name}`: {}", error.reason()))
}
