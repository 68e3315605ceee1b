//! Makes a recording of the lines that the peers and the tester have written.
//!
//! The tester may be another process than the peers. So the leftovers of killed peers are dropped
//! here, and its single `connect`s and `disconnect`s become partitions here.
//!
//! The recording ends at the first lost line, because later lines alone would seem to break rules.
//! A note then gives the cause. The header counts the lines, so that a later loss shows, too.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;
use std::{fs, io};

use serde::Deserialize;
use serde_json::{Value, json};

use super::regions::{self, Region};

/// Both recorders print this when a write fails. The file's size and the error follow.
const LOSS_REPORT: &[u8] = b"recorder.go: lines are lost after byte ";
/// Every event begins like this. Within a text, the quotes would be escaped.
const EVENT_START: &str = r#"{"at":"#;
/// The line of a Ready has this. It is no event.
const READY: &str = r#""do":"ready""#;

/// Lines that could not be written.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Loss {
    /// The length of the file's start that lacks nothing.
    pub(super) whole_bytes: usize,
    pub(super) cause: String,
}

impl Loss {
    pub(super) fn reported_in(printed_line: &[u8]) -> Option<Self> {
        let report = String::from_utf8_lossy(printed_line.strip_prefix(LOSS_REPORT)?);
        // Go's error begins with the path of our temporary file, which helps nobody.
        let (size, cause) = (report.split_once(": ")?.0, report.rsplit_once(": ")?.1);
        Some(Self { whole_bytes: size.parse().ok()?, cause: cause.trim().to_owned() })
    }
}

#[derive(Default, Deserialize)]
struct Header {
    #[serde(default)]
    peers: Vec<u64>,
    made_by: String,
    #[serde(default)]
    steps: bool,
    #[serde(default)]
    members_change: bool,
}

#[derive(Deserialize)]
struct Line<'a> {
    at: u64,
    peer: Option<u64>,
    #[serde(rename = "do")]
    action: &'a str,
    id: Option<u64>,
    kind: Option<&'a str>,
}

#[derive(Default)]
struct Cluster {
    /// The time of each kept line, and its text after the field `at`.
    lines: Vec<(u64, String)>,
    latest_us: u64,
    peers: Vec<u64>,
    down: BTreeSet<u64>,
    started: BTreeSet<u64>,
    disconnected: BTreeSet<u64>,
    /// The peers that the latest `partition` or `heal` has left alone.
    shown_alone: BTreeSet<u64>,
    network_changed_us: u64,
    dropped_messages: BTreeSet<u64>,
    is_over: bool,
}

/// As [`finish`], for the file that the recorders have written. Each region of TinyKV gets a
/// recording.
pub(super) fn finish_file(
    path: &Path,
    loss: Option<Loss>,
    test: &str,
    failure: Option<&str>,
) -> io::Result<Vec<String>> {
    let raw = if path.exists() { fs::read(path)? } else { Vec::new() };
    // That is the sign of a loss in a daemon whose prints do not reach us.
    let is_marked = fs::metadata(path).is_ok_and(|file| file.permissions().readonly());
    let loss = loss.or(is_marked.then(|| Loss { whole_bytes: 0, cause: "write error".into() }));
    let whole = loss.as_ref().and_then(|it| raw.get(..it.whole_bytes)).unwrap_or(&raw);
    let regions = regions::split(&String::from_utf8_lossy(whole), failure.is_some());
    if regions.is_empty() {
        return Ok(Vec::from_iter(finish(&raw, loss.as_ref(), test, failure)));
    }
    let loss = loss.map(|loss| Loss { whole_bytes: usize::MAX, ..loss });
    let finish_region = |Region { raw, header }| {
        let recording = finish(raw.as_bytes(), loss.as_ref(), test, failure)?;
        Some(recording.replacen('\n', &format!("\n{header}\n"), 1))
    };
    Ok(regions.into_iter().filter_map(finish_region).collect())
}

