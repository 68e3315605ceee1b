//! Random logs in random text: the reader finds them, or refuses the text.

use std::ops::Range;

use raft_model::scenario::WorldRng;

use super::seeds;
use crate::exercise::random_logs;
use crate::logs::Log;
use crate::parse::{Parsed, parse};

/// `#` stands for a peer's number, and `@` for its letter.
const NAMES: [&str; 9] =
    ["S#", "s#", "Server #", "Host #", "(@)", "@", "node-#", "节点#", "Replica @"];
const PLAIN_NAMES: [&str; 7] = ["ann", "ben", "eve", "kim", "oslo", "paris", "red"];
/// Labels and titles consist of these, and of random letters.
const WORDS: &str = "old slow led lost was terms commit committed voted applied index slot log \
    entries determined week election next match votes 落后 任期内";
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
/// `%` stands for any words.
const BEFORE: [&str; 17] = [
    "%",
    "%:",
    "% N",
    "%: N",
    "% N: %",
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

fn random_word(rng: &mut WorldRng) -> String {
    (0..7).filter_map(|_| ('a'..='z').nth(rng.position(26))).collect()
}

fn words(rng: &mut WorldRng) -> String {
    let known = Vec::from_iter(WORDS.split(' '));
    let count = 1 + rng.below(2);
    let mut word = || match rng.chance(500) {
        true => known[rng.position(known.len())].to_owned(),
        false => random_word(rng),
    };
    Vec::from_iter((0..count).map(|_| word())).join(" ")
}

fn capitalised(text: &str) -> String {
    text.chars().take(1).flat_map(char::to_uppercase).chain(text.chars().skip(1)).collect()
}

fn filled(rng: &mut WorldRng, texts: &[&str]) -> String {
    let text = texts[rng.position(texts.len())];
    let fill = |c: char| match c {
        'N' => (1 + rng.below(12)).to_string(),
        '%' => capitalised(&words(rng)),
        c => c.into(),
    };
    text.chars().map(fill).collect()
}

/// Names of one kind. The first may be `Leader`, and any may have other words or further ones.
fn names(rng: &mut WorldRng, count: usize) -> Vec<String> {
    let (pattern, kind, has_leader) = (rng.pick(&NAMES), rng.below(8), rng.chance(150));
    let name = |(at, letter): (usize, char)| {
        let name = match kind {
            _ if has_leader && at == 0 => "Leader".into(),
            // A name that is only `commit` is a variable, so each has a random word.
            _ if rng.chance(8) => random_word(rng),
            _ if rng.chance(8) => format!("{} {}", words(rng), random_word(rng)),
            0 => PLAIN_NAMES[at].into(),
            1 => capitalised(PLAIN_NAMES[at]),
            _ => pattern.replace('#', &(at + 1).to_string()).replace('@', &letter.to_string()),
        };
        if rng.chance(60) { format!("{name} {}", words(rng)) } else { name }
    };
    (0..count).zip('a'..).map(name).collect()
}

/// The cells of a table: its name and entries for each peer, perhaps with a header and totals.
fn table(rng: &mut WorldRng, logs: &[Log], entry: &str, has_cells: bool) -> Vec<Vec<String>> {
    let first = rng.pick(&[1, 1, 0, 10]);
    let width = logs.iter().map(Vec::len).max().unwrap_or(0);
    let mut rows = Vec::new();
    for (name, log) in names(rng, logs.len()).into_iter().zip(logs) {
        let mut row = vec![name];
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
    // A typed text has bare terms and no prose.
    let is_typed = rng.chance(300);
    let (entry, prose) = if is_typed { ("T", 1) } else { (rng.pick(&ENTRIES), 3) };
    let rows = match layout {
        Layout::Rows => table(rng, logs, entry, form.len() == 1),
        Layout::Columns => transposed(&table(rng, logs, entry, true)),
        // Without names, nothing would tell a header or totals from a log.
        Layout::RowsWithoutNames => {
            let mut rows = table(rng, logs, entry, false);
            rows.drain(..rows.len() - logs.len());
            for row in &mut rows {
                row.extend((row.len() == 1).then(|| "-".into()));
                row.splice(..1, (form.len() > 1).then(String::new));
            }
            rows
        }
    };
    let width = rows.iter().map(Vec::len).max().unwrap_or(0);
    // A spreadsheet pads its titles with blank cells.
    let is_padded = [",", ";", "\t"].contains(&form) && rng.chance(500);
    let padding = if is_padded { form.repeat(width - 1) } else { String::new() };
    let mut lines = Vec::from_iter((0..rng.below(prose)).map(|_| filled(rng, &BEFORE) + &padding));
    lines.extend(rng.chance(300).then(String::new));
    let has_head = layout != Layout::RowsWithoutNames;
    for (at, mut cells) in rows.into_iter().enumerate() {
        let (name, entries) = (cells[0].clone(), cells[1..].to_vec());
        let remark =
            if !is_typed && rng.chance(200) { filled(rng, &REMARKS) } else { String::new() };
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
    lines.extend((0..rng.below(prose)).map(|_| filled(rng, &AFTER)));
    lines.join(rng.pick(&["\n", "\r\n"]))
}

fn check_texts(seeds: Range<u64>) {
    let mut wrong = Vec::new();
    let [rows, unnamed, columns] = [Layout::Rows, Layout::RowsWithoutNames, Layout::Columns]
        .map(|layout| refusals(&seeds, layout, &mut wrong));
    let samples = wrong[..wrong.len().min(8)].join("\n");
    assert!(wrong.is_empty(), "{} are misread:\n{samples}", wrong.len());
    // Many titles and odd names can be read in two ways.
    assert!(rows * 5 < seeds.end && unnamed * 5 < seeds.end);
    // Columns without a role or labelled indexes have two readings, and most have neither.
    assert!(columns * 10 < seeds.end * 9);
}

/// No reader can tell the title `Xyz: 1` directly above `Ann: 1 1` from a peer with one entry. The
/// manual says that it is a peer.
fn has_title_like_a_peer(text: &str, read: &Parsed) -> bool {
    let mut lines = text.lines().skip(read.lines[0] - 1);
    let title = lines.next().and_then(|it| it.split_once(": "));
    title.is_some_and(|(_, number)| number.parse::<u64>().is_ok())
        && lines.next().is_some_and(|it| it.starts_with("Ann: "))
}

/// Adds each text that is misread, or refused without a line, to `wrong`.
fn refusals(seeds: &Range<u64>, layout: Layout, wrong: &mut Vec<String>) -> u64 {
    let mut refused = 0;
    for seed in seeds.clone() {
        let rng = &mut WorldRng::new(seed);
        let (peers, terms) = (2 + rng.position(6), 1 + rng.below(7));
        let logs = random_logs(rng, peers, terms, 1);
        let text = wrapped(rng, &logs, layout);
        match parse(&text) {
            Ok(read)
                if read.logs.logs == logs && read.logs.rows().all(|(.., is_down)| !is_down) => {}
            Ok(read) if has_title_like_a_peer(&text, &read) && read.logs.logs[1..] == logs => {}
            Ok(read) => wrong.push(format!("seed {seed}:\n{text}\nwas read as\n{}", read.logs)),
            Err(error) if error.line > 0 => refused += 1,
            Err(error) => wrong.push(format!("seed {seed}:\n{text}\n{error:?}")),
        }
    }
    println!("{layout:?}: {refused} of {seeds:?} refused");
    refused
}

#[test]
#[ignore = "slow: cargo xtask test slow-variants"]
fn logs_in_any_text_are_found_or_the_text_is_refused() {
    check_texts(seeds(1));
}

#[test]
fn logs_in_a_few_texts_are_found_or_the_text_is_refused() {
    check_texts(0..150);
}
