//! The narration of a run: what happened, and why.
//!
//! A [`Caption`] is made of [`Claim`]s, and the texts have one sentence for each kind of claim. So
//! the page can say nothing below the picture that is not also data, and `visit_tests` checks that
//! data against the run.
//!
//! Two rules keep a caption true. It is made when its event happens, from the world of that moment:
//! [`Narration`] is the world's observer. And it stores only the past. Whatever it says about the
//! present is an [`Outlook`], which is computed when the caption is shown.
//!
//! | file | what it does |
//! | --- | --- |
//! | `caption.rs`, `claims.rs` | captions and claims |
//! | `elections.rs`, `members.rs`, `entries.rs`, `requests.rs`, `messages.rs`, `faults.rs` | when the claims of one subject are made, and how long they hold |
//! | `catching_up.rs` | peers that get the entries that they missed |
//! | `outcomes.rs`, `own_write.rs` | the list of what the last gesture has led to |
//! | `quorums.rs` | the replies that decided a commit or a read |
//! | `outlook.rs`, `reach.rs` | the present state |
//! | `outages.rs`, `lack.rs` | the times in which no request is answered, and why |
//! | `story.rs` | the lines of *Story* |
//! | `news.rs` | decides which lines become headlines, and which are routine |
//! | `headline.rs` | chooses the caption of a moment |

mod caption;
mod catching_up;
mod claims;
mod elections;
mod entries;
mod faults;
mod headline;
mod importance;
mod lack;
mod members;
mod messages;
mod news;
mod outages;
mod outcomes;
mod outlook;
mod own_write;
mod quorums;
mod reach;
mod requests;
mod story;

use std::collections::VecDeque;
use std::sync::Arc;

use raft_model::scenario::Op;
use raft_world::client::Request;
use raft_world::{EventKind, Happening, HappeningKind, NextEvent, Observer, World};

use crate::peer_label::notation_of;

pub use self::caption::{Caption, Claim};
pub use self::claims::{
    Ask, Client, Election, Envelope, Fault, Log, Membership, Message, NamedEntry, Network,
    Objection, Operation,
};
pub use self::headline::Scope;
pub use self::importance::Importance;
pub use self::lack::{Hindrance, Lack, syncs_slowly};
pub use self::outages::Outage;
pub use self::outcomes::{Gesture, Outcome, OutcomeList, OutcomeRow};
pub use self::outlook::{Awaited, Outlook, Reception, has_timeouts};
pub use self::own_write::{Fate, OwnWrite};
pub use self::quorums::Quorum;
pub use self::reach::Count;
pub use self::requests::{SECOND_CLIENT, is_own};
pub use self::story::StoryRow;

/// A narration keeps its newest lines, and as many older ones that are not routine.
const KEPT: usize = 200;
/// A line takes the place of one of so many lines before it, at most.
const MERGED: usize = 8;

/// A caption, and its place in the run.
#[derive(Clone, Debug, PartialEq)]
pub struct NarrationLine {
    /// Grows from line to line.
    pub number: u64,
    /// The number of the simulator's event.
    pub event: u64,
    /// The number of the happening that the line tells, if it tells one.
    pub happening: Option<u64>,
    pub at_us: u64,
    pub importance: Importance,
    /// True if the line answers a gesture of the user.
    pub is_gesture: bool,
    /// True if the line tells of an action of the user, or of its effect.
    pub is_own: bool,
    /// False if only the story and the steps have the line.
    pub is_headline: bool,
    /// True if the line tells what a healthy cluster does all the time. The story leaves it out.
    pub is_routine: bool,
    pub caption: Caption,
}

impl NarrationLine {
    fn new(event: u64, at_us: u64, importance: Importance, caption: Caption) -> Self {
        Self {
            number: 0,
            event,
            happening: None,
            at_us,
            importance,
            is_gesture: false,
            is_own: true,
            is_headline: true,
            is_routine: false,
            caption,
        }
    }
}

impl Claim {
    /// Returns false if the run has moved on, so that this headline would be false now.
    fn is_current(&self, world: &World) -> bool {
        match self {
            Self::Election(claim) => claim.is_current(world),
            Self::Membership(claim) => claim.is_current(world),
            Self::Log(claim) => claim.is_current(world),
            Self::Client(claim) => claim.is_current(world),
            Self::Fault(claim) => claim.is_current(world),
            Self::Message(_) | Self::Outlook(_) | Self::Decision(..) | Self::Recorded(..) => true,
        }
    }
}

/// One event of the simulator, and the lines that are made of it.
struct Report<'a> {
    world: &'a World,
    event: NextEvent,
    happenings: &'a [&'a Happening],
    /// The user's last request.
    own_request: Option<&'a Request>,
    lines: Vec<NarrationLine>,
}

