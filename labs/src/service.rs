//! The labs of 6.824 other than the Raft: the key-value lab above it, and those that run without a
//! recorder, such as `kvsrv` and `shardkv`.

use std::path::Path;

use crate::lab::{Course, Lab, is_of_tester, read_source};

/// The package that a key-value lab since 2025 has below its own.
const STATE_MACHINE: &str = "rsm";

/// A student's key-value lab, or another service on `labrpc`.
#[derive(Clone, Debug)]
pub struct Service {
    package: String,
    tested_package: String,
    /// For a lab that is not recorded, the other packages that its tests need.
    imported: Option<Vec<String>>,
}

impl Service {
    /// The key-value lab that `path` names or lies in, if there is one.
    pub fn find(lab: &Lab, path: &Path) -> Option<Self> {
        let named = lab.other_lab(path)?;
        match named.strip_suffix(&format!("/{STATE_MACHINE}")) {
            Some(package) => Self::at(lab, package)?.state_machine(lab),
            None => Self::at(lab, &named),
        }
    }

    /// The key-value lab beside the Raft, if there is one. It may still be the skeleton.
    pub fn of_lab(lab: &Lab) -> Option<Self> {
        // A copy such as `kvraft-old` must not come before the course's own folder.
        let usual = ["kvraft1", "kvraft"].map(|name| lab.sibling(name));
        usual.into_iter().chain(lab.siblings()).find_map(|package| Self::at(lab, &package))
    }

    /// Like a Raft, the lab is recognised without Go, and also with a syntax error.
    fn at(lab: &Lab, package: &str) -> Option<Self> {
        let service =
            Self { package: package.into(), tested_package: package.into(), imported: None };
        let files = service.files(lab);
        let text: String =
            files.iter().filter_map(|it| read_source(&lab.root.join(it)).ok()).collect();
        // The sharded labs have other constructors, and the single server of lab 2 has no Raft.
        let below = [lab.package.rsplit('/').next()?, STATE_MACHINE];
        let imports_raft = below.iter().any(|name| text.contains(&format!("{name}\"")));
        let is_other = lab.course == Course::TinyKv || package.contains("shard");
        (text.contains("func StartKVServer(") && imports_raft && !is_other).then_some(service)
    }

    pub(crate) fn unrecorded(package: &str, imported: Vec<String>) -> Self {
        Self { package: package.into(), tested_package: package.into(), imported: Some(imported) }
    }

    /// False if its tests run without a recorder, so that only the tester judges them.
    pub fn is_recorded(&self) -> bool {
        self.imported.is_none()
    }

    /// False if its tests run without the student's Raft, as those of `kvsrv` do.
    pub(crate) fn uses_raft(&self, lab: &Lab) -> bool {
        self.package == lab.package
            || self.imported.as_ref().is_none_or(|imported| imported.contains(&lab.package))
    }

    /// Its package, such as `kvraft`.
    pub fn package(&self) -> &str {
        &self.package
    }

    /// The package whose tests run: its own, or `rsm` below it if the user has named that.
    pub fn tested_package(&self) -> &str {
        &self.tested_package
    }

    /// The same lab with the tests of its package `rsm`, if it has one.
    pub fn state_machine(&self, lab: &Lab) -> Option<Self> {
        let tested_package = format!("{}/{STATE_MACHINE}", self.package);
        (!lab.go_files(&tested_package).is_empty()).then(|| Self {
            package: self.package.clone(),
            tested_package,
            imported: None,
        })
    }

    /// True if the tests are those of `rsm`, which use neither the clerk nor the server.
    pub fn tests_state_machine(&self) -> bool {
        self.tested_package != self.package
    }

    /// Its own package, and those below it that are not the course's: its state machine, or all that
    /// an unrecorded lab imports.
    pub(crate) fn packages(&self, lab: &Lab) -> Vec<String> {
        let below = self
            .imported
            .clone()
            .unwrap_or_else(|| Vec::from_iter(self.state_machine(lab).map(|it| it.tested_package)));
        let below = below.into_iter().filter(|package| !is_of_tester(&format!("{package}/")));
        [self.package.clone()].into_iter().chain(below).collect()
    }

    /// The files that the student has written.
    pub(crate) fn files(&self, lab: &Lab) -> Vec<String> {
        let files = self.packages(lab).into_iter().flat_map(|package| lab.go_files(&package));
        files.filter(|file| !is_of_tester(file)).collect()
    }
}
