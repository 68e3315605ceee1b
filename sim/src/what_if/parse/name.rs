//! The name of a line, and the id that it shares with the names of other peers.

use super::tokens::{
    INDEXES, SEPARATORS, group, has_index_label, is_down_mark, is_number, items, outside,
};

pub(super) const NAME_CHARS_MAX: usize = 24;

const ROLES: [&str; 7] = ["leader", "领导", "follower", "跟随", "candidate", "候选", "voter"];
/// The name of a variable consists of one of these, and of `QUALIFIERS`.
const VARIABLES: &str = "term committed commit voted vote applied timeout 任期 提交";
const QUALIFIERS: &str = "current highest last next match prev log entry entries for the is \
    number s es 当前 日志 号";
/// The first cell of a header says what the rows or the columns are.
const CORNERS: &str = "server peer node replica host machine member name id raft log entry \
    entries position pos number no of the i s es 号 序号 位置 节点 服务器 日志 条目";
/// The only variables of a peer that are lists.
const PROGRESS: [&str; 2] = ["nextindex", "matchindex"];
const TOTALS: &str = "total totals sum 合计 总计";
/// A line with one of these words may be a title or a summary.
const HEADINGS: &str = "question problem exercise homework assignment lab quiz exam part \
    week figure fig table example scenario case step given sheet task test title lecture \
    tutorial chapter section page slide points marks score note notes answer result expected \
    safe majority quorum logs election replication cluster appendentries sends 第 题 图 页 作业 \
    答案";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Name {
    /// Empty if the line has none.
    pub(super) text: String,
    /// In lower case, without an addition in brackets.
    words: Vec<String>,
}

impl Name {
    pub(super) fn new(text: &str) -> Self {
        let (mut stem, mut previous) = (String::new(), ' ');
        // The brackets of `(a)` and `stale (a)` hold the name itself.
        let has_letter = |(_, rest): &(&str, &str)| matches!(rest.as_bytes(), [b'a'..=b'z', b')']);
        let opened = text.split_once(" (").filter(has_letter).map(|it| [it.0, it.1].join(" "));
        let opened = opened.as_deref().unwrap_or(text).trim_start_matches(['(', '[', '{']);
        let mut all = outside(opened).map(|it| it.1).peekable();
        while let Some(c) = all.next() {
            // No space stands before the letter of `ServerA`, or after a number in Chinese.
            let is_last = !all.peek().is_some_and(char::is_ascii_alphanumeric);
            let is_letter = c.is_ascii_uppercase() && is_last && !previous.is_ascii_uppercase();
            stem.extend((is_letter || !c.is_ascii() && previous.is_numeric()).then_some(' '));
            stem.push(c.to_ascii_lowercase());
            previous = c;
        }
        let words = stem.split(|c: char| !c.is_alphanumeric()).filter(|it| !it.is_empty());
        Self { text: text.into(), words: words.map(String::from).collect() }
    }

    /// Also returns true if the name ends in a mark such as `(down)`.
    pub(super) fn read(text: &str) -> (Self, bool) {
        let text = text.trim_matches(|c| " >•#/".contains(c) || SEPARATORS.contains(&c));
        let is_mark =
            |word| is_down_mark(group(word).and_then(|it| it.1.rsplit(',').next()).unwrap_or(word));
        // A lead-in may end in such a word, too.
        let mut all = items(text);
        let mark =
            all.pop().filter(|it| is_mark(it.text) && (all.len() < 3 || group(it.text).is_some()));
        let text = &text[..mark.map_or(text.len(), |mark| mark.start)];
        let words: Vec<_> = text.split([' ', '|', '\t']).filter(|it| !it.is_empty()).collect();
        let text = Some(words.join(" ")).filter(|it| it.contains(char::is_alphanumeric));
        (Self::new(&text.unwrap_or_default()), mark.is_some())
    }

