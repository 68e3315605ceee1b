//! Plays rounds on the real core, and writes them down as a lesson.
//!
//! Each round is one step: its first beat is the election, and its second the replication. An
//! append carries one entry, so a filter that lets a counted number of them pass gives a follower an
//! exact prefix. After each round the logs of the world must be those of the model.

use raft_core::StateRole;
use raft_model::network::MessageInFlight;
use raft_model::say;
use raft_model::scenario::{
    Command, FilterAction, HOUR_US, InitialDisks, LATEST_SCENARIO_VERSION, Links, MessageFilter,
    MessageKind, Moment, Op, Scenario, Settings, Span, TextStyle,
};
use raft_world::World;
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::{
    Lesson, LessonTexts, Picture, Reveal, STEPS_MAX, Speed, Step, StepTexts,
};

use super::answers::Answers;
use super::logs::{FirstIndex, Log, common_length};
use super::narration;
use super::repair::{Method, Pair};
use super::round::Round;
use super::wording::numbered;

pub(super) const LATENCY_US: u64 = 10_000;
/// Time for an election, or for a heartbeat that spreads the commit index.
const SETTLE_US: u64 = 130_000;
/// Time for a leader to probe a whole log, and to send one.
const REPLICATION_US: u64 = 1_000_000;
/// A follower refuses fewer appends than this before it accepts one.
const PROBES_MAX: usize = 40;
/// The campaigns that fit into one step beside its other commands.
const CAMPAIGNS_MAX: u64 = 25;

type Text<'a> = &'a dyn Fn(TextStyle) -> String;

/// A world, and the steps that have led to it.
pub(super) struct Run {
    pub(super) world: World,
    /// The logs of the model.
    pub(super) logs: Vec<Log>,
    /// Each step with the run and the moment before it.
    pub(super) steps: Vec<(Step, Scenario, Moment)>,
    writes: usize,
}

impl Run {
    pub(super) fn new(peers: usize) -> Option<Self> {
        let exactly = |us| Span { min_us: us, max_us: us };
        let settings = Settings {
            // Nobody campaigns or retries a request unasked.
            election_tick: 10_000,
            client_timeout_us: HOUR_US,
            client_deadline_us: HOUR_US,
            latency: exactly(LATENCY_US),
            sync: exactly(1_000),
            fifo: true,
            first_index: 1,
            append_bytes_max: 1,
            broadcast_commit: false,
            ..Settings::default()
        };
        let (version, count) = (LATEST_SCENARIO_VERSION, peers as u64);
        let world =
            World::new(&Scenario { version, peers: count, settings, ..Scenario::new(1) }).ok()?;
        Some(Self { world, logs: vec![Log::new(); peers], steps: Vec::new(), writes: 0 })
    }

    pub(super) fn down(&self) -> Vec<usize> {
        (0..self.logs.len()).filter(|&peer| log_of(&self.world, peer).is_none()).collect()
    }

    pub(super) fn round(&mut self, round: &Round) -> Option<()> {
        let (before, down) = (self.logs.clone(), self.down());
        let commands = self.campaign(round)?;
        let mut candidate = self.world.clone();
        play(&mut candidate, &commands, 0)?;
        run_until(&mut candidate, SETTLE_US, |world| leads(world, round))?;
        let play_us = candidate.now_us() - self.world.now_us() + LATENCY_US;
        self.step(commands, play_us, &|style| narration::election(round, &before, &down, style))?;

        Round { appended: round.appended.max(1), ..round.clone() }.apply(&mut self.logs);
        let (commands, play_us) = self.replication(round, &before)?;
        play(&mut self.world, &commands, play_us)?;
        let (step, ..) = self.steps.last_mut()?;
        let text = |style| narration::replication(round, &before, FirstIndex::ONE, style);
        let act = |style: TextStyle| say!(style, "Replicate", "复制日志");
        step.reveal = Some(Reveal { commands, play_us, text: text(TextStyle::English) });
        step.act = act(TextStyle::English);
        let chinese = step.translations.get_mut("zh")?;
        (chinese.reveal, chinese.act) = (text(TextStyle::Chinese), act(TextStyle::Chinese));
        if round.appended == 0 {
            self.drop_no_op(round.leader, &candidate)?;
        }
        self.differing(&self.world).is_empty().then_some(())
    }

