//! The answers and their reasons as sentences, for the terminal and for the page.

use raft_model::say;
use raft_model::scenario::TextStyle;
use serde::{Deserialize, Serialize};

use super::answers::Answers;
use super::conflict::{Cell, Conflict};
use super::history::History;
use super::logs::last_term;
use super::round::{gets_vote, ranking, votes};

/// One answer in words.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerText {
    /// What was asked.
    pub question: String,
    /// A few words.
    pub answer: String,
    /// Whole sentences.
    pub reason: String,
}

/// What all answers assume.
pub fn assumptions(style: TextStyle) -> &'static str {
    say!(
        style,
        &"Assumes no other peers, no current leader and no messages in flight.",
        &"假设这就是全部节点，当前没有领导者，也没有在途消息。"
    )
}

pub(super) fn listed(items: &[String], style: TextStyle) -> String {
    match items {
        [rest @ .., last] if !rest.is_empty() => {
            let rest = rest.join(say!(style, &", ", &"、"));
            say!(style, "{rest} and {last}", "{rest} 和 {last}")
        }
        _ => items.concat(),
    }
}

/// "peer 1" or "peers 1 and 2".
pub(super) fn numbered(peers: &[usize], style: TextStyle) -> String {
    let numbers: Vec<_> = peers.iter().map(|peer| (peer + 1).to_string()).collect();
    let (numbers, s) = (listed(&numbers, style), plural(peers.len()));
    say!(style, "peer{s} {numbers}", "节点 {numbers}")
}

pub(super) fn entries(first: i128, last: i128, style: TextStyle) -> String {
    match last - first {
        0 => say!(style, "entry {first}", "条目 {first}"),
        1 => say!(style, "entries {first} and {last}", "条目 {first} 和 {last}"),
        _ => say!(style, "entries {first} to {last}", "条目 {first} 到 {last}"),
    }
}

pub(super) fn plural(count: usize) -> &'static str {
    if count == 1 { "" } else { "s" }
}

/// Capitalises our own words, but not the name of a peer.
pub(super) fn capital(mut text: String) -> String {
    if text.starts_with("peer") || text.starts_with("entr") {
        text[..1].make_ascii_uppercase();
    }
    text
}

pub(super) fn yes_or_no(is_yes: bool, style: TextStyle) -> String {
    if is_yes { say!(style, "Yes", "是") } else { say!(style, "No", "否") }
}

impl Answers {
    /// The answers to the first three questions.
    pub fn texts(&self, style: TextStyle) -> [AnswerText; 3] {
        [self.occurrence_text(style), self.election_text(style), self.safety_text(style)]
    }

    /// The user's names for `peers` if each peer has its own, and otherwise their numbers.
    pub(super) fn named(&self, peers: &[usize], style: TextStyle) -> String {
        let name = |peer: usize| &self.input.peers[peer].name;
        let is_clear = |peer| {
            name(peer).contains(char::is_alphabetic) && (0..peer).all(|it| name(it) != name(peer))
        };
        if !self.peers().all(is_clear) {
            return numbered(peers, style);
        }
        listed(&peers.iter().map(|&peer| name(peer).clone()).collect::<Vec<_>>(), style)
    }

