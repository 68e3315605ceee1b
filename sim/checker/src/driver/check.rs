//! The protocol checker. It tells the author of a program what is wrong or missing in its answers.

use raft_core::StateRole;
use raft_recording::{Action, ClientAction, Event, Message, MessageType};

use super::cluster::Cluster;
use super::directed::Directed;
use super::directed::for_stages::FOR_STAGES;
use super::error::ChildError;
use super::plan::Plan;
use super::process::Program;
use super::protocol::Hello;
use super::run::{Defect, Run};

/// The number of random runs in the check. They cause the questions that the directed run lacks:
/// those about lost messages, duplicates and snapshots.
const RANDOM_RUNS: u64 = 4;

/// One requirement of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Check {
    /// The requirement in a few words. It identifies the check in JSON, so it never changes.
    pub name: &'static str,
    /// The mistake and how to fix it; none if the program meets the requirement.
    pub problem: Option<String>,
}

/// What the program announces. If it cannot even say hello, the first run reports that.
fn hello_of(program: &Program) -> Hello {
    let (Ok(mut process), Ok(scenario)) = (program.start(0), Plan::random(0).scenario()) else {
        return Hello::default();
    };
    let mut cluster = Cluster::new(&mut process, &scenario);
    cluster.say_hello().map(|()| cluster.history.hello).unwrap_or_default()
}

impl Program {
    /// The stage that a program announces.
    pub fn announced_stage(&self) -> Option<u64> {
        hello_of(self).stage
    }
}

/// Returns true if the program announces a key-value service.
fn has_store(program: &Program) -> bool {
    hello_of(program).store.is_some()
}

impl Program {
    /// The scenarios that the program can run. An unfinished lab begins with the small ones of the
    /// stages.
    pub fn scenarios(&self) -> Vec<Directed> {
        let hello = hello_of(self);
        let small =
            if hello.has_commands() && hello.has_restarts() { &[][..] } else { &FOR_STAGES };
        small.iter().chain(Directed::TABLE).copied().filter(|it| it.fits(&hello)).collect()
    }

    /// Checks a program's answers in a few runs. This does not check the rules of Raft; the search
    /// does.
    ///
    /// # Errors
    /// The program cannot be started, or the check was interrupted.
    pub fn check_protocol(&self) -> Result<Vec<Check>, ChildError> {
        let check = |name, problem| Check { name, problem };
        let well_formed = |problem| check("each question gets a valid answer", problem);
        let quiet =
            Plan::directed(if has_store(self) { "store-restart" } else { "all-restart" }, 0);
        let random = (0..RANDOM_RUNS).map(|seed| Plan { snapshots: true, ..Plan::random(seed) });
        let mut runs = Vec::new();
        for plan in [quiet.clone(), quiet].into_iter().chain(random) {
            let run = Run::new(self, &plan)?;
            if let Some(Defect::Child(error)) = &run.defect {
                return Ok(vec![well_formed(Some(error.to_string()))]);
            }
            runs.push(run);
        }
        let in_any_run =
            |find: fn(&[Event]) -> _| runs.iter().find_map(|run| find(run.recording.events()));
        let receiver = runs.iter().find_map(|run| run.unknown_receiver);
        let difference = runs[0].stored.first_difference(&runs[1].stored);
        Ok(vec![
            well_formed(None),
            check("a peer reports its state at the start", in_any_run(incomplete_start)),
            check(
                "messages go to peers",
                receiver.map(|to| format!("peer {to} is not listed in `hello`")),
            ),
            check("messages have the fields that the rules need", in_any_run(incomplete_message)),
            check(
                "a leader, its log, commits and applies are reported",
                no_progress(runs[0].recording.events()),
            ),
            check(
                "the same questions get the same answers",
                difference.map(|lines| format!("derive all random numbers from `seed`\n{lines}")),
            ),
        ])
    }
}

fn incomplete_start(events: &[Event]) -> Option<String> {
    events.iter().enumerate().find_map(|(position, start)| {
        let Action::Start { peer } = start.action else { return None };
        let answer = events[position..].iter().take_while(|event| event.at_us == start.at_us);
        let has = |is: fn(&Action) -> bool| answer.clone().any(|event| is(&event.action));
        let has_state = has(|action| {
            matches!(action, Action::State { state, .. } if state.term.is_some()
                && state.role.is_some() && state.vote.is_some() && state.commit.is_some())
        });
        let missing = match (has_state, has(|action| matches!(action, Action::Log { .. }))) {
            (false, _) => "a `state` with `term`, `role`, `vote` and `commit`",
            (true, false) => "a `log`, even if it is empty",
            (true, true) => return None,
        };
        Some(format!("the reply to `start` for peer {peer} must include {missing}"))
    })
}

fn incomplete_message(events: &[Event]) -> Option<String> {
    events.iter().find_map(|event| {
        let Action::Send { message, .. } = &event.action else { return None };
        missing_field(message).map(|field| format!("{field} is missing from {event}"))
    })
}

fn missing_field(message: &Message) -> Option<&'static str> {
    use MessageType::{Append, AppendResponse, Vote, VoteResponse};
    let Message { term, index, entries, reject, answers, .. } = *message;
    match message.kind {
        Vote | VoteResponse | Append | AppendResponse if term.is_none() => Some("`term`"),
        VoteResponse | AppendResponse if reject.is_none() => Some("`reject`"),
        Append if index.is_none() => Some("`index`"),
        Append if entries.is_none() => Some("`entries`"),
        AppendResponse if reject == Some(false) && index.or(answers).is_none() => {
            Some("`index` or `answers`")
        }
        _ => None,
    }
}

/// Looks for each kind of event that a cluster needs to apply a command, from the vote request to
/// the apply. Describes the first kind that `events` lacks.
fn no_progress(events: &[Event]) -> Option<String> {
    type Test = fn(&Action) -> bool;
    fn sends(action: &Action, kind: &MessageType) -> bool {
        matches!(action, Action::Send { message, .. } if message.kind == *kind)
    }
    let mut way: [(&str, Test); 6] = [
        ("`send` of type `vote`", |it| sends(it, &MessageType::Vote)),
        (
            "`state` with the role `leader`",
            |it| matches!(it, Action::State { state, .. } if state.role == Some(StateRole::Leader)),
        ),
        (
            "`log` with an entry",
            |it| matches!(it, Action::Log { entries, .. } if !entries.is_empty()),
        ),
        ("`send` of type `append`", |it| sends(it, &MessageType::Append)),
        (
            "`state` with a `commit` above 0",
            |it| matches!(it, Action::State { state, .. } if state.commit > Some(0)),
        ),
        (
            "`apply` with the proposed text as its `command`",
            |it| matches!(it, Action::Apply { command: Some(command), .. } if command.starts_with("x=")),
        ),
    ];
    let has_clients = events.iter().any(|event| matches!(event.action, Action::Client(_)));
    if has_clients {
        way[5] = (
            "`answer` to a client",
            |it| matches!(it, Action::Client(line) if matches!(**line, ClientAction::Answer(_))),
        );
    }
    let (line, _) =
        way.into_iter().find(|(_, is)| !events.iter().any(|event| is(&event.action)))?;
    Some(format!("a run on a healthy network produced no {line}"))
}
