//! What was called saved survives, and nothing that the user has made goes without an Undo.
//!
//! All that a step makes bears that step's mark. The ledger looks for each mark after every step.

use raft_kv::MemEngine;
use raft_model::scenario::{Command, Op, Outcome};
use raft_page_lessons::puzzles::{Attempt, Puzzle};
use raft_page_model::stored::Records;
use raft_page_texts::Lang;
use raft_page_views::store::keys::{present_value, text};

use super::{Checked, demand};
use crate::Playground;
use crate::action::{ClusterJob, PuzzleAction, RunAction, ToolAction, UiAction};
use crate::effect::{Access, Effect, ListRequest, Reply};
use crate::event::{Event, ScriptCall};
use crate::notices::NoticeKind;
use crate::screen::{Badge, Content};
use crate::visit_tests::browser::{Job, Machine};
use crate::visit_tests::draw::Step;

/// The page keeps so many offers.
const OFFERS_MAX: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    /// A write that this cluster has acknowledged.
    Saved(u64),
    /// A write in a run that nothing saves.
    Write,
    Move,
    /// A text in the draft, the patterns, the console or the form of a new key.
    Text,
    /// A text in the form of a key. It goes with that key's run.
    Value,
}

#[derive(Default)]
pub(in crate::visit_tests) struct Ledger {
    marks: Vec<(String, Kind)>,
    /// What the present step makes.
    making: Option<Kind>,
    /// The present step is the user's wish to destroy things of these kinds.
    destroys: Vec<Kind>,
    /// The clusters whose keys the user has replaced or deleted.
    replaced: Vec<u64>,
    offers: usize,
    /// The present step destroys something that has no mark.
    needs_offer: bool,
    /// The key that the present step deletes, with its value.
    deleted: Option<(String, String)>,
    restores_key: bool,
    asks_before_reload: bool,
}

/// The kinds of work that the user gives up with this step.
fn destroyed_by(step: &Step) -> Vec<Kind> {
    match actions_of(step) {
        (Some(UiAction::DismissUndo), _) => {
            vec![Kind::Write, Kind::Move, Kind::Text, Kind::Value]
        }
        (_, Some(RunAction::Reset))
        | (Some(UiAction::Tool(ToolAction::Clusters(ClusterJob::Delete(_)))), _) => {
            vec![Kind::Write, Kind::Value]
        }
        _ if matches!(step, Step::Crash) => vec![Kind::Write, Kind::Move, Kind::Text, Kind::Value],
        // Its Undo lasts as long as the page and the run.
        (_, Some(RunAction::RemoveBranch(_))) => vec![Kind::Write, Kind::Move],
        // Within a puzzle, Undo takes a move back, and a move in the past replaces the later ones.
        (
            _,
            Some(RunAction::Undo | RunAction::UndoCrash(_) | RunAction::Puzzle(PuzzleAction::Undo)),
        ) => vec![Kind::Move],
        _ if matches!(step, Step::Send(Event::Key(key)) if key.ctrl) => vec![Kind::Move],
        _ => Vec::new(),
    }
}

