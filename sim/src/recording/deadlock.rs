//! A peer is in a deadlock if it has neither changed nor answered since its threads got stuck.

use super::{Action, Blockage, Recording};

impl Recording {
    /// The positions of the `blocked` lines of a peer that is in a deadlock at `until_us`.
    pub(super) fn deadlock_lines(&self, peer: u64, until_us: u64) -> Vec<usize> {
        let is_alive = |action: &Action| match action {
            Action::Send { message, .. } => message.answers.is_some(),
            _ => matches!(action, Action::Start { .. } | Action::State { .. } | Action::Log { .. }),
        };
        let action = |line: &usize| &self.events[*line].action;
        let is_blocked = |line: &usize| match action(line) {
            Action::Blocked { how, .. } => *how != Blockage::ServiceWaits,
            _ => false,
        };
        let end = self.events.partition_point(|event| event.at_us <= until_us);
        let own = (0..end).rev().filter(|line| action(line).peer() == Some(peer));
        let silent = own.take_while(|line| !is_alive(action(line)));
        let mut lines = Vec::from_iter(silent.filter(is_blocked));
        lines.reverse();
        lines
    }
}
