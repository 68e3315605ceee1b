//! The narration of a run: its few important events, each with its reason.
//!
//! The page narrates one of these events at a time, in the sentence below the picture
//! (`widgets/narration.rs`), and lists the latest under "The story so far"
//! (`panels/context/narration.rs`). This module chooses the events; `i18n` has their words.

mod event;
mod importance;

use raft_sim::Happening;
use raft_sim::timeline::Timeline;

pub use self::event::{NarrationEvent, Reception};
pub use self::importance::Importance;

/// The maximum number of lines in a narration.
const KEPT: usize = 40;

/// A line of the narration.
#[derive(Clone, Debug, PartialEq)]
pub struct NarrationLine {
    /// The number of the happening.
    pub number: u64,
    /// The number of the simulator event that caused the happening.
    pub event: u64,
    pub at_us: u64,
    pub what: NarrationEvent,
}

/// The important events of a run, the newest line first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Narration {
    pub lines: Vec<NarrationLine>,
    happened: u64,
    run: (u64, u64),
}

impl Narration {
    /// Adds lines for the new happenings. `run_id` must change whenever a cluster is opened. In
    /// another run or after a step back, rebuilds the narration from the happenings that the world
    /// still has.
    pub fn follow(&mut self, timeline: &Timeline, run_id: u64) {
        let world = timeline.world();
        let run = (run_id, timeline.branch().id());
        if self.run != run || world.happened() < self.happened {
            *self = Self { run, ..Self::default() };
        }
        let first = world.happenings().next();
        let is_whole = first.is_none_or(|first| first.number == 1);
        if self.lines.is_empty() && self.happened == 0 && is_whole && world.recording().is_none() {
            let peers = world.nodes().count();
            let what = match world.scenario().start {
                Some(_) => NarrationEvent::Restored { peers },
                None => NarrationEvent::Begins { peers },
            };
            let at_us = first.map_or(world.now_us(), |first| first.at_us);
            self.lines.push(NarrationLine { number: 0, event: 0, at_us, what });
        }
        for happening in world.happenings_after(self.happened) {
            let what =
                NarrationEvent::of(timeline, happening).and_then(|what| self.completed(what));
            let Some(what) = what else { continue };
            let Happening { number, event, at_us, .. } = *happening;
            // One click may send several commands. Join them into one line.
            let last = self.lines.first_mut().filter(|line| line.at_us == at_us);
            match last.and_then(|line| Some((line.what.joined(&what)?, line))) {
                Some((what, line)) => *line = NarrationLine { number, event, at_us, what },
                None => self.lines.insert(0, NarrationLine { number, event, at_us, what }),
            }
        }
        self.lines.truncate(KEPT);
        self.happened = world.happened();
    }

    /// The narration so far.
    pub fn of(timeline: &Timeline) -> Self {
        let mut narration = Self::default();
        narration.follow(timeline, 0);
        narration
    }

    /// Adds lines for the new happenings. Returns true if the newest line has changed.
    pub fn has_news(&mut self, timeline: &Timeline) -> bool {
        let newest = |narration: &Self| narration.lines.first().map(|line| line.number);
        let before = newest(self);
        self.follow(timeline, 0);
        newest(self) != before
    }

    /// Returns the number of the simulator event of the previous line: the newest line whose event
    /// is earlier than that of the newest line. Returns `None` if only the start of the run is
    /// earlier.
    pub fn event_before_last(&self) -> Option<u64> {
        let last = self.lines.first()?.event;
        self.lines
            .iter()
            .map(|line| line.event)
            .find(|event| *event < last)
            .filter(|event| *event > 0)
    }

    /// Completes `what` with facts from earlier lines. Returns `None` if `what` needs no line.
    fn completed(&self, mut what: NarrationEvent) -> Option<NarrationEvent> {
        match &mut what {
            NarrationEvent::Campaigns { term, again, .. } => *again = self.was_lost(*term),
            NarrationEvent::Stuck { peer, entry, holders, .. } => {
                let known = self.lines.iter().any(|line| match &line.what {
                    NarrationEvent::Stuck { peer: at, entry: stuck, holders: had, .. } => {
                        (at, stuck) == (peer, entry) && had.len() >= holders.len()
                    }
                    _ => false,
                });
                if known {
                    return None;
                }
            }
            NarrationEvent::Replaced { peer, from, written } => {
                let stuck = self.lines.iter().find_map(|line| match &line.what {
                    NarrationEvent::Stuck { peer: at, entry, written, .. } => {
                        (at == peer && entry.term == from.term && entry.index >= from.index)
                            .then(|| written.clone())
                    }
                    _ => None,
                })?;
                *written = stuck.or(written.take());
            }
            _ => {}
        }
        Some(what)
    }

