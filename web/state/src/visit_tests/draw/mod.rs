//! Draws what a visitor does next, from all that can happen.
//!
//! Each `match` here is on the kinds of an event or an action, without a wildcard. So a new kind does
//! not compile until it is drawn. An arm gives `None` where the page has no such control.

mod actions;
mod gestures;

use raft_model::scenario::{Op, WorldRng};
use raft_page_lessons::lessons::{Lesson, figure};
use raft_page_lessons::puzzles::Puzzle;
use raft_recording::Recording;
use strum::VariantArray;

pub(super) use self::gestures::Gestures;
use super::browser::{File, Machine, Tab};
use crate::Playground;
use crate::action::{RunAction, UiAction};
use crate::browser::Handle;
use crate::event::{
    CodeRun, EditorCall, EditorCallKind, Event, EventKind, Key, ScriptCall, ScriptCallKind,
    WindowEvent, WindowEventKind,
};
use crate::screen::Content;
use crate::shortcuts::SHORTCUTS;

const LINKS: [&str; 4] = [
    include_str!("../../../../../tests/samples/0.8.0/lesson.link"),
    include_str!("../../../../../tests/samples/0.8.0/moment.link"),
    include_str!("../../../../../tests/samples/0.8.0/result.link"),
    include_str!("../../../../../tests/samples/0.8.0/view.link"),
];
const FRAGMENTS: [&str; 8] = [
    "",
    "tab=events",
    "tab=inside&selected=peer%202",
    "logs=",
    "write=1",
    "recording=example",
    "files=00",
    "1nonsense",
];

#[derive(Debug)]
pub(super) enum Step {
    Send(Event),
    /// Use an enabled control. It must change something, or say why not.
    Press(UiAction),
    /// Do the same twice. The second time must be silent.
    Repeat(UiAction),
    /// So many frames pass, each of so many milliseconds.
    Frames(u32, f64),
    /// The job at this position ends.
    Finish {
        job: usize,
        fails: bool,
    },
    /// All jobs succeed, and no timer ends.
    FinishAll,
    Enter(String),
    /// Back, or Forward.
    Traverse(isize),
    Reload,
    /// The tab dies without a word, and is loaded again.
    Crash,
    OpenTab(String),
    FillStorage(bool),
    LoadCode,
}

pub(super) struct Draw<'a> {
    pub(super) random: WorldRng,
    pub(super) machine: &'a Machine,
    pub(super) at: usize,
    /// A text that no other step uses, for what the user makes.
    pub(super) mark: String,
    /// Decides which kinds this visitor prefers, so that some go deep into one feature.
    pub(super) taste: u64,
}

