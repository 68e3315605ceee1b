//! Opens the files that were given to `raft-sim open`. `sim/src/cli/open/site.rs` serves them.

use std::rc::Rc;

use js_sys::Array;
use serde::Deserialize;
use web_sys::File;

use super::Session;
use super::notice::RecordingNotice;
use crate::platform::files;

/// The maximum size of a [`List`] in bytes.
const LIST_BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
struct List {
    /// The names of the files. Each is served under its position in this list.
    names: Vec<String>,
    /// True if the files are plain logs and their patterns.
    plays_log: bool,
}

impl Session {
    /// Loads the files that `key` unlocks, and opens them as if the user had dropped them.
    pub(super) async fn open_served(self: &Rc<Self>, key: &str) {
        let Some((files, plays_log)) = load(key).await else {
            return self.tell(RecordingNotice::NotServed);
        };
        self.open_files(&files).await;
        if plays_log {
            self.view.take();
            self.open_log().await;
        }
    }
}

async fn load(key: &str) -> Option<(Vec<File>, bool)> {
    // The key comes from the URL, and must not lead to another path.
    if !key.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return None;
    }
    let list = files::fetch(&format!("files/{key}/list")).await?;
    let list = files::read(&list, LIST_BYTES_MAX).await.ok()?;
    let List { names, plays_log } =
        raft_model::input::json::from_json(str::from_utf8(&list).ok()?).ok()?;
    let mut loaded = Vec::new();
    for (position, name) in names.iter().enumerate() {
        let content = files::fetch(&format!("files/{key}/{position}")).await?;
        loaded.push(File::new_with_blob_sequence(&Array::of1(&content), name).ok()?);
    }
    Some((loaded, plays_log))
}
