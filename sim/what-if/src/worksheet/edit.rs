//! The keys of the table. The buttons below it press them, too.

use raft_model::say;
use raft_model::scenario::TextStyle;

use super::Worksheet;
use crate::logs::{ENTRIES_MAX, Log, Logs, PEERS_MAX, Peer, TERM_MAX, last_term};
use crate::parse::text_of;

impl Worksheet {
    /// Returns `None` if the key has no effect.
    pub(super) fn press_key(&mut self, key: &str, was_typing: bool) -> Option<()> {
        if key == "Undo" {
            return self.earlier_texts.pop().map(|text| self.show_text(text));
        }
        let logs = self.logs()?.logs;
        let (peer, index) = self.selected.unwrap_or_default();
        let (peer, index) = match key {
            _ if key.starts_with("Arrow") && self.selected.is_none() => (0, 0),
            "ArrowUp" => (peer.checked_sub(1)?, index),
            "ArrowDown" => (peer + 1, index),
            "ArrowLeft" => (peer, index.checked_sub(1)?),
            "ArrowRight" => (peer, index + 1),
            "Home" => (peer, 0),
            "End" => (peer, ENTRIES_MAX),
            "Enter" | " " => return self.click((peer, index)),
            "Escape" => return self.selected.take().map(drop),
            _ if self.guesses.is_some() => return None,
            _ => return self.edit(&key.to_ascii_lowercase(), was_typing),
        };
        self.select((peer, index.min(logs.get(peer)?.len())));
        Some(())
    }

    fn edit(&mut self, key: &str, was_typing: bool) -> Option<()> {
        let Logs { mut logs, mut peers, first_index } = self.logs()?;
        let (mut peer, mut index) = self.selected.or((key == "n").then_some((0, 0)))?;
        let term = last_term(logs.get(peer)?.get(..index)?);
        match (key, index) {
            ("n", _) if logs.len() < PEERS_MAX => {
                (peer, index) = (logs.len(), 0);
                logs.push(Log::new());
                peers.push(Peer::default());
            }
            ("d", _) => peers[peer].is_down ^= true,
            ("+", _) if logs[peer].len() < ENTRIES_MAX => {
                logs[peer].insert(index, term.max(1));
                index += 1;
            }
            ("delete", 0) if logs.len() > 1 => {
                logs.remove(peer);
                peers.remove(peer);
                peer = peer.saturating_sub(1);
            }
            (_, 0) => return None,
            ("backspace" | "delete", _) => {
                index -= 1;
                logs[peer].remove(index);
            }
            ("pageup", _) => logs[peer][index - 1] = TERM_MAX.min(term + 1),
            ("pagedown", _) => logs[peer][index - 1] = 1.max(term - 1),
            (digit, _) => {
                let digit = u64::from(digit.parse::<u8>().ok()?);
                let longer = Some(term * 10 + digit).filter(|&it| was_typing && it <= TERM_MAX);
                logs[peer][index - 1] = longer.or((digit > 0).then_some(digit))?;
                self.is_typing = true;
            }
        }
        self.write(text_of(Logs { logs, peers, first_index }));
        self.select((peer, index));
        Some(())
    }

    /// The keys that edit the selection, each with the label of its button.
    pub(super) fn edit_buttons(&self, input: &Logs, style: TextStyle) -> Vec<(String, String)> {
        let mut buttons = Vec::new();
        let mut offer = |key: &str, label| buttons.push((key.to_owned(), label));
        match self.selected {
            Some((peer, 0)) => {
                match input.peers[peer].is_down {
                    true => offer("d", say!(style, "Mark as up", "标为在线")),
                    false => offer("d", say!(style, "Mark as down", "标为宕机")),
                }
                if input.logs.len() > 1 {
                    offer("Delete", say!(style, "Remove peer", "删除节点"));
                }
            }
            Some(_) => {
                offer("PageDown", say!(style, "Term −", "任期 −"));
                offer("PageUp", say!(style, "Term +", "任期 +"));
                offer("Backspace", say!(style, "Remove entry", "删除条目"));
            }
            None => {}
        }
        if input.logs.len() < PEERS_MAX {
            offer("n", say!(style, "Add peer", "添加节点"));
        }
        buttons
    }
}
