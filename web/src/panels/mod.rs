//! The panels of the page. Each panel has a folder or a file with the code that computes its data
//! and draws it. Its texts are in `web/texts/`. A panel does not import another panel.

pub(crate) mod charts;
pub(crate) mod cluster;
pub(crate) mod code_editor;
pub(crate) mod comparison;
pub(crate) mod context;
pub(crate) mod diagram;
pub(crate) mod events;
pub(crate) mod faults;
pub(crate) mod fields;
pub(crate) mod figure;
pub(crate) mod history;
pub(crate) mod inside;
pub(crate) mod lesson_view;
pub(crate) mod lessons;
pub(crate) mod logs;
pub(crate) mod narration;
pub(crate) mod player;
pub(crate) mod puzzle;
pub(crate) mod rail;
pub(crate) mod rules;
pub(crate) mod store;
pub(crate) mod toolbar;
pub(crate) mod what_if;
pub(crate) mod your_raft;