    fn occurrence_text(&self, style: TextStyle) -> AnswerText {
        let (answer, reason) = match &self.history {
            History::Found(rounds) => {
                let (count, s) = (rounds.len(), plural(rounds.len()));
                let mut reason = match self.input.first_index.0 {
                    0 | 1 => say!(
                        style,
                        "It takes {count} election{s}, starting from empty logs.",
                        "从空日志开始，需要 {count} 次选举。"
                    ),
                    first => say!(
                        style,
                        "It takes {count} election{s}, starting from equal logs that end just before index {first}.",
                        "从索引 {first} 之前的条目都相同的日志开始，需要 {count} 次选举。"
                    ),
                };
                if let Some(round) = rounds.iter().find(|round| round.appended == 0) {
                    let term = round.term;
                    reason += &say!(
                        style,
                        " The leader of term {term} replicates old entries and leaves none of its \
                         own.",
                        "任期 {term} 的领导者只复制旧条目，没有留下自己的条目。"
                    );
                }
                (say!(style, "Yes", "可能"), reason)
            }
            History::Impossible(conflict) => self.conflict_text(conflict, style),
            History::Undecided => (
                say!(style, "Undecided", "无法判定"),
                say!(
                    style,
                    "Any history would require a leader elected with an entry that has since been lost. The search does not cover such histories.",
                    "任何历史都需要某个领导者凭借如今已消失的条目当选，而搜索不会尝试这类历史。"
                ),
            ),
        };
        AnswerText {
            question: say!(style, "Can this occur?", "这可能出现吗？"), answer, reason
        }
    }

    fn conflict_text(&self, conflict: &Conflict, style: TextStyle) -> (String, String) {
        let term_of = |cell| last_term(self.prefix(cell));
        let (answer, reason) = match *conflict {
            Conflict::FallingTerm((peer, index)) => {
                let (term, before) = (term_of((peer, index)), term_of((peer, index - 1)));
                let (peer, index) = (self.named(&[peer], style), self.shown(index));
                (
                    say!(style, "No: terms never decrease (§5.1)", "不可能：任期不会减小（§5.1）"),
                    say!(
                        style,
                        "Entry {index} on {peer} has term {term}, but a peer with an entry from term {before} can no longer be leader in term {term}.",
                        "{peer} 的条目 {index} 属于任期 {term}。但拥有任期 {before} 条目的节点不可能再领导任期 {term}。"
                    ),
                )
            }
            Conflict::LogMatching { peers, shared, differing } => {
                let (term, peers) = (term_of((peers[0], shared)), self.named(&peers, style));
                let (shared, differing) = (self.shown(shared), self.shown(differing));
                (
                    say!(style, "No: Log Matching (§5.3)", "不可能：日志匹配（§5.3）"),
                    say!(
                        style,
                        "{peers} share entry {shared} from term {term}, so all earlier entries must match. They differ at {differing}.",
                        "{peers} 都有任期 {term} 的条目 {shared}，因此之前的条目必须一致，但它们在索引 {differing} 处不同。"
                    ),
                )
            }
            Conflict::TwoLeaders([(a, one), (b, other)]) => {
                let (term, a, b) =
                    (term_of((a, one)), self.named(&[a], style), self.named(&[b], style));
                let (one, other) = (self.shown(one), self.shown(other));
                (
                    say!(style, "No: Election Safety (§5.2)", "不可能：选举安全（§5.2）"),
                    say!(
                        style,
                        "Term {term} begins at index {one} on {a}, but at {other} on {b}. That would require two leaders in one term.",
                        "任期 {term} 在 {a} 上始于索引 {one}，在 {b} 上却始于索引 {other}。这需要同一任期有两个领导者。"
                    ),
                )
            }
            Conflict::NoMajority { first, ref newer } => {
                let (term, index, count, all) =
                    (term_of(first), self.shown(first.1), newer.len(), self.peers().len());
                let peers: Vec<_> = newer.iter().map(|(peer, _)| *peer).collect();
                let peers = self.named(&peers, style);
                let reason = say!(
                    style,
                    "No peer could have won term {term}: its leader's log ended before index {index}, and by then {count} of {all} peers had a more up-to-date log (§5.4.1): {peers}.",
                    "无人能赢得任期 {term}：该领导者的日志止于索引 {index} 之前，而当时 {all} 个节点中有 {count} 个的日志比它新（§5.4.1）：{peers}。"
                );
                let answer = match self.peers_needed() {
                    Some(needed) => say!(
                        style,
                        "Not with {all} peers, but with {needed}",
                        "{all} 个节点不可能，{needed} 个可能"
                    ),
                    None => say!(style, "Not with {all} peers", "{all} 个节点不可能"),
                };
                (answer, reason)
            }
        };
        (answer, capital(reason))
    }

