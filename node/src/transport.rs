//! Carries packets over TCP. A connection has one direction, and a packet may be lost.
//!
//! The receiver sends back only a byte a second. Without it, a sender could write for minutes into
//! a connection whose other end is gone.

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use raft_core::eraftpb::MessageType;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _, BufReader, BufWriter};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Handle;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::limits::{FRAME_BYTES, PEER_CONNECTIONS, QUEUE_BYTES, SOCKET_TIMEOUT, queue_share};
use crate::throttle::warn_throttled;
use crate::tls::Security;
use crate::wire::{Body, PREAMBLE, Packet};

const KEEPALIVE: Duration = Duration::from_secs(1);
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(5);
const RECONNECT_PAUSE: Duration = Duration::from_millis(50);
/// The number of connections limits frames up to this size well enough.
const SMALL_FRAME_BYTES: usize = 64 << 10;

/// A frame with its share of the queue.
type Queued = (Vec<u8>, OwnedSemaphorePermit);

/// The outgoing connections, by address.
pub(crate) struct Links {
    links: HashMap<String, (UnboundedSender<Queued>, Arc<Semaphore>)>,
    security: Security,
    runtime: Handle,
    /// For each address, a packet that tells it who leads in `term`.
    heartbeats: HashMap<String, Packet>,
    term: u64,
    /// The packets that show this member to be alive, each with its address.
    pub(crate) keepalives: Vec<(String, Packet)>,
}

impl Links {
    pub(crate) fn new(security: Security) -> Self {
        Self {
            links: HashMap::new(),
            security,
            runtime: Handle::current(),
            heartbeats: HashMap::new(),
            term: 0,
            keepalives: Vec::new(),
        }
    }

    /// Never waits. A packet that finds no room is dropped, and Raft sends it again.
    pub(crate) fn send(&mut self, address: &str, packet: Packet) {
        self.enqueue(address, &packet);
        let Body::Raft(envelope) = &packet.body else { return };
        let Some(message) = &envelope.message else { return };
        let is_heartbeat = message.msg_type() == MessageType::MsgHeartbeat;
        if !is_heartbeat && message.msg_type() != MessageType::MsgAppend {
            return;
        }
        if std::mem::replace(&mut self.term, message.term) != message.term {
            self.heartbeats.clear();
        }
        // Until a new leader sends a heartbeat, its first AppendEntries serves as one.
        if is_heartbeat || !self.heartbeats.contains_key(address) {
            self.heartbeats.insert(address.into(), packet);
        }
    }

    /// This is safe at any time, because the network may repeat a packet too.
    pub(crate) fn repeat_heartbeats(&mut self) {
        self.heartbeats.clone().iter().for_each(|(address, packet)| self.enqueue(address, packet));
    }

    pub(crate) fn send_keepalives(&mut self) {
        self.keepalives.clone().iter().for_each(|(address, packet)| self.enqueue(address, packet));
    }

    fn enqueue(&mut self, address: &str, packet: &Packet) {
        self.links.retain(|_, (queue, _)| !queue.is_closed());
        // Replies to strangers have no receiver id. They must leave links for the members.
        let limit = if packet.header.to == 0 { PEER_CONNECTIONS / 2 } else { PEER_CONNECTIONS };
        if !self.links.contains_key(address) && self.links.len() < limit {
            let (queue, frames) = unbounded_channel();
            self.runtime.spawn(run_link(address.to_owned(), self.security.clone(), frames));
            self.links.insert(address.to_owned(), (queue, Arc::new(Semaphore::new(QUEUE_BYTES))));
        }
        let Some((queue, room)) = self.links.get(address) else {
            return warn_throttled!(
                "dropping packets for {address:.300}: reached the limit of {limit} connections"
            );
        };
        let frame = packet.encode();
        if let Ok(share) = room.clone().try_acquire_many_owned(queue_share(frame.len())) {
            let _ = queue.send((frame, share));
        } else {
            warn_throttled!("dropping packets for {address}: its send queue is full");
        }
    }
}

/// Ends when nothing is sent for a while.
async fn run_link(address: String, security: Security, mut frames: UnboundedReceiver<Queued>) {
    let mut reported = None;
    while let Ok(Some(first)) = timeout(SOCKET_TIMEOUT, frames.recv()).await {
        let Err(error) = write_frames(&address, &security, first, &mut frames).await else {
            return;
        };
        if reported.replace(error.kind()) != Some(error.kind()) {
            tracing::warn!("cannot connect to {address}: {error}");
        }
        while frames.try_recv().is_ok() {}
        sleep(RECONNECT_PAUSE).await;
    }
}

async fn write_frames(
    address: &str,
    security: &Security,
    first: Queued,
    frames: &mut UnboundedReceiver<Queued>,
) -> io::Result<()> {
    let stream = timeout(KEEPALIVE_TIMEOUT, security.connect(address)).await??;
    let (mut reader, writer) = tokio::io::split(stream);
    let write = async {
        let (mut writer, mut next) = (BufWriter::new(writer), Some(first));
        writer.write_all(&PREAMBLE).await?;
        while let Some((frame, _share)) = next {
            writer.write_u32(u32::try_from(frame.len()).map_err(io::Error::other)?).await?;
            writer.write_all(&frame).await?;
            if frames.is_empty() {
                writer.flush().await?;
            }
            next = frames.recv().await;
        }
        writer.shutdown().await
    };
    let watch = async {
        timeout(KEEPALIVE_TIMEOUT, read_preamble(&mut reader)).await??;
        loop {
            timeout(KEEPALIVE_TIMEOUT, reader.read_u8()).await??;
        }
    };
    tokio::select! { result = write => result, result = watch => result }
}

