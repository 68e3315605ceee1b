//! Reduces a line to the few words that matter, whatever names its author has chosen.

use super::tokens::{Token, TokenKind};

/// What a word or a number of a line stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sense {
    Number,
    /// `true` or `false`.
    Flag,
    Peer,
    Leader,
    Candidate,
    Follower,
    /// A client, the service above Raft, or the tester with its errors.
    Service,
    Term,
    Index,
    Command,
    /// Marks a value of an earlier time or of another peer.
    Foreign,
    Is,
    Become,
    Update,
    Win,
    StepDown,
    To,
    From,
    For,
    By,
    Send,
    Receive,
    Request,
    Reply,
    Vote,
    RequestVote,
    Grant,
    Reject,
    Append,
    Heartbeat,
    Snapshot,
    Commit,
    Apply,
    Begin,
    Election,
    Timeout,
    Restart,
    Crash,
    /// Marks a line about something that does not happen, or not yet.
    Not,
    /// A word that does not separate its neighbours.
    Filler,
    Other,
}

use Sense::*;

/// The words of each sense, in lower case. A star stands for any ending. The first match counts.
const VOCABULARY: [(Sense, &str); 40] = [
    (
        Other,
        "votedfor votefor isleader lastapplied applier applych committer commiter leadercommit",
    ),
    (
        Filler,
        "a an the new now current cur curr my its own has have been back again all rpc msg \
        message successfully 新 了 的 为",
    ),
    (
        Not,
        "not no never cannot fail* already longer ignor* discard* drop* try tries trying wait* \
        if should want* will check* reset* paus* stop* skip* prevote 不 未 没 无 失败 已 重置 重设 取消 准备",
    ),
    (Flag, "true false"),
    (Peer, "s server node peer raft rf me id n p r srv svr replica machine instance 节点 服务器"),
    (Leader, "leader 领导者 领导"),
    (Candidate, "candidate 候选人 候选者"),
    (Follower, "follower 跟随者 追随者"),
    (Service, "client clerk kv kvserver group gid shard* error 客户端"),
    (Term, "term t 任期"),
    (Index, "index idx entry entries log logs 索引 日志"),
    (Command, "command cmd 命令"),
    (
        Foreign,
        "last prev previous old stale outdated his their included conflict* x next match \
        higher larger greater lower smaller 旧",
    ),
    (Is, "is am i'm as 是"),
    (Become, "becom* became convert* turn* transit* switch* 成为 变为 变成 转为 转化为 转变为"),
    (Update, "chang* updat* advanc* transfer* set sets 更新"),
    (Win, "win wins won elected leads 当选"),
    (StepDown, "stepdown down 退位"),
    (To, "to into -> => → 向 给"),
    (From, "from <- ← 来自"),
    (For, "for"),
    (By, "by"),
    (Send, "send* sent broadcast* 发送 广播"),
    (Receive, "receiv* reciev* recv* rcv* got get gets handl* process* 收到 接收"),
    (RequestVote, "rv ask asks asked asking 拉票"),
    (Request, "request* req args arg 请求"),
    (
        Reply,
        "reply replies replied replying respon* resp rsp res result* ack acks acked acknowledg* \
        answer* 回复 响应 应答 回应 结果",
    ),
    (Vote, "vote votes voted voting 投票 选票"),
    (Grant, "grant* give gives gave giving accept* success 同意"),
    (Reject, "reject* refus* deny* denie* declin* 拒绝"),
    (Append, "append* ae"),
    (Heartbeat, "heartbeat* heart hb 心跳"),
    (Snapshot, "snap* 快照"),
    (Commit, "commit* 提交"),
    (Apply, "apply applies applied applying 应用"),
    (Begin, "start starts started starting begin* began attempt* kick* initiat* launch* 发起 开始"),
    (Election, "election elections campaign* 选举"),
    (Timeout, "timeout* timed times expire* 超时"),
    (
        Restart,
        "restart* reboot* recover* restor* readpersist make made boot* startup init \
        initialized created 重启 启动",
    ),
    (Crash, "crash* kill killed 崩溃"),
];

