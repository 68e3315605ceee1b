use std::ops::Range;

use raft_model::scenario::TextStyle::{Chinese, English};
use raft_model::scenario::WorldRng;

use super::seeds;
use crate::parse::choice::Choice::{Peer, Skip, Terms};
use crate::worksheet::Action::{
    self, Ask, Choose, Click, Exercise, Follower, Hide, Key, Leader, Method, Press, Write,
};
use crate::worksheet::{FIGURE_8, View, Worksheet};

fn view_after(text: &str, actions: impl IntoIterator<Item = Action>) -> View {
    let mut sheet = Worksheet::default();
    for action in [Write(text.into())].into_iter().chain(actions) {
        sheet.act(action, English);
    }
    sheet.view(English)
}

#[test]
fn keys_edit_the_text() {
    let keys =
        ["1", "2", "+", "PageUp", "ArrowDown", "Backspace", "d", "n"].map(|it| Key(it.into()));
    let view = view_after("1\n1 1", [Click(0, 2)].into_iter().chain(keys));
    assert_eq!(view.text, "1 12 13\n1 down\n-\n");
}

#[test]
fn a_text_with_a_mistake_stays_and_gets_no_answers() {
    let view = view_after(FIGURE_8, [Write("1 x 2".into()), Click(0, 4), Key("n".into())]);
    assert_eq!((&*view.text, view.rows.len(), view.cards.len()), ("1 x 2", 5, 0));
}

#[test]
fn each_doubt_costs_one_click_and_the_text_is_then_plain() {
    for (text, choices, plain) in [
        ("S1: 1 1\nS2: 1\nother: 1 2", &[Skip(3)][..], "S1: 1 1\nS2: 1\n"),
        ("S1: 1 1\nS2: 1\nother: 1 2", &[Peer(3)], "S1: 1 1\nS2: 1\nS3: 1 2\n"),
        ("A: [1][2][3]\nB: [1][2]", &[Terms], "A: 1 2 3\nB: 1 2\n"),
        ("S1: [1][2][3]\nS2: [1]\nother: [1][2]", &[Skip(3), Terms], "S1: 1 2 3\nS2: 1\n"),
    ] {
        let after = |count| view_after(text, choices.iter().copied().take(count).map(Choose));
        for (count, choice) in choices.iter().enumerate() {
            assert_eq!(after(count).text, text);
            assert!(after(count).choices.iter().any(|it| it.0 == Choose(*choice)), "{text}");
        }
        let view = after(choices.len());
        assert_eq!((&*view.text, view.choices.len(), view.cards.len()), (plain, 0, 4));
    }
}

#[test]
fn a_mistake_offers_no_choice_and_a_readable_text_takes_none() {
    assert_eq!(view_after("S1: 1:a=1\nS2: 1:a=2", []).choices, []);
    let text = "S1: 1 1 # leads\nS2: 1";
    assert_eq!(view_after(text, [Choose(Skip(2))]), view_after(text, []));
}

#[test]
fn hidden_answers_show_nowhere() {
    let [possible, impossible] = ["1 2\n1 2\n1", "1 2\n2 2\n1"].map(|text| {
        let mut view = view_after(text, [Hide(true), Click(2, 0), Click(0, 2)]);
        view.rows[1].entries[0].0 = 0;
        View { text: String::new(), ..view }
    });
    assert_eq!(possible, impossible);
}

#[test]
fn each_log_that_does_not_fit_is_named() {
    let view = view_after("1 2 3\n1 1 3\n1 1\n4 1\n2", []);
    let fits: Vec<_> = view.rows.iter().map(|row| row.answer.unwrap()).collect();
    assert_eq!(fits, [true, false, true, false, false]);
}

#[test]
fn undo_brings_back_the_text_as_it_was_typed() {
    let undo = || Key("Undo".into());
    let view = view_after("1 2 // mine", [Click(0, 3), Exercise(1), undo(), undo(), undo()]);
    assert_eq!(view.text, "1 2 // mine");
    assert!(!view.can_undo && view_after("1 2", [Exercise(1)]).can_undo);
}

#[test]
fn an_excerpt_is_offered_its_cluster_with_names_like_its_own() {
    for (text, added) in [
        ("S1: 1 2\nS3: 1 3\nS5: 1 4\n", "S2: -\nS4: -\n"),
        ("(a): 2\n(b): 3\n", "(c): -\n"),
        ("leader: 1 3\nfollower: 1 2\n", "follower 3: -\n"),
        ("1 2\n1 3\n", "-\n"),
    ] {
        let view = view_after(text, [Press(0, 0)]);
        assert_eq!((view.text, view.can_explore), (format!("{text}{added}"), true));
    }
}

#[test]
fn the_fourth_card_lists_the_round_trips_of_the_chosen_pair() {
    assert_eq!(view_after(FIGURE_8, []).repair, None);
    let repair =
        view_after(FIGURE_8, [Press(3, 0), Follower(4), Leader(4), Method(2)]).repair.unwrap();
    assert_eq!((repair.pair, repair.method), ([4, 0], 2));
    assert_eq!(repair.tables[0].rows[1][..4], ["2", "1", "1", "2"]);
    assert_eq!(view_after(FIGURE_8, [Hide(true), Ask(3)]).repair, None);
}

#[test]
fn guesses_are_checked() {
    let marks = |occurs, peers: &[usize], index| {
        let clicks = peers.iter().map(|&peer| Click(peer, 0));
        let checks = [Click(1, index), Press(0, occurs), Press(1, 0), Press(2, 0)];
        let view = view_after(FIGURE_8, [Hide(true)].into_iter().chain(clicks).chain(checks));
        view.cards.iter().filter_map(|card| card.is_right).collect::<Vec<_>>()
    };
    assert_eq!(marks(0, &[4, 3, 2, 1, 0, 3], 1), [true; 3]);
    assert_eq!(marks(1, &[0, 4], 2), [false; 3]);
}

fn act_at_random(seeds: Range<u64>) {
    let keys = [
        "ArrowUp",
        "ArrowDown",
        "ArrowLeft",
        "End",
        "Enter",
        "Delete",
        "+",
        "n",
        "d",
        "0",
        "3",
        "PageDown",
    ];
    for seed in seeds {
        let (rng, mut sheet) = (&mut WorldRng::new(seed), Worksheet::default());
        sheet.act(Write(FIGURE_8.into()), Chinese);
        for _ in 0..100 {
            let action = match rng.below(20) {
                0 => Exercise(rng.below(100)),
                1 | 2 => Hide(rng.chance(200)),
                3 => Ask(rng.position(5)),
                11 => Leader(rng.position(7)),
                12 => Follower(rng.position(7)),
                13 => Method(rng.position(4)),
                4..7 => Press(rng.position(5), rng.position(2)),
                7..11 => Click(rng.position(7), rng.position(5)),
                _ => Key(rng.pick(&keys).into()),
            };
            sheet.act(action, Chinese);
            let view = sheet.view(Chinese);
            assert_eq!((view.cards.len(), view.notes.len()), (4, 1), "{view:?}");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test slow-variants"]
fn random_actions_keep_the_text_valid_and_every_offered_run_plays() {
    act_at_random(seeds(100));
}

#[test]
fn the_random_actions_of_one_seed_keep_the_text_valid() {
    act_at_random(0..1);
}