impl Ledger {
    pub(in crate::visit_tests) fn before(&mut self, machine: &Machine, at: usize, step: &Step) {
        let (tab, page) = (&machine.tabs[at], &machine.tabs[at].page);
        let (ui, action) = actions_of(step);
        let writes = matches!(
            step,
            Step::Send(Event::Script(ScriptCall::Request { op: Op::Put { .. }, .. }))
        ) || matches!(
            action,
            Some(RunAction::Command(Command::Request { op: Op::Put { .. }, .. }))
        );
        let run_content = &page.screens().iter().rfind(|it| it.run.is_some()).unwrap().content;
        self.making = match (ui, run_content) {
            (Some(UiAction::Tool(ToolAction::TypeInForm(Some(_), _))), _) => Some(Kind::Value),
            (Some(UiAction::Tool(_)), _) => Some(Kind::Text),
            (_, Content::Own(_) | Content::Shared) if writes => Some(Kind::Write),
            (_, Content::Puzzle(open)) if writes && open.storage.is_some() => Some(Kind::Move),
            _ => None,
        };
        self.offers = page.offer_count();
        self.restores_key = matches!(ui, Some(UiAction::UndoLoss))
            && page.undo_text(Lang::En) == Some(Lang::En.key_was_deleted("x"));
        let now = page.simulation();
        let deletes = page.content().is_free_play()
            && !now.is_in_the_past()
            && page.world_in_event().is_none()
            && !page.run().is_seeking();
        self.deleted = match ui {
            Some(UiAction::DeleteKey(key)) if deletes => {
                present_value(now.world(), key).map(|value| (key.clone(), text(&value)))
            }
            _ => None,
        };
        self.needs_offer = match action {
            Some(RunAction::KeepBranch) => {
                page.saved_cluster().is_some() && page.side_branch().is_some()
            }
            _ => matches!(action, Some(RunAction::RemoveBranch(_))),
        };
        self.destroys = destroyed_by(step);
        // With full storage, a lesson or a puzzle does not ask before a reload.
        self.asks_before_reload = page.content().lesson().is_none() && page.puzzle().is_none();
        let puzzles = page.screens().iter().filter(|it| matches!(it.content, Content::Puzzle(_)));
        let has_left_moves =
            puzzles.flat_map(|it| &it.run).any(|it| it.simulation.timeline().branches().len() > 1);
        self.destroys.extend(has_left_moves.then_some(Kind::Move));
        let replaces = matches!(
            action,
            Some(RunAction::KeepBranch | RunAction::UndoCrash(_) | RunAction::Reset)
        );
        if replaces || matches!(ui, Some(UiAction::UndoLoss)) {
            self.replaced.extend(page.saved_cluster());
        }
        if matches!(action, Some(RunAction::Reset)) {
            self.marks.retain(|(_, kind)| Some(*kind) != page.saved_cluster().map(Kind::Saved));
        }
        for job in &tab.jobs {
            if let Job::Perform(
                Effect::ChangeList(_, ListRequest::Delete(cluster))
                | Effect::OpenCluster { cluster, access: Access::Erase, .. },
            ) = job
            {
                self.marks.retain(|(_, kind)| *kind != Kind::Saved(*cluster));
                self.destroys.push(Kind::Value);
            }
        }
    }

    pub(in crate::visit_tests) fn after(
        &mut self,
        machine: &Machine,
        at: usize,
        mark: &str,
        reply: &Reply,
    ) -> Checked {
        let page = &machine.tabs[at].page;
        if let Some(kind) = self.making.filter(|kind| is_in_page(page, mark, *kind)) {
            self.marks.push((mark.to_owned(), kind));
        }
        let has_offer = page.offer_count() > self.offers || self.offers == OFFERS_MAX;
        let offers_value =
            self.deleted.as_ref().is_none_or(|(key, value)| page.offers_value(key, value));
        demand(
            (has_offer || !self.needs_offer) && offers_value || matches!(reply, Reply::Refused(_)),
            "a deletion has an Undo",
        )?;
        demand(
            !self.restores_key || page.offer_count() == self.offers,
            "an Undo stays until its key is back",
        )?;
        self.note_acknowledged(machine, page)?;
        check_badge(machine, at)?;
        if machine.traces.has_reloaded {
            self.destroys.extend(
                (machine.origin.is_full.get() && !self.asks_before_reload).then_some(Kind::Write),
            );
            // Only the address has these moves now, as it would those of somebody else.
            self.marks.retain(|(_, kind)| *kind != Kind::Move || !machine.origin.has_refused.get());
            // An Undo of a text or of moves lasts as long as its page. Full storage keeps nothing.
            let loses = self.offers > 0 || machine.origin.has_refused.get();
            self.destroys
                .extend([Kind::Text, Kind::Move, Kind::Value].into_iter().filter(|_| loses));
        }
        let overflows = self.offers + 2 > OFFERS_MAX;
        let mut marks = std::mem::take(&mut self.marks);
        let mut lost = None;
        marks.retain_mut(|(mark, kind)| {
            if let Kind::Saved(cluster) = *kind {
                if machine.clusters.get(&cluster).is_some_and(|database| database.holds(mark)) {
                    return true;
                }
                lost = lost.take().or((!self.replaced.contains(&cluster))
                    .then(|| format!("the saved key {mark} is gone")));
                return false;
            }
            let is_there =
                is_within_reach(machine, self.destroys.contains(kind).then_some(at), mark, *kind)
                    || *kind == Kind::Write && is_being_saved(machine, mark);
            if !is_there && !overflows && !self.destroys.contains(kind) {
                lost = Some(format!("{mark} ({kind:?}) has gone without an Undo"));
            }
            // The user has made it part of a saved cluster, where a power cut may take it.
            is_there && !(*kind == Kind::Write && is_being_saved(machine, mark))
        });
        self.marks = marks;
        lost.map_or(Ok(()), Err)
    }

