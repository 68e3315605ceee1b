//! Writes the lines of a recording.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Write as _};

use raft_core::StateRole;
use raft_model::scenario::Moment;

use super::assertion::Assertion;
use super::note::NoteKind;
use super::ready::{Culprit, PhaseWork, RecordedDisk, RecordedPhase, RecordedReady};
use super::{Action, ClientAction, Entry, Event, Header, Message, Recording, State, VERSION, Vote};

/// The fields of a line after its first one.
struct Fields(String);

impl Default for Fields {
    /// Has room for a usual line.
    fn default() -> Self {
        Self(String::with_capacity(128))
    }
}

impl Fields {
    fn json(mut self, name: &str, value: &dyn Display) -> Self {
        // Writing to a string cannot fail.
        let _ = write!(self.0, ",\"{name}\":{value}");
        self
    }

    fn known(self, name: &str, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => self.json(name, &value),
            None => self,
        }
    }

    fn text(self, name: &str, text: Option<&str>) -> Self {
        self.known(name, text.map(quoted))
    }

    fn flag(self, name: &str, is_set: bool) -> Self {
        self.known(name, is_set.then_some(true))
    }

    fn state(self, state: &State) -> Self {
        let role = state.role.map(|role| match role {
            StateRole::Follower => "follower",
            StateRole::PreCandidate => "pre_candidate",
            StateRole::Candidate => "candidate",
            StateRole::Leader => "leader",
        });
        let vote = state.vote.map(|vote| match vote {
            Vote::Nobody => "-1".into(),
            Vote::For(peer) => peer.to_string(),
        });
        self.known("term", state.term)
            .text("role", role)
            .known("vote", vote)
            .known("commit", state.commit)
    }

    fn message(self, message: &Message) -> Self {
        self.json("to", &message.to)
            .text("type", Some(message.kind.name()))
            .known("answers", message.answers)
            .known("term", message.term)
            .known("index", message.index)
            .known("log_term", message.log_term)
            .known("entries", message.entries)
            .known("commit", message.commit)
            .known("reject", message.reject)
            .flag("by_test", message.by_test)
    }
}

fn quoted(text: &str) -> String {
    // This cannot fail: every string is valid JSON.
    serde_json::to_string(text).unwrap_or_default()
}

fn list<T>(items: &[T], write: fn(&T) -> String) -> String {
    format!("[{}]", items.iter().map(write).collect::<Vec<_>>().join(","))
}