    /// Returns true if a peer campaigned in the term before `term`, and no peer won.
    fn was_lost(&self, term: u64) -> bool {
        let latest = self.lines.iter().find_map(|line| match line.what {
            NarrationEvent::Campaigns { term, only_asks: false, .. } => Some((term, false)),
            NarrationEvent::Leads { term, .. } => Some((term, true)),
            _ => None,
        });
        latest == Some((term.saturating_sub(1), false))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Command, LinkFault, Links, Op, Scenario, World};

    #[test]
    fn one_goes_from_line_to_line_and_back() {
        let mut timeline = timeline();
        let mut narration = Narration::of(&timeline);
        assert_eq!((narration.lines.len(), narration.event_before_last()), (1, None));
        for lines in 2..=3 {
            while !narration.has_news(&timeline) {
                timeline.step();
            }
            assert_eq!(narration.lines.len(), lines);
        }
        assert_eq!(narration.event_before_last(), Some(narration.lines[1].event));
    }

    fn timeline() -> Timeline {
        let mut world = World::new(&Scenario::new(1)).unwrap();
        world.listen();
        Timeline::new(world)
    }

    fn run(timeline: &mut Timeline, for_us: u64) {
        timeline.run_until(timeline.world().now_us() + for_us, || true);
    }

    fn narrated(timeline: &Timeline) -> Vec<NarrationEvent> {
        let mut narration = Narration::default();
        narration.follow(timeline, 0);
        narration.lines.into_iter().map(|line| line.what).collect()
    }

    #[test]
    fn a_campaign_is_blamed_on_silence_only_if_the_timer_ran_out() {
        let mut timeline = timeline();
        run(&mut timeline, 3_000_000);
        let peer = timeline.world().leader().unwrap() % 5 + 1;
        timeline.apply(Command::Campaign { peer }).unwrap();
        let timed_out = narrated(&timeline).into_iter().filter_map(|line| match line {
            NarrationEvent::Campaigns { timed_out, .. } => Some(timed_out),
            _ => None,
        });
        assert_eq!(timed_out.collect::<Vec<_>>(), [false, true], "the newest line is the first");
    }

    #[test]
    fn a_write_whose_leader_crashes_before_it_arrives_is_said_to_be_asked_again() {
        let mut timeline = timeline();
        run(&mut timeline, 3_000_000);
        let leader = timeline.world().leader().unwrap();
        for value in ["1", "2"] {
            run(&mut timeline, 500_000);
            let op = Op::Put { key: "x".into(), value: value.into() };
            timeline.apply(Command::request(op)).unwrap();
        }
        timeline.apply(Command::Crash { peer: leader }).unwrap();
        run(&mut timeline, 3_000_000);
        let again = NarrationEvent::Unanswered { key: "x".into(), value: "2".into(), peer: leader };
        assert!(narrated(&timeline).contains(&again), "{:?}", narrated(&timeline));
    }

    #[test]
    fn a_write_that_only_the_crashed_leader_knew_to_be_safe_is_told_again() {
        let mut world = World::new(&crate::model::first_run::first_run()).unwrap();
        world.listen();
        let mut timeline = Timeline::new(world);
        while timeline.world().request(1).is_none_or(|first| first.outcome.is_none()) {
            timeline.step();
        }
        assert!(
            !narrated(&timeline)
                .iter()
                .any(|line| matches!(line, NarrationEvent::Inherited { .. }))
        );
        let old = timeline.world().leader().unwrap();
        timeline.apply(Command::Crash { peer: old }).unwrap();
        run(&mut timeline, 1_000_000);
        let (lines, leader) = (narrated(&timeline), timeline.world().leader().unwrap());
        assert!(lines.contains(&NarrationEvent::Inherited { leader, older: 2 }), "{lines:?}");
        let is_unheard = |line: &NarrationEvent| {
            matches!(line, NarrationEvent::Asked { peer, reception: Reception::Unheard, .. }
                if *peer == old)
        };
        assert_eq!(lines.iter().filter(|line| is_unheard(line)).count(), 1, "{lines:?}");
    }

