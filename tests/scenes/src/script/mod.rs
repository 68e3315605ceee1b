//! Reading and writing the text of a scene.
//!
//! A step consists of a command line, optional input lines, a line `----`, and the expected output
//! up to a blank line. Output that contains blank lines is enclosed by two pairs of `----`. All
//! other lines are prose: blank lines, and comments that start with `#`.

mod line;

pub(crate) use self::line::{Call, Flag};

/// The line between a command and its output.
const RULE: &str = "----";

/// A scene file.
#[derive(Debug)]
pub(crate) struct Script {
    pub(crate) parts: Vec<ScriptItem>,
}

/// A part of a scene file.
#[derive(Debug)]
pub(crate) enum ScriptItem {
    /// A comment or a blank line, unchanged.
    Prose(String),
    Step(Step),
}

/// One command with its expected output.
#[derive(Clone, Debug, Default)]
pub(crate) struct Step {
    /// The line number of the command, starting at 1.
    pub(crate) line: usize,
    /// The command line, without the backslashes that continue it on the next line.
    pub(crate) command: String,
    /// The lines between the command and the `----`.
    pub(crate) input: Vec<String>,
    /// The expected output.
    pub(crate) expected: Vec<String>,
    /// The lines up to the `----`, unchanged.
    head: Vec<String>,
    /// The line number of the first expected line.
    pub(crate) output_line: usize,
}

/// An error in a scene file: the line number, starting at 1, and the reason.
pub(crate) type Misreading = (usize, String);

/// The lines of a file with their numbers.
struct Lines<'a> {
    lines: std::iter::Peekable<std::iter::Enumerate<std::str::Lines<'a>>>,
    /// The number of the last returned line, starting at 1.
    line: usize,
}

impl<'a> Lines<'a> {
    fn next(&mut self) -> Option<&'a str> {
        let (position, text) = self.lines.next()?;
        self.line = position + 1;
        Some(text)
    }

    fn next_if(&mut self, wanted: impl Fn(&str) -> bool) -> Option<&'a str> {
        let (position, text) = self.lines.next_if(|(_, text)| wanted(text))?;
        self.line = position + 1;
        Some(text)
    }
}

impl Script {
    /// Parses a scene.
    pub(crate) fn parse(text: &str) -> Result<Self, Misreading> {
        let mut lines = Lines { lines: text.lines().enumerate().peekable(), line: 0 };
        let mut parts = Vec::new();
        while let Some(line) = lines.next() {
            let is_prose = line.trim().is_empty() || line.trim_start().starts_with('#');
            parts.push(match is_prose {
                true => ScriptItem::Prose(line.to_owned()),
                false => ScriptItem::Step(Step::parse(line, &mut lines)?),
            });
        }
        if !parts.iter().any(|part| matches!(part, ScriptItem::Step(_))) {
            return Err((1, "the scene expects nothing: it has no step".to_owned()));
        }
        Ok(Self { parts })
    }

    /// The comment at the start, which explains the scene.
    pub(crate) fn heading(&self) -> String {
        let comment = |part: &ScriptItem| match part {
            ScriptItem::Prose(line) => line.strip_prefix('#').map(|text| text.trim().to_owned()),
            ScriptItem::Step(_) => None,
        };
        let lines: Vec<_> = self.parts.iter().map_while(comment).collect();
        lines.join(" ")
    }
}

impl Step {
    fn parse(first: &str, lines: &mut Lines<'_>) -> Result<Self, Misreading> {
        let mut step = Self { line: lines.line, head: vec![first.to_owned()], ..Self::default() };
        let mut command = first.trim().to_owned();
        while let Some(wrapped) = command.strip_suffix('\\') {
            let Some(more) = lines.next() else {
                return Err((step.line, format!("`{first}` goes on, but the file does not")));
            };
            step.head.push(more.to_owned());
            command = format!("{wrapped} {}", more.trim());
        }
        step.command = command;
        loop {
            match lines.next() {
                Some(RULE) => break,
                Some(line) if !line.trim().is_empty() => {
                    step.head.push(line.to_owned());
                    step.input.push(line.to_owned());
                }
                _ => return Err((step.line, format!("`{first}` lacks its `{RULE}`"))),
            }
        }
        step.output_line = lines.line + 1;
        if lines.next_if(|line| line == RULE).is_some() {
            step.output_line += 1;
            step.read_fenced(lines)?;
        } else {
            step.read_plain(lines)?;
        }
        Ok(step)
    }

    /// Reads output up to a blank line. The blank line belongs to the prose.
    fn read_plain(&mut self, lines: &mut Lines<'_>) -> Result<(), Misreading> {
        while let Some(line) = lines.next_if(|line| !line.trim().is_empty()) {
            if line == RULE {
                return Err((lines.line, format!("a second `{RULE}` in one step")));
            }
            self.expected.push(line.to_owned());
        }
        Ok(())
    }

    /// Reads output up to two lines `----`.
    fn read_fenced(&mut self, lines: &mut Lines<'_>) -> Result<(), Misreading> {
        while let Some(line) = lines.next() {
            if line == RULE && lines.next_if(|line| line == RULE).is_some() {
                return Ok(());
            }
            self.expected.push(line.to_owned());
        }
        let command = &self.command;
        Err((self.line, format!("the output of `{command}` lacks its closing `{RULE}` twice")))
    }

    /// The text of the step with `output` instead of the expected output.
    pub(crate) fn with_output(&self, output: &[String]) -> String {
        let fence: &[&str] = match output.iter().any(|line| line.trim().is_empty()) {
            true => &[RULE],
            false => &[],
        };
        let head = self.head.iter().map(String::as_str);
        let output = output.iter().map(String::as_str);
        let fences = fence.iter().copied();
        let body = [RULE].into_iter().chain(fences.clone()).chain(output);
        let end = fences.clone().chain(fences);
        head.chain(body).chain(end).map(|line| format!("{line}\n")).collect()
    }
}

#[cfg(test)]
mod tests;
