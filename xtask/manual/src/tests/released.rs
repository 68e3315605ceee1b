//! Keeps the file names and anchors of released manuals working.

use std::fs;

use super::{ids, manual, root, targets};
use crate::links::{page_name, resolve, split_fragment};
use crate::moved;

/// The value of the first `href` after `start`.
fn href_after<'a>(html: &'a str, start: &str) -> Option<&'a str> {
    html.split_once(start)?.1.split_once("href=\"")?.1.split('"').next()
}

/// Where `moved.js` takes a link to `anchor`, if `html` is a redirect.
fn redirect(html: &str, anchor: &str) -> Option<String> {
    let (_, body) = html.split_once("src=\"moved.js\"")?;
    let (page, _) = split_fragment(href_after(body, "<body>")?);
    let section = href_after(body, &format!(" id=\"{anchor}\""));
    Some(section.map_or_else(|| format!("{page}#{anchor}"), str::to_owned))
}

#[test]
fn every_released_page_and_anchor_still_leads_somewhere() {
    let manual = manual(None);
    let html = |name: &str| &manual[&format!("manual/{name}")];
    for line in include_str!("released-anchors.txt").lines().filter(|it| !it.starts_with('#')) {
        let (source, anchors) = line.split_once(' ').unwrap_or((line, ""));
        assert!(root().join(source).exists(), "{source}");
        let name = page_name(source);
        let old = html(&name);
        for anchor in anchors.split_whitespace() {
            let url = redirect(old, anchor).unwrap_or_else(|| format!("{name}#{anchor}"));
            let (page, id) = url.split_once('#').unwrap();
            assert!(ids(html(page)).any(|it| it == id), "{source}#{anchor} needs {url}");
        }
    }
}

#[test]
fn a_moved_file_is_one_line_that_links_to_its_new_location() {
    for (old, new) in moved::rows().filter(|(old, _)| !old.contains('#')) {
        let text = fs::read_to_string(root().join(old)).unwrap();
        assert_eq!(text.lines().count(), 1, "{old}");
        assert_eq!(resolve(old, text.split(['(', ')']).nth(1).unwrap()), new);
    }
}

#[test]
fn no_page_links_to_a_redirect() {
    let manual = manual(None);
    let redirects: Vec<_> = moved::redirects().map(|(name, _)| name).collect();
    let mut links = targets(&manual);
    links.retain(|(_, target)| redirects.iter().any(|name| name == split_fragment(target).0));
    assert_eq!(links, []);
}
