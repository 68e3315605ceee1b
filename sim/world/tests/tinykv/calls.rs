//! A request of TinyKV's test cluster, which is repeated until it is answered.

use raft_model::scenario::{Op, Outcome, Reply};

use crate::cluster::SECOND;
use crate::tinykv::cluster::{Cluster, MILLISECOND};

/// The longest duration of a try. During this time the client of the world waits a second for each
/// answer and looks for the leader by itself.
pub(crate) const TRY: u64 = 5 * SECOND;
/// A request fails after this number of tries, if it has also taken as long as [`TRY`].
const TRIES: u32 = 10;
/// The pause before a request is repeated.
const PAUSE: u64 = 100 * MILLISECOND;

/// An open request.
///
/// All operations in these tests may safely take effect twice. So a request is also repeated if its
/// outcome is unknown.
pub(crate) struct Call {
    client: u64,
    op: Op,
    request: u64,
    since_us: u64,
    tries: u32,
    /// The time of the next try, if the last one has failed.
    again_us: Option<u64>,
}

impl Call {
    pub(crate) fn new(cluster: &mut Cluster, client: u64, op: Op) -> Self {
        let since_us = cluster.world.now_us();
        let request = cluster.send(client, op.clone());
        Self { client, op, request, since_us, tries: 1, again_us: None }
    }

    /// The answer, or none if it has not arrived yet.
    pub(crate) fn answer(&mut self, cluster: &mut Cluster) -> Option<Reply> {
        let now_us = cluster.world.now_us();
        if let Some(again_us) = self.again_us {
            if now_us >= again_us {
                self.request = cluster.send(self.client, self.op.clone());
                self.tries += 1;
                self.again_us = None;
            }
            return None;
        }
        match cluster.outcome(self.request)? {
            Outcome::Done(reply) => Some(reply),
            other => {
                let last = self.tries >= TRIES && now_us >= self.since_us + TRY;
                assert!(!last, "request timeout: {} of client {}: {other}", self.op, self.client);
                self.again_us = Some(now_us + PAUSE);
                None
            }
        }
    }
}
