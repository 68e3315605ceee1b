//! The thread that owns a member and its disk. It takes all waiting events before each flush.

use std::collections::HashMap;
use std::sync::mpsc::Receiver;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant, SystemTime};

use raft_kv::Batches;
use tokio::sync::{OwnedSemaphorePermit, watch};

use crate::activity::{Activity, Work};
use crate::data::Disk;
use crate::error::{Error, Result};
use crate::limits::QUEUE_ITEMS;
use crate::machine::Round;
use crate::member::{Io, Member, Request};
use crate::status::Status;
use crate::transport::Links;
use crate::wire::Packet;

pub(crate) type Callback = Box<dyn FnOnce(Result<String>, &Member) + Send>;

/// The channel has no limit of its own: each packet and callback holds a share of a queue.
pub(crate) enum Event {
    Packet(Packet, OwnedSemaphorePermit),
    /// Without a request the callback runs at once.
    Call(Option<Request>, Callback),
    Shutdown,
}

pub(crate) struct Driver {
    disk: Disk,
    links: Arc<Mutex<Links>>,
    activity: Arc<Activity>,
    callbacks: HashMap<u64, Callback>,
    last_request: u64,
}

impl Io for Driver {
    fn now_ms(&self) -> u64 {
        now_ms()
    }

    fn commit(&mut self, batches: &Batches) -> Result<()> {
        self.activity.begin(Work::Flush);
        self.disk.commit(batches).inspect(|()| self.activity.begin(Work::Other))
    }

    fn begin_command(&mut self) {
        self.activity.begin(Work::Commands);
    }

    fn end_round(&mut self, _: Round, _: Option<u64>) {
        self.activity.begin(Work::Other);
    }

    fn send(&mut self, address: &str, packet: Packet) {
        lock(&self.links).send(address, packet);
    }

    fn reply(&mut self, request: u64, result: Result<String>, member: &Member) {
        if let Some(callback) = self.callbacks.remove(&request) {
            callback(result, member);
        }
    }
}

impl Driver {
    pub(crate) fn new(disk: Disk, links: Links, activity: Arc<Activity>) -> Self {
        let links = Arc::new(Mutex::new(links));
        tokio::spawn(send_while_busy(Arc::downgrade(&links), activity.clone()));
        Self { disk, links, activity, callbacks: HashMap::new(), last_request: 0 }
    }

    /// Runs until the member ends, and publishes its applied index and its status. Only a
    /// change of leader or term wakes those who watch the status.
    pub(crate) fn run(
        mut self,
        mut member: Member,
        events: &Receiver<Event>,
        applied: &watch::Sender<u64>,
        status: &watch::Sender<Status>,
    ) -> Result<()> {
        let mut next_tick = Instant::now();
        // Replay the log before the first stale read.
        member.drive(&mut self)?;
        while !member.has_ended() {
            self.activity.begin(Work::Idle);
            let wait = next_tick.saturating_duration_since(Instant::now());
            let first = events.recv_timeout(if member.is_delaying() {
                Duration::from_millis(1)
            } else {
                wait
            });
            self.activity.begin(Work::Other);
            for event in first.into_iter().chain(events.try_iter().take(QUEUE_ITEMS)) {
                self.handle(event, &mut member)?;
            }
            // Missed ticks are dropped, or the member would campaign after each pause.
            if Instant::now() >= next_tick {
                next_tick = Instant::now() + self.activity.tick;
                member.tick()?;
            }
            lock(&self.links).keepalives = member.keepalives();
            member.drive(&mut self)?;
            status.send_if_modified(|status| {
                let before = std::mem::replace(status, member.status());
                (before.term, before.leader) != (status.term, status.leader)
            });
            applied.send_if_modified(|index| std::mem::replace(index, member.applied()) != *index);
        }
        member.flush(&mut self)?;
        if member.is_removed() { Err(Error::Removed) } else { Ok(()) }
    }

    fn handle(&mut self, event: Event, member: &mut Member) -> Result<()> {
        match event {
            Event::Packet(packet, _share) => member.receive(packet)?,
            Event::Call(None, callback) => callback(Ok(String::new()), member),
            Event::Call(Some(request), callback) => {
                self.last_request += 1;
                self.callbacks.insert(self.last_request, callback);
                member.request(self.last_request, request);
            }
            Event::Shutdown => member.shut_down(),
        }
        Ok(())
    }
}

/// Without the heartbeats, a command that takes longer than an election timeout would depose each
/// leader that runs it, and never be committed. For the keepalives, see [`Member::keepalives`].
async fn send_while_busy(links: Weak<Mutex<Links>>, activity: Arc<Activity>) {
    loop {
        tokio::time::sleep(2 * activity.tick).await;
        let Some(links) = links.upgrade() else { return };
        if activity.needs_heartbeats() {
            lock(&links).repeat_heartbeats();
        }
        if activity.is_busy() {
            lock(&links).send_keepalives();
        }
    }
}

fn lock(links: &Mutex<Links>) -> MutexGuard<'_, Links> {
    links.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(crate) fn now_ms() -> u64 {
    u64::try_from(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()).unwrap_or(0)
}
