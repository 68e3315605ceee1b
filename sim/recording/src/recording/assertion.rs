//! The moment at which a unit test first fails, with what its peer has done before.
//!
//! The recorder writes it as a note with the field `assertion`. A panic and a timeout count, too. Its
//! facts name the test's calls, such as `becomeLeader()`, which are no events of a cluster.

use raft_model::say;
use raft_model::scenario::{Moment, TextStyle};
use strum::{EnumString, IntoStaticStr, VariantNames};

use super::source::Quote;
use super::{Action, Recording, Source};

/// What a fact of a failed assertion tells. Those after a `Call` belong to that call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum AssertionFactKind {
    /// The row of the test's table.
    Row,
    /// A call by the test. Its line is the one at which another peer sent the message.
    Call,
    /// The state of the peer before the call.
    Before,
    /// The user's functions that the call has reached.
    Ran,
    /// A field, with its old and its new value.
    Changed,
    /// A message.
    Sent,
}

impl AssertionFactKind {
    /// Its word in recordings and in JSON.
    pub fn word(self) -> &'static str {
        self.into()
    }

    /// The word in front of such a fact.
    pub fn label(self, style: TextStyle) -> &'static str {
        match self {
            Self::Row => say!(style, &"row", &"用例"),
            Self::Call => say!(style, &"came in", &"输入"),
            Self::Before => say!(style, &"before", &"此前"),
            Self::Ran => say!(style, &"ran", &"执行了"),
            Self::Changed => say!(style, &"changed", &"修改了"),
            Self::Sent => say!(style, &"sent", &"发送了"),
        }
    }
}

/// One thing that led to a failed assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssertionFact<Places = Vec<Quote>> {
    /// What it tells.
    pub kind: AssertionFactKind,
    /// In the names of the user's program.
    pub text: String,
    /// True if the assertion reads the field or the messages.
    pub is_asserted: bool,
    /// The user's line that did it. An asserted fact also has the line that called that function.
    pub places: Places,
}

/// The field `assertion` of a note.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Assertion {
    pub(super) peer: u64,
    pub(super) facts: Vec<AssertionFact<Source>>,
}

/// The first failed assertion of a unit test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailedAssertion {
    /// The moment just after it.
    pub moment: Moment,
    /// The test's message.
    pub message: String,
    /// The line at which the test was.
    pub quote: Option<Quote>,
    /// The user's number of the peer that it reads, or else of the one that was called last.
    pub peer: u64,
    /// In the order of the calls.
    pub facts: Vec<AssertionFact>,
}

impl Recording {
    /// The assertion at which the recorded test has first failed.
    pub fn failed_assertion(&self) -> Option<FailedAssertion> {
        let line = self.assertion_line?;
        let Action::Note(note) = &self.events[line].action else { return None };
        let assertion = note.assertion.as_ref()?;
        let fact = |AssertionFact { kind, text, is_asserted, places }: &AssertionFact<Source>| {
            let own = places.iter().take_while(|place| !place.contains("_test.go:")).count();
            let quotes = (0..own).filter_map(|depth| self.quote_of(&places[depth..own]));
            let places = quotes.take(1 + usize::from(*is_asserted)).collect();
            AssertionFact { kind: *kind, text: text.clone(), is_asserted: *is_asserted, places }
        };
        (self.id_of(assertion.peer) != 0).then(|| FailedAssertion {
            moment: self.moment_of(line),
            message: note.text.clone(),
            quote: self.quote(line),
            peer: assertion.peer,
            facts: assertion.facts.iter().map(fact).collect(),
        })
    }
}
