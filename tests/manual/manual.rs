//! Compiles the Rust blocks of the manual, and the paths that its prose names. They are what we
//! promise to programs, so a change that breaks this file needs a step under *Upgrading*.

#![allow(dead_code, reason = "the compiler is the test")]
#![allow(clippy::unwrap_used, reason = "a test may panic")]

use std::fs;
use std::path::Path;

use raft_core::eraftpb::{Entry, HardState, Message};
use raft_core::{
    Config, Error, Event, Malformed, MemStorage, RawNode, ReadOnly, Ready, StartError, StateRole,
    Storage, StorageError, describe, storage_kit,
};
use raft_node::{Command, Node, Options, Start, State, Test};
use raft_sim::Scenario;

type Outcome = Result<(), Box<dyn std::error::Error>>;

/// The other files that compile a block of the manual, because they also run it.
const EXAMPLES: [&str; 4] = [
    "node/examples/bank.rs",
    "tests/driving/recovery.rs",
    "tests/examples/recipes.rs",
    "tests/storage_kit/loading.rs",
];
/// These pages show our own sources.
const FOR_CONTRIBUTORS: [&str; 3] = ["architecture.md", "extending.md", "testing.md"];

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)).unwrap()
}

fn pages() -> Vec<String> {
    let files = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs")).unwrap();
    let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    let names = names.filter(|it| it.ends_with(".md") && !FOR_CONTRIBUTORS.contains(&&**it));
    names.map(|name| read(format!("docs/{name}"))).chain([read("README.md")]).collect()
}

fn without_blanks(code: &str) -> String {
    code.replace("pub(crate) ", "").split_whitespace().collect()
}

#[test]
fn each_rust_block_of_the_manual_is_compiled() {
    let compiled = without_blanks(&(EXAMPLES.map(read).concat() + include_str!("manual.rs")));
    let pages = pages();
    let blocks = pages.iter().flat_map(|page| page.split("```").skip(1).step_by(2));
    let blocks = Vec::from_iter(blocks.filter_map(|block| block.strip_prefix("rust\n")));
    assert!(!blocks.is_empty());
    for block in blocks {
        // A blank line separates parts, such as imports, that a file may have in other places.
        let mut parts = block.split("\n\n");
        assert!(parts.all(|part| compiled.contains(&without_blanks(part))), "{block}");
    }
}

#[test]
fn each_path_in_the_prose_of_the_manual_is_compiled() {
    let is_in_path = |letter: char| letter.is_alphanumeric() || matches!(letter, '_' | ':');
    let compiled = Vec::from_iter(include_str!("manual.rs").split(|it| !is_in_path(it)));
    let pages = pages();
    let prose = pages.iter().flat_map(|page| page.split("```").step_by(2));
    let quoted = prose.flat_map(|text| text.split('`').skip(1).step_by(2));
    let paths = quoted.filter_map(|code| code.split(|it| !is_in_path(it)).next());
    let mut paths = Vec::from_iter(paths.filter(|path| path.contains("::")));
    assert!(!paths.is_empty());
    paths.retain(|path| !compiled.contains(path));
    assert_eq!(paths, [""; 0], "name these in tests/manual/manual.rs");
}

macro_rules! fields {
    ($($owner:ident::$field:ident),+) => { $(let _ = |it: $owner| it.$field;)+ };
}

macro_rules! variants {
    ($($owner:ident::$variant:ident),+) => { $(let _ = |it: $owner| matches!(it, $owner::$variant { .. });)+ };
}

fn paths_of_the_core<F: raft_core::storage_kit::Fixture>(mut fixture: F, storage: &MemStorage) {
    type RawNode = raft_core::RawNode<MemStorage>;
    let _ = (RawNode::first_start, RawNode::restart, RawNode::join, RawNode::set_start_id);
    let _ = (RawNode::step, RawNode::status, RawNode::store_mut);
    let _ = (RawNode::awaited_snapshots, Config::new, Config::tinykv);
    let _ = (MemStorage::compact, MemStorage::snapshot);
    let _ = MemStorage::create_snapshot(&mut storage.clone(), 1, None, "");
    let _ =
        (Storage::members_index(storage), Storage::term(storage, 1), Storage::snapshot(storage));
    let _ = Storage::entries(storage, 1, 2, 0);
    let _ = <Message as raft_core::prost::Message>::encode_to_vec;
    let _ = storage_kit::check(&mut fixture, 0);
    fields!(Config::applied, Config::async_persist, Config::share_commit);
    fields!(Message::to, Ready::soft_state);
    variants!(Error::Malformed, Error::ProposalDropped, Malformed::WrongReceiver);
    variants!(ReadOnly::LeaseBased, StartError::Compacted, StorageError::Io);
}

