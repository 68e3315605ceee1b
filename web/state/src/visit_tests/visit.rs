//! A visit to the page. Each of its steps is held against the page's promises.

use raft_model::scenario::{Command, Scenario};
use raft_page_texts::Lang;

use super::browser::{Machine, Traces};
use super::draw::Step;
use super::promises::{Checked, Ledger, Picture, Screens, demand};
use crate::Playground;
use crate::action::UiAction;
use crate::address::LaunchOptions;
use crate::effect::Reply;
use crate::event::Event;
use crate::notices::NoticeKind;

pub(super) struct Visit {
    pub(super) seed: u64,
    pub(super) machine: Machine,
    ledger: Ledger,
    /// One for each tab.
    screens: [Screens; 2],
}

impl Visit {
    pub(super) fn at(address: &str, seed: u64) -> Self {
        let mut machine = Machine::default();
        machine.open_tab(address);
        Self { seed, machine, ledger: Ledger::default(), screens: Default::default() }
    }

    /// The state of the first tab.
    pub(super) fn page(&self) -> &Playground {
        &self.machine.tabs[0].page
    }

    /// Takes a step in the tab `at`. All that it makes bears `mark`.
    ///
    /// # Errors
    /// The promise that the page has broken.
    pub(super) fn take(&mut self, at: usize, step: Step, mark: &str) -> Result<Reply, String> {
        if matches!(step, Step::FinishAll) {
            while let Some(&job) = self.machine.ready_jobs(at, false).first() {
                self.take(at, Step::Finish { job, fails: false }, mark)?;
            }
            return Ok(Reply::Done);
        }
        self.machine.traces = Traces::default();
        self.ledger.before(&self.machine, at, &step);
        self.screens[at].before(&self.machine, at, &step);
        let reply = self.perform(at, step)?;
        self.ledger.after(&self.machine, at, mark, &reply)?;
        self.screens[at].after(&self.machine, at, &reply)?;
        Ok(reply)
    }

    fn perform(&mut self, at: usize, step: Step) -> Result<Reply, String> {
        let machine = &mut self.machine;
        match step {
            Step::Send(event) => return Ok(machine.send(at, event)),
            Step::Enter(fragment) => return Ok(machine.enter(at, &fragment)),
            Step::Traverse(by) => return Ok(machine.traverse(at, by)),
            Step::Press(action) => return self.press(at, action),
            Step::Repeat(action) => {
                let reply = machine.send(at, Event::User(action.clone()));
                return self.repeat(at, action, &reply).map(|()| reply);
            }
            Step::Frames(count, frame_ms) => {
                for _ in 0..count {
                    machine.origin.now_ms.update(|ms| ms + frame_ms);
                    machine.send(at, Event::Frame(machine.origin.now_ms.get()));
                }
            }
            Step::Finish { job, fails } => machine.finish_job(at, job, fails),
            Step::FinishAll => machine.finish_all(at),
            Step::Reload => machine.reload(at),
            Step::Crash => self.crash(at)?,
            Step::OpenTab(address) => machine.open_tab(&address),
            Step::FillStorage(is_full) => machine.origin.is_full.set(is_full),
            Step::LoadCode => machine.tabs[at].load_code(),
        }
        Ok(Reply::Done)
    }

    fn crash(&mut self, at: usize) -> Checked {
        let writes = |scenario: &Scenario| {
            let commands = scenario.commands.iter().map(|timed| timed.command.clone());
            Vec::from_iter(commands.filter(|it| matches!(it, Command::Request { .. })))
        };
        let launch = LaunchOptions::parse("", Some(&self.machine.fragment(at)));
        let is_free_play = self.machine.tabs[at].page.content().is_free_play();
        let linked = launch.shared.and_then(Result::ok).filter(|_| is_free_play);
        self.machine.restart(at);
        let shown = writes(&self.machine.tabs[at].page.simulation().timeline().scenario());
        demand(
            linked.is_none_or(|it| writes(&it.scenario).iter().all(|it| shown.contains(it))),
            "the requests in the address survive a crash of the tab",
        )
    }

    fn picture(&self, at: usize) -> Picture {
        Picture::of(&self.machine.tabs[at].page)
    }

    fn press(&mut self, at: usize, action: UiAction) -> Result<Reply, String> {
        let before = self.picture(at);
        let reply = self.machine.send(at, Event::User(action));
        let (page, after) = (&self.machine.tabs[at].page, self.picture(at));
        let says_why = page.view().problem.is_some()
            || after.notices.iter().any(|it| it.kind == NoticeKind::NotInPuzzle);
        // The key comes back when time runs, and the notice says so.
        let says_why = says_why || page.undo_text(Lang::En) == Some(Lang::En.key_is_restored("x"));
        let has_worked = after != before || self.machine.traces.effects > 0;
        demand(has_worked || says_why, "an enabled control changes something, or says why not")
            .map(|()| reply)
    }

    fn repeat(&mut self, at: usize, action: UiAction, first: &Reply) -> Checked {
        let before = self.picture(at);
        let second = self.machine.send(at, Event::User(action));
        demand(second == *first && self.picture(at) == before, "a repeat is silent")
    }
}
