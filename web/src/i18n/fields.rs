//! Texts of the panel that shows every field of the selected object.

use super::{Lang, texts};
use crate::model::selection::Selection;

texts! {
    peer_number(id: u64) { "Peer {id}" "节点 {id}" }
    entry_number(index: u64, term: u64) { "Entry {index} of term {term}" "任期 {term} 的条目 {index}" }
    key_named(key: &str) { "Key {key}" "键 {key}" }
    request_number(id: u64) { "Request {id}" "请求 {id}" }
    every_field_of(name: &str) { "Every field of {name}" "{name} 的全部字段" }
    fields_filter { "Which fields" "哪些字段" }
    fields_state { "State" "状态" }
    fields_log { "Log on disk" "磁盘上的日志" }
    fields_store { "Store on disk" "磁盘上的存储" }
    survives_crash { "Survives a crash" "崩溃后仍在" }
    lost_in_crash { "Lost in a crash" "崩溃后丢失" }
    known_of_others { "What it knows of the others" "它对其他节点的了解" }
    changed_by_last_event { "changed by the last event" "由上一个事件改变" }
    no_ready {
        "Nothing waits to be written. A Ready is there from the moment the core has decided something until the disk has it."
        "没有等待写入的内容。从核心作出决定到磁盘写完为止，这里会有一个 Ready。"
    }
    no_fields { "There is nothing to show: the peer is down, or what you selected is too old." "没有可显示的内容：节点已停机，或所选内容已太旧。" }
    why_it_happened { "Why it happened" "为什么发生" }
    ready { "Persist, then send, then apply" "先持久化，再发送，再应用" }
    raft_engine { "Log and votes" "日志与投票" }
    kv_engine { "Keys and values" "键与值" }
    event_title { "Event" "事件" }
    effects_title { "What it did" "它做了什么" }
    entry_title { "Entry" "条目" }
    holders { "Who has it" "谁拥有它" }
    key_title { "Key" "键" }
    request_title { "Request" "请求" }
    copy { "Copy" "复制" }
    more_rows(count: usize) { "{count} more are not shown" "另有 {count} 条未显示" }
    unsynced { "Not synced: a crash loses it" "未同步：崩溃会丢失" }
}

impl Lang {
    pub(crate) fn all_fields_of(self, selected: &Selection) -> String {
        let name = selected.name(self);
        let mut signs = name.chars();
        let first = signs.next().map(|first| first.to_ascii_lowercase()).into_iter();
        self.every_field_of(&first.chain(signs).collect::<String>())
    }
}

impl Selection {
    /// The name of the selected thing.
    pub(crate) fn name(&self, lang: Lang) -> String {
        match self {
            Self::Peer(id) => lang.peer_number(*id),
            Self::Flight(id) => lang.message_number(*id),
            Self::Entry { index, term } => lang.entry_number(*index, *term),
            Self::Key(key) => lang.key_named(key),
            Self::Event(number) => lang.event_number(*number),
            Self::Request(id) => lang.request_number(*id),
            Self::Link(a, b) => lang.link_title(*a, *b),
            Self::Client => lang.client().into(),
        }
    }
}
