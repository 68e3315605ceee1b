//! Text form of background writes.
//!
//! etcd sends messages to an append thread and to an apply thread, which answer with messages. This
//! core has no such threads. It only prints its writes in the form of these messages.

use alloc::string::String;
use core::fmt::Write;

use super::message::{message, write_entries, write_snapshot_line};
use crate::outcome::Ballot;
use crate::proto::eraftpb::{Entry, HardState};
use crate::raft::{PersistConfirmation, Response};
use crate::raw_node::Ready;

/// The message to the append thread for a [`Ready`] of peer `id`, with the responses that wait for
/// it. `None` if there is nothing to write.
pub fn storage_append(id: u64, ready: &Ready, responses: &[Response]) -> Option<String> {
    let own_only =
        |response: &Response| matches!(response, Response::Own(PersistConfirmation::Stored { .. }));
    let nothing = ready.entries.is_empty()
        && ready.hard_state.is_none()
        && ready.snapshot.is_none()
        && responses.iter().all(own_only);
    if nothing {
        return None;
    }
    let HardState { term, vote, commit } = ready.hard_state.unwrap_or_default();
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = write!(text, "{id:x}->AppendThread MsgStorageAppend Term:{term} Log:0/0");
    if commit != 0 {
        let _ = write!(text, " Commit:{commit}");
    }
    if vote != 0 {
        let _ = write!(text, " Vote:{vote}");
    }
    write_entries(&mut text, "", &ready.entries);
    if let Some(snapshot) = &ready.snapshot {
        write_snapshot_line(&mut text, "", snapshot);
    }
    if !responses.is_empty() {
        text.push_str(" Responses:[");
        for one in responses {
            push_indented(&mut text, &response(id, one));
        }
        text.push_str("\n]");
    }
    Some(text)
}

/// The message that asks the apply thread of peer `id` to apply `entries`, or `None` if there are
/// no entries. With `respond` the text also shows the thread's future answer.
pub fn storage_apply(id: u64, entries: &[Entry], respond: bool) -> Option<String> {
    if entries.is_empty() {
        return None;
    }
    let mut text = String::new();
    let _ = write!(text, "{id:x}->ApplyThread MsgStorageApply Term:0 Log:0/0");
    write_entries(&mut text, "", entries);
    if respond {
        text.push_str(" Responses:[");
        push_indented(&mut text, &storage_applied(id, entries));
        text.push_str("\n]");
    }
    Some(text)
}

/// A message or confirmation that waits for a write of peer `id`.
pub fn response(id: u64, response: &Response) -> String {
    let mut text = String::new();
    let confirmation = match response {
        Response::Send(sent) => return message(sent),
        Response::Own(confirmation) => confirmation,
    };
    let _ = match confirmation {
        PersistConfirmation::Append { term, index } => {
            write!(text, "{id:x}->{id:x} MsgAppResp Term:{term} Log:0/{index}")
        }
        PersistConfirmation::Vote { ballot, term } => {
            let name = match ballot {
                Ballot::PreVote => "MsgPreVoteResp",
                Ballot::Vote => "MsgVoteResp",
            };
            write!(text, "{id:x}->{id:x} {name} Term:{term} Log:0/0")
        }
        PersistConfirmation::Commit { index } => {
            write!(text, "AppendThread->{id:x} MsgStorageAppendResp Commit:{index}")
        }
        PersistConfirmation::Stored { term, last, snapshot } => {
            let last = last.unwrap_or_default();
            let head = "MsgStorageAppendResp";
            let done = write!(
                text,
                "AppendThread->{id:x} {head} Term:{term} Log:{}/{}",
                last.term, last.index
            );
            if let Some(snapshot) = snapshot {
                write_snapshot_line(&mut text, "", snapshot);
            }
            done
        }
        PersistConfirmation::Applied { index, .. } => {
            write!(text, "ApplyThread->{id:x} MsgStorageApplyResp Term:0 Log:0/{index}")
        }
    };
    text
}

/// The answer of the apply thread of peer `id` after it has applied these entries.
pub fn storage_applied(id: u64, entries: &[Entry]) -> String {
    let mut text = String::new();
    let _ = write!(text, "ApplyThread->{id:x} MsgStorageApplyResp Term:0 Log:0/0");
    write_entries(&mut text, "", entries);
    text
}

/// Writes each line of `block` on a new line, with two spaces before it.
fn push_indented(text: &mut String, block: &str) {
    for line in block.lines() {
        text.push_str("\n  ");
        text.push_str(line);
    }
}