    /// The commands that elect the leader. Many skipped terms take steps of their own.
    fn campaign(&mut self, round: &Round) -> Option<Vec<Command>> {
        let peer = id(round.leader);
        loop {
            let mut commands =
                vec![Command::ClearRules { id: None }, drop_all(MessageKind::Appends)];
            if self.world.role(peer) == Some(StateRole::Leader) {
                commands.extend(restart(peer));
            }
            let missing = round.term.checked_sub(self.world.term(peer)?)?;
            commands.extend((0..missing.min(CAMPAIGNS_MAX)).map(|_| Command::Campaign { peer }));
            if missing <= CAMPAIGNS_MAX {
                return Some(commands);
            }
            commands.insert(1, drop_all(MessageKind::Votes));
            self.step(commands, SETTLE_US, &|style| {
                say!(
                    style,
                    "Peer {peer} campaigns repeatedly, but its requests are lost.",
                    "节点 {peer} 反复发起选举，但请求都丢失了。"
                )
            })?;
        }
    }

    /// The commands that lead to the logs of the model, and how long they take. Rehearsals find out
    /// how many appends each follower needs.
    fn replication(&mut self, round: &Round, before: &[Log]) -> Option<(Vec<Command>, u64)> {
        let from = id(round.leader);
        let mut writes = vec![Command::ClearRules { id: None }];
        for _ in 1..round.appended {
            self.writes += 1;
            let op = Op::Put { key: "x".into(), value: self.writes.to_string() };
            writes.push(Command::Request { client: 0, op, to: Some(from) });
        }
        let missing = |(old, new): (&Log, &Log)| new.len() - common_length(old, new);
        let mut appends: Vec<usize> = before.iter().zip(&self.logs).map(missing).collect();
        let down = self.down();
        let is_complete = |peer| down.contains(&peer) || self.logs[peer] == self.logs[round.leader];
        for _ in 0..PROBES_MAX {
            let mut commands = writes.clone();
            if !(0..before.len()).all(is_complete) {
                let followers =
                    (0..before.len()).filter(|&it| it != round.leader && appends[it] > 0);
                commands
                    .extend(followers.map(|peer| let_pass(from, id(peer), Some(appends[peer]))));
                commands.push(drop_all(MessageKind::Appends));
            }
            let mut world = self.world.clone();
            play(&mut world, &commands, 0)?;
            if run_until(&mut world, REPLICATION_US, |it| self.differing(it).is_empty()).is_some() {
                return Some((commands, world.now_us() - self.world.now_us() + SETTLE_US));
            }
            self.differing(&world).into_iter().for_each(|peer| appends[peer] += 1);
        }
        None
    }

    /// Goes on with a new run, in which the leader has its disk from the moment of its win.
    fn drop_no_op(&mut self, leader: usize, at_win: &World) -> Option<()> {
        let mut start = self.world.disks_after_power_cut();
        start.disks[leader] = at_win.disks_after_power_cut().disks.swap_remove(leader);
        self.logs[leader].pop();
        let peer = id(leader);
        self.step_from_disks(start, Vec::new(), &|style| say!(style, "Our leaders append a no-op, but Figure 2 does not require one, so we remove it from peer {peer}'s disk and restart all peers.", "我们的领导者会追加一个空条目（no-op），但图 2 并不要求这样做。因此我们把它从节点 {peer} 的磁盘上去掉，并重启所有节点。"))
    }

    /// Elects the leader, and gives each of its round trips with the follower a step.
    pub(super) fn repair(&mut self, cluster: &Answers, pair: Pair) -> Option<()> {
        let round = Round::repair(&self.logs, cluster.next_term(), pair.leader);
        let (leader, follower, before) = (id(pair.leader), id(pair.follower), self.logs.clone());
        let mut commands = self.campaign(&round)?;
        // The reply to a heartbeat would make the leader send its append again.
        commands
            .splice(1..1, [let_pass(leader, follower, None), drop_all(MessageKind::Heartbeats)]);
        let mut rehearsal = self.world.clone();
        play(&mut rehearsal, &commands, 0)?;
        run_until(&mut rehearsal, SETTLE_US, |world| leads(world, &round))?;
        self.step(commands, rehearsal.now_us() - self.world.now_us(), &|style| {
            narration::election(&round, &before, &[], style)
                + &narration::repair_begins(pair, style)
        })?;
        let repair = cluster.repair(pair, Method::Core)?;
        let reply_us = |world: &World| {
            let mut flights = world.flights().filter(|it| (it.from, it.to) == (follower, leader));
            let kind = |it: &MessageInFlight| it.message.message.as_deref().map(MessageKind::of);
            Some(flights.find(|it| kind(it) == Some(MessageKind::Answers))?.arrives_us)
        };
        for trip in &repair.round_trips {
            let mut rehearsal = self.world.clone();
            run_until(&mut rehearsal, SETTLE_US, |world| reply_us(world).is_some())?;
            self.step(Vec::new(), reply_us(&rehearsal)? - self.world.now_us(), &|style| {
                trip.text(style)
            })?;
            self.steps.last_mut()?.0.picture = Some(Picture::Both);
        }
        self.step(vec![Command::ClearRules { id: None }], 0, &|style| {
            repair.outcome(&numbered(&[pair.follower], style), FirstIndex::ONE, style)
        })?;
        (log_of(&self.world, pair.follower) == log_of(&self.world, pair.leader)).then_some(())
    }

