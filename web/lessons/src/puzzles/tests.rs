//! Solves every puzzle, and checks results as a teacher would.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use raft_model::input::json::from_json;
use raft_model::scenario::{Command, DiskFault, Op, TimedCommand};
use raft_page_texts::Lang;
use raft_world::sharing::SharedRun;

use super::csv::csv;
use super::results::{PasteError, ROWS_MAX, ResultStatus, ResultTable, TEXT_BYTES_MAX};
use super::{Attempt, END_US_MAX, Ending, HINTS, MOVES_MAX, Puzzle, ResultError, ending_with};

/// The moves of `gallery/<id>.test.json`, with the right cause.
fn solved(puzzle: &'static Puzzle) -> Attempt {
    let json = fs::read_to_string(format!("src/puzzles/gallery/{}.test.json", puzzle.id)).unwrap();
    let moves: Vec<TimedCommand> = from_json(&json).unwrap();
    let end_us = moves.last().unwrap().at_us + 2_000_000;
    let right = (0..puzzle.causes().len()).filter(|&cause| puzzle.is_right(cause)).collect();
    Attempt { moves, end_us, guesses: right, ..Attempt::new(puzzle) }
}

fn first() -> &'static Puzzle {
    Puzzle::all().next().unwrap()
}

fn link(attempt: &Attempt) -> String {
    format!("https://example.org/raft/#{}", attempt.link(BTreeMap::new()).to_link().unwrap())
}

fn checked(text: &str) -> ResultTable {
    let mut table = ResultTable::default();
    table.add(text).unwrap();
    table.check(|| true);
    table
}

