//! Writes the list in `docs/invariants.md` from the table of invariants, and checks that it is
//! up to date.

use std::{env, fs};

use raft_model::invariants::{CheckTiming, Citation, Invariant, InvariantKind, InvariantRow};
use raft_model::scenario::TextStyle;
use raft_world::bugs::MinimalScenario;

/// The page is written by hand up to this line.
const MARK: &str = "<!-- The rest comes from sim/model/src/invariants/table.rs. -->\n";

fn list() -> String {
    let kinds = [(InvariantKind::Safety, "Safety"), (InvariantKind::Liveness, "Liveness")];
    let sections = kinds.map(|(kind, heading)| {
        let all =
            Invariant::TABLE.iter().copied().filter(|each| InvariantRow::of(*each).kind == kind);
        let all: Vec<_> = all.collect();
        let (first, last) = (all[0].id(), all[all.len() - 1].id());
        let entries: String = all.into_iter().map(entry).collect();
        format!("\n## {heading}: {first} to {last}\n{entries}")
    });
    sections.concat()
}

fn entry(invariant: Invariant) -> String {
    let row = InvariantRow::of(invariant);
    let [title, statement, if_broken] =
        [row.title, row.statement, row.if_broken].map(|text| text(TextStyle::English));
    let (id, name, timing) = (row.id, row.name, timing(row.timing));
    let sections: Vec<_> = row.sections.iter().copied().map(citation).collect();
    let bugs = MinimalScenario::all().filter(|minimal| minimal.invariant == invariant);
    let example = bugs.map(|minimal| minimal.bug).min();
    let example = example.map(|bug| format!("- Example: bug {bug} in the [zoo](zoo.md).\n"));
    format!(
        "\n### {id}\n\n**{name}** (in the playground: “{title}”). {statement}\n\n\
         - If violated: {if_broken}\n- Checked {timing}.\n- Further reading: {}.\n{}",
        sections.join(", "),
        example.unwrap_or_default(),
    )
}

fn timing(timing: CheckTiming) -> &'static str {
    match timing {
        CheckTiming::EveryEvent => "after every event",
        CheckTiming::EveryEventAndAtTheEnd => "after every event, and again by the judge",
        CheckTiming::AgainstAllAnswers => "by the judge, against all replies that clients received",
        CheckTiming::BySecondRun => "by the judge, when it runs the scenario twice",
        CheckTiming::AfterTheHeal => "by the judge, after the cluster is healed",
    }
}

fn citation(citation: Citation) -> String {
    match citation {
        Citation::Paper(section) => format!("paper §{section}"),
        Citation::Figure(number) => format!("figure {number}"),
        Citation::Thesis(section) => format!("thesis §{section}"),
        Citation::File(path) => format!("[{path}](../{path})"),
    }
}

#[test]
fn the_manual_lists_every_invariant() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/invariants.md");
    let page = fs::read_to_string(path).unwrap();
    let (introduction, _) = page.split_once(MARK).unwrap();
    let expected = format!("{introduction}{MARK}{}", list());
    if env::var_os("UPDATE_INVARIANTS").is_some() {
        return fs::write(path, expected).unwrap();
    }
    assert!(
        page == expected,
        "docs/invariants.md is out of date. To regenerate it: \
         UPDATE_INVARIANTS=1 cargo test -p raft-world --test suite invariants_page"
    );
}
