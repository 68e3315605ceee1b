//! A repair as sentences and as a table.

use raft_model::say;
use raft_model::scenario::TextStyle;
use serde::{Deserialize, Serialize};

use super::{Hint, Method, Pair, Repair, RoundTrip};
use crate::answers::Answers;
use crate::logs::FirstIndex;
use crate::wording::{AnswerText, capital, entries, plural};

/// The round trips of one method, in the user's language.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RepairTable {
    /// The name of the method, with the number of its round trips.
    pub title: String,
    /// The headings of the columns.
    pub columns: Vec<String>,
    /// One for each `AppendEntries`.
    pub rows: Vec<Vec<String>>,
    /// What the follower deletes and copies.
    pub outcome: String,
}

impl Method {
    pub(crate) fn name(self, style: TextStyle) -> String {
        match self {
            Self::Figure2 => say!(style, "Figure 2", "图 2"),
            Self::FastBackup => say!(style, "Fast backup", "快速回退"),
            Self::Core => say!(style, "Our core", "我们的内核"),
        }
    }
}

fn span(indexes: &[usize], first: FirstIndex, style: TextStyle) -> Option<String> {
    Some(entries(first.shown(*indexes.first()?), first.shown(*indexes.last()?), style))
}

/// Logs that begin at a later index do not show the term before it.
fn known_term(term: u64, first: FirstIndex) -> String {
    if term == 0 && first.0 > 1 { "?".into() } else { term.to_string() }
}

impl RoundTrip {
    fn reply(&self, first: FirstIndex, style: TextStyle) -> String {
        let hint = match self.hint {
            _ if self.success => return say!(style, "success", "成功"),
            None => return say!(style, "rejected", "拒绝"),
            Some(Hint::Length { x_len }) => format!("XLen {}", first.shown(x_len)),
            // The term may begin before the entries that the text shows.
            Some(Hint::Term { x_term, x_index: 1 }) if first.0 > 1 => {
                format!("XTerm {x_term}, XIndex ≤ {}", first.0)
            }
            Some(Hint::Term { x_term, x_index }) => {
                format!("XTerm {x_term}, XIndex {}", first.shown(x_index))
            }
            Some(Hint::Entry { hint_index, hint_term }) => {
                let (hint_index, hint_term) =
                    (first.shown(hint_index), known_term(hint_term, first));
                say!(
                    style,
                    "may match up to index {hint_index}, term {hint_term}",
                    "最多匹配到索引 {hint_index}，任期 {hint_term}"
                )
            }
        };
        say!(style, "rejected: {hint}", "拒绝：{hint}")
    }

    /// The request and its reply, for a step of a run.
    pub(crate) fn text(&self, style: TextStyle) -> String {
        let Self { next_index, prev_log_index, prev_log_term, .. } = self;
        let reply = self.reply(FirstIndex::ONE, style);
        say!(
            style,
            "With nextIndex {next_index}, the AppendEntries has prevLogIndex {prev_log_index} and prevLogTerm {prev_log_term}. Reply: {reply}.",
            "nextIndex 为 {next_index}，因此 AppendEntries 的 prevLogIndex 为 {prev_log_index}，prevLogTerm 为 {prev_log_term}。回复：{reply}。"
        )
    }
}

impl Repair {
    /// What happens to the log of `follower`, which is a name.
    pub(crate) fn outcome(&self, follower: &str, first: FirstIndex, style: TextStyle) -> String {
        let [deleted, copied, kept] =
            [&self.deleted, &self.copied, &self.kept].map(|it| span(it, first, style));
        capital(match (deleted, copied, kept) {
            (Some(deleted), Some(copied), _) => say!(
                style,
                "{follower} deletes {deleted} and appends {copied}.",
                "{follower} 删除{deleted}，并复制{copied}。"
            ),
            (_, Some(copied), _) => say!(
                style,
                "{follower} deletes nothing and appends {copied}.",
                "{follower} 不删除任何条目，并复制{copied}。"
            ),
            (_, _, Some(kept)) => say!(
                style,
                "{follower} keeps {kept} until the leader appends a conflicting entry.",
                "{follower} 保留{kept}，直到领导者追加与之冲突的条目。"
            ),
            _ => say!(
                style,
                "{follower} already has the leader's log.",
                "{follower} 已拥有领导者的日志。"
            ),
        })
    }
}