/// A sense, with the position of its token.
#[derive(Clone, Copy, Debug)]
pub(super) struct Word {
    pub(super) sense: Sense,
    pub(super) token: usize,
}

/// The words of [`VOCABULARY`], one by one.
pub(super) struct Vocabulary(Vec<(Sense, &'static str)>);

impl Vocabulary {
    pub(super) fn new() -> Self {
        let each =
            |&(sense, all): &(Sense, &'static str)| all.split(' ').map(move |it| (sense, it));
        Self(VOCABULARY.iter().flat_map(each).collect())
    }

    pub(super) fn words(&self, tokens: &[Token<'_>]) -> Vec<Word> {
        let mut words: Vec<Word> = Vec::new();
        for (token, Token { kind, text }) in tokens.iter().enumerate() {
            let senses = match kind {
                TokenKind::Number if text.starts_with('-') => vec![Other],
                TokenKind::Number => vec![Number],
                TokenKind::Word if text.is_ascii() => self.senses_of_name(text),
                TokenKind::Word => self.senses_of_chinese(text),
                TokenKind::Mark if text.len() > 1 => self.sense(text).into_iter().collect(),
                _ => Vec::new(),
            };
            for sense in senses.into_iter().filter(|sense| *sense != Filler) {
                match (words.last_mut(), sense) {
                    (Some(last), _) if let Some(both) = joined(last.sense, sense) => {
                        *last = Word { sense: both, token };
                    }
                    _ => words.push(Word { sense, token }),
                }
            }
        }
        words
    }

    fn sense(&self, word: &str) -> Option<Sense> {
        let fits =
            |known: &str| known.strip_suffix('*').map_or(known == word, |it| word.starts_with(it));
        self.0.iter().find(|(_, known)| fits(known)).map(|(sense, _)| *sense)
    }

    /// The senses of the words in a name such as `sendRequestVote`.
    fn senses_of_name(&self, name: &str) -> Vec<Sense> {
        let whole = name.to_ascii_lowercase();
        if whole.ends_with("n't") {
            return vec![Not];
        }
        if let Some((sense, _)) = self.0.iter().find(|(_, known)| *known == whole) {
            return vec![*sense];
        }
        let (mut spaced, mut previous) = (String::new(), ' ');
        for letter in name.trim_end_matches("'s").chars() {
            if letter.is_ascii_uppercase() && previous.is_ascii_lowercase() {
                spaced.push(' ');
            }
            spaced.push(letter.to_ascii_lowercase());
            previous = letter;
        }
        let words = spaced.split([' ', '_', '\'']);
        // Capitals do not divide `AEReply` or `appendentriesresp`.
        let words = words.flat_map(|word| {
            let call = ["reply", "response", "resp"].iter().find_map(|end| word.strip_suffix(end));
            <[&str; 2]>::from(word.split_at(call.map_or(0, str::len)))
        });
        let sense = |word| match word {
            "requestvote" => RequestVote,
            _ => self.sense(word).unwrap_or(Other),
        };
        words.filter(|word| !word.is_empty()).map(sense).collect()
    }

    /// Chinese has no blanks, so this takes the longest known word at each place.
    fn senses_of_chinese(&self, mut text: &str) -> Vec<Sense> {
        let mut senses = Vec::new();
        while let Some(first) = text.chars().next() {
            let known = self.0.iter().filter(|(_, word)| text.starts_with(word));
            let longest = known.max_by_key(|(_, word)| word.len());
            senses.extend(longest.map(|(sense, _)| *sense));
            text = &text[longest.map_or(first.len_utf8(), |(_, word)| word.len())..];
        }
        senses
    }
}

/// The sense of two words that mean one thing.
fn joined(first: Sense, second: Sense) -> Option<Sense> {
    Some(match (first, second) {
        (Request, Vote) | (Vote, Request) => RequestVote,
        (Append | Commit, Index) | (Peer | Leader | Candidate, Peer) | (Index, Index) => first,
        (Vote, Grant) => Grant,
        _ => return None,
    })
}
