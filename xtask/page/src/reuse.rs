//! Skips a step of the build if its inputs are those of its last run, also of another process.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use anyhow::Result;
use walkdir::WalkDir;

use crate::checksum::Checksum;

/// Calls `make`, unless it has already made `output` from the same `inputs`.
///
/// # Errors
/// `make` fails, or the record of its inputs cannot be written.
pub(crate) fn make_once(
    output: &Path,
    inputs: &str,
    make: impl FnOnce() -> Result<()>,
) -> Result<()> {
    let (record, present) = (output.with_extension("inputs"), Checksum::new(inputs.as_bytes()));
    if output.exists() && fs::read_to_string(&record).is_ok_and(|last| last == present.hex()) {
        return Ok(());
    }
    // Remove the record first, so that the output of an interrupted run is never reused.
    let _ = fs::remove_file(&record);
    make()?;
    Ok(fs::write(record, present.hex())?)
}

/// Lists the size and the modification time of each file in `paths`. The list includes this program,
/// which decides what is made of them.
///
/// # Errors
/// The metadata of a file cannot be read, for example because the file was just removed.
pub(crate) fn listing<P: AsRef<Path>>(paths: &[P]) -> Result<String> {
    // The file is gone if cargo has replaced this program while it runs.
    let own = env::current_exe().ok().filter(|own| own.exists());
    let roots = paths.iter().map(AsRef::as_ref).chain(own.as_deref());
    let mut text = String::new();
    for entry in roots.flat_map(|root| WalkDir::new(root).follow_links(true).sort_by_file_name()) {
        let entry = entry?;
        let data = entry.metadata()?;
        if data.is_file() {
            writeln!(text, "{} {} {:?}", entry.path().display(), data.len(), data.modified()?)?;
        }
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::time::SystemTime;

    use anyhow::bail;

    use super::*;

    #[test]
    fn a_step_runs_again_after_any_change_of_its_files_and_after_a_failure() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let (sources, output) = (folder.join("sources"), folder.join("output"));
        fs::create_dir_all(sources.join("deep")).unwrap();
        let (a, b) = (sources.join("deep/a"), sources.join("b"));
        let runs = || {
            let has_run = Cell::new(false);
            let make = || Ok(fs::write(&output, "").inspect(|()| has_run.set(true))?);
            make_once(&output, &listing(&[&sources]).unwrap(), make).unwrap();
            has_run.get()
        };
        let backdate =
            || fs::File::options().write(true).open(&a)?.set_modified(SystemTime::UNIX_EPOCH);
        let changes: [&dyn Fn(); 7] = [
            &|| fs::write(&a, "1").unwrap(),
            &|| fs::write(&a, "12").unwrap(),
            &|| backdate().unwrap(),
            &|| fs::rename(&a, &b).unwrap(),
            &|| fs::remove_file(&b).unwrap(),
            &|| fs::remove_file(&output).unwrap(),
            &|| drop(make_once(&output, "other inputs", || bail!("interrupted"))),
        ];
        for (number, change) in changes.iter().enumerate() {
            change();
            assert_eq!([runs(), runs()], [true, false], "change {number}");
        }
    }
}
