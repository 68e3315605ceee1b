//! Other people's Rafts: the [`driver`] runs one under faults, and [`verdict`] decides what its
//! recordings prove. The playground runs the same code in its workers. Nothing here knows the
//! simulated world.
//!
//! # From a lab's folder to its verdict
//!
//! A student has written parts 3A to 3C of 6.5840, forgets to persist the vote, and types
//! `raft-sim check`.
//!
//! 1. **Find the lab.** The crate `raft-labs` finds the Raft's package, and reads with Go's parser
//!    which parts are written. `Snapshot` is still empty, so no run will ask for one.
//! 2. **Build it twice.** `raft-labs` adds a recorder through Go's `-overlay`, so no file of the
//!    student changes. One program is the course's tests in virtual time. The other is a child
//!    process that holds all peers, and does nothing unless it is asked.
//! 3. **Run it.** [`driver`] is the network, the disks and the clients of that child. Its directed
//!    scenario `voter-restarts` waits for a vote, crashes the voter, and starts it again. The
//!    course's tests bring their own faults, and the command only gives each a seed.
//! 4. **Record.** Either way, a run becomes a recording of `raft-recording`: one line for each
//!    message, apply and change of state, with the student's line that did it. It is the only way
//!    in; `log_import` turns plain logs and etcd's traces into recordings, too. A recording states
//!    its length, and its recorder notes what it could not read.
//! 5. **Check.** `recording/checks` looks for two facts that contradict each other: peer 1 sent a
//!    vote in term 2, and restarts in term 2 without one. That is a *finding*. If a run fails without
//!    one, `recording/stall` explains where its commands got stuck, and `go_test` reads the
//!    tester's message. The *coverage* says which rules had the facts that they need.
//! 6. **Decide.** `verdict` groups the failures of all runs by *cause*. Forty runs lose a vote and
//!    two of them go on to elect two leaders: that is one cause, as harmful as its worst consequence.
//!    Without any failure, it looks for *gaps*, such as an incomplete recording or a scenario that
//!    never ran. Only runs without a gap pass.
//! 7. **Report.** `sim/src/cli/summary.rs` prints the worst cause in full and the others in a line
//!    each, in the sentences of `recording/wording`. It saves a recording of each. `raft-sim play`
//!    and the page take that file through steps 5 and 6 again, so they give the same verdict.

#![allow(missing_docs, reason = "nobody publishes this crate")]

pub mod driver;
pub mod verdict;
