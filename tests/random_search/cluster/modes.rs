//! Counts of the settings, calls and faults that runs have met. A search that has never met a mode
//! says nothing about it.

macro_rules! modes {
    ($($mode:ident $text:literal)*) => {
        /// Something that a run can meet.
        #[derive(Clone, Copy, Debug)]
        pub(crate) enum Mode {
            $($mode,)*
        }

        const TEXTS: &[&str] = &[$($text,)*];
    };
}

modes! {
    GivenPeers "first members from Config::peers"
    UnequalElectionTicks "election_tick differs among voters"
    SlowHeartbeats "heartbeat_tick above 1"
    PreVote "pre_vote"
    CheckQuorum "check_quorum"
    Leases "read_only: all voters use leases"
    UnequalReadOnly "read_only differs among voters"
    FewReads "a low max_pending_reads"
    SmallAppends "a low max_size_per_msg"
    FewInflight "a low max_inflight_msgs"
    InflightBytes "max_inflight_bytes"
    UncommittedSize "max_uncommitted_size"
    SmallBatches "max_committed_size_per_ready"
    NoForwarding "forward_proposals off"
    NoBroadcast "broadcast_commit off"
    NoValidation "validate_conf_changes off"
    SnapshotsNeverGivenUp "give_up_snapshot_after 0"
    DiskNeverGivenUp "give_up_disk_after 0"
    Priorities "priority differs among voters"
    NoSharedCommit "share_commit off"
    SelfAckOnAppend "self_ack: on append"
    EagerAppends "appends: eager"
    RemovedLeaderStays "a leader stays after its removal"
    SeveralWrites "async_persist with several writes under way"
    SeveralReported "one on_persisted for several writes"
    OwnConfirmations "take_responses and receive"
    SlowApply "several batches wait for the apply thread"
    PartOfBatch "on_applied within a batch"
    SeveralOpen "a Ready is taken before the last one is advanced"
    Borrowing "ready_into, step_from and advance_ref"
    ForeignReady "advance_ref with the Ready of another peer"
    TickMany "tick_many with several ticks"
    WriteFailed "write_failed"
    ReadyGivenUp "a Ready is given up without a word"
    CrashAfterSnapshot "a crash after the snapshot of a Ready"
    CrashAmidEntries "a crash amid the entries of a Ready"
    CrashBeforeHardState "a crash before the hard state of a Ready"
    CrashOfCandidate "a crash of a candidate whose vote is not on disk"
    TermFromLog "a start with a log that is newer than the stored term"
    CommitFromLog "a start with two changes after the stored commit index"
    ReplayOfMembers "a start from before the stored members"
    LostWrites "a disk loses acknowledged writes"
    OldTail "such a disk has entries again that were replaced"
    RepeatedStart "reads after two starts from the same state of a disk"
    LeaderDiskStalls "a leader's disk stalls"
    ProgressWithoutDisk "progress while a leader's disk hangs for good"
    FollowerRead "a follower's read is answered"
    ContextUsedAgain "a read uses the context of an earlier one"
    OldReadAnswer "an old answer arrives while a read waits"
    ReadAtDeposedLeader "a read at a deposed leader with leases"
    TransferCampaign "a campaign by order of the leader"
    SnapshotInstalled "a snapshot is installed"
    JointMembers "a joint configuration is applied"
    RefusedChange "a committed change is refused"
    ReplayOfRefusal "a replay passes a refused change"
    SkippedChange "a replay skips a change that the stored members contain"
    BareReplay "a replay of changes from a Storage with only the required methods"
    ReplayWithoutSnapshot "a replay of changes without any snapshot"
    IndexedReplay "a replay of changes with members_index"
    ReadWithStartId "a follower's read is answered after set_start_id"
    ReadWithoutEntryContext "a follower's read is answered without Entry::context"
    AllDisksSlow "progress while each flush takes more than two election time-outs"
    SomeDisksSlow "progress while only some flushes do"
    SlowApplyThreads "progress with slow apply threads"
    SlowNetwork "progress on a slow network"
    SlowElection "an election in a slow cluster"
    NoSuccessor "a leader with a slow disk is needed for the quorum"
    TooManyReads "load above max_pending_reads"
    TooMuchUncommitted "load above max_uncommitted_size"
    TooMuchInflight "load that fills a follower's window of appends"
    IsolatedRead "a read ends at a peer that stays cut off"
}

/// For each mode the number of runs that have met it.
#[derive(Clone)]
pub(crate) struct Modes([u64; TEXTS.len()]);

impl Default for Modes {
    fn default() -> Self {
        Self([0; TEXTS.len()])
    }
}

impl Modes {
    /// Notes that this run has met `mode`, if `met` is true.
    pub(crate) fn note(&mut self, mode: Mode, met: bool) {
        self.0[mode as usize] |= u64::from(met);
    }

    /// Adds what another part of the same run has met.
    pub(crate) fn add(&mut self, part: &Self) {
        self.0.iter_mut().zip(part.0).for_each(|(own, met)| *own |= met);
    }

    /// Counts another run.
    pub(crate) fn count(&mut self, run: &Self) {
        self.0.iter_mut().zip(run.0).for_each(|(own, met)| *own += met);
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = (&'static str, u64)> {
        TEXTS.iter().copied().zip(self.0)
    }
}