    /// At most `NAME_CHARS_MAX` characters.
    pub(super) fn short(&self) -> String {
        self.text.chars().take(NAME_CHARS_MAX).collect::<String>().trim_end().into()
    }

    pub(super) fn words(&self) -> usize {
        self.words.len()
    }

    /// What `S1` shares with `S2`, and `(a)` with `(b)`: `s0` and `a`. Roles are left out.
    pub(super) fn pattern(&self) -> String {
        pattern_of(&self.words)
    }

    /// The pattern of the first id, such as `S1`, `Server 1` or `a`. `term 2` is no id.
    pub(super) fn id_pattern(&self) -> Option<String> {
        let words = &self.words;
        let end = words.iter().position(|it| it.len() == 1 || it.ends_with(char::is_numeric))?;
        let start =
            end.saturating_sub(usize::from(words[end].len() == 1 || is_number(&words[end])));
        let is_noun =
            start == 0 && !is_variable(&words[0]) || consists_of(&words[start], &[CORNERS]);
        (start == end || is_noun).then(|| pattern_of(&words[start..=end]))
    }

    /// The part of the name that has this pattern: `s3` in `S3 led term 2`.
    pub(super) fn id(&self, pattern: &str) -> Option<String> {
        let words = &self.words;
        // In the middle, a letter or a number is no id.
        let may_start =
            |at: &usize| pattern.len() > 1 || *at == 0 || pattern == "a" && at + 1 == words.len();
        let parts = (0..words.len())
            .filter(may_start)
            .flat_map(|at| [words.get(at..=at), words.get(at..=at + 1)]);
        parts.flatten().find(|it| pattern_of(it) == pattern).map(|it| it.join(" "))
    }

    /// Returns true for a letter, a number, or a letter with a number.
    pub(super) fn is_id(&self) -> bool {
        matches!(self.pattern().as_bytes(), [b'a' | b'0'] | [_, b'0'])
    }

    /// Returns true if the name is only a role or an id, such as `Leader log` or `Server 2`.
    pub(super) fn is_label(&self) -> bool {
        matches!(self.owner(), [word] if has_role(word))
            || self.id_pattern() == Some(self.pattern())
    }

    /// Returns true for one word that says nothing of a peer, such as `Total` or `alice`.
    pub(super) fn is_plain_word(&self) -> bool {
        self.text.chars().all(char::is_alphabetic)
            && !self.has_role()
            && self.id_pattern().is_none()
    }

    pub(super) fn is_lower_case(&self) -> bool {
        self.text.starts_with(char::is_lowercase)
    }

    pub(super) fn has_role(&self) -> bool {
        has_role(&self.text.to_ascii_lowercase())
    }

    pub(super) fn is_leader(&self) -> bool {
        ROLES[..2].iter().any(|role| self.text.to_ascii_lowercase().contains(role))
    }

    /// Returns true for `Leader's term` and `Leader sends` after `Leader` or `Leader log`.
    pub(super) fn extends(&self, other: &Self) -> bool {
        let (own, theirs) = (self.words.join(" "), other.owner().join(" "));
        let rest = own.strip_prefix(&theirs).filter(|_| !theirs.is_empty() && self != other);
        rest.is_some_and(|it| it.starts_with(' ') || it.starts_with("s "))
    }

    /// Returns true if a peer's number may follow.
    pub(super) fn ends_in_noun(&self) -> bool {
        self.words
            .last()
            .is_some_and(|it| ["server", "peer", "node", "节点", "服务器"].contains(&&**it))
    }

    pub(super) fn is_corner(&self) -> bool {
        !self.text.is_empty() && consists_of(&self.words.concat(), &[CORNERS])
    }

    /// Returns true if the name, such as `log` or `terms`, does not say whose log follows.
    pub(super) fn is_unspecific(&self) -> bool {
        self.text.is_empty() || self.is_corner() || self.is_variable()
    }

