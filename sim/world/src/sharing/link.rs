//! A run as one short text, for links.
//!
//! The text begins with a character for the version. The rest is base64 with the URL alphabet and
//! without padding. It encodes a checksum (CRC-32, big-endian), followed by the deflated (RFC 1951)
//! JSON of a [`SharedRun`]. In an address the text comes after the `#`, so that browsers do not
//! send it to a server.
//!
//! A link has at most 8 KiB, and 20 commands take about 1,000 bytes. Its JSON has at most 1 MiB
//! when it is written, and 4 MiB when it is read. `raft-sim` takes a link in place of a scenario.
//!
//! Links and files are untrusted input. So sizes are checked before anything is read, the lengths
//! of lists are checked before the lists are stored, and unknown fields are refused.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use raft_model::input::json::{self, JsonError, Value};
use raft_model::scenario::{
    EVENTS_MAX, Moment, Quantity, RUN_US_MAX, Scenario, ScenarioError, in_range,
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::sharing::lesson::Lesson;
use crate::world::World;

/// The first character of a link.
pub const LINK_VERSION: char = '1';
/// Longest link that is read or written.
pub const LINK_BYTES_MAX: usize = 8 << 10;
/// Longest file that is read.
pub(crate) const FILE_BYTES_MAX: usize = 1 << 20;
/// The maximum size of a link's content after decompression.
pub const INFLATED_BYTES_MAX: usize = 4 << 20;

/// Runs with more JSON than this have never fitted into a link.
const LINK_JSON_BYTES_MAX: usize = INFLATED_BYTES_MAX / 4;
const CHECKSUM_BYTES: usize = 4;
/// The level of compression. Higher ones save little.
const LEVEL: u8 = 9;
const VIEW_MAX: usize = 32;
const VIEW_NAME_BYTES_MAX: usize = 32;
const VIEW_TEXT_BYTES_MAX: usize = 256;

/// A run that one person shares with another, with the moment and the view to show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SharedRun {
    /// The run.
    pub scenario: Scenario,
    /// The moment at which the run is opened, or `None` for its beginning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moment: Option<Moment>,
    /// View settings of the page, as texts by name. `program` is the version that made the link.
    /// `digest` has a number of events and the digest there, to check that the run is still the
    /// same. With `play`, a speed such as `1/4` or `slow`, the run goes on at once.
    ///
    /// Besides the values in `docs/scenario.md`, the playground writes these:
    ///
    /// - `beat`, `step`: the reader's place in a lesson, as a beat from 0 or, with tasks, as the
    ///   moments of its steps.
    /// - `puzzle`, `guesses`, `hints`, `name`: a puzzle's id, the positions of the guessed causes,
    ///   the number of hints, and a name. The commands are the moves, and the moment is the end.
    ///   All else comes from the playground's copy of the puzzle.
    /// - `joined`: a digit for each command, 1 if it belongs to the same move as the previous one.
    /// - names for parts of a tool in `tab`, and a number that identifies the `Ready` in `phase`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub view: BTreeMap<String, String>,
    /// The lesson that belongs to the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scene: Option<Lesson>,
}

/// The reason why the content of a link or a file is not a run.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum ContentError {
    /// The text is not JSON, or its fields are not those of a run.
    #[error(transparent)]
    Json(#[from] JsonError),
    /// The text is a list with this number of items.
    #[error("expected a JSON object, found a list of length {0}")]
    List(usize),
    /// The text is neither an object nor a list.
    #[error("expected a JSON object")]
    NoObject,
}

/// The reason why a link or a file is refused. Nothing was run or changed.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum LinkError {
    /// The link or the file is empty.
    #[error("the link is empty")]
    Empty,
    /// The link or the file is too long.
    #[error("{what} is {bytes} bytes, which exceeds the limit of {max}")]
    TooLong {
        /// `LinkError::LINK` or [`LinkError::FILE`].
        what: &'static str,
        /// The actual length.
        bytes: usize,
        /// The longest legal length.
        max: usize,
    },
    /// The link has another version, or is not a link of this program.
    #[error("unsupported link version {0:?}, expected {LINK_VERSION}")]
    Version(char),
    /// A character is missing, or is not allowed in a link.
    #[error("the link is corrupt: invalid base64")]
    Letters,
    /// The link's checksum is wrong.
    #[error("the link is corrupt: a character is wrong or missing")]
    Checksum,
    /// The link's content cannot be decompressed.
    #[error("the link is corrupt: decompression failed")]
    Deflate,
    /// The decompressed content is larger than any that this program writes.
    #[error("the decompressed link exceeds the limit of {INFLATED_BYTES_MAX} bytes")]
    Bomb,
    /// The content is not a run, for the reason given in English. This crate no longer returns this
    /// variant; it returns [`Content`](Self::Content) instead.
    #[error("not a valid scenario: {0}")]
    Format(String),
    /// The content is not a run.
    #[error("not a valid scenario: {0}")]
    Content(ContentError),
    /// The content is a run that is not valid.
    #[error("cannot run the scenario: {0}")]
    Scenario(#[from] ScenarioError),
}

