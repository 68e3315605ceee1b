//! Writes lessons as the editor does.

use raft_model::scenario::{Command, Op, Scenario};
use raft_page_model::draft_loss::{DraftLoss, StepPart};
use raft_page_model::simulation::Simulation;
use raft_page_texts::Lang;
use raft_world::sharing::SharedRun;
use raft_world::sharing::lesson::{Check, SolutionCommand, Step};

use super::reader::Reader;
use crate::lessons::draft::{
    CaptureTarget, LessonDraft, LessonText, fresh_cluster, labs_of_text, text_of_labs,
};
use crate::lessons::{Lesson, LessonAction, LessonPlayer, check_form};

/// A cluster in which no peer starts an election by itself.
fn quiet_run() -> Scenario {
    let mut scenario = Scenario::new(1);
    scenario.settings.election_tick = 10_000;
    scenario
}

/// Writes a condition as the form does: first its kind, then each field.
fn write_check(wanted: &Check, simulation: &Simulation) -> Check {
    let kinds = check_form::kinds(None, simulation);
    let kind = kinds.iter().find(|kind| check_form::is_same_kind(kind, wanted));
    let mut check = kind.unwrap_or_else(|| panic!("the menu lacks {wanted:?}")).clone();
    let parts = check_form::parts(wanted).iter().map(|part| write_check(part, simulation));
    match &mut check {
        Check::All { of } | Check::Any { of } => of.extend(parts),
        Check::Not { check } => **check = parts.last().unwrap(),
        _ => {}
    }
    let stores = simulation.world().present().stores();
    let mut known = wanted.clone();
    // The value of a field can change which fields follow.
    for at in 0.. {
        let wanted = check_form::fields(&mut known, Lang::En, stores).into_iter().nth(at);
        let Some(wanted) = wanted else { return check };
        let field = check_form::fields(&mut check, Lang::En, stores).into_iter().nth(at).unwrap();
        assert_eq!((field.label, &field.kind), (wanted.label, &wanted.kind));
        field.write(&wanted.value);
    }
    unreachable!()
}

/// Copies the step `wanted` into step `at` of the draft, using the editor's operations.
fn write_step(draft: &mut LessonDraft, at: usize, wanted: &Step) {
    let simulation = Simulation::new(draft.run_of(at), false).unwrap();
    let step = draft.step_mut(at).unwrap();
    step.highlight.clone_from(&wanted.highlight);
    step.play_us = wanted.play_us;
    step.picture = wanted.picture;
    (step.paper, step.thesis) = (wanted.paper.clone(), wanted.thesis.clone());
    step.reveal = wanted
        .reveal
        .clone()
        .map(|reveal| raft_world::sharing::lesson::Reveal { text: String::new(), ..reveal });
    step.commands.clone_from(&wanted.commands);
    step.solution.clone_from(&wanted.solution);
    step.check = wanted.check.as_ref().map(|check| write_check(check, &simulation));
    if let Some(asked) = &wanted.question {
        draft.add_question(at);
        (2..asked.answers.len()).for_each(|_| draft.add_answer(at));
        draft.question_mut(at).unwrap().right = asked.right;
    }
}

/// Writes all texts of a lesson in one language.
fn write_texts(draft: &mut LessonDraft, from: &LessonDraft, language: Option<&str>) {
    let mut texts = vec![LessonText::Title, LessonText::Summary];
    for (at, step) in from.content().steps.iter().enumerate() {
        texts.extend([LessonText::Step(at), LessonText::Task(at), LessonText::Question(at)]);
        texts.extend([LessonText::Chapter(at), LessonText::Act(at), LessonText::Reveal(at)]);
        draft.write_words(at, language, &from.words(at, language));
        for answer in 0..step.question.as_ref().map_or(0, |asked| asked.answers.len()) {
            texts.extend([LessonText::Answer(at, answer), LessonText::Reason(at, answer)]);
        }
    }
    for text in texts {
        draft.write(text, language, from.text(text, language).into());
    }
}

/// Returns a simulation of `scenario` at `at_us`, as the page would show it to the author.
fn picture(scenario: &Scenario, at_us: u64) -> Simulation {
    let mut simulation = Simulation::new(scenario, false).unwrap();
    simulation.timeline_mut().run_until(at_us, || true);
    simulation
}

