//! Texts in English and in Chinese, for the terminal and for the page.

use crate::scenario::Span;
use crate::scenario::faults::Millis;

/// The place where a text is shown. It decides the language, and how peers and times are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextStyle {
    /// The terminal, reports and traces: English with short names, `n3` and `1.500 ms`.
    Terminal,
    /// The page in English: `peer 3` and `1.5 ms`.
    English,
    /// The page in Chinese: `节点 3` and `1.5 ms`.
    Chinese,
}

impl TextStyle {
    /// Returns `self`. The page's `Lang` has a method of the same name, so `say!` accepts both.
    pub const fn text_style(self) -> Self {
        self
    }
}

/// Formatting of values. The tables of faults name these functions as units of their fields.
impl TextStyle {
    pub(crate) fn peer(self, id: u64) -> String {
        match self {
            Self::Terminal => format!("n{id}"),
            Self::English => format!("peer {id}"),
            Self::Chinese => format!("节点 {id}"),
        }
    }

    pub(crate) fn number<N>(self, number: N) -> N {
        number
    }

    /// Formats a share in thousandths. The page shows a percentage, which is easier to read.
    pub(crate) fn share(self, permille: u32) -> String {
        match (self, permille % 10) {
            (Self::Terminal, _) => format!("{permille}‰"),
            (_, 0) => format!("{} %", permille / 10),
            (_, tenths) => format!("{}.{tenths} %", permille / 10),
        }
    }

    pub(crate) fn time(self, us: u64) -> String {
        let (ms, tenths) = (us / 1_000, us % 1_000 / 100);
        match self {
            Self::English | Self::Chinese if us % 1_000 == tenths * 100 && tenths > 0 => {
                format!("{ms}.{tenths} ms")
            }
            Self::Terminal | Self::English | Self::Chinese => Millis(us).to_string(),
        }
    }

    pub(crate) fn span(self, span: Span) -> String {
        let (min, max) = (self.time(span.min_us), self.time(span.max_us));
        match self {
            Self::English | Self::Chinese if min == max => max,
            Self::Terminal | Self::English => format!("{min} to {max}"),
            Self::Chinese => format!("{min} 到 {max}"),
        }
    }
}

/// Writes one text in every language, and returns it in the language of the first argument: a
/// [`TextStyle`] or the page's `Lang`.
///
/// - `say!(style, "peer {id}", "节点 {id}")` is a `String`. Braces name variables in scope, as in
///   `format!`.
/// - `say!(style, &"nobody", &"没有节点")` is a `&'static str`. Nothing is formatted or allocated.
///
/// The `match` has no fallback on purpose: with a new language, no text compiles until it is
/// translated.
#[macro_export]
macro_rules! say {
    ($style:expr, &$english:expr, &$chinese:expr $(,)?) => {
        match $style.text_style() {
            $crate::scenario::TextStyle::Terminal | $crate::scenario::TextStyle::English => {
                $english
            }
            $crate::scenario::TextStyle::Chinese => $chinese,
        }
    };
    ($style:expr, $english:literal, $chinese:literal $(,)?) => {
        match $style.text_style() {
            $crate::scenario::TextStyle::Terminal | $crate::scenario::TextStyle::English => {
                format!($english)
            }
            $crate::scenario::TextStyle::Chinese => format!($chinese),
        }
    };
}

/// Describes every variant of an enum of faults, in the order in which menus offer them:
///
/// ```text
/// Variant { field: unit = usual value }
///     "Verb on its button" "……" ["Verb below the name of its object" "……"]
///     "sentence once it is done" "……"
///     if condition under which it applies, survivable: false;
/// ```
///
/// - Units are functions of [`TextStyle`]. `field @ value` describes that value alone.
/// - Without a condition the fault always applies. Raft survives it unless the row says `false`.
/// - `of peer` lets all texts use the peer's name. A verb that uses it needs the one in brackets.
macro_rules! describe {
    (
        $fault:ident $(of $subject:ident)? $(, $state:ident: $State:ty)?;
        $(
            $variant:ident
            $({ $($field:ident $(@ $exact:literal)?: $unit:ident = $usual:expr),+ })?
            $verb:literal $verb_zh:literal $([$short:literal $short_zh:literal])?
            $sentence:literal $sentence_zh:literal
            $(if $applies:expr)? $(, survivable: $survivable:literal)?;
        )+
    ) => {
        #[allow(unused_variables, reason = "not every text names every value")]
        impl $fault {
            /// All faults of this kind, with usual values, in the order in which menus offer them.
            pub const ALL: &'static [Self] = &[$(Self::$variant $({ $($field: $usual),+ })?),+];

            /// The label of the fault's button, such as `Fill the disk`.
            pub fn verb(self, style: $crate::scenario::TextStyle $(, $subject: u64)?) -> String {
                $(let $subject = style.peer($subject);)?
                match self {$(
                    Self::$variant $({ $($field $(: $field @ $exact)?),+ })? => {
                        $($(let $field = style.$unit($field);)+)?
                        $crate::say!(style, $verb, $verb_zh)
                    }
                )+}
            }

            /// The label without the name of the peer. None if [`verb`](Self::verb) names no peer.
            pub fn short_verb(self, style: $crate::scenario::TextStyle) -> Option<&'static str> {
                match self {$(
                    Self::$variant $({ $($field $(: $field @ $exact)?),+ })? => {
                        None $(.or(Some($crate::say!(style, &$short, &$short_zh))))?
                    }
                )+}
            }

            /// The text that describes the affected object after the fault, such as `is full`.
            pub fn sentence(self, style: $crate::scenario::TextStyle $(, $subject: u64)?) -> String {
                $(let $subject = style.peer($subject);)?
                match self {$(
                    Self::$variant $({ $($field $(: $field @ $exact)?),+ })? => {
                        $($(let $field = style.$unit($field);)+)?
                        $crate::say!(style, $sentence, $sentence_zh)
                    }
                )+}
            }

            /// Returns true if the fault would change anything now.
            pub fn applies(self $(, $state: $State)?) -> bool {
                match self {$(
                    Self::$variant $({ $($field $(: $field @ $exact)?),+ })? => {
                        true $(&& $applies)?
                    }
                )+}
            }

            /// Returns true if Raft keeps its guarantees under this fault.
            pub fn is_survivable(self) -> bool {
                match self {$(
                    Self::$variant $({ $($field $(: $field @ $exact)?),+ })? => {
                        true $(&& $survivable)?
                    }
                )+}
            }
        }
    };
}

/// Lets the terminal print faults as their sentences.
macro_rules! display_sentences {
    ($($fault:ident)+) => {$(
        impl std::fmt::Display for $fault {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(&self.sentence($crate::scenario::TextStyle::Terminal))
            }
        }
    )+};
}

pub(crate) use {describe, display_sentences};