impl<'a> Report<'a> {
    fn tell(&mut self, of: Option<&Happening>, importance: Importance, caption: Caption) {
        let NextEvent { number: event, at_us, kind, .. } = self.event;
        // A resumed peer catches up within the command, but the gesture is the news.
        let is_gesture = kind == EventKind::Command
            && importance > Importance::Detail
            && !matches!(caption.what, Claim::Log(Log::CatchesUp { .. }));
        let happening = of.map(|happening| happening.number);
        let line = NarrationLine::new(event, at_us, importance, caption);
        self.lines.push(NarrationLine { happening, is_gesture, ..line });
    }

    /// What `peer` has decided in this event.
    fn decisions(
        &self,
        peer: u64,
    ) -> impl DoubleEndedIterator<Item = &'a Arc<raft_core::Event>> + use<'a> {
        self.happenings.iter().filter_map(move |happening| match &happening.what {
            HappeningKind::Inside { peer: inside, event } if *inside == peer => Some(event),
            _ => None,
        })
    }
}

#[derive(Clone, Debug, Default)]
pub struct Narration {
    /// The newest line comes first.
    lines: VecDeque<Arc<NarrationLine>>,
    step: Option<Arc<NarrationLine>>,
    happened: u64,
    /// The time of the last event.
    seen_us: u64,
    /// The id of the user's last request.
    own_request: Option<u64>,
    elections: elections::Elections,
    entries: entries::Entries,
    faults: faults::Faults,
    members: members::Members,
    messages: messages::Messages,
    catching_up: catching_up::CatchingUp,
    outages: outages::Outages,
    outcomes: outcomes::Outcomes,
    quorums: quorums::Quorums,
    /// True in a puzzle, whose reader is to find out why requests wait.
    hides_lack: bool,
}

impl Narration {
    /// Narrates the run of `world` from now on.
    pub fn start(world: &mut World) {
        world.listen();
        world.set_observer(Box::new(Self::new(world, false)));
    }

    /// As [`start`](Self::start), for a world whose disks the page has just read from IndexedDB.
    pub fn start_after_reload(world: &mut World) {
        world.listen();
        world.set_observer(Box::new(Self::new(world, true)));
    }

    /// As [`start`](Self::start), for a puzzle.
    pub fn start_puzzle(world: &mut World) {
        world.listen();
        world.set_observer(Box::new(Self { hides_lack: true, ..Self::new(world, false) }));
    }

    fn new(world: &World, is_reload: bool) -> Self {
        let mut narration = Self {
            happened: world.happened(),
            members: members::Members::new(world),
            entries: entries::Entries::new(world),
            ..Self::default()
        };
        if world.recording().is_none() {
            narration.messages.remember(world);
            let (importance, caption) = faults::beginning(world, is_reload);
            let line =
                NarrationLine::new(world.events_handled(), world.now_us(), importance, caption);
            narration.step = Some(narration.add(line));
        }
        narration
    }

    /// The lines up to the moment of `world`, the newest first.
    pub fn lines(world: &World) -> impl Iterator<Item = &NarrationLine> {
        world.observer::<Self>().into_iter().flat_map(|it| &it.lines).map(|line| &**line)
    }

    /// The outages up to the moment of `world`, the oldest first.
    pub fn outages(world: &World) -> impl DoubleEndedIterator<Item = Outage> {
        world.observer::<Self>().into_iter().flat_map(|it| it.outages.all(world))
    }

    /// The request that the caption of an outage is about.
    pub fn unanswered_request(world: &World) -> Option<&Request> {
        world.observer::<Self>()?.outages.subject(world)
    }

    /// The number of committed entries that a running peer lacks, if it has stayed behind for long.
    pub fn lag(world: &World, peer: u64) -> Option<u64> {
        world.observer::<Self>()?.catching_up.lag(world, peer)
    }

