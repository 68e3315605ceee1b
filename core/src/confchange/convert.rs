//! Conversion between membership changes and log entries, in the old and the new format.

use crate::error::{ConfChangeError, Malformed};
use crate::proto::eraftpb::{
    ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, Entry,
    EntryType,
};

/// Returns `None` if `change` does not enter a joint configuration. Otherwise returns whether the
/// leader later leaves the joint configuration automatically.
///
/// # Errors
/// Returns an error if the schema does not contain the transition.
pub fn enters_joint(change: &ConfChangeV2) -> Result<Option<bool>, ConfChangeError> {
    let number = change.transition;
    match ConfChangeTransition::try_from(number) {
        Ok(ConfChangeTransition::Auto) => Ok((change.changes.len() > 1).then_some(true)),
        Ok(ConfChangeTransition::Implicit) => Ok(Some(true)),
        Ok(ConfChangeTransition::Explicit) => Ok(Some(false)),
        Err(_) => Err(ConfChangeError::UnknownTransition(number)),
    }
}

/// Returns true if `change` leaves a joint configuration. It is then empty, except for its context.
pub fn leaves_joint(change: &ConfChangeV2) -> bool {
    change.transition == i32::from(ConfChangeTransition::Auto) && change.changes.is_empty()
}

/// Rejects a change that no peer could ever apply.
///
/// # Errors
/// Returns an error if the schema does not contain a type or the transition.
pub fn check(change: &ConfChangeV2) -> Result<(), ConfChangeError> {
    enters_joint(change)?;
    for single in &change.changes {
        let number = single.change_type;
        ConfChangeType::try_from(number).map_err(|_| ConfChangeError::UnknownType(number))?;
    }
    Ok(())
}

impl From<ConfChange> for ConfChangeV2 {
    fn from(change: ConfChange) -> Self {
        let single = ConfChangeSingle { change_type: change.change_type, node_id: change.node_id };
        Self { transition: 0, changes: [single].to_vec(), context: change.context }
    }
}

impl From<ConfChange> for Entry {
    /// Creates an entry in the old format, which TinyKV and all older peers understand.
    fn from(change: ConfChange) -> Self {
        let data = prost::Message::encode_to_vec(&change).into();
        Self { entry_type: EntryType::EntryConfChange.into(), data, ..Self::default() }
    }
}

impl From<ConfChangeV2> for Entry {
    /// Creates an entry in the new format.
    fn from(change: ConfChangeV2) -> Self {
        let data = prost::Message::encode_to_vec(&change).into();
        Self { entry_type: EntryType::EntryConfChangeV2.into(), data, ..Self::default() }
    }
}

/// The membership change in a committed entry, or `None` for a normal entry.
///
/// # Errors
/// Returns [`Malformed`] if the type is unknown or the data cannot be decoded.
pub fn conf_change_of(entry: &Entry) -> Result<Option<ConfChangeV2>, Malformed> {
    let decoded = match EntryType::try_from(entry.entry_type) {
        Ok(EntryType::EntryNormal) => return Ok(None),
        Ok(EntryType::EntryConfChange) => {
            <ConfChange as prost::Message>::decode(entry.data.clone()).map(ConfChangeV2::from)
        }
        Ok(EntryType::EntryConfChangeV2) => prost::Message::decode(entry.data.clone()),
        Err(_) => return Err(Malformed::UnknownEntryType(entry.entry_type)),
    };
    decoded.map(Some).map_err(|_| Malformed::ConfChange)
}
