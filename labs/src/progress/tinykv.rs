//! The parts of TinyKV's projects 2, 3A and 3B.

use super::code::Code;
use super::part::{Part, Status};
use crate::error::Result;
use crate::lab::RAFTSTORE;
use crate::overlay::Overlay;
use crate::syntax::Node;

pub(super) fn parts(overlay: &Overlay) -> Result<Vec<Status>> {
    let lab = overlay.lab();
    let mut files = overlay.parse(&lab.raft_files())?;
    files.retain(|file| !file.text.contains("var recGivenFile ="));
    let code = Code::new(&files);
    let sends = |message| code.has(|node| builds(node, message));
    let last = code.function("", "newRaft").and_then(|it| it.body.children("List").last());
    let makes_none = last.and_then(|it| it.child("Results")).is_some_and(|it| it.text() == "nil");
    let elections = [
        (makes_none, "`newRaft` returns nil"),
        (code.is_stub("Raft", "tick"), "`tick` is empty"),
        (!sends("MsgRequestVote"), "nothing sends MsgRequestVote"),
    ];
    let replication = [
        (!sends("MsgAppend"), "nothing sends MsgAppend"),
        (!sends("MsgAppendResponse"), "nothing sends MsgAppendResponse"),
        (code.is_stub("RaftLog", "nextEnts"), "`nextEnts` is empty"),
    ];
    let raw_node = [
        (code.is_stub("", "NewRawNode"), "`NewRawNode` is empty"),
        (code.is_stub("RawNode", "HasReady"), "`HasReady` is empty"),
        (code.is_stub("RawNode", "Ready"), "`Ready` is empty"),
        (code.is_stub("RawNode", "Advance"), "`Advance` is empty"),
    ];
    let snapshots = [
        (code.is_stub("Raft", "handleSnapshot"), "`handleSnapshot` is empty"),
        (!sends("MsgSnapshot"), "nothing sends MsgSnapshot"),
    ];
    let transfers = [
        (!sends("MsgTimeoutNow"), "nothing sends MsgTimeoutNow"),
        (code.function("RawNode", "TransferLeader").is_none(), "`TransferLeader` is missing"),
    ];
    let members = [
        (code.is_stub("Raft", "addNode"), "`addNode` is empty"),
        (code.is_stub("Raft", "removeNode"), "`removeNode` is empty"),
        (code.function("RawNode", "ApplyConfChange").is_none(), "`ApplyConfChange` is missing"),
    ];
    let [raftstore, raftstore_members, splits] = raftstore(overlay)?;
    let parts = [
        Some(Status::new(Part::Elections, "2AA", &elections)),
        Some(Status::new(Part::Replication, "2AB", &replication)),
        Some(Status::new(Part::RawNode, "2AC", &raw_node)),
        raftstore,
        Some(Status::new(Part::Snapshots, "2C", &snapshots)),
        Some(Status::new(Part::Transfers, "3A", &transfers)),
        Some(Status::new(Part::Members, "3A", &members)),
        raftstore_members,
        splits,
    ];
    Ok(parts.into_iter().flatten().collect())
}

/// None for a lab that has only the package `raft`.
fn raftstore(overlay: &Overlay) -> Result<[Option<Status>; 3]> {
    let lab = overlay.lab();
    let files = overlay.parse_leniently(&lab.source_files(&lab.sibling(RAFTSTORE)))?;
    let code = Code::new(&files);
    let signs = [
        (code.is_stub("peerMsgHandler", "HandleRaftReady"), "`HandleRaftReady` is empty"),
        (code.is_stub("PeerStorage", "SaveReadyState"), "`SaveReadyState` is empty"),
    ];
    let lacks = |name| !code.has(|node| node.name() == name);
    let members = [(lacks("ApplyConfChange"), "kv/raftstore does not call `ApplyConfChange`")];
    let makes_no_region = lacks("NewRegionId") && lacks("GetNewRegionId");
    let splits = [(makes_no_region, "kv/raftstore does not read `NewRegionId`")];
    let parts = [
        Status::new(Part::Raftstore, "2B", &signs),
        Status::new(Part::RaftstoreMembers, "3B", &members),
        Status::new(Part::Splits, "3B", &splits),
    ];
    Ok(parts.map(|part| (!files.is_empty()).then_some(part)))
}

/// True if the node is this type of message as a value, and not in a `case` or a comparison.
fn builds(node: Node<'_>, message: &str) -> bool {
    node.name().strip_prefix("MessageType_") == Some(message)
        && !matches!(
            node.place(),
            ("CaseClause" | "BinaryExpr" | "IndexExpr", _) | (_, "Sel" | "Key")
        )
}

/// The parts that a test needs besides the one in its label.
pub(super) fn needed_by(is_of_raft: bool, test: &str) -> Vec<Part> {
    // In some years, the tests of 3B have no label.
    match ["Split", "ConfChange", "TransferLeader"].iter().position(|word| test.contains(word)) {
        _ if is_of_raft => Vec::new(),
        Some(0) => vec![Part::Splits],
        Some(_) => vec![Part::RaftstoreMembers],
        None => vec![Part::Raftstore],
    }
}
