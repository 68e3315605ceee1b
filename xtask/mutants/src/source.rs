//! A file of the core, its mutants, and its text with a switch for each of them.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fs;
use std::ops::Range;

use anyhow::{Context as _, Result};
use serde_json::Value;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Attribute, Block, Expr, ImplItemFn, Item, PatGuard, Signature};

use crate::mutant::Mutant;

/// Comments around the code of a mutant. Its id follows the first one.
const BEGIN: &str = "/*mutant ";
const END: &str = "/*mutant end*/";

pub(crate) struct Source {
    pub(crate) path: String,
    text: String,
    syntax: Syntax,
    pub(crate) mutants: Vec<Mutant>,
}

/// Reads the files in the output of `cargo mutants --list --json`. That tool changes no condition
/// without an operator, so each `if` gets one more mutant, in which its condition is false.
pub(crate) fn read_all(json: &str) -> Result<Vec<Source>> {
    let mut by_file = BTreeMap::<_, Vec<Value>>::new();
    for listed in serde_json::from_str::<Vec<Value>>(json)? {
        let path = listed["file"].as_str().context("a mutant has no file")?;
        by_file.entry(path.to_owned()).or_default().push(listed);
    }
    let mut next_id = 0;
    let read = |(path, listed): (String, Vec<Value>)| {
        let text = fs::read_to_string(&path)?;
        let source = Source::new(path, text, &listed, next_id)?;
        next_id += source.mutants.len();
        Ok(source)
    };
    by_file.into_iter().map(read).collect()
}

/// Returns the mutant whose code is at this `offset` of a text with switches.
pub(crate) fn mutant_at(text: &str, offset: usize) -> Option<usize> {
    text.get(..offset)?.rsplit_once(BEGIN)?.1.split_once('*')?.0.parse().ok()
}

impl Source {
    fn new(path: String, text: String, listed: &[Value], first_id: usize) -> Result<Self> {
        let mut syntax = Syntax::default();
        syntax.visit_file(&syn::parse_file(&text).with_context(|| format!("cannot parse {path}"))?);
        let change = |listed: &Value| {
            let span = &listed["span"];
            let span = offset(&text, &span["start"])?..offset(&text, &span["end"])?;
            Some((span, listed["replacement"].as_str()?.to_owned()))
        };
        let changes = listed.iter().map(change).collect::<Option<Vec<_>>>();
        let mut changes = changes.context("unexpected cargo-mutants output format")?;
        changes.extend(syntax.conditions.iter().map(|span| (span.clone(), "false".to_owned())));
        let mutant = |(id, (span, new)): (usize, (Range<usize>, String))| {
            let function = syntax.functions.iter().rfind(|(body, _)| body.contains(&span.start));
            let file = path.trim_start_matches("core/src/");
            let place = function.map_or(file.to_owned(), |(_, name)| format!("{file} {name}"));
            Mutant::new(id, &place, &text, span, &new)
        };
        let mutants = (first_id..).zip(changes).map(mutant).collect();
        Ok(Self { path, text, syntax, mutants })
    }

    /// Wraps the smallest expression around each mutant into a `match`, which has the original and
    /// all mutated copies. A mutant in a constant gets no switch, so no test notices it.
    pub(crate) fn with_switches(&self) -> String {
        let mut by_site = BTreeMap::<_, Vec<_>>::new();
        for mutant in &self.mutants {
            let encloses = |it: &&Site| it.start <= mutant.span.start && mutant.span.end <= it.end;
            let sites = self.syntax.sites.iter().filter(encloses);
            if let Some(site) = sites.min_by_key(|site| site.end - site.start) {
                by_site.entry(*site).or_default().push(mutant);
            }
        }
        let mut insertions = Vec::new();
        for (Site { start, end, is_block }, mutants) in by_site {
            let (open, close) = if is_block { ('{', '}') } else { ('(', ')') };
            let ids = Vec::from_iter(mutants.iter().map(|mutant| mutant.id));
            let head = format!("{open}match crate::switch::select(&{ids:?}) {{ None => ");
            let mut tail = String::new();
            for Mutant { id, span, replacement, .. } in mutants {
                let (before, after) = (&self.text[start..span.start], &self.text[span.end..end]);
                tail +=
                    &format!(", Some({id}) => {BEGIN}{id}*/{before} {replacement} {after}{END}");
            }
            // At one offset, an inner site begins after an outer one, and ends before it.
            insertions.push(((start, 1, Reverse(end)), head));
            insertions
                .push(((end, 0, Reverse(start)), format!("{tail}, _ => unreachable!() }}{close}")));
        }
        insertions.sort();
        let mut text = self.text.clone();
        insertions.iter().rev().for_each(|((at, ..), insertion)| text.insert_str(*at, insertion));
        text
    }
}

