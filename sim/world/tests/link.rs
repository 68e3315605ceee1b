//! Links: they are short, lose nothing, and are refused if they are damaged.

use std::time::{Duration, Instant};

use proptest::prelude::*;
use raft_model::scenario::nemesis::{Nemesis, NemesisSettings};
use raft_model::scenario::{
    Command, DiskFault, LinkFault, Links, Moment, Op, Quantity, Scenario, ScenarioError,
    TimedCommand,
};
use raft_world::sharing::lesson::{
    Check, Highlight, Lesson, LessonTexts, On, Question, SolutionCommand, Speed, Step,
};
use raft_world::sharing::{ContentError, LINK_BYTES_MAX, LinkError, SharedRun};

use crate::support::fixed_cases;

/// A run that a user may share after playing for a while.
fn typical() -> SharedRun {
    let mut scenario = Scenario::new(271_828);
    scenario.settings.pre_vote = true;
    scenario.settings.loss_permille = 20;
    let put = |n: u64| Command::request(Op::Put { key: format!("k{n}"), value: format!("{n}") });
    let commands = [
        put(1),
        put(2),
        Command::Crash { peer: 1 },
        put(3),
        Command::Restart { peer: 1 },
        Command::isolate(2),
        Command::request(Op::Get { key: "k1".into() }),
        Command::Heal,
        Command::Campaign { peer: 3 },
        Command::Link { on: Links::One { from: 3, to: 4 }, fault: LinkFault::Cut },
        Command::Disk { peer: 5, fault: DiskFault::FailSync },
        put(4),
        Command::Pause { peer: 4 },
        put(5),
        Command::Resume { peer: 4 },
        Command::request(Op::TransferLeader { to: 5 }),
        Command::SetLoss { permille: 0 },
        put(6),
        Command::request(Op::Delete { key: "k2".into() }),
        Command::HealAll,
    ];
    let timed = |(n, command): (u64, _)| TimedCommand { at_us: 1_234_567 + n * 876_543, command };
    scenario.commands = (0..).zip(commands).map(timed).collect();
    assert_eq!(scenario.commands.len(), 20);
    let moment = Some(Moment { events: 4_321, at_us: 17_654_321 });
    let view = [("lang", "zh"), ("tab", "log")].map(|(name, text)| (name.into(), text.into()));
    SharedRun { moment, view: view.into(), ..SharedRun::from(scenario) }
}

fn scene() -> Lesson {
    let step = Step {
        text: "n1 is cut off.\nWho <b>leads</b> now?".into(),
        highlight: Some(Highlight::Link { from: 1, to: 2 }),
        moment: Some(Moment { events: 100, at_us: 1_000_000 }),
        commands: vec![Command::isolate(1)],
        question: Some(Question {
            text: "What happens next?".into(),
            answers: vec!["n1 keeps leading".into(), "一个新的领导者".into()],
            right: 1,
            why: "A majority hears nothing of n1.".into(),
            reasons: vec!["It reaches nobody.".into(), "Three peers elect it.".into()],
            ..Question::default()
        }),
        check: Some(Check::All {
            of: vec![
                Check::Leader,
                Check::Not { check: Box::new(Check::Leads { peer: 1 }) },
                Check::Value { key: "k".into(), value: Some("v".into()), on: On::Majority },
            ],
        }),
        play_us: Some(300_000),
        solution: vec![SolutionCommand { command: Command::Heal, wait_us: 7 }],
        ..Step::default()
    };
    Lesson {
        title: "A minority".into(),
        labs: [("6.5840".into(), "3A".into())].into(),
        speed: Some(Speed::SlowMotion),
        steps: vec![step],
        ..Lesson::default()
    }
}

#[test]
fn a_typical_link_is_under_two_kilobytes() {
    let link = typical().to_link().unwrap();
    eprintln!("{} bytes", link.len());
    assert!(link.len() < 2_000, "{} bytes", link.len());
    assert_eq!(SharedRun::from_link(&link), Ok(typical()));
}

#[test]
fn a_link_is_read_alone_and_behind_an_address() {
    let shared = SharedRun { scene: Some(scene()), ..typical() };
    let link = shared.to_link().unwrap();
    for text in [
        link.clone(),
        format!("#{link}"),
        format!("https://example.org/raft/?embed=1#{link}"),
        format!(" {link}\n"),
    ] {
        assert_eq!(SharedRun::from_link(&text).as_ref(), Ok(&shared));
    }
    assert_eq!(SharedRun::from_file(&link), Ok(shared.clone()));
    assert_eq!(SharedRun::from_file(&shared.to_json()), Ok(shared));
    let scenario = serde_json::to_string(&Scenario::new(7)).unwrap();
    let alone = SharedRun::from_file(&format!("{scenario}\n"));
    assert_eq!(alone, Ok(SharedRun::from(Scenario::new(7))));
}

