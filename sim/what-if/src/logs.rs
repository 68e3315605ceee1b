//! The logs of a cluster. Peers are counted from 0, and indexes from 1.

use std::fmt;

pub(super) const PEERS_MAX: usize = 9;
/// The most entries in a log.
pub const ENTRIES_MAX: usize = 20;
pub(super) const TERM_MAX: u64 = 999;

/// The term of each entry.
pub(super) type Log = Vec<u64>;

/// The logs of one to nine peers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logs {
    pub(super) logs: Vec<Log>,
    /// One for each log.
    pub(super) peers: Vec<Peer>,
    pub(super) first_index: FirstIndex,
}

/// The user's index of the first entry. Only texts use it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FirstIndex(pub(super) u64);

impl FirstIndex {
    pub(super) const ONE: Self = Self(1);

    /// The user's number for `index`. Before an entry 0 it is -1.
    pub(super) fn shown(self, index: usize) -> i128 {
        i128::from(self.0) + index as i128 - 1
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Peer {
    /// Empty if the user has given none.
    pub(super) name: String,
    pub(super) is_down: bool,
}

impl Logs {
    pub(super) fn unnamed(logs: Vec<Log>) -> Self {
        Self { peers: vec![Peer::default(); logs.len()], logs, first_index: FirstIndex::ONE }
    }

    /// Adds peers with empty logs, until there are `count`.
    pub(super) fn padded(mut self, count: usize) -> Self {
        for number in self.logs.len() + 1..=count {
            let mut names = self.peers.iter().map(|peer| &peer.name);
            let name = match names.any(|name| !name.is_empty()) {
                true => self.unused_name(number),
                false => String::new(),
            };
            self.logs.push(Log::new());
            self.peers.push(Peer { name, is_down: false });
        }
        self
    }

    /// A name like the others: `S2` beside `S1` and `S3`, or `(c)` after `(b)`.
    fn unused_name(&self, number: usize) -> String {
        let model = self.peers.last().map_or("", |peer| &peer.name);
        let letters: Vec<_> = model.matches(char::is_alphanumeric).collect();
        let names: Vec<String> = match (model.rfind(|c: char| c.is_ascii_digit()), &letters[..]) {
            (Some(at), _) => (1..=PEERS_MAX + 1)
                .map(|it| format!("{}{it}{}", &model[..at], &model[at + 1..]))
                .collect(),
            (None, [letter]) if letter.is_ascii() => {
                let all = if *letter < "a" { 'A'..='Z' } else { 'a'..='z' };
                all.map(|it| model.replace(letter, &it.to_string())).collect()
            }
            _ => Vec::new(),
        };
        let is_unused = |name: &String| self.peers.iter().all(|peer| peer.name != *name);
        names.into_iter().find(is_unused).unwrap_or_else(|| format!("follower {number}"))
    }

    /// Each peer's name, which may be empty, its terms, and whether it is down.
    pub fn rows(&self) -> impl Iterator<Item = (&str, &[u64], bool)> {
        self.logs.iter().zip(&self.peers).map(|(log, peer)| (&*peer.name, &log[..], peer.is_down))
    }
}

/// Writes one line for each peer.
impl fmt::Display for Logs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let has_names = self.peers.iter().any(|peer| !peer.name.is_empty());
        if self.first_index != FirstIndex::ONE {
            // One number would not count up.
            let width = self.logs.iter().map(Vec::len).fold(2, usize::max);
            let indexes = (1..=width).map(|index| self.first_index.shown(index).to_string());
            writeln!(f, "index: {}", Vec::from_iter(indexes).join(" "))?;
        }
        for (log, peer) in self.logs.iter().zip(&self.peers) {
            if has_names {
                write!(f, "{}: ", peer.name)?;
            }
            match log[..] {
                [] => f.write_str("-")?,
                // Without the comma, each digit could be a term.
                [term] if term > 9 => write!(f, "{term},")?,
                _ => f.write_str(&log.iter().map(u64::to_string).collect::<Vec<_>>().join(" "))?,
            }
            writeln!(f, "{}", if peer.is_down { " down" } else { "" })?;
        }
        Ok(())
    }
}

/// The number of entries from the first on that two logs share.
pub(super) fn common_length(a: &[u64], b: &[u64]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

pub(super) fn last_term(log: &[u64]) -> u64 {
    log.last().copied().unwrap_or(0)
}

pub(super) fn highest_term(logs: &[Log]) -> u64 {
    logs.iter().flatten().copied().max().unwrap_or(0)
}
