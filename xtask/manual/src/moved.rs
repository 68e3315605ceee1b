//! Redirects the URLs of pages that have moved. `moved-pages.txt` lists them.
//!
//! A static server cannot redirect, and a `<meta>` refresh would lose the anchor. So each old page
//! is a link to its new location, which `moved.js` follows.

use crate::language::Language;
use crate::layout::POLICY;
use crate::links::{page_name, split_fragment};

/// Each old location with its new one, as paths from the root of the repository.
pub(crate) fn rows() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = include_str!("../moved-pages.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(' ')).map(|(old, new)| (old, new.trim()))
}

pub(crate) fn new_location(old: &str) -> Option<&'static str> {
    rows().find(|row| row.0 == old).map(|row| row.1)
}

/// The name and the HTML of each redirect. A page that only changed its folder needs none.
pub(crate) fn redirects() -> impl Iterator<Item = (String, String)> {
    let pages = rows().filter(|(old, new)| !old.contains('#') && url(old) != url(new));
    pages.map(|(old, new)| (page_name(old), html(old, new)))
}

fn url(location: &str) -> String {
    let (source, fragment) = split_fragment(location);
    page_name(source) + fragment
}

fn html(old: &str, new: &str) -> String {
    let language = Language::of(old);
    let (tag, title) = (language.tag(), language.choose("This page has moved", "本页已移动"));
    let sections = rows().filter_map(|(section, new)| {
        let id = section.strip_prefix(old)?.strip_prefix('#')?;
        Some(format!(r#"<a id="{id}" href="{}" hidden></a>"#, url(new)))
    });
    let (url, sections) = (url(new), sections.collect::<String>());
    format!(
        r#"<!doctype html>
<html lang="{tag}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="{POLICY}">
<title>{title} · Raft playground</title>
<link rel="icon" type="image/svg+xml" href="../icon.svg">
<script type="module" src="moved.js"></script>
</head>
<body>
<a href="{url}">{title}</a>{sections}
</body>
</html>
"#
    )
}
