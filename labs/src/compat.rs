//! Released items that this crate no longer uses.

use std::path::PathBuf;

use regex_lite::Regex;

use crate::error::Result;
use crate::go::Go;
use crate::overlay::Overlay;

impl Overlay {
    /// Builds the `package main` in `package` and returns the program.
    #[doc(hidden)]
    pub fn build(&self, go: &Go, package: &str, flags: &[String]) -> Result<PathBuf> {
        self.compile_main(&(*go).into(), package, flags)
    }

    /// Builds the tests of `package` and returns their program.
    #[doc(hidden)]
    pub fn build_tests(&self, go: &Go, package: &str, flags: &[String]) -> Result<PathBuf> {
        self.compile_tests(&(*go).into(), package, flags)
    }

    /// Replaces all matches of the regular expression `pattern` in `files` and counts them.
    #[doc(hidden)]
    pub fn replace(&mut self, files: &[String], pattern: &str, with: &str) -> Result<usize> {
        let pattern = Regex::new(pattern)?;
        let mut count = 0;
        for file in files {
            let text = self.read(file)?;
            count += pattern.find_iter(&text).count();
            self.put(file, pattern.replace_all(&text, with));
        }
        Ok(count)
    }
}
