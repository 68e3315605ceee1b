//! The course that a recorded Raft was written for.

/// The course whose names the advice uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Course {
    /// MIT 6.824 or 6.5840.
    Mit,
    /// TinyKV.
    TinyKv,
    /// Any other Raft.
    #[default]
    None,
}

impl Course {
    pub(super) fn of(made_by: &str) -> Self {
        match made_by {
            "6.5840" | "6.824" => Self::Mit,
            "TinyKV" => Self::TinyKv,
            _ => Self::None,
        }
    }
}