    #[test]
    fn a_write_and_an_election_are_told_with_their_reasons() {
        let mut timeline = timeline();
        run(&mut timeline, 2_000_000);
        let leader = timeline.world().leader().unwrap();
        let lines = narrated(&timeline);
        assert!(matches!(lines.last(), Some(NarrationEvent::Begins { peers: 5 })));
        let led = lines.iter().find_map(|line| match line {
            NarrationEvent::Leads { peer, voters, peers: 5, .. } => Some((*peer, voters.clone())),
            _ => None,
        });
        let (peer, voters) = led.unwrap();
        assert!(peer == leader && voters.len() >= 3 && voters.contains(&leader), "{voters:?}");
        let put = Op::Put { key: "x".into(), value: "7".into() };
        timeline.apply(Command::request(put)).unwrap();
        run(&mut timeline, 400_000);
        let lines = narrated(&timeline);
        let NarrationEvent::Committed { written, holders, peers: 5, .. } = &lines[0] else {
            panic!("{:?}", lines[0]);
        };
        assert_eq!(written.as_ref().map(|(key, value)| (&**key, &**value)), Some(("x", "7")));
        assert!(holders.len() >= 3 && holders.contains(&leader), "{holders:?}");
        assert!(matches!(&lines[1], NarrationEvent::Asked { key, .. } if key == "x"));
        let only = leader % 5 + 1;
        let put = Op::Put { key: "x".into(), value: "8".into() };
        timeline.apply(Command::Request { client: 1, to: Some(only), op: put }).unwrap();
        let asked = NarrationEvent::Asked {
            key: "x".into(),
            value: "8".into(),
            peer: only,
            reception: Reception::Refused,
        };
        assert_eq!(narrated(&timeline)[0], asked, "whoever is asked, not who leads");
        timeline.apply(Command::Crash { peer: leader }).unwrap();
        assert_eq!(narrated(&timeline)[0], NarrationEvent::Crashed { peer: leader, led: true });
        timeline.apply(Command::isolate(leader)).unwrap();
        let NarrationEvent::Cut { groups } = &narrated(&timeline)[0] else { panic!() };
        assert_eq!((groups.len(), groups[1].len()), (2, 4), "the others are one group");
    }

    #[test]
    fn a_write_to_an_old_leader_is_told_to_its_end() {
        let mut timeline = timeline();
        run(&mut timeline, 2_000_000);
        let old = timeline.world().leader().unwrap();
        let other = old % 5 + 1;
        timeline.apply(Command::Partition { groups: vec![vec![old, other]] }).unwrap();
        run(&mut timeline, 1_000_000);
        let mut narration = Narration::of(&timeline);
        let op = Op::Put { key: "a".into(), value: "1".into() };
        timeline.apply(Command::Request { client: 1, to: Some(old), op }).unwrap();
        run(&mut timeline, 200_000);
        narration.follow(&timeline, 0);
        let a = Some(("a".to_owned(), "1".to_owned()));
        let NarrationEvent::Stuck { peer, written, holders, peers: 5, .. } =
            &narration.lines[0].what
        else {
            panic!("{:?}", narration.lines[0]);
        };
        assert_eq!((*peer, written, holders.len()), (old, &a, 2), "it is on all that it reaches");
        timeline.apply(Command::Heal).unwrap();
        run(&mut timeline, 1_000_000);
        narration.follow(&timeline, 0);
        let gone = |line: &NarrationLine| {
            matches!(&line.what, NarrationEvent::Replaced { peer, written, .. }
                if *peer == old && *written == a)
        };
        let stepped = |line: &NarrationLine| match line.what {
            NarrationEvent::SteppedDown { peer, .. } => peer == old,
            _ => false,
        };
        assert_eq!(
            narration.lines.iter().filter(|line| gone(line)).count(),
            1,
            "{:?}",
            narration.lines
        );
        assert!(narration.lines.iter().any(stepped), "{:?}", narration.lines);
        run(&mut timeline, 6_000_000);
        narration.follow(&timeline, 0);
        let gave_up =
            |line: &NarrationLine| matches!(line.what, NarrationEvent::GaveUp { taken: true, .. });
        assert!(narration.lines.iter().any(gave_up), "{:?}", narration.lines);
    }

