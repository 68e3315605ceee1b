//! A lesson holds its texts in several languages.

use raft_model::scenario::Quantity;
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::Lesson;

const LESSON: &str = r#"{
  "scenario": { "version": 1, "seed": 7, "peers": 3 },
  "moment": { "at_us": 800000 },
  "scene": {
    "title": "Votes",
    "translations": { "zh": { "title": "选票" } },
    "labs": { "TinyKV": "2AA", "6.5840": "3A" },
    "speed": { "permille": 250 },
    "steps": [{
      "text": "Peer 1 leads.",
      "task": "Crash it.",
      "translations": { "zh": { "text": "节点 1 是领导者。" } },
      "check": { "down": { "peer": 1 } },
      "solution": [{ "command": { "crash": { "peer": 1 } } }],
      "question": {
        "text": "Who is next?",
        "answers": ["Peer 2", "Nobody"],
        "right": 0,
        "reasons": ["It asks first.", "Two of three are enough."],
        "translations": { "zh": { "answers": ["节点 2", ""], "reasons": ["它先请求。"] } }
      }
    }]
  }
}"#;

fn lesson() -> Lesson {
    SharedRun::from_json(LESSON).unwrap().scene.unwrap()
}

#[test]
fn what_is_not_translated_is_read_in_the_language_of_the_author() {
    let lesson = lesson();
    assert_eq!([lesson.title_in("zh"), lesson.title_in("de")], ["选票", "Votes"]);
    let step = &lesson.steps[0];
    assert_eq!([step.text_in("zh"), step.task_in("zh")], ["节点 1 是领导者。", "Crash it."]);
    let question = step.question.as_ref().unwrap();
    assert_eq!(question.answers_in("zh").collect::<Vec<_>>(), ["节点 2", "Nobody"]);
    assert_eq!(question.reason_in(0, "zh"), "它先请求。");
    assert_eq!(question.reason_in(1, "zh"), "Two of three are enough.");
}

#[test]
fn the_right_answer_of_an_older_lesson_has_its_reason() {
    let mut question = lesson().steps.remove(0).question.unwrap();
    question.reasons.clear();
    question.why = "It asks first.".into();
    assert_eq!([question.reason_in(0, "en"), question.reason_in(1, "en")], ["It asks first.", ""]);
}

#[test]
fn a_moment_without_a_number_of_events_is_after_all_of_them() {
    let shared = SharedRun::from_json(LESSON).unwrap();
    let world = shared.play().unwrap();
    assert_eq!(world.now_us(), 800_000);
    assert!(world.next_event_us().unwrap() > 800_000);
    assert!(world.events_handled() > 0 && world.moment().events == world.events_handled());
}

/// The lesson with these further fields in its step.
fn with_fields(fields: &str) -> Result<Lesson, String> {
    let json = LESSON.replace(r#""task": "Crash it.","#, &format!("{fields},"));
    SharedRun::from_json(&json).map(|run| run.scene.unwrap()).map_err(|error| error.to_string())
}

#[test]
fn the_second_beat_of_a_step_has_translations_too() {
    let fields = r#""act": "Crash it", "words": ["leads"], "reveal": { "text": "It is down." }"#;
    let mut step = with_fields(fields).unwrap().steps.remove(0);
    step.translations.get_mut("zh").unwrap().reveal = "它停机了。".into();
    assert_eq!([step.reveal_in("zh"), step.reveal_in("en")], ["它停机了。", "It is down."]);
    assert_eq!(step.act_in("zh"), "Crash it");
    assert_eq!(step.words_in("zh"), ["leads"]);
}

#[test]
fn a_step_past_a_limit_is_refused_with_the_name_of_the_field() {
    let long = "a".repeat(121);
    let cases = [
        (format!(r#""chapter": "{long}""#), Quantity::Chapter.to_string()),
        (format!(r#""act": "{long}""#), Quantity::Act.to_string()),
        (format!(r#""paper": "{long}""#), Quantity::SourceOfStep.to_string()),
        (r#""words": [""]"#.into(), Quantity::Word.to_string()),
        (format!(r#""words": {:?}"#, ["a"; 13]), "12".into()),
        (r#""reveal": { "text": "" }"#.into(), Quantity::TextOfStep.to_string()),
        (
            r#""reveal": { "text": "a", "commands": [{ "crash": { "peer": 4 } }] }"#.into(),
            "peer 4".into(),
        ),
    ];
    for (fields, name) in cases {
        let error = with_fields(&fields).unwrap_err();
        assert!(error.contains(&name), "{fields}: {error}");
    }
}
