//! Runs a check on a copy of the world, and remembers the commands that have led to its failure.

use raft_model::invariants::Violation;
use raft_model::scenario::TimedCommand;

use crate::world::World;

/// The violation that a check of the judge has found.
pub(super) struct FailedCheck {
    pub(super) violation: Violation,
    /// For a check on a copy: how many commands the original had, and those of the copy.
    on_copy: Option<Box<(usize, Vec<TimedCommand>)>>,
}

impl From<Violation> for FailedCheck {
    fn from(violation: Violation) -> Self {
        Self { violation, on_copy: None }
    }
}

impl FailedCheck {
    /// The commands of the failed run after the first `skipped`. `world` is the original.
    pub(super) fn commands_after(&self, skipped: usize, world: &World) -> Vec<TimedCommand> {
        let (shared, own) = self.on_copy.as_ref().map_or((usize::MAX, &[][..]), |it| (it.0, &it.1));
        world.scenario().commands.iter().take(shared).skip(skipped).chain(own).cloned().collect()
    }
}

/// A world that a check may disturb without changing the run's digest.
pub(super) struct WorldCopy {
    pub(super) world: World,
    /// The copy has dropped these commands, to be cheap.
    commands_before: usize,
}

impl WorldCopy {
    pub(super) fn of(world: &mut World) -> Self {
        Self { commands_before: world.scenario().commands.len(), world: world.copy_without_past() }
    }

    pub(super) fn check(
        &mut self,
        check: impl FnOnce(&mut World) -> Result<(), Violation>,
    ) -> Result<(), FailedCheck> {
        check(&mut self.world).map_err(|violation| FailedCheck {
            violation,
            on_copy: Some(Box::new((self.commands_before, self.world.scenario().commands.clone()))),
        })
    }
}
