//! The thread that owns a member and its disk. It takes all waiting events before each flush.
//!
//! It also runs the application's commands, and nothing can interrupt a thread. So it leaves the
//! [`Driver`] in a [`RunningRound`] meanwhile, and reads the tables from there. If a command takes
//! too long, the watchdog takes the driver out and gives it to a new thread.

use std::collections::HashMap;
use std::sync::mpsc::{Receiver, Sender};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::{Duration, Instant, SystemTime};

use raft_kv::{Batches, MemEngine};
use tokio::sync::{OwnedSemaphorePermit, watch};

use crate::activity::{Activity, Work, lock};
use crate::data::Disk;
use crate::error::{Error, Result};
use crate::limits::QUEUE_ITEMS;
use crate::machine::{Program, Round, catch_panic};
use crate::member::{Io, Member, Request};
use crate::status::Status;
use crate::stored::Stored;
use crate::transport::Links;
use crate::wire::Packet;

pub(crate) type Callback = Box<dyn FnOnce(Result<String>, &Member) + Send>;

/// The channel has no limit of its own: each packet and callback holds a share of a queue.
pub(crate) enum Event {
    Packet(Packet, OwnedSemaphorePermit),
    /// Without a request the callback runs at once.
    Call(Option<Request>, Callback),
    Shutdown,
    /// The sender is dropped when the member's file needs no write-ahead log any more.
    StopWal(Sender<()>),
}

/// A driver's connection to the handles of its node.
pub(crate) struct Channels {
    /// It is dropped first, because whoever learns of the end must find it closed.
    pub(crate) events: Receiver<Event>,
    pub(crate) applied: watch::Sender<u64>,
    /// Only a change of leader or term wakes those who watch it.
    pub(crate) status: watch::Sender<Status>,
    pub(crate) end: Arc<OnceLock<Result<()>>>,
}

/// What a driver shares with its watchdog.
pub(crate) struct Watched {
    pub(crate) links: Mutex<Links>,
    pub(crate) activity: Arc<Activity>,
    pub(crate) round: Mutex<Weak<RunningRound>>,
}

pub(crate) struct RunningRound {
    pub(crate) round: Round,
    /// The position of the call that runs, and when it began. Lock this before `driver`.
    pub(crate) call: Mutex<Option<(usize, Instant)>>,
    pub(crate) driver: Mutex<Option<Box<Driver>>>,
}

impl Stored for RunningRound {
    fn try_read(&self, read: &mut dyn FnMut(&MemEngine)) {
        lock(&self.driver).as_ref().and_then(|driver| driver.member.state()).map(read);
    }
}

struct SystemIo {
    disk: Disk,
    watched: Arc<Watched>,
    callbacks: HashMap<u64, Callback>,
}

impl Io for SystemIo {
    fn now_ms(&self) -> u64 {
        now_ms()
    }

    fn commit(&mut self, batches: &Batches) -> Result<()> {
        self.watched.activity.begin(Work::Flush);
        self.disk.commit(batches).inspect(|()| self.watched.activity.begin(Work::Other))
    }

    fn send(&mut self, address: &str, packet: Packet) {
        lock(&self.watched.links).send(address, packet);
    }

    fn reply(&mut self, request: u64, result: Result<String>, member: &Member) {
        if let Some(callback) = self.callbacks.remove(&request) {
            callback(result, member);
        }
    }
}

pub(crate) struct Driver {
    pub(crate) member: Member,
    program: Program,
    io: SystemIo,
    channels: Channels,
    last_request: u64,
    next_tick: Instant,
}

impl Driver {
    pub(crate) fn new(
        member: Member,
        program: Program,
        disk: Disk,
        watched: Arc<Watched>,
        channels: Channels,
    ) -> Box<Self> {
        let io = SystemIo { disk, watched, callbacks: HashMap::new() };
        Box::new(Self { member, program, io, channels, last_request: 0, next_tick: Instant::now() })
    }

    /// Continues on a new thread, beginning with the `round` that another one has not finished.
    pub(crate) fn spawn(self: Box<Self>, round: Option<Round>) -> Result<()> {
        // Without a thread the driver is dropped, and nobody may see that before the reason.
        let (end, _open) = (self.channels.end.clone(), self.channels.applied.clone());
        let thread = std::thread::Builder::new().name("raft-node".into()).spawn(|| self.run(round));
        let result = thread.map(drop).map_err(|error| Error::io("cannot start a thread", &error));
        result.inspect_err(|error| _ = end.set(Err(error.clone())))
    }

