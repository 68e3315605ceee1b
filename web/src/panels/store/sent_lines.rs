//! The history of sent lines, for the Up and Down keys.

#[derive(Debug, Default)]
pub(super) struct SentLines {
    lines: Vec<String>,
    /// Number of steps back from the line that is being typed.
    back: usize,
    /// The text that the user had typed before pressing Up. It is restored when the user steps
    /// forward past the newest line.
    draft: String,
}

impl SentLines {
    pub(super) fn add(&mut self, line: String) {
        self.back = 0;
        if self.lines.last() != Some(&line) {
            self.lines.push(line);
        }
    }

    /// Steps back in the history and returns that line. Returns `None` at the oldest line.
    pub(super) fn earlier(&mut self, shown: String) -> Option<String> {
        let at = self.lines.len().checked_sub(self.back + 1)?;
        if self.back == 0 {
            self.draft = shown;
        }
        self.back += 1;
        self.lines.get(at).cloned()
    }

    /// Returns true if `shown` has come from the history, and was not edited since.
    pub(super) fn is_recalled(&self, shown: &str) -> bool {
        self.lines.get(self.lines.len() - self.back).is_some_and(|line| line == shown)
    }

    pub(super) fn later(&mut self) -> Option<String> {
        self.back = self.back.checked_sub(1)?;
        match self.back {
            0 => Some(std::mem::take(&mut self.draft)),
            back => self.lines.get(self.lines.len() - back).cloned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn earlier_lines_come_back_and_so_does_the_draft() {
        let mut lines = SentLines::default();
        assert_eq!(lines.earlier("dra".into()), None);
        lines.add("get x".into());
        lines.add("get y".into());
        lines.add("get y".into());
        assert_eq!(lines.earlier("dra".into()).as_deref(), Some("get y"));
        assert_eq!(lines.earlier("get y".into()).as_deref(), Some("get x"));
        assert_eq!(lines.earlier("get x".into()), None);
        assert_eq!(lines.later().as_deref(), Some("get y"));
        assert_eq!(lines.later().as_deref(), Some("dra"));
        assert_eq!(lines.later(), None);
    }
}
