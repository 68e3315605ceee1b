//! The state of the page, and the one function that changes it.
//!
//! | file | what it decides |
//! | --- | --- |
//! | `start.rs` | the first screen |
//! | `navigation.rs` | which screens wait when another one opens, and the way back |
//! | `address.rs` | what the URL and the history hold, and what they open |
//! | `ui_actions.rs`, `keys.rs` | what a control or a key does |
//! | `run_actions.rs`, `seek.rs`, `phases.rs` | what an action does to the shown run |
//! | `find.rs` | where a result of the search leads |
//! | `film.rs` | how a film is played |
//! | `frame.rs` | what a frame does |
//! | `loads.rs` | which answers of the browser are still awaited |
//! | `saving/` | which cluster this tab saves |
//! | `screens/` | the rules of a lesson, a draft, a puzzle, a recording, the editor and "What if" |
//! | `undo/` | what can be brought back |

mod address;
mod film;
mod find;
mod frame;
#[cfg(test)]
mod inspection;
mod jobs;
mod keys;
mod layout;
mod loads;
mod navigation;
mod notices;
mod phases;
mod requests;
mod run_actions;
mod saving;
mod screens;
mod seek;
mod start;
mod ui_actions;
mod undo;

use std::rc::Rc;

use raft_page_lessons::puzzles::results::ResultTable;
use raft_page_model::search_progress::SearchProgress;
use raft_page_model::simulation::Simulation;
use raft_page_model::stored::WebStorage;

use self::address::Address;
use self::keys::Typing;
use self::loads::Loads;
use self::requests::PendingRequest;
use self::saving::Work;
use self::screens::{Draft, Recordings};
use self::undo::Offer;
use crate::browser::Browser;
use crate::effect::{Effect, Reply, Update};
use crate::event::{Event, ScriptCall, WindowEvent};
use crate::notices::{Notice, NoticeKind};
use crate::problem::Problem;
use crate::screen::{Content, Run, Screen};
use crate::unsent::Unsent;
use crate::view::{Preferences, View};

pub use self::film::{FILM_FRAME_MS, FILM_SECONDS_MAX};
pub use self::loads::GalleryState;
pub use self::saving::ClusterOutcome;
pub use self::screens::{PlainLog, WhatIf};

pub struct Playground {
    browser: Rc<dyn Browser>,
    /// The last one is shown. Never empty.
    screens: Vec<Screen>,
    preferences: Preferences,
    /// The page is in a frame of another page.
    embedded: bool,
    /// When the page was loaded, in milliseconds since 1970.
    loaded_ms: u64,
    /// True until the first screen is ready to be drawn.
    is_starting: bool,
    /// The saved cluster of the user's own run. Without one, the cluster that they can go back to.
    cluster: u64,
    /// The number of ended jobs of the dialog "Clusters", and the result of the last one.
    cluster_report: (u64, Option<ClusterOutcome>),
    /// The work that the user has stored last. None until the browser was asked to keep it.
    last_work: Option<Work>,
    /// The notices that are about no single run.
    notices: Vec<Notice>,
    /// The newest is the last.
    offers: Vec<Offer>,
    loads: Loads,
    requests: Vec<PendingRequest>,
    address: Address,
    typing: Typing,
    unsent: Unsent,
    draft: Draft,
    /// The table of "Check results". It stays while the user watches one of its runs.
    results: ResultTable,
    search: Option<Rc<SearchProgress>>,
    recordings: Recordings,
    what_if: WhatIf,
    revision: u64,
    /// The effects of the event that is being handled.
    effects: Vec<Effect>,
}

impl Playground {
    pub fn update(&mut self, event: Event) -> Update {
        let was_large = self.view().large;
        let reply = self.handle(event).unwrap_or_else(Reply::Refused);
        self.conclude(was_large, reply)
    }

    fn handle(&mut self, event: Event) -> Result<Reply, Problem> {
        if !matches!(event, Event::Frame(_) | Event::Window(_) | Event::Answer(..)) {
            self.forget_kept_runs();
        }
        match event {
            Event::Frame(frame_ms) => self.frame(frame_ms),
            Event::User(action) => self.perform_or_say_why(action)?,
            Event::Form(action) => self.perform(action)?,
            Event::Key(key) => return Ok(self.press(&key)),
            Event::Script(ScriptCall::Act(action)) => self.act(action)?,
            Event::Script(ScriptCall::Step(events)) => {
                return Ok(Reply::Stepped(self.step(events)));
            }
            Event::Script(ScriptCall::Request { op, to, done }) => self.request(op, to, done)?,
            Event::Editor(call) => {
                self.deferred(|page| page.serve_editor(call)).unwrap_or_default();
            }
            Event::Address { fragment, entry } => self.follow_address(fragment, entry.as_deref()),
            Event::Window(event) => return Ok(self.follow_window(event)),
            Event::Answer(ticket, answer) => return Ok(self.receive(ticket, answer)),
        }
        Ok(Reply::Done)
    }