    /// The line that tells a happening.
    pub fn line_of<'a>(world: &'a World, happening: &Happening) -> Option<&'a NarrationLine> {
        let mut recent = Self::lines(world).take_while(|line| line.event >= happening.event);
        recent.find(|line| line.happening == Some(happening.number))
    }

    /// The last step: a gesture, a delivery, a timeout, a commit, or a peer that sends messages.
    pub fn step(world: &World) -> Option<&NarrationLine> {
        world.observer::<Self>()?.step.as_deref()
    }

    /// Why a committed entry may still get lost in this run, if it may.
    pub fn doubt(world: &World) -> Option<Log> {
        world.observer::<Self>()?.entries.doubt(world)
    }

    /// What the user's last gesture has led to, up to the moment of `world`.
    pub fn outcomes(world: &World) -> OutcomeList {
        world.observer::<Self>().map(|it| it.outcomes.list()).unwrap_or_default()
    }

    /// The user's last request, while the world remembers it.
    pub fn own_request(world: &World) -> Option<&Request> {
        world.request(world.observer::<Self>()?.own_request?)
    }

    /// Returns true if the last thing that the user has done is a request, and they wait for it.
    pub fn awaits_reply(world: &World) -> bool {
        world.observer::<Self>().is_some_and(|it| it.outcomes.gesture() == Gesture::Request)
            && Self::own_request(world).is_some_and(|request| request.outcome.is_none())
    }

    /// What a crash means for the user's last write, if that is still a question.
    pub fn fate_of_write(world: &World) -> Option<Outlook> {
        let narration = world.observer::<Self>()?;
        narration.outcomes.last_write()?.outlook(world, narration.entries.doubt(world).is_none())
    }

    /// Entries up to this term were on the disks when the run began.
    pub fn inherited_term(world: &World) -> u64 {
        world.observer::<Self>().map_or(0, |it| it.entries.first_term)
    }

    /// The latest commits and confirmations of reads, the newest first.
    pub fn quorums(world: &World) -> impl Iterator<Item = &Quorum> {
        world.observer::<Self>().into_iter().flat_map(|it| &it.quorums.decided).map(|it| &**it)
    }

    fn add(&mut self, mut line: NarrationLine) -> Arc<NarrationLine> {
        if line.importance == Importance::Detail {
            return Arc::new(line);
        }
        line.number = self.lines.front().map_or(1, |last| last.number + 1);
        if let Some(at) = self.absorbed_by(&mut line) {
            self.lines.remove(at);
        }
        let line = Arc::new(line);
        self.lines.push_front(Arc::clone(&line));
        if self.lines.get(KEPT).is_some_and(|old| old.is_routine) {
            self.lines.remove(KEPT);
        }
        self.lines.truncate(2 * KEPT);
        line
    }

    /// Lets `line` take in an earlier line about the same thing, and returns the position of that.
    fn absorbed_by(&self, line: &mut NarrationLine) -> Option<usize> {
        let recent = || self.lines.iter().take(MERGED);
        if let Some(at) = recent().position(|old| line.caption.what.updates(&old.caption.what)) {
            // The headline stands while further peers refuse.
            return (line.is_headline || !self.lines[at].is_headline).then_some(at);
        }
        let at = recent().position(|old| old.importance == Importance::Fault)?;
        let old = &self.lines[at];
        (old.at_us == line.at_us && faults::join(&mut line.caption, &old.caption)).then_some(at)
    }

    fn report(&mut self, report: &mut Report<'_>) {
        if report.world.recording().is_some() {
            for &happening in report.happenings {
                if let HappeningKind::Recorded { observation, .. } = &happening.what
                    && let Some(importance) = Importance::of_observation(observation)
                {
                    let caption = Caption::new(Claim::Recorded(
                        Arc::clone(observation),
                        notation_of(report.world),
                    ));
                    report.tell(Some(happening), importance, caption);
                }
            }
            return;
        }
        self.outages.follow(report);
        self.faults.report(report);
        self.entries.report(report);
        self.members.report(report);
        self.elections.report(report);
        self.entries.report_losses(report);
        requests::report(report, &self.lines);
        self.messages.report(report);
        self.catching_up.report(report);
        faults::report_no_effect(report);
        self.quorums.follow(report);
        self.outcomes.follow(report);
    }
}

impl Observer for Narration {
    fn after_event(&mut self, world: &World, event: NextEvent) {
        self.seen_us = event.at_us;
        let is_silent = world.happened() == self.happened && !self.messages.has_new(world);
        if is_silent && event.kind == EventKind::Tick {
            return self.messages.remember(world);
        }
        let happenings: Vec<&Happening> = world.happenings_after(self.happened).collect();
        self.happened = world.happened();
        let invoked = happenings.iter().filter_map(|happening| match happening.what {
            HappeningKind::Invoked { request, .. } => world.request(request),
            _ => None,
        });
        let mut own = invoked.filter(|it| is_own(it) && it.op != Op::OpenSession);
        self.own_request = own.next_back().map(|request| request.id).or(self.own_request);
        let own_request = self.own_request.and_then(|id| world.request(id));
        let mut report =
            Report { world, event, happenings: &happenings, own_request, lines: Vec::new() };
        self.report(&mut report);
        let add = |mut line| {
            self.classify(&mut line, own_request, world);
            self.fold_into_outage(&mut line, world);
            self.add(line)
        };
        let lines: Vec<_> = report.lines.into_iter().map(add).collect();
        let current = lines.into_iter().filter(|line| line.caption.what.is_current(world));
        let Some(main) = current.max_by_key(|line| line.importance) else { return };
        // What a gesture sets off in the same microsecond belongs to its step.
        let hides_gesture = |step: &Arc<NarrationLine>| {
            step.is_gesture
                && step.at_us == event.at_us
                && !main.is_gesture
                && event.kind != EventKind::Command
        };
        if !self.step.as_ref().is_some_and(hides_gesture) {
            self.step = Some(main);
        }
    }

    fn copy(&self) -> Box<dyn Observer> {
        Box::new(self.clone())
    }

    fn for_other_run(&self, world: &World) -> Box<dyn Observer> {
        Box::new(Self { hides_lack: self.hides_lack, ..Self::new(world, false) })
    }
}
