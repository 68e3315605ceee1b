//! Finds or installs system packages. xtask installs a package only if that needs no password or
//! confirmation. Otherwise it prints the install command for the user.

use std::fs;
use std::path::Path;

use anyhow::{Result, bail};

use crate::sh;

/// A program that comes from the system's package manager.
pub(crate) struct Package {
    /// The name to show in messages.
    pub(crate) name: &'static str,
    /// The names of its packages on Debian.
    pub(crate) debian: &'static [&'static str],
    /// Pairs of a package manager and the command that installs this package with it.
    pub(crate) lines: &'static [(&'static str, &'static str)],
}

impl Package {
    /// Returns the result of `find`. Installs the package first if it is missing and that is
    /// possible.
    ///
    /// # Errors
    /// The package is missing and cannot be installed. The message has the install command.
    pub(crate) fn ensure<T>(&self, find: impl Fn() -> Option<T>) -> Result<T> {
        if let Some(found) = find() {
            return Ok(found);
        }
        if can_install() {
            install(self.debian)?;
        }
        match find() {
            Some(found) => Ok(found),
            None => bail!("{} is missing; type: {}", self.name, self.line(sh::is_on_path)),
        }
    }

    /// The install command for the first package manager that this machine has.
    fn line(&self, is_here: impl Fn(&str) -> bool) -> &'static str {
        let fits = self.lines.iter().find(|(manager, _)| is_here(manager));
        fits.or(self.lines.first()).map_or("(see its own page)", |(_, line)| line)
    }
}

/// Returns true if xtask can install a package without asking the user: it runs as root on Debian.
/// Ubuntu is excluded, because its package `chromium` only points to a snap.
fn can_install() -> bool {
    let release = fs::read_to_string("/etc/os-release").unwrap_or_default();
    let is_debian = release.lines().any(|line| line == "ID=debian");
    let uid = sh::read(sh::command("id", Path::new("/")).arg("-u"));
    is_debian && uid.is_ok_and(|uid| uid == "0") && sh::is_on_path("apt-get")
}

fn install(packages: &[&str]) -> Result<()> {
    println!("installing {}, about a minute", packages.join(" and "));
    let apt_get = || {
        let mut command = sh::command("apt-get", Path::new("/"));
        command.env("DEBIAN_FRONTEND", "noninteractive");
        command
    };
    sh::run(apt_get().args(["update", "--quiet"]))?;
    let install = ["install", "--yes", "--quiet", "--no-install-recommends"];
    sh::run(apt_get().args(install).args(packages))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_to_type_is_for_the_package_manager_that_is_here() {
        let lines = &[("apt-get", "apt-get install it"), ("brew", "brew install it")];
        let package = Package { name: "it", debian: &[], lines };
        assert_eq!(package.line(|manager| manager == "brew"), "brew install it");
        assert_eq!(package.line(|_| true), "apt-get install it");
        assert_eq!(package.line(|_| false), "apt-get install it");
    }
}
