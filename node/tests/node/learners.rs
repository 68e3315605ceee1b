//! A learner that is alive, but slow to catch up.

use std::sync::mpsc::channel;
use std::time::Duration;

use raft_node::Start;
use tempfile::tempdir;
use tokio::task::yield_now;

use crate::library::{Push, launch, options, push};
use crate::proxy::Proxy;

const ELECTION_TIMEOUT_MS: u64 = 200;
const STATE_BYTES: usize = 16 << 10;

#[tokio::test]
#[ignore = "slow: cargo xtask test slow"]
async fn a_learner_whose_thread_is_busy_is_not_removed() {
    let (folder, proxy) = (tempdir().unwrap(), Proxy::new());
    let start = |name, start, advertise| {
        let mut options = options(folder.path(), name, start);
        options.election_timeout = Duration::from_millis(ELECTION_TIMEOUT_MS);
        options.advertise = advertise;
        launch::<Push>(options)
    };
    let leader = start("1", Start::New, None).await.unwrap();
    leader.write(push(&"x".repeat(STATE_BYTES))).await.unwrap();

    // The snapshot does not get through, so the new node remains a learner.
    proxy.limit_connections(Some(STATE_BYTES as u64));
    let learner = start("2", Start::Wait(2), Some(proxy.address.to_string())).await.unwrap();
    proxy.route(Some(learner.address()));
    let is_added = async { while learner.status().await.unwrap().leader.is_none() {} };
    let address = proxy.address.to_string();
    tokio::select! { result = leader.add(2, &address) => panic!("{result:?}"), () = is_added => {} }

    // A read blocks the member's thread, as the flush of a large snapshot does.
    let (release, released) = channel::<()>();
    let watch = async {
        while learner.status().await.unwrap().stalled_ms < 45 * ELECTION_TIMEOUT_MS {
            yield_now().await;
        }
        let members = leader.status().await.unwrap().members;
        drop(release);
        Vec::from_iter(members.iter().map(|it| it.voter))
    };
    assert_eq!(tokio::join!(learner.read_stale(move |_| released.recv()), watch).1, [true, false]);

    proxy.limit_connections(None);
    while !leader.status().await.unwrap().members[1].voter {}
}