/// Returns the recording, in the order of time from 0 and with its `end`. None if no Raft has run.
fn finish(raw: &[u8], loss: Option<&Loss>, test: &str, failure: Option<&str>) -> Option<String> {
    let raw = String::from_utf8_lossy(loss.and_then(|it| raw.get(..it.whole_bytes)).unwrap_or(raw));
    let (header, events) = raw.split_once('\n').unwrap_or_default();
    let header = serde_json::from_str::<Header>(header).ok();
    let has_header = header.is_some();
    let Header { peers, made_by, steps, members_change } = header.unwrap_or_default();
    let mut cluster = Cluster { peers, ..Cluster::default() };
    let is_readable = raw.is_empty() || has_header && cluster.add_all(events, failure);
    cluster.show_network();
    let damage = (!is_readable).then_some("the file is corrupt");
    if let Some(cause) = loss.map(|loss| &*loss.cause).or(damage) {
        let text = json!(format!(
            "Recorder: failed to write the complete recording ({cause}). Check that the temporary \
             folder has enough disk space, or set TMPDIR to another folder."
        ));
        let note = format!(r#""do":"note","kind":"lines_lost","text":{text}}}"#);
        cluster.lines.push((cluster.latest_us, note));
    }
    cluster.lines.sort_by_key(|(at_us, _)| *at_us);
    let (start_us, end_us) = (cluster.lines.first()?.0, cluster.latest_us);
    let result =
        failure.map_or("true".to_owned(), |text| format!(r#"false,"text":{}"#, json!(text)));
    cluster.lines.push((end_us, format!(r#""do":"end","passed":{result}}}"#)));

    let [peers, made_by, test]: [Value; 3] = [cluster.peers.into(), made_by.into(), test.into()];
    let has_members = cluster.lines.iter().any(|(_, rest)| rest.contains(r#""do":"members""#));
    let members = if members_change || has_members { r#","members_change":true"# } else { "" };
    let fields = format!(r#""peers":{peers},"made_by":{made_by},"test":{test},"steps":{steps}"#);
    let events = cluster.lines.iter().filter(|(_, rest)| !rest.contains(READY)).count();
    let mut recording = format!(r#"{{"recording":1,{fields}{members},"events":{events}}}"#);
    for (at_us, rest) in cluster.lines {
        write!(recording, "\n{{\"at\":{},{rest}", at_us - start_us).ok()?;
    }
    Some(recording + "\n")
}

impl Cluster {
    /// Returns false if it stops at a damaged line.
    fn add_all(&mut self, events: &str, failure: Option<&str>) -> bool {
        // A recorder sees that a peer panics, but only Go's output has the reason.
        let panic = failure.and_then(|text| text.lines().find(|line| line.starts_with("panic: ")));
        let panic = format!(":{}", json!(panic.unwrap_or("panic")));
        // The test may end during a write, and two daemons that start at once both write a header.
        let whole = events.rsplit_once('\n').unwrap_or_default().0;
        for mut text in whole.lines().filter(|text| !text.starts_with(r#"{"recording":"#)) {
            // A daemon that is killed may leave half a line, which the next writer continues.
            if self.is_over || !self.down.is_empty() {
                text = &text[text.rfind(EVENT_START).unwrap_or(0)..];
            }
            let line = serde_json::from_str::<Line<'_>>(text);
            let (Ok(line), Some((_, rest))) = (line, text.split_once(',')) else { return false };
            match line.action {
                "crash" | "note" => self.add(&line, &rest.replace(r#":"panic""#, &panic)),
                _ => self.add(&line, rest),
            }
            if line.kind == Some("lines_lost") {
                break;
            }
        }
        true
    }

    /// Lines come in the order of writing. Only a change that was written before the crash is
    /// certain to be on the disk that the tester takes.
    fn add(&mut self, line: &Line<'_>, rest: &str) {
        if self.is_over && line.action != "start" && line.kind != Some("lines_lost") {
            return;
        }
        if line.action != "ready" {
            self.latest_us = self.latest_us.max(line.at);
        }
        match (line.action, line.peer) {
            ("cleanup", _) => self.is_over = true,
            ("connect" | "disconnect", Some(peer)) => {
                self.network_changed_us = self.latest_us;
                self.disconnected.remove(&peer);
                self.disconnected.extend((line.action == "disconnect").then_some(peer));
            }
            ("crash", Some(peer)) => {
                if self.started.contains(&peer) && self.down.insert(peer) {
                    self.lines.push((self.latest_us, rest.to_owned()));
                }
            }
            ("start", Some(peer)) => {
                self.start(peer, line.at);
                self.lines.push((line.at, rest.to_owned()));
            }
            // The id of a request is not that of a message.
            ("request" | "answer", _) => self.lines.push((line.at, rest.to_owned())),
            // Its own time may be that of an event in another region.
            ("ready", _) => self.lines.push((self.latest_us, rest.to_owned())),
            (action, Some(peer)) if self.down.contains(&peer) => {
                self.dropped_messages.extend(line.id.filter(|_| action == "send"));
            }
            _ if line.id.is_some_and(|id| self.dropped_messages.contains(&id)) => {}
            (action, _) => {
                // The tester changes the network peer by peer. Only the state that a message meets matters.
                if ["send", "receive"].contains(&action) {
                    self.show_network();
                }
                self.lines.push((line.at, rest.to_owned()));
            }
        }
    }

    fn start(&mut self, peer: u64, at_us: u64) {
        if self.is_over {
            self.lines.push((at_us, r#""do":"case"}"#.to_owned()));
            self.is_over = false;
            self.down = std::mem::take(&mut self.started);
            self.shown_alone.clear();
        }
        self.started.insert(peer);
        self.down.remove(&peer);
        self.network_changed_us = self.latest_us;
    }

    /// A peer that is down is disconnected, too, but needs no partition.
    fn show_network(&mut self) {
        let alone = &(&self.disconnected & &self.started) - &self.down;
        if alone == &self.shown_alone - &self.down {
            return;
        }
        let others: Vec<_> = self.peers.iter().filter(|peer| !alone.contains(peer)).collect();
        let rest = match alone.len() {
            0 => r#""do":"heal"}"#.to_owned(),
            _ => format!(r#""do":"partition","groups":{}}}"#, json!([others])),
        };
        self.lines.push((self.network_changed_us, rest));
        self.shown_alone = alone;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Finishes lines of the form "at peer action id" after three starts at 100 µs.
    fn finished(script: &str) -> String {
        let mut raw = r#"{"recording":1,"peers":[0,1,2],"made_by":"x"}"#.to_owned();
        for line in format!("100 0 start, 100 1 start, 100 2 start, {script}").split(", ") {
            let words: Vec<_> = line.split(' ').chain(["null"]).collect();
            let [at, peer, action, id, ..] = words[..] else { panic!("{line}") };
            raw += &format!("\n{{\"at\":{at},\"peer\":{peer},\"do\":\"{action}\",\"id\":{id}}}");
        }
        let recording = finish((raw + "\n{\"at\":9,\"pe").as_bytes(), None, "Test", None).unwrap();
        let short = |text| {
            let line: Value = serde_json::from_str(text).unwrap();
            let groups = line.get("groups").map(Value::to_string).unwrap_or_default();
            format!("{} {}{groups}", line["at"], line["do"].as_str().unwrap())
        };
        recording.lines().skip(4).map(short).collect::<Vec<_>>().join(", ")
    }

    const RAW: &str = r#"{"recording":1,"peers":[0,1],"made_by":"x"}
{"at":1,"peer":0,"do":"start"}
{"at":2,"peer":1,"do":"start"}
{"at":3,"peer":0,"do":"crash"}
{"at":4,"peer":0,"do":"sta{"at":5,"peer":1,"do":"timeout"}
"#;

    #[test]
    fn a_loss_at_any_byte_ends_the_recording_there_with_its_cause() {
        for whole_bytes in 0..RAW.len() {
            let loss = Loss { whole_bytes, cause: "no space".into() };
            let text = finish(RAW.as_bytes(), Some(&loss), "Test", None).unwrap();
            assert!(text.contains("lines_lost") && text.contains("(no space)"), "{text}");
            assert!(!text.contains("timeout"), "{text}");
            assert!(text.contains(&format!(r#""events":{}}}"#, text.lines().count() - 1)));
        }
    }

    #[test]
    fn only_a_killed_peer_may_leave_half_a_line() {
        let finished = |raw: &str| finish(raw.as_bytes(), None, "Test", None);
        assert!(finished(RAW).is_some_and(|it| it.contains("timeout") && !it.contains("lost")));
        for raw in [&RAW.replace("crash", "state"), &RAW[9..]] {
            assert!(finished(raw).is_some_and(|it| it.contains("lost") && !it.contains("timeout")));
        }
        assert_eq!(finished(""), None);
    }

    #[test]
    fn a_killed_peer_is_silent_until_it_starts() {
        let script = "101 0 disconnect, 103 0 crash, 102 0 state, 104 0 send 7, 105 1 receive 7, \
                      106 0 crash, 107 0 start, 108 0 connect, 109 0 send 9";
        assert_eq!(finished(script), "3 crash, 7 start, 9 send, 9 end");
    }

    #[test]
    fn changes_of_the_network_between_two_messages_are_one_partition() {
        let script = "101 0 disconnect, 102 1 disconnect, 104 0 send 1, 103 0 state, \
                      105 0 connect, 106 1 connect";
        assert_eq!(finished(script), "2 partition[[2]], 3 state, 4 send, 6 heal, 6 end");
    }

    #[test]
    fn the_cleanup_is_not_recorded_and_a_later_cluster_is_a_new_case() {
        let script = "101 0 cleanup, 102 0 crash, 103 0 start, 104 1 state";
        assert_eq!(finished(script), "3 case, 3 start, 4 end");
    }
}
