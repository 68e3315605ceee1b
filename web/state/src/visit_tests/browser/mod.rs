//! A simulated browser. Each effect that takes time waits as a *job*, until the visit lets it
//! succeed or fail. So storage is slow, full or lost, and downloads are late or fail.

mod database;
mod jobs;
mod window;

use std::collections::BTreeMap;
use std::rc::Rc;

use raft_model::scenario::Outcome;
use raft_page_model::stored::StoredData;
use raft_page_texts::Lang;

pub(super) use self::database::Database;
pub(super) use self::jobs::File;
pub(super) use self::window::Origin;
use self::window::Window;
use crate::Playground;
use crate::address::LaunchOptions;
use crate::browser::StoredRecording;
use crate::effect::{Effect, Reply, Ticket, Update};
use crate::event::{Answer, Event, WindowEvent};
use crate::view::{Preferences, Theme};

#[derive(Debug)]
pub(super) enum Job {
    Perform(Effect),
    Deliver(Event),
}

#[derive(Clone)]
struct Entry {
    query: String,
    fragment: String,
    state: Option<String>,
}

pub(super) struct Tab {
    pub(super) page: Playground,
    window: Rc<Window>,
    /// False until the page has asked to be drawn.
    pub(super) is_shown: bool,
    pub(super) jobs: Vec<Job>,
    history: Vec<Entry>,
    entry: usize,
    observed: Vec<(Ticket, u64)>,
}

/// What one event has led to, outside the state.
#[derive(Debug, Default)]
pub(super) struct Traces {
    pub(super) effects: usize,
    /// The script's requests that have ended, each with the key that it was sent for.
    pub(super) resolved: Vec<(String, Option<Outcome>)>,
    pub(super) has_reloaded: bool,
    /// An answer for a ticket that the page did not await has had an effect.
    pub(super) has_heard_stale_answer: bool,
}

#[derive(Default)]
pub(super) struct Machine {
    pub(super) origin: Rc<Origin>,
    pub(super) tabs: Vec<Tab>,
    pub(super) clusters: BTreeMap<u64, Database>,
    last_cluster: u64,
    recordings: BTreeMap<String, StoredRecording>,
    story: Option<Box<StoredData>>,
    pub(super) traces: Traces,
}

impl Machine {
    /// Opens a tab at an address such as `?seed=1#tab=events`.
    pub(super) fn open_tab(&mut self, address: &str) {
        let (query, fragment) = address.split_once('#').unwrap_or((address, ""));
        let entry = Entry { query: query.into(), fragment: fragment.into(), state: None };
        let window = Rc::new(Window { origin: Rc::clone(&self.origin), ..Window::default() });
        let (page, update) = start(&window, &entry, false);
        let history = vec![entry];
        self.tabs.push(Tab {
            page,
            window,
            is_shown: false,
            jobs: Vec::new(),
            history,
            entry: 0,
            observed: Vec::new(),
        });
        self.carry_out(self.tabs.len() - 1, update);
    }

    /// If the page asks first, the user stays.
    pub(super) fn reload(&mut self, at: usize) {
        if self.tabs[at].is_shown
            && self.send(at, Event::Window(WindowEvent::Leaving)) == Reply::PreventDefault
        {
            return;
        }
        self.restart(at);
    }

    /// All jobs are lost, as in a power cut.
    pub(super) fn restart(&mut self, at: usize) {
        self.origin.now_ms.update(|ms| ms + 100.0);
        self.clusters
            .values_mut()
            .for_each(|database| _ = database.holder.take_if(|(tab, _)| *tab == at));
        let tab = &mut self.tabs[at];
        let (page, update) = start(&tab.window, &tab.history[tab.entry], true);
        (tab.page, tab.is_shown, tab.jobs, tab.observed) = (page, false, Vec::new(), Vec::new());
        self.traces.has_reloaded = true;
        self.carry_out(at, update);
    }

    pub(super) fn fragment(&self, at: usize) -> String {
        self.tabs[at].window.fragment.borrow().clone()
    }

    /// The state of the entry that Back or Forward would go to, if there is one.
    pub(super) fn entry_beside(&self, at: usize, by: isize) -> Option<Option<&str>> {
        let tab = &self.tabs[at];
        Some(tab.history.get(tab.entry.checked_add_signed(by)?)?.state.as_deref())
    }

    pub(super) fn traverse(&mut self, at: usize, by: isize) -> Reply {
        let tab = &mut self.tabs[at];
        tab.entry = tab.entry.saturating_add_signed(by).min(tab.history.len() - 1);
        let Entry { fragment, state, .. } = tab.history[tab.entry].clone();
        tab.window.fragment.replace(fragment.clone());
        self.send(
            at,
            Event::Address { fragment: Some(fragment).filter(|it| !it.is_empty()), entry: state },
        )
    }

