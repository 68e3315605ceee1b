//! `raft-sim play`, from outside.

#[path = "../recording/tests/recording/script.rs"]
mod script;

use std::io::Write as _;
use std::process::{Command, Stdio};

use self::script::{HEALTHY, file};

#[test]
fn the_terminal_names_the_rule_and_prints_no_control_characters() {
    let play = |text: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        let mut child = command
            .args(["play", "-"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        child.stdin.take().unwrap().write_all(text.as_bytes()).unwrap();
        let output = child.wait_with_output().unwrap();
        (output.status.code().unwrap(), String::from_utf8(output.stdout).unwrap())
    };
    assert_eq!((play(&file(HEALTHY)).0, play("hello").0), (0, 2));
    let (code, said) = play(&file(&format!("{HEALTHY} 2 apply index=1 command='\\u001b[2J'")));
    let has_line =
        |parts: &[&str]| said.lines().any(|line| parts.iter().all(|it| line.contains(it)));
    assert!(
        has_line(&["Peer 0", "leader", "term 1"]) && has_line(&["0 and 2", "disagree"]),
        "{said}"
    );
    assert!(code == 1 && !said.contains('\x1b'));
}
