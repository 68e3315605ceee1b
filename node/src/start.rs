//! Starts a node: its sockets, its file, its thread and its tasks.

use std::net::SocketAddr;
use std::sync::{Arc, mpsc};

use tokio::net::TcpListener;
use tokio::sync::{Semaphore, oneshot, watch};

use crate::activity::Activity;
use crate::command::Command;
use crate::data::Disk;
use crate::driver::{Channels, Driver, Event, now_ms};
use crate::error::{Error, Result};
use crate::http::{self, Routes};
use crate::limits::{
    ELECTION_TICKS, HTTP_BACKUPS, LISTEN_TICKS, LOG_ENTRIES, PART_BYTES, QUEUE_BYTES,
    REQUEST_TICKS, RESPONSE_BYTES,
};
use crate::machine::{Program, catch_panic};
use crate::member::{Config, Member};
use crate::node::{Node, Shared, termination};
use crate::options::{Options, Start};
use crate::rng::random_id;
use crate::tls::Security;
use crate::transport::{self, Links};
use crate::{address, data, watchdog};

const DEFAULT_ADDRESS: &str = "127.0.0.1:7100";

impl<C: Command> Node<C> {
    /// Starts or restarts a node on the current tokio runtime. A node with [`Start::Join`] returns
    /// once it has the cluster's state. A new cluster of one first listens for two election
    /// timeouts, in case a cluster with data lists its address. The others do not wait for their peers.
    ///
    /// # Errors
    /// The options are wrong, the data or an address cannot be used, or the cluster refuses the node.
    pub async fn start(options: Options) -> Result<Self> {
        Self::start_with(options, |node, request| Box::pin(http::route(node, request))).await
    }

    pub(crate) async fn start_with(options: Options, routes: Routes<C>) -> Result<Self> {
        // Until `serve` handles them, signals end a process by default. But the first process of a
        // container has no such default.
        tokio::select! {
            node = Self::launch(options, routes) => node,
            Ok(()) = termination(), if std::process::id() == 1 => {
                Err(Error::Unavailable("a signal interrupted the start".into()))
            }
        }
    }

    async fn launch(options: Options, routes: Routes<C>) -> Result<Self> {
        options.check()?;
        let (peers, clients) = (Security::for_peers(&options)?, Security::for_clients(&options)?);
        let listen = options.listen.as_ref().or(options.listed_address());
        let (listener, address) = bind(listen.map_or(DEFAULT_ADDRESS, String::as_str)).await?;
        let (http_listener, http_address) = bind_if_given(options.http.as_deref()).await?;
        let (monitor_listener, monitor_address) = bind_if_given(options.monitor.as_deref()).await?;
        let probes = Security::for_probes(&options);
        let config = config(&options, address, Program::of::<C>())?;
        let (tick, joins) = (options.election_timeout / ELECTION_TICKS, config.join.is_some());
        let command_timeout = options.command_limit();
        let (disk, member) = open(options, config).await?;

        let first = member.status();
        let founds_alone = first.cluster.is_none() && first.members.len() == 1;
        let awaited_index = if joins { Some(0) } else { founds_alone.then_some(first.applied) };
        let (reporter, status) = watch::channel(first);
        let (events, inbox) = mpsc::channel();
        let ((publisher, applied), (is_listening, listening)) =
            (watch::channel(0), watch::channel(()));
        let shared = Arc::new(Shared {
            events: events.clone(),
            room: Arc::new(Semaphore::new(QUEUE_BYTES)),
            local_room: Arc::new(Semaphore::new(QUEUE_BYTES)),
            response_room: Arc::new(Semaphore::new(RESPONSE_BYTES)),
            backup_room: Arc::new(Semaphore::new(HTTP_BACKUPS)),
            activity: Arc::new(Activity::new(tick)),
            status,
            end: Arc::default(),
            timeout: 2 * REQUEST_TICKS * tick,
            applied,
            listening,
            address,
            http_address,
            monitor_address,
        });
        let node = Self::new(shared.clone());
        let watched =
            watchdog::spawn(Links::new(peers.clone()), &shared.activity, command_timeout)?;
        let channels = Channels {
            events: inbox,
            applied: publisher,
            status: reporter,
            end: shared.end.clone(),
        };
        Driver::new(member, Program::of::<C>(), disk, watched, channels).spawn(None)?;

        let inner = node.without_ownership();
        tokio::spawn(async move {
            let deliver = move |packet, share| drop(events.send(Event::Packet(packet, share)));
            let monitor = http::serve(monitor_listener, probes, inner.clone(), |node, request| {
                Box::pin(http::route_probe(node, request))
            });
            let until_end = async {
                tokio::join!(http::serve(http_listener, clients, inner, routes), monitor);
            };
            tokio::select! { () = transport::listen(listener, peers, deliver) => {}, () = until_end => {} }
            drop(is_listening);
        });
        node.log_addresses();
        if let Some(index) = awaited_index
            && let Err(error) = node.applied_after(index).await
        {
            return node.stopped().await.and(Err(error));
        }
        Ok(node)
    }

