//! The tests that need Go: `cargo xtask test labs`.

use std::os::unix::process::CommandExt as _;

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use super::proxy::{CHECKSUMS, Proxy};
use super::*;
use crate::record::commands::{lying_go, with_go_of};

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn a_download_that_is_cut_altered_or_killed_keeps_nothing_and_the_next_one_works() {
    let student = Student::new("mit", None);
    let mut proxy = Proxy::of(&student.stand_in(DOWNLOADED));
    for (mode, reason) in [("cut", "unexpected EOF"), ("altered", "checksum mismatch")] {
        let error = refusal(proxy.serve(mode, student.get_go(None)).env("GONOSUMDB", "*"));
        assert!(error.contains(reason) && error.contains("GOPROXY=https://goproxy.cn"), "{error}");
    }
    let mut stalled = proxy.serve("stalls", student.get_go(None)).process_group(0).spawn().unwrap();
    proxy.wait_until_stalled();
    killpg(Pid::from_raw(stalled.id().cast_signed()), Signal::SIGKILL).unwrap();
    stalled.wait().unwrap();
    assert_eq!(student.kept_version(), None);
    assert_eq!(student.cached("partial").read_dir().unwrap().count(), 1);

    output(&mut proxy.serve("whole", student.get_go(None)), 0);
    assert_eq!(student.kept_version().unwrap(), DOWNLOADED);
    assert!(student.cached("kept/src/go.mod").exists());
    assert_eq!(student.cached("partial").read_dir().unwrap().count(), 0);
    // A second call needs no proxy.
    output(&mut student.get_go(None), 0);
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn only_the_pinned_toolchain_is_kept_whatever_the_checksum_database_or_go_accept() {
    let student = Student::new("mit", None);
    let root = student.stand_in(DOWNLOADED);
    let proxy = Proxy::of(&root);
    let get_go = || proxy.serve("whole", student.get_go(None));
    let signed = refusal(get_go().env_remove(CHECKSUMS));
    assert!(signed.contains("checksum mismatch"), "{signed}");

    let go = lying_go("mod", &serde_json::json!({ "Dir": root, "Sum": "h1:other" }).to_string());
    let accepted = refusal(&mut with_go_of(go.path(), get_go()));
    assert!(accepted.contains("h1:other"), "{accepted}");

    let unlisted = refusal(get_go().env(CHECKSUMS, root.join("VERSION")));
    assert!(unlisted.contains(CHECKSUMS), "{unlisted}");
    assert_eq!(student.kept_version(), None);
}

#[test]
#[ignore = "needs Go: cargo xtask test labs"]
fn the_offer_is_made_once_and_nothing_is_downloaded_without_a_yes() {
    let student = Student::new("mit", None);
    let proxy = Proxy::of(&student.stand_in(DOWNLOADED));
    let go = lying_go("version", "go version go1.22.3 linux/amd64");
    let peers = || proxy.serve("whole", with_go_of(go.path(), student.subcommand("peers", "")));
    let in_script = refusal(&mut peers());
    assert!(in_script.contains("raft-sim get-go") && !in_script.contains("[y/N]"), "{in_script}");
    assert!(in_terminal(&peers(), "", 2).contains("[y/N]"));
    assert!(!in_terminal(&peers(), "y", 2).contains("[y/N]"));
    assert_eq!(proxy.requests(), [""; 0]);
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn the_kept_go_gives_an_unknown_one_seeds_and_the_timers_of_its_go_test() {
    let student = Student::new("mit", None);
    student.write("tick_test.go", TICK);
    output(&mut student.get_go(Some(&real_root())), 0);
    let stress = |version: &str, code| {
        let go = lying_go("version", &format!("go version {version} linux/amd64"));
        output(&mut with_go_of(go.path(), student.subcommand("stress", "-run Tick --seed 1")), code)
    };
    let old = stress("go1.22.3", 1);
    for part in ["raft-sim's copy of go1.", "a tick is left", ", reproduced"] {
        assert!(old.contains(part), "{old}");
    }
    assert!(stress("go1.99.0", 0).contains("digest"));

    // No download would help a lab that needs the newer Go.
    student.replace("../go.mod", "go 1.21", "go 1.99");
    let go = lying_go("version", "go version go1.99.0 linux/amd64");
    let mut command = with_go_of(go.path(), student.subcommand("stress", "--seed 1"));
    let error = refusal(command.env("GOTOOLCHAIN", "local"));
    assert!(error.contains("found Go 1.99") && !error.contains("get-go"), "{error}");
}

#[test]
#[ignore = "needs Go: cargo xtask test lab-variants"]
fn a_go_in_the_module_cache_gives_the_same_run() {
    let (student, root) = (Student::new("mit", None), real_root());
    let stress = || student.subcommand("stress", "-run Initial --seed 1");
    let installed = output(&mut stress(), 0);
    assert!(installed.contains("digest"), "{installed}");
    assert_eq!(output(stress().env("GOMODCACHE", root.parent().unwrap()), 0), installed);
    assert_eq!(student.kept_version(), None);
}
