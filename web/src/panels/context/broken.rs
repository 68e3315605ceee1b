//! Shows a broken invariant as the two facts that contradict each other, side by side.

use raft_core::EntryId;
use raft_sim::{Evidence, Violation, World};
use yew::prelude::*;

use crate::i18n::{Lang, capital};
use crate::model::entry_text::shortened;
use crate::model::violations::violation_of;
use crate::session::SessionAction;
use crate::ui::{Dialog, PanelProps, Tool, UiAction, use_view};
use crate::widgets::picture::{SmallPeer, small_peer};
use crate::widgets::term_class;

/// The display data of a fact.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Fact {
    sentence: String,
    /// The peers that the fact names, as pairs of the peer id and whether the peer is a leader.
    peers: Vec<(u64, bool)>,
    /// True if the first peer in `peers` votes for the second.
    is_vote: bool,
    /// The peer that broke the invariant.
    culprit: u64,
    term: u64,
    entry: Option<EntryId>,
}

#[component]
pub(super) fn Broken(panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let view = use_view(|| {
        panel.session.read(|simulation| {
            let world = simulation.world();
            let violation = violation_of(world)?;
            let words = lang.violation(&violation);
            let facts = [words.before, words.now];
            let facts: Vec<Fact> = facts
                .into_iter()
                .zip(violation.evidence.iter())
                .map(|(sentence, evidence)| {
                    fact(world, (&violation, evidence), capital(sentence), lang)
                })
                .collect();
            let event = simulation.timeline().head().events;
            Some((lang.invariant(violation.invariant), facts, event))
        })
    });
    let Some((invariant, facts, event)) = &*view else { return Html::default() };
    let before = SessionAction::GoToEvent(event.saturating_sub(1));
    html! {
        <>
            <header class="disagree">
                <h2>{ lang.facts_disagree() }</h2>
                <p class="hint">{ format!("{}: {}", invariant.id, invariant.says) }</p>
            </header>
            <div class="facts-two">{ for facts.iter().map(figure) }</div>
            <p class="acts">
                <button class="main" onclick={panel.does::<MouseEvent>(UiAction::Act(before))}>
                    { lang.before_violation() }
                </button>
                <button class="soft" onclick={panel.does::<MouseEvent>(UiAction::Show(Tool::Rules))}>
                    { lang.rules_heading() }
                </button>
                <button
                    class="soft"
                    onclick={panel.does::<MouseEvent>(UiAction::Open(Some(Dialog::Share)))}
                >
                    { lang.share() }
                </button>
            </p>
        </>
    }
}

fn fact(
    world: &World,
    (violation, evidence): (&Violation, &Evidence),
    sentence: String,
    lang: Lang,
) -> Fact {
    let mut peers = evidence.peers();
    let is_vote = matches!(
        evidence,
        Evidence::Voted { .. } | Evidence::SendsVote { .. } | Evidence::VotesFor { .. }
    );
    let goes_on = peers.is_empty() || matches!(evidence, Evidence::VotesFor { .. });
    if goes_on && violation.peer > 0 {
        // A sentence such as "It votes for …" does not name its subject. The subject is the peer
        // that broke the invariant.
        peers.insert(0, violation.peer);
    }
    let raft = |id: u64| Some(world.node(id)?.peer()?.raft());
    let leads = |id: u64| raft(id).is_some_and(|raft| raft.role() == raft_core::StateRole::Leader);
    let term = peers.first().and_then(|&id| raft(id)).map_or(0, raft_core::Raft::term);
    let entry = violation.entry.filter(|entry| sentence.contains(&lang.at(*entry)));
    let peers = peers.into_iter().filter(|&id| world.node(id).is_some());
    let peers = peers.take(5).map(|id| (id, leads(id))).collect();
    Fact { sentence, peers, is_vote, culprit: violation.peer, term, entry }
}

fn figure(fact: &Fact) -> Html {
    let count = i32::try_from(fact.peers.len()).unwrap_or(1);
    let peer = |(at, &(id, leads)): (i32, &(u64, bool))| {
        let look = if leads { SmallPeer::Leader } else { SmallPeer::Follower };
        let wrong = id == fact.culprit || fact.culprit == 0;
        small_peer(
            (130 + (2 * at - count + 1) * 38, 46),
            18,
            look,
            (Some(id.into()), fact.term, wrong),
        )
    };
    // Make the picture only as wide as its peers, so that they are large on a phone.
    let half = 38 * count.max(1);
    html! {
        <figure>
            <svg viewBox={format!("{} 8 {} 68", 130 - half, 2 * half)} aria-hidden="true">
                if fact.is_vote && count == 2 {
                    <path class="arrow" d="M121 46h18m-6-6 6 6-6 6" />
                }
                { for (0..).zip(&fact.peers).map(peer) }
            </svg>
            if let Some(entry) = fact.entry {
                <span class={classes!("cell", "stored", term_class(entry.term))}>
                    <span>{ shortened(&entry.index.to_string(), 8) }</span>
                </span>
            }
            <figcaption>{ &fact.sentence }</figcaption>
        </figure>
    }
}