    fn log_addresses(&self) {
        tracing::info!("listening for peers on {}", self.address());
        self.http_address().inspect(|address| tracing::info!("listening for HTTP on {address}"));
        self.monitor_address()
            .inspect(|address| tracing::info!("listening for probes on {address}"));
    }
}

/// It has a thread of its own, because a runtime would wait for a blocking task before it exits.
async fn open(options: Options, config: Config) -> Result<(Disk, Member)> {
    let (sender, opened) = oneshot::channel();
    let open = move || {
        let (disk, engines) = data::open(&options, config.program)?;
        Member::start(config, &engines, now_ms()).map(|member| (disk, member))
    };
    let thread = std::thread::Builder::new().spawn(|| drop(sender.send(catch_panic(open))));
    thread.map_err(|error| Error::io("cannot start a thread", &error))?;
    opened.await.map_err(|error| error.to_string()).flatten().map_err(Error::Io)?
}

async fn bind(address: &str) -> Result<(TcpListener, SocketAddr)> {
    let bound = TcpListener::bind(address).await.and_then(|it| it.local_addr().map(|at| (it, at)));
    bound.map_err(|error| Error::io(format!("cannot listen on {address}"), &error))
}

async fn bind_if_given(address: Option<&str>) -> Result<(Option<TcpListener>, Option<SocketAddr>)> {
    let Some(address) = address else { return Ok((None, None)) };
    Ok(Some(bind(address).await?).unzip())
}

fn config(options: &Options, bound: SocketAddr, program: Program) -> Result<Config> {
    let bound = bound.to_string();
    let candidates = [
        options.advertise.as_ref(),
        options.listed_address(),
        options.listen.as_ref(),
        Some(&bound),
    ];
    let address = candidates.into_iter().flatten().find(|it| address::is_connectable(it));
    // With these two, the operator tells the other members.
    if address.is_none() && !matches!(options.start, Start::Fixed(..) | Start::Wait(_)) {
        return Err(Error::Config(format!("peers cannot connect to {bound}: pass --advertise")));
    }
    // No cluster lists a port that the system has just chosen.
    let mut given = candidates[..3].iter().flatten().peekable();
    let is_new_address = given.peek().is_some() && !given.any(|it| address::is_connectable(it));
    Ok(Config {
        program,
        address: address.cloned().unwrap_or_default(),
        peers: options.peers().to_vec(),
        position: options.position(),
        join: options.join().cloned(),
        log_entries: LOG_ENTRIES,
        part_bytes: PART_BYTES,
        listen_ticks: if is_new_address { 0 } else { LISTEN_TICKS },
        abandon_cluster: options.abandon_cluster,
        seed: random_id()?,
    })
}
