//! Finds the *daemons* of a lab since 2026: the programs in its folder `main` that the tester starts,
//! once for each server.

use crate::error::Result;
use crate::hooks::package_clause;
use crate::overlay::Overlay;

/// Ends a daemon together with its tester.
pub(crate) const ORPHAN: &str = include_str!("../go/recorder/mit/orphan.go");

pub(crate) struct Daemon {
    /// Its file, such as `main/raft1d.go`.
    pub(crate) source: String,
    /// The package of its server.
    pub(crate) package: String,
    /// The function of that package that makes the server.
    pub(crate) constructor: String,
}

impl Daemon {
    /// The daemons that the overlay's tests can start.
    pub(crate) fn all(overlay: &Overlay) -> Result<Vec<Self>> {
        let (lab, mut daemons) = (overlay.lab(), Vec::new());
        if lab.go_files(&lab.sibling("tester1/sockrpc")).is_empty() {
            return Ok(daemons);
        }
        let served = match overlay.service() {
            Some(service) if service.is_recorded() => vec![service.tested_package().to_owned()],
            Some(service) => service.packages(lab),
            None => vec![lab.package.clone()],
        };
        for file in overlay.parse_leniently(&lab.source_files(&lab.sibling("main")))? {
            let is_imported = |package: &&String| {
                file.imports().any(|it| it.unquoted() == lab.import_path(package))
            };
            let call = file.nodes().find(|it| it.callee() == "InitDaemon");
            let constructor = call.and_then(|call| call.children("Args").nth(1)?.child("Sel"));
            if let Some((package, constructor)) = served.iter().find(is_imported).zip(constructor) {
                let (source, constructor) = (file.name.clone(), constructor.text().to_owned());
                daemons.push(Self { source, package: package.clone(), constructor });
            }
        }
        Ok(daemons)
    }

    /// The name by which the tester starts it.
    pub(crate) fn name(&self) -> &str {
        self.source.rsplit('/').next().unwrap_or_default().trim_end_matches(".go")
    }
}

/// For real time without a recorder, which would do this itself.
pub(crate) fn end_with_tester(overlay: &mut Overlay) -> Result<()> {
    let tester = overlay.lab().sibling("tester1");
    let edits = overlay.edit(&overlay.lab().source_files(&tester), |file, edits| {
        let starts = file.functions().filter(|it| it.is("", "InitDaemon"));
        starts.for_each(|start| edits.begin(start.body, "recExitWithTester()"));
    })?;
    if edits > 0 {
        let text = ORPHAN.replace("package raft", &package_clause(overlay, &tester)?);
        overlay.put(&format!("{tester}/raft_sim_orphan.go"), text);
    }
    Ok(())
}
