//! Crashes a peer between two phases of its `Ready`, and carries the shown phase in links.

use std::collections::BTreeMap;

use raft_world::ready_loop::{Phase, Position};
use raft_world::timeline::TimelineError;

use super::{Session, SessionAction};
use crate::model::simulation::PhaseMove;

/// The view setting with a phase, such as `send`. The page adds the serial number of the `Ready`.
const PHASE: &str = "phase";

impl Session {
    /// Crashes `peer` at the shown phase, if a command can.
    pub(super) fn crash_at_phase(&self, peer: u64) -> Result<(), TimelineError> {
        let crash = self.read(|now| now.crash_at_phase(peer));
        let Some((command, at_us)) = crash else { return Ok(()) };
        self.act(SessionAction::Command(command))?;
        self.simulation.borrow_mut().timeline_mut().run_until(at_us, || true);
        Ok(())
    }

    /// Returns to the phase at which `peer` was crashed.
    pub(super) fn undo_crash(&self, peer: u64) -> Result<(), TimelineError> {
        let Some(position) = self.read(|now| now.position_of_crash(peer)) else { return Ok(()) };
        self.act(SessionAction::Undo)?;
        self.simulation.borrow_mut().return_to_phase(peer, position)
    }
}

impl PhaseMove {
    /// The move that the view settings of a link ask for.
    pub(crate) fn of_view(view: &BTreeMap<String, String>) -> Option<Self> {
        let mut words = view.get(PHASE)?.split_whitespace();
        let phase = Phase::of_code(words.next()?)?;
        Some(match words.next() {
            Some(serial) => Self::To(Position { serial: serial.parse().ok()?, phase }),
            None => Self::ToPhase(phase),
        })
    }

    pub(crate) fn add_to_view(self, view: &mut BTreeMap<String, String>) {
        let text = match self {
            Self::To(Position { serial, phase }) => format!("{} {serial}", phase.code()),
            Self::ToPhase(phase) => phase.code().into(),
            Self::Forward | Self::Back | Self::ToNextSave | Self::ToReply => return,
        };
        view.insert(PHASE.into(), text);
    }
}
