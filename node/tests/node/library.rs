//! Nodes in this process, with real files and sockets.

use std::fs;
use std::path::Path;

use raft_node::{Command, Error, Node, Options, Start, State, Status, Table};
use serde::{Deserialize, Serialize};
use tempfile::tempdir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use crate::findings::Planted;

const ITEMS: Table<u64, String> = Table::new("items");

#[derive(Serialize, Deserialize)]
pub(crate) struct Push(String);

impl Command for Push {
    type Reply = u64;

    fn apply(self, state: &mut State<'_>) -> Result<u64, String> {
        let number = ITEMS.last(state).map_or(1, |(last, _)| last + 1);
        ITEMS.put(state, &number, &self.0);
        assert_ne!(self.0, "poison");
        if self.0.is_empty() { Err("empty".into()) } else { Ok(number) }
    }
}

pub(crate) fn push(text: &str) -> Push {
    Push(text.into())
}

pub(crate) fn options(folder: &Path, name: &str, start: Start) -> Options {
    let mut options = Options::new(folder.join(name), start);
    options.listen = Some("127.0.0.1:0".into());
    // A loaded machine must not make requests time out.
    options.election_timeout *= 3;
    options
}

/// Creates the cluster first, if `options` say so.
pub(crate) async fn launch<C: Command>(mut options: Options) -> Result<Node<C>, Error> {
    if matches!(options.start, Start::New | Start::Restore(_) | Start::Recover(_)) {
        Node::<C>::create(options.clone()).await?;
        options.start = Start::Existing;
    }
    Node::start(options).await
}

async fn start(folder: &Path, name: &str, start: Start) -> Result<Node<Push>, Error> {
    launch(options(folder, name, start)).await
}

pub(crate) fn through(node: &Node<Push>) -> Start {
    Start::Join(node.address().to_string())
}

async fn items(node: &Node<Push>) -> String {
    node.read(|state| ITEMS.iter(state).map(|(_, item)| item).collect()).await.unwrap()
}

async fn three(folder: &Path) -> [Node<Push>; 3] {
    let first = start(folder, "1", Start::New).await.unwrap();
    let second = start(folder, "2", through(&first)).await.unwrap();
    let third = start(folder, "3", through(&second)).await.unwrap();
    let mut applied = 0;
    while third.members().await.unwrap().iter().any(|member| !member.voter) {
        applied = third.applied_after(applied).await.unwrap();
    }
    [first, second, third]
}

#[tokio::test]
async fn a_cluster_grows_serves_at_any_member_and_follows_one_that_moves() {
    let folder = tempdir().unwrap();
    let nodes = three(folder.path()).await;
    let writers = nodes.iter().cycle().take(900).cloned();
    let writes: JoinSet<_> =
        writers.map(|it| async move { it.write(push("x")).await.unwrap() }).collect();
    let mut numbers = writes.join_all().await;
    numbers.sort_unstable();
    assert_eq!(numbers, Vec::from_iter(1..=900));
    assert_eq!(nodes[1].write(push("")).await, Err(Error::Refused("empty".into())));
    nodes[0].shutdown().await.unwrap();
    assert!(matches!(nodes[0].write(push("x")).await, Err(Error::Unavailable(_))));
    assert_eq!(nodes[1].write(push("y")).await, Ok(901));
    let moved = start(folder.path(), "1", Start::Existing).await.unwrap();
    assert_eq!(items(&moved).await.len(), 901);
    moved.remove(3).await.unwrap();
    assert_eq!(nodes[2].stopped().await, Err(Error::Removed));
    assert_eq!(nodes[2].write(push("x")).await, Err(Error::Removed));
    for _ in 0..2 {
        assert_eq!(fs::read_dir(folder.path().join("3")).unwrap().count(), 1);
        let file = fs::read(folder.path().join("3/node.redb")).unwrap();
        assert!(!file.windows(b"items".len()).any(|it| it == b"items"));
        assert_eq!(start(folder.path(), "3", Start::Existing).await.err(), Some(Error::Removed));
    }
}

#[tokio::test]
async fn a_cluster_of_one_does_not_pretend_to_join_another() {
    let folder = tempfile::tempdir().unwrap();
    let real = start(folder.path(), "real", Start::New).await.unwrap();
    start(folder.path(), "slip", Start::New).await.unwrap().shutdown().await.unwrap();
    let error = start(folder.path(), "slip", through(&real)).await.unwrap_err().to_string();
    assert!(error.contains("separate cluster"), "{error}");
}

#[tokio::test]
async fn only_create_begins_a_cluster_and_only_where_a_node_has_found_none() {
    let folder = tempdir().unwrap();
    let new = options(folder.path(), "1", Start::New);
    assert!(matches!(Node::<Push>::start(new.clone()).await, Err(Error::Config(_))));
    assert!(!new.data.exists());
    let list = Start::Fixed(1, vec!["127.0.0.1:0".into()]);
    let waiting = start(folder.path(), "1", list.clone()).await.unwrap();
    assert_eq!(waiting.status().await.unwrap().members, []);
    assert!(matches!(Node::<Push>::create(new.clone()).await, Err(Error::Config(_))));
    waiting.shutdown().await.unwrap();
    Node::<Push>::create(new.clone()).await.unwrap();
    assert!(matches!(Node::<Push>::create(new).await, Err(Error::Config(_))));
    assert_eq!(start(folder.path(), "1", list).await.unwrap().write(push("a")).await, Ok(1));
}

