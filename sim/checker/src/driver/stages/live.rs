//! Live play: a student's peers under the student's own faults and writes. Each change of the
//! commands gives a new run from the start, which is the same as the last one up to that change.

use raft_model::scenario::{Command, Op, Scenario, TimedCommand};
use raft_recording::RequestOp;

use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, FAST_LATENCY};
use crate::driver::error::ChildError;
use crate::driver::plan::{Faults, Plan, empty_scenario};
use crate::driver::protocol::Child;
use crate::driver::run::{Defect, Run};

/// The number of peers in live play.
const LIVE_PEERS: u64 = 5;
/// The length of the longest live run.
pub const LIVE_US_MAX: u64 = 60_000_000;
/// A longer write is cut.
const COMMAND_CHARS_MAX: usize = 200;

/// Runs the commands up to `until_us`. Unlike a check, it goes on after a broken rule, and does not
/// end with a recovery.
///
/// # Errors
/// A command is not valid, or not possible with foreign peers.
pub(super) fn play(
    child: &mut dyn Child,
    seed: u64,
    commands: Vec<TimedCommand>,
    until_us: u64,
) -> Result<Run, ChildError> {
    let scenario = Scenario { commands, ..empty_scenario(seed, LIVE_PEERS, FAST_LATENCY) };
    let plan = Plan { faults: Faults::Timed(Box::new(scenario)), snapshots: true };
    let scenario = plan.scenario()?;
    let mut cluster = Cluster::new(child, &scenario);
    let result = plan
        .begin(&mut cluster)
        .and_then(|()| execute(&mut cluster, &scenario.commands, until_us.min(LIVE_US_MAX)));
    match result {
        Err(error @ ChildError::Plan(_)) => return Err(error),
        // A recording ends with its last line, and idle peers write none.
        Ok(()) => {
            note!(cluster, "The simulation has run up to here.", "运行计算到这里为止。");
        }
        Err(_) => {}
    }
    Ok(Run::finish(cluster.history, &plan, result.err().map(Defect::Child), true))
}

fn execute(
    cluster: &mut Cluster<'_>,
    commands: &[TimedCommand],
    until_us: u64,
) -> Result<(), ChildError> {
    let mut waiting = Vec::new();
    for TimedCommand { at_us, command } in commands.iter().take_while(|it| it.at_us <= until_us) {
        run_to(cluster, *at_us, &mut waiting)?;
        match command {
            Command::Request { op: Op::Put { key, value }, .. } if cluster.has_store() => {
                cluster.request_of_user(RequestOp::Put, &shortened(key), &shortened(value))?;
            }
            Command::Request { op: Op::Get { key }, .. } if cluster.has_store() => {
                cluster.request_of_user(RequestOp::Get, &shortened(key), "")?;
            }
            Command::Request { op: Op::Put { key, value }, .. } => {
                waiting.push(shortened(&format!("{key}={value}")));
                if leaders(cluster).is_empty() {
                    note!(
                        cluster,
                        "There is no leader, so the client waits for one.",
                        "还没有领导者，客户端正在等待。"
                    );
                }
            }
            Command::HealAll => {
                cluster.end_faults()?;
                cluster.compacts = true;
                cluster.ids().try_for_each(|peer| cluster.start(peer))?;
            }
            fault => cluster.apply(fault)?,
        }
    }
    run_to(cluster, until_us, &mut waiting)
}

/// Runs up to `end_us`. The waiting writes go to each peer that believes that it leads, as soon as
/// there is one.
fn run_to(
    cluster: &mut Cluster<'_>,
    end_us: u64,
    waiting: &mut Vec<String>,
) -> Result<(), ChildError> {
    if !waiting.is_empty() {
        let some = |it: &Cluster<'_>| Some(leaders(it)).filter(|peers| !peers.is_empty());
        if let Some(peers) = cluster.run_until(end_us.saturating_sub(cluster.now_us), some)? {
            for command in waiting.drain(..) {
                peers
                    .iter()
                    .try_for_each(|peer| cluster.propose(*peer, &command.as_str().into()))?;
            }
        }
    }
    cluster.run_for(end_us.saturating_sub(cluster.now_us))
}

fn shortened(text: &str) -> String {
    text.chars().take(COMMAND_CHARS_MAX).collect()
}

fn leaders(cluster: &Cluster<'_>) -> Vec<u64> {
    cluster.ids().filter(|&peer| cluster.leads(peer)).collect()
}
