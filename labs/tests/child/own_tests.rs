//! Runs the tests that are written in Go: those of the reader of a student's state, and those of our small Rafts.

use std::fs;
use std::path::Path;

use raft_labs::Go;

use crate::copy::{copy_lab, numbered_temp_dir};

/// Returns the output of the matching tests if they fail.
fn failure(folder: &Path, tests: &str) -> Option<String> {
    let mut go = Go::find(25).unwrap().command();
    let output = go.args(["test", "-vet=off", "-run", tests]).current_dir(folder).output().unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    (!output.status.success()).then_some(text)
}

#[test]
fn all_ten_mistakes_fit_both_rafts() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/labs/mit/mistakes");
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let patches: Vec<_> = paths.filter(|path| path.is_file()).collect();
    assert_eq!(patches.len(), 10);
    for patch in patches {
        for lab in ["mit", "tinykv"] {
            copy_lab(lab, patch.file_stem().unwrap().to_str(), numbered_temp_dir().path());
        }
    }
}

mod with_go {
    use super::*;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn the_reader_passes_its_unit_tests() {
        assert_eq!(
            failure(&Path::new(env!("CARGO_MANIFEST_DIR")).join("go/recorder/mit"), "."),
            None
        );
    }
}

mod with_go_long {
    use super::*;

    fn failure_of(lab: &str, mistake: Option<&str>, tests: &str) -> Option<String> {
        failure(&copy_lab(lab, mistake, numbered_temp_dir().path()), tests)
    }

    #[test]
    #[ignore = "needs Go: cargo xtask test long-labs"]
    fn our_rafts_pass_their_tests_and_fail_as_labs_do() {
        assert_eq!(failure_of("mit", None, "."), None);
        assert_eq!(failure_of("tinykv", None, "."), None);
        for (lab, mistake, test, message) in [
            ("mit", "commit-old-term", "Figure8", "apply error: commit index="),
            ("tinykv", "longer-log-wins", "Rejoins", "state = leader"),
        ] {
            let output = failure_of(lab, Some(mistake), test).expect(mistake);
            assert!(output.contains(message), "{mistake}: {output}");
        }
    }
}