impl LinkError {
    /// The `what` of a link that is too long.
    pub(crate) const LINK: &str = "the link";
    /// The `what` of a file that is too long.
    pub const FILE: &str = "the file";
}

impl From<Scenario> for SharedRun {
    fn from(scenario: Scenario) -> Self {
        Self { scenario, moment: None, view: BTreeMap::new(), scene: None }
    }
}

impl SharedRun {
    /// Shares the run of a world at its present moment.
    pub fn of(world: &World) -> Self {
        Self { moment: Some(world.moment()), ..Self::from(world.scenario().clone()) }
    }

    /// Checks that the run and its lesson are valid, and that no text is too long.
    ///
    /// # Errors
    /// Returns the first error.
    pub fn validate(&self) -> Result<(), ScenarioError> {
        World::validate_scenario(&self.scenario)?;
        self.moment.map_or(Ok(()), |moment| validate_moment(moment, &self.scenario))?;
        in_range(Quantity::NumberOfViews, self.view.len() as u64, 0, VIEW_MAX as u64)?;
        for (name, text) in &self.view {
            in_range(Quantity::LengthOfViewName, name.len() as u64, 1, VIEW_NAME_BYTES_MAX as u64)?;
            in_range(Quantity::LengthOfView, text.len() as u64, 0, VIEW_TEXT_BYTES_MAX as u64)?;
        }
        let Some(lesson) = &self.scene else { return Ok(()) };
        lesson.validate(self.scenario.at_end().stores())?;
        let mut scenario = &self.scenario;
        for step in &lesson.steps {
            scenario = step.scenario.as_deref().unwrap_or(scenario);
            step.moment.map_or(Ok(()), |moment| validate_moment(moment, scenario))?;
        }
        Ok(())
    }

    /// The end of the run: its moment, or some election time-outs after its last command.
    pub fn end_us(&self) -> u64 {
        self.moment.map_or(self.scenario.settled_us(), |moment| moment.at_us)
    }

    /// Runs the scenario to its moment, or to [`end_us`](Self::end_us) if it has none. This may
    /// take long. To run it in steps, create the world and call [`World::approach`].
    ///
    /// # Errors
    /// Returns an error if the scenario is not valid.
    pub fn play(&self) -> Result<World, ScenarioError> {
        let mut world = World::new(&self.scenario)?;
        match self.moment {
            Some(moment) => world.reach(moment),
            None => world.run_until(self.end_us()),
        }
        Ok(world)
    }

    /// The run as one line of JSON.
    pub fn to_json(&self) -> String {
        // This cannot fail: all keys are texts and all numbers are integers.
        serde_json::to_string(self).unwrap_or_default()
    }

    /// The content of a file: JSON that [`from_file`](Self::from_file) can read.
    ///
    /// # Errors
    /// Returns an error if [`from_file`](Self::from_file) would refuse the file.
    pub fn to_file(&self) -> Result<String, LinkError> {
        self.validate()?;
        let json = self.to_json();
        at_most(LinkError::FILE, json.len(), FILE_BYTES_MAX)?;
        Ok(json)
    }

    /// Reads JSON of a shared run or of a scenario.
    ///
    /// # Errors
    /// Returns an error if the text is neither of them, or if the run is not valid.
    pub fn from_json(json: &str) -> Result<Self, LinkError> {
        let refuse = |error: JsonError| LinkError::Content(error.into());
        let node = json::parse(json).map_err(refuse)?;
        let node = match node.value {
            Value::Object(_) => node,
            // Some programs wrap every value that they write in a list.
            Value::List(items) => match <[_; 1]>::try_from(items) {
                Ok([item]) => item,
                Err(items) => return Err(LinkError::Content(ContentError::List(items.len()))),
            },
            _ => return Err(LinkError::Content(ContentError::NoObject)),
        };
        // A `SharedRun` has a field `scenario`. Read any other object as a bare `Scenario`.
        let shared = match node.get("scenario") {
            Some(_) => Self::deserialize(node).map_err(refuse)?,
            None => Self::from(Scenario::deserialize(node).map_err(refuse)?),
        };
        shared.validate()?;
        Ok(shared)
    }

