//! The content of the store: the value of each key, and the peers that have this value.

use raft_core::StateRole;
use raft_kv::key_layout;
use raft_sim::{Node, World, abridged, sorting};

use crate::model::entry_text::writes;

/// At most this many keys are shown.
const KEYS_MAX: usize = 60;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct KeyLine {
    pub key: String,
    /// The value on the peer `StoreView::peer`. `None` if the key is absent there.
    pub value: Option<String>,
    /// A newer value that the same peer has in its log but has not applied yet. `Some(None)` is a
    /// deletion.
    pub next: Option<Option<String>>,
    /// One flag for each peer. If `next` is set, the flag is true if the peer has that write in its
    /// log. Otherwise it is true if the peer's store has `value`.
    pub holders: Vec<bool>,
    /// The running peers whose store has another value.
    pub others: Vec<(u64, Option<String>)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct StoreView {
    /// The peer whose values are shown.
    pub peer: u64,
    pub leads: bool,
    pub keys: Vec<KeyLine>,
    /// Number of keys that are not shown.
    pub left_out: usize,
}

/// A write that is in the log, but not applied.
struct NextWrite {
    key: String,
    value: Option<String>,
    index: u64,
    term: u64,
}

impl StoreView {
    pub(super) fn of(world: &World) -> Self {
        let up = |(id, node): (u64, &Node)| node.peer().map(|_| (id, node_rank(node)));
        let first = world.nodes().filter_map(up).max_by_key(|&(id, rank)| (rank, u64::MAX - id));
        let Some((peer, (leads, _))) = first else { return Self::default() };
        let stores: Vec<(u64, Pairs<'_>)> =
            world.nodes().filter_map(|(id, node)| Some((id, pairs(node.peer()?.kv())))).collect();
        let next = world.node(peer).map(next_writes).unwrap_or_default();
        let held = stores.iter().flat_map(|(_, pairs)| pairs.iter().map(|(key, _)| *key));
        let mut names: Vec<&[u8]> =
            held.chain(next.iter().map(|next| next.key.as_bytes())).collect();
        sorting::sort(&mut names);
        names.dedup();
        let left_out = names.len().saturating_sub(KEYS_MAX);
        let line = |name: &&[u8]| {
            let value =
                stores.iter().find(|(id, _)| *id == peer).and_then(|(_, p)| value_of(p, name));
            let next = next.iter().rev().find(|next| next.key.as_bytes() == *name);
            let others = stores.iter().map(|(id, pairs)| (*id, value_of(pairs, name)));
            let others = others.filter(|(_, other)| !is_same(*other, value));
            let others: Vec<_> = others.map(|(id, other)| (id, other.map(text))).collect();
            let has = |(id, node): (u64, &Node)| match next {
                Some(next) => has_entry(node, next),
                None => node.peer().is_some() && others.iter().all(|(other, _)| *other != id),
            };
            KeyLine {
                key: text(name),
                holders: world.nodes().map(has).collect(),
                next: next.map(|next| next.value.clone()),
                value: value.map(text),
                others,
            }
        };
        Self { peer, leads, keys: names.iter().take(KEYS_MAX).map(line).collect(), left_out }
    }
}

/// Returns a sort key that is highest for the most up-to-date peer. Leaders rank above all other
/// peers and are compared by term. The other peers are compared by applied index.
fn node_rank(node: &Node) -> (bool, u64) {
    let Some(peer) = node.peer() else { return (false, 0) };
    let raft = peer.raft();
    let leads = raft.role() == StateRole::Leader;
    (leads, if leads { raft.term() } else { peer.storage().applied_index() })
}

fn next_writes(node: &Node) -> Vec<NextWrite> {
    let Some(peer) = node.peer() else { return Vec::new() };
    let log = peer.raft().log();
    // The store's applied index may be ahead of the core's applied index.
    let applied = log.applied().max(peer.storage().applied_index());
    let entries = log.slice(applied + 1, log.last_index() + 1, u64::MAX).unwrap_or_default();
    let next = entries.iter().flat_map(|entry| {
        let (index, term) = (entry.index, entry.term);
        writes(entry).into_iter().map(move |(key, value)| NextWrite { key, value, index, term })
    });
    next.collect()
}

fn has_entry(node: &Node, write: &NextWrite) -> bool {
    let log = node.peer().map(|peer| peer.raft().log());
    log.is_some_and(|log| log.term(write.index).is_ok_and(|term| term == write.term))
}

/// The user keys and their values, sorted by key.
type Pairs<'a> = Vec<(&'a [u8], &'a [u8])>;

fn value_of<'a>(pairs: &Pairs<'a>, key: &[u8]) -> Option<&'a [u8]> {
    let place = pairs.binary_search_by_key(&key, |(key, _)| *key).ok()?;
    Some(pairs[place].1)
}

/// Compares two values. Peers usually share the memory of a value, so comparing the pointers first
/// avoids reading a long value.
fn is_same(a: Option<&[u8]>, b: Option<&[u8]>) -> bool {
    a.zip(b).is_some_and(|(a, b)| std::ptr::eq(a, b)) || a == b
}

fn pairs(engine: &raft_kv::MemEngine) -> Pairs<'_> {
    engine
        .iter()
        .filter_map(|(key, value)| Some((key_layout::user_key(key)?.1, &**value)))
        .collect()
}

fn text(bytes: &[u8]) -> String {
    abridged(bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Command, Op, Scenario};

    fn put(key: &str, value: &str) -> Command {
        Command::request(Op::Put { key: key.into(), value: value.into() })
    }

    #[test]
    fn the_store_shows_the_leaders_values_and_who_has_them() {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        world.run_until(2_000_000);
        world.apply(put("k", "old")).unwrap();
        world.run_until(3_000_000);
        let store = StoreView::of(&world);
        assert!(store.leads);
        let [line] = &store.keys[..] else { panic!("{store:?}") };
        assert_eq!((line.value.as_deref(), &line.next), (Some("old"), &None));
        assert_eq!((&line.holders[..], &line.others[..]), (&[true; 5][..], &[][..]));
        let cut = store.peer % 5 + 1;
        world.apply(Command::isolate(cut)).unwrap();
        world.apply(put("k", "new")).unwrap();
        world.run_until(3_600_000);
        let line = &StoreView::of(&world).keys[0];
        assert_eq!(line.value.as_deref(), Some("new"));
        assert_eq!(line.others, [(cut, Some("old".into()))]);
        assert_eq!(line.holders.iter().filter(|has| **has).count(), 4);
    }

    #[test]
    fn a_write_that_no_majority_has_is_still_to_come() {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        world.run_until(2_000_000);
        world.apply(put("k", "old")).unwrap();
        world.run_until(3_000_000);
        let leader = world.leader().unwrap();
        world.apply(Command::isolate(leader)).unwrap();
        for (key, value) in [("k", "new"), ("z", "1")] {
            let op = Op::Put { key: key.into(), value: value.into() };
            world.apply(Command::Request { client: 0, op, to: Some(leader) }).unwrap();
        }
        world.run_until(3_200_000);
        let store = StoreView::of(&world);
        let told: Vec<_> = store
            .keys
            .iter()
            .map(|line| (line.value.as_deref(), line.next.clone().flatten()))
            .collect();
        assert_eq!(told, [(Some("old"), Some("new".into())), (None, Some("1".into()))]);
        assert_eq!(store.keys[0].holders.iter().filter(|has| **has).count(), 1);
    }
}
