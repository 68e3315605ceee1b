//! Scenarios for a key-value service. A run ends with reads of all keys, so a scenario needs its own
//! read only where a later write could hide the mistake.

use raft_model::scenario::FilterAction;
use raft_recording::Action;
use raft_recording::MessageType::{Append, Heartbeat, PreVote, Vote, VoteResponse};

use super::steps::{HEARTBEAT_US, Halt, ROUND_TRIP_US, Step};
use crate::driver::cluster::note;
use crate::driver::cluster::{Cluster, Flight, KEYS, Service, Wish};

const KEY: &str = KEYS[0];
const OTHER_KEY: &str = KEYS[1];
const PEERS: [u64; 3] = [1, 2, 3];
/// Nearly all handlers give up within this time.
const PATIENCE_US: u64 = 2_500_000;
/// A healthy cluster answers within this time, which is just below the timeout of a student's clients.
const PROMPT_US: u64 = 1_450_000;
/// The state of a lab's Raft grows beyond its limit with fewer writes than this.
const WRITES_FOR_SNAPSHOT: usize = 80;

impl Cluster<'_> {
    fn await_answer(&mut self, client: u64) -> Step {
        self.wait_until(|cluster| !cluster.is_busy(client))
    }

    fn complete(&mut self, client: u64, wish: Wish) -> Step {
        self.request(client, wish)?;
        self.await_answer(client)
    }

    /// Waits for a leader, and makes clients that have each written once. So they know the leader,
    /// and their next requests have equal numbers.
    fn begin_store<const N: usize>(&mut self) -> Step<([u64; 3], [u64; N])> {
        self.await_leader(PEERS)?;
        let clients = [(); N].map(|()| self.new_client());
        for (client, key) in clients.into_iter().zip(KEYS.into_iter().cycle()) {
            self.complete(client, Wish::write(key))?;
        }
        Ok((self.await_leader(PEERS)?, clients))
    }

    /// Lets the leader commit a request whose result is lost. The client is then cut off.
    fn lose_answer(&mut self, leader: u64, client: u64, wish: Wish) -> Step {
        let commit = self.peer(leader).commit;
        note!(self, "The reply to client {client} is lost.", "给客户端 {client} 的回复丢失了。");
        self.lose_results(client);
        self.request(client, wish)?;
        // A service may answer a read without an entry.
        self.run_until(4 * HEARTBEAT_US, |it| (it.peer(leader).commit > commit).then_some(()))?;
        self.run_for(ROUND_TRIP_US / 10)?;
        self.set_reach(client, &[]);
        Ok(self.run_for(HEARTBEAT_US)?)
    }

    fn retry(&mut self, client: u64) -> Step {
        note!(self, "Client {client} is reconnected.", "客户端 {client} 又能连通了。");
        self.connect_client(client);
        self.await_answer(client)
    }

    /// Begins a request that reaches only this peer, and gives it the time to arrive there.
    fn request_at(&mut self, peer: u64, client: u64, wish: Wish) -> Step {
        self.set_reach(client, &[peer]);
        self.request(client, wish)?;
        let has_arrived =
            |it: &Cluster<'_>| (it.is_served(client) || !it.is_busy(client)).then_some(());
        self.run_until(HEARTBEAT_US, has_arrived)?;
        Ok(self.run_for(ROUND_TRIP_US / 10)?)
    }

    /// Cuts the leader off, waits for the next one, and lets the client reach only the majority.
    fn depose(&mut self, [leader, b, c]: [u64; 3], client: u64) -> Step {
        self.isolate(leader);
        self.set_reach(client, &[b, c]);
        self.await_leader([b, c]).map(drop)
    }

    /// Makes the leader a follower without a restart. Returns the next leader.
    fn replace_leader(&mut self, [old, second, third]: [u64; 3]) -> Step<u64> {
        self.isolate(old);
        self.await_leader([second, third])?;
        self.reconnect();
        self.run_for(HEARTBEAT_US)?;
        Ok(self.await_leader([second, third])?[0])
    }

    fn restart_all(&mut self) -> Step {
        PEERS.into_iter().try_for_each(|peer| self.crash(peer))?;
        self.await_replies()?;
        Ok(PEERS.into_iter().try_for_each(|peer| self.start(peer))?)
    }

    /// Writes to the other key until the snapshots of these peers hold all that is committed now.
    fn write_until_snapshot(&mut self, client: u64, peers: &[u64]) -> Step {
        let index = peers.iter().map(|peer| self.peer(*peer).commit).max().unwrap_or(0);
        for _ in 0..WRITES_FOR_SNAPSHOT {
            if peers.iter().all(|peer| self.peer(*peer).snapshot >= index) {
                return Ok(());
            }
            self.complete(client, Wish::write(OTHER_KEY))?;
        }
        Err(Halt::NotReached)
    }
}

