//! Estimates how long the user needs to read the caption.
//!
//! A headline appears with its event. So in slow motion the run has to wait: it looks ahead on a
//! copy of the world for the next event that changes the caption, and slows down just enough to
//! arrive there when the words have been read. An explanation costs that time only once. Afterwards
//! its headline stands alone.

use raft_sim::{EventKind, Moment, World};

/// The reading time of a word, at 230 words a minute, and that of a Chinese character.
const WORD_MS: f64 = 260.0;
const CHARACTER_MS: f64 = 170.0;
const HEADLINE_MS_MIN: f64 = 1_200.0;
/// Keeps the frame with a new caption short.
const EVENTS_AHEAD_MAX: u64 = 2_000;

/// The text of a caption.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Words {
    pub headline: String,
    pub explanation: String,
    /// The explanation describes the present, so it is shown each time.
    pub is_repeated: bool,
    /// The user waits for a reply, so the run must not wait for these words.
    pub is_urgent: bool,
}

impl Words {
    /// Explanations that differ only in their numbers are the same one.
    fn explanation_key(&self) -> String {
        self.explanation.chars().filter(|sign| sign.is_alphabetic()).collect()
    }
}

/// Returns the caption that the page shows for a world.
pub type Describe<'a> = &'a dyn Fn(&World) -> Words;

#[derive(Clone, Debug, Default)]
pub struct Reader {
    shown: Words,
    /// The number of captions so far.
    captions: u64,
    /// The real time of the last frame, and the time at which `shown` has been read.
    now_ms: f64,
    read_ms: f64,
    /// The explanations that were shown long enough.
    known: Vec<String>,
    /// The moment at which the last frame ended.
    moment: Moment,
    /// The last microsecond of `shown`, once the reader has looked ahead.
    last_us: Option<u64>,
}

impl Reader {
    pub fn captions(&self) -> u64 {
        self.captions
    }

    pub fn knows(&self, words: &Words) -> bool {
        self.known.contains(&words.explanation_key())
    }

    /// Notes the caption of `world`. Returns true if it is a new one.
    pub fn look(&mut self, world: &World, describe: Describe<'_>) -> bool {
        self.moment = Moment::of(world);
        let words = describe(world);
        if words == self.shown {
            return false;
        }
        if self.now_ms >= self.read_ms && !self.knows(&self.shown) {
            self.known.push(self.shown.explanation_key());
        }
        let old = std::mem::replace(&mut self.shown, words);
        if old.headline != self.shown.headline {
            self.read_ms = self.now_ms + reading_ms(&self.shown.headline).max(HEADLINE_MS_MIN);
        }
        let is_same =
            (&old.headline, &old.explanation) == (&self.shown.headline, &self.shown.explanation);
        if !is_same && !self.knows(&self.shown) {
            self.read_ms = self.read_ms.max(self.now_ms) + reading_ms(&self.shown.explanation);
        }
        self.captions += 1;
        self.last_us = None;
        true
    }

    /// Starts a frame. Returns the real time since the last one.
    pub fn begin_frame(&mut self, world: &World, describe: Describe<'_>, frame_ms: f64) -> f64 {
        // A gesture or a seek may have changed what comes next.
        self.last_us.take_if(|_| self.moment != Moment::of(world));
        let passed_ms = frame_ms - std::mem::replace(&mut self.now_ms, frame_ms);
        self.look(world, describe);
        passed_ms
    }

    /// By how many microseconds the world may advance in a frame of `passed_ms`. Unhindered, it
    /// would run at `top_speed` at most.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a few seconds")]
    #[expect(clippy::cast_precision_loss, reason = "a few seconds")]
    pub fn allowance_us(
        &mut self,
        world: &World,
        describe: Describe<'_>,
        passed_ms: f64,
        top_speed: f64,
    ) -> u64 {
        let left_ms = self.read_ms - self.now_ms;
        if left_ms <= 0.0 || self.shown.is_urgent {
            return u64::MAX;
        }
        let until_us = world.now_us() + (left_ms * 1_000.0 * top_speed) as u64;
        let last_us =
            *self.last_us.get_or_insert_with(|| last_us(world, describe, &self.shown, until_us));
        let span_us = last_us.saturating_sub(world.now_us());
        (span_us as f64 * passed_ms.max(0.0) / (passed_ms.max(0.0) + left_ms)) as u64
    }
}

/// The last microsecond at which `shown` is still the caption, if that is before `until_us`.
fn last_us(world: &World, describe: Describe<'_>, shown: &Words, until_us: u64) -> u64 {
    let mut copy = world.clone();
    for _ in 0..EVENTS_AHEAD_MAX {
        let happened = copy.happened();
        let Some(next) = copy.upcoming().filter(|next| next.at_us <= until_us) else { break };
        if !copy.step() {
            break;
        }
        let is_silent = next.kind == EventKind::Tick && copy.happened() == happened;
        if !is_silent && describe(&copy) != *shown {
            return next.at_us.saturating_sub(1);
        }
    }
    u64::MAX
}

fn reading_ms(text: &str) -> f64 {
    let is_chinese = |sign: char| ('一'..='鿿').contains(&sign);
    let words = text.split(|sign: char| sign.is_whitespace() || is_chinese(sign));
    let words = words.filter(|word| word.contains(char::is_alphanumeric)).map(|_| WORD_MS);
    words.chain(text.matches(is_chinese).map(|_| CHARACTER_MS)).sum()
}
