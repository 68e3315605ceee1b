//! What is published beside the page: its manual, and the repository if the build knew it.

use web_sys::window;

/// The address of a page of the manual. `page` is the name of a file in `docs/`, perhaps with a
/// fragment, such as `rules.md#quorum`.
pub(crate) fn manual(page: &str) -> String {
    format!("manual/{}", page.replace(".md", ".html"))
}

/// The address of the manual's table of contents.
pub(crate) fn contents() -> String {
    manual("contents.md")
}

/// The address of a file of the repository. None if the page cannot show it.
pub(crate) fn source(path: &str) -> Option<String> {
    match path.strip_prefix("docs/") {
        Some(page) => Some(manual(page)),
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