#[tokio::test]
async fn a_dropped_node_needs_no_write_ahead_log_even_if_its_process_ends_at_once() {
    let folder = tempdir().unwrap();
    let [leader, _second, _third] = three(folder.path()).await;
    leader.write(push("a")).await.unwrap();
    let log = folder.path().join("1/node.redb.wal");
    assert!(log.exists());
    drop(leader);
    assert!(!log.exists());
}

#[tokio::test]
async fn a_backup_and_the_best_survivor_each_give_a_new_cluster() {
    let folder = tempdir().unwrap();
    let (folder, file) = (folder.path(), folder.path().join("backup"));
    let [first, second, third] = three(folder).await;
    first.write_with_key("k", push("a")).await.unwrap();
    let (backup, old) = (second.backup().await.unwrap(), first.status().await.unwrap().cluster);
    third.shutdown().await.unwrap();
    first.write(push("b")).await.unwrap();
    // As after a crash: the entry is in the log, but not known to be committed.
    fs::create_dir(folder.join("crashed")).unwrap();
    second.read_stale(|_| ()).await.unwrap();
    for name in ["node.redb", "node.redb.wal"] {
        fs::copy(folder.join("2").join(name), folder.join("crashed").join(name)).unwrap();
    }

    let running = start(folder, "new", Start::Recover(vec![folder.join("1")])).await;
    assert!(running.unwrap_err().to_string().contains("in use"));
    fs::write(&file, &backup[..backup.len() - 1]).unwrap();
    assert!(matches!(
        start(folder, "new", Start::Restore(file.clone())).await,
        Err(Error::Damaged(_))
    ));
    fs::write(&file, backup).unwrap();
    let survivors = ["3", "crashed", "3"].map(|it| folder.join(it)).into();
    for (how, expected) in [(Start::Restore(file), "a"), (Start::Recover(survivors), "ab")] {
        assert!(matches!(start(folder, "3", how.clone()).await, Err(Error::Config(_))));
        let node = start(folder, expected, how).await.unwrap();
        let joined = start(folder, &format!("{expected}2"), through(&node)).await.unwrap();
        assert_eq!(joined.write_with_key("k", push("a")).await, Ok(1));
        assert_eq!(items(&joined).await, expected);
        assert_ne!(joined.status().await.unwrap().cluster, old);
    }
}

#[tokio::test]
async fn a_panic_in_a_read_or_a_command_fails_only_that_request() {
    let folder = tempdir().unwrap();
    let node = start(folder.path(), "1", Start::New).await.unwrap();
    let reader = node.clone();
    assert!(tokio::spawn(async move { reader.read::<()>(|_| panic!()).await }).await.is_err());
    let [a, poison, b] = ["a", "poison", "b"].map(|it| node.write(push(it)));
    assert!(matches!(tokio::join!(biased; a, poison, b), (Ok(1), Err(Error::Refused(_)), Ok(2))));
    node.shutdown().await.unwrap();
    assert_eq!(items(&start(folder.path(), "1", Start::Existing).await.unwrap()).await, "ab");
}

#[tokio::test]
async fn the_data_of_another_program_enters_only_if_it_is_adopted() {
    let folder = tempdir().unwrap();
    let (folder, file) = (folder.path(), folder.path().join("backup"));
    let node = start(folder, "1", Start::New).await.unwrap();
    node.write(push("a")).await.unwrap();
    fs::write(&file, node.backup_stale().await.unwrap()).unwrap();
    node.shutdown().await.unwrap();
    fs::create_dir(folder.join("old")).unwrap();
    fs::write(folder.join("old/node.redb"), include_bytes!("v1/node.redb")).unwrap();
    let old = start(folder, "old", Start::Existing).await;
    assert!(matches!(old, Err(Error::Config(_))), "{old:?}");
    let survivor = Start::Recover(vec![folder.join("1")]);
    for (name, how) in [("2", Start::Restore(file)), ("3", survivor), ("1", Start::Existing)] {
        let mut options = options(folder, name, how);
        assert!(matches!(launch::<Planted>(options.clone()).await, Err(Error::Config(_))));
        options.adopt_data_of = Some("Push".into());
        let node = launch::<Planted>(options).await.unwrap();
        assert_eq!(node.read(|state| ITEMS.get(state, &1)).await, Ok(Some("a".into())));
    }
}

