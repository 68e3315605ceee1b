//! How a node is started, from code or from a command line.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Arg, ArgAction, ArgGroup, ArgMatches, value_parser};

use crate::address;
use crate::error::{Error, Result};
use crate::limits::{COMMAND_TIMEOUT, ELECTION_TICKS, MEMBERS, REQUEST_TICKS};

pub(crate) const FILE_NAME: &str = "node.redb";

/// What a node does if it has no data yet. With data it continues from there, so the first four
/// can stay the same at each restart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Start {
    /// It creates a cluster of one.
    New,
    /// It has this id among first members with these addresses, which count from 1. If their
    /// cluster has removed the member at its address, it joins with a new id.
    Fixed(u64, Vec<String>),
    /// It joins through the member with this address, and gets an id.
    Join(String),
    /// It waits until a member [adds](crate::Node::add) it under this id.
    Wait(u64),
    /// It fails.
    #[default]
    Existing,
    /// It creates a cluster of one from this [backup](crate::Node::backup). Fails if it has data.
    Restore(PathBuf),
    /// It creates a cluster of one from the data folders of stopped survivors. Fails if it has data.
    Recover(Vec<PathBuf>),
}

/// PEM files for mutual TLS. Each new connection uses their current content.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Tls {
    /// This node's certificate chain. It must name the host of its address.
    pub certificate: PathBuf,
    /// Its private key.
    pub key: PathBuf,
    /// The authority that signs peers.
    pub ca: PathBuf,
    /// The authority that signs HTTP clients, if it is another one.
    pub client_ca: Option<PathBuf>,
}

impl Tls {
    /// One authority signs both peers and clients.
    pub fn new(
        certificate: impl Into<PathBuf>,
        key: impl Into<PathBuf>,
        ca: impl Into<PathBuf>,
    ) -> Self {
        Self { certificate: certificate.into(), key: key.into(), ca: ca.into(), client_ca: None }
    }
}

/// The settings of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// The folder for its data.
    pub data: PathBuf,
    /// The name of its file in that folder.
    pub file_name: String,
    /// What it does without data.
    pub start: Start,
    /// Where it listens for peers. By default its address in a fixed list, or `127.0.0.1:7100`.
    /// With port 0 the system chooses one.
    pub listen: Option<String>,
    /// Where its peers reach it, if that differs.
    pub advertise: Option<String>,
    /// Where it serves HTTP, if at all.
    pub http: Option<String>,
    /// Certificates for both listeners.
    pub tls: Option<Tls>,
    /// Allows addresses beyond loopback without TLS.
    pub insecure: bool,
    /// A follower campaigns after one to two of these. A request fails after twenty.
    pub election_timeout: Duration,
    /// Where it serves only `/health` and `/metrics`, without TLS, if at all.
    pub monitor: Option<String>,
    /// The id of a cluster whose data is given up, so that a new one may form beside its members.
    pub abandon_cluster: Option<u64>,
    /// The [name](crate::Command::name) of another program, whose data this one takes over.
    pub adopt_data_of: Option<String>,
    /// A command that runs longer on this member fails, and has no effect. The default is a minute,
    /// or twenty election timeouts if that is longer.
    pub command_timeout: Option<Duration>,
}

impl Options {
    /// The default settings.
    pub fn new(data: impl Into<PathBuf>, start: Start) -> Self {
        Self {
            data: data.into(),
            file_name: FILE_NAME.into(),
            start,
            listen: None,
            advertise: None,
            http: None,
            tls: None,
            insecure: false,
            election_timeout: Duration::from_millis(500),
            monitor: None,
            abandon_cluster: None,
            adopt_data_of: None,
            command_timeout: None,
        }
    }

    /// Reads the program's command line, and exits after `--help` or `--version`. Also sends log
    /// lines to standard error, unless the program has set a `tracing` subscriber.
    ///
    /// # Errors
    /// [`Error::Config`] if the command line is wrong.
    pub fn from_args() -> Result<Self> {
        let matches = match command_line().try_get_matches() {
            Err(help) if !help.use_stderr() => help.exit(),
            result => result.map_err(|error| usage_error(&error))?,
        };
        let level = matches.get_one("log").copied().unwrap_or(tracing::Level::INFO);
        let log = tracing_subscriber::fmt().with_max_level(level).with_writer(std::io::stderr);
        let _ = log.log_internal_errors(false).try_init();
        Ok(Self::from_matches(&matches))
    }