impl Answers {
    /// The answer to the fourth question.
    pub fn repair_text(&self, pair: Option<Pair>, style: TextStyle) -> AnswerText {
        let no_answer = say!(style, "No answer", "没有答案");
        let Some(pair) = pair else {
            let reason = say!(style, "There is only one peer.", "只有一个节点。");
            return AnswerText { question: general_question(style), answer: no_answer, reason };
        };
        let [leader, follower] = [pair.leader, pair.follower].map(|it| self.named(&[it], style));
        let question =
            say!(style, "How does {leader} repair {follower}?", "{leader} 如何修复 {follower}？");
        let [Some(first), Some(fast), Some(core)] = Method::ALL.map(|it| self.repair(pair, it))
        else {
            let reason = say!(
                style,
                "No cluster can have these two logs.",
                "任何集群都不可能同时有这两份日志。"
            );
            return AnswerText { question, answer: no_answer, reason };
        };
        let [count, fast, core] = [&first, &fast, &core].map(|it| it.round_trips.len());
        let s = plural(count);
        let answer = say!(style, "In {count} round trip{s}", "需要 {count} 次往返");
        let mut reason = say!(
            style,
            "This follows Figure 2. Fast backup takes {fast}, and our core takes {core}.",
            "这是按图 2 计算的。快速回退需要 {fast} 次，我们的内核需要 {core} 次。"
        );
        if !self.winners().contains(&pair.leader) {
            let sentence = say!(
                style,
                "{leader} cannot win with only these peers.",
                "仅凭这些节点，{leader} 无法当选。"
            );
            reason = reason + say!(style, &" ", &"") + &capital(sentence);
        }
        AnswerText { question, answer, reason }
    }

    /// `None` if the two logs contradict each other.
    pub fn repair_table(
        &self,
        pair: Pair,
        method: Method,
        style: TextStyle,
    ) -> Option<RepairTable> {
        let (repair, first) = (self.repair(pair, method)?, self.input.first_index);
        let row = |trip: &RoundTrip| {
            let [next, previous] =
                [trip.next_index, trip.prev_log_index].map(|it| first.shown(it).to_string());
            let sent = match trip.entries {
                0 => say!(style, "none", "无"),
                1 => next.clone(),
                count => format!("{next}–{}", first.shown(trip.prev_log_index + count)),
            };
            vec![
                next,
                previous,
                known_term(trip.prev_log_term, first),
                sent,
                trip.reply(first, style),
            ]
        };
        let (name, count) = (method.name(style), repair.round_trips.len());
        let mut outcome = repair.outcome(&self.named(&[pair.follower], style), first, style);
        if method == Method::Core {
            let index = first.shown(self.input.logs[pair.leader].len() + 1);
            outcome += &say!(
                style,
                " Entry {index} is the leader's no-op.",
                "条目 {index} 是领导者的空条目（no-op）。"
            );
        }
        let columns =
            ["nextIndex", "prevLogIndex", "prevLogTerm", "entries", say!(style, &"reply", &"回复")];
        Some(RepairTable {
            title: say!(style, "{name}: {count}", "{name}：{count}"),
            columns: columns.map(String::from).to_vec(),
            rows: repair.round_trips.iter().map(row).collect(),
            outcome,
        })
    }
}

pub(crate) fn general_question(style: TextStyle) -> String {
    say!(style, "How does a leader repair a follower?", "领导者如何修复跟随者？")
}
