//! The command `stress`: runs a lab's own tests again and again, in virtual time if it can.
//!
//! | file | what it does |
//! | --- | --- |
//! | `suite.rs` | builds the tests, and runs one with one seed |
//! | `search.rs` | runs all tests with many seeds |
//! | `table.rs` | the results of each test |
//! | `report.rs` | one run with its cause and its files |

mod report;
mod search;
mod suite;
mod table;

use std::rc::Rc;
use std::sync::Arc;

use raft_labs::Error;
use raft_labs::record::{Clock, Test};
use serde_json::{Value, json};

use self::report::Results;
use self::suite::Suite;
use crate::args::StressArgs;
use crate::lab::{Code, Stop};
use crate::output::{Colour, Output, counted, joined};
use crate::summary::{Conclusion, Summary};
use crate::test_run::Selection;
use crate::{DONE, get_go, interrupt};

pub(crate) fn stress(args: &StressArgs, out: &Output) -> Result<u8, Stop> {
    if !args.real_time {
        get_go::offer(&args.folder, out);
    }
    interrupt::catch()?;
    let code = Arc::new(Code::find_any_tests(&args.folder, args.part.as_deref(), out)?);
    if let Some((seed, debugger)) = args.seed.zip(args.debug.as_deref()) {
        return debug(&code, args, seed, debugger, out);
    }
    let mut summary = Summary::default();
    let (suite, results) = run(&code, args, &mut summary, out)?;
    report::say_table(&suite, &results, out);
    let figures = report::say_others(&suite, &results, out);
    let Conclusion { verdict, mut json, causes } =
        summary.conclude(args.verbose, &code.extent(), out);
    (json["causes"], json["part"]) = (causes.into(), json!(code.progress.reached()));
    out.tell(&joined(json, figures));
    Ok(verdict.exit_code())
}

/// Adds the runs of a lab's tests to `summary`, and returns their own figures as JSON.
pub(crate) fn search_lab(
    code: &Arc<Code>,
    args: &StressArgs,
    summary: &mut Summary,
    out: &Output,
) -> Result<Value, Stop> {
    let (suite, results) = run(code, args, summary, out)?;
    let all = results.table.all;
    let (runs, failed) = (counted(all.runs(), "run"), all.failed + all.broken);
    out.say(&format!("{runs}, {failed} failed, {} set aside", all.set_aside));
    Ok(report::say_others(&suite, &results, out))
}

/// Searches in virtual time, or else says why not and searches in real time.
fn run(
    code: &Arc<Code>,
    args: &StressArgs,
    summary: &mut Summary,
    out: &Output,
) -> Result<(Rc<Suite>, Results), Stop> {
    let mut clock = if args.real_time { Clock::Real } else { Clock::Virtual };
    loop {
        let error = match Suite::build(code, clock, args, interrupt::catch()?, out) {
            Ok(suite) => {
                let (tests, suite) = (select(&suite, summary, out)?, Rc::new(suite));
                match search::search(&suite, &tests, summary, out) {
                    Ok(results) => return Ok((suite, results)),
                    Err(error) => error,
                }
            }
            Err(error) => error,
        };
        let reason = obstacle(&error).filter(|_| clock == Clock::Virtual).ok_or(error)?;
        if args.seed.is_some() {
            return Err(format!("a seed reproduces only in virtual time, but {reason}").into());
        }
        let text = format!("The tests run in real time, because {reason}");
        text.lines().for_each(|line| out.say(&out.paint(Colour::Yellow, line)));
        out.tell(&json!({ "real_time_because": reason }));
        clock = Clock::Real;
    }
}

fn select(suite: &Suite, summary: &mut Summary, out: &Output) -> Result<Vec<Test>, Stop> {
    let Suite { code, recorder, args, .. } = suite;
    let Selection { tests, gap } =
        Selection::new(code, recorder, args.run.is_some(), args.skip.as_deref(), out)?;
    summary.add_gaps([gap]);
    summary.is_unrecorded = !code.is_recorded();
    tests.iter().for_each(|test| summary.add_package(test.package()));
    Ok(tests)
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

fn debug(
    code: &Arc<Code>,
    args: &StressArgs,
    seed: u64,
    debugger: &str,
    out: &Output,
) -> Result<u8, Stop> {
    let suite = Suite::build(code, Clock::Virtual, args, interrupt::catch()?, out)?;
    let tests = suite.recorder.tests_without(args.skip.as_deref())?;
    let Some(digest) = suite.debug(&tests, seed, debugger)? else {
        return Err(Stop::NoVerdict("the debugger ended before the test took a step".into()));
    };
    out.say(&format!(
        "digest {digest:016x}; it is the seed's own if the program ran once, and to its end"
    ));
    Ok(DONE)
}
