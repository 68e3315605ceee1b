//! What is published beside the page: its manual, and the repository if the build knew it.

use raft_model::scenario::TextStyle;
use web_sys::window;

/// The files in `docs/zh/`.
const TRANSLATED: [&str; 10] = [
    "contents.md",
    "faq.md",
    "install.md",
    "key-value.md",
    "peers.md",
    "stress.md",
    "tinykv.md",
    "troubleshooting.md",
    "verdicts.md",
    "your-raft.md",
];

/// The address of a page of the manual, in the reader's language if it exists in that. `page` is the
/// name of a file in `docs/`, perhaps with a fragment of that version, such as `rules.md#quorum`.
pub(crate) fn manual(page: &str, style: TextStyle) -> String {
    let is_chinese =
        style == TextStyle::Chinese && TRANSLATED.iter().any(|it| page.starts_with(it));
    format!("manual/{}", page.replace(".md", if is_chinese { ".zh.html" } else { ".html" }))
}

/// The address of a file of the repository. None if the page cannot show it.
pub(crate) fn source(path: &str, style: TextStyle) -> Option<String> {
    match path.strip_prefix("docs/") {
        Some(page) => Some(manual(page, style)),
        None => Some(format!("{}/blob/HEAD/{path}", repository()?)),
    }
}

/// The address of the lessons and puzzles. Only trunk leaves it without a checksum.
pub(crate) fn gallery() -> String {
    attribute("data-gallery").unwrap_or_else(|| "gallery.txt".into())
}

/// Returns true if `raft-sim open` serves the page, so that the user has that program.
pub(crate) fn is_served_by_program() -> bool {
    attribute("data-raft-sim").is_some()
}

/// Returns true while `cargo xtask serve` is building the editor and the manual.
pub(crate) fn is_being_built() -> bool {
    attribute("data-building").is_some()
}

fn repository() -> Option<String> {
    attribute("data-repository")
}

fn attribute(name: &str) -> Option<String> {
    window()?.document()?.document_element()?.get_attribute(name)
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use super::*;

    #[test]
    fn a_chinese_link_leads_to_the_translation_wherever_there_is_one() {
        let docs = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
        for name in docs.read_dir().unwrap().map(|file| file.unwrap().file_name()) {
            let link = manual(name.to_str().unwrap(), TextStyle::Chinese);
            assert_eq!(link.ends_with(".zh.html"), docs.join("zh").join(&name).exists(), "{link}");
        }
    }
}
