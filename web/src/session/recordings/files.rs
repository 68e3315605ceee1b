//! Reads recordings, etcd's traces, plain logs and their patterns from files.

use std::collections::BTreeMap;
use std::rc::Rc;

use raft_sim::recording::Recording;
use raft_sim::recording::import::{self, Patterns};
use raft_sim::{Moment, SharedRun, text};
use web_sys::{Blob, File};

use super::notice::{RecordingNotice, Refusal};
use super::{EXAMPLE, Session};
use crate::platform::files::{self, ReadError};
use crate::platform::wait;
use crate::session::unix_time_ms;
use crate::storage::StoredRecording;

/// The maximum file size. It is enough for about two million events.
const BYTES_MAX: usize = 200 << 20;
/// Before the page reads a file with more bytes than this, it shows a notice. It then waits
/// `DRAW_MS`, so that the browser can draw the notice.
const LONG_BYTES: f64 = 2e6;
const DRAW_MS: i32 = 50;
/// The file of the example recording, beside `index.html`.
const EXAMPLE_FILE: &str = "example-recording.jsonl";
/// The key of the patterns in localStorage.
const PATTERNS: &str = "raft-playground-patterns";

/// A log that is not a recording, and the patterns that the user writes for it.
#[derive(Clone, Debug, Default)]
pub(crate) struct PlainLog {
    pub(crate) name: String,
    pub(crate) text: Rc<str>,
    /// None until the user has written or loaded patterns.
    pub(crate) patterns: Option<String>,
}

/// The name and the text of a file.
type TextFile = (String, String);

impl Session {
    pub(crate) fn plain_log(&self) -> PlainLog {
        let mut log = self.recordings.log.borrow_mut();
        if log.patterns.is_none() {
            log.patterns = local_storage().and_then(|storage| storage.get_item(PATTERNS).ok()?);
        }
        log.clone()
    }

    pub(crate) fn set_patterns(&self, patterns: String) {
        if let Some(storage) = local_storage() {
            // If saving fails, the patterns stay until the tab closes. The user can still save them
            // as a file.
            let _ = storage.set_item(PATTERNS, &patterns);
        }
        self.recordings.log.borrow_mut().patterns = Some(patterns);
        self.mark_changed();
    }

    /// Replaces the patterns by `text`. Keeps the earlier patterns as comments, because the user
    /// may have no other copy.
    fn load_patterns(&self, mut text: String) {
        for old in self.plain_log().patterns.unwrap_or_default().lines() {
            let old = old.trim_start_matches("# ");
            if !text.contains(old) {
                text += &format!("\n# {old}");
            }
        }
        self.set_patterns(text);
    }

    pub(super) async fn open_files(&self, files: &[File]) {
        let (mut recordings, mut logs) = (Vec::new(), Vec::new());
        for file in files {
            match self.read_text(file).await {
                Ok(text) if import::is_recording(&text) => recordings.push((file.name(), text)),
                Ok(text) if Patterns::is_file(&text) => {
                    self.load_patterns(text);
                    self.show_tool("patterns");
                }
                Ok(text) if let Ok(shared) = SharedRun::from_file(text.as_bytes()) => {
                    // The Share dialog saved this file, so open it as a run. Ignore the result,
                    // because `from_file` has already checked the scenario.
                    let _ = self.open_shared(&shared);
                }
                Ok(text) => logs.push((file.name(), text)),
                Err(why) => self.tell(RecordingNotice::Refused(file.name(), why)),
            }
        }
        if let Some((name, text)) = joined(&logs) {
            let patterns = self.plain_log().patterns;
            self.recordings.log.replace(PlainLog { name, text: text.into(), patterns });
            self.show_tool("patterns");
        }
        let texts: Vec<&str> = recordings.iter().map(|(_, text)| text.as_str()).collect();
        if import::are_parts(&texts) {
            recordings = joined(&recordings).into_iter().collect();
        }
        self.add_recordings(recordings).await;
    }

    pub(super) async fn open_log(&self) {
        let PlainLog { name, text, patterns } = self.plain_log();
        let lines = Patterns::read(&patterns.unwrap_or_default()).translate(&text);
        self.add_recordings(vec![(name, lines)]).await;
    }

