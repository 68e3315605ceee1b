//! The core under drivers that `raft-kv` is not: writes in the background, crashes between two
//! writes, disks that stall or forget, and settings that differ among peers. Each test is one short
//! run through the public interface. `tests/random_search/cluster/` searches for such runs.

mod cluster;
mod defaults;
mod disks;
mod reads;
mod recovery;
mod repeats;
mod replays;
mod restarts;
mod transfers;
