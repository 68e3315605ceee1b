//! Measures memory and allocations. It is a separate program, because counting slows down an
//! implementation with many allocations.

#[cfg(target_family = "wasm")]
fn main() {}

#[cfg(not(target_family = "wasm"))]
fn main() {
    let json = std::env::args().any(|arg| arg == "--json");
    for row in counts::rows() {
        if json {
            println!("{}", row.json());
        } else {
            println!("{row}");
        }
    }
}

#[cfg(not(target_family = "wasm"))]
mod counts {
    use bytes::Bytes;
    use raft_bench::ours::{self, Ours};
    use raft_bench::rows::Row;
    use raft_bench::theirs::{self, Theirs};
    use raft_bench::work::Groups;
    use raft_bench::{Cluster, work};

    pub(super) fn rows() -> [Row; 4] {
        let [busy_memory, busy_allocations] = busy_groups();
        [memory(), allocations(), busy_memory, busy_allocations]
    }

    /// The memory of many groups of three peers after a busy second, and the allocations of the next
    /// second. All groups have a heartbeat in each second.
    fn busy_groups() -> [Row; 2] {
        fn count<C: Cluster>() -> (f64, f64) {
            // The core shares a payload, and raft-rs copies it. A short one hardly counts for either.
            let payload = Bytes::from(vec![7; 16]);
            let mut groups = None;
            let first = allocation_counter::measure(|| {
                let new = Groups::<C>::new(work::GROUPS, work::TICKS_A_SECOND, &payload);
                groups.insert(new).busy_second(&payload);
            });
            let mut groups = groups.expect("the groups were just created");
            let next = allocation_counter::measure(|| groups.busy_second(&payload));
            (first.bytes_current as f64 / 1e6, next.count_total as f64)
        }
        let (ours, peer, groups) = (count::<Ours>(), count::<Theirs>(), work::GROUPS);
        let memory = format!("memory of {groups} busy groups");
        let allocations = format!("allocations in a busy second of {groups} groups");
        [
            Row { name: memory, unit: "MB", ours: ours.0, peer: peer.0 },
            Row { name: allocations, unit: "allocations", ours: ours.1, peer: peer.1 },
        ]
    }

    /// The memory of one peer in an idle group.
    fn memory() -> Row {
        const GROUPS: u64 = 1_000;
        let bytes = |make: &dyn Fn(u64)| {
            let info = allocation_counter::measure(|| make(GROUPS));
            info.bytes_current as f64 / GROUPS as f64
        };
        let ours = bytes(&|count| {
            let groups: Vec<_> = (0..count).map(ours::idle).collect();
            std::mem::forget(groups);
        });
        let peer = bytes(&|count| {
            let groups: Vec<_> = (0..count).map(|_| theirs::idle()).collect();
            std::mem::forget(groups);
        });
        Row { name: "memory of an idle group".into(), unit: "bytes", ours, peer }
    }

    /// The allocations of a commit on all three peers.
    fn allocations() -> Row {
        const COMMITS: u64 = 10_000;
        fn count<C: Cluster>() -> f64 {
            let (mut cluster, payload) = (C::new(3), Bytes::from(vec![7; 16]));
            work::commit(&mut cluster, &payload, 1, 2_000);
            let info =
                allocation_counter::measure(|| work::commit(&mut cluster, &payload, 1, COMMITS));
            info.count_total as f64 / COMMITS as f64
        }
        let name = "allocations a commit, 3 nodes, one at a time".into();
        Row { name, unit: "allocations", ours: count::<Ours>(), peer: count::<Theirs>() }
    }
}
