//! The three ways to start a peer.

use super::RawNode;
use crate::config::Config;
use crate::error::{Result, StartError};
use crate::proto::eraftpb::{ConfState, HardState};
use crate::storage::{RaftState, Storage};
use crate::trace::Tracer;

/// # Starting a peer
///
/// | situation | function | storage |
/// | --- | --- | --- |
/// | a new cluster | [`first_start`](Self::first_start) on every member | contains the same members on each peer, and nothing else |
/// | the peer ran before | [`restart`](Self::restart) | as the peer left it. Set [`Config::applied`], too. |
/// | a new peer in a running cluster | [`join`](Self::join), then let the leader propose to add it | empty |
/// | the peer has lost its disk | [`join`](Self::join) with a **new id**; let the leader remove the old id and add the new one | empty |
///
/// [`new`](Self::new) accepts every storage, and uses [`Config::peers`] if the storage contains no
/// members. It is for programs that always start with the same settings.
impl<S: Storage> RawNode<S> {
    /// Starts a member of a new cluster. The storage of each member contains the same members, for
    /// example from [`MemStorage::with_voters`](crate::MemStorage::with_voters).
    ///
    /// # Errors
    /// Returns [`StartError`] if the storage contains no members, or already contains a term or
    /// entries. See also [`new`](Self::new).
    pub fn first_start(config: &Config, storage: S) -> Result<Self> {
        Self::first_start_with_tracer(config, storage, ())
    }

    /// Restarts a peer from its storage. [`Config::applied`] is the last index that its state
    /// machine has applied.
    ///
    /// # Errors
    /// Returns [`StartError::Empty`] if the storage is empty. The peer has then lost its disk, and
    /// must [`join`](Self::join) with a new id. See also [`new`](Self::new).
    pub fn restart(config: &Config, storage: S) -> Result<Self> {
        Self::restart_with_tracer(config, storage, ())
    }

    /// Starts a new peer of a running cluster. It waits until a leader sends the log or a snapshot,
    /// and learns the members from there.
    ///
    /// The cluster must never have used [`Config::id`], and this function cannot check that. A peer
    /// that has lost its disk has forgotten its votes and the entries that it has acknowledged, but
    /// the others still rely on them. Under its old id it could help to elect a second leader in a
    /// term, or a leader that lacks a committed entry.
    ///
    /// # Errors
    /// Returns [`StartError::NotEmpty`] if the storage is not empty. See also [`new`](Self::new).
    pub fn join(config: &Config, storage: S) -> Result<Self> {
        Self::join_with_tracer(config, storage, ())
    }
}

/// # Starting a peer that logs
///
/// ```
/// # use raft_core::{Config, Event, MemStorage, RawNode, describe};
/// # let (config, storage) = (Config::new(1), MemStorage::with_voters([1]));
/// let mut peer = RawNode::restart_with_tracer(&config, storage, Vec::<Event>::new())?;
/// // After each `Ready`:
/// for (level, line) in peer.tracer_mut().drain(..).filter_map(|it| describe::log_line(config.id, &it)) {
///     eprintln!("{level} {line}");
/// }
/// # Ok::<(), raft_core::Error>(())
/// ```
impl<S: Storage, T: Tracer> RawNode<S, T> {
    /// Like [`first_start`](RawNode::first_start), with a tracer that receives all events of this peer.
    ///
    /// # Errors
    /// See [`first_start`](RawNode::first_start).
    pub fn first_start_with_tracer(config: &Config, storage: S, tracer: T) -> Result<Self> {
        let found = Found::of(&storage)?;
        if found.past {
            return Err(StartError::NotEmpty.into());
        }
        if !found.members {
            return Err(StartError::NoMembers.into());
        }
        Self::with_tracer(config, storage, tracer)
    }

    /// Like [`restart`](RawNode::restart), with a tracer that receives all events of this peer.
    ///
    /// # Errors
    /// See [`restart`](RawNode::restart).
    pub fn restart_with_tracer(config: &Config, storage: S, tracer: T) -> Result<Self> {
        let found = Found::of(&storage)?;
        if !found.past && !found.members {
            return Err(StartError::Empty.into());
        }
        Self::with_tracer(config, storage, tracer)
    }

    /// Like [`join`](RawNode::join), with a tracer that receives all events of this peer.
    ///
    /// # Errors
    /// See [`join`](RawNode::join).
    pub fn join_with_tracer(config: &Config, storage: S, tracer: T) -> Result<Self> {
        let found = Found::of(&storage)?;
        if found.past || found.members {
            return Err(StartError::NotEmpty.into());
        }
        Self::with_tracer(&Config { peers: [].into(), ..config.clone() }, storage, tracer)
    }
}

/// The kind of data in a storage.
struct Found {
    /// True if there is a term, a vote, an entry or a snapshot.
    past: bool,
    members: bool,
}

impl Found {
    fn of(storage: &impl Storage) -> Result<Self> {
        let RaftState { hard_state, conf_state } = storage.initial_state()?;
        let past = hard_state != HardState::default() || storage.last_index()? > 0;
        Ok(Self { past, members: conf_state != ConfState::default() })
    }
}