/// Asserts that `fault` finds nothing in any puzzle, and names all that it finds.
fn check_each(fault: impl Fn(&'static Puzzle) -> Option<String>) {
    let faults: Vec<_> =
        Puzzle::all().filter_map(|puzzle| Some((puzzle.id, fault(puzzle)?))).collect();
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn every_puzzle_is_solved_by_its_moves_on_the_page_and_in_a_replay() {
    check_each(|puzzle| {
        let mut attempt = solved(puzzle);
        let (played, moves) = (attempt.play().unwrap(), attempt.moves.clone());
        attempt.follow(&played);
        let broken = played.world().violation().map(|violation| violation.invariant);
        let ending = ending_with(&attempt, puzzle.bug());
        let is_solved =
            broken.is_some_and(|broken| puzzle.is_goal(broken)) && ending == Ending::Goal;
        (!is_solved || attempt.moves != moves)
            .then(|| format!("{broken:?} {ending:?}, {} moves", attempt.moves.len()))
    });
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_bug_stays_silent_in_elections_writes_and_reads_without_faults() {
    check_each(|puzzle| {
        let write =
            |value: &str| Command::request(Op::Put { key: "x".into(), value: value.into() });
        let read = || Command::request(Op::Get { key: "x".into() });
        let usual = [
            Command::Campaign { peer: 2 },
            write("1"),
            read(),
            write("2"),
            Command::Campaign { peer: 3 },
            write("3"),
            read(),
        ];
        let moves = (1..)
            .zip(usual)
            .map(|(second, command)| TimedCommand { at_us: second * 1_000_000, command });
        let idle = Attempt { end_us: 120_000_000, ..Attempt::new(puzzle) };
        let endings = [Attempt { moves: moves.collect(), ..idle.clone() }, idle]
            .map(|it| ending_with(&it, puzzle.bug()));
        (endings != [Ending::NoViolation; 2]).then(|| format!("{endings:?}"))
    });
}

#[test]
fn the_solution_breaks_nothing_with_a_wrong_cause_or_a_correct_raft() {
    check_each(|puzzle| {
        let others =
            puzzle.causes().iter().map(|&bug| Some(bug)).filter(|bug| *bug != puzzle.bug());
        let endings = others.chain([None]).map(|bug| (bug, ending_with(&solved(puzzle), bug)));
        let broken: Vec<_> = endings.filter(|(_, ending)| *ending != Ending::NoViolation).collect();
        (!broken.is_empty()).then(|| format!("{broken:?}"))
    });
}

#[test]
fn every_puzzle_has_its_own_bug_four_causes_and_all_texts() {
    assert_eq!(
        Puzzle::all().map(Puzzle::bug).collect::<BTreeSet<_>>().len(),
        Puzzle::all().count()
    );
    for puzzle in Puzzle::all() {
        assert_eq!(puzzle.causes().iter().collect::<BTreeSet<_>>().len(), 4, "{}", puzzle.id);
        assert_eq!(solved(puzzle).guesses.len(), 1, "{}", puzzle.id);
        for lang in Lang::ALL {
            let texts = puzzle.texts(lang);
            assert_eq!(texts.hints.len(), HINTS, "{}", puzzle.id);
            assert!([&texts.title, &texts.goal, &texts.rule].iter().all(|text| !text.is_empty()));
            assert!(puzzle.causes().iter().all(|&bug| !lang.cause_of_puzzle(bug).is_empty()));
        }
    }
}

#[test]
fn a_link_holds_the_attempt_and_not_the_bug() {
    let attempt = Attempt { hints: 2, name: "李 <b>Ada</b>".into(), ..solved(first()) };
    let shared = SharedRun::from_link(&link(&attempt)).unwrap();
    assert_eq!(shared.scenario.bug, None);
    assert_eq!(Attempt::of_link(&shared), Ok(attempt));
}

#[test]
fn a_forged_link_is_not_believed() {
    let puzzle = Puzzle::by_id("newcomer").unwrap();
    let read = |attempt: &Attempt| Attempt::of_link(&attempt.link(BTreeMap::new()));
    let with_moves = |at_us, command, count| Attempt {
        moves: vec![TimedCommand { at_us, command }; count],
        ..solved(puzzle)
    };
    let wipe = Command::Disk { peer: 1, fault: DiskFault::Wipe };
    assert_eq!(read(&with_moves(900_000, wipe, 1)), Err(ResultError::ForbiddenMove));
    assert_eq!(read(&with_moves(0, Command::Heal, 1)), Err(ResultError::ForbiddenMove));
    assert_eq!(
        read(&with_moves(900_000, Command::Crash { peer: 9 }, 1)),
        Err(ResultError::ForbiddenMove)
    );
    assert_eq!(read(&with_moves(900_000, Command::Heal, MOVES_MAX + 1)), Err(ResultError::TooLong));
    assert_eq!(read(&with_moves(3_600_000_000, Command::Heal, 1)), Err(ResultError::TooLong));
    // The right cause without the moves, and a bug of one's own, solve nothing.
    let mut shared = with_moves(900_000, Command::Campaign { peer: 2 }, 1).link(BTreeMap::new());
    shared.scenario.bug = Some(21);
    assert_eq!(checked(&shared.to_link().unwrap()).rows()[0].status(), ResultStatus::NotSolved);
}

#[test]
fn links_are_found_in_any_text_and_a_damaged_one_keeps_its_row() {
    let whole = link(&solved(first()));
    let unnamed = link(&Attempt { guesses: Vec::new(), ..solved(first()) });
    let other_run = SharedRun::from(raft_model::scenario::Scenario::new(1)).to_link().unwrap();
    let text = format!(
        "Dear teacher, homework #1: <{whole}>.\n\n{}\n\"{unnamed}\",{other_run}",
        &whole[..whole.len() - 9]
    );
    let mut table = checked(&text);
    let rows: Vec<_> =
        table.rows().iter().map(|row| (row.line, row.status(), row.same_as)).collect();
    let expected = [
        (1, ResultStatus::Solved, Some(2)),
        (3, ResultStatus::Unreadable, None),
        (4, ResultStatus::CauseMissing, Some(0)),
        (4, ResultStatus::Unreadable, None),
    ];
    assert_eq!(rows, expected);
    assert_eq!(table.rows()[1].name(Lang::En), "Result 2");
    assert_eq!(table.add(&text), Err(PasteError::NoNewLink));
    assert_eq!(table.add(&"x".repeat(TEXT_BYTES_MAX + 1)), Err(PasteError::TooLong));
    let many: Vec<_> = (0..ROWS_MAX).map(|at| format!("#1aaaaaaaaaaaaaaaa{at}")).collect();
    assert_eq!(table.add(&many.join(" ")), Err(PasteError::TooManyLinks));
    assert_eq!(table.rows().len(), 4);
}

#[test]
fn two_hundred_results_are_checked_in_small_slices() {
    let puzzles = Puzzle::all().cycle().take(200).enumerate();
    let links: Vec<_> = puzzles
        .map(|(at, puzzle)| link(&Attempt { name: at.to_string(), ..solved(puzzle) }))
        .collect();
    let mut table = ResultTable::default();
    table.add(&links.join("\n")).unwrap();
    let solved = |table: &ResultTable| {
        table.rows().iter().filter(|row| row.status() == ResultStatus::Solved).count()
    };
    for _ in 0..100_000 {
        // A frame's time is over after it was asked for three times.
        let (before, asked) = (solved(&table), Cell::new(0));
        table.check(|| asked.replace(asked.get() + 1) < 3);
        assert!(solved(&table) - before <= 3);
        if solved(&table) == 200 {
            return;
        }
    }
    panic!("{} of 200 are solved", solved(&table));
}

#[test]
fn a_name_stays_text_in_the_csv() {
    let names = ["=1+1", " @SUM(A1)", "Lee, \"Ada\"", "two\nlines\u{202e}"];
    let links = names.map(|name| link(&Attempt { name: name.into(), ..solved(first()) }));
    let file = csv(&checked(&links.join(" ")), Lang::En);
    let starts = ["'=1+1,", "'@SUM(A1),", "\"Lee, \"\"Ada\"\"\",", "twolines,"];
    assert_eq!(file.lines().count(), 5);
    for (line, start) in file.lines().skip(1).zip(starts) {
        assert!(line.starts_with(start) && line.contains(",Solved,1,0,2,"), "{line}");
    }
}

#[test]
fn a_result_names_this_version() {
    let result = solved(first()).link(BTreeMap::new()).signed_by_somebody();
    assert_eq!(result.origin().program.as_deref(), Some(raft_world::sharing::PROGRAM_VERSION));
}

#[test]
fn a_gesture_is_one_move_and_one_undo_even_after_a_reload() {
    let mut attempt = Attempt::new(first());
    let mut simulation = attempt.play().unwrap();
    let cut = |b| Command::Link {
        on: raft_model::scenario::Links::Between { a: 1, b },
        fault: raft_model::scenario::LinkFault::Cut,
    };
    simulation.apply_all(&[Command::Campaign { peer: 1 }]).unwrap();
    simulation.apply_all(&[cut(2), cut(3)]).unwrap();
    attempt.follow(&simulation);
    let mut attempt = Attempt::of_link(&attempt.link(Default::default())).unwrap();
    attempt.follow(&attempt.play().unwrap());
    assert_eq!(attempt.gestures().len(), 2);
    assert_eq!(raft_page_texts::Lang::En.puzzle_move(&attempt.gestures()[1].1), "Cut 1⇄2, 1⇄3");
    assert!(attempt.undo());
    assert_eq!(attempt.moves.len(), 1);
}

#[test]
fn a_link_that_mail_has_rewritten_is_solved() {
    let whole = link(&solved(first()));
    let encoded = whole.replace('/', "%2F").replace('#', "%23");
    let pieces: Vec<_> = whole.as_bytes().chunks(75).map(String::from_utf8_lossy).collect();
    for text in [
        format!("https://mail.example/?url={encoded}&x=1"),
        format!("https://mail.example/?url={}", encoded.replace('%', "%25")),
        format!("https://mail.example/v3/__{}__;Iw!!a$", whole.replace('#', "*")),
        format!("<a href=\"{}\">mine</a>", whole.replace('#', "&#35;")),
        pieces.join("=\r\n"),
        pieces.join("\u{200b}"),
    ] {
        let statuses: Vec<_> = checked(&text).rows().iter().map(|row| row.status()).collect();
        assert_eq!(statuses, [ResultStatus::Solved], "{text}");
    }
}

#[test]
fn an_address_without_a_result_gets_a_row() {
    let table = checked("Ada,example.org/?puzzle=two-crowns\nHello\nhttps://short.example/a");
    let rows: Vec<_> =
        table.rows().iter().map(|row| (row.line, row.attempt.clone().unwrap())).collect();
    assert_eq!(rows, [(1, Err(ResultError::PuzzleAddress)), (3, Err(ResultError::OtherAddress))]);
}

#[test]
fn a_result_of_another_version_is_marked() {
    let mut old = solved(first()).link(BTreeMap::new());
    old.view.insert("program".into(), "0.3.0".into());
    let table = checked(&format!("{} {}", old.to_link().unwrap(), link(&solved(first()))));
    let versions: Vec<_> = table.rows().iter().map(|row| row.other_version.as_deref()).collect();
    assert_eq!(versions, [Some("0.3.0"), None]);
    assert!(csv(&table, Lang::En).contains(",0.3.0\r\n"));
}

#[test]
fn the_released_address_of_the_last_puzzle_opens_it() {
    assert_eq!(Puzzle::by_id("figure-8").unwrap().id, "three-elections");
}

#[test]
fn links_that_are_wrapped_at_any_width_are_solved() {
    let links = ["Ada", "Bo"].map(|name| link(&Attempt { name: name.into(), ..solved(first()) }));
    for (width, quote) in (60..=80).flat_map(|width| [(width, ""), (width, "> ")]) {
        let text =
            [&format!("{}{}", "Here it is: ".repeat(width % 5), links[0]), &links[1], "Thanks"];
        let lines = text.iter().flat_map(|line| line.as_bytes().chunks(width));
        let lines: Vec<_> =
            lines.map(|line| format!("{quote}{}", String::from_utf8_lossy(line))).collect();
        let table = checked(&lines.join("\r\n"));
        let statuses: Vec<_> = table.rows().iter().map(|row| row.status()).collect();
        assert_eq!(statuses, [ResultStatus::Solved; 2], "{lines:#?}");
    }
}

#[test]
fn a_link_that_a_text_repeats_is_one_result() {
    let whole = link(&solved(first()));
    let table = checked(&format!("<a href=\"{whole}\">{whole}</a>\n> {whole}"));
    assert_eq!(table.rows().iter().map(|row| row.same_as).collect::<Vec<_>>(), [None]);
}

#[test]
fn a_student_counts_once_with_their_best_result_and_has_not_copied_from_themselves() {
    let named = |name: &str| Attempt { name: name.into(), ..solved(first()) };
    let unfinished = Attempt { guesses: Vec::new(), ..named("Ann Lee") };
    let mut links = [unfinished, named("ann  lee"), named("Ann Lee")].map(|it| link(&it)).join(" ");
    let rows = |links: &str| -> Vec<_> {
        checked(links).rows().iter().map(|row| (row.is_repeat, row.same_as)).collect()
    };
    assert_eq!(rows(&links), [(true, None), (false, None), (true, None)]);
    links = format!("{links} {}", link(&named("Bo")));
    assert_eq!(
        rows(&links),
        [(true, Some(3)), (false, Some(3)), (true, Some(3)), (false, Some(0))]
    );
}

#[test]
fn similar_names_are_two_students_and_an_equal_name_keeps_its_verdict() {
    let links = ["Li Na", "Lina", "lina"].map(|it| Attempt { name: it.into(), ..solved(first()) });
    let table = checked(&links.map(|it| link(&it)).join(" "));
    assert_eq!(
        Vec::from_iter(table.rows().iter().map(|row| row.status_text(Lang::En))),
        ["Solved", "Solved", "Solved (name repeated, not counted)"]
    );
}

#[test]
fn cleared_results_come_back_before_later_ones() {
    let links = ["Ada", "Bo"].map(|name| link(&Attempt { name: name.into(), ..solved(first()) }));
    let mut table = checked(&links[0]);
    let cleared = table.clear();
    table.add(&format!("{} {}", links[1], links[0])).unwrap();
    table.put_back(cleared);
    table.check(|| true);
    assert_eq!(
        table.rows().iter().map(|row| row.name(Lang::En)).collect::<Vec<_>>(),
        ["Ada", "Bo"]
    );
}

#[test]
fn a_link_that_the_teacher_could_not_read_is_not_made() {
    let slow = |end_us| Attempt { end_us, ..solved(first()) }.to_link().map(drop);
    assert_eq!([END_US_MAX, END_US_MAX + 1].map(slow), [Ok(()), Err(ResultError::TooLong)]);
}

#[test]
fn only_the_same_moves_under_the_same_name_are_the_own_attempt() {
    let own = Attempt { name: "Ada".into(), ..solved(first()) };
    let merged = |linked| own.clone().merged_with(&linked);
    let older = Attempt { name: "Ad".into(), guesses: Vec::new(), ..own.clone() };
    assert_eq!(merged(older), Some(own.clone()));
    assert_eq!(merged(Attempt { name: "Bo".into(), ..own.clone() }), None);
    assert_eq!(merged(own.clone().restarted()), None);
}