    pub(super) fn is_total(&self) -> bool {
        self.words.len() == 1 && self.has_word(TOTALS)
    }

    pub(super) fn is_heading(&self) -> bool {
        self.has_word(HEADINGS) || self.has_word(TOTALS) || self.is_corner()
    }

    /// Returns true for `Question 3` and `Raft homework`, which say nothing else.
    pub(super) fn is_title(&self) -> bool {
        let is_known =
            |it: &String| is_number(it) || has_word(it, HEADINGS) || consists_of(it, &[CORNERS]);
        self.has_word(HEADINGS) && !self.is_lower_case() && self.words.iter().all(is_known)
    }

    pub(super) fn has_index(&self) -> bool {
        self.words.iter().any(|word| has_index_label(word) && is_variable(word))
    }

    /// Returns true if the name says nothing but that indexes follow.
    pub(super) fn is_index(&self) -> bool {
        self.has_index() && consists_of(&self.words.concat(), &[INDEXES, CORNERS])
    }

    pub(super) fn is_progress(&self) -> bool {
        PROGRESS.iter().any(|it| self.words.concat().contains(it)) && self.mentions_variable()
    }

    /// Returns true if the name says nothing but a variable, such as `currentTerm`.
    pub(super) fn is_variable(&self) -> bool {
        // `Leader commit` may name a log, unlike `Leader commitIndex` and `Leader's commit`.
        let is_progress = |word: &String| PROGRESS.contains(&&**word);
        let is_short = |word: &String| word.len() <= "committed".len() && !is_progress(word);
        match self.words.first() {
            Some(first) if first == "leader" && self.words.iter().all(is_short) => false,
            first => {
                first.is_some_and(is_progress)
                    || self.is_index()
                    || is_variable(&self.words.concat())
            }
        }
    }

    /// Returns true if the line's numbers may be a variable's value. `led term 2` has its own.
    pub(super) fn mentions_variable(&self) -> bool {
        let words = &self.words;
        let has_value = |at: usize| {
            words.get(at + 1).is_some_and(|next| {
                is_number(next) || next == "for" && words[at] == "voted" && at + 2 < words.len()
            })
        };
        words.iter().enumerate().any(|(at, word)| is_variable(word) && !has_value(at))
    }

    /// The words without a final `log`.
    fn owner(&self) -> &[String] {
        &self.words
            [..self.words.len() - usize::from(self.words.last().is_some_and(|it| it == "log"))]
    }

    fn has_word(&self, list: &str) -> bool {
        self.words.iter().any(|word| has_word(word, list))
    }
}

/// Chinese has no spaces between its words.
fn has_word(text: &str, list: &str) -> bool {
    list.split(' ').any(|known| text == known || !known.is_ascii() && text.contains(known))
}

fn pattern_of(words: &[String]) -> String {
    let mut pattern = String::new();
    for word in words.iter().filter(|word| !has_role(word)) {
        for c in word.chars() {
            match c {
                '0'..='9' if pattern.ends_with('0') => {}
                '0'..='9' => pattern.push('0'),
                'a'..='z' if word.len() == 1 => pattern.push('a'),
                c => pattern.push(c),
            }
        }
    }
    pattern
}

fn is_variable(word: &str) -> bool {
    let word = word.trim_start_matches("leader");
    consists_of(word, &[VARIABLES, INDEXES, QUALIFIERS]) && !consists_of(word, &[QUALIFIERS])
}

/// Takes the longest known part off the front, until nothing is left.
fn consists_of(mut text: &str, lists: &[&str]) -> bool {
    let parts = || lists.iter().flat_map(|list| list.split(' '));
    while let Some(rest) = parts().filter_map(|it| text.strip_prefix(it)).min_by_key(|it| it.len())
    {
        text = rest;
    }
    text.is_empty()
}

fn has_role(text: &str) -> bool {
    ROLES.iter().any(|role| text.contains(role))
}
