//! Builds the real manual, and checks its links and its navigation.

mod translations;

use super::*;

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}

/// The Markdown files in the order of the contents.
fn listed(language: Language) -> Vec<String> {
    let source = language.contents();
    let contents = Contents::parse(&source, &sources(root()).unwrap()[&source]).unwrap();
    contents.entries().map(|entry| entry.source.clone()).collect()
}

fn ids(html: &str) -> impl Iterator<Item = &str> {
    html.split(" id=\"").skip(1).filter_map(|rest| rest.split('"').next())
}

fn percent_encoded(text: &str) -> String {
    let encode =
        |byte: u8| if byte.is_ascii() { char::from(byte).into() } else { format!("%{byte:02X}") };
    text.bytes().map(encode).collect()
}

fn manual(repository: Option<&str>) -> BTreeMap<String, String> {
    let pages = pages(&sources(root()).unwrap(), repository).unwrap();
    let files = files(root(), pages.iter().map(|(name, html)| (&**name, &**html)));
    let files = files.unwrap().into_iter();
    files.map(|(name, bytes)| (name, String::from_utf8_lossy(&bytes).into())).collect()
}

/// The targets of all links and pictures, each with the name of its page.
fn targets(manual: &BTreeMap<String, String>) -> Vec<(&str, &str)> {
    let mut targets = Vec::new();
    for (name, html) in manual.iter().filter(|(name, _)| name.ends_with(".html")) {
        // An example of HTML has these attributes, too, but outside a tag.
        for tag in html.split('<').filter_map(|rest| rest.split('>').next()) {
            for rest in [" href=\"", " src=\""].iter().flat_map(|it| tag.split(it).skip(1)) {
                targets.push((name.as_str(), rest.split('"').next().unwrap()));
            }
        }
    }
    targets
}

#[test]
fn every_link_within_the_manual_leads_to_a_file_and_a_heading() {
    let manual = manual(None);
    let is_within = |target: &str| !target.starts_with("https://") && !target.starts_with("..");
    let mut dead = targets(&manual);
    assert!(dead.len() > 200);
    dead.retain(|&(page, target)| {
        let (file, id) = target.split_once('#').unwrap_or((target, ""));
        let file = if file.is_empty() { page.into() } else { format!("{FOLDER}/{file}") };
        let has_id = |html: &String| {
            id.is_empty() || ids(html).any(|it| it == id || percent_encoded(it) == id)
        };
        is_within(target) && !manual.get(&file).is_some_and(has_id)
    });
    assert_eq!(dead, []);
}

#[test]
fn the_manual_names_the_repository_only_if_the_build_knows_it() {
    let url = "https://example.org/course/raft";
    let known = manual(Some(url));
    assert!(known["manual/install.html"].contains(&format!("--git {url} ")));
    assert!(known["manual/rules.html"].contains(&format!("{url}/blob/HEAD/core/src/rules.rs")));
    assert!(!targets(&manual(None)).iter().any(|(_, target)| target.contains("/blob/HEAD/")));
}

#[test]
fn the_repository_comes_from_the_environment() {
    let find = |set: &[(&str, &str)]| {
        repository_in(|name| set.iter().find(|it| it.0 == name).map(|it| it.1.to_owned()))
    };
    let [server, name] =
        [("GITHUB_SERVER_URL", "https://example.org"), ("GITHUB_REPOSITORY", "a/b")];
    let own = ("RAFT_PLAYGROUND_REPOSITORY", "https://example.com/c/");
    assert_eq!(find(&[]), None);
    assert_eq!(find(&[server, name, (own.0, "")]).unwrap(), "https://example.org/a/b");
    assert_eq!(find(&[server, name, own]).unwrap(), "https://example.com/c");
}

#[test]
fn the_contents_list_every_page_once() {
    let mut listed = listed(Language::English);
    listed.push(Language::English.contents());
    listed.sort();
    let mut pages: Vec<_> = sources(root()).unwrap().into_keys().collect();
    pages.retain(|source| Language::of(source) == Language::English);
    assert_eq!(listed, pages, "docs/contents.md must list each page");
}

#[test]
fn a_malformed_entry_of_the_contents_is_refused_with_its_line() {
    for markdown in ["# Manual\n- [A](a.md)", "## Part\n- A", "## Part\n- [A](a.md#b)"] {
        let error = Contents::parse("docs/contents.md", markdown).err().unwrap();
        assert!(error.to_string().starts_with("docs/contents.md:2: "), "{error}");
    }
}

#[test]
fn each_page_links_to_its_neighbours_and_is_marked_in_the_sidebar() {
    let manual = manual(None);
    let names: Vec<_> = listed(Language::English).iter().map(|it| links::page_name(it)).collect();
    for (at, name) in names.iter().enumerate() {
        let link_with = |attribute: &str| {
            let (before, _) = manual[&format!("{FOLDER}/{name}")].split_once(attribute)?;
            before.rsplit('"').nth(1).map(str::to_owned)
        };
        assert_eq!(link_with("aria-current=").as_ref(), Some(name));
        assert_eq!(link_with("rel=\"prev\"").as_ref(), names[..at].last());
        assert_eq!(link_with("rel=\"next\"").as_ref(), names.get(at + 1));
    }
}

#[test]
fn without_a_repository_the_manual_carries_the_linked_sources() {
    let manual = manual(None);
    for path in ["tests/golden/broken/without_terms.txt", "web/editor/src/skeleton.js"] {
        let copy = &manual[&format!("manual/sources/{path}.txt")];
        assert_eq!(*copy, fs::read_to_string(root().join(path)).unwrap());
    }
}

#[test]
fn the_manual_has_the_anchors_that_the_playground_links_to() {
    let manual = manual(None);
    for (page, id) in
        [("your-raft", "1-get-raft-sim"), ("other-rafts", "plain-logs"), ("rules", "grant_vote")]
    {
        assert!(ids(&manual[&format!("manual/{page}.html")]).any(|it| it == id), "{page}#{id}");
    }
}
