//! Detects when the logs grow too fast to read.
//!
//! The page is *busy* then. It draws its texts less often, and the logs show only how far each peer
//! has stored and committed.

use raft_world::World;

/// The time window in which log growth is counted.
const CALM_MS: f64 = 400.0;
/// The logs are busy if they grow this many times within [`CALM_MS`]. The number is high enough
/// that an election, followed by the waiting writes, does not count as busy.
const GROWTHS: usize = 4;

/// The times at which the logs last grew.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Pace {
    newest: u64,
    /// The times of the last growths, the oldest first.
    grew_ms: [Option<f64>; GROWTHS],
}

impl Pace {
    /// Notes the highest index of all logs. Returns true if the logs are busy.
    pub(super) fn is_busy(&mut self, newest: u64, now_ms: f64) -> bool {
        if std::mem::replace(&mut self.newest, newest) != newest {
            self.grew_ms[0] = Some(now_ms);
            self.grew_ms.rotate_left(1);
        }
        self.grew_ms[0].is_some_and(|grew_ms| now_ms - grew_ms < CALM_MS)
    }
}

/// The highest index in the logs of the peers that run.
pub(super) fn newest_index(world: &World) -> u64 {
    let last = world.nodes().filter_map(|(id, node)| match world.recorded_peer(id) {
        Some(peer) => peer.log.last_index(),
        None => node.peer().map(|peer| peer.raft().log().last_index()),
    });
    last.max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs two seconds of frames with a new entry each `every_ms`. Returns for each frame whether
    /// the page is busy.
    fn busy_frames(pace: &mut Pace, every_ms: u32) -> Vec<bool> {
        let frames = (0..2_000).step_by(16);
        frames.map(|ms: u32| pace.is_busy((ms / every_ms).into(), ms.into())).collect()
    }

    #[test]
    fn a_few_entries_a_second_can_be_read() {
        assert!(!busy_frames(&mut Pace::default(), 200).contains(&true));
    }

    #[test]
    fn twenty_entries_a_second_are_busy_without_a_break_until_they_end() {
        let mut pace = Pace::default();
        assert!(!busy_frames(&mut pace, 50)[15..].contains(&false));
        assert!(!pace.is_busy(pace.newest, 2_000.0 + CALM_MS));
    }
}