#[test]
fn a_lesson_that_is_opened_and_saved_again_is_the_same() {
    for lesson in Lesson::all() {
        let mut draft = LessonDraft::of(lesson.run().clone());
        assert!(draft.shared() == *lesson.run(), "{}", lesson.id);
        // The lesson also stays unchanged if every text is rewritten with the same value.
        let from = draft.clone();
        for language in [None, Some("zh"), Some("fr")] {
            write_texts(&mut draft, &from, language);
        }
        draft.content_mut().labs = labs_of_text(&text_of_labs(&draft.content().labs));
        assert!(draft.shared() == *lesson.run(), "{}", lesson.id);
    }
}

#[test]
fn every_lesson_of_the_page_can_be_written_from_nothing() {
    for lesson in Lesson::all() {
        let wanted = LessonDraft::of(lesson.run().clone());
        let begins_us = wanted.moment_of(0).unwrap().at_us;
        let mut draft = LessonDraft::begin(&picture(wanted.run_of(0), begins_us));
        for (at, step) in wanted.content().steps.iter().enumerate() {
            if at > 0 {
                // If the step has a run of its own, the author has opened that run before adding
                // the step.
                let begins = wanted.moment_of(at);
                let shown = picture(wanted.run_of(at), begins.map_or(0, |begins| begins.at_us));
                draft.add_step(&shown, None);
                match begins {
                    Some(_) if step.scenario.is_some() => draft.begin_here(at, &shown),
                    Some(_) => draft.go_on_at(at, &shown),
                    None => draft.go_on_from_last(at),
                }
            }
            write_step(&mut draft, at, step);
        }
        for language in [None, Some("zh")] {
            write_texts(&mut draft, &wanted, language);
        }
        let content = draft.content_mut();
        content.labs = labs_of_text(&text_of_labs(&wanted.content().labs));
        content.speed = wanted.content().speed;
        let (written, wanted) = (draft.shared(), lesson.run().clone());
        let is_same = in_common_form(written) == in_common_form(wanted);
        assert!(is_same, "{}: {:#?}", lesson.id, draft.content());
    }
}

/// Removes event counts and view settings, so that a draft can be compared with a built-in lesson.
/// The built-in files give a moment only by its time, or omit it, and their view settings do not
/// name a program version.
fn in_common_form(mut shared: SharedRun) -> SharedRun {
    let steps = shared.scene.iter_mut().flat_map(|content| &mut content.steps);
    let moments = steps.filter_map(|step| step.moment.as_mut());
    moments.chain([shared.moment.get_or_insert_default()]).for_each(|moment| moment.events = 0);
    shared.view.clear();
    shared
}

/// A step whose task is to crash peer 3 and to start it again, with a captured solution.
fn captured() -> LessonDraft {
    let mut draft = LessonDraft::begin(&picture(&quiet_run(), 200_000));
    draft.write(LessonText::Title, None, "Mine".into());
    draft.write(LessonText::Step(0), None, "Peer 3 runs.".into());
    draft.step_mut(0).unwrap().check = Some(Check::Started { peer: 3, at_least: 2 });
    let rehearsal = draft.rehearsal(0, CaptureTarget::Solution);
    let (mut player, mut simulation) = LessonPlayer::open_at(&rehearsal, 0, false).unwrap();
    draft.start_capture(0, CaptureTarget::Solution, &simulation);
    simulation.apply(Command::Crash { peer: 3 }).unwrap();
    player.watch(&mut simulation);
    assert!(simulation.is_running(), "time runs once the teacher acts");
    simulation.timeline_mut().run_until(700_000, || true);
    simulation.apply(Command::Restart { peer: 3 }).unwrap();
    assert!(player.watch(&mut simulation) && !simulation.is_running());
    draft.keep_capture(&simulation);
    draft
}

#[test]
fn a_captured_solution_is_what_the_teacher_did_and_does_the_task() {
    let draft = captured();
    let solution = &draft.step(0).unwrap().solution;
    let crash = SolutionCommand { command: Command::Crash { peer: 3 }, wait_us: 500_000 };
    let restart = SolutionCommand { command: Command::Restart { peer: 3 }, wait_us: 0 };
    assert_eq!(solution, &[crash, restart]);
    let shared = SharedRun::from_link(&draft.shared().to_link().unwrap()).unwrap();
    let mut reader = Reader::open(&shared);
    reader.look_on();
    assert!(!reader.player.is_done());
    reader.act(LessonAction::Show);
    reader.look_on();
    assert!(reader.player.is_done(), "{}", reader.state());
}

