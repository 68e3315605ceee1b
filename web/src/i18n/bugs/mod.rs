//! Texts for the deliberate bugs of `raft_sim::bugs`: the mistake and its consequence.

mod mistakes;
mod stories;

use self::mistakes::MISTAKES;
use self::stories::STORIES;
use super::Lang;

impl Lang {
    /// The mistake as a clause: "a peer votes twice in a term". None if there is no bug with this number.
    pub fn bug(self, id: u32) -> Option<&'static str> {
        let [en, zh] = row(&MISTAKES, id)?;
        Some(self.pick(en, zh))
    }

    /// Describes the failure that the bug causes.
    pub fn bug_story(self, id: u32) -> Option<&'static str> {
        let [en, zh] = row(&STORIES, id)?;
        Some(self.pick(en, zh))
    }
}

fn row(table: &[[&'static str; 2]], id: u32) -> Option<[&'static str; 2]> {
    table.get(usize::try_from(id).ok()?.checked_sub(1)?).copied()
}