#[test]
fn every_letter_matters() {
    let link = typical().to_link().unwrap();
    let mut refused = 0;
    for at in 0..link.len() {
        for letter in ["A", "B", "z", "0", "1", "_", "=", "#", " ", "é", ""] {
            let mut damaged = link.clone();
            damaged.replace_range(at..=at, letter);
            if damaged.trim() == link {
                continue;
            }
            // A `#` turns the text before it into an address, and the rest is not a complete link.
            let error = SharedRun::from_link(&damaged).unwrap_err();
            refused += 1;
            assert!(!error.to_string().is_empty());
        }
    }
    assert!(refused > 10 * link.len() - 100, "{refused}");
}

/// Makes a link with any content. Unlike `to_link`, it checks nothing, so tests can make bad links.
fn made_of(json: &[u8]) -> String {
    deflated(&miniz_oxide::deflate::compress_to_vec(json, 9))
}

fn deflated(deflated: &[u8]) -> String {
    const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let mut bytes = crc32fast::hash(deflated).to_be_bytes().to_vec();
    bytes.extend(deflated);
    let bits: Vec<u8> =
        bytes.iter().flat_map(|byte| (0..8).rev().map(move |bit| byte >> bit & 1)).collect();
    let letter = |six: &[u8]| {
        let value = (0..6).fold(0, |value, at| value << 1 | six.get(at).copied().unwrap_or(0));
        char::from(ALPHABET[usize::from(value)])
    };
    std::iter::once('1').chain(bits.chunks(6).map(letter)).collect()
}

