//! The command `check`: `peers` and `stress` on all that a lab has written, with one list of causes.
//! It judges nothing itself.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use raft_labs::{Course, Lab, Part, Service};
use raft_sim::internal::verdict::{Gap, Verdict};
use serde_json::{Value, json};

use crate::args::CheckArgs;
use crate::lab::{self, Code, Stop};
use crate::output::{Colour, Output, quoted};
use crate::summary::{Conclusion, Summary};
use crate::{get_go, interrupt, peers, stress};

/// One command on one package.
struct Search {
    command: Command,
    code: Arc<Code>,
}

#[derive(Clone, Copy)]
enum Command {
    Peers,
    Stress,
}

pub(crate) fn check(args: &CheckArgs, out: &Output) -> Result<u8, Stop> {
    get_go::offer(&args.folder, out);
    interrupt::catch()?;
    let (code, mut summary) = (find(args, out)?, Summary::default());
    summary.add_gaps([lab::refusal(&code.lab, &args.folder)]);
    let searches = searches(&code);
    let time = args.time / u32::try_from(searches.len()).unwrap_or(1);
    let (mut results, mut stops) = (Vec::new(), Vec::new());
    for search in searches.iter().take_while(|_| !interrupt::has_happened()) {
        out.say(&format!("\n{}", search.command_line()));
        match search.run(args, time, &mut summary, out) {
            Ok(json) => results.push(json),
            Err(stop) => stops.push((search.command_line(), stop)),
        }
    }
    if results.is_empty() && !stops.is_empty() {
        return Err(stops.remove(0).1);
    }
    for (command, Stop::Error(reason) | Stop::NoVerdict(reason)) in stops {
        out.say("");
        out.say(&out.paint(Colour::Yellow, &format!("`{command}` cannot run: {reason}")));
        results.push(json!({ "command": command, "error": reason }));
        summary.early_ends.push(format!("`{command}` could not run"));
        summary.not_done.push(Gap::Other(format!("`{command}` could not run")));
    }
    let skipped = searches[results.len()..].iter().map(Search::command_line);
    summary.add_gaps(skipped.map(|command| Some(format!("interrupted before `{command}`"))));
    let Conclusion { verdict, mut json, causes } =
        summary.conclude(args.verbose, &code.extent(), out);
    if matches!(verdict, Verdict::Pass(_)) {
        out.say("A rare bug needs longer: try --time 10m. Data races were not looked for: run `go test -race`.");
    }
    (json["causes"], json["searches"]) = (causes.into(), results.into());
    json["part"] = json!(code.progress.reached());
    out.tell(&json);
    Ok(verdict.exit_code())
}

/// The Raft, with the key-value lab unless the user stands in the Raft's own folder.
fn find(args: &CheckArgs, out: &Output) -> Result<Code, Stop> {
    let lab = Lab::find(&args.folder)?;
    let folders =
        args.folder.canonicalize().ok().zip(lab.root.join(&lab.package).canonicalize().ok());
    let is_in_raft = folders.is_some_and(|(named, raft)| named.starts_with(raft));
    let service = Service::of_lab(&lab).filter(|_| !is_in_raft);
    let code = Code::read(lab, service, args.part.as_deref(), out)?;
    code.say_progress(out)?;
    Ok(code)
}

/// The searches for the parts that are written, from the Raft upwards.
fn searches(Code { lab, service, progress }: &Code) -> Vec<Search> {
    let search = |command, service| Search {
        command,
        code: Arc::new(Code { lab: lab.clone(), service, progress: progress.clone() }),
    };
    let mut searches = vec![search(Command::Peers, None), search(Command::Stress, None)];
    let Some(service) = service else { return searches };
    let state_machine = service.state_machine(lab).filter(|_| !progress.lacks(Part::StateMachine));
    searches.extend(state_machine.map(|it| search(Command::Stress, Some(it))));
    if !progress.lacks(Part::Service) {
        searches
            .extend([Command::Peers, Command::Stress].map(|it| search(it, Some(service.clone()))));
    }
    searches
}

impl Search {
    fn folder(&self) -> String {
        lab::path_of(&self.code.lab, self.code.tested_package())
    }

    fn command_line(&self) -> String {
        let name = match self.command {
            Command::Peers => "peers",
            Command::Stress => "stress",
        };
        format!("raft-sim {name} {}", quoted(&self.folder()))
    }

    fn run(
        &self,
        args: &CheckArgs,
        time: Duration,
        summary: &mut Summary,
        out: &Output,
    ) -> Result<Value, Stop> {
        let (code, folder) = (Arc::clone(&self.code), self.folder().into());
        // Each search must read the Raft by itself: the other's coverage is no evidence for it.
        let earlier = std::mem::take(&mut summary.coverage);
        let result = match self.command {
            Command::Peers => peers::search_lab(code, &args.for_peers(folder, time), summary, out),
            Command::Stress => {
                let mut args = args.for_stress(folder, time);
                if code.lab.course == Course::TinyKv && !code.progress.has(Part::Raftstore) {
                    // The tests of its package `raft` have no clock, so a second round adds nothing.
                    (args.real_time, args.count) = (true, Some(NonZeroUsize::MIN));
                    args.only_raft_package = true;
                }
                stress::search_lab(&code, &args, summary, out)
            }
        };
        if result.is_ok() {
            summary.not_done.extend(Gap::all_in(&summary.coverage));
        }
        summary.coverage.add(&earlier);
        let mut json = result?;
        json["command"] = self.command_line().into();
        Ok(json)
    }
}
