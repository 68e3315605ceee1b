//! The errors in JSON.

use std::fmt;

/// An error at a position in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JsonProblem {
    /// The value has the wrong type.
    Unexpected {
        /// The value, or its kind.
        found: String,
        /// The expected kind.
        expected: JsonKind,
    },
    /// A field is missing.
    MissingField(String),
    /// No field has this name.
    UnknownField {
        /// The name as it is written in the text.
        name: String,
        /// The names of the valid fields.
        known: &'static [&'static str],
    },
    /// No variant has this name.
    UnknownVariant {
        /// The name as it is written in the text.
        name: String,
        /// The names of the valid variants.
        known: &'static [&'static str],
    },
    /// A comma, or the end of a list or an object, is missing before this character.
    NoComma {
        /// The character that ends the list or the object.
        end: char,
        /// The character that is there instead; none at the end of the text.
        found: Option<char>,
    },
    /// A colon is missing between the name of a field and this character.
    NoColon {
        /// The name of the field before the missing colon.
        name: String,
        /// The character that is there instead; none at the end of the text.
        found: Option<char>,
    },
    /// A value is missing before this character.
    NoValue(Option<char>),
    /// The name of a field is missing before this character.
    NoName(Option<char>),
    /// A word that is neither a value nor in quotes.
    Word(String),
    /// A string has no closing quote. The value is the beginning of the string.
    NoEnd(String),
    /// Something follows the value.
    Trailing,
    /// Anything else, in English.
    Other(String),
}

/// A kind of value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JsonKind {
    /// A number without a fraction.
    WholeNumber,
    /// A string.
    Text,
    /// `true` or `false`.
    Flag,
    /// Values in square brackets.
    List,
    /// Named values in braces.
    Object,
    /// The name of a field or of a variant.
    Name,
    /// Any other kind, as described by the deserializer that expects it.
    Other(String),
}

impl fmt::Display for JsonKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::WholeNumber => "an integer",
            Self::Text => "a string",
            Self::Flag => "true or false",
            Self::List => "a list",
            Self::Object => "an object",
            Self::Name => "a single name",
            Self::Other(kind) => kind,
        })
    }
}

impl From<String> for JsonProblem {
    fn from(why: String) -> Self {
        Self::Other(why)
    }
}

impl From<&str> for JsonProblem {
    fn from(why: &str) -> Self {
        Self::Other(why.into())
    }
}

/// Describes the character that was found. None means the end of the text.
fn found(letter: Option<char>) -> String {
    letter.map_or_else(|| "end of input".into(), |letter| format!("{letter:?}"))
}

/// Names to choose from, as serde lists them.
fn one_of(names: &[&str]) -> String {
    let quoted: Vec<_> = names.iter().map(|name| format!("`{name}`")).collect();
    match quoted.as_slice() {
        [one] => one.clone(),
        [one, two] => format!("{one} or {two}"),
        many => format!("one of {}", many.join(", ")),
    }
}

impl fmt::Display for JsonProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unexpected { found, expected } => {
                write!(f, "expected {expected}, found {found}")
            }
            Self::MissingField(name) => write!(f, "missing field `{name}`"),
            Self::UnknownField { name, known: [] } => {
                write!(f, "unknown field `{name}`, there are no fields")
            }
            Self::UnknownField { name, known } => {
                write!(f, "unknown field `{name}`, expected {}", one_of(known))
            }
            Self::UnknownVariant { name, known: [] } => {
                write!(f, "unknown variant `{name}`, there are no variants")
            }
            Self::UnknownVariant { name, known } => {
                write!(f, "unknown variant `{name}`, expected {}", one_of(known))
            }
            Self::NoComma { end, found: next } => {
                write!(f, "expected a comma or {end:?}, found {}", found(*next))
            }
            Self::NoColon { name, found: next } => {
                write!(f, "expected a colon after {name:?}, found {}", found(*next))
            }
            Self::NoValue(next) => write!(f, "expected a value, found {}", found(*next)),
            Self::NoName(next) => write!(f, "expected a quoted field name, found {}", found(*next)),
            Self::Word(word) => write!(f, "invalid value {word}; strings must be quoted"),
            Self::NoEnd(start) => write!(f, "unterminated string starting with {start:?}"),
            Self::Trailing => f.write_str("trailing characters: expected a single object"),
            Self::Other(why) => f.write_str(why),
        }
    }
}
