//! Decides a key without a search if each value that was read has only one possible origin
//! (Gibbons and Korach, 1997).
//!
//! A *version* is a value together with the write that made it. An append or a compare-and-swap
//! makes its version from another one, its *parent*. If values are unique, each answer names one
//! version, and with it all its ancestors. The writes of these versions must have taken effect,
//! even those without an answer. The other unanswered writes can be left out, because nobody saw
//! them.
//!
//! A *block* is a put, or the absent key at the start, with the versions that descend from it and
//! with their reads. No other write can take effect inside a block, and the order within it is
//! fixed. So only the blocks remain to be ordered, and sorting does that.
//!
//! Equal `cas` requests count as one origin. A key that is deleted and also read as missing has two
//! origins for that state, and so has `12` if `1`, `2` and `12` are appended.
//!
//! Even with unique values, a failed `cas` without `found` needs the search if the key has appends,
//! and may need it if the key has a `put` or `delete`, or if several unanswered swaps compete.
//!
//! | file | content |
//! | --- | --- |
//! | `keys.rs` | finds the keys that no operation on several keys concerns |
//! | `versions.rs` | finds the version that each operation reads or writes |
//! | `order.rs` | builds and orders the blocks |
//! | `contradiction.rs` | a minimal set of answers without an order |

mod contradiction;
mod keys;
mod order;
mod versions;

use super::explain::Explanation;
use super::history::History;
use super::possible_states::Budget;
use super::witness::Witness;
use order::{Decision, Orderer};
use versions::{FailedSwaps, Versions};

/// Decides the keys with unique values, and adds their operations to `witness`. Returns for each
/// operation of the history whether it is left to the search.
///
/// # Errors
///
/// Returns the explanation for the first of these keys that has no valid order.
pub(super) fn decide(
    history: &History,
    mut budget: Budget,
    witness: &mut Witness,
) -> Result<Vec<bool>, Box<Explanation>> {
    let mut is_left = vec![true; history.operations().len()];
    let mut orderer = Orderer::default();
    for (key, operations) in keys::independent(history) {
        let versions = Versions::new(history, &operations, FailedSwaps::DoNotWrite, &mut budget);
        let Some(versions) = versions else { continue };
        match orderer.decide(&versions.all, &versions.accesses) {
            Decision::Ordered => orderer.add_to(witness, &versions.accesses),
            Decision::Refuted => {
                return Err(Box::new(contradiction::explain(history, key, &operations, versions)));
            }
            Decision::NeedsSearch => continue,
        }
        for operation in operations {
            is_left[operation] = false;
        }
    }
    Ok(is_left)
}
