//! Makes the mutants of a solution: copies with one small, mechanical change.
//!
//! It reads only our own files, which have one statement in a line and spaces around operators.

use std::ops::Range;

/// What a comparison with `STAGE` becomes. It selects a partial solution, and is not mutated.
const REACHED: &str = "REACHED";
const EARLIER: &str = "EARLIER";

const SWAPS: [(&str, &str); 16] = [
    (" > ", " >= "),
    (" >= ", " > "),
    (" < ", " <= "),
    (" <= ", " < "),
    (" === ", " !== "),
    (" !== ", " === "),
    (" + 1", ""),
    (" - 1", ""),
    ("true", "false"),
    ("false", "true"),
    ("Math.max(", "Math.min("),
    ("Math.min(", "Math.max("),
    ("(!", "("),
    (" !m", " m"),
    (") return this.", ") this."),
    (") return post", ") post"),
];

pub(super) struct Mutant {
    /// The function, and the line as it is now.
    pub(super) name: String,
    pub(super) code: String,
}

pub(super) fn mutants_of(solution: &str) -> Vec<Mutant> {
    let lines: Vec<String> = solution.lines().map(without_stages).collect();
    let (mut all, mut function) = (Vec::<Mutant>::new(), "");
    for (at, line) in lines.iter().enumerate() {
        function = function_in(line).unwrap_or(function);
        let line = line.split("//").next().unwrap().trim();
        if line.starts_with(['*', '/']) || line.starts_with(&format!("if ({EARLIER})")) {
            continue;
        }
        for changed in changes_of(line) {
            let text = if changed.is_empty() { format!("without {line}") } else { changed.clone() };
            let mut name = format!("{function}: {text}");
            while all.iter().any(|it| it.name == name) {
                name += " again";
            }
            let code = [&lines[..at], &[changed], &lines[at + 1..]].concat().join("\n");
            all.push(Mutant {
                name,
                code: format!("const {REACHED} = true, {EARLIER} = false; {code}"),
            });
        }
    }
    all
}

fn without_stages(line: &str) -> String {
    (1..=20).rev().fold(line.into(), |line: String, stage| {
        line.replace(&format!("STAGE >= {stage}"), REACHED)
            .replace(&format!("STAGE < {stage}"), EARLIER)
    })
}

/// The name of the function or method that begins in this line.
fn function_in(line: &str) -> Option<&str> {
    let head = line
        .strip_prefix("function ")
        .or(line.strip_prefix("const "))
        .or(line.strip_prefix("  "))?;
    let name = head.split(|it: char| !it.is_alphanumeric()).next()?;
    let is_method = line.ends_with(") {") && head[name.len()..].starts_with('(');
    (!name.is_empty() && (is_method || line.starts_with("const "))).then_some(name)
}

fn changes_of(line: &str) -> Vec<String> {
    let with =
        |part: Range<usize>, new: &str| [&line[..part.start], new, &line[part.end..]].concat();
    let places =
        |text: &'static str| line.match_indices(text).map(move |(at, _)| at..at + text.len());
    let mut all = Vec::new();
    for (old, new) in SWAPS {
        all.extend(places(old).map(|part| with(part, new)));
    }
    for operator in [" && ", " || "] {
        for part in places(operator) {
            let (left, right) = (operand_start(line, &part), operand_end(line, &part));
            let operands = [&line[left..part.start], &line[part.end..right]];
            // Without its partner, a comparison with `STAGE` decides alone, or nothing changes.
            for (operand, dropped) in operands.into_iter().zip([left..part.end, part.start..right])
            {
                if ![REACHED, EARLIER].contains(&operand) {
                    all.push(with(dropped, ""));
                }
            }
        }
    }
    for part in places("if (") {
        let condition = part.end..end_of(line, part.end, &[]);
        let values =
            if line[condition.clone()] == *REACHED { &["false"][..] } else { &["true", "false"] };
        all.extend(values.iter().map(|value| with(condition.clone(), value)));
    }
    let stays = ["const ", "let ", "if ", "else ", "return ", "super(", "}"];
    if line.ends_with(';') && !stays.iter().any(|start| line.starts_with(start)) {
        all.push(String::new());
    }
    all.sort_unstable();
    all.dedup();
    all
}

/// What ends an operand of this operator.
fn borders<'a>(line: &'a str, operator: &Range<usize>) -> [&'a str; 9] {
    [&line[operator.clone()], " || ", ", ", ";", " ? ", ": ", " = ", " => ", "return "]
}

fn operand_start(line: &str, operator: &Range<usize>) -> usize {
    let (borders, mut depth) = (borders(line, operator), 0);
    let is_start = |at: &usize| {
        let before = &line[..*at];
        let is_border =
            borders.iter().any(|it| before.ends_with(it)) || before.ends_with(['(', '[', '{']);
        let found = depth == 0 && is_border;
        depth += i32::from(before.ends_with([')', ']', '}']))
            - i32::from(before.ends_with(['(', '[', '{']));
        found
    };
    (0..operator.start + 1).rev().find(is_start).unwrap_or(0)
}

fn operand_end(line: &str, operator: &Range<usize>) -> usize {
    end_of(line, operator.end, &borders(line, operator))
}

/// The first border or closing bracket after `from` that is in no further brackets.
fn end_of(line: &str, from: usize, borders: &[&str]) -> usize {
    let mut depth = 0;
    let is_end = |at: &usize| {
        let rest = &line[*at..];
        let is_border =
            borders.iter().any(|it| rest.starts_with(it)) || rest.starts_with([')', ']', '}']);
        let found = depth == 0 && is_border;
        depth += i32::from(rest.starts_with(['(', '[', '{']))
            - i32::from(rest.starts_with([')', ']', '}']));
        found
    };
    (from..line.len()).find(is_end).unwrap_or(line.len())
}

#[test]
fn a_line_has_its_comparisons_shifted_and_its_conditions_dropped() {
    let wanted = [
        "if (a > 0 && (b || f(c, d))) go();",
        "if ((b || f(c, d))) go();",
        "if (a >= 0 && (f(c, d))) go();",
        "if (a >= 0 && (b)) go();",
        "if (a >= 0) go();",
        "if (false) go();",
        "if (true) go();",
    ];
    let found = changes_of("if (a >= 0 && (b || f(c, d))) go();");
    assert!(
        found.len() == wanted.len() && wanted.iter().all(|it| found.contains(&(*it).into())),
        "{found:#?}"
    );
    assert_eq!(changes_of("this.save();"), [""]);
}
