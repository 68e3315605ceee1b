//! Random logs in random text: the reader finds them, or refuses the text.

use std::ops::Range;

use super::seeds;
use crate::scenario::rng::WorldRng;
use crate::what_if::exercise::random_logs;
use crate::what_if::logs::Log;
use crate::what_if::parse::parse;

/// `#` stands for a peer's number, and `@` for its letter.
const NAMES: [&str; 9] =
    ["S#", "s#", "Server #", "Host #", "(@)", "@", "node-#", "节点#", "Replica @"];
/// Any of these may follow a name.
const WORDS: &str = "old slow led lost was terms commit committed voted applied index slot log \
    entries determined 落后 任期内";
/// `T` stands for the term, `I` for the index, and `N` for any number.
const ENTRIES: [&str; 12] = [
    "T",
    "T",
    "T",
    "T",
    "tT",
    "T:x=N",
    "T:put(a,N)",
    "T(y←N)",
    "(term T, put a)",
    "(tT, k=N)",
    "{index: I, term: T}",
    "<I, T>",
];
const BEFORE: [&str; 12] = [
    "Question N",
    "Homework N:",
    "Figure N",
    "## Exercise N",
    "N. Consider the logs below.",
    "N servers have these logs:",
    "The leader of term N has crashed. Who can win?",
    "Problem N (N points)",
    "Each box shows the term of an entry, from index N on.",
    "第 N 题：哪个节点能当选？",
    "6.824 Spring 2020",
    "currentTerm: N",
];
const AFTER: [&str; 6] = [
    "Which of them can become leader in term N?",
    "Page N",
    "commitIndex = N",
    "(a) Can S1 win? Why?",
    "Answer: only N of the N servers.",
    "Explain.",
];
const REMARKS: [&str; 8] = [
    " (was leader in term N)",
    " (slow disk)",
    " <- lost the slot at index N",
    " // has slowed down",
    " (not crashed)",
    "  # N entries",
    " (figure N)",
    " is behind",
];

fn filled(rng: &mut WorldRng, texts: &[&str]) -> String {
    let text = texts[rng.position(texts.len())];
    let number = |c: char| if c == 'N' { (1 + rng.below(12)).to_string() } else { c.into() };
    text.chars().map(number).collect()
}

/// The cells of a table: its name and entries for each peer, perhaps with a header and totals.
fn table(rng: &mut WorldRng, logs: &[Log], has_cells: bool) -> Vec<Vec<String>> {
    let (name, entry, first) = (rng.pick(&NAMES), rng.pick(&ENTRIES), rng.pick(&[1, 1, 0, 10]));
    let (has_leader, width) = (rng.chance(150), logs.iter().map(Vec::len).max().unwrap_or(0));
    let mut rows = Vec::new();
    for ((number, letter), log) in (1..).zip('a'..).zip(logs) {
        let name = if has_leader && number == 1 { "Leader" } else { name };
        let mut row =
            vec![name.replace('#', &number.to_string()).replace('@', &letter.to_string())];
        // `Leader commit: 1` would be a variable.
        if name != "Leader" && rng.chance(60) {
            let words = Vec::from_iter(WORDS.split(' '));
            (0..=rng.below(2))
                .for_each(|_| row[0] += &format!(" {}", words[rng.position(words.len())]));
        }
        for (index, term) in (first..).zip(log) {
            // Entries with the same index and term have the same command.
            let text = filled(&mut WorldRng::new(index * 100 + term), &[entry])
                .replace('T', &term.to_string());
            row.push(text.replace('I', &index.to_string()));
        }
        rows.push(row);
    }
    if has_cells && entry == "T" && rng.chance(300) {
        let sum = |at| logs.iter().filter_map(|log| log.get(at)).sum::<u64>().to_string();
        rows.push(
            [rng.pick(&["Total", "Sum", "合计"]).into()]
                .into_iter()
                .chain((0..width).map(sum))
                .collect(),
        );
    }
    if rng.chance(400) {
        let corner = rng.pick(&["", "index", "Server", "Log", "序号"]).to_owned();
        let indexes = (first..).take(width + rng.position(2)).map(|it: u64| it.to_string());
        rows.insert(0, [corner].into_iter().chain(indexes).collect());
    }
    rows
}

/// Where a table has its peers.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Layout {
    Rows,
    RowsWithoutNames,
    Columns,
}