    pub(super) fn enter(&mut self, at: usize, fragment: &str) -> Reply {
        let tab = &mut self.tabs[at];
        tab.history.truncate(tab.entry + 1);
        tab.history.push(Entry {
            fragment: fragment.into(),
            state: None,
            ..tab.history[tab.entry].clone()
        });
        self.traverse(at, 1)
    }

    pub(super) fn send(&mut self, at: usize, event: Event) -> Reply {
        let (page, changes) = (&mut self.tabs[at].page, self.origin.changes.get());
        let is_stale = matches!(event, Event::Answer(ticket, _) if !page.awaits(ticket));
        let revision = page.revision();
        let update = page.update(event);
        let is_silent = update.reply == Reply::Unseen
            && update.effects.is_empty()
            && page.revision() == revision;
        self.traces.has_heard_stale_answer |= is_stale && !is_silent;
        if self.origin.changes.get() != changes {
            let is_told = |job: &Job| matches!(job, Job::Deliver(Event::Window(_)));
            for (_, tab) in self
                .tabs
                .iter_mut()
                .enumerate()
                .filter(|(other, tab)| *other != at && !tab.jobs.iter().any(is_told))
            {
                tab.jobs.push(Job::Deliver(Event::Window(WindowEvent::StorageChanged)));
            }
        }
        self.carry_out(at, update)
    }

    fn answer(&mut self, at: usize, ticket: Ticket, answer: Answer) {
        self.send(at, Event::Answer(ticket, answer));
    }

    fn carry_out(&mut self, at: usize, Update { effects, reply }: Update) -> Reply {
        let mut reloads = false;
        for effect in effects {
            self.traces.effects += 1;
            let tab = &mut self.tabs[at];
            match effect {
                Effect::ShowPage => tab.is_shown = true,
                Effect::SetFragment(fragment) => {
                    tab.window.fragment.replace(fragment.clone());
                    let entry = &mut tab.history[tab.entry];
                    entry.fragment = fragment;
                    entry.query.truncate(if entry.query.contains("embed") {
                        usize::MAX
                    } else {
                        0
                    });
                }
                Effect::SetEntry { state, is_new } => {
                    if is_new {
                        tab.history.truncate(tab.entry + 1);
                        tab.history.push(tab.history[tab.entry].clone());
                        tab.entry += 1;
                    }
                    tab.history[tab.entry].state = Some(state);
                }
                Effect::Reload | Effect::TakeUpdate => reloads = true,
                Effect::Resolve(done, outcome) => {
                    self.traces.resolved.push((done.get::<String>().unwrap().clone(), outcome));
                }
                Effect::Observe(ticket, cluster) => {
                    tab.observed.push((ticket, cluster));
                    tab.jobs.push(Job::Perform(Effect::AwaitFree(ticket, cluster)));
                }
                Effect::Download { .. }
                | Effect::Call(_)
                | Effect::Focus(_)
                | Effect::FocusSearch
                | Effect::FocusSought(_)
                | Effect::FocusField { .. }
                | Effect::ScrollDrawerToTop
                | Effect::ClosePopups
                | Effect::SetLarge(_)
                | Effect::SetTheme(_)
                | Effect::SetLanguage(_) => {}
                effect => tab.jobs.push(Job::Perform(effect)),
            }
        }
        self.release_locks(at);
        if reloads {
            self.reload(at);
        }
        reply
    }

    /// A database that the page has given up closes after its last write.
    fn release_locks(&mut self, at: usize) {
        let tab = &self.tabs[at];
        let writes = |ticket| {
            tab.jobs.iter().any(|job| matches!(job, Job::Perform(Effect::Write { ticket: it, .. }) if *it == ticket))
        };
        for database in self.clusters.values_mut() {
            database.holder.take_if(|(holder, ticket)| {
                *holder == at && !tab.page.awaits(*ticket) && !writes(*ticket)
            });
        }
    }
}

fn start(
    window: &Rc<Window>,
    Entry { query, fragment, .. }: &Entry,
    was_reloaded: bool,
) -> (Playground, Update) {
    let launch = LaunchOptions::parse(query, Some(fragment.as_str()).filter(|it| !it.is_empty()));
    window.fragment.replace(fragment.clone());
    window.has_gallery.set(launch.needs_gallery());
    window.has_code.set(launch.needs_deferred_code());
    let preferences = Preferences {
        lang: Lang::En,
        theme: Theme::Auto,
        narrow: false,
        reduced_motion: false,
        show_fate: false,
    };
    Playground::start(Rc::clone(window) as _, launch, preferences, was_reloaded).unwrap()
}

impl Tab {
    /// A component that is deferred loads the code by itself.
    pub(super) fn load_code(&self) {
        self.window.has_code.set(true);
    }

    pub(super) fn has_code(&self) -> bool {
        self.window.has_code.get()
    }

    pub(super) fn has_gallery(&self) -> bool {
        self.window.has_gallery.get()
    }

    pub(super) fn is_writing(&self) -> bool {
        self.jobs.iter().any(|job| matches!(job, Job::Perform(Effect::Write { .. })))
    }
}