    /// Reads a file that contains JSON or a link.
    ///
    /// # Errors
    /// See [`from_text`](Self::from_text). The text may have at most `FILE_BYTES_MAX` bytes.
    pub fn from_file(text: &str) -> Result<Self, LinkError> {
        at_most(LinkError::FILE, text.len(), FILE_BYTES_MAX)?;
        Self::from_text(text)
    }

    /// Reads the text of a file: JSON or a link.
    ///
    /// # Errors
    /// See [`from_json`](Self::from_json) and [`from_link`](Self::from_link).
    pub fn from_text(text: &str) -> Result<Self, LinkError> {
        let text = json::without_frame(text);
        if text.starts_with(['{', '[']) { Self::from_json(text) } else { Self::from_link(text) }
    }

    /// The link of this run, which [`from_link`](Self::from_link) can read.
    ///
    /// # Errors
    /// Returns an error if [`from_link`](Self::from_link) would refuse the link. A run that is too
    /// long for a link may still fit into a file.
    pub fn to_link(&self) -> Result<String, LinkError> {
        self.validate()?;
        let json = self.to_json();
        // The page calls this with every frame, so a run that is too long must be refused quickly.
        at_most(LinkError::LINK, json.len(), LINK_JSON_BYTES_MAX)?;
        let deflated = compress_to_vec(json.as_bytes(), LEVEL);
        let mut bytes = crc32fast::hash(&deflated).to_be_bytes().to_vec();
        bytes.extend(deflated);
        let mut link = URL_SAFE_NO_PAD.encode(&bytes);
        link.insert(0, LINK_VERSION);
        at_most(LinkError::LINK, link.len(), LINK_BYTES_MAX)?;
        Ok(link)
    }

    /// Reads a link, alone or after the `#` of an address.
    ///
    /// # Errors
    /// Returns an error if the link is damaged, too long or of another version, or if its run is
    /// not valid.
    pub fn from_link(link: &str) -> Result<Self, LinkError> {
        let text = link.trim();
        let text = text.split_once('#').map_or(text, |(_, text)| text);
        at_most(LinkError::LINK, text.len(), LINK_BYTES_MAX)?;
        let mut rest = text.chars();
        match rest.next().ok_or(LinkError::Empty)? {
            LINK_VERSION => {}
            other => return Err(LinkError::Version(other)),
        }
        let bytes = URL_SAFE_NO_PAD.decode(rest.as_str()).map_err(|_| LinkError::Letters)?;
        let (checksum, deflated) =
            bytes.split_first_chunk::<CHECKSUM_BYTES>().ok_or(LinkError::Checksum)?;
        if crc32fast::hash(deflated) != u32::from_be_bytes(*checksum) {
            return Err(LinkError::Checksum);
        }
        let inflated = decompress_to_vec_with_limit(deflated, INFLATED_BYTES_MAX);
        let json = inflated.map_err(|error| match error.status {
            TINFLStatus::HasMoreOutput => LinkError::Bomb,
            _ => LinkError::Deflate,
        })?;
        let json = String::from_utf8(json).map_err(|_| LinkError::Deflate)?;
        Self::from_json(&json)
    }
}

fn validate_moment(moment: Moment, scenario: &Scenario) -> Result<(), ScenarioError> {
    let last_us = scenario.last_command_us().saturating_add(RUN_US_MAX);
    in_range(Quantity::TimeOfMoment, moment.at_us, 0, last_us)?;
    in_range(Quantity::NumberOfEvents, moment.events, 0, EVENTS_MAX)
}

/// Returns true if a text looks like a link and not like the name of a file.
pub fn looks_like_link(text: &str) -> bool {
    /// Every link is longer than this number of bytes.
    const SHORT: usize = 40;
    let letter = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let bare = text.starts_with(LINK_VERSION) && text.len() >= SHORT && text.chars().all(letter);
    bare || text.contains('#')
}

fn at_most(what: &'static str, bytes: usize, max: usize) -> Result<(), LinkError> {
    if bytes > max { Err(LinkError::TooLong { what, bytes, max }) } else { Ok(()) }
}
