//! Restores the order in which the lines of a log were written, or says that it is unknown.
//!
//! Tools print the newest line first, and people join rotated files in any order. So a peer's lines
//! are cut into *stretches* wherever its time jumps back. They are put into the order of their times
//! only if they do not overlap, and if the terms agree with that order.
//!
//! Where the order stays unknown, a new case begins. No violation then rests on lines from both
//! sides of that place, and the doubt rules out a pass.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use raft_model::sorting;

use super::cases::Case;
use super::clock::{add_periods, jumps};
use super::{Counter, LogLine};
use crate::log_import::doubts::Doubt;
use crate::log_import::time::has_date;

/// Each line that follows an earlier line of its peer, after that line.
fn successors<'a, 'b>(
    lines: impl Iterator<Item = &'a LogLine<'b>>,
) -> impl Iterator<Item = (&'a LogLine<'b>, &'a LogLine<'b>)>
where
    'b: 'a,
{
    let mut latest = BTreeMap::new();
    lines.filter_map(move |line| Some((latest.insert(line.peer()?, line)?, line)))
}

/// Returns true if the times fall, and more lines suggest the reverse order than their own.
///
/// A long jump back suggests neither: joined files have it, too, and their stretches get sorted.
pub(super) fn is_newest_first<'a, 'b: 'a>(lines: impl Iterator<Item = &'a LogLine<'b>>) -> bool {
    let (mut balance, mut time_falls) = (0_i64, false);
    for (earlier, line) in successors(lines) {
        let Some((earlier_us, time_us)) = earlier.time_us.zip(line.time_us) else { continue };
        time_falls |= time_us < earlier_us;
        if !jumps(earlier_us, time_us) {
            balance += time_us.cmp(&earlier_us).then_with(|| progress(earlier, line)) as i64;
        }
    }
    time_falls && balance < 0
}

/// Compares two lines of a peer by their counters. Within a term, a peer takes its role, sends, and
/// then may win.
fn progress(earlier: &LogLine<'_>, line: &LogLine<'_>) -> Ordering {
    let stage = |line: &LogLine<'_>| {
        let term = line.events.iter().find_map(|event| event.number("term"))?;
        Some(match line.events[0].get("role") {
            Some("\"leader\"") => (term, 2),
            Some(_) => (term, 0),
            None => (term, 1),
        })
    };
    let counter = line.counters().find_map(|(key, value)| {
        let (_, old) = earlier.counters().find(|(other, _)| *other == key)?;
        Some(value.cmp(&old)).filter(|order| order.is_ne())
    });
    counter.or_else(|| Some(stage(line)?.cmp(&stage(earlier)?))).unwrap_or(Ordering::Equal)
}

/// Lines of one peer whose times do not jump back.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Stretch {
    /// The earliest and the latest.
    times_us: [u64; 2],
    /// The first and the last.
    terms: Option<[u64; 2]>,
    peer: u64,
}

