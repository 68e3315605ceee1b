//! Joins the sources of the recorder for 6.824 into the one file that a lab gets.

use std::collections::BTreeSet;

/// The name of a source, and its text.
macro_rules! source {
    ($name:literal) => {
        ($name, include_str!(concat!("../go/recorder/mit/", $name)))
    };
}

/// The part that the packages of the tester and of the clerks need, too.
pub(crate) const FILE: &str = source!("file.go").1;

/// The first is the head of the file.
pub(crate) const SOURCES: [(&str, &str); 18] = [
    source!("recorder.go"),
    source!("lock.go"),
    source!("cluster.go"),
    source!("file.go"),
    source!("output.go"),
    source!("commands.go"),
    source!("names.go"),
    source!("fields.go"),
    source!("layout.go"),
    source!("state.go"),
    source!("vote.go"),
    source!("commit.go"),
    source!("log.go"),
    source!("offset.go"),
    source!("end.go"),
    source!("messages.go"),
    source!("network.go"),
    source!("applies.go"),
];

/// Returns `recorder.go` for 6.824 and 6.5840, which needs no other file of ours.
pub fn mit_recorder() -> String {
    join(SOURCES.map(|(_, text)| text))
}

/// Joins the texts of [`SOURCES`].
pub(crate) fn join([head, parts @ ..]: [&str; SOURCES.len()]) -> String {
    let (mut imports, mut code, mut in_imports) = (BTreeSet::new(), Vec::new(), false);
    // The parts are as gofmt writes them.
    for line in parts.iter().flat_map(|part| part.lines().chain([""])) {
        match (line, line.strip_prefix("import ")) {
            ("package raft", _) => {}
            (_, Some("(")) => in_imports = true,
            (_, Some(path)) => imports.extend([path]),
            (")", _) if in_imports => in_imports = false,
            // Other parts import the same package by its name.
            _ if in_imports && line.starts_with("\t_ ") => {}
            _ if in_imports => imports.extend([line.trim()]),
            ("", _) if code.last() == Some(&"") => {}
            _ => code.push(line),
        }
    }
    // The first paragraph is for those who read the head in the repository.
    let head: Vec<_> = head.lines().skip_while(|line| !line.is_empty()).skip(1).collect();
    let imports = Vec::from_iter(imports).join("\n\t");
    format!("{}\n\nimport (\n\t{imports}\n)\n\n{}", head.join("\n"), code.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_joined_file_begins_with_its_instructions_and_imports_each_package_once() {
        let text = mit_recorder();
        assert!(text.starts_with("// Records the tests") && text.ends_with("}\n"));
        for once in ["\npackage raft\n", "\nimport ", "\t\"reflect\"\n", "var recGivenFile ="] {
            assert_eq!(text.matches(once).count(), 1, "{once}");
        }
    }
}
