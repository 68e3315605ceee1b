//! What Linux can show of macOS, Windows and arm64: `cargo xtask test long-platforms`.

#![cfg(target_os = "linux")]

use std::fs;

use tempfile::TempDir;

use crate::record::commands::{output, with_go_of, write_program};
use crate::student::Student;

/// A `go` that runs `script` before each build. There `build_for SYSTEM PROCESSOR FILE "$@"` builds
/// the same program for another machine, and `$program` is the file that `raft-sim` expects.
fn go_that_first(script: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    let start = r#"log=$(dirname "$0")/log PATH=${PATH#*:}
        case $1 in build | test) ;; *) exec go "$@" ;; esac
        for word; do [ "$last" != -o ] || program=$word; last=$word; done
        build_for() {
            system=$1 processor=$2 file=$3; shift 3
            GOOS=$system GOARCH=$processor CGO_ENABLED=0 go "$@" >>"$log" 2>&1 &&
                mv "$program" "$file" && echo "built for $system" >>"$log" || echo failed >>"$log"
        }"#;
    write_program(&folder.path().join("go"), &format!("{start}\n{script}"));
    folder
}

#[test]
#[ignore = "builds Go's library for other systems: cargo xtask test long-platforms"]
fn every_overlay_builds_for_macos_and_windows() {
    let go = go_that_first(
        r#"build_for darwin arm64 "$program.other" "$@"
        build_for windows amd64 "$program.other" "$@"
        exec go "$@""#,
    );
    let (mit, tinykv) = (Student::new("mit", None), Student::new("tinykv", None));
    let daemons = Student::with_shards_of_2026();
    for (student, name, folder, flags) in [
        (&mit, "record", "src/kvraft", "-run Basic"),
        (&mit, "stress", "src/kvraft", "-run Basic --seed 0"),
        (&mit, "peers", "src/raft", "--check"),
        (&mit, "peers", "src/kvraft", "--check"),
        (&daemons, "record", "src/raft1", ""),
        (&daemons, "stress", "src/raft1", "--seed 0"),
        (&daemons, "stress", "src/shardkv1", "-count 1 --real-time"),
        (&tinykv, "record", "raft", "-run 2AA"),
        (&tinykv, "peers", "raft", "--check"),
    ] {
        output(&mut with_go_of(go.path(), student.subcommand_in(name, folder, flags)), 0);
        // `raft-sim` may go on without an overlay that does not build, so its exit code is not enough.
        let log = fs::read_to_string(go.path().join("log")).unwrap();
        let rest = log.replace("built for darwin\nbuilt for windows\n", "");
        assert!(!log.is_empty() && rest.is_empty(), "{name} {folder}: {log}");
        fs::remove_file(go.path().join("log")).unwrap();
    }
}

#[test]
#[ignore = "needs qemu-aarch64: cargo xtask test long-platforms"]
fn a_seed_of_stress_has_the_same_digest_on_arm64() {
    let go = go_that_first(
        r#"build_for linux arm64 "$program.arm64" "$@"
        printf '#!/bin/sh\nexec qemu-aarch64 "$0.arm64" "$@"\n' >"$program"
        chmod +x "$program""#,
    );
    let student = Student::new("mit", None);
    let stress = || student.subcommand("stress", "-run Figure8 --seed 1");
    let native = output(&mut stress(), 0);
    assert!(native.contains("digest"), "{native}");
    assert_eq!(output(&mut with_go_of(go.path(), stress()), 0), native);
    assert_eq!(fs::read_to_string(go.path().join("log")).unwrap(), "built for linux\n");
}