    /// Reads these arguments, which do not begin with the program's name.
    ///
    /// # Errors
    /// [`Error::Config`] if they are wrong.
    pub fn parse(args: impl IntoIterator<Item: Into<OsString> + Clone>) -> Result<Self> {
        let matches = command_line().no_binary_name(true).try_get_matches_from(args);
        Ok(Self::from_matches(&matches.map_err(|error| usage_error(&error))?))
    }

    fn from_matches(matches: &ArgMatches) -> Self {
        let text = |name| matches.get_one::<String>(name).cloned();
        let path = |name| matches.get_one::<PathBuf>(name).cloned();
        let start = if matches.get_flag("new") {
            Start::New
        } else if let Some((&id, peers)) = matches.get_one("id").zip(matches.get_many("peers")) {
            Start::Fixed(id, peers.cloned().collect())
        } else if let Some(folders) = matches.get_many("recover") {
            Start::Recover(folders.cloned().collect())
        } else {
            text("join")
                .map(Start::Join)
                .or(path("restore").map(Start::Restore))
                .unwrap_or_default()
        };
        let tls = || {
            Some(Tls {
                client_ca: path("tls-client-ca"),
                ..Tls::new(path("tls-cert")?, path("tls-key")?, path("tls-ca")?)
            })
        };
        let defaults = Self::new(path("data").unwrap_or_default(), start);
        let duration = |name| matches.get_one(name).copied().map(Duration::from_millis);
        Self {
            listen: text("listen"),
            advertise: text("advertise"),
            http: text("http"),
            monitor: text("monitor"),
            abandon_cluster: matches.get_one("abandon-cluster").copied(),
            adopt_data_of: text("adopt-data-of"),
            tls: tls(),
            insecure: matches.get_flag("insecure"),
            command_timeout: duration("command-timeout-ms"),
            election_timeout: duration("election-timeout-ms").unwrap_or(defaults.election_timeout),
            ..defaults
        }
    }

    pub(crate) fn file(&self) -> PathBuf {
        self.data.join(&self.file_name)
    }

    pub(crate) fn command_limit(&self) -> Duration {
        let of_request = self.election_timeout * (REQUEST_TICKS / ELECTION_TICKS);
        self.command_timeout.unwrap_or(COMMAND_TIMEOUT.max(of_request))
    }

    pub(crate) fn peers(&self) -> &[String] {
        if let Start::Fixed(_, peers) = &self.start { peers } else { &[] }
    }

    pub(crate) fn join(&self) -> Option<&String> {
        if let Start::Join(address) = &self.start { Some(address) } else { None }
    }

    pub(crate) fn position(&self) -> Option<u64> {
        if let Start::Fixed(position, _) = self.start { Some(position) } else { None }
    }

    /// This node's address in a fixed list.
    pub(crate) fn listed_address(&self) -> Option<&String> {
        let Start::Fixed(own, peers) = &self.start else { return None };
        (1..).zip(peers).find(|(id, _)| id == own).map(|(_, address)| address)
    }

    pub(crate) fn is_loopback_only(&self) -> bool {
        self.tls.is_none() && !self.insecure
    }

