//! Three servers behind proxies, and the faults that a test does to them.

use std::net::SocketAddr;
use std::sync::{Arc, Condvar, Mutex};
use std::time::Instant;

use raft_node::Rng;
use serde_json::Value;
use tempfile::{TempDir, tempdir};

use crate::process::{HANG, Server, shell};
use crate::proxy::Proxy;

/// Where clients connect. A server leaves the list before it ends, because its port may be reused.
pub(super) type Addresses = Arc<(Mutex<Vec<SocketAddr>>, Condvar)>;

#[derive(Clone, Copy)]
pub(super) enum Fault {
    Kill,
    Pause,
    Cut,
    ReplaceDead,
    KillAll,
    ReplaceLive,
    Terminate,
}

pub(super) const FAULTS: [Fault; 7] = {
    use Fault::*;
    [Kill, Pause, Cut, ReplaceDead, KillAll, ReplaceLive, Terminate]
};

struct Machine {
    server: Option<Server>,
    proxy: Proxy,
    data: TempDir,
    program: String,
}

pub(super) struct Cluster {
    machines: [Machine; 3],
    pub(super) addresses: Addresses,
}

impl Cluster {
    pub(super) fn start(program: &str) -> Self {
        let machines = [(); 3].map(|()| Machine {
            server: None,
            proxy: Proxy::new(),
            data: tempdir().unwrap(),
            program: program.into(),
        });
        let peers = machines.each_ref().map(|it| it.proxy.address.to_string()).join(",");
        let mut cluster = Self { machines, addresses: Arc::default() };
        let data = cluster.machines[0].data.path();
        assert!(shell(program, "", data, "--new").output().unwrap().status.success());
        (0..3).for_each(|it| cluster.run(it, &format!("--id {} --peers {peers}", it + 1)));
        cluster
    }

    pub(super) fn statuses(&self) -> [Value; 3] {
        (0..3).for_each(|it| self.wait_for_voters(it));
        [0, 1, 2]
            .map(|it| serde_json::from_str(&self.server(it).call("GET /status", "", "").1).unwrap())
    }

    pub(super) fn install(&mut self, machine: usize, program: &str) {
        (0..3).for_each(|it| self.wait_for_voters(it));
        self.stop(machine, "TERM");
        self.machines[machine].program = program.into();
        self.run(machine, "");
    }

    /// Does a fault, mostly to the leader, and repairs it after `meanwhile`.
    pub(super) fn inject(&mut self, fault: Fault, rng: &mut Rng, meanwhile: impl Fn()) {
        let statuses = self.statuses();
        let leader = statuses.iter().position(|it| it["id"] == it["leader"]);
        let victim = leader.filter(|_| rng.below(3) > 0).unwrap_or_else(|| rng.below(3));
        match fault {
            Fault::Kill | Fault::Terminate => {
                self.stop(victim, if matches!(fault, Fault::Kill) { "KILL" } else { "TERM" });
                meanwhile();
                self.run(victim, "");
            }
            Fault::Pause => {
                self.server(victim).signal("STOP");
                meanwhile();
                self.server(victim).signal("CONT");
            }
            Fault::Cut => {
                for (it, machine) in self.machines.iter().enumerate() {
                    machine.proxy.route((it != victim).then_some(self.server(it).peer));
                }
                meanwhile();
                self.machines[victim].proxy.route(Some(self.server(victim).peer));
            }
            Fault::KillAll => {
                (0..3).for_each(|it| self.stop(it, "KILL"));
                (0..3).for_each(|it| self.run(it, ""));
                meanwhile();
            }
            Fault::ReplaceDead | Fault::ReplaceLive => {
                let other = (victim + 1) % 3;
                let is_live = matches!(fault, Fault::ReplaceLive);
                let unlisted = self.unlist(victim);
                let server = is_live.then_some(unlisted);
                self.machines[victim].proxy.route(server.as_ref().map(|it| it.peer));
                let request = format!("DELETE /members/{}", statuses[victim]["id"]);
                self.repeat(other, &request, |it| {
                    it.contains("\"removed\"") || it.contains("not a member")
                });
                self.machines[victim].proxy.route(None);
                drop(server);
                meanwhile();
                self.machines[victim].data = tempdir().unwrap();
                self.run(victim, &format!("--join {}", self.machines[other].proxy.address));
            }
        }
    }

    fn server(&self, machine: usize) -> &Server {
        self.machines[machine].server.as_ref().unwrap()
    }

    fn run(&mut self, machine: usize, args: &str) {
        let Machine { server, proxy, data, program } = &mut self.machines[machine];
        let args = format!("--advertise {} --election-timeout-ms 200 {args}", proxy.address);
        let server = server.insert(Server::start_program(program, "", data.path(), &args));
        proxy.route(Some(server.peer));
        self.addresses.0.lock().unwrap().push(server.http);
        self.addresses.1.notify_all();
    }

    fn unlist(&mut self, machine: usize) -> Server {
        let server = self.machines[machine].server.take().unwrap();
        self.addresses.0.lock().unwrap().retain(|&it| it != server.http);
        server
    }

    fn stop(&mut self, machine: usize, signal: &str) {
        let mut server = self.unlist(machine);
        server.signal(signal);
        assert_eq!(server.child.wait().unwrap().code(), (signal == "TERM").then_some(0));
        self.machines[machine].proxy.route(None);
    }

    fn wait_for_voters(&self, machine: usize) {
        self.repeat(machine, "GET /members", |it| it.matches("\"voter\":true").count() == 3);
    }

    fn repeat(&self, machine: usize, request: &str, until: impl Fn(&str) -> bool) {
        let start = Instant::now();
        loop {
            let (_, reply) = self.server(machine).call(request, "", "");
            if until(&reply) {
                return;
            }
            assert!(start.elapsed() < HANG, "{request} hangs at {reply}");
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.addresses.0.lock().unwrap().clear();
    }
}