#[test]
fn what_the_teacher_did_for_a_task_does_not_happen_by_itself() {
    let draft = captured();
    assert!(draft.shared().scenario.commands.is_empty());
    let mut reader = Reader::open(&draft.shared());
    reader.simulation.timeline_mut().run_until(5_000_000, || true);
    assert!(reader.holds(&Check::Up { peer: 3 }));
}

#[test]
fn a_step_shows_what_was_captured_as_its_beginning() {
    let mut draft = captured();
    let rehearsal = draft.rehearsal(0, CaptureTarget::Solution);
    let (_, simulation) = LessonPlayer::open_at(&rehearsal, 0, false).unwrap();
    draft.add_step(&simulation, None);
    draft.write(LessonText::Step(1), None, "Peer 1 is elected.".into());
    let rehearsal = draft.rehearsal(1, CaptureTarget::Beginning);
    let (_, mut simulation) = LessonPlayer::open_at(&rehearsal, 1, false).unwrap();
    let is_done = Check::Started { peer: 3, at_least: 2 }.holds(simulation.world());
    assert!(is_done, "the first task is done");
    draft.start_capture(1, CaptureTarget::Beginning, &simulation);
    simulation.apply(Command::Campaign { peer: 1 }).unwrap();
    let until_us = simulation.world().now_us() + 300_000;
    simulation.timeline_mut().run_until(until_us, || true);
    draft.keep_capture(&simulation);
    let step = draft.step(1).unwrap();
    assert_eq!(step.commands, [Command::Campaign { peer: 1 }]);
    assert_eq!(step.play_us, Some(300_000));
    let (_, played) = LessonPlayer::open_at(&draft.shared(), 1, false).unwrap();
    assert!(Check::Leads { peer: 1 }.holds(played.world()));
}

#[test]
fn a_capture_without_any_action_changes_nothing() {
    let mut draft = captured();
    let before = draft.shared();
    let (_, simulation) = LessonPlayer::open_at(&before, 0, false).unwrap();
    for what in [CaptureTarget::Beginning, CaptureTarget::Solution] {
        draft.start_capture(0, what, &simulation);
        draft.keep_capture(&simulation);
        assert_eq!(draft.shared(), before);
    }
}

#[test]
fn a_removed_command_leaves_the_others_at_their_times() {
    let mut draft = captured();
    let command = |peer, wait_us| SolutionCommand { command: Command::Crash { peer }, wait_us };
    let solution = vec![command(1, 10), command(2, 20), command(3, 0)];
    draft.step_mut(0).unwrap().solution = solution;
    draft.remove_command(0, CaptureTarget::Solution, 1);
    assert_eq!(draft.step(0).unwrap().solution, [command(1, 30), command(3, 0)]);
    draft.remove_command(0, CaptureTarget::Solution, 1);
    assert_eq!(draft.step(0).unwrap().solution, [command(1, 0)]);
}

#[test]
fn a_new_step_goes_on_from_the_last_one_unless_the_picture_has_changed() {
    let mut simulation = picture(&quiet_run(), 200_000);
    let mut draft = LessonDraft::begin(&simulation);
    draft.add_step(&simulation, None);
    assert_eq!(draft.moment_of(1), None);
    simulation.timeline_mut().run_until(400_000, || true);
    draft.add_step(&simulation, None);
    assert_eq!(draft.moment_of(2).unwrap().at_us, 400_000);
    assert!(draft.step(2).unwrap().scenario.is_none(), "only time has passed");
    simulation.apply(Command::Crash { peer: 2 }).unwrap();
    draft.add_step(&simulation, None);
    assert_eq!(draft.run_of(3).commands.len(), 1);
    assert!(draft.run_of(2).commands.is_empty());
}

#[test]
fn after_a_reload_a_new_step_takes_the_picture_unless_that_has_other_keys_of_the_user() {
    let begun = LessonDraft::begin(&picture(&quiet_run(), 200_000));
    let put = Command::request(Op::Put { key: "salary".into(), value: "secret".into() });
    let crash = Command::Crash { peer: 2 };
    let other = Scenario::new(7);
    for (run, command, is_taken) in
        [(quiet_run(), &put, true), (other.clone(), &crash, true), (other, &put, false)]
    {
        let mut draft = LessonDraft::from_json(&begun.to_json().unwrap()).unwrap();
        let mut simulation = picture(&run, 200_000);
        simulation.apply_own(std::slice::from_ref(command)).unwrap();
        assert_eq!(draft.add_step(&simulation, None), is_taken);
        assert_eq!(draft.run_of(1).commands.len(), usize::from(is_taken));
    }
}

