//! Decides which part of the page is drawn in which frame.
//!
//! Nobody can read text that changes sixty times a second. So while time runs, each frame draws the
//! stage (the picture of the cluster) and only one other part. After an action of the user, all
//! parts are drawn at once.
//!
//! While the page is [busy](super::pace), all text changes each time a part is drawn. Layout and
//! painting then take longer than a frame, so each part is drawn less often.

/// A part of the page that is not drawn in every frame. The stage is drawn in every frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PagePart {
    /// The peers' logs. They are drawn twice in each `ROUND`, so that fewer changes appear at once.
    Logs,
    /// The toolbar, and the narration below the picture.
    Words,
    /// The playback controls and the diagram. They are animated, so they are drawn twice in each
    /// `ROUND`.
    Player,
    /// The details of the selection, or the open tool.
    Context,
}

/// The part that each frame draws. After the last frame the round starts again.
pub(super) const ROUND: [PagePart; 6] = [
    PagePart::Logs,
    PagePart::Player,
    PagePart::Words,
    PagePart::Logs,
    PagePart::Player,
    PagePart::Context,
];

impl PagePart {
    /// The shortest time between two draws of this part while the page is busy.
    fn rest_ms(self) -> f64 {
        if self == Self::Player { 90.0 } else { 390.0 }
    }
}

/// The revision of the data that each part shows.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct RenderSchedule {
    frame: usize,
    seen: [u64; 4],
    /// The time at which each part was last drawn.
    drawn_ms: [Option<f64>; 4],
}

impl RenderSchedule {
    /// Gives `revision` to all parts. Returns true if any part had another revision.
    pub(super) fn all(&mut self, revision: u64) -> bool {
        std::mem::replace(&mut self.seen, [revision; 4]) != [revision; 4]
    }

    /// Starts the next frame, and draws its part with this revision. Returns true if the revision
    /// is new to this part.
    pub(super) fn next(&mut self, revision: u64, now_ms: f64, is_busy: bool) -> bool {
        self.frame = (self.frame + 1) % ROUND.len();
        let part = ROUND[self.frame];
        let drawn_ms = &mut self.drawn_ms[part as usize];
        if is_busy && drawn_ms.is_some_and(|drawn_ms| now_ms - drawn_ms < part.rest_ms()) {
            return false;
        }
        *drawn_ms = Some(now_ms);
        std::mem::replace(&mut self.seen[part as usize], revision) != revision
    }

    /// The revision that this part shows.
    pub(super) fn revision(&self, part: PagePart) -> u64 {
        self.seen[part as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PARTS: [PagePart; 4] =
        [PagePart::Logs, PagePart::Words, PagePart::Player, PagePart::Context];

    #[test]
    fn a_frame_draws_one_part_and_a_round_all_of_them() {
        let mut schedule = RenderSchedule::default();
        for _ in &ROUND {
            let before = schedule;
            assert!(schedule.next(1, 0.0, false) || schedule.seen == before.seen);
            let drawn =
                PARTS.iter().filter(|&&part| schedule.revision(part) != before.revision(part));
            assert!(drawn.count() <= 1);
        }
        assert!(PARTS.iter().all(|&part| schedule.revision(part) == 1));
        // The revision does not change any more, so nothing has to be drawn.
        assert!((0..ROUND.len()).all(|_| !schedule.next(1, 0.0, false)));
    }

    #[test]
    fn a_busy_page_draws_its_text_a_few_times_a_second_and_catches_up_afterwards() {
        let mut schedule = RenderSchedule::default();
        let mut draws = [0; 4];
        // Ten seconds at 60 frames a second.
        for frame in 1..=600_u32 {
            schedule.next(frame.into(), f64::from(frame) * 1_000.0 / 60.0, true);
            for (draws, part) in draws.iter_mut().zip(PARTS) {
                *draws += u32::from(schedule.revision(part) == u64::from(frame));
            }
        }
        let [logs, words, player, context] = draws;
        assert!([logs, words, context].iter().all(|draws| (20..=30).contains(draws)), "{draws:?}");
        assert!((95..=100).contains(&player), "{draws:?}");
        for _ in &ROUND {
            schedule.next(601, 10_000.0, false);
        }
        assert!(PARTS.iter().all(|&part| schedule.revision(part) == 601));
    }

    #[test]
    fn what_a_person_does_is_seen_everywhere() {
        let mut schedule = RenderSchedule::default();
        assert!(schedule.all(7));
        assert!(PARTS.iter().all(|&part| schedule.revision(part) == 7));
        assert!(!schedule.all(7));
    }
}
