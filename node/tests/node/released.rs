//! Files, backups and peers of a released server, which `RELEASED_SERVER` names.

use std::process::Command;

use tempfile::tempdir;

use crate::process::{Client, HANG, PROGRAM, Server, find};

pub(crate) fn program() -> String {
    std::env::var("RELEASED_SERVER").expect("RELEASED_SERVER names the program")
}

/// Release 0.4.0 logs commands, and its status names no format.
fn logs_writes() -> bool {
    let folder = tempdir().unwrap();
    let server = Server::start_program(&program(), "", folder.path(), "--new");
    server.call("GET /status", "", "").1.contains(r#""format":"#)
}

#[test]
#[ignore = "needs a released server: cargo xtask test long-node"]
fn the_files_and_backups_of_the_release_open_whole_and_it_restores_ours() {
    let (folder, old) = (tempdir().unwrap(), program());
    let start = |program: &str, name: &str, args: &str| {
        let setup = format!("cd '{}'", folder.path().display());
        Server::start_program(program, &setup, name.as_ref(), args)
    };
    let back_up = |server: &Server| {
        let reply =
            Client::connect(server.http, HANG).unwrap().call_for_bytes("GET /backup", "", b"");
        std::fs::write(folder.path().join("backup"), reply.unwrap().1).unwrap();
    };
    let content = |server: &Server| {
        let swap =
            server.call("POST /kv/a", "idempotency-key: 1\r\n", r#"{"expected":null,"new":"1"}"#);
        (swap, server.call("GET /kv", "", ""))
    };
    let server = start(&old, "first", "--new");
    // The last effects are only in the log when the server is killed.
    for key in 0..300 {
        assert_eq!(server.call(&format!("PUT /kv/{key}"), "", "ä".repeat(10 * key)).0, 200);
    }
    let expected = content(&server);
    back_up(&server);
    drop(server);
    for (program, name, args) in [
        (PROGRAM, "restored", "--restore backup"),
        (PROGRAM, "recovered", "--recover first"),
        (PROGRAM, "first", ""),
        (&old, "rolled-back", "--restore backup"),
    ] {
        let server = start(program, name, args);
        assert!(content(&server) == expected, "{name}");
        back_up(&server);
    }
}

#[test]
#[ignore = "needs a released server: cargo xtask test long-node"]
fn the_release_joins_and_opens_a_cluster_only_if_it_logs_writes_too() {
    let (folder, empty) = (tempdir().unwrap(), tempdir().unwrap());
    let server = Server::start("", folder.path(), "--new");
    assert_eq!(server.call("PUT /kv/a", "", "1").0, 200);
    let joiner =
        Server::start_program(&program(), "", empty.path(), &format!("--join {}", server.peer));
    if logs_writes() {
        assert_eq!(joiner.call("GET /kv/a", "", ""), (200, "1".into()));
        drop(server);
        let rolled_back = Server::start_program(&program(), "", folder.path(), "");
        assert_eq!(rolled_back.call("GET /kv/a", "", ""), (200, "1".into()));
        return;
    }
    assert!(find(&joiner.log, "Error: ").contains("0.4.0"));
    drop(server);
    let args = ["--listen", "127.0.0.1:0", "--http", "127.0.0.1:0", "--data"];
    let output = Command::new(program()).args(args).arg(folder.path()).output().unwrap();
    assert!(String::from_utf8_lossy(&output.stderr).contains("format 2"), "{output:?}");
}
