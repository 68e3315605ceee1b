//! Envelopes over TCP. Each starts with its length.

use std::collections::BTreeMap;
use std::io::{self, BufReader, Read, Write as _};
use std::net::{TcpListener, TcpStream, ToSocketAddrs as _};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::Duration;

use raft_core::bytes::Bytes;
use raft_core::prost::Message as _;

use crate::Result;
use crate::contacts::Envelope;
use crate::event::{Delivery, Event};

/// The maximum size of an envelope. It also limits the memory that a connection can use.
pub(crate) const MAX_ENVELOPE_BYTES: usize = 16 * 1024 * 1024;
/// The number of envelopes that can wait for a slow or offline peer. Further ones are dropped,
/// because they would be outdated anyway.
const MAX_WAITING: usize = 1024;
/// The time that a peer may need to accept a connection or to receive the next bytes.
const TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) struct Network {
    /// The address and the queue of each receiver. Each queue has a thread, so a slow peer does not
    /// delay the others.
    queues: BTreeMap<u64, (String, SyncSender<Envelope>)>,
    events: SyncSender<Event>,
}

impl Network {
    /// Starts to receive from all connections.
    pub(crate) fn start(listener: TcpListener, events: SyncSender<Event>) -> Self {
        let network = Self { queues: BTreeMap::new(), events: events.clone() };
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let events = events.clone();
                thread::spawn(move || {
                    if let Err(error) = receive(BufReader::new(stream), &events) {
                        let _ = events.send(Event::BadInput(error.to_string()));
                    }
                });
            }
        });
        network
    }

    /// Never blocks. A failure is either returned, or reported later as an event.
    pub(crate) fn send(&mut self, envelope: Envelope) -> Result<(), Delivery> {
        let (to, address) = (envelope.receiver.id, &envelope.receiver.address);
        if self.queues.get(&to).is_none_or(|(connected, _)| connected != address) {
            let ((queue, envelopes), events) = (sync_channel(MAX_WAITING), self.events.clone());
            thread::spawn(move || send_all(&envelopes, &events));
            self.queues.insert(to, (address.clone(), queue));
        }
        let failure = Delivery::failure(&envelope);
        self.queues[&to].1.try_send(envelope).map_err(|_| failure)
    }
}

/// Receives until the connection ends. The other peer then opens a new one.
pub(crate) fn receive(mut stream: impl Read, events: &SyncSender<Event>) -> Result<()> {
    let mut length = [0; 4];
    while stream.read_exact(&mut length).is_ok() {
        let length = u32::from_be_bytes(length) as usize;
        if length > MAX_ENVELOPE_BYTES {
            return Err(format!("an envelope of {length} bytes is too long").into());
        }
        // Allocate memory only for bytes that have arrived, and not for the announced length.
        let mut bytes = Vec::new();
        if stream.by_ref().take(length as u64).read_to_end(&mut bytes)? < length {
            return Err("the connection ended within an envelope".into());
        }
        events.send(Event::Received(Envelope::decode(Bytes::from(bytes))?))?;
    }
    Ok(())
}

fn send_all(envelopes: &Receiver<Envelope>, events: &SyncSender<Event>) {
    let mut connection = None;
    for envelope in envelopes {
        // An old connection may have failed meanwhile. The second try opens a new one.
        let succeeded = (0..2).any(|_| send(&mut connection, &envelope).is_ok());
        let delivery = Delivery { succeeded, ..Delivery::failure(&envelope) };
        if (delivery.is_snapshot || !succeeded) && events.send(Event::Sent(delivery)).is_err() {
            return;
        }
    }
}

fn send(connection: &mut Option<TcpStream>, envelope: &Envelope) -> Result<()> {
    // The connection is stored again only after a success.
    let mut stream = connection.take().map_or_else(|| connect(&envelope.receiver.address), Ok)?;
    let bytes = envelope.encode_to_vec();
    stream.write_all(&[&u32::try_from(bytes.len())?.to_be_bytes(), bytes.as_slice()].concat())?;
    *connection = Some(stream);
    Ok(())
}

fn connect(address: &str) -> io::Result<TcpStream> {
    // A name may have several addresses, of which the peer listens on one.
    let mut candidates = address.to_socket_addrs()?;
    let stream = candidates.find_map(|address| TcpStream::connect_timeout(&address, TIMEOUT).ok());
    let stream = stream.ok_or(io::ErrorKind::NotConnected)?;
    stream.set_write_timeout(Some(TIMEOUT))?;
    // Send small messages immediately, because another peer waits for them.
    stream.set_nodelay(true)?;
    Ok(stream)
}
