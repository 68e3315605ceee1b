//! The name of a line, and the pattern that it shares with the names of other peers.

use super::tokens::{
    INDEXES, SEPARATORS, group, has_index_label, is_down_mark, is_number, items, outside,
};

pub(super) const NAME_CHARS_MAX: usize = 24;

/// A line with one of Raft's roles in its name is a peer, however the others are named.
const ROLES: [&str; 7] = ["leader", "领导", "follower", "跟随", "candidate", "候选", "voter"];
/// The names of Figure 2's variables consist of one of these, and of `QUALIFIERS`.
const VARIABLES: &str = "term committed commit voted applied 任期 提交";
const QUALIFIERS: &str = "current highest last next match prev log entry for the is number \
    s es 当前 日志 号";
/// The first cell of a header says what the rows or the columns are.
const CORNERS: &str = "server peer node replica host name id log entry entries position pos number \
    no s 序号 位置 节点 服务器 日志 条目";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Name {
    /// Empty if the line has none.
    pub(super) text: String,
}

impl Name {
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
        (Self { text: text.unwrap_or_default() }, mark.is_some())
    }

    /// At most `NAME_CHARS_MAX` characters.
    pub(super) fn short(&self) -> String {
        self.text.chars().take(NAME_CHARS_MAX).collect::<String>().trim_end().into()
    }

    /// The name in lower case, without an addition in brackets.
    fn stem(&self) -> String {
        // The brackets of `(a)` hold the name itself.
        let text = self.text.trim_start_matches(['(', '[', '{']);
        outside(text).map(|(_, c)| c.to_ascii_lowercase()).collect()
    }

    pub(super) fn words(&self) -> usize {
        self.stem().split(' ').filter(|word| word.contains(char::is_alphanumeric)).count()
    }

    /// What `S1` shares with `S2`, and `(a)` with `(b)`: `s0` and `a`. Roles are left out.
    pub(super) fn pattern(&self) -> String {
        pattern_of(&self.stem())
    }

    /// Returns true for a letter, a number, or a letter with a number.
    pub(super) fn is_id(&self) -> bool {
        matches!(self.pattern().as_bytes(), [b'a' | b'0'] | [_, b'0'])
    }

    /// Returns true for one word that says nothing of a peer, such as `Total` or `alice`.
    pub(super) fn is_plain_word(&self) -> bool {
        self.text.chars().all(char::is_alphabetic) && !self.has_role() && !self.is_id()
    }

    /// Returns true if the name is little more than a role or an id, unlike a sentence about one.
    pub(super) fn is_label(&self) -> bool {
        let is_short = self.text.len() <= "candidate 10".len();
        self.is_id() && !self.has_role() || self.has_role() && is_short && self.words() < 3
    }

    pub(super) fn has_role(&self) -> bool {
        has_role(&self.text.to_ascii_lowercase())
    }

    pub(super) fn is_leader(&self) -> bool {
        ROLES[..2].iter().any(|role| self.text.to_ascii_lowercase().contains(role))
    }

    pub(super) fn has_index(&self) -> bool {
        self.word_list().iter().any(|word| is_variable(word) && has_index_label(word))
    }

    pub(super) fn is_index(&self) -> bool {
        self.has_index() && consists_of(&self.word_list().concat(), &[INDEXES, QUALIFIERS, CORNERS])
    }

    /// Returns true for `nextIndex` and `matchIndex`, the only variables that are lists.
    pub(super) fn is_progress(&self) -> bool {
        self.has_index() && ["next", "match"].iter().any(|it| self.stem().contains(it))
    }

    /// Returns true if a peer's number may follow.
    pub(super) fn ends_in_noun(&self) -> bool {
        let last = self.word_list().pop().unwrap_or_default();
        ["server", "peer", "node", "节点", "服务器"].contains(&&*last)
    }

    pub(super) fn is_corner(&self) -> bool {
        !self.text.is_empty() && consists_of(&self.word_list().concat(), &[CORNERS])
    }

    /// Returns true if the name says nothing but a variable, such as `currentTerm`.
    pub(super) fn is_variable(&self) -> bool {
        self.is_index() || is_variable(&self.word_list().concat())
    }

    /// Returns true if the line's numbers may be a variable's value. `led term 2` has its own.
    pub(super) fn mentions_variable(&self) -> bool {
        let words = self.word_list();
        let has_value = |at: usize| {
            words.get(at + 1).is_some_and(|next| {
                is_number(next) || next == "for" && words[at] == "voted" && at + 2 < words.len()
            })
        };
        // With a role, only `Leader commit` and its like leave a doubt.
        let skipped =
            if self.has_role() && !self.has_index() { words.len().saturating_sub(1) } else { 0 };
        words.iter().enumerate().skip(skipped).any(|(at, word)| is_variable(word) && !has_value(at))
    }

    /// The pattern of the first id, such as `S1`, `Server 1` or `a`.
    pub(super) fn id_pattern(&self) -> Option<String> {
        let words = self.word_list();
        let end = words.iter().position(|it| it.len() == 1 || it.ends_with(char::is_numeric))?;
        let start =
            end.saturating_sub(usize::from(words[end].len() == 1 || is_number(&words[end])));
        Some(pattern_of(&words[start..=end].join(" "))).filter(|it| !it.is_empty())
    }

    /// The part of the name that has this pattern: `s3` in `S3 led term 2`.
    pub(super) fn id(&self, pattern: &str) -> Option<String> {
        let words = self.word_list();
        // In the middle, a letter or a number is no id.
        let may_start =
            |at: &usize| pattern.len() > 1 || *at == 0 || pattern == "a" && at + 1 == words.len();
        let parts = (0..words.len())
            .filter(may_start)
            .flat_map(|at| [words.get(at..=at), words.get(at..=at + 1)]);
        parts.flatten().map(|it| it.join(" ")).find(|it| pattern_of(it) == pattern)
    }

    /// Returns true if both are plain words, with a capital or without.
    pub(super) fn is_word_like(&self, other: &Self) -> bool {
        let has_capital = |name: &Self| name.text.starts_with(char::is_uppercase);
        self.is_plain_word() && other.is_plain_word() && has_capital(self) == has_capital(other)
    }

    fn word_list(&self) -> Vec<String> {
        // Chinese has no space after a number.
        let mut stem = String::new();
        for c in self.stem().chars() {
            stem.extend((!c.is_ascii() && stem.ends_with(char::is_numeric)).then_some(' '));
            stem.push(c);
        }
        let words = stem.split(|c: char| !c.is_alphanumeric()).filter(|it| !it.is_empty());
        words.map(String::from).collect()
    }
}

fn pattern_of(stem: &str) -> String {
    let mut pattern = String::new();
    for word in stem.split(|c: char| !c.is_alphanumeric()).filter(|word| !has_role(word)) {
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
