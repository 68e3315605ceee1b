//! Three members on loopback, with their default settings.

use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use tempfile::TempDir;

use crate::client::{Client, Result};

/// The unit of the times in `/proc`.
const CLOCK_TICK: Duration = Duration::from_millis(10);

pub(crate) struct Cluster {
    children: Vec<Child>,
    addresses: Vec<String>,
    is_etcd: bool,
    folder: TempDir,
}

impl Cluster {
    pub(crate) async fn start(program: &Path, is_etcd: bool, disk: &Path) -> Result<Self> {
        let ports = [(); 6].map(|()| TcpListener::bind("127.0.0.1:0"));
        let ports = ports.into_iter().map(|it| Ok(it?.local_addr()?.to_string()));
        let mut peers = ports.collect::<Result<Vec<_>>>()?;
        let (addresses, folder) = (peers.split_off(3), tempfile::tempdir_in(disk)?);
        let mut cluster = Self { children: Vec::new(), addresses, is_etcd, folder };
        for (id, (peer, client)) in (1..).zip(peers.iter().zip(&cluster.addresses)) {
            let args = if is_etcd {
                let all =
                    Vec::from_iter((1..).zip(&peers).map(|(id, it)| format!("{id}=http://{it}")));
                format!(
                    "--name {id} --initial-cluster {} --listen-peer-urls http://{peer} \
                     --initial-advertise-peer-urls http://{peer} --listen-client-urls http://{client} \
                     --advertise-client-urls http://{client} --data-dir",
                    all.join(",")
                )
            } else {
                format!("--id {id} --peers {} --http {client} --data", peers.join(","))
            };
            let mut command = Command::new(program);
            command.args(args.split(' ')).arg(cluster.folder.path().join(id.to_string()));
            if !is_etcd && id == 1 {
                Command::new(program).args(command.get_args()).arg("--new").output()?;
            }
            cluster.children.push(command.stderr(Stdio::null()).spawn()?);
        }
        for _ in 0..300 {
            if cluster.put_everywhere().await.is_ok() {
                return Ok(cluster);
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        Err(format!("{} does not serve", program.display()).into())
    }

    async fn put_everywhere(&self) -> Result<()> {
        for mut client in self.clients(0, 3).await? {
            client.put("ready".into(), String::new()).await?;
        }
        Ok(())
    }

    /// Clients that are spread over the members, beginning with member `first`.
    pub(crate) async fn clients(&self, first: usize, count: usize) -> Result<Vec<Client>> {
        let mut clients = Vec::new();
        for number in 0..count {
            clients.push(match clients.get(number % 3).and_then(Client::share) {
                Some(client) => client,
                None => {
                    Client::connect(&self.addresses[(first + number) % 3], self.is_etcd).await?
                }
            });
        }
        Ok(clients)
    }

    /// The user and system time of all members.
    pub(crate) fn cpu(&self) -> Result<Duration> {
        let mut ticks = 0;
        for child in &self.children {
            let stat = std::fs::read_to_string(format!("/proc/{}/stat", child.id()))?;
            for field in stat.rsplit(") ").next().unwrap_or_default().split(' ').skip(11).take(2) {
                ticks += field.parse::<u32>()?;
            }
        }
        Ok(CLOCK_TICK * ticks)
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in &mut self.children {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}
