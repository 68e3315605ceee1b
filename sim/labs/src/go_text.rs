//! Reads and edits the text of the student's Go files. No edit adds a line, so that Go names the
//! lines that the student sees.

use regex_lite::{Captures, Regex};

use crate::error::{Error, Result};
use crate::overlay::Overlay;

/// The parameters and results of a function, with the brace that opens its body.
const SIGNATURE: &str = r"\((?:[^{}]|\{\})*?\)(?:[^{}\n]|\{\})*\{";

/// The files of the student's Raft, without its tests.
pub(crate) fn raft_files(overlay: &Overlay) -> Vec<String> {
    let mut files = overlay.lab().go_files(&overlay.lab().package);
    files.retain(|file| !file.ends_with("_test.go"));
    files
}

/// The text of all [`raft_files`], with blanks in place of comments and literals.
pub(crate) fn raft_code(overlay: &Overlay) -> Result<String> {
    let texts: Result<Vec<_>> = raft_files(overlay).iter().map(|file| overlay.read(file)).collect();
    code_of(&texts?.join("\n"))
}

/// Replaces comments and literals by blanks. All other bytes keep their positions.
pub(crate) fn code_of(text: &str) -> Result<String> {
    let no_code =
        Regex::new(r#"//.*|(?s:/\*.*?\*/)|"(?:\\.|[^"\\\n])*"|`[^`]*`|'(?:\\.|[^'\\\n])+'"#)?;
    Ok(no_code.replace_all(text, |found: &Captures<'_>| " ".repeat(found[0].len())).into_owned())
}

/// The name of the function that makes a 6.824 Raft: `Make`, or another with its parameters.
pub(crate) fn constructor(overlay: &Overlay) -> Result<String> {
    let function = Regex::new(
        r"(?m)^func (\w+)\(\s*\w+ +\[\]\*[\w.]*ClientEnd,\s*\w+ +\w+,\s*\w+ +\*[\w.]+,\s*\w+ +chan\b[^,)]*,?\s*\)",
    )?;
    let code = raft_code(overlay)?;
    let names: Vec<_> = function.captures_iter(&code).map(|found| found[1].to_owned()).collect();
    let has_make = Regex::new(r"(?m)^func Make\(")?.is_match(&code);
    let name = match names.first() {
        Some(first) if !names.iter().any(|name| name == "Make") => Some(first.clone()),
        _ => has_make.then(|| "Make".to_owned()),
    };
    name.ok_or_else(|| Error::Missing {
        what: "a function like `Make(peers, me, persister, applyCh)`".to_owned(),
        folder: overlay.lab().root.join(&overlay.lab().package),
    })
}

/// Puts `statement` at the top of each function that a `go` statement starts.
pub(crate) fn begin_goroutines_with(overlay: &mut Overlay, statement: &str) -> Result<()> {
    let (files, code) = (raft_files(overlay), raft_code(overlay)?);
    let go = Regex::new(r"\bgo\s+(?:[\w\[\]]+\.)*(\w+)\(")?;
    let names: Vec<_> = go.captures_iter(&code).map(|found| found[1].to_owned()).collect();
    let names = names.join("|");
    let heads = format!(r"\bgo func ?|^func (?:\([^)]*\) *)?(?:{names})|\b(?:{names}) :?= func");
    let pattern = format!(r"(?m)^([^/\n]*?(?:{heads}){SIGNATURE})(\s)");
    overlay.replace(&files, &pattern, &format!("${{1}} {statement};${{2}}")).map(drop)
}