/// The offset of a line and a column, which count characters from 1.
fn offset(text: &str, position: &Value) -> Option<usize> {
    let number = |name| usize::try_from(position[name].as_u64()?).ok()?.checked_sub(1);
    let line: usize = text.split_inclusive('\n').take(number("line")?).map(str::len).sum();
    Some(line + text[line..].chars().take(number("column")?).map(char::len_utf8).sum::<usize>())
}

/// The bytes of an expression that a `match` can replace.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Site {
    start: usize,
    end: usize,
    /// True if the replacement needs braces, not parentheses.
    is_block: bool,
}

/// The parts of a file outside of its tests and constants.
#[derive(Default)]
struct Syntax {
    sites: Vec<Site>,
    conditions: Vec<Range<usize>>,
    functions: Vec<(Range<usize>, String)>,
}

impl Syntax {
    fn add_site(&mut self, node: &impl Spanned, is_block: bool) {
        let Range { start, end } = node.span().byte_range();
        self.sites.push(Site { start, end, is_block });
    }

    fn add_function(&mut self, signature: &Signature, body: &Block) {
        self.functions.push((body.span().byte_range(), signature.ident.to_string()));
        self.add_site(body, true);
        self.visit_block(body);
    }

    /// Another operator may bind differently, so only a whole chain of operators is a site.
    fn visit_operands(&mut self, expression: &Expr) {
        let Expr::Binary(binary) = expression else { return self.visit_expr(expression) };
        self.visit_operands(&binary.left);
        self.visit_operands(&binary.right);
    }
}

impl Visit<'_> for Syntax {
    fn visit_item(&mut self, item: &Item) {
        match item {
            Item::Fn(function) => self.add_function(&function.sig, &function.block),
            Item::Mod(module) if is_for_tests(&module.attrs) => {}
            Item::Const(_) => {}
            _ => visit::visit_item(self, item),
        }
    }

    fn visit_impl_item_fn(&mut self, function: &ImplItemFn) {
        if !is_for_tests(&function.attrs) {
            self.add_function(&function.sig, &function.block);
        }
    }

    fn visit_pat_guard(&mut self, pattern: &PatGuard) {
        self.add_site(&pattern.guard, false);
        visit::visit_pat_guard(self, pattern);
    }

    fn visit_expr(&mut self, expression: &Expr) {
        match expression {
            Expr::Binary(_) if has_let(expression) => {}
            Expr::Binary(_) => {
                self.add_site(expression, false);
                return self.visit_operands(expression);
            }
            Expr::Unary(_) | Expr::Struct(_) => self.add_site(expression, false),
            Expr::Match(_) => self.add_site(expression, true),
            Expr::If(branch) if !has_let(&branch.cond) => {
                self.conditions.push(branch.cond.span().byte_range());
                self.add_site(&branch.cond, false);
            }
            _ => {}
        }
        visit::visit_expr(self, expression);
    }
}

fn has_let(condition: &Expr) -> bool {
    match condition {
        Expr::Binary(binary) => has_let(&binary.left) || has_let(&binary.right),
        other => matches!(other, Expr::Let(_)),
    }
}

fn is_for_tests(attributes: &[Attribute]) -> bool {
    let mut lists = attributes.iter().filter_map(|attribute| attribute.meta.require_list().ok());
    lists.any(|list| list.path.is_ident("cfg") && list.tokens.to_string() == "test")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const TEXT: &str =
        "fn f(é: u8) {\n    if é > 1 && g(é - 1) {}\n}\n#[cfg(test)]\nmod t { fn t() { if a {} } }";

    fn source() -> Source {
        let at = |column: u64| json!({ "line": 2, "column": column });
        let change = |column, new| json!({ "span": { "start": at(column), "end": at(column + 1) }, "replacement": new });
        Source::new("a.rs".into(), TEXT.into(), &[change(10, "<"), change(21, "+")], 7).unwrap()
    }

    #[test]
    fn a_mutant_shows_its_line_and_each_condition_outside_of_tests_gets_one() {
        let descriptions = Vec::from_iter(source().mutants.into_iter().map(|it| it.description));
        let expected = [
            "a.rs f: if é «> → <» 1 && g(é - 1) {}",
            "a.rs f: if é > 1 && g(é «- → +» 1) {}",
            "a.rs f: if «é > 1 && g(é - 1) → false» {}",
        ];
        assert_eq!(descriptions, expected);
    }

    #[test]
    fn switches_nest_and_an_offset_leads_to_its_mutant() {
        let text = source().with_switches();
        syn::parse_file(&text).unwrap();
        let owner = |code| mutant_at(&text, text.find(code).unwrap());
        assert_eq!([" <  1 && g(é - 1)", " +  1", "false"].map(owner), [7, 8, 9].map(Some));
        assert_eq!(["é > 1", "#[cfg"].map(owner), [None; 2]);
    }
}