#[test]
fn after_a_reload_the_picture_of_a_step_is_no_change() {
    let mut begun = LessonDraft::begin(&picture(&quiet_run(), 200_000));
    begun.add_step(&picture(&quiet_run(), 200_000), None);
    begun.step_mut(1).unwrap().commands = vec![Command::Crash { peer: 3 }];
    for step in 0..2 {
        let mut draft = LessonDraft::from_json(&begun.to_json().unwrap()).unwrap();
        let (_, shown) = LessonPlayer::open_at(&draft.shared(), step, false).unwrap();
        assert!(!draft.add_step(&shown, None));
    }
}

#[test]
fn a_new_step_does_not_take_a_saved_cluster_whose_logs_hold_a_deleted_key() {
    let mut own = picture(&Scenario::new(7), 2_000_000);
    let key = || String::from("salary");
    for op in [Op::Put { key: key(), value: "secret".into() }, Op::Delete { key: key() }] {
        own.apply_own(&[Command::request(op)]).unwrap();
        own.run_until(own.world().now_us() + 2_000_000, || true);
    }
    let restarted = Simulation::load(&own.stored_data(), false).unwrap().unwrap();
    let mut draft = LessonDraft::begin(&picture(&quiet_run(), 200_000));
    assert!(!draft.add_step(&restarted, None));
}

#[test]
fn a_draft_past_the_limits_of_a_lesson_is_kept_and_its_file_is_no_lesson() {
    let breaks: [fn(&mut LessonDraft); 5] = [
        |draft| draft.step_mut(0).unwrap().words = vec!["word".into(); 13],
        |draft| draft.step_mut(0).unwrap().commands = vec![Command::Heal; 33],
        |draft| {
            draft.step_mut(0).unwrap().solution =
                vec![SolutionCommand { command: Command::Heal, wait_us: 0 }; 33];
        },
        |draft| draft.step_mut(0).unwrap().check = Some(Check::All { of: vec![Check::Leader; 9] }),
        |draft| draft.content_mut().labs = (0..9).map(|it| (it.to_string(), "2A".into())).collect(),
    ];
    for exceed in breaks {
        let mut draft = captured();
        assert_eq!(LessonDraft::unfinished_in(&draft.to_file()), None);
        exceed(&mut draft);
        assert_eq!(
            LessonDraft::from_json(&draft.to_json().unwrap()).unwrap().shared(),
            draft.shared()
        );
        assert!(SharedRun::from_file(&draft.to_file()).is_err());
        assert_eq!(LessonDraft::unfinished_in(&draft.to_file()).unwrap().shared(), draft.shared());
    }
}

#[test]
fn a_step_with_a_moment_keeps_its_run_when_steps_move() {
    let mut simulation = picture(&quiet_run(), 200_000);
    let mut draft = LessonDraft::begin(&simulation);
    simulation.timeline_mut().run_until(300_000, || true);
    draft.add_step(&simulation, None);
    let other = Scenario::new(7);
    draft.add_step(&picture(&other, 100_000), None);
    let runs = |draft: &LessonDraft| (0..3).map(|at| draft.run_of(at).seed).collect::<Vec<_>>();
    assert_eq!(runs(&draft), [1, 1, 7]);
    draft.swap_steps(1, 2);
    assert_eq!(runs(&draft), [1, 7, 1]);
    draft.remove_step(1);
    assert_eq!(draft.run_of(1).seed, 1);
    draft.begin_here(0, &picture(&other, 0));
    assert_eq!((draft.run_of(0).seed, draft.run_of(1).seed), (7, 1));
}

#[test]
fn the_right_answer_is_not_removed_and_a_long_text_is_refused_with_its_step() {
    let mut draft = captured();
    draft.add_question(0);
    draft.add_answer(0);
    draft.question_mut(0).unwrap().right = 1;
    draft.remove_answer(0, 1);
    draft.remove_answer(0, 0);
    let question = draft.question_mut(0).unwrap();
    assert_eq!((question.answers.len(), question.right), (2, 0));
    draft.step_mut(0).unwrap().question = None;
    draft.write(LessonText::Step(0), None, "x".repeat(4_001));
    let why = Lang::En.reason(&draft.shared().validate().unwrap_err());
    assert_eq!(draft.refusal(Lang::En), Some(Lang::En.problem_of_step(&why, 1)));
}