    /// Stores all recordings. Shows the first failed recording, or else the first recording.
    async fn add_recordings(&self, files: Vec<TextFile>) {
        let (added_ms, are_several) = (unix_time_ms(), files.len() > 1);
        let mut first: Option<(StoredRecording, Recording)> = None;
        for (name, text) in files {
            match parse(&name, &text, added_ms) {
                Ok((stored, recording)) => {
                    self.keep_recording(&stored).await;
                    if first.as_ref().is_none_or(|(first, _)| stored.failed && !first.failed) {
                        first = Some((stored, recording));
                    }
                }
                Err(why) => self.tell(RecordingNotice::Refused(name, why)),
            }
        }
        if let Some((stored, recording)) = first {
            if are_several {
                self.show_tool("recordings");
            }
            self.show_recording(stored, recording, None);
        }
    }

    pub(super) async fn open_recording(&self, id: &str, moment: Option<Moment>) {
        let (name, blob) = if id == EXAMPLE {
            let Some(blob) = files::fetch(EXAMPLE_FILE).await else {
                return self.tell(RecordingNotice::NotLoaded(EXAMPLE_FILE));
            };
            (EXAMPLE_FILE.into(), blob)
        } else {
            self.load_recordings().await;
            let Some(stored) = self.recordings.find(id) else {
                return self.tell(RecordingNotice::Missing);
            };
            (stored.name, stored.text)
        };
        match self.read_text(&blob).await.and_then(|text| parse(&name, &text, 0)) {
            Ok((stored, recording)) => {
                if id == EXAMPLE && moment.is_none() {
                    self.show_tool("example");
                }
                self.show_recording(StoredRecording { id: id.into(), ..stored }, recording, moment);
            }
            Err(why) => self.tell(RecordingNotice::Refused(name, why)),
        }
    }

    /// Fetches the recorder's source file, and saves it on the user's computer. A plain link with
    /// `download` may bypass the service worker, and would then fail offline.
    pub(super) async fn save_recorder(&self, path: &'static str) {
        match files::fetch(path).await {
            Some(blob) => drop(files::save_part("recorder.go", "application/octet-stream", &blob)),
            None => self.tell(RecordingNotice::NotLoaded(path)),
        }
    }

    async fn read_text(&self, blob: &Blob) -> Result<String, Refusal> {
        if blob.size() > LONG_BYTES {
            self.tell(RecordingNotice::Reading);
            wait::sleep(DRAW_MS).await;
        }
        let bytes = files::read(blob, BYTES_MAX).await;
        // The notice stays on the screen while the caller parses the text, because parsing blocks
        // drawing.
        self.remove_recording_notices(|notice| *notice == RecordingNotice::Reading);
        let text = text::decode_damaged(&bytes.map_err(Refusal::Unread)?).map_err(Refusal::Text)?;
        if text.trim().is_empty() { Err(Refusal::Empty) } else { Ok(text) }
    }

    /// Asks the page to open the tool that has this name in URLs.
    fn show_tool(&self, code: &str) {
        let mut view = BTreeMap::new();
        view.insert("tab".into(), code.into());
        self.view.replace(Some(view));
    }
}

fn parse(name: &str, text: &str, added_ms: u64) -> Result<(StoredRecording, Recording), Refusal> {
    let recording = import::read(text).map_err(Refusal::Recording)?;
    let test = &recording.header().test;
    let stored = StoredRecording {
        id: StoredRecording::id_of(text),
        name: if test.is_empty() { name.into() } else { test.clone() },
        added_ms,
        failed: !recording.violations().is_empty()
            || matches!(recording.test_result(), Some((false, _))),
        text: files::blob(text).ok_or(Refusal::Unread(ReadError::Unreadable))?,
    };
    Ok((stored, recording))
}

/// Concatenates the texts. The result has the name of the first file.
fn joined(files: &[TextFile]) -> Option<TextFile> {
    let mut all = String::new();
    for (_, text) in files {
        all += text.trim_end();
        all.push('\n');
    }
    Some((files.first()?.0.clone(), all))
}

fn local_storage() -> Option<web_sys::Storage> {
    web_sys::window()?.local_storage().ok()?
}
