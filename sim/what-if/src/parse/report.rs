//! What the reader tells the user: how it read a text, what it skipped, or why it refuses it.

use raft_model::say;
use raft_model::scenario::TextStyle;
use serde::Serialize;

use super::name::NAME_CHARS_MAX;
use crate::logs::{ENTRIES_MAX, PEERS_MAX, TERM_MAX};

/// The longest text of logs.
pub const TEXT_BYTES_MAX: usize = 8_192;
/// The reader compares each line with each other one.
pub(super) const LINES_MAX: usize = 200;
/// A note quotes so many characters.
const QUOTED_CHARS_MAX: usize = 60;

/// Why a text is not a list of logs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// Counted from 1. It is 0 if the problem is with the whole text.
    pub(crate) line: usize,
    pub(crate) problem: Problem,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Problem {
    NoLogs,
    LongText,
    ManyPeers,
    ManyEntries,
    Groups,
    Hole,
    NoTerm(String),
    TwoReadings,
    NameOrTerm,
    RepeatedName(String),
    TextBetween,
    Columns,
    Headings,
    SeveralPeers,
    /// This word for a peer that is down is part of a name or an entry.
    MisplacedDown(&'static str),
    /// An entry of this line, and the one with its index and term in an earlier log.
    Commands([String; 2]),
}

/// How an ambiguous text was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reading {
    /// Each digit of this number is a term.
    Digits(String),
    /// The line with this number has indexes.
    Indexes(usize),
    /// Each log begins with a dummy entry of term 0.
    DummyEntry,
    /// This entry has this term. The rest of it is an index or a command.
    TermOf(String, u64),
    /// The first column numbers the peers.
    FirstColumn,
    /// The line with this number names a peer for each column.
    Columns(usize),
}

/// Text that is no part of a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Skipped {
    /// Counted from 1.
    pub line: usize,
    /// The whole line, or a remark in it.
    pub text: String,
}

impl Problem {
    pub(super) fn at(self, line: usize) -> ParseError {
        ParseError { line, problem: self }
    }

    pub(super) fn no_term(word: &str) -> Self {
        Self::NoTerm(word.chars().take(NAME_CHARS_MAX).collect())
    }
}

impl Skipped {
    /// The place and the text, as a sentence.
    pub(crate) fn text(&self, style: TextStyle) -> String {
        let (line, text) = (self.line, quoted(&self.text));
        say!(style, "Skipped on line {line}: “{text}”", "第 {line} 行已跳过：“{text}”")
    }
}

fn quoted(text: &str) -> String {
    match text.char_indices().nth(QUOTED_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.into(),
    }
}

impl ParseError {
    /// The place and the problem, as a sentence.
    pub fn text(&self, style: TextStyle) -> String {
        let (line, problem) = (self.line, self.problem.text(style));
        if line == 0 {
            problem
        } else {
            say!(style, "Line {line}: {problem}", "第 {line} 行：{problem}")
        }
    }
}

impl Problem {
    fn limit(&self, style: TextStyle) -> String {
        match self {
            Self::LongText => say!(
                style,
                "The text exceeds the limit of {TEXT_BYTES_MAX} bytes or {LINES_MAX} lines.",
                "文本超过了 {TEXT_BYTES_MAX} 字节或 {LINES_MAX} 行。"
            ),
            Self::ManyPeers => say!(
                style,
                "at most {PEERS_MAX} peers are supported.",
                "最多只能有 {PEERS_MAX} 个节点。"
            ),
            _ => say!(
                style,
                "a log may have at most {ENTRIES_MAX} entries.",
                "每份日志最多 {ENTRIES_MAX} 个条目。"
            ),
        }
    }