#[test]
fn only_some_answers_may_have_a_reason() {
    let mut draft = captured();
    draft.add_question(0);
    draft.add_answer(0);
    draft.write(LessonText::Question(0), None, "Why?".into());
    (0..3).for_each(|at| draft.write(LessonText::Answer(0, at), None, format!("a{at}")));
    draft.write(LessonText::Reason(0, 2), None, "No.".into());
    draft.write(LessonText::Answer(0, 2), Some("zh"), "三".into());
    let shared = SharedRun::from_link(&draft.shared().to_link().unwrap()).unwrap();
    assert_eq!(LessonDraft::of(shared).text(LessonText::Reason(0, 2), None), "No.");
    draft.remove_answer(0, 1);
    assert_eq!(draft.text(LessonText::Reason(0, 1), None), "No.");
    assert_eq!(draft.text(LessonText::Answer(0, 1), Some("zh")), "三");
    draft.write(LessonText::Reason(0, 1), None, String::new());
    assert!(draft.question_mut(0).unwrap().reasons.is_empty());
}

#[test]
fn the_only_reason_of_a_released_lesson_stays_with_the_right_answer() {
    let json = r#"{
        "scenario": { "version": 1, "seed": 1, "peers": 3 },
        "scene": { "title": "t", "steps": [{
            "text": "t", "question": { "text": "?", "answers": ["a", "b"], "right": 1, "why": "so" }
        }] }
    }"#;
    let mut draft = LessonDraft::of(SharedRun::from_json(json).unwrap());
    draft.write(LessonText::Reason(0, 1), None, "as before".into());
    assert_eq!(draft.question_mut(0).unwrap().why, "as before");
    draft.write(LessonText::Reason(0, 0), None, "no".into());
    assert_eq!(draft.question_mut(0).unwrap().reasons, ["no", "as before"]);
}

#[test]
fn a_draft_offers_the_other_languages() {
    let mut draft = LessonDraft::begin(&picture(&quiet_run(), 0));
    assert_eq!(draft.languages(Lang::Zh), ["en"]);
    draft.write(LessonText::Title, None, "Mine".into());
    assert_eq!(draft.languages(Lang::Zh), ["zh"]);
    draft.write(LessonText::Title, Some("fr"), "Ma leçon".into());
    assert_eq!(draft.languages(Lang::En), ["zh", "fr"]);
    draft.write(LessonText::Title, Some("fr"), String::new());
    assert_eq!(draft.content().translations.len(), 0);
}

#[test]
fn a_reveal_is_captured_from_the_end_of_the_first_beat() {
    let mut draft = LessonDraft::begin(&picture(&quiet_run(), 200_000));
    let (_, mut simulation) =
        LessonPlayer::open_at(&draft.rehearsal(0, CaptureTarget::Reveal), 0, false).unwrap();
    draft.start_capture(0, CaptureTarget::Reveal, &simulation);
    simulation.apply(Command::Campaign { peer: 2 }).unwrap();
    simulation.timeline_mut().run_until(500_000, || true);
    draft.keep_capture(&simulation);
    let leads = |is_reveal| {
        Check::Leads { peer: 2 }
            .holds(LessonPlayer::open_at(&draft.shared(), 0, is_reveal).unwrap().1.world())
    };
    assert_eq!([leads(false), leads(true)], [false, true]);
}

#[test]
fn an_unfinished_draft_is_read_back() {
    let mut draft = LessonDraft::begin(&picture(&quiet_run(), 0));
    draft.add_question(0);
    assert!(draft.shared().validate().is_err());
    assert_eq!(LessonDraft::from_json(&draft.shared().to_json()).unwrap().shared(), draft.shared());
    assert!(LessonDraft::from_json("{").is_none());
}

#[test]
fn a_copy_of_a_built_in_lesson_names_this_version() {
    let copy = LessonDraft::copy_of(Lesson::story().run().clone()).shared().signed_by_somebody();
    assert_eq!(copy.origin().program.as_deref(), Some(raft_world::sharing::PROGRAM_VERSION));
}

#[test]
fn a_copy_in_one_language_reads_the_same_and_has_no_translation() {
    for (lesson, lang) in Lesson::all().flat_map(|lesson| Lang::ALL.map(|lang| (lesson, lang))) {
        let mut copy = LessonDraft::copy_of(lesson.run().clone());
        copy.keep_only(lang);
        assert!(!copy.is_translated() && copy.shared().validate().is_ok(), "{}", lesson.id);
        assert_eq!(copy.content().title, lesson.title(lang));
        let originals = &lesson.run().scene.as_ref().unwrap().steps;
        let texts = |step: &Step| {
            let code = lang.code();
            let asked = step.question.as_ref().map(|asked| {
                let reasons = (0..asked.answers.len()).map(|at| asked.reason_in(at, code));
                asked.answers_in(code).chain(reasons).collect::<String>() + asked.text_in(code)
            });
            let own =
                [Step::text_in, Step::task_in, Step::act_in, Step::reveal_in, Step::chapter_in];
            (own.map(|text| text(step, code).to_owned()), step.words_in(code).to_vec(), asked)
        };
        for (copied, original) in copy.content().steps.iter().zip(originals) {
            assert_eq!(texts(copied), texts(original), "{}", lesson.id);
        }
    }
}

