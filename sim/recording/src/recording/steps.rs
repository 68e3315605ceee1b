//! What the lines of a peer's program did, for an editor that marks them.

use super::{Action, Event, Finding, Recording};

/// [`last_steps`] looks this many lines of the recording back, because it runs in every frame.
const LOOK_BACK: usize = 5_000;

/// An event with the line of the program that did it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step<'a> {
    /// What happened.
    pub event: &'a Event,
    /// The number of the line, and then those of its callers. It is never empty.
    pub lines: Vec<u64>,
}

impl Recording {
    fn step(&self, position: usize) -> Option<Step<'_>> {
        let number = |place: &str| place.rsplit_once(':')?.1.split(' ').next()?.parse().ok();
        let places = self.events.get(position)?.source.as_deref()?;
        let lines: Vec<u64> = places.iter().filter_map(|place| number(place)).collect();
        (!lines.is_empty()).then(|| Step { event: &self.events[position], lines })
    }

    /// The step that made fact number `which` of a finding true, if the recording knows its line.
    pub fn step_of_fact<'a>(&'a self, finding: &Finding, which: usize) -> Option<Step<'a>> {
        self.step(self.line_of_fact(finding, which)?)
    }

    /// The steps with which a peer reacted to one input, including what it printed.
    ///
    /// With the number of a `peer`, this is its last reaction up to the world's event number
    /// `event`. Without, it is the reaction in that event itself.
    pub fn last_steps(&self, event: u64, peer: Option<u64>) -> Vec<Step<'_>> {
        let (events, now) = (&self.events, self.lines_of(event));
        let actor = |at: usize| match &events[at].action {
            // This is what a peer has printed.
            Action::Note(note) => note.text.strip_prefix("peer ")?.split_once(':')?.0.parse().ok(),
            action => action.peer(),
        };
        let first = if peer.is_some() { now.end.saturating_sub(LOOK_BACK) } else { now.start };
        let is_wanted = |at: &usize| {
            self.events[*at].source.is_some() && (peer.is_none() || actor(*at) == peer)
        };
        let Some(last) = (first..now.end).rfind(is_wanted).filter(|_| event > 0) else {
            return Vec::new();
        };
        let belongs = |at: &usize| {
            let Event { at_us, action, .. } = &events[*at];
            let is_input = matches!(action, Action::Receive { .. } | Action::Start { .. });
            *at_us == events[last].at_us && !is_input && actor(*at) == actor(last)
        };
        let start = (0..last).rev().take_while(belongs).last().unwrap_or(last);
        let end = (last..events.len()).take_while(belongs).last().unwrap_or(last);
        (start..=end).filter_map(|at| self.step(at)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN: &str = r#"{"at":10,"peer":1,"do":"state","term":1,"role":"leader","source":["peer.js:4 lead","peer.js:9 onTick"]}
        {"at":10,"do":"note","text":"peer 1: hello","source":["peer.js:5 lead"]}
        {"at":10,"peer":1,"do":"state","commit":0,"source":["peer.js:6 lead"]}
        {"at":20,"peer":2,"do":"state","term":1,"role":"leader","source":["peer.js:7 lead"]}"#;

    fn lines(steps: Vec<Step<'_>>) -> Vec<Vec<u64>> {
        steps.into_iter().map(|step| step.lines).collect()
    }

    #[test]
    fn a_reaction_has_its_prints_and_nothing_of_other_peers() {
        let recording = Recording::read(RUN).unwrap();
        let end = recording.end().events;
        assert_eq!(lines(recording.last_steps(end, Some(1))), [vec![4, 9], vec![5], vec![6]]);
        assert_eq!(lines(recording.last_steps(end, None)), [[7]]);
        assert!(recording.last_steps(1, Some(2)).is_empty(), "it has done nothing yet");
        assert!(recording.last_steps(0, None).is_empty());
    }

    #[test]
    fn each_fact_has_the_step_that_made_it_true() {
        let recording = Recording::read(RUN).unwrap();
        let steps = [0, 1].map(|which| recording.step_of_fact(&recording.findings()[0], which));
        assert_eq!(lines(steps.into_iter().flatten().collect()), [vec![4, 9], vec![7]]);
    }
}