    fn note_acknowledged(&mut self, machine: &Machine, page: &Playground) -> Checked {
        let is_saved = matches!(page.badge(), Badge::Saved { .. }) && !machine.traces.has_reloaded;
        let done = machine
            .traces
            .resolved
            .iter()
            .filter(|(key, it)| !key.is_empty() && matches!(it, Some(Outcome::Done(_))));
        for ((mark, _), cluster) in
            done.zip(page.saved_cluster().filter(|_| is_saved).into_iter().cycle())
        {
            demand(
                machine.clusters[&cluster].holds(mark),
                "an acknowledged write is in the database",
            )?;
            // A bug that is planted on purpose may lose it.
            if page.simulation().world().scenario().bug.is_none() {
                self.marks.push((mark.clone(), Kind::Saved(cluster)));
            }
        }
        Ok(())
    }
}

pub(super) fn actions_of(step: &Step) -> (Option<&UiAction>, Option<&RunAction>) {
    match step {
        Step::Send(Event::Script(ScriptCall::Act(action))) => (None, Some(action)),
        Step::Send(Event::User(ui) | Event::Form(ui)) | Step::Press(ui) | Step::Repeat(ui) => {
            match ui {
                UiAction::Act(action) | UiAction::Send(action) => (Some(ui), Some(action)),
                _ => (Some(ui), None),
            }
        }
        _ => (None, None),
    }
}

/// On a saved run, only an acknowledged write is promised, so that is not in the page.
fn is_in_page(page: &Playground, mark: &str, kind: Kind) -> bool {
    match kind {
        Kind::Write | Kind::Saved(_) => page.holds_write(mark),
        Kind::Move => page.holds_move(mark),
        Kind::Text | Kind::Value => page.holds_text(mark),
    }
}

/// With `only`, the other tab does not count, and neither do the stored moves of the open puzzle:
/// those copies may be about to follow.
fn is_within_reach(machine: &Machine, only: Option<usize>, mark: &str, kind: Kind) -> bool {
    let storage = machine.tabs[0].page.storage();
    let in_attempt = |puzzle| format!("{:?}", Attempt::kept(&storage, puzzle).moves).contains(mark);
    machine
        .tabs
        .iter()
        .enumerate()
        .any(|(at, tab)| only.is_none_or(|only| only == at) && is_in_page(&tab.page, mark, kind))
        || match kind {
            Kind::Move => {
                let open = only.and_then(|at| machine.tabs[at].page.puzzle());
                Puzzle::all().filter(|it| Some(*it) != open).any(in_attempt)
            }
            Kind::Text => machine.origin.local.borrow().values().any(|text| text.contains(mark)),
            Kind::Write | Kind::Saved(_) | Kind::Value => false,
        }
}

fn is_being_saved(machine: &Machine, mark: &str) -> bool {
    machine.tabs.iter().filter(|tab| tab.page.saved_cluster().is_some()).any(|tab| {
        let simulation = &tab.page.screens()[0].run.as_ref().unwrap().simulation;
        !simulation.is_on_side_branch()
            && format!("{:?}", simulation.timeline().scenario().commands).contains(mark)
    })
}

/// If the header says "saved", and no write is under way, a reload starts from the shown disks.
fn check_badge(machine: &Machine, at: usize) -> Checked {
    let (tab, page) = (&machine.tabs[at], &machine.tabs[at].page);
    demand(
        page.simulation().unsaved_writes() == 0
            || matches!(page.badge(), Badge::Saved { .. } | Badge::WithinEvent)
            || page.notices().all(|it| it.kind != NoticeKind::NotPersistent),
        "no notice calls unsaved writes saved",
    )?;
    let Some(cluster) =
        page.saved_cluster().filter(|_| matches!(page.badge(), Badge::Saved { .. }))
    else {
        return Ok(());
    };
    // The tab has yet to learn that another one has taken the cluster.
    let database = machine
        .clusters
        .get(&cluster)
        .filter(|it| it.holder.is_some_and(|(holder, _)| holder == at));
    let Some(database) = database.filter(|_| !tab.is_writing()) else { return Ok(()) };
    demand(
        !page.notices().any(|it| matches!(it.kind, NoticeKind::DiskLost(_))),
        "a saved run has its disk",
    )?;
    let head = page.simulation().timeline().head_world();
    let shown =
        page.world_in_event().map(|world| &**world).filter(|world| world.now_us() > head.now_us());
    let (contents, none) = (database.contents(), Records::default());
    let is_equal = |stored: &[_], engine: &MemEngine| {
        stored.iter().cloned().eq(engine.iter().map(|(key, value)| (key.to_bytes(), value.clone())))
    };
    let is_stored = shown.unwrap_or(head).nodes().all(|(id, node)| {
        let (stored, disk) = (contents.peers.get(&id).unwrap_or(&none), node.repaired_disk());
        is_equal(&stored.raft, &disk.raft) && is_equal(&stored.kv, &disk.kv)
    });
    demand(is_stored, "the header says \"saved\" only of the disks that a reload finds")
}
