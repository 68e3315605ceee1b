//! The ways in which a child ends a run without breaking a rule of Raft.
//!
//! | the program | result |
//! | --- | --- |
//! | loops or hangs | a lab's run ends with the file and the line |
//! | hangs under `--exec` | it is interrupted after `--timeout`, and its stack is shown |
//! | panics or exits | the run ends with its message, and is made smaller like any other failure |
//! | floods | the run ends at 50,000 messages in flight or 48 MiB of answers |
//! | prints | nothing happens; its last lines are shown if it dies |
//! | answers nonsense | the question, the answer and the reason are shown |

use std::time::Duration;

/// The reason why a run cannot go on.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ChildError {
    #[error("cannot start the program: {0}")]
    Start(String),
    #[error("the program exited ({status}) before replying to {question}{prints}")]
    Died { status: String, question: String, prints: String },
    #[error(
        "the program did not reply to {question} within {timeout:?}. Is it stuck in a loop or \
         blocked? Does it flush each reply and start it with {{\"answer\":?{prints}"
    )]
    Silent { timeout: Duration, question: String, prints: String },
    #[error("invalid reply from the program: {reason}\n  request: {question}\n  reply:   {answer}")]
    Protocol { reason: String, question: String, answer: String },
    #[error("the program flooded the simulator: {0}")]
    Flood(String),
    #[error("the program cannot continue: {0}")]
    Reported(String),
    #[error("peer {peer} stopped unexpectedly: {error}")]
    Panic { peer: u64, error: String },
    #[error("the run diverges from the stored replies at request {0}")]
    NotStored(u64),
    #[error("invalid run: {0}")]
    Plan(String),
    #[error("interrupted")]
    Interrupted,
    /// A healthy cluster has not carried out a transfer or a change of members as it should.
    #[error("{0}")]
    Ignored(String),
}

/// Truncates a line that is too long for an error message.
pub(super) fn shortened(line: &str) -> String {
    const SHOWN_CHARS: usize = 300;
    match line.char_indices().nth(SHOWN_CHARS) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.into(),
    }
}