fn transposed(rows: &[Vec<String>]) -> Vec<Vec<String>> {
    let width = rows.iter().map(Vec::len).max().unwrap_or(0);
    let column = |at| rows.iter().map(move |row| row.get(at).cloned().unwrap_or_default());
    (0..width).map(|at: usize| column(at).collect()).collect()
}

fn wrapped(rng: &mut WorldRng, logs: &[Log], layout: Layout) -> String {
    let form = match layout {
        Layout::Columns => rng.pick(&[",", ";", "\t", "|"]),
        _ => rng.pick(&["colon", "colon", "list", "spaces", ",", ";", "\t", "|"]),
    };
    let rows = match layout {
        Layout::Rows => table(rng, logs, form.len() == 1),
        Layout::Columns => transposed(&table(rng, logs, true)),
        // Without names, nothing would tell a header or totals from a log.
        Layout::RowsWithoutNames => {
            let mut rows = table(rng, logs, false);
            rows.drain(..rows.len() - logs.len());
            for row in &mut rows {
                row.extend((row.len() == 1).then(|| "-".into()));
                row.splice(..1, (form.len() > 1).then(String::new));
            }
            rows
        }
    };
    let width = rows.iter().map(Vec::len).max().unwrap_or(0);
    let mut lines: Vec<String> = (0..rng.below(3)).map(|_| filled(rng, &BEFORE)).collect();
    lines.extend(rng.chance(300).then(String::new));
    let has_head = layout != Layout::RowsWithoutNames;
    for (at, mut cells) in rows.into_iter().enumerate() {
        let (name, entries) = (cells[0].clone(), cells[1..].to_vec());
        let remark = if rng.chance(200) { filled(rng, &REMARKS) } else { String::new() };
        let spaced = if entries.is_empty() { "-".into() } else { entries.join(" ") };
        cells.resize(width, String::new());
        let quoted =
            |cell: &String| if cell.contains(form) { format!("\"{cell}\"") } else { cell.clone() };
        lines.push(match form {
            "colon" | "list" if name.is_empty() => format!("    {spaced}"),
            "colon" => format!("{name}: {spaced}{remark}"),
            "list" => format!("{name} = [{}]{remark}", entries.join(", ")),
            "spaces" => format!("{name}  {spaced}{remark}"),
            "|" => format!("| {} |", cells.join(" | ")),
            _ => cells.iter().map(quoted).collect::<Vec<_>>().join(form),
        });
        lines.extend((form == "|" && at == 0 && has_head).then(|| "|---".repeat(width) + "|"));
    }
    lines.extend(rng.chance(300).then(String::new));
    lines.extend((0..rng.below(3)).map(|_| filled(rng, &AFTER)));
    lines.join(rng.pick(&["\n", "\r\n"]))
}

fn check_texts(seeds: Range<u64>) {
    assert!(refusals(&seeds, Layout::Rows) * 10 < seeds.end);
    assert!(refusals(&seeds, Layout::RowsWithoutNames) * 5 < seeds.end);
    // Columns without a role or labelled indexes have two readings, and most have neither.
    assert!(refusals(&seeds, Layout::Columns) * 6 < seeds.end * 5);
}

/// Fails if a text is misread.
fn refusals(seeds: &Range<u64>, layout: Layout) -> u64 {
    let (mut refused, mut wrong) = (0, Vec::new());
    for seed in seeds.clone() {
        let rng = &mut WorldRng::new(seed);
        let (peers, terms) = (2 + rng.position(6), 1 + rng.below(7));
        let logs = random_logs(rng, peers, terms, 1);
        let text = wrapped(rng, &logs, layout);
        match parse(&text) {
            Ok(read)
                if read.logs.logs == logs && read.logs.rows().all(|(.., is_down)| !is_down) => {}
            Ok(read) => wrong.push(format!("seed {seed}:\n{text}\nwas read as\n{}", read.logs)),
            Err(error) => {
                assert!(error.line > 0, "seed {seed}:\n{text}");
                refused += 1;
            }
        }
    }
    println!("{layout:?}: {refused} of {seeds:?} refused");
    assert!(
        wrong.is_empty(),
        "{} are misread:\n{}",
        wrong.len(),
        wrong[..wrong.len().min(8)].join("\n")
    );
    refused
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn logs_in_any_text_are_found_or_the_text_is_refused() {
    check_texts(seeds(1));
}

#[test]
fn logs_in_a_few_texts_are_found_or_the_text_is_refused() {
    check_texts(0..150);
}
