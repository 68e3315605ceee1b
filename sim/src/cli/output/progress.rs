//! A line on the terminal that shows how far long work is, how fast it goes, and the time left.

use std::fmt::Write;
use std::io::Read;
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressState, ProgressStyle};
use raft_model::scenario::{Scenario, ScenarioError};
use raft_world::ClusterVariant;
use raft_world::judge::{Verdict, judge, watch};

use super::{Output, Verbosity};

/// A scenario with fewer virtual seconds ends too soon for a bar.
const LONG_SECONDS: u64 = 600;

/// The line is redrawn this often even if no item finishes, so that slow work does not look dead.
const TICK: Duration = Duration::from_millis(200);

/// Counts finished items, and shows them as a bar.
#[derive(Debug)]
pub(crate) struct Progress {
    shown: bool,
    what: &'static str,
    all: u64,
    done: u64,
    start: Instant,
    /// The work ends after this time, even if items are left.
    limit: Option<Duration>,
    /// None while the line is not on the terminal.
    bar: Option<ProgressBar>,
}

impl Progress {
    /// `what` names the items, such as `seeds`, and `all` is their number.
    pub(crate) fn new(out: &Output, what: &'static str, all: u64) -> Self {
        let start = Instant::now();
        let mut progress =
            Self { shown: out.progress, what, all, done: 0, start, limit: None, bar: None };
        progress.show("");
        progress
    }

    /// Tells that the work ends after `limit`, even if items are left.
    pub(crate) fn at_most(mut self, limit: Option<Duration>) -> Self {
        self.limit = limit;
        self.clear();
        self.show("");
        self
    }

    /// Counts one more finished item.
    pub(crate) fn step(&mut self, note: &str) {
        self.done += 1;
        self.show(note);
    }

    /// Sets the number of finished items.
    pub(crate) fn at(&mut self, done: u64) {
        if self.done != done || self.bar.is_none() {
            self.done = done;
            self.show("");
        }
    }

    fn show(&mut self, note: &str) {
        if !self.shown {
            return;
        }
        let style = self.bar.is_none().then(|| self.style());
        let bar = self.bar.get_or_insert_with(|| ProgressBar::new(self.all));
        if let Some(style) = style {
            bar.set_style(style);
            bar.enable_steady_tick(TICK);
        }
        bar.set_position(self.done);
        if bar.message() != note {
            bar.set_message(note.to_owned());
        }
    }

    fn style(&self) -> ProgressStyle {
        let Self { what, all, start, limit, .. } = *self;
        // The estimate of indicatif would begin anew after each `clear`.
        let pace = move |state: &ProgressState, line: &mut dyn Write| {
            let has_rate = !what.starts_with("seconds");
            let _ = line.write_str(&pace(state.pos(), all, start.elapsed(), limit, has_rate));
        };
        style(&format!("{{bar:24}} {{human_pos}}/{{human_len}} {what}{{pace}}{{wide_msg}}"))
            .with_key("pace", pace)
    }

    /// Removes the line, so that other lines can be printed. The next item brings it back.
    pub(crate) fn clear(&mut self) {
        if let Some(bar) = self.bar.take() {
            bar.finish_and_clear();
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.clear();
    }
}

/// The rate and the time left, each after a comma.
#[expect(clippy::cast_precision_loss, reason = "to look at")]
fn pace(done: u64, all: u64, spent: Duration, limit: Option<Duration>, has_rate: bool) -> String {
    if done == 0 {
        return format!(", {:#}", HumanDuration(spent));
    }
    let rate = done as f64 / spent.as_secs_f64();
    let left = Duration::try_from_secs_f64(all.saturating_sub(done) as f64 / rate);
    let left = left.unwrap_or_default().min(limit.unwrap_or(Duration::MAX).saturating_sub(spent));
    let rate = match rate {
        _ if !has_rate => String::new(),
        10.0.. => format!(", {rate:.0}/s"),
        1.0.. => format!(", {rate:.1}/s"),
        _ => format!(", {:.1} s each", 1.0 / rate),
    };
    format!("{rate}, {:#} left", HumanDuration(left))
}

fn style(template: &str) -> ProgressStyle {
    let style = ProgressStyle::with_template(template);
    style.unwrap_or_else(|_| ProgressStyle::default_bar()).progress_chars("━╸ ")
}

impl Output {
    /// The same output with one status line in place of all bars, and with details only if asked for.
    pub(crate) fn with_status_line(&self, has_details: bool) -> Self {
        let verbosity = if has_details { Verbosity::All } else { Verbosity::WithoutDetails };
        let status = Some(self.bar(None, "{elapsed:>5}  {spinner} {wide_msg}"));
        Self { verbosity, status, progress: false, ..self.clone() }
    }

    pub(crate) fn show_status(&self, text: String) {
        if let Some(status) = &self.status {
            status.set_message(text);
        }
    }

    pub(crate) fn clear_status(&self) {
        self.status.iter().for_each(ProgressBar::finish_and_clear);
    }

    pub(super) fn above_status(&self, print: impl FnOnce()) {
        match &self.status {
            Some(status) => status.suspend(print),
            None => print(),
        }
    }

    /// Shows `what` and the elapsed time during work of unknown length. `work` must not print.
    pub(crate) fn waiting<T>(&self, what: &str, work: impl FnOnce() -> T) -> T {
        let bar = self.bar(None, "{spinner} {msg}, {elapsed}").with_message(what.to_owned());
        let result = work();
        bar.finish_and_clear();
        result
    }

    /// Judges a scenario. A long one shows its virtual time as a bar.
    ///
    /// # Errors
    /// The scenario cannot be run.
    pub(crate) fn judge(
        &self,
        scenario: &Scenario,
        variant: ClusterVariant,
    ) -> Result<Verdict, ScenarioError> {
        let seconds = scenario.settled_us() / 1_000_000;
        // A run that is watched is slower.
        if !self.progress || seconds < LONG_SECONDS {
            return judge(scenario, variant);
        }
        let mut progress = Progress::new(self, "virtual seconds", seconds);
        watch(scenario, variant, false, &mut |it| progress.at(seconds.min(it.at_us / 1_000_000)))
    }

    /// Shows how much of `from` has been read by `work`. `bytes` is its size, if that is known.
    pub(crate) fn reading<T>(
        &self,
        from: impl Read,
        bytes: Option<u64>,
        work: impl FnOnce(&mut dyn Read) -> T,
    ) -> T {
        let template = match bytes {
            Some(_) => "{bar:24} {bytes}/{total_bytes}, {bytes_per_sec}, {eta} left",
            None => "{spinner} {bytes}, {bytes_per_sec}",
        };
        let bar = self.bar(bytes, template);
        let result = work(&mut bar.wrap_read(from));
        bar.finish_and_clear();
        result
    }

    /// Shows the lines that are given to its `set_message`, each time in place of the last.
    pub(crate) fn live_text(&self) -> ProgressBar {
        self.bar(None, "{msg}\n{spinner} {elapsed}")
    }

    fn bar(&self, all: Option<u64>, template: &str) -> ProgressBar {
        if !self.progress {
            return ProgressBar::hidden();
        }
        let bar = all.map_or_else(ProgressBar::no_length, ProgressBar::new);
        bar.set_style(style(template));
        bar.enable_steady_tick(TICK);
        bar
    }
}
