//! `WHAT_IF_SEEDS` sets the number of random cases.

mod exhaustive;
mod parse;
mod random;
mod repair;
mod runs;
mod worksheet;
mod wrapped;

use std::ops::Range;

use super::answers::Answers;

/// A slash separates the logs.
fn answers(text: &str) -> Answers {
    Answers::of(super::parse::parse(&text.replace('/', "\n")).unwrap().logs)
}

fn seeds(divisor: u64) -> Range<u64> {
    0..std::env::var("WHAT_IF_SEEDS").map_or(3_000, |text| text.parse::<u64>().unwrap()) / divisor
}
