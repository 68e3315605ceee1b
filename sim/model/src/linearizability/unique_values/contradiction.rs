//! Explains why a key with unique values has no valid order, by the same steps as `explain.rs`.

use super::order::{Decision, Orderer};
use super::versions::{Access, Claim, FailedSwaps, Version, Versions};
use crate::linearizability::explain::{self, Explanation};
use crate::linearizability::history::{Call, History, Operation, Outcome};
use crate::linearizability::possible_states::Budget;
use crate::sorting;

/// Ordering this many accesses or versions takes as long as one state of the search.
const ITEMS_FOR_ONE_STATE: usize = 32;

/// `operations` are the positions in `history` of all operations on `key`, and `versions` were made
/// from them.
pub(super) fn explain(
    history: &History,
    key: &str,
    operations: &[usize],
    versions: Versions,
) -> Explanation {
    let mut budget = Budget { left: explain::STATES_MAX };
    let (versions, mut accesses) = with_failed_swaps(history, operations, versions, &mut budget);
    sorting::sort_by_key(&mut accesses, |access| (access.invoked, access.operation));
    let mut judge = Judge { history, versions, orderer: Orderer::default(), budget };

    // An order of the answers up to some time is also one of fewer answers, so bisection finds the
    // first answer without an order.
    let mut ends = answers(&accesses);
    let last = ends.pop().unwrap_or_default();
    let first_wrong = ends.partition_point(|end| !judge.is_wrong(&until(&accesses, *end)));
    let end @ (_, failing) = ends.get(first_wrong).copied().unwrap_or(last);

    let mut core = until(&accesses, end);
    explain::drop_answers(
        &mut core,
        |access| access.is_answered() && access.operation != failing,
        Access::loosened,
        |fewer| (judge.budget.left > 0).then(|| judge.is_wrong(fewer)),
    );
    let core: Vec<usize> = answers(&core).into_iter().map(|(_, operation)| operation).collect();
    explain::tell(history, vec![key.to_owned()], &core)
}

/// Returns versions and accesses in which a failed swap writes once its answer is dropped. There
/// are no versions if values are then no longer unique.
fn with_failed_swaps(
    history: &History,
    operations: &[usize],
    Versions { all, mut accesses }: Versions,
    budget: &mut Budget,
) -> (Option<Vec<Version>>, Vec<Access>) {
    let is_failed_swap = |access: &Access| {
        access.claim != Claim::Wrote
            && access.is_answered()
            && matches!(history.operations()[access.operation].call, Call::Cas { .. })
    };
    if !accesses.iter().any(is_failed_swap) {
        return (Some(all), accesses);
    }
    if let Some(versions) = Versions::new(history, operations, FailedSwaps::MayWrite, budget) {
        return (Some(versions.all), versions.accesses);
    }
    // Without versions, `writes` only tells `loosened` to keep the access.
    for access in accesses.iter_mut().filter(|access| is_failed_swap(access)) {
        access.writes = Some(0);
    }
    (None, accesses)
}

/// The time of each answer and the position of its operation, sorted.
fn answers(accesses: &[Access]) -> Vec<(u64, usize)> {
    let answered = accesses.iter().filter(|access| access.is_answered());
    let mut ends: Vec<_> = answered.map(|access| (access.returned, access.operation)).collect();
    sorting::sort(&mut ends);
    ends
}

/// The accesses as the clients knew them just after the answer `end`.
fn until(accesses: &[Access], end: (u64, usize)) -> Vec<Access> {
    let mut known = Vec::with_capacity(accesses.len());
    for access in accesses.iter().take_while(|access| access.invoked <= end.0) {
        let has_ended = (access.returned, access.operation) <= end;
        known.extend(if has_ended { Some(*access) } else { access.loosened() });
    }
    known
}

/// Decides parts of the key's history.
struct Judge<'a> {
    history: &'a History,
    versions: Option<Vec<Version>>,
    orderer: Orderer,
    budget: Budget,
}

impl Judge<'_> {
    /// Returns true if `accesses` are proven to have no valid order.
    fn is_wrong(&mut self, accesses: &[Access]) -> bool {
        let items = accesses.len() + self.versions.as_ref().map_or(0, Vec::len);
        if self.budget.spend(1 + items / ITEMS_FOR_ONE_STATE).is_none() {
            return false;
        }
        match self.versions.as_ref().map(|versions| self.orderer.decide(versions, accesses)) {
            Some(Decision::Ordered) => false,
            Some(Decision::Refuted) => true,
            Some(Decision::NeedsSearch) | None => {
                self.budget.spend(accesses.len()).is_some()
                    && explain::is_refuted_by_search(&self.history_of(accesses), &mut self.budget)
            }
        }
    }

    fn history_of(&self, accesses: &[Access]) -> History {
        let mut part = History::with_capacity(accesses.len());
        for access in accesses {
            let operation = self.history.operations()[access.operation].clone();
            let outcome = if access.is_answered() { operation.outcome } else { Outcome::Unknown };
            // This cannot fail, because the whole history accepted the operation.
            let _ = part.push(Operation { outcome, ..operation });
        }
        part
    }
}
