//! Chromium and its driver, for the tests.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use anyhow::Result;

use crate::packages::{Package, System};
use crate::project::Project;
use crate::rust;
use crate::sh;
use crate::tools;

/// The other systems get Chrome for Testing, whose driver always fits. Homebrew has no driver, and
/// Ubuntu's Chromium is a snap, whose downloads the tests cannot read.
pub(crate) const BROWSER: Package = Package {
    name: "Chromium with chromedriver",
    packages: &[
        (System::Debian, "chromium chromium-driver chromium-headless-shell"),
        (System::Fedora, "chromium chromedriver"),
        (System::Arch, "chromium"),
    ],
    elsewhere: Some(
        "npx --yes @puppeteer/browsers install chrome@stable && npx --yes @puppeteer/browsers install chromedriver@stable",
    ),
    note: Some(
        "For a browser that is not on PATH, such as Chrome for Testing, set CHROMIUM and CHROMEDRIVER to the paths of the two programs. `--no-browser` skips the steps that need them.",
    ),
    is_present: || find().is_some(),
};

const CHROMIUMS: [&str; 2] = ["chromium", "chromium-browser"];
const CHROMES: [&str; 2] = ["google-chrome", "google-chrome-stable"];
/// If this exists, Chromium and the driver on `PATH` are those of the snap.
const SNAP: &str = "/snap/bin/chromium";
/// The variables of Windows that name a folder of installed programs.
const WINDOWS_FOLDERS: [&str; 3] = ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"];
const MAC_CHROME: &str = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";

/// Chromium (or Chrome) and the program that remote-controls it.
#[derive(Debug)]
pub(crate) struct Browser {
    chromium: PathBuf,
    /// chromedriver, for the tests that are compiled to wasm.
    pub(crate) driver: PathBuf,
}

impl Browser {
    /// The program for the end-to-end tests. Each of them starts a browser, and the headless shell
    /// saves the two seconds of CPU that Chromium spends on a window that nobody sees.
    pub(crate) fn for_flows(self) -> PathBuf {
        let shell = sh::which("chromium-headless-shell");
        named_by("CHROMIUM").or(shell).unwrap_or(self.chromium)
    }
}

/// Finds both programs. Installs them first if they are missing and that is possible.
///
/// # Errors
/// One of the two is missing and cannot be installed here. The message has the install command.
pub(crate) fn ensure() -> Result<Browser> {
    BROWSER.ensure(find)
}

/// Makes cargo run tests for wasm in Chromium.
///
/// # Errors
/// A missing tool cannot be installed.
pub(crate) fn drive(project: &Project, cargo: &mut Command) -> Result<()> {
    let browser = ensure()?;
    rust::ensure_target(project, rust::WASM)?;
    let runner_dir = tools::wasm_bindgen(project)?.ensure(project)?;
    let runner = sh::executable(&runner_dir, "wasm-bindgen-test-runner");
    let capabilities = project.target_dir().join("webdriver.json");
    fs::write(&capabilities, capabilities_for(&browser.chromium))?;
    cargo.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", runner);
    cargo.env("CHROMEDRIVER", browser.driver);
    cargo.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities);
    // In seconds. The default of 20 is too short for a busy machine with two cores.
    cargo.env("WASM_BINDGEN_TEST_TIMEOUT", "300");
    Ok(())
}

fn find() -> Option<Browser> {
    Some(Browser { chromium: chromium()?, driver: driver()? })
}

/// Tells chromedriver which browser to start, and how. It would only look in the usual places.
fn capabilities_for(chromium: &Path) -> String {
    let path = chromium.to_string_lossy().replace('\\', "\\\\").replace('"', "\\\"");
    let options = "\"goog:chromeOptions\": {";
    let capabilities = include_str!("../../tests/browser/webdriver.json");
    capabilities.replace(options, &format!("{options} \"binary\": \"{path}\","))
}

/// The path in `CHROMIUM`, or else the first program on `PATH` or in a usual place.
fn chromium() -> Option<PathBuf> {
    let on_windows = WINDOWS_FOLDERS.into_iter().filter_map(named_by);
    let on_windows = on_windows.map(|folder| folder.join("Google/Chrome/Application/chrome.exe"));
    named_by("CHROMIUM")
        .or_else(|| CHROMIUMS.into_iter().find_map(outside_the_snap))
        .or_else(|| CHROMES.into_iter().find_map(sh::which))
        .or_else(|| on_windows.chain([MAC_CHROME.into()]).find(|path| path.is_file()))
}

fn outside_the_snap(name: &str) -> Option<PathBuf> {
    sh::which(name).filter(|_| !Path::new(SNAP).exists())
}

/// The path in `CHROMEDRIVER`, or else the program on `PATH`, or else the one in the folder
/// `CHROMEWEBDRIVER`, which GitHub's machines set.
fn driver() -> Option<PathBuf> {
    let in_folder = || {
        let dir = PathBuf::from(env::var_os("CHROMEWEBDRIVER")?);
        Some(sh::executable(&dir, "chromedriver")).filter(|path| path.is_file())
    };
    named_by("CHROMEDRIVER").or_else(|| outside_the_snap("chromedriver")).or_else(in_folder)
}

fn named_by(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_driver_is_told_the_path_of_the_browser() {
        let capabilities = capabilities_for(Path::new(r"C:\Chrome for Testing\chrome.exe"));
        assert!(capabilities.contains(r#""binary": "C:\\Chrome for Testing\\chrome.exe","#));
    }
}
