//! Checks that the lessons' texts are complete in both languages, are short, and use the real
//! button labels.

use std::collections::BTreeSet;

use raft_sim::lesson::{Lesson as LessonContent, Step};
use raft_sim::{Scenario, World};

use crate::explain::available_actions;
use crate::i18n::Lang;
use crate::lessons::Lesson;
use crate::ui::Tool;
use crate::widgets::actions::{group_name, is_folded};

/// The longest text that a reader can take in while looking at the picture.
const TEXT_MAX: usize = 220;
const TASK_MAX: usize = 120;

/// Chinese words to avoid, each with the word that the page uses instead.
const OTHER_WORDS: [(&str, &str); 7] = [
    ("候选者", "候选人"),
    ("下台", "退位"),
    ("谢绝", "拒绝"),
    ("停顿", "暂停"),
    ("停滞", "暂停"),
    ("检视", "详情"),
    ("重写", "重新写入"),
];

fn content(lesson: &Lesson) -> &LessonContent {
    lesson.run().scene.as_ref().unwrap()
}

fn is_chinese(text: &str) -> bool {
    text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c))
}

/// All texts of a lesson in `lang`, including texts that have no translation.
fn texts(lesson: &LessonContent, lang: Lang) -> Vec<&str> {
    let code = lang.code();
    let mut texts = vec![lesson.title_in(code), lesson.summary_in(code)];
    for step in &lesson.steps {
        texts.extend([step.text_in(code), step.task_in(code)]);
        let Some(question) = &step.question else { continue };
        texts.push(question.text_in(code));
        texts.extend(question.answers_in(code));
        texts.extend((0..question.answers.len()).map(|answer| question.reason_in(answer, code)));
    }
    texts.retain(|text| !text.is_empty());
    texts
}

#[test]
fn every_text_is_in_both_languages() {
    for lesson in Lesson::all() {
        let content = content(lesson);
        let (en, zh) = (texts(content, Lang::En), texts(content, Lang::Zh));
        assert_eq!(en.len(), zh.len(), "{}", lesson.id);
        for (en, zh) in en.iter().zip(zh) {
            assert!(!is_chinese(en), "{}: {en}", lesson.id);
            // A quoted number or value is the same in both languages.
            assert!(is_chinese(zh) || zh.starts_with('“'), "{}: {en}: {zh}", lesson.id);
        }
    }
}

#[test]
fn a_lesson_has_short_texts_a_task_and_its_question_at_the_end() {
    for lesson in Lesson::all() {
        let content = content(lesson);
        let is_task = |step: &&Step| step.check.is_some();
        assert!(content.steps.iter().any(|step| is_task(&step)), "{}: a task", lesson.id);
        assert!((3..=8).contains(&content.steps.len()), "{}: 3 to 8 steps", lesson.id);
        assert!(!content.summary.is_empty(), "{}: a summary", lesson.id);
        for (at, step) in content.steps.iter().enumerate() {
            let place = format!("{} step {}", lesson.id, at + 1);
            assert!(step.text.chars().count() <= TEXT_MAX, "{place}: {}", step.text.len());
            assert!(step.task.chars().count() <= TASK_MAX, "{place}: {}", step.task.len());
            assert!(step.play_us.is_some(), "{place}: play_us, so that time stands still");
            let has_task = step.check.is_some();
            assert_eq!(has_task, !step.task.is_empty(), "{place}: a check and its words");
            assert_eq!(has_task, !step.solution.is_empty(), "{place}: a check and its solution");
            let is_last = at + 1 == content.steps.len();
            assert_eq!(step.question.is_some(), is_last, "{place}: one question, at the end");
        }
        let question = content.steps.iter().find_map(|step| step.question.as_ref()).unwrap();
        assert_eq!(question.reasons.len(), question.answers.len(), "{}: reasons", lesson.id);
    }
}

#[test]
fn terms_begin_at_0_and_logs_at_1() {
    for lesson in Lesson::all() {
        let further = content(lesson).steps.iter().filter_map(|step| step.scenario.as_deref());
        for scenario in further.chain([&lesson.run().scenario]) {
            assert_eq!(scenario.settings.first_index, 1, "{}", lesson.id);
        }
    }
}

#[test]
fn a_lesson_uses_the_words_of_the_page() {
    for lesson in Lesson::all() {
        for text in texts(content(lesson), Lang::Zh) {
            for (other, word) in OTHER_WORDS {
                assert!(!text.contains(other), "{}: {word}, not {other}: {text}", lesson.id);
            }
        }
    }
}

/// The names of all buttons for a peer and for the client, and of all tools.
fn labels(lang: Lang) -> BTreeSet<String> {
    let mut world = World::new(&Scenario::new(1)).unwrap();
    world.run_until(2_000_000);
    let peers = (1..=5).flat_map(|peer| available_actions::of_peer(&world, peer, lang));
    let actions = peers.chain(available_actions::of_client(&world, lang));
    let mut labels = BTreeSet::new();
    for action in actions {
        let short = action.commands.first().and_then(|command| lang.short_action(command));
        labels.extend(short.map(str::to_owned));
        if is_folded(action.group) {
            labels.insert(group_name(action.group, lang).to_owned());
        }
        labels.insert(action.label);
    }
    let tools = ["lessons", "console", "faults", "checks", "events", "charts", "inspector", "time"];
    labels.extend(tools.map(|code| Tool::of_code(code).unwrap().name(lang).to_owned()));
    labels
}

#[test]
fn a_button_that_a_task_names_is_there() {
    for lang in [Lang::En, Lang::Zh] {
        let labels = labels(lang);
        for lesson in Lesson::all() {
            for step in &content(lesson).steps {
                let task = step.task_in(lang.code());
                for quoted in task.split('“').skip(1) {
                    let label = quoted.split('”').next().unwrap();
                    assert!(labels.contains(label), "{}: no button {label:?}", lesson.id);
                }
            }
        }
    }
}