/// The stretches, and for each line the position of its own. A line without a peer or a time
/// belongs to that of the line before it.
fn stretches(lines: &[LogLine<'_>]) -> (Vec<Stretch>, Vec<usize>) {
    let (mut all, mut of_lines) = (Vec::<Stretch>::new(), Vec::new());
    let mut open: BTreeMap<u64, (usize, u64)> = BTreeMap::new();
    for line in lines {
        let own = line.peer().and_then(|peer| open.get(&peer).copied());
        let mut at = own.map_or(of_lines.last().copied().unwrap_or(0), |(at, _)| at);
        if let Some((peer, time_us)) = line.peer().zip(line.time_us) {
            if own.is_none_or(|(_, earlier_us)| jumps(earlier_us, time_us)) {
                at = all.len();
                all.push(Stretch { times_us: [time_us; 2], terms: None, peer });
            }
            open.insert(peer, (at, time_us));
            let Stretch { times_us: [from_us, to_us], terms, .. } = &mut all[at];
            (*from_us, *to_us) = (time_us.min(*from_us), time_us.max(*to_us));
            if let Some(term) = line.term() {
                terms.get_or_insert([term; 2])[1] = term;
            }
        }
        of_lines.push(at);
    }
    (all, of_lines)
}

/// Orders a case. Returns it, or several cases if it has several runs or an unknown order.
///
/// Only a jump within the lines of one peer counts. The logs of several peers may be joined.
pub(super) fn in_order(mut case: Case<'_>) -> (Vec<Case<'_>>, Option<(Doubt, String)>) {
    add_periods(case.lines.iter_mut().filter_map(|line| line.time_us.as_mut()));
    let (all, of_lines) = stretches(&case.lines);
    let mut sorted = all.clone();
    sorting::sort_by_key(&mut sorted, |stretch| (stretch.peer, *stretch));
    let seams = || sorted.windows(2).filter(|two| two[0].peer == two[1].peer);
    if seams().next().is_none() {
        return (vec![case], None);
    }
    let overlaps = seams().any(|two| jumps(two[0].times_us[1], two[1].times_us[0]));
    sorted.retain(|stretch| stretch.terms.is_some());
    let term_falls = |two: &[Stretch]| {
        two[0].peer == two[1].peer && two[0].terms.map(|it| it[1]) > two[1].terms.map(|it| it[0])
    };
    // If the terms start again with a clock that has no date, each part may be a run of its own.
    let starts = jumps_of_clock(&case.lines);
    let begins_run =
        |at: &usize| case.lines[*at..].iter().find_map(LogLine::term).is_some_and(|it| it <= 1);
    let may_be_runs = !has_date(all[0].times_us[0]) && [0].iter().chain(&starts).all(begins_run);
    if !overlaps && !may_be_runs && !sorted.windows(2).any(term_falls) {
        let mut lines: Vec<_> = of_lines.into_iter().zip(case.lines).collect();
        sorting::sort_by_key(&mut lines, |(at, _)| all[*at]);
        return (
            vec![Case { lines: lines.into_iter().map(|(_, line)| line).collect(), ..case }],
            None,
        );
    }
    let place = starts.first().map(|at| case.lines[*at].place()).unwrap_or_default();
    let doubt = if overlaps && may_be_runs { Doubt::SeveralRuns } else { Doubt::TimeJumpsBack };
    (case.cut_at(starts), Some((doubt, place)))
}

/// For each jump in the times of a peer, the line at which the file's time has last jumped.
fn jumps_of_clock(lines: &[LogLine<'_>]) -> Vec<usize> {
    let (mut starts, mut last_jump, mut previous_us) = (Vec::new(), 0, 0);
    let mut latest = BTreeMap::new();
    for (at, line) in lines.iter().enumerate() {
        let Some(time_us) = line.time_us else { continue };
        if jumps(std::mem::replace(&mut previous_us, time_us), time_us) {
            last_jump = at;
        }
        let earlier = line.peer().and_then(|peer| latest.insert(peer, (at, time_us)));
        if let Some((earlier, earlier_us)) = earlier
            && jumps(earlier_us, time_us)
            && starts.last().is_none_or(|start| *start <= earlier)
        {
            starts.push(if last_jump > earlier { last_jump } else { at });
        }
    }
    starts
}

/// The lines at which a peer goes back, although no time shows that they are the later ones.
///
/// In etcd raft, a term falls only at a start. Another Raft may have that mistake, but not in most
/// of its lines.
pub(super) fn unconfirmed_steps_back(lines: &[LogLine<'_>], is_etcd: bool) -> Vec<usize> {
    let (mut back, mut forward) = (Vec::new(), 0);
    let mut latest: BTreeMap<(u64, Counter), (u64, Option<u64>)> = BTreeMap::new();
    for (at, line) in lines.iter().enumerate() {
        for (key, value) in line.counters() {
            let Some((old, old_us)) = latest.insert(key, (value, line.time_us)) else { continue };
            // The library logs its first role before its start.
            let mut own = lines[at..].iter().filter(|next| next.peer() == line.peer()).take(2);
            let is_confirmed = |(old_us, time_us)| time_us > old_us;
            forward += usize::from(value > old);
            if value < old
                && !old_us.zip(line.time_us).map_or_else(
                    || is_etcd && own.any(|next| next.events[0].kind == "start"),
                    is_confirmed,
                )
            {
                back.push(at);
            }
        }
    }
    back.dedup();
    if is_etcd || back.len() > forward.max(1) { back } else { Vec::new() }
}
