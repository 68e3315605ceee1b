//! Turns `docs/` into the manual that the page carries: one HTML file for each Markdown file.

mod contents;
mod language;
mod layout;
mod links;
mod render;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::contents::Contents;
use crate::language::Language;
use crate::layout::Page;

/// The scripts in `www/manual`.
const SCRIPTS: [&str; 5] = ["ranking.js", "search.js", "sections.js", "sidebar.js", "theme.js"];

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

/// The [`pages`] and all files that they need, by their paths in the page. `root` is the folder of
/// the repository.
///
/// # Errors
/// A file cannot be read.
pub fn files<'a>(
    root: &Path,
    pages: impl IntoIterator<Item = (&'a str, &'a str)>,
) -> Result<BTreeMap<String, Vec<u8>>> {
    let read =
        |path: &str| fs::read(root.join(path)).with_context(|| format!("cannot read {path}"));
    let mut files = BTreeMap::new();
    for (name, html) in pages {
        for picture in html.split("src=\"pictures/").skip(1) {
            let path = format!("pictures/{}", picture.split('"').next().unwrap_or_default());
            files.insert(path.clone(), read(&format!("docs/{path}"))?);
        }
        for folder in ["files", "sources"] {
            for path in html.split(&format!("href=\"{folder}/")).skip(1) {
                let path = path.split(".txt\"").next().unwrap_or_default();
                files.insert(format!("{folder}/{path}.txt"), read(path)?);
            }
        }
        files.insert(name.into(), html.into());
        // The address of the folder shows the contents, too.
        files.extend((name == "contents.html").then(|| ("index.html".into(), html.into())));
    }
    let style = [read("www/style/tokens.css")?, read("www/manual/manual.css")?].concat();
    files.insert("manual.css".into(), style);
    for script in SCRIPTS {
        files.insert(script.into(), read(&format!("www/manual/{script}"))?);
    }
    Ok(files.into_iter().map(|(name, bytes)| (format!("{FOLDER}/{name}"), bytes)).collect())
}

/// The text of each Markdown file, by its path from `root`.
///
/// # Errors
/// A file cannot be read.
pub fn sources(root: &Path) -> Result<BTreeMap<String, String>> {
    let mut paths = links::OTHER_PAGES.map(str::to_owned).to_vec();
    for folder in Language::ALL.map(Language::folder) {
        for file in
            fs::read_dir(root.join(folder)).with_context(|| format!("cannot read {folder}"))?
        {
            paths.push(format!("{folder}{}", file?.file_name().display()));
        }
    }
    let read = |path: String| {
        let text =
            fs::read_to_string(root.join(&path)).with_context(|| format!("cannot read {path}"))?;
        Ok((path, text))
    };
    paths.retain(|path| path.ends_with(".md"));
    paths.into_iter().map(read).collect()
}

/// The name and the HTML of each page. Links to source files lead to `repository`. Without it they
/// lead to copies.
///
/// # Errors
/// The list of contents is malformed.
pub fn pages(
    sources: &BTreeMap<String, String>,
    repository: Option<&str>,
) -> Result<Vec<(String, String)>> {
    let mut pages = Vec::new();
    for language in Language::ALL {
        let list = language.contents();
        let markdown = sources.get(&list).with_context(|| format!("{list} is missing"))?;
        let contents = &Contents::parse(&list, markdown)?;
        for (source, markdown) in sources.iter().filter(|(it, _)| Language::of(it) == language) {
            let other = language.other();
            let same_page = Some(other.version_of(source)).filter(|it| sources.contains_key(it));
            let other_language = &same_page.unwrap_or_else(|| other.contents());
            let article = &render::article(source, markdown, repository);
            let page = Page { source, other_language, article, contents };
            pages.push((links::page_name(source), page.html()));
        }
    }
    Ok(pages)
}