#[test]
fn an_edit_that_removes_something_is_a_loss_and_no_other() {
    let mut before = captured();
    before.add_step(&picture(&quiet_run(), 0), None);
    before.show(0);
    before.add_question(0);
    before.add_answer(0);
    before.step_mut(0).unwrap().reveal = Some(Default::default());
    check_form::add(before.step_mut(0).unwrap().check.as_mut().unwrap(), Check::Leader);
    let loss = |edit: &dyn Fn(&mut LessonDraft)| {
        let mut draft = before.clone();
        edit(&mut draft);
        draft.loss_since(&before)
    };
    let part = |part| Some(DraftLoss::Part(0, part));
    assert_eq!(loss(&|it| it.remove_step(0)), Some(DraftLoss::Step(0)));
    assert_eq!(loss(&|it| it.remove_task(0)), part(StepPart::Task));
    assert_eq!(loss(&|it| it.remove_reveal(0)), part(StepPart::Reveal));
    assert_eq!(loss(&|it| it.remove_answer(0, 1)), part(StepPart::Answer));
    assert_eq!(loss(&|it| it.step_mut(0).unwrap().question = None), part(StepPart::Question));
    assert_eq!(
        loss(&|it| it.remove_command(0, CaptureTarget::Solution, 1)),
        part(StepPart::Commands)
    );
    assert_eq!(loss(&|it| it.begin_here(0, &picture(&quiet_run(), 9))), part(StepPart::Start));
    let remove_condition = |it: &mut LessonDraft| {
        check_form::remove(&mut it.step_mut(0).unwrap().check, &[0]);
    };
    assert_eq!(loss(&remove_condition), part(StepPart::Condition));
    assert_eq!(loss(&|it| it.swap_steps(0, 1)), None);
    assert_eq!(loss(&|it| it.add_answer(0)), None);
    assert_eq!(loss(&|it| it.write(LessonText::Step(0), None, String::new())), None);
}

#[test]
fn a_lab_needs_no_colon() {
    let read = |text| text_of_labs(&labs_of_text(text));
    assert_eq!(read("Lab 3B"), "Lab: 3B");
    assert_eq!(read("3A, 3B; Lab 3C;"), "Lab: 3A, 3B, 3C");
    assert_eq!(read("MIT 6.5840: 3B; TinyKV 2AA"), "MIT 6.5840: 3B; TinyKV: 2AA");
    assert_eq!(read(" : ;"), "");
}

#[test]
fn an_empty_text_is_found_with_its_step() {
    let mut draft = captured();
    assert_eq!(draft.missing_text(), None);
    draft.step_mut(0).unwrap().reveal = Some(Default::default());
    assert_eq!(draft.missing_text(), Some(LessonText::Reveal(0)));
}

#[test]
fn a_fresh_cluster_has_a_leader_and_no_commands() {
    let fresh = fresh_cluster().unwrap();
    assert!(Check::Leader.holds(fresh.world()) && !fresh.was_changed_by_user());
}

#[test]
fn a_lesson_is_found_again_from_an_explored_run() {
    let lesson = Lesson::by_id("leader-crash").unwrap();
    let (mut player, mut simulation) = LessonPlayer::open_at(&lesson.link(), 1, false).unwrap();
    let at_beat = simulation.timeline().moment();
    player.act(LessonAction::Explore, &mut simulation).unwrap();
    let (beat, explored) = (player.explored_beat().unwrap(), simulation.timeline().scenario());
    assert!(LessonPlayer::exploring(&beat, &Scenario::new(999)).is_none());
    let mut player = LessonPlayer::exploring(&beat, &explored).unwrap();
    let mut reloaded = picture(&explored, at_beat.at_us + 500_000);
    player.act(LessonAction::Return, &mut reloaded).unwrap();
    assert_eq!((player.step_number(), reloaded.timeline().moment()), (1, at_beat));
}