    fn run(mut self: Box<Self>, mut round: Option<Round>) {
        loop {
            let mut written = None;
            if let Some(round) = round {
                let program = self.program;
                let running = self.begin_round(round);
                let set_running = |call: Option<usize>| {
                    *lock(&running.call) = call.map(|position| (position, Instant::now()));
                    // An abandoned thread must not go on to the next command.
                    <dyn Stored>::read(&*running, |_| ());
                };
                written = Some(catch_panic(|| running.round.run(program, &*running, set_running)));
                let Some(driver) = lock(&running.driver).take() else { return };
                self = driver;
            }
            let next = catch_panic(|| {
                if let Some(written) = written {
                    self.member.finish_round(&written.flatten().map_err(Error::Apply)?);
                }
                self.work_until_round()
            });
            round = match next.map_err(Error::Apply).flatten() {
                Ok(None) => return self.shut_down(),
                Ok(round) => round,
                Err(error) => return self.end(Err(error)),
            };
        }
    }

    fn begin_round(self: Box<Self>, round: Round) -> Arc<RunningRound> {
        let watched = self.io.watched.clone();
        let running =
            Arc::new(RunningRound { round, call: None.into(), driver: Some(self).into() });
        *lock(&watched.round) = Arc::downgrade(&running);
        watched.activity.begin(Work::Commands);
        running
    }

    /// Returns `None` when the member has ended.
    fn work_until_round(&mut self) -> Result<Option<Round>> {
        self.activity().begin(Work::Other);
        loop {
            // At the start, this replays the log before the first stale read.
            if let Some(round) = self.member.drive(&mut self.io)? {
                return Ok(Some(round));
            }
            self.publish();
            if self.member.has_ended() {
                return Ok(None);
            }
            self.take_events()?;
        }
    }

    fn take_events(&mut self) -> Result<()> {
        self.activity().begin(Work::Idle);
        let first = self.channels.events.recv_timeout(if self.member.is_delaying() {
            Duration::from_millis(1)
        } else {
            self.next_tick.saturating_duration_since(Instant::now())
        });
        self.activity().begin(Work::Other);
        for event in first.into_iter().chain(self.channels.events.try_iter().take(QUEUE_ITEMS)) {
            match event {
                Event::Packet(packet, _share) => self.member.receive(packet)?,
                Event::Call(None, callback) => callback(Ok(String::new()), &self.member),
                Event::Call(Some(request), callback) => {
                    self.last_request += 1;
                    self.io.callbacks.insert(self.last_request, callback);
                    self.member.request(self.last_request, request);
                }
                Event::Shutdown => self.member.shut_down(),
                Event::StopWal(_waiter) => self.io.disk.stop_wal()?,
            }
        }
        if self.member.has_extended_deadlines() {
            self.activity().note_long_round();
        }
        // Missed ticks are dropped, or the member would campaign after each pause.
        if Instant::now() >= self.next_tick {
            self.next_tick = Instant::now() + self.activity().tick;
            self.member.tick()?;
        }
        lock(&self.io.watched.links).keepalives = self.member.keepalives();
        Ok(())
    }

    fn publish(&self) {
        let Self { member, channels: Channels { status, applied, .. }, .. } = self;
        status.send_if_modified(|status| {
            let before = std::mem::replace(status, member.status());
            (before.term, before.leader) != (status.term, status.leader)
        });
        applied.send_if_modified(|index| std::mem::replace(index, member.applied()) != *index);
    }

    fn activity(&self) -> &Activity {
        &self.io.watched.activity
    }

    pub(crate) fn shut_down(mut self) {
        let flushed = catch_panic(|| self.member.flush(&mut self.io)).map_err(Error::Apply);
        let end = if self.member.is_removed() { Err(Error::Removed) } else { Ok(()) };
        self.end(flushed.flatten().and(end));
    }

    fn end(mut self, result: Result<()>) {
        let erased = self.member.removed_identity().map(|it| self.io.disk.erase_all_but(it));
        let result = erased.unwrap_or(Ok(())).and(result);
        // Whoever learns of the end may open the file at once.
        let mut io = self.io;
        let closed = catch_panic(move || io.disk.stop_wal().inspect(|()| drop(io)));
        let closed = closed.map_err(Error::Apply).flatten();
        let result = result.and(closed).inspect_err(|error| tracing::error!("stopped: {error}"));
        let _ = self.channels.end.set(result);
        drop(self.channels);
    }
}

pub(crate) fn now_ms() -> u64 {
    u64::try_from(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()).unwrap_or(0)
}
