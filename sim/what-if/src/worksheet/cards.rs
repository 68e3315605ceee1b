//! The four cards: each has an answer, or asks for a guess.

use raft_model::say;
use raft_model::scenario::TextStyle;

use super::view::Card;
use super::{ELECTION, Effect, Guesses, OCCURRENCE, REPAIR, SAFETY, Worksheet};
use crate::answers::Answers;
use crate::claims::Claim;
use crate::logs::PEERS_MAX;
use crate::repair::Method;
use crate::repair::wording::general_question;
use crate::wording::{AnswerText, capital, entries, yes_or_no};

impl Worksheet {
    pub(super) fn cards(&self, answers: &Answers, style: TextStyle) -> Vec<Card> {
        let card = |(question, mut text): (usize, AnswerText)| {
            let mut is_right = None;
            match (&self.guesses, question, self.selected) {
                (_, REPAIR, _) if self.is_shown(question) => {}
                (_, REPAIR, _) => {
                    (text.question, text.answer) =
                        (general_question(style), say!(style, "?", "？"));
                    text.reason = say!(
                        style,
                        "Check the other three answers first.",
                        "请先检查另外三个答案。"
                    );
                }
                (Some(guesses), ..) if !self.is_shown(question) => {
                    let (guess, hint) = guesses.prompt(answers, question, style);
                    text.answer = capital(guess.unwrap_or_default()) + say!(style, &"?", &"？");
                    text.reason = hint;
                }
                (_, ELECTION, Some((peer, 0))) => {
                    text.reason = answers.candidate_reason(peer, style);
                }
                (_, SAFETY, Some(entry @ (_, 1..))) if answers.safe().is_some() => {
                    text = answers.entry_text(entry, style);
                }
                (Some(guesses), ..) => {
                    is_right = guesses.is_right(answers, question);
                    if let (Some(false), (Some(guess), _)) =
                        (is_right, guesses.prompt(answers, question, style))
                    {
                        text.reason += &say!(style, " You chose {guess}.", "你选的是：{guess}。");
                    }
                }
                (None, ..) => {}
            }
            let label = |effect| label(effect, answers, style);
            let buttons = self.effects(answers, question).into_iter().map(label).collect();
            Card { text, is_right, buttons }
        };
        let repair = answers.repair_text(self.pair(answers), style);
        answers.texts(style).into_iter().chain([repair]).enumerate().map(card).collect()
    }

    /// What the buttons of a card do.
    pub(super) fn effects(&self, answers: &Answers, question: usize) -> Vec<Effect> {
        let claim = match (question, self.selected) {
            (OCCURRENCE, _) if !self.is_shown(question) => {
                return [true, false].map(Effect::GuessOccurrence).to_vec();
            }
            (REPAIR, _) => return Vec::from_iter(self.repair_effect(answers)),
            _ if !self.is_shown(question) => return vec![Effect::Check],
            (OCCURRENCE, _) if answers.can_occur() == Some(false) => {
                let count = answers.peers_needed().filter(|count| *count <= PEERS_MAX);
                return Vec::from_iter(count.map(Effect::AddPeers));
            }
            _ if !answers.has_runs() => None,
            (OCCURRENCE, _) => Some(Claim::Occurs),
            (ELECTION, Some((peer, 0))) => {
                answers.winners().contains(&peer).then_some(Claim::Wins(peer))
            }
            (SAFETY, Some(entry @ (_, 1..))) if !answers.is_safe(entry) => {
                answers.loss(entry).map(|_| Claim::IsLost(entry))
            }
            _ => None,
        };
        claim.map(Effect::Watch).into_iter().collect()
    }

    fn repair_effect(&self, answers: &Answers) -> Option<Effect> {
        let pair = self.pair(answers)?;
        if self.question != REPAIR {
            return Some(Effect::ListRoundTrips);
        }
        answers.repair(pair, Method::Core)?;
        answers.cluster_led_by(pair.leader).map(|_| Effect::Watch(Claim::Repairs(pair)))
    }
}

fn label(effect: Effect, answers: &Answers, style: TextStyle) -> String {
    match effect {
        Effect::GuessOccurrence(guess) => yes_or_no(guess, style),
        Effect::Check => say!(style, "Check", "检查"),
        Effect::Watch(Claim::Occurs) => say!(style, "Show how", "演示过程"),
        Effect::Watch(Claim::Wins(peer)) => {
            let peer = answers.named(&[peer], style);
            say!(style, "Let {peer} win", "让 {peer} 当选")
        }
        Effect::Watch(Claim::IsLost(_)) => say!(style, "Show how it is lost", "演示它如何丢失"),
        Effect::Watch(Claim::Repairs(_)) => say!(style, "Watch our core", "演示我们的内核"),
        Effect::AddPeers(count) => say!(style, "Use {count} peers", "改用 {count} 个节点"),
        Effect::ListRoundTrips => say!(style, "List the round trips", "列出每次往返"),
    }
}

impl Guesses {
    /// The guess so far, and how to make one.
    fn prompt(
        &self,
        answers: &Answers,
        question: usize,
        style: TextStyle,
    ) -> (Option<String>, String) {
        match question {
            OCCURRENCE => (
                None,
                say!(
                    style,
                    "Could a correct Raft get from empty logs to these?",
                    "正确的 Raft 能从空日志得到这些日志吗？"
                ),
            ),
            ELECTION => (
                (!self.winners.is_empty()).then(|| answers.named(&self.winners, style)),
                say!(style, "Select each peer that can win.", "选出所有能当选的节点。"),
            ),
            _ => (
                self.last_safe
                    .map(|(_, index)| entries(answers.shown(1), answers.shown(index), style)),
                say!(
                    style,
                    "Select the last entry that every future leader has, if there is one.",
                    "选出未来每个领导者都拥有的最后一个条目（如果有）。"
                ),
            ),
        }
    }

    /// `None` if the question has no answer.
    fn is_right(&self, answers: &Answers, question: usize) -> Option<bool> {
        Some(match question {
            OCCURRENCE => answers.can_occur()? == self.can_occur,
            ELECTION => answers.winners() == self.winners,
            _ => answers.safe()? == answers.prefix(self.last_safe.unwrap_or_default()),
        })
    }
}
