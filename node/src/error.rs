//! The errors of a node.

use std::fmt;

/// The result type of this crate.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// Why a request failed, or why a node stopped. Of the failed requests, only one with
/// [`Unknown`](Self::Unknown) may take effect.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The command returned this error, panicked or ran too long, or the request is not allowed.
    #[error("{0}")]
    Refused(String),
    /// This member cannot serve the request now. It is safe to retry, here or at another member.
    #[error("{0}")]
    Unavailable(String),
    /// Too many requests are waiting, or recent idempotency keys fill their memory. It is safe to
    /// retry.
    #[error("overloaded: too many pending requests or recent idempotency keys")]
    Overloaded,
    /// The request takes effect once or never.
    #[error("the outcome is unknown: {0}")]
    Unknown(String),
    /// This node is no longer a member.
    #[error("this member was removed from its cluster")]
    Removed,
    /// The options do not fit each other, the data or the cluster.
    #[error("{0}")]
    Config(String),
    /// The disk is full. Free some space and start again.
    #[error("the disk is full: {0}")]
    DiskFull(String),
    /// A file has a wrong checksum or content.
    #[error("corrupt data: {0}")]
    Damaged(String),
    /// Another failure of a file or a socket.
    #[error("{0}")]
    Io(String),
    /// The member cannot apply its log, for example because a command that release 0.4.0 has
    /// logged panics.
    #[error("{0}")]
    Apply(String),
    /// The member does not lead in the term of a [`write_as_leader`](crate::Node::write_as_leader).
    #[error("this member is not the leader for the requested term")]
    NotLeader,
}

impl Error {
    pub(crate) fn io(subject: impl fmt::Display, error: &std::io::Error) -> Self {
        match error.kind() {
            std::io::ErrorKind::StorageFull => Self::DiskFull(subject.to_string()),
            _ => Self::Io(format!("{subject}: {error}")),
        }
    }
}

/// The same as `Display`, because a `main` that returns an error prints this form.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl From<raft_kv::Error> for Error {
    fn from(error: raft_kv::Error) -> Self {
        match error {
            raft_kv::Error::Inconsistent(reason) => Self::Apply(reason),
            other => Self::Damaged(other.to_string()),
        }
    }
}