pub(super) fn lost_answer(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, ..], [client, other]) = cluster.begin_store()?;
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.retry(client)?;
    cluster.complete(other, Wish::read(KEY))?;
    cluster.lose_answer(leader, client, Wish::read(KEY))?;
    cluster.retry(client)?;
    // A second put shows only if a client has seen the first one replaced.
    cluster.lose_answer(leader, client, Wish::put(KEY))?;
    cluster.complete(other, Wish::read(KEY))?;
    cluster.complete(other, Wish::put(KEY))?;
    cluster.retry(client)
}

pub(super) fn retry_while_pending(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, ..], [client]) = cluster.begin_store()?;
    note!(
        cluster,
        "Replies to the leader are delayed, and client 1's call is aborted.",
        "发给领导者的回复很慢，客户端 1 的调用中断了。"
    );
    cluster.hold(Flight::confirms_append);
    cluster.request_at(leader, client, Wish::write(KEY))?;
    cluster.break_calls(|_, _| true);
    cluster.run_for(HEARTBEAT_US)?;
    cluster.gate = None;
    cluster.release(|_| true);
    cluster.retry(client)
}

pub(super) fn retry_at_new_leader(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, next, _], [client]) = cluster.begin_store()?;
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.hand_over(leader, next)?;
    cluster.retry(client)
}

pub(super) fn deposed_read(cluster: &mut Cluster<'_>) -> Step {
    let (peers, [writer, reader]) = cluster.begin_store()?;
    cluster.complete(reader, Wish::read(KEY))?;
    cluster.depose(peers, writer)?;
    cluster.complete(writer, Wish::write(KEY))?;
    cluster.request_at(peers[0], reader, Wish::read(KEY))?;
    cluster.run_for(PATIENCE_US)?;
    cluster.reconnect();
    cluster.retry(reader)?;

    let [_, follower, _] = cluster.await_leader(PEERS)?;
    cluster.isolate(follower);
    cluster.connect_client(writer);
    cluster.complete(writer, Wish::write(KEY))?;
    cluster.request_at(follower, reader, Wish::read(KEY))?;
    Ok(cluster.run_for(HEARTBEAT_US)?)
}

/// Stops the leader after a write whose commit only it knows.
fn hide_commit(cluster: &mut Cluster<'_>, leader: u64, writer: u64) -> Step {
    let known = Some(cluster.peer(leader).commit);
    note!(cluster, "The followers do not learn of the next commit.", "跟随者得知不了下一次提交。");
    cluster.lose(move |it| (it.is(&Append) || it.is(&Heartbeat)) && it.message.commit > known);
    cluster.complete(writer, Wish::write(KEY))?;
    cluster.crash(leader)?;
    cluster.gate = None;
    Ok(())
}

pub(super) fn new_leader_read(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, ..], [writer, reader]) = cluster.begin_store()?;
    hide_commit(cluster, leader, writer)?;
    cluster.complete(reader, Wish::read(KEY))
}

pub(super) fn read_before_commit(cluster: &mut Cluster<'_>) -> Step {
    let (peers @ [old, ..], [writer, reader]) = cluster.begin_store()?;
    cluster.complete(reader, Wish::read(KEY))?;
    let next = cluster.replace_leader(peers)?;
    hide_commit(cluster, next, writer)?;
    cluster.favour(old);
    note!(
        cluster,
        "The next leader's entries do not reach any peer.",
        "下一任领导者的条目没有送达任何节点。"
    );
    cluster.lose(move |it| it.has_entries() || it.is(&VoteResponse) && it.to != old);
    cluster.wait_until(|it| it.leads(old))?;
    cluster.await_replies()?;
    cluster.request_at(old, reader, Wish::read(KEY))?;
    Ok(cluster.run_for(HEARTBEAT_US)?)
}