    fn election_text(&self, style: TextStyle) -> AnswerText {
        let (winners, needed, all) = (self.winners(), self.majority(), self.peers().len());
        let (answer, reason) = match self.can_occur() {
            _ if winners.is_empty() => (
                say!(style, "Nobody", "没有节点"),
                say!(
                    style,
                    "A winner needs {needed} of {all} votes, and too many peers are down.",
                    "当选需要 {all} 票中的 {needed} 票，而宕机的节点太多。"
                ),
            ),
            Some(false) => (
                self.named(&winners, style),
                say!(style, "Based only on the election restriction.", "仅按投票规则判断。"),
            ),
            _ => (
                self.named(&winners, style),
                say!(
                    style,
                    "A winner needs {needed} of {all} votes, from peers whose logs are not more up-to-date (§5.4.1).",
                    "当选需要 {all} 票中的 {needed} 票，投票者的日志不能比它新（§5.4.1）。"
                ),
            ),
        };
        let question = say!(style, "Who can win an election?", "谁能赢得选举？");
        AnswerText { question, answer: capital(answer), reason }
    }

    pub(super) fn candidate_reason(&self, peer: usize, style: TextStyle) -> String {
        let (logs, name) = (&self.input.logs, self.named(&[peer], style));
        let (count, needed, all) = (self.voters_for(peer).len(), self.majority(), logs.len());
        capital(match all - votes(&logs[peer], logs) {
            _ if self.is_down(peer) => say!(style, "{name} is down.", "{name} 已宕机。"),
            _ if count < needed => say!(
                style,
                "{name} gets {count} of {all} votes, and needs {needed}.",
                "{name} 得到 {all} 票中的 {count} 票，但需要 {needed} 票。"
            ),
            0 => say!(
                style,
                "{name} gets {count} of {all} votes.",
                "{name} 得到 {all} 票中的 {count} 票。"
            ),
            newer => {
                let are = if newer == 1 { "log is" } else { "logs are" };
                say!(
                    style,
                    "{name} gets {count} of {all} votes, although {newer} {are} more up-to-date than its own.",
                    "{name} 得到 {all} 票中的 {count} 票，尽管有 {newer} 份日志比它的新。"
                )
            }
        })
    }

    /// Why `voter` grants or refuses its vote.
    pub(super) fn vote_reason(&self, candidate: usize, voter: usize, style: TextStyle) -> String {
        let (asking, log) = (&self.input.logs[candidate], &self.input.logs[voter]);
        let (theirs, own) = (last_term(asking), last_term(log));
        match (gets_vote(asking, log), gets_vote(log, asking)) {
            _ if self.is_down(voter) => say!(style, "down", "已宕机"),
            _ if self.is_down(candidate) => say!(style, "is not asked", "未收到请求"),
            _ if voter == candidate => say!(style, "its own vote", "投给自己"),
            _ if log.is_empty() => say!(style, "empty log", "日志为空"),
            (true, true) => say!(style, "same last term and length", "最后任期和长度都相同"),
            (true, _) if own == theirs => {
                say!(style, "same last term, shorter log", "最后任期相同，日志更短")
            }
            (false, _) if own == theirs => {
                say!(style, "same last term, longer log", "最后任期相同，日志更长")
            }
            (true, _) => say!(style, "last term {own} < {theirs}", "最后任期 {own} < {theirs}"),
            (false, _) => say!(style, "last term {own} > {theirs}", "最后任期 {own} > {theirs}"),
        }
    }

