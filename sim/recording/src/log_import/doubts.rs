//! The reasons why the recording of a plain log may not show what really happened.
//!
//! While patterns are marked as guessed:
//!
//! - Skipped applies are not reported.
//! - If the log never mentions restarts, a decreasing commit or apply index is assumed to be a
//!   restart. The report shows the first one.
//! - An election whose term contradicts the peer's other lines is assumed to be late output from a
//!   killed peer. The report shows the first one. A candidate's vote for itself is not counted.

use raft_model::say;
use raft_model::scenario::TextStyle;
use strum::{IntoStaticStr, VariantArray};

use crate::recording::{Action, Finding, Recording, Symptom};

/// Something that was guessed while a log was read. The recording's first line keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(super) enum Doubt {
    EtcdLog,
    Proposed,
    TimeJumpsBack,
    SeveralRuns,
    OrderUnknown,
    SeveralRecords,
    SeveralClusters,
    MayBeOneRun,
    RestartAssumed,
    LineSkipped,
    ArrivalsAssumed,
}

impl Doubt {
    const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    pub(super) fn key(self) -> &'static str {
        self.into()
    }

    /// Why the log cannot pass with this doubt, as the words after "no verdict".
    pub(super) fn gap(self, place: &str) -> Option<String> {
        Some(match self {
            Self::TimeJumpsBack => format!("timestamps jump backwards at {place}"),
            Self::OrderUnknown => format!("the order of the lines is unknown at {place}"),
            Self::SeveralRecords => format!("{place} has several records on one line"),
            Self::SeveralClusters => "the members may belong to several clusters".into(),
            Self::MayBeOneRun => format!("{place} may be part of the same run"),
            _ => return None,
        })
    }

    #[expect(clippy::too_many_lines, reason = "a table")]
    fn sentence(self, place: &str, has_finding: bool, style: TextStyle) -> String {
        match self {
            Self::Proposed if has_finding => say!(
                style,
                "The patterns were inferred from the log. Before you trust the finding, check that \
                 the lines it cites were interpreted correctly.",
                "模式是根据日志猜测的。相信这个结论之前，请核对它引用的行是否真是这个意思。"
            ),
            Self::Proposed => say!(
                style,
                "The patterns were inferred from the log, so they may miss a bug.",
                "模式是根据日志猜测的，因此可能漏掉错误。"
            ),
            Self::EtcdLog => {
                say!(style, "etcd logs only its elections.", "etcd 的日志只记录选举。")
            }
            Self::TimeJumpsBack => say!(
                style,
                "Timestamps jump backwards at {place}, so the lines before and after it are \
                 checked separately. The files may overlap, or the patterns may match only part of \
                 each timestamp.",
                "时间在 {place} 处倒退，因此其前后的行分开判定。\
                 可能是文件之间有重叠，也可能是模式只读到了时间的一部分。"
            ),
            Self::SeveralRuns => say!(
                style,
                "Timestamps and terms reset at {place}, so a new run starts there.",
                "时间和任期在 {place} 处重新开始，因此从那里起是另一次运行。"
            ),
            Self::OrderUnknown => say!(
                style,
                "A peer's state goes backwards at {place}, but no timestamp confirms the order of \
                 the lines. Put the oldest line first.",
                "节点在 {place} 处倒退，但没有时间能表明这一行更晚。请把最早的行放在最前面。"
            ),
            Self::SeveralRecords => say!(
                style,
                "Only the first record at {place} was read. Export the log as JSON Lines, with one \
                 object per line.",
                "{place} 只读取了第一条记录。请把日志导出为 JSON Lines，每行一个对象。"
            ),
            Self::SeveralClusters => say!(
                style,
                "The member at {place} never communicates with the first member, directly or \
                 indirectly, so they are checked separately. Pass the logs of one cluster at a \
                 time.",
                "{place} 的成员与第一个成员之间没有任何直接或间接的消息，因此分开判定。\
                 请每次只提供一个集群的日志。"
            ),
            Self::MayBeOneRun => say!(
                style,
                "{place} is checked separately, although it may not be a separate run. If it is \
                 the same run, concatenate the files.",
                "{place} 被分开判定，但没有证据表明它是另一次运行。如果是同一次运行，请合并这些文件。"
            ),
            Self::RestartAssumed => say!(
                style,
                "An index decreases at {place}, so a restart is assumed. If the peer did not \
                 restart, this is a bug.",
                "{place} 处的索引倒退，这被当作一次重启。如果节点并未重启，那就是一个错误。"
            ),
            Self::LineSkipped => say!(
                style,
                "At {place}, a peer starts an election in a term that contradicts its other lines. \
                 This is assumed to be late output from a killed peer. If no peer was killed, this \
                 is a bug.",
                "{place} 处的节点参选的任期与它的其他行矛盾，这被当作已终止节点迟到的输出。\
                 如果没有节点被终止，那就是一个错误。"
            ),
            Self::ArrivalsAssumed => say!(
                style,
                "The log does not show whether some messages were delivered. They are drawn as \
                 delivered.",
                "有些消息是否到达，日志中没有说明。图中把它们画成已到达。"
            ),
        }
    }
}

