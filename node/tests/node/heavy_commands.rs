//! Commands that take long or write much, in a cluster of three.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use raft_node::{Command, Node, Start, State, Table};
use serde::{Deserialize, Serialize};
use tempfile::{TempDir, tempdir};

use crate::library::{launch, options};

const ROWS: Table<u32, String> = Table::new("rows");
const ELECTION_TIMEOUT_MS: u64 = 1500;
static RELEASE: Mutex<Option<Receiver<()>>> = Mutex::new(None);
static WAITS: AtomicU64 = AtomicU64::new(0);

#[derive(Serialize, Deserialize)]
enum Heavy {
    Wait,
    Fill { megabytes: u32 },
}

impl Command for Heavy {
    type Reply = ();

    fn apply(self, state: &mut State<'_>) -> Result<(), String> {
        match self {
            Self::Wait => {
                WAITS.fetch_add(1, Ordering::Relaxed);
                RELEASE.lock().unwrap().as_ref().unwrap().recv().unwrap_err();
            }
            Self::Fill { megabytes } => {
                (0..megabytes).for_each(|row| ROWS.put(state, &row, &"x".repeat(1 << 20)));
            }
        }
        Ok(())
    }
}

async fn three(folder: &TempDir, election_timeout_ms: u64) -> Vec<Node<Heavy>> {
    let mut nodes: Vec<Node<Heavy>> = Vec::new();
    for name in ["1", "2", "3"] {
        let start = nodes.first().map_or(Start::New, |it| Start::Join(it.address().to_string()));
        let mut options = options(folder.path(), name, start);
        options.election_timeout = Duration::from_millis(election_timeout_ms);
        nodes.push(launch(options).await.unwrap());
    }
    while nodes[2].members().await.unwrap().iter().any(|member| !member.voter) {}
    nodes
}

#[tokio::test]
#[ignore = "slow: cargo xtask test slow"]
async fn a_leader_in_a_slow_command_reports_it_and_stays_the_leader() {
    let (folder, (release, released)) = (tempdir().unwrap(), channel());
    *RELEASE.lock().unwrap() = Some(released);
    let nodes = three(&folder, ELECTION_TIMEOUT_MS).await;
    let watch = async {
        while nodes[0].status().await.unwrap().stalled_ms < 3 * ELECTION_TIMEOUT_MS {
            tokio::task::yield_now().await;
        }
        drop(release);
    };
    assert_eq!(tokio::join!(nodes[1].write(Heavy::Wait), watch).0, Ok(()));
    assert_eq!(WAITS.load(Ordering::Relaxed), 1);
}

#[tokio::test]
#[ignore = "slow: cargo xtask test slow"]
async fn a_short_command_may_write_more_than_a_frame_a_queue_or_the_log_holds() {
    let folder = tempdir().unwrap();
    // A loaded machine must not make the request time out.
    let nodes = three(&folder, 4 * ELECTION_TIMEOUT_MS).await;
    nodes[1].write(Heavy::Fill { megabytes: 70 }).await.unwrap();
    for node in &nodes {
        assert_eq!(node.read(|state| ROWS.iter(state).count()).await, Ok(70));
    }
}
