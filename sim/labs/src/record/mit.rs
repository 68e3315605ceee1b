//! Adds the recorder to a lab of 6.824 or 6.5840. Every edit stays within its line.
//!
//! Recording about doubles the CPU time of these tests, which mostly sleep. On two shared cores, a
//! student's `TestFigure8Unreliable` took 36 to 40 s with the recorder (4 to 7 s of CPU, a
//! recording of 2.6 MB), and 36 to 37 s without it (3 s of CPU).

use crate::error::{Error, Result};
use crate::go_text;
use crate::lab::{Course, Lab};
use crate::marks::{self, Marks};
use crate::overlay::Overlay;

/// The files for the Raft's package.
const FILES: [(&str, &str); 5] = [
    ("blocked", include_str!("../../go/recorder/mit/blocked.go")),
    ("hooks", include_str!("../../go/recorder/mit/hooks.go")),
    ("lines", include_str!("../../go/recorder/mit/lines.go")),
    ("marks", marks::GO),
    ("recorder", include_str!("../../go/recorder/mit/recorder.go")),
];
const TESTER: &str = include_str!("../../go/recorder/mit/tester.go");

/// Since 2026, the tester starts this program for each peer.
pub(super) const DAEMON: &str = "raft1d";

/// Patterns in the tester, and their replacements. A hook that finds no place loses only its lines.
const TESTER_HOOKS: [(&str, &str); 3] = [
    (
        r"(?m)^func \(\w+ \*(?:config|ServerGrp)\) (connect|disconnect)\((\w+) int[^{]*\{",
        r#"${0} recTester("${1}", ${2});"#,
    ),
    // At this point the peer is cut off, and the tester has not yet taken its disk.
    (r"(?m)^\s*\w+\.net\.DeleteServer\((?:.*, )?(\w+)\)+", r#"${0}; recTester("crash", ${1})"#),
    (r"(?m)^func \(\w+ \*(?:config|Groups)\) cleanup\(\) \{", r#"${0} recTester("cleanup", 0);"#),
];

/// Returns the packages with tests.
pub(super) fn add_recorder(overlay: &mut Overlay, marks: Marks) -> Result<Vec<String>> {
    let lab = overlay.lab().clone();
    let files = lab.go_files(&lab.package);
    if marks == Marks::With {
        marks::mark_assignments(overlay)?;
        marks::mark_calls(overlay)?;
        marks::mark_applies(overlay)?;
        go_text::begin_goroutines_with(overlay, "defer recPanics()")?;
    }
    hook_make(overlay, &files)?;
    replace_locks(overlay, &files)?;
    let applier = r"for (\w+) := range (applyCh) \{";
    overlay.replace(&files, applier, "${0} recApplied(${2}, ${1});")?;
    for (name, text) in FILES {
        overlay.put(&format!("{}/raft_sim_{name}.go", lab.package), text);
    }

    let (tester, clause) = match lab.course {
        Course::Mit2025 => (lab.sibling("tester1"), "package tester"),
        _ => (lab.package.clone(), "package raft"),
    };
    for (pattern, with) in TESTER_HOOKS {
        overlay.replace(&lab.go_files(&tester), pattern, with)?;
    }
    overlay.put(&format!("{tester}/raft_sim_tester.go"), TESTER.replace("package raft", clause));
    Ok(vec![lab.package])
}

/// The source of [`DAEMON`], if the lab has one.
pub(super) fn daemon_source(lab: &Lab) -> Option<String> {
    Some(lab.sibling(&format!("main/{DAEMON}.go"))).filter(|file| lab.root.join(file).is_file())
}

/// Gives the result of `Make` a name, so that a deferred call can read it.
fn hook_make(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    let name = go_text::constructor(overlay)?;
    let head =
        format!(r"(?m)^(func {name}\(\s*(\w+) [^,]+,\s*(\w+) [^{{]*?(\w+) +chan\b[^{{]*?\))");
    overlay.replace(files, &format!(r"{head} *([\w.*]+) *\{{"), "${1} (recMade ${5}) {")?;
    let hook = "${0} defer recMake(${2}, int64(${3}), ${4}, &${5})();";
    if overlay.replace(files, &format!(r"{head} *\((\w+) [\w.*]+\) *\{{"), hook)? == 0 {
        let folder = overlay.lab().root.join(&overlay.lab().package);
        let what = "`func Make(peers, me, persister, applyCh)`".to_owned();
        return Err(Error::Missing { what, folder });
    }
    Ok(())
}

/// Replaces all locks of the package, so that literals and parameters still fit the Raft's lock.
/// Only the Raft's lock records.
fn replace_locks(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    for file in files {
        let only = std::slice::from_ref(file);
        if overlay.read(file)?.contains("package raft_test") {
            continue;
        }
        for package in ["sync", "deadlock"] {
            let import = format!(r#"(?m)^\s*(import\s+)?(\w+ +)?"(.*[/-])?{package}""#);
            if overlay.replace(only, &import, "${0}")? > 0
                && overlay.replace(only, &format!(r"\b{package}\.(RW)?Mutex\b"), "recMutex")? > 0
            {
                // Go refuses an unused import.
                overlay.put(file, format!("{}\nvar _ {package}.Mutex\n", overlay.read(file)?));
            }
        }
    }
    // An embedded lock has the name of its type.
    if overlay.replace(files, r"(?m)^\s*\*?recMutex\s*(//|$)", "${0}")? > 0 {
        overlay.replace(files, r"\b(rf?\.)(RW)?Mutex\b", "${1}recMutex")?;
    }
    Ok(())
}