impl Recording {
    /// What a reader must know before trusting the verdict on a plain log; empty for other
    /// recordings.
    pub fn doubts(&self, style: TextStyle) -> Vec<String> {
        let first = self.findings().first().filter(|_| self.header.understood.is_some());
        let sentence = |doubt: Doubt| {
            Some(doubt.sentence(self.header.doubts.get(doubt.key())?, first.is_some(), style))
        };
        let gap = first.and_then(|finding| likely_gap(self, finding, style));
        gap.into_iter().chain(Doubt::ALL.into_iter().filter_map(sentence)).collect()
    }
}

/// Names the lines whose absence from the patterns would explain a finding.
fn likely_gap(recording: &Recording, finding: &Finding, style: TextStyle) -> Option<String> {
    use Symptom::*;
    let [understood, all] = recording.header.understood?;
    let has = |is: fn(&Action) -> bool| recording.events().iter().any(|event| is(&event.action));
    let states_term = |which: usize| {
        let mut events = recording.events_of(finding.sightings[which].moment.events).iter();
        events.any(|it| matches!(it.action, Action::State { state, .. } if state.term.is_some()))
    };
    let start = Action::Start { peer: recording.number_of(finding.sightings[1].id) };
    let earlier = &recording.events()[..recording.lines_of(finding.moment().events).start];
    let case = earlier.iter().rev().take_while(|event| event.action != Action::Case);
    let has_restarted = case.filter(|event| event.action == start).count() > 1;
    let gap = match finding.symptom {
        TermFalls | CommitFalls | AppliesOutOfOrder | CommittedEntryCut | LeaderCutsLog
            if !has(|action| matches!(action, Action::Start { .. })) =>
        {
            say!(style, &"a restart (the start event)", &"重启（事件 start）")
        }
        TermFalls | CommitFalls | AppliesOutOfOrder if has_restarted => {
            return Some(say!(
                style,
                "This may be a false positive if a killed peer keeps logging after its restart.",
                "如果已终止的节点在重启之后仍有输出，这个结论可能是误报。"
            ));
        }
        _ if understood == all => return None,
        TwoLeaders | TwoVotes if !(states_term(0) && states_term(1)) => {
            say!(style, &"a term change", &"任期的每一次变化")
        }
        AppliesOutOfOrder => say!(
            style,
            &"an applied entry or snapshot (apply snapshot=true)",
            &"应用的每个条目和快照（apply snapshot=true）"
        ),
        LeaderLacksEntry
        | CommitWithoutMajority
        | FollowerCommitsAlone
        | CommitsDiffer
        | EntriesLost
        | LogsDiffer
        | TermsOutOfOrder
        | OldTermCommitted => say!(
            style,
            &"an entry that a peer appends or removes (log, truncate)",
            &"节点保存或删除的每个条目（log、truncate）"
        ),
        _ => return None,
    };
    Some(say!(
        style,
        "This may be a false positive if the patterns miss {gap}.",
        "如果没有模式匹配{gap}，这个结论可能是误报。"
    ))
}

impl Recording {
    /// How many lines of a plain log the patterns understood, and how many it has.
    pub fn lines_understood(&self) -> Option<[u64; 2]> {
        self.header.understood
    }

    /// The lines of a plain log behind the world's event with this number, each after its place.
    pub fn log_lines_of(&self, event: u64) -> Vec<String> {
        let lines = self.lines_of(event).filter(|_| self.header.understood.is_some());
        let shown = lines.filter_map(|line| self.quote(line)).map(|quote| {
            format!("{}:{}  {}", quote.file, quote.number, quote.text().unwrap_or_default())
        });
        let mut shown: Vec<String> = shown.collect();
        shown.dedup();
        shown
    }

    /// Returns true if a plain log does not say whether this flight of the world arrived.
    pub fn is_arrival_assumed(&self, flight: u64) -> bool {
        let end = self.flights.all.get(crate::recording::position(flight)).and_then(|it| it.end);
        self.header.doubts.contains_key(Doubt::ArrivalsAssumed.key())
            && end.is_some_and(|end| {
                self.events[end].source.is_none() && self.events[end].action.peer().is_some()
            })
    }
}