    /// Replaces the world by a new one that starts from these disks.
    pub(super) fn restart(&mut self, start: InitialDisks, settings: Settings) -> Option<()> {
        let (start, commands) = (Some(Box::new(start)), Vec::new());
        let scenario = Scenario { start, commands, settings, ..self.world.scenario().clone() };
        self.world = World::new(&scenario).ok()?;
        Some(())
    }

    pub(super) fn step_from_disks(
        &mut self,
        start: InitialDisks,
        commands: Vec<Command>,
        text: Text<'_>,
    ) -> Option<()> {
        self.restart(start, self.world.scenario().settings)?;
        let scenario = Box::new(self.world.scenario().clone());
        self.step(commands, LATENCY_US, text)?;
        self.steps.last_mut()?.0.scenario = Some(scenario);
        Some(())
    }

    /// The peers that are up and do not have their log of the model.
    fn differing(&self, world: &World) -> Vec<usize> {
        let differs = |&peer: &usize| log_of(world, peer).is_some_and(|log| log != self.logs[peer]);
        (0..self.logs.len()).filter(differs).collect()
    }

    pub(super) fn step(
        &mut self,
        commands: Vec<Command>,
        play_us: u64,
        text: Text<'_>,
    ) -> Option<()> {
        let (scenario, moment) = (self.world.scenario().clone(), self.world.moment());
        play(&mut self.world, &commands, play_us)?;
        let mut step = Step {
            text: text(TextStyle::English),
            commands,
            play_us: Some(play_us),
            picture: Some(Picture::Logs),
            ..Step::default()
        };
        let chinese = StepTexts { text: text(TextStyle::Chinese), ..StepTexts::default() };
        step.translations.insert("zh".into(), chinese);
        self.steps.push((step, scenario, moment));
        Some(())
    }

    /// The lesson from step `first` on, or from a later one if there are too many. The earlier steps
    /// become the past of its scenario.
    pub(super) fn lesson(mut self, first: usize, title: Text<'_>) -> Option<SharedRun> {
        let steps = self.steps.split_off(first.max(self.steps.len().saturating_sub(STEPS_MAX)));
        let (_, scenario, moment) = steps.first()?.clone();
        let mut lesson = Lesson {
            title: title(TextStyle::English),
            speed: Some(Speed::Permille(150)),
            steps: steps.into_iter().map(|(step, ..)| step).collect(),
            ..Lesson::default()
        };
        let chinese = LessonTexts { title: title(TextStyle::Chinese), summary: String::new() };
        lesson.translations.insert("zh".into(), chinese);
        Some(SharedRun {
            scenario,
            moment: Some(moment),
            view: Default::default(),
            scene: Some(lesson),
        })
    }
}

pub(super) fn id(peer: usize) -> u64 {
    peer as u64 + 1
}

fn leads(world: &World, round: &Round) -> bool {
    let peer = id(round.leader);
    (world.role(peer), world.term(peer)) == (Some(StateRole::Leader), Some(round.term))
}

/// `None` if the peer is down.
pub(super) fn log_of(world: &World, peer: usize) -> Option<Log> {
    let log = world.node(id(peer))?.peer()?.raft().log();
    (1..=log.last_index()).map(|index| log.term(index).ok()).collect()
}

pub(super) fn play(world: &mut World, commands: &[Command], play_us: u64) -> Option<()> {
    commands.iter().try_for_each(|command| world.apply(command.clone())).ok()?;
    world.run_until(world.now_us() + play_us);
    world.violation().is_none().then_some(())
}

fn run_until(world: &mut World, limit_us: u64, holds: impl Fn(&World) -> bool) -> Option<()> {
    let end_us = world.now_us() + limit_us;
    while !holds(world) {
        (world.now_us() < end_us && world.step()).then_some(())?;
    }
    Some(())
}

fn restart(peer: u64) -> Vec<Command> {
    vec![Command::Crash { peer }, Command::Restart { peer }]
}

fn drop_all(kind: MessageKind) -> Command {
    let (on, kinds, what) = (Links::All, vec![kind], FilterAction::Drop);
    Command::Rule { rule: MessageFilter { on, kinds, what, for_us: None, count: None } }
}

/// The oldest filter that matches decides, so this one shields appends from a later one.
fn let_pass(from: u64, to: u64, appends: Option<usize>) -> Command {
    let (on, kinds) = (Links::One { from, to }, vec![MessageKind::Appends]);
    let (what, count) =
        (FilterAction::Delay { delay_us: 1_000 }, appends.and_then(|it| it.try_into().ok()));
    Command::Rule { rule: MessageFilter { on, kinds, what, for_us: None, count } }
}
