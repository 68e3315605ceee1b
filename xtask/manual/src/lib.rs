//! Turns `docs/` into the manual that the page carries: one HTML file for each Markdown file.

mod links;
mod render;

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

/// The folder of the manual, beside the page's `index.html`.
const FOLDER: &str = "manual";

/// The URL of the repository, if the environment names it: in `RAFT_PLAYGROUND_REPOSITORY`, or as
/// GitHub Actions does.
pub fn repository() -> Option<String> {
    repository_in(|name| env::var(name).ok())
}

fn repository_in(variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    let set = |name| variable(name).filter(|value| !value.is_empty());
    let on_github = || Some(format!("{}/{}", set("GITHUB_SERVER_URL")?, set("GITHUB_REPOSITORY")?));
    let url = set("RAFT_PLAYGROUND_REPOSITORY").or_else(on_github)?;
    Some(url.trim_end_matches('/').to_owned())
}

/// The files of the manual by their paths in the page. `root` is the folder of the repository.
/// Links to source files lead to `repository`. Without it they become text.
///
/// # Errors
/// A file cannot be read.
pub fn files(root: &Path, repository: Option<&str>) -> Result<BTreeMap<String, Vec<u8>>> {
    let read =
        |path: &str| fs::read(root.join(path)).with_context(|| format!("cannot read {path}"));
    let text = |path: &str| anyhow::Ok(String::from_utf8(read(path)?)?);
    let mut sources = links::OTHER_PAGES.map(str::to_owned).to_vec();
    for file in fs::read_dir(root.join("docs")).context("cannot read docs")? {
        sources.push(format!("docs/{}", file?.file_name().display()));
    }
    let mut pages = BTreeMap::new();
    for source in sources.iter().filter(|source| source.ends_with(".md")) {
        pages.insert(links::page_name(source), (source.as_str(), text(source)?));
    }
    pages.insert(links::CONTENTS.into(), ("README.md", contents(&text("README.md")?)?));

    let mut files = BTreeMap::new();
    for (name, (source, markdown)) in pages {
        let html = render::page(source, &markdown, repository);
        for picture in html.split("src=\"pictures/").skip(1) {
            let path = format!("pictures/{}", picture.split('"').next().unwrap_or_default());
            files.insert(path.clone(), read(&format!("docs/{path}"))?);
        }
        for path in html.split("href=\"files/").skip(1) {
            let path = path.split(".txt\"").next().unwrap_or_default();
            files.insert(format!("files/{path}.txt"), read(path)?);
        }
        files.insert(name, html.into());
    }
    let style = [read("www/style/tokens.css")?, read("www/manual/manual.css")?].concat();
    files.insert("manual.css".into(), style);
    files.insert("theme.js".into(), read("www/manual/theme.js")?);
    Ok(files.into_iter().map(|(name, bytes)| (format!("{FOLDER}/{name}"), bytes)).collect())
}

/// The first page of the manual: the README's table of all pages.
fn contents(readme: &str) -> Result<String> {
    let (_, rest) = readme.split_once("## Documentation").context("README.md lists no pages")?;
    Ok(format!("# Manual{}", rest.split("\n## ").next().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manual(repository: Option<&str>) -> BTreeMap<String, String> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let files = files(&root, repository).unwrap().into_iter();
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
            let has_id = |html: &String| id.is_empty() || html.contains(&format!("id=\"{id}\""));
            is_within(target) && !manual.get(&file).is_some_and(has_id)
        });
        assert_eq!(dead, []);
    }

    #[test]
    fn the_manual_names_the_repository_only_if_the_build_knows_it() {
        let url = "https://example.org/course/raft";
        let known = manual(Some(url));
        assert!(known["manual/your-raft.html"].contains(&format!("--git {url} ")));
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
}
