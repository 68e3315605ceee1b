//! `cargo xtask screenshots`: takes the pictures of `docs/playground.md`. They show the built page
//! at fixed seeds and moments.

use anyhow::Result;

use crate::built_page;
use crate::project::Project;
use crate::sh;

/// Takes the pictures with these names. Without a name, takes all.
///
/// # Errors
/// There is no built page or no browser, or a name is unknown.
pub(crate) fn screenshots(project: &Project, names: &[String]) -> Result<()> {
    let pictures = project.root.join("docs").join("pictures");
    sh::run(built_page::script(project, "pictures")?.arg("--").arg(pictures).args(names))
}
