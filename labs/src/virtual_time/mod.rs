//! Makes a lab's run follow from a seed.
//!
//! `peers` and `stress` both run in a `synctest` bubble of Go, with the edits of [`runtime`]. The
//! child of `peers` brings its own network and makes the bubble itself. For `stress` the bubble
//! holds the whole program of the course's tests, and [`add_to_tests`] adds the noise.
//!
//! The Go side is in `go/virtual`. Each edit checks that it finds its place. If one does not, the
//! result is [`crate::Error::NoVirtualTime`], and the caller goes on without.

mod daemons;
mod network;
mod noise;
mod pauses;
mod raftstore;
pub(crate) mod runtime;

pub use self::noise::Noise;
use crate::error::Result;
use crate::lab::Course;
use crate::overlay::Overlay;
use crate::toolchain::Toolchain;

/// Prepares the tests for virtual time.
pub(crate) fn add_to_tests(overlay: &mut Overlay, go: &Toolchain) -> Result<()> {
    runtime::add(overlay, go)?;
    noise::add_package(overlay);
    match overlay.lab().course {
        Course::Mit | Course::Mit2025 => {}
        Course::TinyKv => return raftstore::add(overlay),
    }
    network::add(overlay)?;
    pauses::add(overlay)?;
    daemons::add(overlay)
}
