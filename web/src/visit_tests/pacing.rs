//! Slow motion waits for the reader, and changes nothing else.

use std::collections::BTreeMap;

use raft_sim::{Command, Op, World};

use crate::explain::caption::{cluster_words, inside_words};
use crate::i18n::Lang;
use crate::model::first_run::first_run;
use crate::model::reader::{Describe, Words};
use crate::model::simulation::Simulation;

/// Watches a first visit, as the page plays it.
#[derive(Clone)]
pub(super) struct Viewer {
    pub(super) simulation: Simulation,
    /// The peer whose inside is shown.
    pub(super) inside: Option<u64>,
    pub(super) frame_ms: f64,
    is_reading: bool,
    now_ms: f64,
    /// Each caption, and the real time at which it appeared.
    captions: Vec<(Words, f64)>,
}

impl Viewer {
    pub(super) fn new() -> Self {
        let mut simulation = Simulation::new(&first_run(), true).unwrap();
        simulation.playback_mut().start_slow_motion();
        let (inside, captions) = (None, Vec::new());
        Self {
            simulation,
            inside,
            frame_ms: 1_000.0 / 60.0,
            is_reading: true,
            now_ms: 0.0,
            captions,
        }
    }

    pub(super) fn frame(&mut self) {
        let (inside, scope) = (self.inside, self.simulation.scope());
        let describe: Describe<'_> = &|world| match inside {
            Some(peer) => inside_words(world, world, peer, Lang::En),
            None => cluster_words(world, scope, Lang::En),
        };
        self.now_ms += self.frame_ms;
        self.simulation.frame_with_caption(
            self.now_ms,
            self.is_reading.then_some(describe),
            || true,
        );
        let words = self.simulation.abridged(describe(self.simulation.world()));
        let text = |words: &Words| (words.headline.clone(), words.explanation.clone());
        if self.captions.last().is_none_or(|(last, _)| text(last) != text(&words)) {
            self.captions.push((words, self.now_ms));
        }
    }

    /// Returns the real time until `is_seen` holds, in seconds.
    fn watch(&mut self, is_seen: impl Fn(&World) -> bool) -> f64 {
        let start_ms = self.now_ms;
        while !is_seen(self.simulation.world()) {
            self.frame();
            assert!(self.now_ms < start_ms + 200_000.0, "{:#?}", self.captions);
        }
        (self.now_ms - start_ms) / 1_000.0
    }

    fn write(&mut self, value: &str) -> f64 {
        let put = Command::request(Op::Put { key: "a".into(), value: value.into() });
        self.simulation.apply_own(&[put]).unwrap();
        self.watch(|world| world.requests().all(|request| request.outcome.is_some()))
    }

    /// Asserts that each caption from the one at `first` on stood long enough for 250 words a
    /// minute. Only those words count that have not been read before.
    fn assert_readable(&self, first: usize) {
        let words =
            |text: &str| text.split(' ').filter(|it| it.contains(char::is_alphanumeric)).count();
        let mut read = BTreeMap::new();
        for pair in self.captions[first..].windows(2) {
            let ((shown, since_ms), until_ms) = (&pair[0], pair[1].1);
            let kind: String = shown.explanation.matches(char::is_alphabetic).collect();
            let is_new = read.insert(kind, ()).is_none() && !shown.is_repeated;
            let count = words(&shown.headline) + if is_new { words(&shown.explanation) } else { 0 };
            let needed_ms = f64::from(u32::try_from(count).unwrap()) * 240.0;
            assert!(until_ms - since_ms >= needed_ms, "{shown:?} in {:#?}", self.captions);
        }
    }
}

fn has_committed(index: u64) -> impl Fn(&World) -> bool {
    move |world| {
        world
            .nodes()
            .filter_map(|(_, node)| node.peer())
            .any(|it| it.raft().log().committed() >= index)
    }
}

#[test]
fn each_caption_of_a_first_visit_can_be_read_and_is_explained_once() {
    let mut viewer = Viewer::new();
    viewer.watch(has_committed(6));
    viewer.assert_readable(0);
    let commits = viewer.captions.iter().filter(|(words, _)| words.headline.contains("is safe"));
    let explained: Vec<_> = commits.map(|(words, _)| !words.explanation.is_empty()).collect();
    assert_eq!(explained, [true, false, false, false, false]);
}

#[test]
fn waiting_changes_no_run_and_delays_the_first_commits_by_at_most_three_seconds() {
    let mut viewers = [Viewer::new(), Viewer { is_reading: false, ..Viewer::new() }];
    let mut delay = 0.0;
    for index in [1, 2] {
        let [paced, plain] = viewers.each_mut().map(|viewer| viewer.watch(has_committed(index)));
        delay += paced - plain;
        assert!((0.0..=3.0).contains(&delay), "entry {index} comes {delay} s later");
    }
    let [paced, plain] = viewers.map(|mut viewer| {
        viewer.watch(has_committed(4));
        viewer.simulation.timeline_mut().run_until(3_000_000, || true);
        viewer.simulation.world().digest()
    });
    assert_eq!(paced, plain);
}

#[test]
fn a_new_leader_is_told_in_the_frame_that_shows_it() {
    let mut viewer = Viewer::new();
    viewer.watch(has_committed(3));
    let first = viewer.captions.len();
    viewer.simulation.apply_own(&[Command::Crash { peer: 3 }]).unwrap();
    let seconds = viewer.watch(|world| world.leader().is_some());
    let leader = viewer.simulation.world().leader().unwrap();
    assert_eq!(viewer.captions.last().unwrap().0.headline, format!("Peer {leader} leads term 2."));
    assert!(seconds < 10.0, "{seconds} s");
    viewer.assert_readable(first);
}

#[test]
fn a_request_does_not_wait_for_a_caption() {
    let [paced, plain] = [true, false].map(|is_reading| {
        let mut viewer = Viewer { is_reading, ..Viewer::new() };
        viewer.simulation.timeline_mut().run_until(1_200_000, || true);
        viewer.write("1") + viewer.write("2")
    });
    assert!(paced < plain + 0.2, "{paced} s and {plain} s");
}

#[test]
fn the_inside_of_a_peer_waits_too() {
    let mut viewer = Viewer::new();
    viewer.simulation.timeline_mut().run_until(1_200_000, || true);
    viewer.inside = Some(3);
    let [first, second] = ["1", "2"].map(|value| viewer.write(value));
    viewer.assert_readable(1);
    assert!(second < first, "the second write is only named: {first} s and {second} s");
}
