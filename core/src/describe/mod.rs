//! Text forms of messages and states, as in etcd raft.
//!
//! People who have debugged etcd, CockroachDB or TiKV know this format. The scripts of
//! `docs/scenes.md` compare it byte by byte. Example of a message:
//!
//! ```text
//! 1->2 MsgApp Term:3 Log:2/4 Commit:4 Entries:[3/5 EntryNormal "x"]
//! ```
//!
//! In term 3, peer 1 sends an entry to peer 2. The entry has term 3 and index 5. The entry before
//! it has term 2 and index 4. The sender's commit index is 4. The term is always written before the
//! index. Ids in messages and log lines are hexadecimal, as in etcd.

mod entry;
mod log_line;
mod message;
mod progress;
mod quote;
mod ready;
mod state;
mod storage;

pub use self::entry::{conf_changes, entries, entry, entry_type};
pub use self::log_line::{Level, log_line};
pub use self::message::{message, message_name, message_type, message_type_of};
pub use self::progress::{progress, progress_map, progress_state};
pub use self::ready::{async_ready, ready};
pub use self::state::{conf_state, hard_state, role, role_name, snapshot, soft_state};
pub use self::storage::{response, storage_append, storage_applied, storage_apply};

#[cfg(test)]
mod tests;