#[test]
fn errors_name_the_problem_of_a_link() {
    let error = |link: &str| SharedRun::from_link(link).unwrap_err();
    assert_eq!(error(""), LinkError::Empty);
    assert_eq!(error("https://example.org/#"), LinkError::Empty);
    assert_eq!(error("2AAAAAAAA"), LinkError::Version('2'));
    assert_eq!(error("1AAA="), LinkError::Letters);
    assert_eq!(error("1AAA"), LinkError::Checksum);
    assert_eq!(error(&deflated(&[0xff; 9])), LinkError::Deflate);
    assert_eq!(error(&made_of(b"\xff")), LinkError::Deflate);
    let long = format!("1{}", "A".repeat(LINK_BYTES_MAX));
    assert!(
        matches!(error(&long), LinkError::TooLong { bytes, .. } if bytes == LINK_BYTES_MAX + 1)
    );
    let format = |json: &str| match error(&made_of(json.as_bytes())) {
        LinkError::Content(reason) => reason.to_string(),
        other => panic!("{other:?}"),
    };
    assert_eq!(error(&made_of(b"[]")), LinkError::Content(ContentError::List(0)));
    assert!(format("{}").contains("missing field"));
    let run = r#""scenario":{"version":1,"seed":1,"peers":3}"#;
    assert!(SharedRun::from_link(&made_of(format!("{{{run}}}").as_bytes())).is_ok());
    assert!(format(&format!("{{{run},\"script\":1}}")).contains("unknown field `script`"));
    assert!(format(&format!("{{{run}}} x")).contains("trailing"));
    let many = vec![r#"{"at_us":1,"command":"heal"}"#; 10_001].join(",");
    let many = format!(r#"{{"version":1,"seed":1,"peers":3,"commands":[{many}]}}"#);
    assert!(format(&many).contains("limit of 10000"));
    let deep = format!(r#"{{{run},"scene":{}"#, "[".repeat(100_000));
    assert!(!format(&deep).is_empty());
    let ten = r#"{"scenario":{"version":1,"seed":1,"peers":10}}"#;
    assert!(matches!(error(&made_of(ten.as_bytes())), LinkError::Scenario(_)));
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_link_that_inflates_to_too_much_is_refused_quickly() {
    let start = Instant::now();
    let bomb = made_of(&vec![b' '; (4 << 20) + 1]);
    assert!(bomb.len() < LINK_BYTES_MAX, "{}", bomb.len());
    assert_eq!(SharedRun::from_link(&bomb), Err(LinkError::Bomb));
    let huge = deflated(&miniz_oxide::deflate::compress_to_vec(&vec![0; 64 << 20], 9)[..6_000]);
    assert_eq!(SharedRun::from_link(&huge), Err(LinkError::Bomb));
    let file = " ".repeat((1 << 20) + 1);
    assert!(matches!(SharedRun::from_file(&file), Err(LinkError::TooLong { .. })));
    assert!(start.elapsed() < Duration::from_secs(20), "{:?}", start.elapsed());
}

#[test]
fn a_run_too_long_for_a_link_fits_into_a_file() {
    let mut shared = SharedRun::from(Scenario::new(1));
    let mut dice = 1_u64;
    let mut letter = || {
        dice = dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        char::from(b'a' + u8::try_from(dice >> 60).unwrap())
    };
    let mut value = || (0..500).map(|_| letter()).collect::<String>();
    let mut put = || Command::request(Op::Put { key: "k".into(), value: value() });
    shared.scenario.commands =
        (0..100).map(|n| TimedCommand { at_us: n, command: put() }).collect();
    assert!(matches!(shared.to_link(), Err(LinkError::TooLong { what: "the link", .. })));
    assert_eq!(SharedRun::from_file(&shared.to_json()), Ok(shared));
}

#[test]
fn a_run_that_could_not_be_opened_is_not_shared() {
    const DAY_US: u64 = 24 * 3_600_000_000;
    let at = |at_us| SharedRun { moment: Some(Moment { events: 9, at_us }), ..typical() };
    let later = at(64 * DAY_US);
    assert_eq!(SharedRun::from_link(&later.to_link().unwrap()), Ok(later.clone()));
    assert_eq!(SharedRun::from_file(&later.to_file().unwrap()), Ok(later));
    let never = at(u64::MAX);
    assert!(matches!(never.to_link(), Err(LinkError::Scenario(_))));
    assert!(matches!(never.to_file(), Err(LinkError::Scenario(_))));
    let mut large = typical();
    let put = Command::request(Op::Put { key: "k".into(), value: "v".repeat(1_000) });
    large.scenario.commands = vec![TimedCommand { at_us: 1, command: put }; 2_000];
    assert!(matches!(large.to_file(), Err(LinkError::TooLong { what: "the file", .. })));
}

#[test]
fn views_moments_and_scenes_are_bounded() {
    let refused = |change: &dyn Fn(&mut SharedRun)| {
        let mut shared = SharedRun { scene: Some(scene()), ..typical() };
        change(&mut shared);
        let error = shared.validate().unwrap_err();
        assert!(SharedRun::from_json(&shared.to_json()).is_err(), "{error}");
        error
    };
    let bounded = |quantity, change: &dyn Fn(&mut SharedRun)| {
        assert_eq!(refused(change).quantity(), Some(quantity));
    };
    let step = |shared: &mut SharedRun, change: &dyn Fn(&mut Step)| {
        shared.scene.as_mut().unwrap().steps.iter_mut().for_each(change);
    };
    let check = |check: Check| refused(&|s| step(s, &|step| step.check = Some(check.clone())));
    bounded(Quantity::TimeOfMoment, &|s| s.moment = Some(Moment { events: 0, at_us: u64::MAX }));
    bounded(Quantity::LengthOfView, &|s| drop(s.view.insert("v".into(), "x".repeat(257))));
    bounded(Quantity::LengthOfViewName, &|s| drop(s.view.insert(String::new(), "x".into())));
    let many =
        |s: &mut SharedRun| (0..40).for_each(|n| drop(s.view.insert(n.to_string(), "".into())));
    bounded(Quantity::NumberOfViews, &many);
    bounded(Quantity::TextOfStep, &|s| step(s, &|step| step.text.clear()));
    let turned = |s: &mut SharedRun| s.scene.as_mut().unwrap().title = "a\u{202e}b".into();
    assert_eq!(refused(&turned), ScenarioError::NoPlainText(Quantity::Title));
    bounded(Quantity::NumberOfSteps, &|s| s.scene.as_mut().unwrap().steps.clear());
    let right = |step: &mut Step| step.question.as_mut().unwrap().right = 2;
    bounded(Quantity::RightAnswer, &|s| step(s, &right));
    let one = |step: &mut Step| drop(step.question.as_mut().unwrap().answers.pop());
    bounded(Quantity::NumberOfAnswers, &|s| step(s, &one));
    let crash = |step: &mut Step| step.commands = vec![Command::Crash { peer: 6 }];
    assert_eq!(refused(&|s| step(s, &crash)), ScenarioError::NoPeer(6));
    let solve = |step: &mut Step| step.solution[0].command = Command::Crash { peer: 6 };
    assert_eq!(refused(&|s| step(s, &solve)), ScenarioError::NoPeer(6));
    let smaller = |step: &mut Step| {
        step.scenario = Some(Box::new(Scenario { peers: 1, ..Scenario::new(1) }));
    };
    assert_eq!(refused(&|s| step(s, &smaller)), ScenarioError::NoPeer(2), "the link leads there");
    bounded(Quantity::TimeOfStep, &|s| step(s, &|step| step.play_us = Some(u64::MAX)));
    let wait = |step: &mut Step| step.solution[0].wait_us = u64::MAX;
    bounded(Quantity::WaitingTimeOfSolution, &|s| step(s, &wait));
    let reason = |step: &mut Step| drop(step.question.as_mut().unwrap().reasons.pop());
    bounded(Quantity::NumberOfReasons, &|s| step(s, &reason));
    let still = |s: &mut SharedRun| s.scene.as_mut().unwrap().speed = Some(Speed::Permille(0));
    bounded(Quantity::Speed, &still);
    let languages = |s: &mut SharedRun| {
        let texts = (0..9).map(|n| (n.to_string(), LessonTexts::default()));
        s.scene.as_mut().unwrap().translations = texts.collect();
    };
    bounded(Quantity::NumberOfLanguages, &languages);
    assert_eq!(check(Check::Leads { peer: 6 }), ScenarioError::NoPeer(6));
    assert_eq!(
        check(Check::Violation { rule: Some("I99".into()) }),
        ScenarioError::NoRule("I99".into())
    );
    assert_eq!(check(Check::Any { of: vec![] }).quantity(), Some(Quantity::NumberOfPartsOfCheck));
    let deep = (0..5).fold(Check::Leader, |check, _| Check::Not { check: Box::new(check) });
    assert_eq!(check(deep), ScenarioError::DeepCheck);
}

fn write_and_read_shared_runs(config: &ProptestConfig) {
    proptest!(config, |(seed in any::<u64>(), short in 0_usize..60, events in 0..1_000_000_000_u64, text in ".{0,80}")| {
        let settings = NemesisSettings { faults_us: Some(3_000_000), ..NemesisSettings::default() };
        let mut scenario = Nemesis::scenario(seed, &settings);
        scenario.commands.truncate(short);
        let moment = Some(Moment { events, at_us: events });
        let view = [("text".to_owned(), text)].into();
        let shared = SharedRun { moment, view, scene: Some(scene()), ..SharedRun::from(scenario) };
        match shared.validate() {
            Ok(()) => {}
            // A small cluster may lack the peer that the lesson points at.
            Err(ScenarioError::NoPeer(_)) => return Ok(()),
            Err(error) => return Err(TestCaseError::fail(error.to_string())),
        }
        let link = shared.to_link().unwrap();
        prop_assert_eq!(SharedRun::from_link(&link), Ok(shared.clone()));
        prop_assert_eq!(SharedRun::from_json(&shared.to_json()), Ok(shared));
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_shared_run_is_read_back_unchanged() {
    write_and_read_shared_runs(&ProptestConfig::default());
}

#[test]
fn a_few_shared_runs_are_read_back_unchanged() {
    write_and_read_shared_runs(&fixed_cases(10));
}

proptest! {
    #[test]
    fn any_text_is_read_or_refused(text in ".{0,300}", bytes: Vec<u8>) {
        let _ = SharedRun::from_link(&text);
        let _ = SharedRun::from_link(&format!("1{text}"));
        let _ = SharedRun::from_file(&String::from_utf8_lossy(&bytes));
        let _ = SharedRun::from_link(&made_of(&bytes));
        let _ = SharedRun::from_link(&deflated(&bytes));
    }

    #[test]
    fn changed_json_is_read_or_refused(at: prop::sample::Index, to in ".{0,4}") {
        let mut json = SharedRun { scene: Some(scene()), ..typical() }.to_json();
        let mut at = at.index(json.len());
        while !json.is_char_boundary(at) { at -= 1; }
        let end = (at + 1..=json.len()).find(|&end| json.is_char_boundary(end)).unwrap();
        json.replace_range(at..end, &to);
        if let Ok(shared) = SharedRun::from_link(&made_of(json.as_bytes())) {
            prop_assert_eq!(shared.validate(), Ok(()));
        }
    }
}
