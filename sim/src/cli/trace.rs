//! The commands `trace` and `verify`.

use std::fs::File;
use std::io::{self, BufReader, BufWriter, Write};

use crate::simulated_verdict::of_world;
use encoding_rs_io::DecodeReaderBytesBuilder;
use raft_checker::verdict::Colour;
use raft_world::sharing::trace::{Header, Trace, TraceError};
use serde_json::{Value, json};

use crate::args::{TraceArgs, VerifyArgs};
use crate::files::{self, SelectedRun};
use crate::formats::Format;
use crate::output::{Output, Progress, print_file_line};
use crate::{DONE, MISMATCH};

pub(crate) fn trace(args: &TraceArgs, out: &Output) -> Result<u8, String> {
    let SelectedRun { scenario, moment_us, .. } = files::selected_run(&args.which)?;
    let usual = Header::new(&scenario);
    let until_us = usual.until_us.max(moment_us.unwrap_or(0));
    let header = Header { inside: args.inside, digest_every: args.every, until_us, ..usual };
    let mut trace = Trace::new(header).map_err(|error| error.to_string())?;
    let Some(path) = &args.out else {
        trace.by_ref().for_each(|line| print_file_line(&line));
        return Ok(code(&trace));
    };
    let refuse = |error: io::Error| format!("{}: {error}", path.display());
    let mut to = BufWriter::new(File::create(path).map_err(refuse)?);
    let mut progress = Progress::new(out, "virtual seconds", until_us / 1_000_000);
    while let Some(line) = trace.next() {
        writeln!(to, "{line}").map_err(refuse)?;
        progress.at(trace.world().now_us() / 1_000_000);
    }
    progress.clear();
    to.flush().map_err(refuse)?;
    out.say(&format!("written to {}", path.display()));
    out.say_verdict(&of_world(trace.world()), "");
    out.tell(&json!({ "file": path.display().to_string(), "end": trace.totals() }));
    Ok(code(&trace))
}

fn code(trace: &Trace) -> u8 {
    of_world(trace.world()).exit_code()
}

pub(crate) fn verify(args: &VerifyArgs, out: &Output) -> Result<u8, String> {
    files::parse_stream(&args.file, &[Format::Trace], |from| verify_stream(from, args, out))
}

fn verify_stream(
    from: Box<dyn std::io::BufRead>,
    args: &VerifyArgs,
    out: &Output,
) -> Result<u8, String> {
    let name = files::name(&args.file);
    let bytes = args.file.metadata().ok().map(|file| file.len()).filter(|bytes| *bytes > 0);
    let verified = out.reading(from, bytes, |from| {
        // A trace may be of any length. An invalid character makes its line differ from the run's.
        let text = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(from);
        raft_world::sharing::trace::verify(&mut BufReader::new(text))
    });
    match verified {
        Ok(totals) => {
            let raft_world::sharing::trace::Totals { events, happenings, digest, .. } = &totals;
            let words = format!("trace verified: {happenings} records, {events} events, ");
            out.say(&out.paint(Colour::Green, &format!("{words}digest {digest}")));
            out.tell(&json!({ "same": true, "end": totals }));
            Ok(DONE)
        }
        Err(error @ TraceError::OtherRun { .. }) => {
            out.say(&out.paint(Colour::Yellow, &format!("{name}: {error}")));
            out.tell(&other_run(&error));
            Ok(MISMATCH)
        }
        Err(
            error @ (TraceError::Differs { .. }
            | TraceError::Short { .. }
            | TraceError::Beyond { .. }),
        ) => {
            out.say(&out.paint(Colour::Red, &format!("{name}: {error}")));
            out.tell(&json!({ "same": false, "reason": error.to_string() }));
            Ok(MISMATCH)
        }
        Err(error) => Err(format!("{name}: {error}")),
    }
}

/// Describes the difference from the run of another version.
fn other_run(error: &TraceError) -> Value {
    let mut told = json!({ "same": false, "reason": error.to_string() });
    if let TraceError::OtherRun { program, line, event, was, is } = error {
        told["program"] = json!(program);
        told["difference"] = json!({ "line": line, "event": event, "was": was, "is": is });
    }
    told
}