fn entry(Entry { term, command, stated_index }: &Entry) -> String {
    match (command.as_deref().map(quoted), stated_index) {
        (command, Some(index)) => {
            let command = command.as_deref().unwrap_or("null");
            format!(r#"[{term},{command},{{"stated_index":{index}}}]"#)
        }
        (Some(command), None) => format!("[{term},{command}]"),
        (None, None) => format!("[{term}]"),
    }
}

fn fields(action: &Action) -> Fields {
    let line = |name| Fields::default().known("peer", action.peer()).text("do", Some(name));
    match action {
        Action::Start { .. } => line("start"),
        Action::Crash { error, .. } => line("crash").text("error", error.as_deref()),
        Action::State { state, .. } => line("state").state(state),
        Action::Log { after, entries, .. } => {
            line("log").json("after", after).json("entries", &list(entries, entry))
        }
        Action::Snapshot { index, term, .. } => {
            line("snapshot").json("index", index).known("term", *term)
        }
        Action::Apply { index, command, snapshot, .. } => line("apply")
            .json("index", index)
            .text("command", command.as_deref())
            .flag("snapshot", *snapshot),
        Action::Propose { command, .. } => line("propose").text("command", Some(command)),
        Action::Timeout { .. } => line("timeout"),
        Action::Send { id, message, .. } => line("send").json("id", id).message(message),
        Action::Receive { id, .. } => line("receive").json("id", id),
        Action::Lost { id } => line("lost").json("id", id),
        Action::Reply { id, term, reject } => {
            line("reply").json("id", id).known("term", *term).known("reject", *reject)
        }
        Action::Partition { groups } => {
            line("partition").json("groups", &list(groups, |group| list(group, u64::to_string)))
        }
        Action::Heal => line("heal"),
        Action::Note(note) => line("note").text("text", Some(&note.text)),
        Action::Case => line("case"),
        Action::Expect { since_us, peers, command } => line("expect")
            .json("since", since_us)
            .json("peers", &list(peers, u64::to_string))
            .text("command", command.as_deref()),
        Action::End { passed, text } => line("end").json("passed", passed).text("text", Some(text)),
        Action::Members { voters, .. } => {
            line("members").json("voters", &list(voters, u64::to_string))
        }
        Action::SnapshotBytes { index, holds, place, .. } => line("snapshot_bytes")
            .json("index", index)
            .json("holds", holds)
            .text("in", Some(place.into())),
        Action::Blocked { how, .. } => line("blocked").text("how", Some(how.into())),
        Action::Client(action) => client_fields(action),
    }
}

fn client_fields(action: &ClientAction) -> Fields {
    let line = |name, id: &u64| Fields::default().text("do", Some(name)).json("id", id);
    match action {
        ClientAction::Request(request) => line("request", &request.id)
            .json("client", &request.client)
            .text("op", Some(request.op.into()))
            .text("key", Some(&request.key))
            .text("value", Some(&*request.value).filter(|text| !text.is_empty()))
            .known("version", request.version),
        ClientAction::Call { id, request, to } => {
            line("call", id).json("request", request).json("to", to)
        }
        ClientAction::Result { id, peer, text } => {
            line("result", id).json("peer", peer).text("text", Some(text))
        }
        ClientAction::CallFailed { id } => line("call_failed", id),
        ClientAction::Answer(answer) => line("answer", &answer.id)
            .text("outcome", Some(answer.outcome.into()))
            .text("value", Some(&*answer.value).filter(|text| !text.is_empty()))
            .known("version", answer.version),
    }
}

fn disk(
    RecordedDisk { term, vote, commit, last_index, applied, truncated }: RecordedDisk,
) -> String {
    list(&[term, vote, commit, last_index, applied, truncated], u64::to_string)
}

fn phase(phase: &RecordedPhase) -> String {
    let fields = Fields::default();
    let fields = match &phase.work {
        PhaseWork::Persist { entries, snapshot, has_hard_state } => fields
            .known("entries", entries.map(|ends| list(&ends, u64::to_string)))
            .known("snapshot", *snapshot)
            .flag("hard_state", *has_hard_state),
        PhaseWork::Send { messages } => fields.json(
            "messages",
            &list(messages, |(kind, to)| format!("[{},{to}]", quoted(kind.name()))),
        ),
        PhaseWork::Answer { index, error } => {
            fields.known("index", *index).text("error", error.as_deref())
        }
        PhaseWork::Apply | PhaseWork::Advance => fields,
    };
    let fields = fields.known("disk", phase.disk.map(disk)).text("source", phase.source.as_deref());
    format!(r#"{{"is":"{}"{}}}"#, phase.work.word(), fields.0)
}

fn ready_line(ready: &RecordedReady) -> String {
    let fields = Fields::default()
        .json("peer", &ready.peer)
        .text("do", Some("ready"))
        .json("recording", &VERSION)
        .json("counted", &false)
        .json("number", &ready.number)
        .json("inputs", &ready.inputs)
        .flag("outside", ready.is_outside)
        .flag("sparse", ready.is_sparse)
        .known("disk", ready.disk.map(disk))
        .json("phases", &list(&ready.phases, phase));
    format!(r#"{{"at":{}{}}}"#, ready.at_us, fields.0)
}

fn places(source: &[Box<str>]) -> String {
    list(source, |place| quoted(place))
}

fn assertion(note: &Assertion) -> String {
    let facts = list(&note.facts, |fact| {
        let fields = Fields::default()
            .text("text", Some(&fact.text))
            .flag("asserted", fact.is_asserted)
            .json("source", &places(&fact.places));
        format!(r#"{{"is":"{}"{}}}"#, fact.kind.word(), fields.0)
    });
    format!(r#"{{"peer":{},"facts":{facts}}}"#, note.peer)
}

fn about(culprit: &Culprit) -> String {
    let (ready, phase) = culprit.phase.unzip();
    let fields = Fields::default().known("ready", ready).known("phase", phase);
    format!(r#"{{"peer":{}{}}}"#, culprit.peer, fields.0)
}

impl Event {
    /// The line without the fields that only explain it, and that a recorder may learn to add.
    pub fn bare_line(&self) -> String {
        format!("{{\"at\":{}{}}}", self.at_us, fields(&self.action).0)
    }
}

/// One line, without a line break.
impl Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let fields = match (&self.action, fields(&self.action)) {
            (Action::Note(note), fields) => fields
                .text("kind", note.kind.map(NoteKind::word))
                .known("about", note.culprit.as_ref().map(about))
                .known("assertion", note.assertion.as_ref().map(assertion)),
            (Action::Blocked { own_lock, .. }, fields) => fields.flag("own_lock", *own_lock),
            (_, fields) => fields,
        };
        let fields = fields.known("source", self.source.as_deref().map(places));
        write!(f, "{{\"at\":{}{}}}", self.at_us, fields.0)
    }
}

/// One line, without a line break.
impl Display for Header {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.line(None))
    }
}

impl Header {
    fn line(&self, events: Option<usize>) -> String {
        let moment =
            self.open_at.map(|at| format!(r#"{{"events":{},"at_us":{}}}"#, at.events, at.at_us));
        let quote =
            |(place, text): (&String, &String)| format!("{}:{}", quoted(place), quoted(text));
        let object = |texts: &BTreeMap<String, String>| {
            let members = texts.iter().map(quote).collect::<Vec<_>>().join(",");
            (!members.is_empty()).then(|| format!("{{{members}}}"))
        };
        let rules = Vec::from_iter(&self.raftstore_rules);
        let fields = Fields::default()
            .json("peers", &list(&self.peers, u64::to_string))
            .text("made_by", Some(&*self.made_by).filter(|text| !text.is_empty()))
            .text("test", Some(&*self.test).filter(|text| !text.is_empty()))
            .flag("steps", self.steps)
            .flag("members_change", self.members_change)
            .flag("incomplete", self.incomplete)
            .known("open_at", moment)
            .known("events", events)
            .text("package", Some(&*self.package).filter(|text| !text.is_empty()))
            .flag("hidden_faults", self.hidden_faults)
            .known("stage", self.stage)
            .flag("tasks", self.tasks)
            .flag("steady", self.steady)
            .flag("elections_only", self.elections_only)
            .text("set_aside", self.set_aside.as_deref())
            .text("cause", self.cause.as_deref())
            .known("finding", self.finding)
            .known("region", self.region)
            .known("raftstore_rules", self.region.map(|_| list(&rules, |it| quoted(it.word()))))
            .flag("fails_elsewhere", self.fails_elsewhere)
            .known("understood", self.understood.map(|counts| list(&counts, u64::to_string)))
            .known("doubts", object(&self.doubts))
            .known("quotes", object(&self.quotes));
        format!("{{\"recording\":{VERSION}{}}}", fields.0)
    }
}

/// Writes the whole file. Reading the file gives the same recording, with the same moments.
impl Display for Recording {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.header.line(Some(self.events.len())))?;
        self.events.iter().try_for_each(|event| writeln!(f, "{event}"))?;
        self.readys.iter().try_for_each(|ready| writeln!(f, "{}", ready_line(ready)))
    }
}

impl Recording {
    /// The first line of the recording's file, with the moment that the page shows first.
    pub fn first_line_opening_at(&self, moment: Moment) -> String {
        Header { open_at: Some(moment), ..self.header.clone() }.line(Some(self.events.len()))
    }
}