impl<'a> Draw<'a> {
    fn tab(&self) -> &'a Tab {
        &self.machine.tabs[self.at]
    }

    fn page(&self) -> &'a Playground {
        &self.tab().page
    }

    fn below(&mut self, bound: u64) -> u64 {
        self.random.below(bound.max(1))
    }

    fn index(&mut self, length: usize) -> usize {
        usize::try_from(self.below(length as u64)).unwrap()
    }

    fn flip(&mut self) -> bool {
        self.below(2) == 0
    }

    fn pick<T>(&mut self, all: impl IntoIterator<Item = T>) -> Option<T> {
        let all = Vec::from_iter(all);
        let at = self.index(all.len());
        all.into_iter().nth(at)
    }

    /// Draws a kind. A quarter of the kinds are this visitor's favourites.
    fn kind<K: VariantArray + Copy>(&mut self) -> K {
        loop {
            let at = self.index(K::VARIANTS.len());
            let is_favourite =
                WorldRng::new(self.taste ^ (K::VARIANTS.len() << 8 | at) as u64).below(4) == 0;
            if is_favourite || self.below(4) == 0 {
                return K::VARIANTS[at];
            }
        }
    }

    pub(super) fn step(&mut self) -> Step {
        std::iter::repeat_with(|| self.try_step()).flatten().next().unwrap()
    }

    fn try_step(&mut self) -> Option<Step> {
        if !self.tab().is_shown {
            return if self.flip() { self.finish() } else { Some(Step::FinishAll) };
        }
        Some(match self.below(100) {
            0..=9 => Step::FinishAll,
            10..=14 => self.write()?,
            15..=24 => Step::Press(self.enabled_control()?),
            25..=30 => self.follow_up()?,
            31 | 32 => Step::Repeat(self.idempotent_action()?),
            34 if self.taste >> 20 & 7 == 3 => Step::Crash,
            33 | 34 => Step::Reload,
            35 if self.machine.tabs.len() == 1 => {
                Step::OpenTab(if self.flip() { String::new() } else { self.address() })
            }
            36 if self.below(3) == 0 || self.machine.origin.is_full.get() => {
                Step::FillStorage(!self.machine.origin.is_full.get())
            }
            35..=38 => (!self.tab().has_code()).then_some(Step::LoadCode)?,
            39..=48 => self.event(EventKind::Frame)?,
            49..=74 => self.event(EventKind::User)?,
            _ => {
                let kind = self.kind();
                self.event(kind)?
            }
        })
    }

    fn event(&mut self, kind: EventKind) -> Option<Step> {
        Some(match kind {
            EventKind::Frame => Step::Frames(self.pick([1, 2, 6])?, self.pick([16.0, 100.0])?),
            EventKind::User => Step::Send(Event::User(self.ui_action()?)),
            EventKind::Form => Step::Send(Event::Form(self.ui_action()?)),
            EventKind::Key => Step::Send(Event::Key(self.key()?)),
            EventKind::Script => Step::Send(Event::Script(self.script_call()?)),
            EventKind::Editor => Step::Send(Event::Editor(self.editor_call()?)),
            EventKind::Window => Step::Send(Event::Window(self.window_event())),
            EventKind::Answer => self.finish()?,
            EventKind::Address if self.flip() => Step::Enter(self.fragment()),
            EventKind::Address => {
                let by = self.pick([-1, -1, 1])?;
                self.machine.entry_beside(self.at, by).map(|_| Step::Traverse(by))?
            }
        })
    }

    fn finish(&mut self) -> Option<Step> {
        let job = self.pick(self.machine.ready_jobs(self.at, true))?;
        Some(Step::Finish { job, fails: self.below(4) == 0 })
    }

    /// A script writes a key of the user's.
    fn write(&mut self) -> Option<Step> {
        let op = Op::Put { key: self.mark.clone(), value: "v".into() };
        Some(Step::Send(Event::Script(ScriptCall::Request {
            op,
            to: None,
            done: Handle::new(self.mark.clone()),
        })))
    }

    fn key(&mut self) -> Option<Key> {
        let shortcut = self.pick(SHORTCUTS)?;
        let name = if self.below(4) == 0 {
            self.pick(["1", "2", "a", "b", "Escape", "PageDown"])?
        } else {
            shortcut.code
        };
        Some(Key {
            name: self.page().view().key_for(name).into(),
            shift: shortcut.shift,
            ctrl: shortcut.ctrl,
            is_for_control: self.below(8) == 0,
            is_near_tool: self.flip(),
            has_popup: self.below(8) == 0,
        })
    }

    fn script_call(&mut self) -> Option<ScriptCall> {
        Some(match self.kind() {
            ScriptCallKind::Act => ScriptCall::Act(self.run_action()?),
            ScriptCallKind::Step => ScriptCall::Step(self.pick([1, 30, 200])?),
            ScriptCallKind::Request => ScriptCall::Request {
                op: Op::Get { key: "x".into() },
                to: None,
                done: Handle::new(String::new()),
            },
        })
    }

    /// The editor's scripts may still call when their screen has gone.
    fn editor_call(&mut self) -> Option<EditorCall> {
        (matches!(self.page().content(), Content::Editor(_)) || self.below(4) == 0).then_some(())?;
        Some(match self.kind() {
            EditorCallKind::Show => {
                let recording =
                    Recording::read(str::from_utf8(&File::recording().1).unwrap()).unwrap();
                EditorCall::Show(
                    Box::new(recording),
                    self.pick([CodeRun::Check, CodeRun::NewLive, CodeRun::Live])?,
                )
            }
            EditorCallKind::Clear => EditorCall::Clear,
            EditorCallKind::OfferUndo => EditorCall::OfferUndo {
                english: "Gone.".into(),
                chinese: "没了。".into(),
                restore: Handle::new(()),
            },
            EditorCallKind::Stored => EditorCall::Stored { save_file: Handle::new(()) },
        })
    }

    fn window_event(&mut self) -> WindowEvent {
        match self.kind() {
            WindowEventKind::FramesStop => WindowEvent::FramesStop,
            WindowEventKind::Narrow => WindowEvent::Narrow(self.flip()),
            WindowEventKind::ReducedMotion => WindowEvent::ReducedMotion(self.flip()),
            WindowEventKind::Repaint => WindowEvent::Repaint,
            WindowEventKind::StorageChanged => WindowEvent::StorageChanged,
            WindowEventKind::UpdateReady => WindowEvent::UpdateReady,
            WindowEventKind::Pressed => WindowEvent::Pressed { is_in_tool: self.flip() },
            WindowEventKind::FieldFocused => WindowEvent::FieldFocused,
            WindowEventKind::Leaving => WindowEvent::Leaving,
        }
    }

    /// A link of a release, of a built-in lesson, or to what a tab shows.
    fn link(&mut self) -> String {
        let other = self
            .pick(&self.machine.tabs)
            .map(|tab| &tab.page)
            .filter(|it| !it.simulation().is_recording());
        let shown =
            other.and_then(|page| page.shared(page.view_settings().to_map()).to_link().ok());
        let figure = other.filter(|page| page.puzzle().is_none()).and_then(|page| {
            figure(page.simulation(), page.simulation().proposed_span()).to_link().ok()
        });
        match self.below(5) {
            4 if let Some(figure) = figure => figure,
            0 => self.pick(LINKS).unwrap().trim().into(),
            1 => self.lesson().link().to_link().unwrap(),
            _ => shown.unwrap_or_else(|| LINKS[1].trim().into()),
        }
    }

    fn fragment(&mut self) -> String {
        if self.flip() { self.link() } else { self.pick(FRAGMENTS).unwrap().into() }
    }

    pub(super) fn address(&mut self) -> String {
        match self.below(16) {
            0 => "?seed=1".into(),
            1 => format!("?scene={}", self.lesson().id),
            2 => format!("?puzzle={}", self.puzzle().id),
            3 => format!("?embed=1#{}", self.link()),
            4..=6 => format!("#{}", self.fragment()),
            7..=10 => "?quiet=1&speed=4".into(),
            _ => "?speed=4".into(),
        }
    }

    fn lesson(&mut self) -> &'static Lesson {
        if self.below(3) == 0 { Lesson::story() } else { self.pick(Lesson::all()).unwrap() }
    }

    /// Few puzzles, so that two tabs and two links meet in one.
    fn puzzle(&mut self) -> &'static Puzzle {
        self.pick(Puzzle::all().take(2)).unwrap()
    }

    fn idempotent_action(&mut self) -> Option<UiAction> {
        let action = self.ui_action()?;
        let is_idempotent = matches!(
            action,
            UiAction::Select(_)
                | UiAction::Deselect
                | UiAction::Show(_)
                | UiAction::Open(_)
                | UiAction::Dismiss(_)
                | UiAction::DismissUndo
                | UiAction::LeaveWhatIf
                | UiAction::OpenWhatIf
                | UiAction::OpenCodeEditor
                | UiAction::OpenSavedCluster
                | UiAction::Act(
                    RunAction::KeepBranch
                        | RunAction::SetRunning(false)
                        | RunAction::StartLesson(_)
                )
        );
        is_idempotent.then_some(action)
    }
}
