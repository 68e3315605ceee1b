//! All texts of the page, in English and in Chinese.
//!
//! Each text is a method of [`Lang`]. The macro `texts!` makes it from a line with both languages,
//! so that a missing translation does not compile. The terms are those of the Raft paper and of
//! TinyKV.

mod actions;
mod bugs;
mod charts;
mod checks;
mod citation;
mod cluster_view;
mod commands;
mod comparison;
mod console;
mod context;
mod errors;
mod events;
mod evidence;
mod explanations;
mod facts;
mod faults;
mod format;
mod ignored_messages;
mod inspector;
mod invariants;
pub(crate) mod language;
mod lesson_editor;
mod lessons;
mod message_filters;
mod message_title;
mod messages;
mod peer_events;
mod quantities;
mod recording;
mod settings;
mod sharing;
mod storage;
mod store_details;
mod store_errors;
#[cfg(test)]
#[path = "tests.rs"]
mod stories;
mod story;
mod story_faults;
mod timeline;
mod toolbar;
mod versions;
mod your_raft;

use raft_sim::TextStyle;

pub use citation::Citation;
pub use errors::InWords;
pub(crate) use format::{Ms, capital, format_ms, grouped};
pub use invariants::{InvariantWords, ViolationWords};
pub use messages::{Field, MessageWords};
pub use settings::SettingWords;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Lang {
    #[default]
    En,
    Zh,
}

impl Lang {
    /// In the order of the menu.
    pub const ALL: [Self; 2] = [Self::En, Self::Zh];

    /// Returns the first language in `tags` that the page supports. A tag looks like `zh-CN`.
    pub fn preferred<'a>(tags: impl IntoIterator<Item = &'a str>) -> Self {
        tags.into_iter().find_map(Self::of_tag).unwrap_or_default()
    }

    pub fn of_tag(tag: &str) -> Option<Self> {
        let is = |code: &str| tag.get(..2).is_some_and(|start| start.eq_ignore_ascii_case(code));
        Self::ALL.into_iter().find(|lang| is(lang.code()))
    }

    /// The language code, for `<html lang>`, for the stored choice and for the translations of
    /// lessons.
    pub fn code(self) -> &'static str {
        match self {
            Self::En => "en",
            Self::Zh => "zh",
        }
    }

    /// The language's name, written in that language.
    pub fn name(self) -> &'static str {
        match self {
            Self::En => "English",
            Self::Zh => "中文",
        }
    }
}

impl From<Lang> for TextStyle {
    fn from(lang: Lang) -> Self {
        match lang {
            Lang::En => Self::English,
            Lang::Zh => Self::Chinese,
        }
    }
}

/// Makes methods of [`Lang`] from lines such as `name { "English" "中文" }` and `name(argument: Type)
/// { "English {argument}" "中文 {argument}" }`.
macro_rules! texts {
    ($($(#[$doc:meta])* $name:ident $(($($argument:ident : $type:ty),+ $(,)?))? { $en:literal $zh:literal })+) => {
        impl $crate::i18n::Lang {
            $($crate::i18n::text!($(#[$doc])* $name $(($($argument: $type),+))? { $en $zh });)+
        }
    };
}

/// Makes one method of [`texts!`].
macro_rules! text {
    ($(#[$doc:meta])* $name:ident { $en:literal $zh:literal }) => {
        $(#[$doc])*
        #[doc = concat!("`` ", $en, " ``")]
        pub fn $name(self) -> &'static str {
            match self {
                Self::En => $en,
                Self::Zh => $zh,
            }
        }
    };
    ($(#[$doc:meta])* $name:ident ($($argument:ident : $type:ty),+) { $en:literal $zh:literal }) => {
        $(#[$doc])*
        #[doc = concat!("`` ", $en, " ``")]
        pub fn $name(self, $($argument: $type),+) -> String {
            match self {
                Self::En => format!($en),
                Self::Zh => format!($zh),
            }
        }
    };
}

use text;
use texts;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_language_that_the_page_speaks_is_taken() {
        assert_eq!(Lang::preferred(["fr", "zh-CN", "en"]), Lang::Zh);
        assert_eq!(Lang::preferred(["EN-us", "zh"]), Lang::En);
        assert_eq!(Lang::preferred(["fr", "", "é"]), Lang::En);
        assert_eq!(Lang::of_tag("zh-Hans"), Some(Lang::Zh));
    }

    #[test]
    fn texts_hold_their_arguments_in_both_languages() {
        assert_eq!(Lang::En.isolate_peer(3), "Cut off peer 3");
        assert_eq!(Lang::Zh.isolate_peer(3), "隔离节点 3");
        assert_ne!(Lang::En.play(), Lang::Zh.play());
    }
}
