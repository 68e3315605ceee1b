//! Checks that the functions and scripts in `docs/paper-to-code.md` exist.

use std::fs;
use std::path::Path;

/// The text and the target of each link in `text`.
fn links(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split('[').filter_map(|rest| {
        let (text, rest) = rest.split_once("](")?;
        Some((text, rest.split_once(')')?.0))
    })
}

#[test]
fn each_row_names_functions_and_scripts_that_exist() {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs");
    let read = |file| fs::read_to_string(docs.join(file)).unwrap_or_else(|_| panic!("no {file}"));
    let page = read("paper-to-code.md");
    let lines = page.lines().filter(|line| line.starts_with("| "));
    let rows =
        Vec::from_iter(lines.filter(|it| !it.ends_with("script |") && !it.ends_with("--- |")));
    assert!(rows.len() > 60, "{}", rows.len());
    for row in rows {
        let [_, functions, scripts] = Vec::from_iter(row.split(" | "))[..] else { panic!("{row}") };
        assert!(links(functions).count() > 0 && links(scripts).count() > 0, "{row}");
        for (name, file) in links(functions) {
            let definition = format!("fn {}(", name.trim_matches('`'));
            assert!(read(file).contains(&definition), "{file} has no {name}");
        }
        for (_, file) in links(scripts) {
            assert!(file.starts_with("../tests/golden/") && !read(file).is_empty(), "{row}");
        }
    }
}
