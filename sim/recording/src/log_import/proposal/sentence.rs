//! Finds the peers, the term and the other values of a line by the words before its numbers.

use super::tokens::{Token, TokenKind};
use super::words::Sense::{self, *};
use super::words::Word;

/// The highest number of a peer, with and without a word such as `server` before it.
const NAMED_PEER_MAX: u64 = 99;
const BARE_PEER_MAX: u64 = 9;

/// A line about one peer, its *subject*. All positions are those of words.
pub(super) struct Sentence<'a> {
    pub(super) tokens: &'a [Token<'a>],
    pub(super) words: &'a [Word],
    pub(super) subject: usize,
    /// The first word that may tell what happens. Those before the subject are only a topic.
    pub(super) start: usize,
}

/// A term in a line.
#[derive(Clone, Copy)]
pub(super) struct TermNumber {
    pub(super) at: usize,
    /// True if it is the term of a message, which need not be the subject's.
    pub(super) is_of_message: bool,
}

pub(super) fn is_role(sense: Sense) -> bool {
    matches!(sense, Leader | Candidate | Follower)
}

fn is_message(sense: Sense) -> bool {
    matches!(sense, RequestVote | Append | Heartbeat | Snapshot)
}

impl<'a> Sentence<'a> {
    pub(super) fn new(tokens: &'a [Token<'a>], words: &'a [Word]) -> Option<Self> {
        let mut line = Self { tokens, words, subject: 0, start: 0 };
        let first = line.find(&[Number])?;
        let is_bare = |at: usize| {
            let is_topic = |word: &Word| {
                is_message(word.sense)
                    || matches!(word.sense, Other | Vote | Election | From | Send)
            };
            at == first
                && (words[..at].iter().all(is_topic) || line.before(at, 1) == From)
                && line.is_number_up_to(at, BARE_PEER_MAX)
                && !line.is_in_date(at)
        };
        line.subject = (first..words.len()).find(|at| line.is_named_peer(*at) || is_bare(*at))?;
        let earlier = || words[..line.subject].iter().map(|word| word.sense);
        // In `send append from 0 to 1` the subject comes late.
        let is_sender = line.preposition(line.subject) == From && earlier().any(|it| it == Send);
        let is_object = matches!(line.preposition(line.subject), To | From | For | By);
        if is_object && !is_sender || earlier().any(|sense| sense == Service) {
            return None;
        }
        // So it does in `AppendEntries 0->1`.
        let has_arrow =
            line.sense(line.subject + 1) == To && is_message(line.preposition(line.subject));
        let is_named_late =
            has_arrow && !words[line.subject..].iter().any(|it| is_message(it.sense));
        line.start = if is_sender || is_named_late { 0 } else { line.subject + 1 };
        Some(line)
    }

    pub(super) fn sense(&self, at: usize) -> Sense {
        self.words.get(at).map_or(Filler, |word| word.sense)
    }

    pub(super) fn before(&self, at: usize, distance: usize) -> Sense {
        self.sense(at.wrapping_sub(distance))
    }

    pub(super) fn text(&self, at: usize) -> &str {
        self.tokens[self.words[at].token].text
    }

    /// The first word with one of these senses.
    pub(super) fn find(&self, senses: &[Sense]) -> Option<usize> {
        (self.start..self.words.len()).find(|at| senses.contains(&self.sense(*at)))
    }

    pub(super) fn has(&self, senses: &[Sense]) -> bool {
        self.find(senses).is_some()
    }

    /// Returns true if a word with one of these senses comes before the word `end`.
    pub(super) fn has_before(&self, senses: &[Sense], end: usize) -> bool {
        self.find(senses).is_some_and(|at| at < end)
    }

    /// The first word after the peer, the term and the role with which many logs begin each line.
    pub(super) fn body(&self) -> usize {
        let is_prefix = |at: &usize| {
            let sense = self.sense(*at);
            is_role(sense)
                || sense == Term
                || self.is_bare_term(*at)
                || sense == Number && self.before(*at, 1) == Term
        };
        (self.start..self.words.len()).find(|at| !is_prefix(at)).unwrap_or(self.words.len())
    }

    /// Returns true for the 3 of `[1 3 Leader]`.
    fn is_bare_term(&self, at: usize) -> bool {
        at == self.subject + 1 && self.sense(at) == Number && is_role(self.sense(at + 1))
    }

    fn is_number_up_to(&self, at: usize, max: u64) -> bool {
        self.sense(at) == Number
            && self.text(at).parse().is_ok_and(|number: u64| number <= max)
            && self.is_whole(at)
    }

    /// Returns false for a number that is a part of a word or of an address, as in `3A`, `http2` or
    /// `10.0.0.1`. The letters of `S1T3` are words of their own.
    fn is_whole(&self, at: usize) -> bool {
        let is_joined = |step: isize| {
            let position = |steps| self.words[at].token.wrapping_add_signed(steps * step);
            let Some(next) = self.tokens.get(position(1)) else { return false };
            let beyond = self.tokens.get(position(2)).map(|token| token.kind);
            let word = self.words.get(at.wrapping_add_signed(step));
            let is_known = word.is_some_and(|it| it.token == position(1) && it.sense != Other);
            let is_initial = ["L", "C", "F"].contains(&next.text);
            match next.kind {
                TokenKind::Word => next.text.is_ascii() && !is_known && !is_initial,
                _ => next.text == "." && beyond == Some(TokenKind::Number),
            }
        };
        !is_joined(-1) && !is_joined(1)
    }

    /// Returns true for the 1 of `03/01` at the start of a line, or of `Mar 1 10:00:00`.
    fn is_in_date(&self, at: usize) -> bool {
        let is_time = |token: &Token<'_>| matches!(token.kind, TokenKind::Time(_));
        match self.tokens.split_at(self.words[at].token) {
            ([.., first, mark], _) if is_time(first) => matches!(mark.text, "/" | "-"),
            ([.., month, _], [_, _, clock, ..]) => month.kind == TokenKind::Word && is_time(clock),
            _ => false,
        }
    }

    fn is_named_peer(&self, at: usize) -> bool {
        let name = self.before(at, 1);
        (name == Peer || is_role(name)) && self.is_number_up_to(at, NAMED_PEER_MAX)
    }

    /// Returns true if the line tells how a call has ended.
    pub(super) fn names_outcome(&self) -> bool {
        let is_outcome = |token: &Token<'_>| {
            let word = token.text.to_ascii_lowercase();
            word == "ok"
                || ["succe", "fail", "conflict", "mismatch"].iter().any(|it| word.starts_with(it))
        };
        self.has(&[Reply, Grant, Reject, Flag]) || self.tokens.iter().any(is_outcome)
    }

    /// The word before a peer and its name.
    pub(super) fn preposition(&self, peer: usize) -> Sense {
        self.before(peer, if self.is_named_peer(peer) { 2 } else { 1 })
    }

    /// The second peer of the line.
    pub(super) fn other_peer(&self) -> Option<usize> {
        let later = || self.subject + 1..self.words.len();
        let is_directed = |at: usize| matches!(self.preposition(at), To | From | For | By);
        let is_bare = |at: usize| {
            let is_value = matches!(self.before(at, 2), Index | Commit | Apply | Term | Number);
            (!is_value || at == self.subject + 2) && self.is_number_up_to(at, BARE_PEER_MAX)
        };
        let directed =
            later().find(|at| is_directed(*at) && (self.is_named_peer(*at) || is_bare(*at)));
        let differs = |at: usize| self.text(at) != self.text(self.subject);
        directed.or_else(|| later().find(|at| self.is_named_peer(*at) && differs(*at)))
    }

    /// The number that belongs to the word at `name`: the 3 of `term 3`, `term is now 3` or
    /// `term from 2 to 3`.
    pub(super) fn value_of(&self, name: usize) -> Option<usize> {
        let links = (name + 1..)
            .take_while(|at| matches!(self.sense(*at), Is | Become | Update | To | From));
        let first = name + 1 + links.count();
        let is_range = [1, 2].map(|later| self.sense(first + later)) == [To, Number];
        // In `term 2 to 0`, a message goes to peer 0.
        let is_change = is_range && !self.has(&[Send, Vote, RequestVote, Grant, Heartbeat, Append]);
        (self.sense(first) == Number).then_some(if is_change { first + 2 } else { first })
    }

    /// The terms of the line, except those of entries.
    pub(super) fn terms(&self) -> Vec<TermNumber> {
        let term = |name: usize| {
            let owner = self.before(name, 1);
            let is_of_message = matches!(owner, Request | Reply | RequestVote | Append | Heartbeat);
            let is_of_entry = matches!(owner, Foreign | Index | Snapshot)
                || [self.before(name, 2), owner] == [Index, Number];
            let is_named = self.sense(name) == Term && !is_of_entry;
            Some(TermNumber { at: self.value_of(name).filter(|_| is_named)?, is_of_message })
        };
        let bare = Some(self.subject + 1).filter(|at| self.is_bare_term(*at));
        let bare = bare.map(|at| TermNumber { at, is_of_message: false });
        bare.into_iter().chain((0..self.words.len()).filter_map(term)).collect()
    }
}