pub(super) fn other_entry(cluster: &mut Cluster<'_>) -> Step {
    // The first round meets clients with equal numbers of requests. The second swaps the requests.
    let (mut peers, [a, b, c, d]) = cluster.begin_store()?;
    for wishes in [[Wish::write(KEY), Wish::read(KEY)], [Wish::read(KEY), Wish::write(KEY)]] {
        cluster.depose(peers, c)?;
        cluster.set_reach(d, &peers[1..]);
        cluster.complete(c, Wish::write(OTHER_KEY))?;
        cluster.complete(d, Wish::read(OTHER_KEY))?;
        cluster.complete(c, Wish::read(OTHER_KEY))?;
        // These come last, so that no handler has given up when its index is taken.
        cluster.request_at(peers[0], a, wishes[0])?;
        cluster.request_at(peers[0], b, wishes[1])?;
        cluster.reconnect();
        cluster.run_for(HEARTBEAT_US)?;
        [a, b].into_iter().try_for_each(|client| cluster.retry(client))?;
        cluster.connect_client(c);
        cluster.complete(c, Wish::read(KEY))?;
        peers = cluster.await_leader(PEERS)?;
    }
    Ok(())
}

pub(super) fn deposed_but_committed(cluster: &mut Cluster<'_>) -> Step {
    let (peers, [client, other]) = cluster.begin_store()?;
    note!(
        cluster,
        "The followers receive the next entry, but their replies are lost.",
        "跟随者收到了下一个条目，但它们的回复丢失了。"
    );
    cluster.lose(Flight::confirms_append);
    cluster.request_at(peers[0], client, Wish::write(KEY))?;
    cluster.run_for(HEARTBEAT_US / 2)?;
    cluster.gate = None;
    cluster.depose(peers, other)?;
    cluster.complete(other, Wish::read(OTHER_KEY))?;
    cluster.reconnect();
    cluster.run_for(HEARTBEAT_US)?;
    // Without a cut, the clerk has seen only replies, and no failed call.
    cluster.retry(client)
}

pub(super) fn late_commit(cluster: &mut Cluster<'_>) -> Step {
    let (_, [writer, reader]) = cluster.begin_store()?;
    note!(
        cluster,
        "Replies to the leader are delayed by several seconds.",
        "发给领导者的回复要好几秒才到。"
    );
    cluster.hold(Flight::confirms_append);
    cluster.request(writer, Wish::write(KEY))?;
    cluster.request(reader, Wish::read(OTHER_KEY))?;
    cluster.run_for(PATIENCE_US)?;
    cluster.gate = None;
    cluster.release(|_| true);
    [writer, reader].into_iter().try_for_each(|client| cluster.await_answer(client))
}

pub(super) fn busy(cluster: &mut Cluster<'_>) -> Step {
    const ROUNDS: usize = 6;
    let ([leader, ..], clients) = cluster.begin_store::<4>()?;
    let wishes = [
        Wish::write(KEY),
        Wish::read(KEY),
        Wish::write(KEY),
        Wish::read(OTHER_KEY),
        Wish::put(OTHER_KEY),
    ];
    let mut wishes = wishes.into_iter().cycle();
    for round in 0..ROUNDS {
        if round == ROUNDS / 2 {
            cluster.set_service(leader, Service { delay_us: 5_000, snapshot_every: 0 })?;
        }
        clients
            .into_iter()
            .zip(&mut wishes)
            .try_for_each(|(client, wish)| cluster.request(client, wish))?;
        clients.into_iter().try_for_each(|client| cluster.await_answer(client))?;
    }
    Ok(())
}

pub(super) fn restart(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, ..], [client, other]) = cluster.begin_store()?;
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.restart_all()?;
    cluster.retry(client)?;
    cluster.complete(other, Wish::write(OTHER_KEY))
}

pub(super) fn retry_after_snapshot(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, ..], [client, other]) = cluster.begin_store()?;
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.write_until_snapshot(other, &PEERS)?;
    cluster.restart_all()?;
    cluster.retry(client)?;
    KEYS.into_iter().try_for_each(|key| cluster.complete(other, Wish::read(key)))?;
    // A server that has loaded a snapshot must write a whole one, too.
    cluster.complete(client, Wish::write(KEY))?;
    cluster.write_until_snapshot(other, &PEERS)?;
    cluster.restart_all()
}

pub(super) fn retry_after_install(cluster: &mut Cluster<'_>) -> Step {
    retry_at_lagging_peer(cluster, |_, _| Ok(()))
}

pub(super) fn retry_after_reload(cluster: &mut Cluster<'_>) -> Step {
    retry_at_lagging_peer(cluster, Cluster::restart)
}