    #[test]
    fn a_write_that_a_majority_gets_is_never_stuck() {
        let mut timeline = timeline();
        run(&mut timeline, 2_000_000);
        for value in 1..=5 {
            let op = Op::Put { key: "a".into(), value: value.to_string() };
            timeline.apply(Command::request(op)).unwrap();
            run(&mut timeline, 300_000);
        }
        let leader = timeline.world().leader().unwrap();
        timeline.apply(Command::isolate(leader)).unwrap();
        // Rebuild the narration while the network is cut.
        let lines = narrated(&timeline);
        assert!(
            !lines.iter().any(|what| matches!(what, NarrationEvent::Stuck { .. })),
            "{lines:?}"
        );
    }

    #[test]
    fn what_somebody_does_to_one_link_is_told() {
        let mut timeline = timeline();
        run(&mut timeline, 2_000_000);
        let leader = timeline.world().leader();
        let on = Links::Between { a: 1, b: 2 };
        for &fault in LinkFault::ALL {
            timeline.apply(Command::Link { on, fault }).unwrap();
            assert_eq!(narrated(&timeline)[0], NarrationEvent::Links { on, fault, leader });
        }
    }

    #[test]
    fn to_heal_everything_is_one_line() {
        let mut timeline = timeline();
        timeline.apply(Command::isolate(3)).unwrap();
        run(&mut timeline, 100_000);
        let before = narrated(&timeline).len();
        timeline.apply(Command::HealAll).unwrap();
        let lines = narrated(&timeline);
        assert_eq!((lines.len(), &lines[0]), (before + 1, &NarrationEvent::Healed), "{lines:?}");
    }

    #[test]
    fn a_follower_that_is_asked_to_write_refuses() {
        let mut timeline = timeline();
        run(&mut timeline, 2_000_000);
        let follower = timeline.world().leader().unwrap() % 5 + 1;
        let op = Op::Put { key: "a".into(), value: "1".into() };
        timeline.apply(Command::Request { client: 1, to: Some(follower), op }).unwrap();
        run(&mut timeline, 500_000);
        let refused = narrated(&timeline).into_iter().any(|what| {
            matches!(what, NarrationEvent::GaveUp { refused_by: Some(by), .. } if by == follower)
        });
        assert!(refused, "{:?}", narrated(&timeline));
    }

    #[test]
    fn what_one_click_does_is_one_line() {
        let mut timeline = timeline();
        timeline.apply(Command::isolate(3)).unwrap();
        run(&mut timeline, 100_000);
        let before = narrated(&timeline).len();
        // The button "Mend 1 ⇄ 3" sends these commands.
        for (from, to) in [(1, 3), (3, 1)] {
            let on = Links::One { from, to };
            timeline.apply(Command::Link { on, fault: LinkFault::Mend }).unwrap();
        }
        timeline.apply(Command::OnlyLinks { ways: vec![(1, 3), (3, 1)] }).unwrap();
        let lines = narrated(&timeline);
        assert_eq!(lines.len(), before + 1, "{lines:?}");
        let both = Links::Between { a: 1, b: 3 };
        assert!(
            matches!(lines[0], NarrationEvent::Links { on, fault: LinkFault::Mend, .. } if on == both)
        );
    }

    #[test]
    fn neither_the_future_nor_another_cluster_is_told() {
        let mut timeline = timeline();
        let mut narration = Narration::default();
        run(&mut timeline, 300_000);
        narration.follow(&timeline, 0);
        let early = narration.clone();
        run(&mut timeline, 2_000_000);
        narration.follow(&timeline, 0);
        assert!(narration.lines.len() > early.lines.len());
        timeline.go_to_time(300_000);
        narration.follow(&timeline, 0);
        assert_eq!(narration, early);
        narration.follow(&self::timeline(), 1);
        assert_eq!(narration.lines.len(), 1, "another cluster has just begun");
    }
}
