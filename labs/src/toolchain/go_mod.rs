//! What a lab's `go.mod` asks of Go.

use std::path::Path;

use crate::go::Go;
use crate::lab::read_source;

/// Since this version, `Stop` and `Reset` take a tick out of a timer's channel, unless `go.mod`
/// names an older one.
const GO_WITH_NEW_TIMERS: u32 = 23;
/// The first Go without the setting `asynctimerchan`, and so without the old timers.
pub(crate) const GO_WITHOUT_OLD_TIMERS: u32 = 27;

/// The text of the file without comments. Empty if the lab has none.
pub(super) struct GoMod(String);

impl GoMod {
    pub(super) fn of(root: &Path) -> Self {
        Self::new(&read_source(&root.join("go.mod")).unwrap_or_default())
    }

    fn new(text: &str) -> Self {
        Self(
            text.lines().flat_map(|line| [line.split("//").next().unwrap_or(line), "\n"]).collect(),
        )
    }

    /// The minor version of the line `go`, or 0.
    pub(super) fn minor(&self) -> u32 {
        self.version().0
    }

    /// True if a Go with this version, such as `go1.27.3`, builds the module.
    pub(super) fn accepts(&self, version: &str) -> bool {
        numbers(version) >= self.version()
    }

    /// True if `go test` has the old timers with the user's Go and this value of `GODEBUG`.
    pub(super) fn has_old_timers(&self, own: Option<Go>, debug: &str) -> bool {
        match own.map(|own| own.minor) {
            Some(..GO_WITH_NEW_TIMERS) => true,
            Some(GO_WITHOUT_OLD_TIMERS..) => false,
            _ => {
                let words = self.0.split_whitespace().chain(debug.split(','));
                let mut values = words.filter_map(|word| word.strip_prefix("asynctimerchan="));
                values.next_back().map_or(self.minor() < GO_WITH_NEW_TIMERS, |value| value != "0")
            }
        }
    }

    fn version(&self) -> (u32, u32) {
        let version = self.0.lines().find_map(|line| {
            let mut words = line.split_whitespace();
            (words.next() == Some("go")).then(|| words.next())?
        });
        numbers(version.unwrap_or_default())
    }
}

/// The minor version and the patch of `go1.22.3` or `1.22`.
pub(super) fn numbers(version: &str) -> (u32, u32) {
    let mut parts = version.split('.').skip(1).map(|part| {
        part.split(|it: char| !it.is_ascii_digit()).next().and_then(|it| it.parse().ok())
    });
    (parts.next().flatten().unwrap_or(0), parts.next().flatten().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_go_older_than_the_line_go_is_not_accepted() {
        let accepts = |text| GoMod::new(text).accepts("go1.27.3");
        assert!(
            ["", "go 1.15", "module go\ngo\t1.27.3 // 1.99", "// go 1.28"].into_iter().all(accepts)
        );
        assert!(!["go 1.27.4", "module a\n\ngo 1.28rc1"].into_iter().any(accepts));
    }

    #[test]
    fn timers_are_those_of_the_users_go_test() {
        for (minor, text, debug, is_old) in [
            (Some(17), "go 1.23", "", true),
            (Some(26), "go 1.22.5", "", true),
            (Some(26), "", "", true),
            (Some(26), "go 1.23", "", false),
            (Some(26), "go 1.23\ngodebug (\n\tasynctimerchan=1\n)", "", true),
            (Some(26), "go 1.23\n// godebug asynctimerchan=1", "", false),
            (Some(26), "go 1.21\ngodebug asynctimerchan=1", "a=1,asynctimerchan=0", false),
            (Some(27), "go 1.15", "", false),
            (None, "go 1.15", "", true),
        ] {
            let own = minor.map(|minor| Go { minor });
            assert_eq!(GoMod::new(text).has_old_timers(own, debug), is_old, "{minor:?}, {text}");
        }
    }
}