fn paths_of_the_node() {
    let _ = (Options::from_args, |start| Options::new("data", start));
    let _ = Test::new(|_| Pay::default()).upgraded_from(|_| Pay::default());
    fields!(Options::command_timeout);
    variants!(Start::New, Start::Existing, Start::Fixed, Start::Join);
    type Node = raft_node::Node<Pay>;
    let _ = Node::create;
    // The manual calls this `Command::VERSION`, which Rust can only name with a type.
    let _ = <Pay as Command>::VERSION;
}

fn paths_of_the_simulator() {
    let _ = raft_sim::judge::judge_with_named_bug(&Scenario::new(0));
}

#[rustfmt::skip]
#[expect(clippy::needless_pass_by_value, reason = "as in the manual")]
fn tracing(config: Config, storage: MemStorage) -> Outcome {
    let mut peer = RawNode::restart_with_tracer(&config, storage, Vec::<Event>::new())?;
    // After each `Ready`:
    for (level, line) in peer.tracer_mut().drain(..).filter_map(|it| describe::log_line(config.id, &it)) {
        eprintln!("{level} {line}");
    }
    Ok(())
}

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Pay {
    from: u32,
    to: u32,
    sum: u64,
}

impl Command for Pay {
    type Reply = u64;

    fn apply(self, state: &mut State<'_>) -> Result<u64, String> {
        Ok(balance(state, self.from))
    }
}

fn balance(_: &State<'_>, account: u32) -> u64 {
    account.into()
}

#[rustfmt::skip]
async fn job_of_the_leader(node: Node<Pay>) -> Outcome {
    let mut status = node.status().await?;
    loop {
        if status.leader == Some(status.id) {
            println!("{:?}", node.write_as_leader(status.term, Pay { from: 0, to: 1, sum: 1 }).await);
        }
        status = node.leader_changed(&status).await?;
    }
}

#[rustfmt::skip]
fn rule_for_replies(test: Test<Pay>) -> Test<Pay> {
    test.each_reply("no overdraft", |before, pay, reply| reply.is_ok() == (balance(before, pay.from) >= pay.sum))
}

/// Has the names of raft-rs, which does not build on every system. `tests/interop` records the real one.
mod raft_rs {
    use super::{Entry, HardState, Message, Outcome, StateRole};

    pub(super) struct RawNode {
        pub(super) raft: Raft,
    }

    impl RawNode {
        pub(super) fn step(&mut self, _: Message) -> Outcome {
            Ok(())
        }
    }

    pub(super) struct Raft {
        pub(super) id: u64,
        pub(super) state: StateRole,
    }

    impl Raft {
        pub(super) fn hard_state(&self) -> HardState {
            HardState::default()
        }
    }

    pub(super) trait Ready {
        fn entries(&self) -> &[Entry];
        fn committed_entries(&self) -> &[Entry];
        fn messages(&self) -> &[Message];
        fn persisted_messages(&self) -> &[Message];
    }
}

#[rustfmt::skip]
fn recording(node: &mut raft_rs::RawNode, ready: &impl raft_rs::Ready, message: Message) -> Outcome {
    use raft_recorder::{Recorder, entries, message, state};

    let recorder = Recorder::create("election.jsonl", "first election")?;

    // When a message arrives:
    recorder.receive(message!(message));
    node.step(message)?;

    // For each Ready of raft-rs:
    recorder
        .change(node.raft.id)
        .append(entries!(ready.entries()))
        .state(state!(node.raft.hard_state(), node.raft.state))
        .apply(entries!(ready.committed_entries()))
        .send(ready.messages().iter().chain(ready.persisted_messages()).map(|sent| message!(sent)));

    recorder.finish()?;
    Ok(())
}
