//! Scenes: scripts of a few Raft peers and what they print, compared line by line.
//!
//! A scene is a text file of commands, each followed by the output that is expected of it. Grammar,
//! commands and output are those of etcd raft's interaction tests, and of its quorum and
//! configuration tests, so that either project's files can be played by the other's peers.
//! `docs/scenes.md` describes them.
//!
//! ```
//! let scene = "\
//! add-nodes 1 voters=(1) index=2
//! ----
//! INFO 1 switched to configuration voters=(1)
//! INFO 1 became follower at term 0
//! INFO newRaft 1 [peers: [1], term: 0, commit: 2, applied: 2, lastindex: 2, lastterm: 1]
//! ";
//! let played = raft_scenes::play("scene.txt", scene, raft_scenes::Mode::Strict)?;
//! assert!(played.mismatches.is_empty());
//! # Ok::<(), raft_scenes::Unplayable>(())
//! ```
//!
//! # Grammar
//!
//! ```text
//! command argument … key=value key=(a,b)
//! input line
//! ----
//! expected output
//! ```
//!
//! Between steps, blank lines and lines that begin with `#` are comments.
//!
//! Input lines are further commands that print into the same output, or the parts of a membership
//! change. A backslash at the end of a line continues it. Output that contains blank lines stands
//! between two pairs of `----`. Files may be UTF-8 or UTF-16 with any line ends.
//!
//! In the output, `INFO`, `DEBUG`, `WARN` and `ERROR` begin the log lines of a peer. If a command
//! concerns several peers, a title such as `> 1 handling Ready` names the peer that acts. A new
//! scene is easier to read if it uses `log-level none` until it reaches its point.
//!
//! # Rarer commands and arguments
//!
//! - `set-randomized-election-timeout 1 timeout=5` holds until the peer draws a new time-out.
//! - `propose-conf-change` takes `transition=explicit` or `implicit`, or `v1=true` for the old
//!   form. Without a change it leaves a joint configuration.
//! - `process-append-thread 1` and `process-apply-thread 1` do the oldest write or application,
//!   with `async-storage-writes=true`.
//! - `deliver-msgs`, `hold-msgs` and `duplicate-msgs` select messages with `type=MsgApp`, `from=1`
//!   and `n=2` (the oldest two). `release-msgs` puts the held messages behind all others.
//! - `stabilize` takes `log-level=`.
//! - `send-snapshot 1 3` sends a snapshot by hand. With `request-snapshot 3` a follower asks for
//!   one.
//! - `send-msg 2 1 type=MsgHeartbeat term=3 commit=99` sends a made-up message. It also takes
//!   `log-term`, `index`, `hint`, `reject` and `entries=(1,2)` (their terms).
//! - `report-unreachable 1 2` and `report-snapshot 1 2 status=failure` are reports of the
//!   application.
//! - `committed` and `vote` compute quorums without peers, see `quorum.rs`. `simple`, `enter-joint`
//!   and `leave-joint` compute membership changes, see `confchange.rs`.
//!
//! # Settings of `add-nodes`
//!
//! The defaults are those of etcd's tests.
//!
//! - Members and log: `learners`, `voters-outgoing`, `learners-next`, `autoleave`, `content`,
//!   `log=(1,1,2)` (the terms of the entries after `index`), `term`, `vote`, `commit`.
//! - Elections: `election-tick=3`, `heartbeat-tick=1`, `seed`, `priority`, `prevote`,
//!   `checkquorum`.
//! - Reads: `read-only=safe` or `lease-based`, `pending-reads`.
//! - Persistence: `async-storage-writes`, `self-ack=on-persist` or `on-append`,
//!   `give-up-disk-after`.
//! - Messages: `appends=eager` or `coalesced`, `inflight`, `inflight-bytes`, `max-size`,
//!   `max-committed-size-per-ready`, `max-uncommitted`, `broadcast-commit`, `share-commit`,
//!   `forward-proposals`.
//! - Changes: `step-down-on-removal`, `disable-conf-change-validation`, `give-up-snapshot-after`.
//!
//! # Safety checks
//!
//! After every event the runner checks the five properties of the paper's figure 3, votes,
//! majorities, the order of what is applied, the freshness of reads, and that no message promises
//! what is not on disk.
//!
//! # The scenes of etcd
//!
//! With etcd raft beside this repository:
//!
//! ```text
//! cargo xtask scenes ../raft/testdata ../raft/quorum/testdata ../raft/confchange/testdata
//! ```
//!
//! `docs/divergence.md` explains the four that differ. The others pass byte for byte, in the text
//! of version 3.6 with two changes of 3.7: a refused membership change is printed as `transition:…
//! changes:{type:… node_id:…}`, and members are hexadecimal. In 3.6 itself
//! `confchange_v2_add_single_explicit` passes only with `--semantic`. Older copies differ in
//! `MustSync`, `pendingSnap`, `Commit:`, `commit=`, `Witness:`, message names, line breaks and
//! empty appends.
//!
//! The runner uses etcd's defaults, but reads differ, as `docs/divergence.md` says.

#![allow(missing_docs, reason = "nobody publishes this crate")]

mod confchange;
mod diff;
mod env;
mod files;
mod quorum;
mod rules;
mod runner;
mod safety;
mod script;
// The simulator uses the same file. Depending on the whole simulator would make the build too slow.
#[path = "../../../sim/src/input/text.rs"]
pub mod text;

pub use self::files::{Report, play_folder, read, replace, scenes_in};
pub use self::runner::{Mode, Played, Unplayable, play};

/// The result of a command.
type Result<T, E = Trouble> = std::result::Result<T, E>;

/// The reason why a command failed.
#[derive(Debug, thiserror::Error)]
enum Trouble {
    /// A peer or its storage refused the command. The reason is printed as part of the scene.
    #[error("{0}")]
    Refused(String),
    /// The scene is invalid and cannot be continued.
    #[error("{0}")]
    Nonsense(String),
}

/// Creates the error for an invalid scene.
fn nonsense<T>(reason: impl Into<String>) -> Result<T> {
    Err(Trouble::Nonsense(reason.into()))
}
