//! Builds the Go Raft of a course (MIT 6.824/6.5840, TinyKV) together with our own files.
//!
//! [`Lab::find`] recognises the folder and [`toolchain`] chooses its Go. An [`Overlay`] holds added
//! and edited files in a temporary folder, so the student's files never change.

mod child;
mod daemon;
mod error;
mod fields;
mod go;
mod handout;
mod hooks;
mod lab;
mod marks;
mod mit_recorder;
mod overlay;
mod progress;
pub mod record;
mod service;
mod syntax;
mod tinykv_reader;
pub mod toolchain;
mod unrecorded;
mod virtual_time;

pub use child::ChildProgram;
pub use error::{Error, Result};
pub use fields::FieldName;
pub use go::Go;
pub use handout::CopyOfLab;
pub use lab::{Course, Lab, is_of_tester};
pub use mit_recorder::mit_recorder;
pub use overlay::Overlay;
pub use progress::{Part, Progress, label_of};
pub use service::Service;
pub use virtual_time::Noise;
