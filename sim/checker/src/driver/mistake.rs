//! An error in a student's JavaScript that is no broken rule of Raft, such as an endless loop.
//!
//! `javascript/sentences.js` words those that the script's runtime notices. The others are here.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::error::{ChildError, shortened};
use super::run::{Defect, Run};
use super::text::Text;

/// Why a script cannot go on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mistake {
    /// One word for programs and tests, such as `syntax`.
    pub kind: String,
    /// What is wrong. It may contain any text of the script.
    pub text: Text,
    /// The line of the script, from 1.
    pub line: Option<u32>,
    /// The column in that line, from 1.
    pub column: Option<u32>,
    /// The peer that ran.
    pub peer: Option<u64>,
    /// The virtual time.
    pub at_us: Option<u64>,
}

impl Mistake {
    pub(super) fn new(kind: &str, text: Text) -> Box<Self> {
        Box::new(Self {
            kind: kind.into(),
            text,
            line: None,
            column: None,
            peer: None,
            at_us: None,
        })
    }

    /// The mistake that an answer of the runtime reports.
    pub(super) fn in_answer(answer: &str) -> Option<Box<Self>> {
        #[derive(Deserialize)]
        struct WithMistake {
            mistake: Box<Mistake>,
        }
        serde_json::from_str(answer).ok().map(|WithMistake { mistake }| mistake)
    }

    /// The mistake that has ended a run of a script.
    pub fn in_run(run: &Run) -> Option<Box<Self>> {
        let Some(Defect::Child(error)) = &run.defect else { return None };
        let reported = run.stored.exchanges.last().and_then(|last| Self::in_answer(&last.answer));
        let mut mistake = reported.unwrap_or_else(|| Self::of_error(error));
        mistake.at_us.get_or_insert(run.recording.end_us());
        // The analysis of a stall says why there is a flood.
        (mistake.kind != "flood" || run.recording.stall().is_none()).then_some(mistake)
    }

    /// The slips of JavaScript that the runtime has noticed in a run with sources. They end no run.
    pub fn slips_in(run: &Run) -> Vec<Self> {
        #[derive(Deserialize)]
        struct WithSlips {
            slips: Vec<Mistake>,
        }
        let answers =
            run.stored.exchanges.iter().rev().filter(|it| it.answer.contains("\"slips\":"));
        let mut read = answers.filter_map(|it| serde_json::from_str(&it.answer).ok());
        read.next().map_or_else(Vec::new, |WithSlips { slips }| slips)
    }

    pub(super) fn of_error(error: &ChildError) -> Box<Self> {
        match error {
            ChildError::Flood(_) => Self::new(
                "flood",
                Text::new(
                    "Your peers produce far more messages, state changes or output than Raft needs. Does every reply immediately trigger a new request, even when nothing has changed?",
                    "你的节点发送、修改或打印的内容远远超过 Raft 的需要。是否每个回复都会立刻引发新的请求，即使什么都没有改变？",
                ),
            ),
            ChildError::Silent { .. } => Self::new(
                "stuck",
                Text::new(
                    "Your code ran for several seconds without returning and was stopped. Look for a loop around a slow call, such as sorting or copying a huge array.",
                    "你的代码连续数秒没有返回，已被终止。请查找包含耗时调用的循环，例如对巨大的数组排序或复制。",
                ),
            ),
            ChildError::Plan(reason) => Self::bad_job(reason),
            ChildError::Reported(reason) | ChildError::Protocol { reason, .. } => {
                Self::of_engine(reason)
            }
            other => Self::of_engine(&other.to_string()),
        }
    }

    pub(super) fn of_engine(reason: &str) -> Box<Self> {
        let reason = shortened(reason);
        let text = Text::new(
            format!(
                "The JavaScript engine aborted ({reason}). Does your code nest data very deeply or modify a built-in object?"
            ),
            format!(
                "JavaScript 引擎已停止（{reason}）。你的代码是否把数据嵌套得过深，或者修改了内置对象？"
            ),
        );
        Self::new("engine", text)
    }

    pub(super) fn bad_job(reason: &str) -> Box<Self> {
        let reason = shortened(reason);
        let text =
            Text::new(format!("Invalid run: {reason}."), format!("无法进行这次运行：{reason}。"));
        Self::new("bad_job", text)
    }
}

/// Writes the English sentences, after the peer and the time.
impl fmt::Display for Mistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((peer, at_us)) = self.peer.zip(self.at_us) {
            write!(f, "peer {peer} at {} ms: ", at_us / 1_000)?;
        }
        f.write_str(&self.text.en)
    }
}
