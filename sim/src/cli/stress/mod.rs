//! The command `stress`: runs a lab's own tests again and again, in virtual time if it can.
//!
//! | file | what it does |
//! | --- | --- |
//! | `suite.rs` | builds the tests, and runs one with one seed |
//! | `cause.rs` | decides whether a failure is the student's, and which failures are alike |
//! | `search.rs` | runs all tests with many seeds |
//! | `table.rs` | the results of each test |
//! | `report.rs` | each cause with its verdict, and what the search covers |
//!
//! The exit code is 1 for a failure, 2 if the tests cannot be built, and 3 if there is no verdict.

mod cause;
mod report;
mod search;
mod suite;
mod table;

use std::sync::atomic::Ordering;

use raft_labs::Error;
use raft_labs::record::Clock;

use self::suite::Suite;
use crate::args::StressArgs;
use crate::output::{Colour, Output};
use crate::{CLEAN, TOO_LITTLE, interrupt, lab};

pub(crate) fn stress(args: &StressArgs, out: &Output) -> Result<u8, String> {
    let interrupted = interrupt::catch()?;
    let Some(code) = lab::find(&args.folder, out)? else { return Ok(TOO_LITTLE) };
    out.say(&format!("building package {}; the first build can take a minute", code.package()));
    let build = |clock| out.waiting("building", || Suite::build(&code, clock, args, &interrupted));
    let in_virtual_time = match args.real_time {
        true => Ok(None),
        false => build(Clock::Virtual).and_then(|suite| run(&suite, out)).map(Some),
    };
    let result = match in_virtual_time {
        Ok(Some(exit_code)) => Ok(exit_code),
        Ok(None) => build(Clock::Real).and_then(|suite| run(&suite, out)),
        Err(error) => match obstacle(&error) {
            Some(reason) if args.seed.is_some() => {
                return Err(format!("a seed repeats only in virtual time, but {reason}"));
            }
            Some(reason) => {
                let text = format!("The tests run in real time, because {reason}");
                text.lines().for_each(|line| out.say(&out.paint(Colour::Yellow, line)));
                out.tell(&serde_json::json!({ "real_time_because": reason }));
                build(Clock::Real).and_then(|suite| run(&suite, out))
            }
            None => Err(error),
        },
    };
    match result {
        Err(_) if interrupted.load(Ordering::Relaxed) => {
            Ok(lab::give_up("interrupted during the build", out))
        }
        result => result.map_err(|error| error.to_string()),
    }
}

/// The reason why there is no virtual time, if that is what the error means.
fn obstacle(error: &Error) -> Option<String> {
    match error {
        Error::NoVirtualTime(reason) => Some(format!("{reason}.")),
        Error::DoesNotFit(reasons) => {
            Some(format!("the edits for virtual time do not compile here:\n{reasons}"))
        }
        _ => None,
    }
}

fn run(suite: &Suite<'_>, out: &Output) -> Result<u8, Error> {
    let tests = suite.recorder.tests_without(suite.args.skip.as_deref())?;
    if let Some((seed, debugger)) = suite.args.seed.zip(suite.args.debug.as_deref()) {
        let Some(digest) = suite.debug(&tests, seed, debugger)? else {
            return Ok(lab::give_up("the debugger ended before any Raft took a step", out));
        };
        out.say(&format!(
            "digest {digest:016x}; it is the seed's own if the program ran once, and to its end"
        ));
        return Ok(CLEAN);
    }
    let results = search::search(suite, &tests, out)?;
    report::say(suite, &results, out)
}