#[tokio::test]
async fn a_change_of_leader_wakes_a_waiting_job_and_ends_the_old_term() {
    let folder = tempdir().unwrap();
    let nodes = three(folder.path()).await;
    let first = nodes[1].status().await.unwrap();
    let of = |status: &Status| &nodes[usize::try_from(status.leader.unwrap()).unwrap() - 1];
    assert_eq!(of(&first).write_as_leader(first.term, push("a")).await, Ok(1));
    let watcher = nodes.iter().find(|it| it.address() != of(&first).address()).unwrap();
    let (now, _) = tokio::join!(watcher.leader_changed(&first), of(&first).shutdown());
    let mut now = now.unwrap();
    while now.leader.is_none() {
        now = watcher.leader_changed(&now).await.unwrap();
    }
    assert_eq!(of(&now).write_as_leader(first.term, push("b")).await, Err(Error::NotLeader));
    assert_eq!(of(&now).write_as_leader(now.term, push("c")).await, Ok(2));
}

#[cfg(unix)]
#[tokio::test]
async fn only_the_owner_can_read_the_data() {
    use std::os::unix::fs::PermissionsExt as _;
    let folder = tempdir().unwrap();
    let paths = ["1", "1/node.redb", "1/node.redb.wal"].map(|it| folder.path().join(it));
    for how in [Start::New, Start::Existing] {
        let node = start(folder.path(), "1", how).await.unwrap();
        let modes =
            paths.each_ref().map(|it| fs::metadata(it).unwrap().permissions().mode() & 0o777);
        assert_eq!(modes, [0o700, 0o600, 0o600]);
        node.shutdown().await.unwrap();
        fs::set_permissions(&paths[1], fs::Permissions::from_mode(0o644)).unwrap();
    }
}

#[tokio::test]
async fn a_damaged_file_is_named_and_never_taken_for_a_new_one() {
    let folder = tempdir().unwrap();
    let node = start(folder.path(), "1", Start::New).await.unwrap();
    node.write(push("paid")).await.unwrap();
    node.shutdown().await.unwrap();
    let path = folder.path().join("1/node.redb");
    let intact = fs::read(&path).unwrap();
    let mut flipped = intact.clone();
    (0..intact.len())
        .filter(|&at| intact[at..].starts_with(b"paid"))
        .for_each(|at| flipped[at] ^= 1);
    for bytes in [&flipped[..], &intact[..intact.len() / 2], &[], b"text"] {
        fs::write(&path, bytes).unwrap();
        for how in [Start::Existing, Start::New] {
            let result = start(folder.path(), "1", how).await;
            assert!(matches!(result, Err(Error::Damaged(_))), "{} bytes: {result:?}", bytes.len());
        }
    }
}

#[tokio::test]
async fn overload_and_oversized_commands_are_refused_without_waiting() {
    let folder = tempdir().unwrap();
    // It never becomes a member, so its requests wait.
    let node = start(folder.path(), "1", Start::Wait(1)).await.unwrap();
    assert!(matches!(node.write(Push("x".repeat(8 << 20))).await, Err(Error::Refused(_))));
    let writers = std::iter::repeat_n(node.clone(), 4097);
    let mut writes: JoinSet<_> =
        writers.map(|it| async move { it.write(push("x")).await }).collect();
    assert_eq!(writes.join_next().await.unwrap().unwrap(), Err(Error::Overloaded));
    node.read_stale(|_| ()).await.unwrap();
    assert_eq!(node.status().await.unwrap().waiting, 4096);
}

#[tokio::test]
async fn bad_bytes_end_only_their_connection() {
    let folder = tempdir().unwrap();
    let node = start(folder.path(), "1", Start::New).await.unwrap();
    for bytes in [
        &b"GET / HTTP/1.1\r\n"[..],
        b"RAFTNOD2",
        b"RAFTNOD1\xff\xff\xff\xff",
        b"RAFTNOD1\0\0\0\x02ab",
    ] {
        let mut socket = TcpStream::connect(node.address()).await.unwrap();
        socket.write_all(bytes).await.unwrap();
        let mut received = Vec::new();
        let _ = socket.read_to_end(&mut received).await;
        // An open connection gets a byte a second until it times out.
        assert!(received.len() < 30);
    }
    assert_eq!(node.write(push("a")).await, Ok(1));
}

#[tokio::test]
async fn each_bad_command_line_is_named_and_creates_nothing() {
    let folder = tempdir().unwrap();
    let data = folder.path().join("data");
    for (line, expected) in [
        ("--listen 127.0.0.1:0", "--peers or --join"),
        ("--new --join 127.0.0.1:0", "cannot be used with"),
        ("--cluster production", "cluster name"),
        ("--new --id 2", "--peers"),
        ("--insecure --abandon-cluster 1f", "data --insecure"),
        ("--new --listen 7100", "address \"7100\""),
        ("--new --listen 127.0.0.1:0 --advertise node.invalid:1", "--insecure"),
        ("--join 127.0.0.1:0", "connect to"),
        ("--peers 127.0.0.1:0 --id 2", "member 2"),
        ("--new --tls-cert a", "--tls-key"),
        ("--tls-cert a --tls-key b --tls-ca c", "c cannot"),
        ("--new --election-timeout-ms 0", "50 and 10000"),
    ] {
        let args = ["--data", data.to_str().unwrap()].into_iter().chain(line.split(' '));
        let error = async { launch::<Push>(Options::parse(args)?).await }.await.unwrap_err();
        assert!(error.to_string().contains(expected) && !data.exists(), "{line}: {error}");
    }
}