    pub(crate) fn check(&self) -> Result<()> {
        let refuse = |reason| Err(Error::Config(reason));
        let peers = self.peers();
        let own = [&self.listen, &self.advertise, &self.http, &self.monitor].into_iter().flatten();
        for address in own.chain(peers).chain(self.join()) {
            if !address::is_loopback(address::split(address)?.0) && self.is_loopback_only() {
                return refuse(format!(
                    "{address} is not a loopback address: pass --tls-cert, --tls-key and --tls-ca, or --insecure"
                ));
            }
        }
        if let Some(address) =
            self.advertise.iter().chain(self.join()).find(|it| !address::is_connectable(it))
        {
            return refuse(format!("{address} is not an address that a node can connect to"));
        }
        for (position, address) in peers.iter().enumerate() {
            if address::is_connectable(address) && peers[..position].contains(address) {
                return refuse(format!("duplicate peer address {address}"));
            }
        }
        match self.start {
            Start::Fixed(0, _) | Start::Wait(0) => refuse("the id must be at least 1".into()),
            Start::Fixed(id, _) if self.listed_address().is_none() => {
                refuse(format!("missing address for member {id}"))
            }
            _ if peers.len() > MEMBERS => {
                refuse(format!("a cluster can have at most {MEMBERS} members"))
            }
            _ if !(50..=10_000).contains(&self.election_timeout.as_millis()) => {
                refuse("the election timeout must be between 50 and 10000 ms".into())
            }
            _ if self.command_timeout == Some(Duration::ZERO) => {
                refuse("the command timeout must be greater than 0".into())
            }
            _ => Ok(()),
        }
    }
}

fn usage_error(error: &clap::Error) -> Error {
    Error::Config(error.to_string().trim_start_matches("error: ").trim_end().into())
}

fn command_line() -> clap::Command {
    let flag = |name, help| Arg::new(name).long(name).help(help).action(ArgAction::SetTrue);
    let text = |name, value, help| Arg::new(name).long(name).value_name(value).help(help);
    let path = |name, value, help| text(name, value, help).value_parser(value_parser!(PathBuf));
    let number = |name, help| text(name, "N", help).value_parser(value_parser!(u64));
    let args = [
        path("data", "DIR", "Folder for this member's data").required(true),
        flag("new", "On first start, create a single-member cluster"),
        text("join", "ADDRESS", "On first start, join the cluster through this member"),
        text("peers", "A,B,C", "Without data, create a cluster of these members, or rejoin it")
            .value_delimiter(',')
            .requires("id"),
        number("id", "This member's position in --peers, starting at 1")
            .requires("peers")
            .conflicts_with_all(["new", "join", "restore", "recover"]),
        path("restore", "FILE", "Create a single-member cluster from a backup"),
        path("recover", "DIR", "Create a single-member cluster from stopped members' data")
            .num_args(1..),
        text(
            "abandon-cluster",
            "ID",
            "Abandon this cluster's data and form a separate new cluster",
        )
        .value_parser(|id: &str| u64::from_str_radix(id, 16)),
        text("adopt-data-of", "PROGRAM", "Adopt data written under a different program name"),
        text("listen", "ADDRESS", "Address to listen on for peers [default: 127.0.0.1:7100]"),
        text("advertise", "ADDRESS", "Address to advertise to peers, if different from --listen"),
        text("http", "ADDRESS", "Address for the client and admin HTTP API"),
        text("monitor", "ADDRESS", "Address that serves only /health and /metrics, without TLS"),
        path("tls-cert", "FILE", "This member's TLS certificate")
            .requires_all(["tls-key", "tls-ca"]),
        path("tls-key", "FILE", "Private key for --tls-cert").requires("tls-cert"),
        path("tls-ca", "FILE", "CA certificate for verifying peers").requires("tls-cert"),
        path("tls-client-ca", "FILE", "CA certificate for verifying clients [default: --tls-ca]")
            .requires("tls-cert"),
        flag("insecure", "Allow non-loopback addresses without TLS"),
        number("election-timeout-ms", "Election timeout; must match on all members [default: 500]"),
        number("command-timeout-ms", "Time limit for running one command [default: 60000 or more]"),
        text("log", "LEVEL", "Log level: error, warn, info or debug [default: info]")
            .value_parser(value_parser!(tracing::Level)),
    ];
    clap::Command::new("node")
        .display_name(env!("CARGO_PKG_NAME"))
        .version(env!("CARGO_PKG_VERSION"))
        .about(
            "Runs one member of a Raft group. Each member keeps the full state in memory and \
                on disk.",
        )
        .args(args)
        .group(ArgGroup::new("start").args(["new", "join", "peers", "restore", "recover"]))
}
