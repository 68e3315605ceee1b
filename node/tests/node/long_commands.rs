//! Commands and reads that outlast a request, their time limit or a shutdown.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use raft_node::{Command, Error, Node, Start, State, Table};
use serde::{Deserialize, Serialize};
use tempfile::tempdir;
use tokio::task::yield_now;

use crate::library::{launch, options};

const COUNT: Table<(), u64> = Table::new("count");
const ELECTION_TIMEOUT_MS: u64 = 400;

/// Each use of `Long::Wait` has its own.
static GATES: [Gate; 4] =
    [const { Gate { arrivals: AtomicU64::new(0), open: OnceLock::new() } }; _];
/// A running `Long::Spin` holds a clone.
static SPINNING: OnceLock<Arc<()>> = OnceLock::new();

struct Gate {
    arrivals: AtomicU64,
    open: OnceLock<()>,
}

/// Each adds 1 to the count first.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum Long {
    Return,
    Wait { gate: usize },
    Spin,
}

impl Command for Long {
    type Reply = u64;

    fn apply(self, state: &mut State<'_>) -> Result<u64, String> {
        let count = COUNT.get(state, &()).unwrap_or(0) + 1;
        COUNT.put(state, &(), &count);
        match self {
            Self::Return => {}
            Self::Wait { gate } => GATES[gate].wait(),
            Self::Spin => {
                let _running = SPINNING.get_or_init(Arc::default).clone();
                while COUNT.first(state).is_some() {}
            }
        }
        Ok(count)
    }
}

impl Gate {
    fn wait(&self) {
        self.arrivals.fetch_add(1, SeqCst);
        self.open.wait();
    }

    async fn reached(&self) {
        while self.arrivals.load(SeqCst) == 0 {
            yield_now().await;
        }
    }
}

async fn cluster(folder: &Path, size: usize, limit_ms: Option<u64>) -> Vec<Node<Long>> {
    let mut nodes: Vec<Node<Long>> = Vec::new();
    for number in 0..size {
        let start = nodes.first().map_or(Start::New, |it| Start::Join(it.address().to_string()));
        let mut options = options(folder, &number.to_string(), start);
        options.election_timeout = Duration::from_millis(ELECTION_TIMEOUT_MS);
        options.command_timeout = limit_ms.map(Duration::from_millis);
        nodes.push(launch(options).await.unwrap());
    }
    while nodes[0].members().await.unwrap().iter().any(|member| !member.voter) {}
    nodes
}

#[tokio::test]
#[ignore = "slow: cargo xtask test slow"]
async fn a_command_that_outlasts_every_request_timeout_commits_and_its_caller_gets_the_reply() {
    let folder = tempdir().unwrap();
    let mut nodes = cluster(folder.path(), 3, None).await;
    let leader = nodes[0].status().await.unwrap().leader.unwrap();
    nodes.swap(0, usize::try_from(leader).unwrap() - 1);
    let release = async {
        GATES[0].reached().await;
        for node in [&nodes[0], &nodes[2]] {
            assert!(matches!(node.read(|_| ()).await, Err(Error::Unavailable(_))));
        }
        GATES[0].open.set(()).unwrap();
    };
    assert_eq!(tokio::join!(nodes[1].write(Long::Wait { gate: 0 }), release).0, Ok(1));
    assert_eq!(GATES[0].arrivals.load(SeqCst), 1);
}

#[tokio::test]
async fn a_command_beyond_its_limit_fails_once_and_the_others_take_effect() {
    let folder = tempdir().unwrap();
    let node = cluster(folder.path(), 1, Some(500)).await.remove(0);
    for (key, command, count) in [("a", Long::Wait { gate: 1 }, 0), ("b", Long::Spin, 2)] {
        let (before, failed, after) = tokio::join!(
            biased;
            node.write(Long::Return),
            node.write_with_key(key, command),
            node.write(Long::Return)
        );
        assert_eq!((before, after), (Ok(count + 1), Ok(count + 2)));
        assert!(matches!(&failed, Err(Error::Refused(it)) if it.contains("500 ms")), "{failed:?}");
        assert_eq!(node.write_with_key(key, command).await, failed);
    }
    assert_eq!(GATES[1].arrivals.load(SeqCst), 1);
    // Both abandoned threads end, and change nothing.
    GATES[1].open.set(()).unwrap();
    while Arc::strong_count(SPINNING.wait()) > 1 {
        yield_now().await;
    }
    assert_eq!(node.write(Long::Return).await, Ok(5));
}

#[tokio::test]
async fn a_shutdown_abandons_a_command_and_closes_the_file() {
    let folder = tempdir().unwrap();
    let node = cluster(folder.path(), 1, None).await.remove(0);
    let shutdown = async {
        GATES[2].reached().await;
        node.shutdown().await.unwrap();
    };
    let (reply, ()) = tokio::join!(node.write(Long::Wait { gate: 2 }), shutdown);
    assert!(matches!(reply, Err(Error::Unknown(_))), "{reply:?}");
    let node = launch(options(folder.path(), "0", Start::Existing)).await.unwrap();
    assert_eq!(node.write(Long::Return).await, Ok(1));
}

#[tokio::test]
#[ignore = "slow: cargo xtask test slow"]
async fn a_leader_that_hangs_outside_a_command_is_replaced_and_its_shutdown_returns() {
    let folder = tempdir().unwrap();
    let mut nodes = cluster(folder.path(), 3, None).await;
    let leader = nodes[0].status().await.unwrap().leader.unwrap();
    nodes.swap(0, usize::try_from(leader).unwrap() - 1);
    let shutdown = async {
        GATES[3].reached().await;
        assert_eq!(nodes[1].write(Long::Return).await, Ok(1));
        assert!(matches!(nodes[0].shutdown().await, Err(Error::Io(_))));
        GATES[3].open.set(()).unwrap();
    };
    let _ = tokio::join!(nodes[0].read(|_| GATES[3].wait()), shutdown);
    assert_eq!(nodes[0].stopped().await, Ok(()));
}
