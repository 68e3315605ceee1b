//! The machines of a cluster with their disks, and the network between them.

pub(crate) mod disk;
pub(crate) mod in_flight;
pub(crate) mod node;
pub(crate) mod paused_input;
pub(crate) mod refusal;

pub use self::disk::DiskError;
pub use self::node::{EventBuffer, Node, REGION};
