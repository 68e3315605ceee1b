//! The fourth question: which pair and method the user has chosen, and the list of round trips.

use raft_model::scenario::TextStyle;
use serde::{Deserialize, Serialize};

use super::{REPAIR, Worksheet};
use crate::answers::Answers;
use crate::repair::{Method, Pair, RepairTable};
use crate::wording::capital;

/// `None` leaves the choice to [`Answers::pair`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RepairChoice {
    pub(super) leader: Option<usize>,
    pub(super) follower: Option<usize>,
    pub(super) method: Method,
}

/// What the page draws while the fourth card is in front.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RepairView {
    /// The name of each peer.
    pub peers: Vec<String>,
    /// The positions of the leader and the follower.
    pub pair: [usize; 2],
    /// One for each method. Empty if the two logs contradict each other.
    pub tables: Vec<RepairTable>,
    /// The position of the chosen method.
    pub method: usize,
}

impl Worksheet {
    /// `None` while the answers are hidden: the default pair would give away who can win.
    pub(super) fn pair(&self, answers: &Answers) -> Option<Pair> {
        answers.pair(self.repair.leader, self.repair.follower).filter(|_| self.is_shown(REPAIR))
    }

    /// The two swap their roles if the user chooses the other one.
    pub(super) fn choose_peer(&mut self, peer: usize, leads: bool) -> Option<()> {
        let Pair { leader, follower } = self.pair(&self.answers()?)?;
        let (leader, follower) = match leads {
            true => (peer, if peer == follower { leader } else { follower }),
            false => (if peer == leader { follower } else { leader }, peer),
        };
        (self.repair.leader, self.repair.follower) = (Some(leader), Some(follower));
        Some(())
    }

    pub(super) fn repair_view(&self, answers: &Answers, style: TextStyle) -> Option<RepairView> {
        let pair = self.pair(answers).filter(|_| self.question == REPAIR)?;
        let table = |method| answers.repair_table(pair, method, style);
        Some(RepairView {
            peers: answers.peers().map(|peer| capital(answers.named(&[peer], style))).collect(),
            pair: [pair.leader, pair.follower],
            tables: Method::ALL.into_iter().filter_map(table).collect(),
            method: self.repair.method as usize,
        })
    }
}
