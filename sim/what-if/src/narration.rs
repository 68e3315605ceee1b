//! The sentences that tell a round. They use the peers' numbers, as the picture of a run does.

use raft_model::say;
use raft_model::scenario::TextStyle;

use super::answers::Answers;
use super::history::History;
use super::logs::{FirstIndex, Log, common_length};
use super::repair::Pair;
use super::round::{Round, gets_vote};
use super::wording::{capital, entries, numbered, plural};

impl Answers {
    /// Says which number each of the user's names has in a run, and where its logs begin.
    pub(super) fn numbers_of_names(&self, style: TextStyle) -> String {
        let named = (1..).zip(&self.input.peers).filter(|(_, peer)| !peer.name.is_empty());
        let pairs: Vec<_> =
            named.map(|(number, peer)| format!("{number}: {}", peer.name)).collect();
        let pairs = pairs.join(", ");
        let (mut text, first) = (String::new(), self.shown(1));
        if !pairs.is_empty() {
            text += &say!(style, " The peers are {pairs}.", "各节点为 {pairs}。");
        }
        if first != 1 {
            text += &say!(
                style,
                " This cluster's entry 1 is your entry {first}.",
                "此集群的条目 1 对应你的条目 {first}。"
            );
        }
        text
    }

    /// One paragraph for each leader in the history of the logs.
    pub fn history_text(&self, style: TextStyle) -> Vec<String> {
        let History::Found(rounds) = &self.history else { return Vec::new() };
        let mut logs = vec![Log::new(); self.peers().len()];
        let tell = |round: &Round| {
            let text = election(round, &logs, &[], style)
                + " "
                + &replication(round, &logs, self.input.first_index, style);
            round.apply(&mut logs);
            text
        };
        rounds.iter().map(tell).collect()
    }
}

/// The first step of a run about the user's logs. The run may need `added` peers.
pub(super) fn start(added: &[usize], style: TextStyle) -> String {
    let mut text =
        say!(style, "These are your logs. There is no leader.", "这就是你的日志。当前没有领导者。");
    if !added.is_empty() {
        let peers = numbered(added, style);
        let logs = if added.len() == 1 { "an empty log" } else { "empty logs" };
        text += &say!(
            style,
            " The election needs more voters, so we add {peers} with {logs}.",
            "选举需要更多投票者，因此我们加入日志为空的{peers}。"
        );
    }
    text
}

pub(super) fn repair_begins(pair: Pair, style: TextStyle) -> String {
    let follower = pair.follower + 1;
    say!(
        style,
        " It appends a no-op. Only peer {follower} receives its AppendEntries.",
        "它追加一个空条目（no-op）。只有发往节点 {follower} 的追加消息会到达。"
    )
}

pub(super) fn election(round: &Round, logs: &[Log], down: &[usize], style: TextStyle) -> String {
    let asked = (0..logs.len()).filter(|peer| !down.contains(peer));
    let (granting, refusing): (Vec<_>, Vec<_>) =
        asked.partition(|&peer| gets_vote(&logs[round.leader], &logs[peer]));
    let (leader, term, count, all) = (round.leader + 1, round.term, granting.len(), logs.len());
    let mut text = say!(
        style,
        "Peer {leader} wins term {term} with {count} of {all} votes.",
        "节点 {leader} 以 {all} 票中的 {count} 票赢得任期 {term}。"
    );
    if !refusing.is_empty() {
        let (peers, s) = (numbered(&refusing, style), plural(refusing.len()));
        text += &say!(
            style,
            " Its log is too far behind to get the vote{s} of {peers}.",
            "它的日志太旧，得不到{peers} 的选票。"
        );
    }
    text
}

pub(super) fn replication(
    round: &Round,
    before: &[Log],
    first: FirstIndex,
    style: TextStyle,
) -> String {
    let mut logs = before.to_vec();
    round.apply(&mut logs);
    let (leader, length) = (round.leader + 1, logs[round.leader].len());
    let mut text = if round.appended == 0 {
        say!(style, "Peer {leader} sends only old entries.", "节点 {leader} 只发送旧条目。")
    } else {
        let entries = entries(first.shown(length + 1 - round.appended), first.shown(length), style);
        say!(style, "Peer {leader} appends {entries}.", "节点 {leader} 追加{entries}。")
    };
    let changed = || (0..logs.len()).filter(|&it| it != round.leader && logs[it] != before[it]);
    for index in (1..=length).rev() {
        let peers: Vec<_> = changed().filter(|&peer| logs[peer].len() == index).collect();
        let (names, s) =
            (capital(numbered(&peers, style)), if peers.len() == 1 { "s" } else { "" });
        let (is_whole, index) = (index == length, first.shown(index));
        text += &match is_whole {
            _ if peers.is_empty() => continue,
            true => say!(style, " {names} get{s} its whole log.", "{names} 收到它的全部日志。"),
            false => say!(
                style,
                " {names} get{s} its log up to index {index}.",
                "{names} 收到它直到索引 {index} 的日志。"
            ),
        };
    }
    let loses = |&peer: &usize| common_length(&before[peer], &logs[peer]) < before[peer].len();
    let losers: Vec<_> = changed().filter(loses).collect();
    if !losers.is_empty() {
        let peers = numbered(&losers, style);
        text += &say!(style, " This overwrites entries on {peers}.", "这覆盖了{peers} 的条目。");
    } else if changed().next().is_none() && logs.len() > 1 {
        text += say!(style, &" Nothing reaches the others.", &"其他节点什么也没有收到。");
    }
    text
}
