//! The file with all built-in lessons and puzzles. It is no part of the program, so that the page
//! can start before it has arrived.
//!
//! `xtask/page/src/gallery.rs` writes it. Each record has the path of a JSON file below `web/src`, a
//! space, that file's content, and ASCII's record separator.

use std::fs;
use std::sync::OnceLock;

use super::{files, site};

const BYTES_MAX: usize = 4 << 20;
/// Tests read the single files, so that an author need not build after each edit.
const READS_SOURCES: bool = cfg!(all(test, not(target_arch = "wasm32")));

static TEXT: OnceLock<String> = OnceLock::new();

pub(crate) fn is_loaded() -> bool {
    READS_SOURCES || TEXT.get().is_some()
}

/// Loads the file unless it is there. Returns false if it cannot be had now.
pub(crate) async fn load() -> bool {
    if !is_loaded()
        && let Some(text) = download().await
    {
        TEXT.get_or_init(|| text);
    }
    is_loaded()
}

async fn download() -> Option<String> {
    let blob = files::fetch(&site::gallery()).await?;
    let text = String::from_utf8(files::read(&blob, BYTES_MAX).await.ok()?).ok()?;
    // Some servers answer every unknown address with their front page.
    text.starts_with("lessons/").then_some(text)
}

/// The JSON of the lesson or puzzle `id`. `folder` is `lessons` or `puzzles`. None until the file
/// is loaded.
pub(crate) fn json(folder: &str, id: &str) -> Option<String> {
    let path = format!("{folder}/gallery/{id}.json");
    if READS_SOURCES {
        return fs::read_to_string(format!("src/{path}")).ok();
    }
    TEXT.get()?.split('\u{1e}').find_map(|record| record.strip_prefix(&path)).map(str::to_owned)
}
