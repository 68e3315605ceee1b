//! The sentence with drop-down lists in which the user composes a message fault, such as dropping
//! or delaying messages.

use raft_sim::MessageKind;
use yew::prelude::*;

use super::sentence_model::{Effect, Kind, Part, Sentence, Share};
use crate::i18n::Lang;
use crate::ui::UiAction;
use crate::widgets::phrase::{PhrasePart, phrase};

#[derive(Properties, PartialEq)]
pub(super) struct SentenceProps {
    pub(super) peers: u64,
    pub(super) lang: Lang,
    pub(super) on: Callback<UiAction>,
}

/// Draws the sentence and its start button. The props seldom change, so Yew does not redraw this
/// component in every frame, and an open drop-down list stays open.
#[component]
pub(super) fn MessageSentence(props: &SentenceProps) -> Html {
    let SentenceProps { peers, lang, on } = props;
    let (peers, lang) = (*peers, *lang);
    let sentence = use_state_eq(|| Sentence { to: peers.min(3), ..Sentence::default() });
    let part = |name: &str| {
        let Some((part, label)) = named(name, lang).filter(|(part, _)| sentence.has(*part)) else {
            return Html::default();
        };
        let options = sentence.choices(part, peers);
        let chosen = options.iter().position(|choice| *choice == *sentence).unwrap_or_default();
        let choices: Vec<AttrValue> =
            options.iter().map(|choice| text(*choice, part, lang).into()).collect();
        let sentence = sentence.clone();
        let on_choose = Callback::from(move |at: usize| {
            if let Some(choice) = options.get(at) {
                sentence.set(*choice);
            }
        });
        html! { <PhrasePart key={name.to_owned()} {label} {choices} {chosen} {on_choose} /> }
    };
    let pattern = match (sentence.kind, sentence.effect) {
        (_, Effect::Storm) => lang.storm_phrase(),
        (Kind::Client, _) => lang.client_messages_phrase(),
        _ if sentence.both_ways => lang.messages_between_phrase(),
        _ => lang.messages_from_phrase(),
    };
    let start = on.reform({
        let sentence = *sentence;
        move |_: MouseEvent| UiAction::commands(&[sentence.command()])
    });
    html! {
        <section class="message-sentence" aria-labelledby="message-sentence">
            <h3 id="message-sentence">{ lang.group_messages() }</h3>
            <p class="phrase">{ phrase(pattern, part) }</p>
            <button class="main" onclick={start}>{ lang.start() }</button>
        </section>
    }
}

/// Returns the `Part` and its label for a placeholder name in a phrase.
fn named(name: &str, lang: Lang) -> Option<(Part, &'static str)> {
    Some(match name {
        "effect" => (Part::Effect, lang.what_happens()),
        "share" => (Part::Share, lang.how_many_messages()),
        "kind" => (Part::Kind, lang.which_messages()),
        "way" => (Part::Way, lang.which_way()),
        "from" => (Part::From, lang.from_peer()),
        "to" => (Part::To, lang.to_peer()),
        "amount" => (Part::Amount, lang.how_much()),
        "time" => (Part::Time, lang.how_long()),
        _ => return None,
    })
}

fn text(sentence: Sentence, part: Part, lang: Lang) -> String {
    let peer = |id: u64| if id == 0 { lang.anybody().into() } else { lang.peer(id) };
    match part {
        Part::Effect => match sentence.effect {
            Effect::Drop => lang.effect_drop(),
            Effect::Hold => lang.effect_hold(),
            Effect::Delay => lang.effect_delay(),
            Effect::Slow => lang.effect_slow(),
            Effect::Duplicate => lang.effect_duplicate(),
            Effect::Storm => lang.effect_storm(),
        }
        .into(),
        Part::Share => match sentence.share {
            Share::Every => lang.every_message().into(),
            Share::Next(1) => lang.next_message().into(),
            Share::Next(count) => lang.next_messages(count),
            Share::OneIn(count) => lang.one_in(count),
        },
        Part::Kind => {
            let is_one = matches!(sentence.share, Share::Every | Share::Next(1))
                && sentence.has(Part::Share);
            match sentence.kind {
                Kind::Any => lang.any_message(is_one),
                Kind::One(MessageKind::Others) => lang.other_message(is_one),
                Kind::One(kind) => lang.message_of_kind(kind, is_one),
                Kind::Client => lang.client_message(is_one),
            }
            .into()
        }
        Part::Way if sentence.both_ways => lang.way_between().into(),
        Part::Way => lang.way_from().into(),
        Part::From => peer(sentence.from),
        Part::To => peer(sentence.to),
        Part::Amount => match (sentence.effect, sentence.amount) {
            (Effect::Storm, (copies, _)) => lang.times(copies),
            (Effect::Delay, (_, us)) => lang.by_time(us),
            (Effect::Slow, (from_us, to_us)) => lang.takes_time(from_us, to_us),
            (_, (_, 0)) => lang.at_once().into(),
            (_, (from_us, to_us)) => lang.after_time(from_us, to_us),
        },
        Part::Time => {
            sentence.for_us.map_or_else(|| lang.until_ended().into(), |us| lang.for_time(us))
        }
    }
}
