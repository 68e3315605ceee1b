//! Writes the pattern for one line of a log.

use super::meaning::{Meaning, meaning};
use super::sentence::Sentence;
use super::tokens::{Token, TokenKind, tokens};
use super::words::{Sense, Vocabulary};
use crate::log_import::patterns::Match;

/// A template keeps this many tokens after the last one that its meaning needs.
const CONTEXT_TOKENS: usize = 8;

/// A proposed pattern. See [`Meaning`] for its two lists of events.
#[derive(Clone, PartialEq)]
pub(super) struct Draft {
    pub(super) template: String,
    pub(super) plain: Vec<String>,
    pub(super) likely: Vec<String>,
    pub(super) is_prefix: bool,
    /// True if it is for a candidate, and the line names term 0: the term before the election.
    pub(super) is_before_election: bool,
    /// True if the line tells how a call has ended, so that its message may be the reply.
    pub(super) names_outcome: bool,
}

impl Draft {
    pub(super) fn of(line: &str, vocabulary: &Vocabulary) -> Option<Self> {
        let tokens = tokens(line);
        let words = vocabulary.words(&tokens);
        let sentence = Sentence::new(&tokens, &words)?;
        let meaning = meaning(&sentence)?;
        let is_zero = |&(at, name): &(usize, &str)| name == "term" && sentence.text(at) == "0";
        let campaigns = meaning.plain.iter().any(|event| event.ends_with("candidate"));
        Some(Self {
            template: template(&sentence, &meaning),
            is_before_election: campaigns && meaning.placeholders.iter().any(is_zero),
            names_outcome: sentence.names_outcome(),
            plain: meaning.plain,
            likely: meaning.likely,
            is_prefix: meaning.is_prefix,
        })
    }

    /// The position of the draft that has matched. The first line of their file is a comment.
    pub(super) fn position(found: &Match) -> usize {
        found.pattern_line - 2
    }

    pub(super) fn has(&self, event: &str) -> bool {
        self.plain.iter().chain(&self.likely).any(|other| other == event)
    }

    /// The line of a file of patterns.
    pub(super) fn line(&self) -> String {
        let (states, others): (Vec<&str>, Vec<&str>) = self
            .plain
            .iter()
            .chain(&self.likely)
            .map(String::as_str)
            .partition(|it| it.starts_with("state"));
        // A peer changes its state after what comes in, and before what goes out.
        let is_input = |event: &&str| event.starts_with("receive") || *event == "timeout";
        let (inputs, outputs): (Vec<&str>, Vec<&str>) = others.into_iter().partition(is_input);
        format!("{} => {}", self.template, [inputs, states, outputs].concat().join("; "))
    }
}

fn template(line: &Sentence<'_>, meaning: &Meaning) -> String {
    let token_of = |word: usize| line.words[word].token;
    let placeholders = || meaning.placeholders.iter().map(|(word, _)| token_of(*word));
    let time = line.tokens.iter().position(|token| matches!(token.kind, TokenKind::Time(_)));
    let first = time.filter(|time| *time < token_of(line.subject)).unwrap_or(0);
    let mut end = placeholders().chain(time).max().unwrap_or(0) + 1;
    if let Some(command) = meaning.command_token {
        return written(line, meaning, first..command) + "{command}";
    }
    if meaning.is_prefix {
        end = end.max(token_of(line.body() - 1) + 1);
    } else {
        use Sense::*;
        let telling = [Leader, Candidate, Follower, Vote, RequestVote, Append, Heartbeat, Snapshot];
        let verbs = [Reject, Grant, Reply, Win, StepDown, Election, Timeout, Restart, Crash];
        let words = line.find(&telling).into_iter().chain(line.find(&verbs));
        end = words.map(|word| token_of(word) + 1).fold(end, usize::max);
        let stays = |token: &&Token<'_>| matches!(token.kind, TokenKind::Word | TokenKind::Mark);
        let context = line.tokens[end..].iter().take_while(stays).count();
        // A line without numbers is kept whole, because its last word may be the role.
        end +=
            if end + context == line.tokens.len() { context } else { context.min(CONTEXT_TOKENS) };
    }
    written(line, meaning, first..end)
}

fn written(line: &Sentence<'_>, meaning: &Meaning, tokens: std::ops::Range<usize>) -> String {
    let mut text = String::new();
    for at in tokens {
        let named = meaning.placeholders.iter().find(|(word, _)| line.words[*word].token == at);
        match named {
            Some((_, name)) => text.extend(["{", name, "}"]),
            None => text += general(&line.tokens[at]),
        }
    }
    let text = text.trim_start_matches(['#', ' ']);
    if meaning.command_token.is_some() { text } else { text.trim_end() }.into()
}

/// The placeholder for a token that changes from line to line, or else its text.
fn general<'a>(token: &Token<'a>) -> &'a str {
    match token.kind {
        TokenKind::Time(placeholder) => placeholder,
        TokenKind::Number => "{number}",
        TokenKind::Data => "{*}",
        TokenKind::Mark if token.text.trim().is_empty() => " ",
        TokenKind::Word | TokenKind::Mark => token.text,
    }
}

/// A pattern for a line whose meaning is unknown. It makes a note, until its author says more.
pub(super) fn note_pattern(line: &str, vocabulary: &Vocabulary) -> String {
    let tokens = tokens(line);
    let words = vocabulary.words(&tokens);
    let Some(line) = Sentence::new(&tokens, &words) else {
        return tokens.iter().map(general).collect::<String>() + " => note text=seen";
    };
    let term = line.terms().first().map(|term| (term.at, "term"));
    let placeholders = [(line.subject, "peer")].into_iter().chain(term).collect();
    written(&line, &Meaning { placeholders, ..Meaning::default() }, 0..tokens.len())
        + " => note text=seen"
}
