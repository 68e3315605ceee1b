//! The least simulator that can drive a child: three peers, and a network that keeps the order.

use std::collections::{BTreeSet, VecDeque};
use std::io::{BufRead, BufReader, Lines, Write};
use std::process::{Child, ChildStdout, Stdio};

use raft_labs::ChildProgram;
use serde_json::{Value, json};

const STEP_US: u64 = 5_000;

pub(crate) struct Run {
    child: Child,
    answers: Lines<BufReader<ChildStdout>>,
    asked: u64,
    now_us: u64,
    steps: u64,
    network: VecDeque<Value>,
    pub hello: Value,
    pub up: BTreeSet<u64>,
    pub events: Vec<Value>,
    pub error: String,
}

impl Run {
    /// Starts all peers and gives them time to elect a leader.
    pub(crate) fn new(program: &ChildProgram, seed: u64) -> Self {
        let mut command = program.command();
        command.env("RAFT_SIM_SEED", seed.to_string()).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let answers = BufReader::new(child.stdout.take().unwrap()).lines();
        let mut run = Self {
            child,
            answers,
            asked: 0,
            now_us: 0,
            steps: 0,
            network: VecDeque::new(),
            hello: Value::Null,
            up: BTreeSet::new(),
            events: Vec::new(),
            error: String::new(),
        };
        run.hello = run.ask(json!({"do": "hello", "protocol": 1, "peers": 3, "seed": seed}));
        for peer in run.hello["peers"].as_array().unwrap().clone() {
            run.start(peer.as_u64().unwrap());
        }
        run.pass_ms(2_000);
        run
    }

    /// Repeats the question until the child has done it.
    pub(crate) fn ask(&mut self, mut question: Value) -> Value {
        self.now_us += 7;
        while self.error.is_empty() {
            self.asked += 1;
            (question["ask"], question["at"]) = (self.asked.into(), self.now_us.into());
            self.child
                .stdin
                .as_ref()
                .unwrap()
                .write_all(format!("{question}\n").as_bytes())
                .unwrap();
            let mut lines = self.answers.by_ref().map(Result::unwrap);
            let line = lines.find(|line| line.starts_with("{\"answer\":")).expect("an answer");
            let answer: Value = serde_json::from_str(&line).unwrap();
            self.take(&answer);
            match answer["stopped_at"].as_u64() {
                Some(stopped_us) => assert!(stopped_us < self.now_us),
                None => return answer,
            }
        }
        Value::Null
    }

    fn take(&mut self, answer: &Value) {
        assert_eq!(answer["answer"], self.asked);
        self.error = answer["error"].as_str().unwrap_or_default().to_owned();
        for event in answer["events"].as_array().into_iter().flatten() {
            if event["do"] == "send" {
                self.network.push_back(event.clone());
            } else if event["do"] == "crash" {
                self.up.remove(&event["peer"].as_u64().unwrap());
            }
            self.events.push(event.clone());
        }
    }

    /// Asks one peer, and completes its writes at once.
    pub(crate) fn tell(&mut self, peer: u64, mut question: Value) {
        question["peer"] = peer.into();
        if self.ask(question)["saving"] == true {
            self.tell(peer, json!({"do": "saved"}));
        }
    }

    pub(crate) fn start(&mut self, peer: u64) {
        self.up.insert(peer);
        self.tell(peer, json!({"do": "start"}));
    }

    pub(crate) fn crash(&mut self, peer: u64) {
        self.tell(peer, json!({"do": "crash"}));
        self.up.remove(&peer);
    }

    pub(crate) fn propose(&mut self, command: &str) {
        self.tell(self.leader(), json!({"do": "propose", "command": command}));
        self.pass_ms(300);
    }

    pub(crate) fn pass_ms(&mut self, ms: u64) {
        for _ in 0..ms * 1_000 / STEP_US {
            (self.now_us, self.steps) = (self.now_us + STEP_US, self.steps + 1);
            match self.hello["tick_us"].as_u64() {
                None => drop(self.ask(json!({"do": "wait"}))),
                Some(tick_us) if (self.steps * STEP_US).is_multiple_of(tick_us) => {
                    for peer in self.up.clone() {
                        self.tell(peer, json!({"do": "tick"}));
                    }
                }
                Some(_) => {}
            }
            for message in std::mem::take(&mut self.network) {
                let to = message["to"].as_u64().unwrap();
                let fate = if self.up.contains(&to) { "deliver" } else { "lose" };
                self.tell(to, json!({"do": fate, "id": message["id"]}));
            }
        }
    }

    /// The latest event that has all fields of the pattern.
    pub(crate) fn find(&self, pattern: &Value) -> Option<&Value> {
        let fields = pattern.as_object().unwrap();
        self.events.iter().rfind(|event| fields.iter().all(|(key, value)| event[key] == *value))
    }

    pub(crate) fn expect(&self, pattern: &Value) -> &Value {
        let crash = self.find(&json!({"do": "crash"}));
        self.find(pattern).unwrap_or_else(|| panic!("no {pattern}: {} {crash:?}", self.error))
    }

    pub(crate) fn leader(&self) -> u64 {
        self.expect(&json!({"role": "leader"}))["peer"].as_u64().unwrap()
    }

    /// Asserts that all running peers have applied the command, at the index where their logs show it.
    pub(crate) fn assert_applied(&self, command: &str) {
        for peer in &self.up {
            let apply = self.expect(&json!({"peer": peer, "do": "apply", "command": command}));
            let log = self.expect(&json!({"peer": peer, "do": "log"}));
            let position = apply["index"].as_u64().unwrap() - log["after"].as_u64().unwrap() - 1;
            assert_eq!(log["entries"][usize::try_from(position).unwrap()][1], command);
        }
    }

    /// A follower misses entries, catches up by a snapshot if there are any, and restarts.
    pub(crate) fn catch_up(&mut self) {
        let leader = self.leader();
        let follower = *self.up.iter().find(|peer| **peer != leader).unwrap();
        self.propose("a=1");
        self.assert_applied("a=1");
        self.crash(follower);
        self.propose("b=2");
        self.propose("c=3");
        let snapshots = self.hello["snapshots"] == true;
        if snapshots {
            self.tell(leader, json!({"do": "compact"}));
        }
        self.start(follower);
        self.pass_ms(300);
        if snapshots {
            let index = &self.expect(&json!({"do": "apply", "command": "c=3"}))["index"];
            self.expect(&json!({"peer": follower, "do": "snapshot", "index": index}));
            self.expect(&json!({"peer": follower, "snapshot": true, "index": index}));
        }
        self.crash(follower);
        self.start(follower);
        self.propose("d=\"四\"");
        self.assert_applied("d=\"四\"");
        assert_eq!((self.up.len(), self.error.as_str()), (3, ""));
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        // This closes stdin first, at which the child must exit.
        self.child.wait().unwrap();
    }
}

/// Asserts that the events of [`Run::catch_up`] depend on the seed and on nothing else.
pub(crate) fn assert_seed_decides(program: &ChildProgram) {
    let events = |seed| {
        let mut run = Run::new(program, seed);
        run.catch_up();
        run.events.clone()
    };
    let first = events(1);
    assert!(first == events(1) && first == events(1), "one seed gives several runs");
    assert!((2..6).any(|seed| events(seed) != first), "the seed changes nothing");
}
