//! Turns one Markdown file into a page of the manual.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd, html};

use crate::links::{self, CONTENTS};

/// What the docs write in place of the repository's URL.
const SOME_REPOSITORY: &str = "<URL of this repository>";

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    base-uri 'none'; form-action 'none'";

/// The HTML for `markdown`, which is the text of the file `source`.
pub(crate) fn page(source: &str, markdown: &str, repository: Option<&str>) -> String {
    let markdown = markdown.replace(SOME_REPOSITORY, repository.unwrap_or(SOME_REPOSITORY));
    let mut events: Vec<_> = Parser::new_ext(&markdown, Options::ENABLE_TABLES).collect();
    let mut title = String::new();
    let first_heading = heading_text(&events);
    html::push_html(&mut title, [Event::Text(first_heading.into())].into_iter());
    name_headings(&mut events);
    redirect_links(&mut events, |link| links::address(source, link, repository));
    let mut body = String::new();
    html::push_html(&mut body, events.into_iter());
    // Wide blocks scroll sideways. A keyboard can scroll only what takes the focus.
    let body = body
        .replace("<pre>", "<pre tabindex=\"0\">")
        .replace("<table>", "<div class=\"table\" tabindex=\"0\"><table>")
        .replace("</table>", "</table></div>");
    format!(
        r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="{POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title} · Raft playground</title>
<link rel="icon" type="image/svg+xml" href="../icon.svg">
<link rel="stylesheet" href="manual.css">
<script src="theme.js"></script>
</head>
<body>
<nav><a href="../">Raft playground</a><a href="{CONTENTS}">Manual</a></nav>
<main>
{body}</main>
</body>
</html>
"#
    )
}

/// The text up to the end of the first heading.
fn heading_text(events: &[Event<'_>]) -> String {
    let heading = events.iter().take_while(|it| !matches!(it, Event::End(TagEnd::Heading(_))));
    let texts = heading.filter_map(|event| match event {
        Event::Text(text) | Event::Code(text) => Some(&**text),
        _ => None,
    });
    texts.collect()
}

/// Gives each heading the id that GitHub gives it, so that one link works in both places.
fn name_headings(events: &mut [Event<'_>]) {
    let mut earlier = Vec::new();
    for at in 0..events.len() {
        if let [Event::Start(Tag::Heading { id, .. }), rest @ ..] = &mut events[at..] {
            let mut name = heading_text(rest).to_lowercase().replace(' ', "-");
            name.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
            *id = Some(match earlier.iter().filter(|other| **other == name).count() {
                0 => name.clone().into(),
                count => format!("{name}-{count}").into(),
            });
            earlier.push(name);
        }
    }
}

/// Replaces the target of each link by its `address`. A link without one leaves only its text.
fn redirect_links(events: &mut Vec<Event<'_>>, address: impl Fn(&str) -> Option<String>) {
    let mut is_link = true;
    events.retain_mut(|event| match event {
        Event::Start(Tag::Link { dest_url, .. }) => {
            let found = address(dest_url);
            is_link = found.is_some();
            *dest_url = found.unwrap_or_default().into();
            is_link
        }
        Event::End(TagEnd::Link) => is_link,
        _ => true,
    });
}