    fn text(&self, style: TextStyle) -> String {
        match self {
            Self::NoLogs => say!(
                style,
                "No logs found. Write one line per peer, such as 1 1 2.",
                "还没有日志。每个节点写一行，例如 1 1 2。"
            ),
            Self::LongText | Self::ManyPeers | Self::ManyEntries => self.limit(style),
            Self::TwoReadings => say!(
                style,
                "cannot tell whether this is a peer's log. If so, number the peers, as in S3: 1 1 2, with - for an empty log. If not, start the line with #.",
                "无法判断此行是不是节点的日志。如果是，请给所有节点编号，例如 S3: 1 1 2，空日志写 -；如果不是，请在行首加 #。"
            ),
            Self::NameOrTerm => say!(
                style,
                "the first number may be a term or the peer's name. Write a name and a colon before each log, as in S1: 1 1 2.",
                "第一个数字可能是任期，也可能是节点的名称。请在每份日志前写上名称和冒号，例如 S1: 1 1 2。"
            ),
            Self::RepeatedName(name) => say!(
                style,
                "“{name}” already has a log. Provide one log per peer, all from the same cluster \
                 at the same point in time, or start this line with #.",
                "“{name}”已经有一份日志。请只保留一个集群在同一时刻的日志，或在此行行首加 #。"
            ),
            Self::Headings => say!(
                style,
                "some of these columns may not hold log entries. Keep only the name and the terms, as in S1,1,1,2. If they all do, start this line with #.",
                "其中有些列可能不是日志条目。请只保留名称和任期，例如 S1,1,1,2；如果各列都是条目，请在此行行首加 #。"
            ),
            Self::SeveralPeers => say!(
                style,
                "this line may name several peers. Write one line for each, as in S1: 1 1 2.",
                "此行可能包含多个节点。请为每个节点单独写一行，例如 S1: 1 1 2。"
            ),
            Self::MisplacedDown(mark) => say!(
                style,
                "cannot tell whether “{mark}” means that this peer is down. If so, end the line with a space and that word, as in S3: 1 1 2 {mark}. If not, remove it.",
                "无法判断“{mark}”是否表示该节点已宕机。如果是，请把它写在行尾并用空格隔开，例如 S3: 1 1 2 {mark}；如果不是，请删掉它。"
            ),
            Self::TextBetween => say!(
                style,
                "text between logs suggests two separate examples. Keep one, or remove this line.",
                "这段文字位于日志之间，它们可能是两个例子。请只保留一个，或删除此行。"
            ),
            Self::Columns => say!(
                style,
                "the peers appear to be in columns. Separate them with commas, or write one line per peer, as in S1: 1 1 2.",
                "节点似乎按列排列。请用逗号分隔各列，或每个节点写一行，例如 S1: 1 1 2。"
            ),
            Self::Groups => say!(
                style,
                "cannot tell which numbers are terms. Write one log per line, with only its terms, as in S1: 1 1 2.",
                "无法判断哪些数字是任期。每行只写一份日志，并且只写任期，例如 S1: 1 1 2。"
            ),
            Self::Hole => say!(
                style,
                "a log cannot have a gap, because a follower accepts an entry only if it has the preceding one (§5.3). Write every term from the first index on, as in S1: 1 1 2.",
                "日志不能有空洞，因为跟随者只有拥有前一个条目时才接受新条目（§5.3）。请从第一个索引起写出每个任期，例如 S1: 1 1 2。"
            ),
            Self::NoTerm(word) => say!(
                style,
                "“{word}” is not a term. Write a number from 1 to {TERM_MAX} for each entry, as in S1: 1 1 2 # remark.",
                "“{word}”不是任期。每个条目请写一个 1 到 {TERM_MAX} 的数字，例如 S1: 1 1 2 # 备注。"
            ),
            Self::Commands([own, theirs]) => say!(
                style,
                "“{own:.60}” and “{theirs:.60}” have the same index and term. If their commands differ, these logs violate Log Matching (§5.3). Otherwise write both alike.",
                "“{own:.60}”和“{theirs:.60}”的索引和任期相同。如果命令不同，这些日志就违反了日志匹配（§5.3）；否则请把两者写成一样。"
            ),
        }
    }
}

impl Reading {
    /// The reading as a sentence.
    pub(crate) fn text(&self, style: TextStyle) -> String {
        match self {
            Self::Digits(word) => say!(
                style,
                "Each digit of {word} was parsed as a separate term. If it is a single term, add \
                 a comma.",
                "{word} 的每一位数字被读作一个任期。如果它是单个任期，请加上逗号。"
            ),
            Self::Indexes(line) => {
                say!(style, "Line {line} was parsed as indexes.", "第 {line} 行被读作索引。")
            }
            Self::TermOf(entry, term) => {
                let entry = quoted(entry);
                say!(
                    style,
                    "“{entry}” was parsed as an entry with term {term}.",
                    "“{entry}”被读作任期 {term} 的条目。"
                )
            }
            Self::FirstColumn => say!(
                style,
                "The first number on each line was parsed as the peer's name.",
                "每行的第一个数字被读作节点的名称。"
            ),
            Self::Columns(line) => say!(
                style,
                "Each column below line {line} was parsed as one peer's log.",
                "第 {line} 行下方的每一列被读作一个节点的日志。"
            ),
            Self::DummyEntry => say!(
                style,
                "The leading 0 was treated as a dummy entry and skipped.",
                "开头的 0 被读作占位条目，已省略。"
            ),
        }
    }
}
