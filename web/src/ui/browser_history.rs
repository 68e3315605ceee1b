//! Makes the browser's Back return to the user's own run.
//!
//! The page adds an entry to the history when it leaves that run or its kept branch, and when it
//! returns by a button. All that is opened in between shares one entry, so one Back is enough. Each
//! entry holds its [`Place`] as its state, because the address cannot tell a run from a copy of it.

use wasm_bindgen::JsValue;
use web_sys::{History, window};

use crate::session::Session;

/// What an entry of the history shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// `key` is the run's [`Session::own_run_key`].
    OwnRun { key: String, side_branch: Option<u64> },
    /// Whatever the address names.
    Elsewhere,
}

impl Place {
    fn of(session: &Session) -> Self {
        match session.shows_own_run() {
            true => Self::OwnRun { key: session.own_run_key(), side_branch: session.side_branch() },
            false => Self::Elsewhere,
        }
    }

    /// None if the user has just entered the address.
    pub(crate) fn of_entry() -> Option<Self> {
        let state = history()?.state().ok()?.as_string()?;
        Some(state.split_once(' ').map_or(Self::Elsewhere, |(key, branch)| Self::OwnRun {
            key: key.into(),
            side_branch: branch.parse().ok(),
        }))
    }

    fn state(&self) -> JsValue {
        match self {
            Self::OwnRun { key, side_branch: Some(id) } => format!("{key} {id}").into(),
            Self::OwnRun { key, side_branch: None } => format!("{key} kept").into(),
            Self::Elsewhere => "elsewhere".into(),
        }
    }

    /// Places of the same depth share an entry of the history.
    fn depth(&self) -> u8 {
        match self {
            Self::OwnRun { side_branch: None, .. } => 0,
            Self::OwnRun { .. } => 1,
            Self::Elsewhere => 2,
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct BrowserHistory {
    shown: Option<Place>,
}

impl BrowserHistory {
    /// Notes what the session shows now. Returns true if that has added an entry.
    pub(crate) fn follow(&mut self, session: &Session) -> bool {
        let place = Place::of(session);
        if self.shown.as_ref() == Some(&place) {
            return false;
        }
        let adds = Place::of_entry().is_some_and(|entry| entry.depth() != place.depth());
        write(session, &place, adds);
        self.shown = Some(place);
        adds
    }

    /// Takes over the entry that the browser has gone to. If `leads_elsewhere`, its address names
    /// something that may still be loading.
    pub(crate) fn arrive(&mut self, session: &Session, leads_elsewhere: bool) {
        let shown = self.shown.insert(Place::of(session));
        write(session, if leads_elsewhere { &Place::Elsewhere } else { shown }, false);
    }
}

fn history() -> Option<History> {
    window()?.history().ok()
}

fn write(session: &Session, place: &Place, adds_entry: bool) {
    // A frame shares its history with the page around it.
    let Some(history) = history().filter(|_| !session.is_embedded()) else { return };
    // If the browser refuses, the page's own buttons still lead back.
    let _ = match adds_entry {
        true => history.push_state(&place.state(), ""),
        false => history.replace_state(&place.state(), ""),
    };
}
