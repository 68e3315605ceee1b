//! Were entries applied?

use std::collections::BTreeSet;

use super::blocked_store::{OpenCall, first_open_call};
use super::window::Window;
use super::{Diagnosis, StallRow};
use crate::recording::course::Course;
use crate::recording::{Action, Blockage, Content, Event};

pub(super) fn row(window: &Window<'_>) -> StallRow {
    let applies = window.lines_with(|action| matches!(action, Action::Apply { .. }));
    let of_peers = |find: fn(&Window<'_>, u64) -> Option<StallRow>| {
        window.peers.iter().find_map(|peer| find(window, *peer))
    };
    let trouble = blocked_store(window).or_else(|| of_peers(deadlock)).or_else(|| {
        (window.is_long() && !window.recording.header.elections_only).then_some(())?;
        of_peers(not_applied).or_else(|| not_committed(window)).or_else(|| of_peers(not_learned))
    });
    let missing =
        [Content::Commits, Content::Logs].into_iter().find(|it| !window.recording.has(*it));
    let diagnosis = match missing {
        Some(content) => Diagnosis::Unrecorded(content),
        None if !window.has_commands() => Diagnosis::LaterStage,
        None if applies.is_empty() && window.leader.is_none() => Diagnosis::NeedsLeader,
        None if !window.is_long() => Diagnosis::TooShort,
        None => Diagnosis::EntriesApplied,
    };
    trouble.unwrap_or_else(|| window.row(diagnosis, &applies, &[]))
}

/// The lines of a peer since its last start, up to the end of the window, with their positions.
fn life_of<'a>(window: &Window<'a>, peer: u64) -> Vec<(usize, &'a Action)> {
    let is_in_time = |(_, event): &(usize, &Event)| event.at_us <= window.until_us;
    let lines = window.recording.events.iter().enumerate().take_while(is_in_time);
    let mut life: Vec<_> = lines
        .filter(|(_, event)| event.action.peer() == Some(peer))
        .map(|(line, event)| (line, &event.action))
        .collect();
    let start = life.iter().rposition(|(_, action)| matches!(action, Action::Start { .. }));
    life.drain(..start.unwrap_or(0));
    life
}

/// The store need not be among the window's peers: the tester cannot even stop it.
fn blocked_store(window: &Window<'_>) -> Option<StallRow> {
    let OpenCall { line, store, function } = first_open_call(window.recording)?;
    Some(window.row(Diagnosis::StoreBlocked { store, function }, &[line], &[line]))
}

/// A peer is in a deadlock if it has neither changed nor answered since its threads got stuck.
fn deadlock(window: &Window<'_>, peer: u64) -> Option<StallRow> {
    let is_alive = |action: &Action| match action {
        Action::Send { message, .. } => message.answers.is_some(),
        _ => matches!(action, Action::State { .. } | Action::Log { .. }),
    };
    let life = life_of(window, peer);
    let silent = life.iter().rev().take_while(|(_, action)| !is_alive(action));
    let blocked = silent
        .filter(|(_, action)| matches!(action, Action::Blocked { how, .. } if how.is_about_lock()));
    let mut lines: Vec<usize> = blocked.map(|(line, _)| *line).collect();
    lines.reverse();
    let main_line = lines.iter().copied().find(|line| {
        let action = &window.recording.events[*line].action;
        matches!(action, Action::Blocked { how: Blockage::WaitsWithLock, .. })
    });
    let row = window.row(Diagnosis::Deadlock { peer }, &[*lines.first()?], &lines);
    Some(StallRow { main_line, ..row })
}

/// Finds a command that the peer has committed a while ago and not applied. Commands are compared
/// and not indexes, because a Raft may hide entries from its service.
fn not_applied(window: &Window<'_>, peer: u64) -> Option<StallRow> {
    let recording = window.recording;
    let is_lab = recording.course() != Course::None;
    (is_lab || recording.would_show(Content::Applies)).then_some(())?;
    let (now, commit) = (window.peer(peer), window.peer_before_grace(peer).state.commit?);
    let life = life_of(window, peer);
    let applies = life.iter().filter_map(|(line, action)| match action {
        Action::Apply { command, .. } => Some((*line, command.as_deref())),
        _ => None,
    });
    let (mut lines, mut commands) = (Vec::new(), BTreeSet::new());
    for (line, command) in applies {
        lines.push(line);
        commands.insert(command);
    }
    let at_start = life.iter().find_map(|(_, action)| match action {
        Action::State { state, .. } => state.commit,
        _ => None,
    });
    let committed = now.log.entries_from(now.applied.max(at_start).unwrap_or(0) + 1);
    let (index, _) = committed.take_while(|(index, _)| *index <= commit).find(|(_, entry)| {
        entry.command.as_deref().is_some_and(|it| !it.is_empty() && !commands.contains(&Some(it)))
    })?;
    let last_us = lines.last().map(|line| window.time_of(*line));
    let last = &lines[lines.len().saturating_sub(1)..];
    Some(window.row(Diagnosis::NotApplied { peer, index, last_us }, last, last))
}

/// Finds an entry of the leader's term that a majority has had for a while, and is not committed.
fn not_committed(window: &Window<'_>) -> Option<StallRow> {
    let leader = window.leader?;
    let (earlier, now) = (window.peer_before_grace(leader), window.peer(leader));
    let term = now.state.term.filter(|_| now.leads() && earlier.state.term == now.state.term)?;
    let voters = window.voters_of(leader);
    let (index, _) = earlier.log.entries_from(now.state.commit? + 1).find(|(index, entry)| {
        let has = |voter: &&u64| {
            window.peers.contains(voter)
                && window.peer_before_grace(**voter).log.term(*index) == Some(term)
        };
        entry.term == term && voters.iter().filter(has).count() * 2 > voters.len()
    })?;
    let stores = |action: &Action| matches!(action, Action::Log { peer, after, entries } if *peer == leader && after + entries.len() as u64 >= index);
    let stored = window.lines_with(stores);
    Some(window.row(Diagnosis::NotCommitted { leader, index }, &stored[..stored.len().min(1)], &[]))
}

/// Finds a follower that has had a committed entry for a while, and does not know of the commit.
fn not_learned(window: &Window<'_>, follower: u64) -> Option<StallRow> {
    let leader = window.peer_before_grace(window.leader.filter(|leader| *leader != follower)?);
    let index = leader.state.commit?;
    let term = leader.log.term(index)?;
    let has_entry = window.peer_before_grace(follower).log.term(index) == Some(term);
    (has_entry && window.peer(follower).state.commit? < index)
        .then(|| window.row(Diagnosis::CommitNotLearned { follower, index }, &[], &[]))
}
