//! The difference between a cluster and an honest one.

use raft_core::Rules;
use raft_kv::StoreRules;

use crate::world::driver_bugs::DriverBugs;

/// The rules and the driver of a cluster. `ClusterVariant::default()` is honest.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClusterVariant {
    /// The rules of the protocol.
    pub rules: Rules,
    /// The rules of the store.
    pub store_rules: StoreRules,
    /// The mistakes of the driver.
    pub flaws: DriverBugs,
}

impl ClusterVariant {
    /// The same variant on a machine with the other word size.
    pub(crate) fn on_other_word_size(self) -> Self {
        let order = self.flaws.order.on_other_word_size();
        Self { flaws: DriverBugs { order, ..self.flaws }, ..self }
    }
}

impl From<Rules> for ClusterVariant {
    fn from(rules: Rules) -> Self {
        Self { rules, ..Self::default() }
    }
}

impl From<StoreRules> for ClusterVariant {
    fn from(store_rules: StoreRules) -> Self {
        Self { store_rules, ..Self::default() }
    }
}

impl From<DriverBugs> for ClusterVariant {
    fn from(flaws: DriverBugs) -> Self {
        Self { flaws, ..Self::default() }
    }
}