fn retry_at_lagging_peer<'a>(
    cluster: &mut Cluster<'a>,
    after_install: fn(&mut Cluster<'a>, u64) -> Step,
) -> Step {
    let ([leader, follower, lagging], [client, other]) = cluster.begin_store()?;
    cluster.crash(lagging)?;
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.write_until_snapshot(other, &[leader, follower])?;
    cluster.start(lagging)?;
    let commit = cluster.peer(leader).commit;
    cluster.wait_until(|it| it.peer(lagging).commit >= commit)?;
    cluster.run_for(HEARTBEAT_US)?;
    after_install(cluster, lagging)?;
    cluster.hand_over(leader, lagging)?;
    cluster.retry(client)?;
    KEYS.into_iter().try_for_each(|key| cluster.complete(other, Wish::read(key)))
}

pub(super) fn snapshot_over_wait(cluster: &mut Cluster<'_>) -> Step {
    let (peers, [client, other]) = cluster.begin_store()?;
    cluster.depose(peers, other)?;
    cluster.complete(other, Wish::write(OTHER_KEY))?;
    cluster.complete(other, Wish::write(OTHER_KEY))?;
    cluster.write_until_snapshot(other, &peers[1..])?;
    cluster.request_at(peers[0], client, Wish::write(KEY))?;
    cluster.reconnect();
    cluster.connect_client(client);
    Ok(cluster.run_for(HEARTBEAT_US)?)
}

/// Handlers give up after a while, so only one election lies between their start and their entries.
pub(super) fn leader_again(cluster: &mut Cluster<'_>) -> Step {
    let ([old, second, third], [a, b, c, d, reader]) = cluster.begin_store()?;
    cluster.isolate(old);
    note!(
        cluster,
        "The next leader cannot commit because replies to it are lost.",
        "发给下一任领导者的回复都丢失了，所以它什么也提交不了。"
    );
    cluster.lose(Flight::confirms_append);
    let [leader, voter] = cluster.await_leader([second, third])?;
    cluster.crash(voter)?;
    // Two entries on each side, because a leader may begin with an empty one.
    for client in [c, d] {
        cluster.request_at(leader, client, Wish::write(OTHER_KEY))?;
        cluster.set_reach(client, &[]);
    }
    [a, b].into_iter().try_for_each(|client| cluster.request_at(old, client, Wish::write(KEY)))?;
    cluster.reconnect();
    cluster.hold(Flight::confirms_append);
    cluster.wait_until(|it| it.held().any(|flight| flight.from == old))?;
    cluster.crash(leader)?;
    cluster.discard(|_| true);
    // The voter stays down until it is asked, or it might campaign first.
    cluster.hold(|flight| flight.is(&Vote) || flight.is(&PreVote));
    cluster.wait_until(|it| it.held().any(|flight| flight.to == voter))?;
    cluster.start(voter)?;
    cluster.release(|_| true);
    cluster.elect(old)?;
    cluster.complete(reader, Wish::read(OTHER_KEY))?;
    [a, b].into_iter().try_for_each(|client| cluster.retry(client))
}

pub(super) fn minority_read(cluster: &mut Cluster<'_>) -> Step {
    let peers = cluster.await_leader([1, 2, 3, 4, 5])?;
    let [writer, reader] = [(); 2].map(|()| cluster.new_client());
    cluster.complete(reader, Wish::write(KEY))?;
    let [old, follower, majority @ ..] = cluster.await_leader(peers)?;
    cluster.partition(&[vec![old, follower]]);
    cluster.set_reach(writer, &majority);
    cluster.await_leader(majority)?;
    cluster.complete(writer, Wish::write(KEY))?;
    cluster.request_at(old, reader, Wish::read(KEY))?;
    Ok(cluster.run_for(2 * HEARTBEAT_US)?)
}

/// Clients that time out and try again would hide a store that leaves a call without a result.
pub(super) fn first_requests(cluster: &mut Cluster<'_>) -> Step {
    cluster.await_leader(PEERS)?;
    cluster.run_for(HEARTBEAT_US)?;
    let (since_us, clients) = (cluster.now_us, [(); 3].map(|()| cluster.new_client()));
    let wishes =
        [Wish::read(KEY), Wish::write(KEY), Wish::write(KEY), Wish::read(KEY), Wish::put(KEY)];
    for (wish, client) in wishes.into_iter().zip(clients.into_iter().cycle()) {
        cluster.request(client, wish)?;
        if cluster.run_until(PROMPT_US, |it| (!it.is_busy(client)).then_some(()))?.is_none() {
            let peers = PEERS.map(|peer| cluster.number(peer)).into();
            cluster.record(Action::Expect { since_us, peers, command: None });
            break;
        }
    }
    Ok(())
}

