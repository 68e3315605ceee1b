//! The simulator's notes in a recording. Recordings are English, so the translations that the editor
//! shows are kept beside them.

use raft_model::scenario::TextStyle::Chinese;
use raft_model::scenario::{Command, sentence};
use raft_recording::Action;

use super::Cluster;

/// Records a note in English and in Chinese. Braces name variables, as in `format!`.
macro_rules! note {
    ($cluster:expr, $english:literal, $chinese:literal $(,)?) => {
        $cluster.note_with_translation(&format!($english), format!($chinese))
    };
}
pub(in crate::driver) use note;

impl Cluster<'_> {
    /// Records a note that no stage has. In `text`, `n1` means the peer with id 1.
    pub(in crate::driver) fn note(&mut self, text: &str) {
        self.record(Action::note(self.with_numbers(text)));
    }

    /// A student's peers have their ids as numbers, so `chinese` stays as it is.
    pub(in crate::driver) fn note_with_translation(&mut self, text: &str, chinese: String) {
        self.history.translations.insert(self.with_numbers(text), chinese);
        self.note(text);
    }

    pub(super) fn note_fault(&mut self, command: &Command) {
        let chinese = match command {
            Command::Clock { peer, fault } => {
                format!("节点 {peer} 的时钟{}", fault.sentence(Chinese))
            }
            Command::Disk { peer, fault } => {
                format!("节点 {peer} 的磁盘{}", fault.sentence(Chinese))
            }
            Command::Link { fault, .. } => format!("部分链路：{}", fault.sentence(Chinese)),
            _ => "部分消息被延迟、丢弃或复制".into(),
        };
        self.note_with_translation(&sentence(command), chinese);
    }

    fn with_numbers(&self, text: &str) -> String {
        let renumber = |word: &str| {
            let name = word.trim_end_matches(|c: char| !c.is_alphanumeric());
            match self.ids().find(|id| name == format!("n{id}")) {
                Some(id) => format!("peer {}{}", self.number(id), &word[name.len()..]),
                None => word.into(),
            }
        };
        let mut text: String =
            text.split_inclusive(|c: char| !c.is_alphanumeric()).map(renumber).collect();
        if let Some(first) = text.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        text
    }
}