async fn read_preamble(reader: &mut (impl AsyncRead + Unpin)) -> io::Result<()> {
    let mut found = [0; PREAMBLE.len()];
    reader.read_exact(&mut found).await?;
    match found {
        PREAMBLE => Ok(()),
        [name @ .., version] if PREAMBLE.starts_with(&name) => Err(invalid(&format!(
            "the remote node uses unsupported wire format {}",
            version.escape_ascii()
        ))),
        _ => Err(invalid("the remote end is not a peer, or only one side uses TLS")),
    }
}

fn invalid(reason: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

/// Logs why a listener refuses a connection, but not the same reason twice in a row.
#[derive(Default)]
pub(crate) struct LastWarning(Mutex<String>);

impl LastWarning {
    pub(crate) fn connection_failed(&self, error: &io::Error) {
        if error.kind() == io::ErrorKind::InvalidData
            && let Ok(mut last) = self.0.lock()
            && *last != error.to_string()
        {
            *last = error.to_string();
            tracing::warn!("connection closed: {error}");
        }
    }
}

/// Serves at most `limit` connections in `tasks`, and closes further ones. Never returns.
pub(crate) async fn accept<F: Future<Output = ()> + Send + 'static>(
    listener: TcpListener,
    limit: usize,
    tasks: &mut JoinSet<()>,
    serve: impl Fn(TcpStream) -> F,
) {
    loop {
        let accepted = listener.accept().await;
        while tasks.try_join_next().is_some() {}
        match accepted {
            Ok((socket, _)) if tasks.len() < limit => drop(tasks.spawn(serve(socket))),
            Ok((_, from)) => {
                let port = listener.local_addr().map_or(0, |it| it.port());
                warn_throttled!(
                    "rejected connection from {from}: port {port} has reached its limit of {limit} connections"
                );
            }
            Err(error) => {
                tracing::warn!("cannot accept a connection: {error}");
                sleep(KEEPALIVE).await;
            }
        }
    }
}

/// Hands each packet to `deliver`, with its share of the queue. While that is full, nothing is read.
pub(crate) async fn listen(
    listener: TcpListener,
    security: Security,
    deliver: impl Fn(Packet, OwnedSemaphorePermit) + Send + Sync + 'static,
) {
    let shared = Arc::new((
        security,
        Arc::new(Semaphore::new(QUEUE_BYTES)),
        Semaphore::new(QUEUE_BYTES),
        deliver,
        LastWarning::default(),
    ));
    let serve = |socket| {
        let shared = shared.clone();
        async move {
            let (security, room, reading_room, deliver, reported) = &*shared;
            if let Err(error) = read_frames(socket, security, room, reading_room, deliver).await {
                reported.connection_failed(&error);
            }
        }
    };
    accept(listener, PEER_CONNECTIONS, &mut JoinSet::new(), serve).await;
}

async fn read_frames(
    socket: TcpStream,
    security: &Security,
    room: &Arc<Semaphore>,
    reading_room: &Semaphore,
    deliver: &impl Fn(Packet, OwnedSemaphorePermit),
) -> io::Result<()> {
    let stream = timeout(KEEPALIVE_TIMEOUT, security.accept(socket)).await??;
    let (reader, mut writer) = tokio::io::split(stream);
    writer.write_all(&PREAMBLE).await?;
    let read = async {
        let mut reader = BufReader::new(reader);
        timeout(KEEPALIVE_TIMEOUT, read_preamble(&mut reader)).await??;
        loop {
            let (frame, _reading) =
                timeout(SOCKET_TIMEOUT, read_frame(&mut reader, reading_room)).await??;
            if room.available_permits() < queue_share(frame.len()) as usize {
                warn_throttled!("not reading from peers: the receive queue is full");
            }
            let share = room.clone().acquire_many_owned(queue_share(frame.len())).await;
            let packet = Packet::decode(frame.into()).ok_or_else(|| invalid("corrupt frame"))?;
            deliver(packet, share.map_err(io::Error::other)?);
        }
    };
    let keep_alive = async {
        loop {
            writer.flush().await?;
            sleep(KEEPALIVE).await;
            writer.write_u8(0).await?;
        }
    };
    tokio::select! { result = read => result, result = keep_alive => result }
}

/// A large frame gets its memory only once `room` has counted it. Small ones never wait for those,
/// so senders that stop in the middle of a frame hold up no heartbeat.
async fn read_frame<'a>(
    reader: &mut (impl AsyncRead + Unpin),
    room: &'a Semaphore,
) -> io::Result<(Vec<u8>, Option<SemaphorePermit<'a>>)> {
    let length = reader.read_u32().await?;
    let share = match length as usize {
        ..=SMALL_FRAME_BYTES => None,
        bytes if bytes > FRAME_BYTES => return Err(invalid("frame too large")),
        _ => Some(room.acquire_many(length).await.map_err(io::Error::other)?),
    };
    let mut frame = vec![0; length as usize];
    reader.read_exact(&mut frame).await?;
    Ok((frame, share))
}

#[tokio::test]
async fn a_large_frame_waits_for_room_and_a_small_one_does_not() {
    let room = Semaphore::new(SMALL_FRAME_BYTES);
    for length in [SMALL_FRAME_BYTES, SMALL_FRAME_BYTES + 1] {
        let bytes = [&u32::try_from(length).unwrap().to_be_bytes()[..], &vec![0; length]].concat();
        let mut reader = &bytes[..];
        let is_read = tokio::select! {
            biased;
            frame = read_frame(&mut reader, &room) => frame.is_ok(),
            () = async {} => false,
        };
        assert_eq!(is_read, length == SMALL_FRAME_BYTES);
    }
}