pub(super) fn only_reads(cluster: &mut Cluster<'_>) -> Step {
    const READS: usize = 8;
    let (_, [client]) = cluster.begin_store()?;
    (0..READS).try_for_each(|_| cluster.complete(client, Wish::read(KEY)))
}

pub(super) fn read_after_old_replies(cluster: &mut Cluster<'_>) -> Step {
    let ([old, second, third], [writer, early, late]) = cluster.begin_store()?;
    note!(cluster, "Replies to n{old} are delayed.", "发给节点 {old} 的回复很慢。");
    cluster.hold(move |flight| flight.to == old);
    cluster.request_at(old, early, Wish::read(KEY))?;
    cluster.set_reach(early, &[]);
    cluster.run_for(HEARTBEAT_US)?;
    cluster.lose(move |flight| flight.to == old || flight.from == old);
    cluster.set_reach(writer, &[second, third]);
    cluster.await_leader([second, third])?;
    cluster.complete(writer, Wish::write(KEY))?;
    cluster.request_at(old, late, Wish::read(KEY))?;
    cluster.await_replies()?;
    note!(cluster, "The stale replies now reach n{old}.", "旧的回复现在才到达节点 {old}。");
    cluster.release(|_| true);
    cluster.await_replies()
}

pub(super) fn retry_after_cut(cluster: &mut Cluster<'_>) -> Step {
    let ([leader, follower, lagging], [client, other]) = cluster.begin_store()?;
    cluster.run_for(HEARTBEAT_US)?;
    cluster.isolate(lagging);
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.write_until_snapshot(other, &[leader, follower])?;
    cluster.reconnect();
    let commit = cluster.peer(leader).commit;
    cluster.wait_until(|it| it.peer(lagging).commit >= commit)?;
    cluster.run_for(HEARTBEAT_US)?;
    let [leader, _] = cluster.await_leader([leader, follower])?;
    cluster.hand_over(leader, lagging)?;
    cluster.retry(client)?;
    cluster.complete(other, Wish::read(KEY))
}

pub(super) fn doubled_confirmation(cluster: &mut Cluster<'_>) -> Step {
    let peers = cluster.await_leader([1, 2, 3, 4])?;
    let client = cluster.new_client();
    cluster.complete(client, Wish::write(KEY))?;
    let [leader, _, down @ ..] = cluster.await_leader(peers)?;
    down.into_iter().try_for_each(|peer| cluster.crash(peer))?;
    note!(
        cluster,
        "Each reply to n{leader} arrives twice.",
        "发给节点 {leader} 的每个回复都会到达两次。"
    );
    let twice = FilterAction::Duplicate { delay_us: ROUND_TRIP_US / 10 };
    cluster.gate = Some(Box::new(move |flight| (flight.to == leader).then_some(twice)));
    cluster.request_at(leader, client, Wish::read(KEY))?;
    Ok(cluster.run_for(HEARTBEAT_US)?)
}

pub(super) fn read_in_second_term(cluster: &mut Cluster<'_>) -> Step {
    read_as_leader_again(cluster, Cluster::replace_leader)
}

pub(super) fn read_after_restart(cluster: &mut Cluster<'_>) -> Step {
    read_as_leader_again(cluster, |_, [leader, ..]| Ok(leader))
}

/// Numbers of rounds from a first leadership must confirm no read of a second. `depose` returns the
/// leader whose restart lets the first one win again.
fn read_as_leader_again<'a>(
    cluster: &mut Cluster<'a>,
    depose: fn(&mut Cluster<'a>, [u64; 3]) -> Step<u64>,
) -> Step {
    const READS: usize = 4;
    let (peers @ [leader, _, third], [client, early, late]) = cluster.begin_store()?;
    (0..READS).try_for_each(|_| cluster.complete(client, Wish::read(KEY)))?;
    cluster.hold(move |flight| flight.from == leader && flight.to == third);
    cluster.complete(client, Wish::read(KEY))?;
    cluster.gate = None;
    let last = depose(cluster, peers)?;
    cluster.hand_over(last, leader)?;
    cluster.complete(client, Wish::write(KEY))?;
    note!(cluster, "Replies to n{leader} are delayed.", "发给节点 {leader} 的回复很慢。");
    cluster.hold(move |flight| flight.to == leader);
    cluster.release(|_| true);
    cluster.request_at(leader, early, Wish::read(KEY))?;
    cluster.await_replies()?;
    cluster.lose(move |flight| flight.from == leader);
    cluster.request_at(leader, late, Wish::read(KEY))?;
    note!(cluster, "The stale replies now reach n{leader}.", "旧的回复现在才到达节点 {leader}。");
    cluster.release(|_| true);
    cluster.run_for(HEARTBEAT_US / 2)?;
    cluster.await_ticks()
}

