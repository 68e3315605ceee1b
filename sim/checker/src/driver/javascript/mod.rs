//! Runs a student's classes `Peer` and `Store`, whose API `docs/javascript.md` describes.
//!
//! The *runtime* is JavaScript of ours that runs beside the student's *script* in an *engine*, and
//! answers the questions of the peer protocol. The engine is QuickJS: compiled to wasm for the page
//! (`web/editor/src/engine.js`), and native for the terminal. It has no function that reaches outside,
//! and each run gets a new one.
//!
//! | file | content |
//! | --- | --- |
//! | `runtime.js` | questions, starts and crashes |
//! | `answers.js` | answers as JSON |
//! | `raft.js`, `log.js`, `service.js` | the student's API |
//! | `clients.js` | the clients of a store |
//! | `reads.js` | whether a majority has confirmed a get |
//! | `data.js` | what entries and commands may hold |
//! | `disk.js` | what a peer tells or counts without having saved it |
//! | `messages.js` | what a message must have, and what the rules learn of it |
//! | `run.js` | the state of a run, and its events |
//! | `explain.js`, `loops.js`, `sentences.js` | errors as sentences at a line |
//! | `fields.js`, `slips.js` | the student's own fields, and slips such as a misspelt one |
//! | `quickjs.rs` | the native engine |

#[cfg(not(target_arch = "wasm32"))]
mod quickjs;

use raft_recording::Recording;
use serde_json::json;

#[cfg(not(target_arch = "wasm32"))]
pub use self::quickjs::QuickJs;
use super::error::ChildError;
use super::mistake::Mistake;
use super::plan::Plan;
use super::protocol::Child;
use super::run::Run;
use super::text::Text;

/// The size of the largest script.
pub const CODE_BYTES_MAX: usize = 200_000;
/// The name of the script in the sources of a recording.
pub const FILE: &str = "peer.js";

/// What a script may use up.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The most fuel that an engine holds. One unit lasts for 10,000 jumps and calls.
    pub fuel: u32,
    /// The fuel that each question adds, so that a script cannot be slow in every answer.
    pub refill: u32,
    /// The memory of all peers together.
    pub heap_bytes: usize,
}

/// The limits of both engines. They count steps and not time, so a slow machine changes no verdict.
pub const LIMITS: Limits = Limits { fuel: 200, refill: 2, heap_bytes: 64 << 20 };

/// The modules of the runtime. Each comes after those that it imports.
const MODULES: [&str; 16] = [
    include_str!("sentences.js"),
    include_str!("run.js"),
    include_str!("loops.js"),
    include_str!("explain.js"),
    include_str!("slips.js"),
    include_str!("fields.js"),
    include_str!("data.js"),
    include_str!("disk.js"),
    include_str!("reads.js"),
    include_str!("clients.js"),
    include_str!("service.js"),
    include_str!("log.js"),
    include_str!("messages.js"),
    include_str!("raft.js"),
    include_str!("answers.js"),
    include_str!("runtime.js"),
];

/// The runtime as one expression, whose value is the function `answer` of `runtime.js`. A script
/// sees none of its names.
pub fn runtime() -> String {
    let lines = MODULES.iter().flat_map(|module| module.lines());
    let lines = lines.filter(|line| !line.starts_with("import "));
    let lines: Vec<_> = lines.map(|line| line.strip_prefix("export ").unwrap_or(line)).collect();
    format!("(() => {{\"use strict\";\n{}\nreturn answer;}})()", lines.join("\n"))
}

/// A JavaScript engine that has evaluated the [`runtime`], and keeps the [`LIMITS`].
pub trait Engine {
    /// Returns `answer(line)`. If that throws, it fills up the fuel, doubles the limit of the heap,
    /// and returns `answer(null, thrown)`.
    ///
    /// # Errors
    /// The engine is broken, and must not be called again.
    fn call(&mut self, line: &str) -> Result<String, String>;
}

/// Starts a new engine.
pub(crate) type StartEngine<'a> = &'a dyn Fn() -> Result<Box<dyn Engine>, String>;

impl Child for Box<dyn Engine> {
    fn ask(&mut self, question: &str) -> Result<String, ChildError> {
        self.call(question).map_err(ChildError::Reported)
    }
}

/// A student's code without syntax errors.
#[derive(Clone, Debug)]
pub struct Script(String);

impl Script {
    /// Compiles the code, and runs none of it.
    ///
    /// # Errors
    /// It has a syntax error, or is too large.
    pub fn compile(code: &str, start: StartEngine<'_>) -> Result<Self, Box<Mistake>> {
        if code.len() > CODE_BYTES_MAX {
            let most = CODE_BYTES_MAX / 1_000;
            let text = Text::new(
                format!(
                    "The code exceeds the limit of {most} KB. A complete Raft takes about 6 KB."
                ),
                format!("代码超过了 {most} KB。完整的 Raft 大约只需要 6 KB。"),
            );
            return Err(Mistake::new("too_large", text));
        }
        let code = code.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
        prepared(start, &json!({ "do": "compile", "code": code }))?;
        Ok(Self(code))
    }

    /// The code, with `\n` at the end of each line.
    pub fn code(&self) -> &str {
        &self.0
    }

    /// Starts an engine that answers the peer protocol for one run. With `sources`, each event names
    /// the lines that did it, and answers have the student's fields and slips. Stage 0 is the last one
    /// that the script has the classes for.
    ///
    /// # Errors
    /// The engine does not start.
    pub fn peers(
        &self,
        start: StartEngine<'_>,
        stage: u8,
        sources: bool,
    ) -> Result<Box<dyn Engine>, Box<Mistake>> {
        prepared(
            start,
            &json!({ "do": "load", "code": self.0, "stage": stage, "sources": sources }),
        )
    }

    /// Adds the lines that the verdict points to.
    pub fn quote_in(&self, recording: &mut Recording) {
        recording.add_quotes("", &|file| (file == FILE).then(|| self.0.clone()));
    }
}

impl Run {
    /// Repeats a run with sources. They triple the time of a run, so only one that is shown gets
    /// them.
    ///
    /// # Errors
    /// Those of `repeat`.
    pub fn with_sources<E>(self, repeat: impl FnOnce(&Plan) -> Result<Run, E>) -> Result<Run, E> {
        let again = repeat(&self.stored.plan)?;
        // Sources use up fuel and memory, which must not change the result.
        Ok(if again.stored.digest == self.stored.digest { again } else { self })
    }
}

/// Starts an engine, and asks it the question that comes before `hello`.
fn prepared(
    start: StartEngine<'_>,
    question: &serde_json::Value,
) -> Result<Box<dyn Engine>, Box<Mistake>> {
    let broken = |reason: String| Mistake::of_engine(&reason);
    let mut engine = start().map_err(broken)?;
    let answer = engine.call(&question.to_string()).map_err(broken)?;
    Mistake::in_answer(&answer).map_or(Ok(engine), Err)
}
