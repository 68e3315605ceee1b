//! Groups of message types.

use crate::error::Malformed;
use crate::proto::eraftpb::{Message, MessageType};

/// Decodes the type of `message`. An unknown number is an error. It must not become `MsgHup`, which
/// has the number 0.
pub(crate) fn message_type(message: &Message) -> Result<MessageType, Malformed> {
    let number = message.msg_type;
    MessageType::try_from(number).map_err(|_| Malformed::UnknownType(number))
}

/// Types that a peer accepts only from its own application.
pub(crate) fn is_local(kind: MessageType) -> bool {
    use MessageType::{MsgBeat, MsgCheckQuorum, MsgHup, MsgSnapStatus, MsgUnreachable};
    matches!(kind, MsgHup | MsgBeat | MsgUnreachable | MsgSnapStatus | MsgCheckQuorum)
}

/// Types whose term is ignored.
pub(crate) fn is_termless(kind: MessageType) -> bool {
    is_local(kind) || matches!(kind, MessageType::MsgPropose | MessageType::MsgReadIndex)
}

/// Answers that are accepted only from members. The answer to a read is not in this group, because
/// the leader that sent it may have been removed since.
pub(crate) fn is_response(kind: MessageType) -> bool {
    use MessageType::{
        MsgAppendResponse, MsgHeartbeatResponse, MsgRequestPreVoteResponse, MsgRequestVoteResponse,
    };
    matches!(
        kind,
        MsgAppendResponse
            | MsgHeartbeatResponse
            | MsgRequestVoteResponse
            | MsgRequestPreVoteResponse
    )
}

pub(crate) fn is_from_leader(kind: MessageType) -> bool {
    use MessageType::{MsgAppend, MsgHeartbeat, MsgSnapshot};
    matches!(kind, MsgAppend | MsgHeartbeat | MsgSnapshot)
}

/// The context of a vote request whose candidate campaigns because of a leadership transfer.
pub(super) const CAMPAIGN_TRANSFER: &[u8] = b"CampaignTransfer";

/// Returns true if the leader asked the candidate to campaign.
pub(super) fn is_transfer(message: &Message) -> bool {
    message.context == CAMPAIGN_TRANSFER
}