pub(super) fn old_retry_at_index(cluster: &mut Cluster<'_>) -> Step {
    let ([old, followers @ ..], [client, other]) = cluster.begin_store()?;
    note!(cluster, "Replies to n{old} are delayed.", "发给节点 {old} 的回复很慢。");
    cluster.hold(Flight::confirms_append);
    cluster.request_at(old, client, Wish::write(KEY))?;
    cluster.run_for(HEARTBEAT_US / 2)?;
    cluster.await_replies()?;
    followers.into_iter().try_for_each(|peer| cluster.crash(peer))?;
    // Two copies, because the next leader may begin with an empty entry.
    for _ in 0..2 {
        cluster.break_calls(|_, _| true);
        cluster.run_until(HEARTBEAT_US, |it| (!it.is_served(client)).then_some(()))?;
        cluster.run_until(PATIENCE_US, |it| it.is_served(client).then_some(()))?;
    }
    cluster.await_replies()?;
    cluster.release(|_| true);
    cluster.await_answer(client)?;
    cluster.crash(old)?;
    note!(
        cluster,
        "The next leader's entries do not reach any peer.",
        "下一任领导者的条目没有送达任何节点。"
    );
    cluster.lose(Flight::has_entries);
    followers.into_iter().try_for_each(|peer| cluster.start(peer))?;
    let [leader, voter] = cluster.await_leader(followers)?;
    cluster.isolate(leader);
    cluster.gate = None;
    cluster.start(old)?;
    cluster.set_reach(other, &[old, voter]);
    cluster.complete(other, Wish::write(OTHER_KEY))?;
    cluster.request_at(leader, client, Wish::write(KEY))?;
    cluster.reconnect();
    cluster.run_for(2 * HEARTBEAT_US)?;
    cluster.retry(client)
}

pub(super) fn equal_requests(cluster: &mut Cluster<'_>) -> Step {
    let (mut peers, [a, b, other]) = cluster.begin_store()?;
    for wish in [Wish::read(KEY), Wish::equal_write(KEY)] {
        cluster.depose(peers, other)?;
        // Two on each side, because a leader may begin with an empty entry.
        [wish, wish, Wish::write(KEY)]
            .into_iter()
            .try_for_each(|it| cluster.complete(other, it))?;
        [a, b].into_iter().try_for_each(|client| cluster.request_at(peers[0], client, wish))?;
        cluster.reconnect();
        cluster.run_for(HEARTBEAT_US)?;
        [a, b].into_iter().try_for_each(|client| cluster.retry(client))?;
        peers = cluster.await_leader(PEERS)?;
    }
    Ok(())
}

pub(super) fn late_retry(cluster: &mut Cluster<'_>) -> Step {
    const SILENCE_US: u64 = 15_000_000;
    let ([leader, ..], [client]) = cluster.begin_store()?;
    cluster.lose_answer(leader, client, Wish::write(KEY))?;
    cluster.run_for(SILENCE_US)?;
    cluster.retry(client)
}

/// A refusal confirms the leader, but commits nothing.
pub(super) fn read_after_refusal(cluster: &mut Cluster<'_>) -> Step {
    let ([old, next, behind], [writer, reader]) = cluster.begin_store()?;
    cluster.await_replies()?;
    cluster.crash(behind)?;
    hide_commit(cluster, old, writer)?;
    cluster.start(behind)?;
    note!(
        cluster,
        "The next leader's AppendEntries RPCs are delayed.",
        "下一任领导者的追加请求很慢。"
    );
    cluster.hold(|flight| flight.is(&Append));
    cluster.wait_until(|it| it.leads(next))?;
    cluster.request_at(next, reader, Wish::read(KEY))?;
    cluster.await_ticks()?;
    cluster.gate = None;
    cluster.release(|_| true);
    cluster.retry(reader)
}