    fn safety_text(&self, style: TextStyle) -> AnswerText {
        let question = say!(style, "Which entries are safe?", "哪些条目是安全的？");
        let Some(safe) = self.safe() else {
            let reason = match self.history {
                History::Impossible(Conflict::NoMajority { .. }) => say!(
                    style,
                    "If these logs are part of a larger cluster, it depends on the other logs.",
                    "如果这些日志只是更大集群的一部分，答案取决于其他日志。"
                ),
                _ => say!(
                    style,
                    "Raft makes no guarantees about logs that cannot occur.",
                    "对于不可能出现的日志，Raft 不作任何保证。"
                ),
            };
            return AnswerText {
                question, answer: say!(style, "No answer", "没有答案"), reason
            };
        };
        let logs = &self.input.logs;
        let (answer, mut reason) = match logs.iter().position(|log| log.starts_with(safe)) {
            Some(peer) if !safe.is_empty() => {
                let (entries, peer) = (
                    entries(self.shown(1), self.shown(safe.len()), style),
                    self.named(&[peer], style),
                );
                (say!(style, "{entries} of {peer}", "{peer} 的{entries}"), safe_reason(style))
            }
            _ => (
                say!(style, "None", "没有"),
                say!(
                    style,
                    "No entry is guaranteed to be in every future leader's log.",
                    "没有哪个条目一定会出现在未来每个领导者的日志中。"
                ),
            ),
        };
        let (best, next) = (ranking(logs)[0], safe.len() + 1);
        if next <= logs[best].len() && self.loss((best, next)).is_none() {
            let next = self.shown(next);
            reason += &say!(style, " Entry {next} is undecided.", "条目 {next} 无法判定。");
        }
        AnswerText { question, answer: capital(answer), reason }
    }

    /// Says whether one entry of logs that may occur is safe.
    pub(super) fn entry_text(&self, entry: Cell, style: TextStyle) -> AnswerText {
        let (index, term) = (self.shown(entry.1), last_term(self.prefix(entry)));
        let question = say!(
            style,
            "Is entry {index} from term {term} safe?",
            "任期 {term} 的条目 {index} 安全吗？"
        );
        if self.is_safe(entry) {
            return AnswerText {
                question,
                answer: say!(style, "Yes", "安全"),
                reason: safe_reason(style),
            };
        }
        let rounds = self.loss(entry).unwrap_or_default();
        let Some((last, earlier)) = rounds.split_last() else {
            let reason = say!(
                style,
                "The search found no way to lose it, but no proof that it is safe.",
                "搜索既没有找到会丢失它的选举，也没有找到证明。"
            );
            return AnswerText {
                question, answer: say!(style, "Undecided", "无法判定"), reason
            };
        };
        let winner = self.named(&[last.leader], style);
        let reason = match earlier.first() {
            Some(first) => {
                let first = self.named(&[first.leader], style);
                say!(
                    style,
                    "Log repair, first by {first}, can truncate other logs. Then {winner} can win and overwrite it.",
                    "从 {first} 开始的日志修复可能截短其他日志，之后 {winner} 就能当选并覆盖它。"
                )
            }
            None if self.winners().contains(&last.leader) => {
                let voters = self.named(&self.voters_for(last.leader), style);
                say!(
                    style,
                    "{winner} can win with votes from {voters}, and overwrite it (§5.4).",
                    "{winner} 可以凭 {voters} 的选票当选并覆盖它（§5.4）。"
                )
            }
            None => say!(
                style,
                "Once all peers are up, {winner} can win and overwrite it.",
                "所有节点恢复后，{winner} 可以当选并覆盖它。"
            ),
        };
        let answer = match self.is_on_majority(entry) {
            true => say!(style, "No, although a majority has it", "不安全，尽管多数节点都有它"),
            false => say!(style, "No", "不安全"),
        };
        AnswerText { question, answer, reason: capital(reason) }
    }
}

fn safe_reason(style: TextStyle) -> String {
    say!(
        style,
        "An entry is safe if every future leader will have it. It may not be committed yet.",
        "安全是指未来每个领导者的日志中都有它，但不表示已有领导者提交了它。"
    )
}
