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
//! Four of etcd's scripts differ. The others pass byte for byte, in the text of version 3.6 with
//! two changes of 3.7: a refused membership change is printed as
//! `transition:… changes:{type:… node_id:…}`, and members are hexadecimal. In 3.6 itself,
//! `confchange_v2_add_single_explicit` passes only with `--semantic`, which leaves log lines out of
//! the comparison. Older copies differ in `MustSync`, `pendingSnap`, `Commit:`, `commit=`,
//! `Witness:`, message names, line breaks and empty appends. The runner uses etcd's defaults, but
//! reads differ (`docs/divergence.md`).

#![allow(missing_docs, reason = "nobody publishes this crate")]

mod confchange;
mod env;
mod files;
mod quorum;
mod runner;
mod safety;
mod script;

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