    fn follow_window(&mut self, event: WindowEvent) -> Reply {
        match event {
            WindowEvent::Narrow(narrow) => self.preferences.narrow = narrow,
            WindowEvent::ReducedMotion(reduced) => self.preferences.reduced_motion = reduced,
            WindowEvent::Repaint => self.mark_changed(),
            WindowEvent::UpdateReady => self.notify(NoticeKind::Update),
            WindowEvent::StorageChanged => {
                let revision = self.revision;
                self.follow_draft();
                self.follow_attempt();
                self.follow_patterns();
                // Another tab that runs a cluster writes to localStorage in every frame.
                return if self.revision == revision { Reply::Unseen } else { Reply::Done };
            }
            WindowEvent::FramesStop => self.simulation_mut().playback_mut().skip_gap(),
            WindowEvent::Pressed { is_in_tool } => self.typing.press(is_in_tool),
            WindowEvent::FieldFocused => self.typing.focus_field(),
            WindowEvent::Leaving if !self.prepare_to_leave() => return Reply::PreventDefault,
            WindowEvent::Leaving => {}
        }
        match event {
            WindowEvent::FramesStop
            | WindowEvent::Pressed { .. }
            | WindowEvent::FieldFocused
            | WindowEvent::Leaving => Reply::Unseen,
            _ => Reply::Done,
        }
    }

    /// Draws the consequences of an event, whatever it was and by whichever route it came.
    fn conclude(&mut self, was_large: bool, reply: Reply) -> Update {
        self.drop_unneeded_loads();
        self.finish_start();
        if !self.is_starting {
            self.follow_phase();
            self.fit_view_to_run();
            self.follow_place();
        }
        self.forget_old_verdict();
        self.follow_live_faults();
        self.save();
        self.follow_restorations();
        self.resolve_requests();
        // A tab may crash without a word.
        if !self.embedded && self.unsent.names_other_than(|| self.owner()) {
            self.keep_unsent();
        }
        if self.view().large != was_large {
            self.effects.push(Effect::SetLarge(!was_large));
        }
        Update { effects: std::mem::take(&mut self.effects), reply }
    }

    /// Calls `work` as deferred code. Its caller is deferred code too, so that is loaded.
    fn deferred<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.browser.deferred_code().map(|code| code.run(|| work(self)))
    }

    /// Returns a function that is true for the next `limit_ms` milliseconds.
    fn time_limit(&self, limit_ms: f64) -> impl Fn() -> bool + use<> {
        let browser = Rc::clone(&self.browser);
        let deadline_ms = browser.now_ms() + limit_ms;
        move || browser.now_ms() < deadline_ms
    }

    /// Increases whenever the panels have something new to draw.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    fn mark_changed(&mut self) {
        self.revision += 1;
    }

    pub fn storage(&self) -> Rc<dyn WebStorage> {
        Rc::clone(&self.browser) as _
    }

    pub fn preferences(&self) -> Preferences {
        self.preferences
    }

    /// Returns true if the page is in a frame of another page.
    pub fn is_embedded(&self) -> bool {
        self.embedded
    }

    pub fn results(&self) -> &ResultTable {
        &self.results
    }

    /// What the page shows.
    pub fn content(&self) -> &Content {
        &self.screens[self.screens.len() - 1].content
    }

    pub fn view(&self) -> &View {
        &self.screens[self.screens.len() - 1].view
    }

    fn view_mut(&mut self) -> &mut View {
        let last = self.screens.len() - 1;
        &mut self.screens[last].view
    }

    /// The position of the screen whose run is the shown one, also while "What if" covers it.
    fn run_position(&self) -> usize {
        self.screens.iter().rposition(|screen| screen.run.is_some()).unwrap_or(0)
    }

    fn run_screen(&self) -> &Screen {
        &self.screens[self.run_position()]
    }

    fn run_screen_mut(&mut self) -> &mut Screen {
        let at = self.run_position();
        &mut self.screens[at]
    }

    #[expect(clippy::expect_used, reason = "the first screen has a run")]
    pub fn run(&self) -> &Run {
        self.run_screen().run.as_ref().expect("a screen with a run")
    }

    fn run_mut(&mut self) -> &mut Run {
        self.content_and_run().1
    }

    #[expect(clippy::expect_used, reason = "the first screen has a run")]
    fn content_and_run(&mut self) -> (&mut Content, &mut Run) {
        let Screen { content, run, .. } = self.run_screen_mut();
        (content, run.as_mut().expect("a screen with a run"))
    }

    pub fn simulation(&self) -> &Simulation {
        &self.run().simulation
    }

    fn simulation_mut(&mut self) -> &mut Simulation {
        &mut self.run_mut().simulation
    }
}
