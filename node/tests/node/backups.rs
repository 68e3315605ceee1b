//! `--backup` replaces a file only with a complete backup, and `--restore` leaves no draft.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;
use std::process::Command;
use std::thread;

use raft_node::Start;
use serde_json::Value;
use tempfile::tempdir;

use crate::library::{Push, launch, options};
use crate::process::{PROGRAM, Server, shell};
use crate::tls::issue;

const SAMPLE: &[u8] = include_bytes!("../../../tests/samples/0.8.0/node.backup");

/// Runs `--backup backup` in `folder`, and returns true if it succeeds.
pub(crate) fn back_up(folder: &Path, from: SocketAddr, args: &str) -> bool {
    let mut command = Command::new(PROGRAM);
    command.current_dir(folder).args(["--backup", "backup", "--from", &from.to_string()]);
    command.args(args.split_whitespace()).output().unwrap().status.success()
}

fn names(folder: &Path) -> Vec<String> {
    let names = fs::read_dir(folder).unwrap().map(|it| it.unwrap().file_name());
    let mut names = Vec::from_iter(names.map(|it| it.into_string().unwrap()));
    names.sort();
    names
}

/// A server that replies once, and then closes the connection.
fn replying(status: u16, length: usize, body: &[u8]) -> SocketAddr {
    let head = format!("HTTP/1.1 {status} \r\ncontent-length: {length}\r\n\r\n");
    let response = [head.as_bytes(), body].concat();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || {
        let (mut socket, _) = listener.accept().unwrap();
        BufReader::new(&socket).lines().find(|line| line.as_ref().unwrap().is_empty());
        socket.write_all(&response).unwrap();
    });
    address
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_complete_backup_of_this_program_replaces_the_last_one() {
    let (folder, data) = (tempdir().unwrap(), tempdir().unwrap());
    let (file, whole) = (folder.path().join("backup"), SAMPLE.len());
    fs::write(&file, "the last one").unwrap();
    let mut flipped = SAMPLE.to_vec();
    flipped[whole / 2] ^= 1;
    let mut options = options(data.path(), "1", Start::New);
    options.http = options.listen.clone();
    let other_program = launch::<Push>(options).await.unwrap();
    for address in [
        replying(200, whole, &SAMPLE[..whole - 1]),
        replying(200, whole - 1, &SAMPLE[..whole - 1]),
        replying(200, whole, &flipped),
        replying(200, 0, b""),
        replying(503, whole, SAMPLE),
        other_program.http_address().unwrap(),
    ] {
        assert!(!back_up(folder.path(), address, ""));
        assert_eq!(names(folder.path()), ["backup"]);
        assert_eq!(fs::read(&file).unwrap(), b"the last one");
    }
    fs::write(folder.path().join("backup.1f.draft"), "of a killed process").unwrap();
    assert!(back_up(folder.path(), replying(200, whole, SAMPLE), ""));
    assert_eq!(names(folder.path()), ["backup"]);
    assert_eq!(fs::read(&file).unwrap(), SAMPLE);
    assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
}

#[test]
fn a_backup_over_tls_follows_a_link_and_restores() {
    let folder = tempdir().unwrap();
    let (folder, tls) = (folder.path(), "--tls-cert a.crt --tls-key a.key --tls-ca a.ca");
    let setup = format!("cd '{}'", folder.display());
    issue(folder, "a");
    fs::write(folder.join("linked"), SAMPLE).unwrap();
    symlink("linked", folder.join("backup")).unwrap();
    let server = Server::create(&setup, "1".as_ref(), &format!("--restore backup {tls}"));
    fs::write(folder.join("linked"), "").unwrap();
    assert!(!back_up(folder, server.http, ""));
    assert!(back_up(folder, server.http, tls));
    let restored = Server::create(&setup, "2".as_ref(), "--restore linked");
    assert_eq!(restored.call("GET /kv/colour", "", "").1, "blue");
}

#[test]
fn the_printed_name_admits_only_its_cluster_and_survives_a_restore_and_a_recovery() {
    let folder = tempdir().unwrap();
    let setup = format!("cd '{}'", folder.path().display());
    let create = |data: &str, args: &str| Server::create(&setup, data.as_ref(), args);
    let fails = |args: &str| {
        let output = shell(PROGRAM, &setup, "refused".as_ref(), args).output().unwrap();
        output.status.code() == Some(1)
    };
    let name = |server: &Server| {
        assert_eq!(server.call("GET /members", "", "").0, 200);
        let status: Value = serde_json::from_str(&server.call("GET /status", "", "").1).unwrap();
        format!("--cluster {}", status["cluster_name"].as_str().unwrap())
    };
    let (real, spare) = (create("real", "--new"), create("spare", "--new"));
    let (own, other) = (name(&real), name(&spare));
    assert!(!back_up(folder.path(), spare.http, &own) && back_up(folder.path(), real.http, &own));
    assert!(fails(&format!("--new {own}")) && fails(&format!("--restore backup {other}")));
    assert!(fails(&format!("--join {} {own}", spare.peer)));
    drop(real);
    fs::write(folder.path().join("old"), SAMPLE).unwrap();
    assert!(fails(&format!("--restore old {own}")));
    let old = name(&create("old-1", "--restore old"));
    for (data, args, own) in [
        ("1", "--restore backup", &own),
        ("2", "--recover real", &own),
        ("3", &format!("--restore old {old}"), &old),
    ] {
        let first = create(data, args);
        let join = format!("--join {} {own}", first.peer);
        let second = Server::start(&setup, format!("{data}b").as_ref(), &join);
        assert_eq!(&name(&second), own);
    }
}

#[test]
fn the_draft_of_a_killed_restore_is_deleted_by_the_next_restore_or_start() {
    let (folder, archive) = (tempdir().unwrap(), tempdir().unwrap());
    let (draft, backup) = (folder.path().join("node.redb.1f.new"), archive.path().join("backup"));
    fs::write(&backup, SAMPLE).unwrap();
    fs::write(&draft, "").unwrap();
    let mut restore = Command::new(PROGRAM);
    restore.arg("--data").arg(folder.path()).arg("--restore").arg(backup).output().unwrap();
    assert_eq!(names(folder.path()), ["node.redb"]);
    fs::write(&draft, "").unwrap();
    let _server = Server::start("", folder.path(), "");
    assert!(!draft.exists());
}
