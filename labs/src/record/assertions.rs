//! Lets the recorder see why a unit test of TinyKV fails.
//!
//! | the lab's code | what is added |
//! | --- | --- |
//! | a function of the Raft | `recEnter`, with its name, receiver and arguments |
//! | `t.Errorf(…)` and its like | `recAssert` around `t`, with what the test has read for it |
//! | a loop over a table | the variable `recRow` |
//!
//! The Go side is `calls.go` and `assertions.go` in `go/recorder/tinykv`.

use std::collections::BTreeSet;

use serde_json::json;

use crate::error::Result;
use crate::overlay::Overlay;
use crate::syntax::{Edits, Function, Node, Parameter};
use crate::tinykv_reader;

const CALLS: &str = include_str!("../../go/recorder/tinykv/calls.go");
const ASSERTIONS: &str = include_str!("../../go/recorder/tinykv/assertions.go");
/// The skeleton has these complete.
const COURSE_FILES: [&str; 2] = ["/storage.go", "/util.go"];
const ROW_CHARS_MAX: usize = 400;

pub(super) fn add(overlay: &mut Overlay) -> Result<()> {
    let lab = overlay.lab().clone();
    let mut own = lab.raft_files();
    own.retain(|file| !COURSE_FILES.iter().any(|name| file.ends_with(name)));
    overlay.edit(&own, |file, edits| file.functions().for_each(|it| mark_function(it, edits)))?;
    mark_tests(overlay, &lab.test_files(&lab.package))?;
    tinykv_reader::put(overlay, &lab.package, "calls", CALLS);
    tinykv_reader::put(overlay, &lab.package, "assertions_test", ASSERTIONS);
    Ok(())
}

fn mark_function(function: Function<'_>, edits: &mut Edits) {
    let name = function.name.text();
    let owner = match name {
        // The recorder calls this while it formats a value.
        "String" => return,
        "newRaft" | "NewRawNode" => edits.name_results(function).first().map(|it| format!("&{it}")),
        _ => function.receiver().and_then(|it| it.name()).map(String::from),
    };
    let mut values = vec![owner.as_deref().unwrap_or("nil")];
    values.extend(function.parameters().iter().filter_map(Parameter::name));
    let values = values.join(", ");
    let call = format!("if recIsUnitTest {{ defer recEnter(\"{name}\", {values})() }}");
    edits.begin(function.body, &call);
}

fn mark_tests(overlay: &mut Overlay, files: &[String]) -> Result<()> {
    overlay.edit(files, |file, edits| {
        // An external test package cannot call the recorder.
        let is_internal = file.package().is_some_and(|name| name.text() == "raft");
        for function in file.functions().filter(|_| is_internal) {
            if function.name.text().starts_with("Test") {
                edits.begin(function.body, "defer recTestEnds()");
            }
            for node in function.body.nodes() {
                mark_table(node, edits);
                mark_assertion(node, function, edits);
            }
        }
    })?;
    Ok(())
}

fn mark_table(range: Node<'_>, edits: &mut Edits) -> Option<()> {
    let key = range.child("Key").filter(|_| range.is("RangeStmt"))?;
    let mut table = range.child("X")?;
    if table.is("Ident") {
        let assigns = |it: &Node<'_>| assigned_by(*it).any(|name| name == table.text());
        table = before(range).into_iter().find(assigns)?.child("Rhs")?;
    }
    table.child("Type").filter(|it| it.is("ArrayType") && table.is("CompositeLit"))?;
    let text = |row: Node<'_>| {
        let words = Vec::from_iter(row.text().split_whitespace()).join(" ");
        json!(String::from_iter(words.chars().take(ROW_CHARS_MAX))).to_string()
    };
    let rows = Vec::from_iter(table.children("Elts").map(text)).join(", ");
    let index = if key.text() == "_" { "recIndex" } else { key.text() };
    edits.replace(key, index);
    let row = format!("recRow := recTableRow{{{index}, []string{{{rows}}}}}; _ = recRow");
    edits.begin(range.child("Body")?, &row);
    Some(())
}

fn mark_assertion(call: Node<'_>, function: Function<'_>, edits: &mut Edits) -> Option<()> {
    ["Error", "Errorf", "Fatal", "Fatalf"].contains(&call.callee()).then_some(())?;
    let tester = call.called_on()?;
    let is_tester = |it: &Parameter<'_>| {
        it.name() == Some(tester.text()) && (it.has_type("*testing.T") || it.has_type("TB"))
    };
    function.parameters().into_iter().find(is_tester)?;
    let Reads { selected, owners, .. } = Reads::of(call, function);
    let owners = owners.iter().map(|it| format!(", func() interface{{}} {{ return {it} }}"));
    let (selected, owners) = (Vec::from_iter(selected).join(" "), String::from_iter(owners));
    edits.wrap(tester, "recAssert(", &format!(", recRow, \"{selected}\"{owners})"));
    Some(())
}

/// What an assertion depends on: its condition, and the statements that have set the variables in that.
#[derive(Default)]
struct Reads<'a> {
    selected: BTreeSet<&'a str>,
    /// Expressions that the recorder can evaluate again, to see which of them is a peer.
    owners: Vec<&'a str>,
    variables: BTreeSet<&'a str>,
}

impl<'a> Reads<'a> {
    fn of(call: Node<'a>, function: Function<'a>) -> Self {
        let (mut reads, earlier) = (Self::default(), before(call));
        let parameters = function.parameters().into_iter().chain(function.receiver());
        let mut usable = BTreeSet::from_iter(parameters.filter_map(|it| it.name()));
        usable.extend(earlier.iter().flat_map(|it| assigned_by(*it)));
        let condition = call.ancestors().find(|it| it.is("IfStmt")).and_then(|it| it.child("Cond"));
        condition.into_iter().for_each(|condition| reads.add(condition, &usable));
        for statement in earlier {
            let mut is_read = false;
            for name in assigned_by(statement) {
                is_read |= reads.variables.remove(name);
                // Before this statement, the name has another value, and maybe another type.
                usable.remove(name);
            }
            let values = statement.children("Rhs").chain(statement.children("X"));
            values.filter(|_| is_read).for_each(|value| reads.add(value, &usable));
        }
        reads
    }

    fn add(&mut self, expression: Node<'a>, usable: &BTreeSet<&str>) {
        let is_repeatable = |part: Node<'_>| match part.kind() {
            "Ident" => part.place().1 == "Sel" || usable.contains(part.text()),
            kind => ["SelectorExpr", "IndexExpr", "BasicLit"].contains(&kind),
        };
        for node in expression.nodes() {
            let is_in_closure =
                || node.ancestors().any(|it| it.is("FuncLit") && it.start() >= expression.start());
            match node.place() {
                (_, "Sel" | "Fun") if node.is("Ident") => self.selected.extend([node.text()]),
                (_, "Key") => {}
                _ if node.is("Ident") => self.variables.extend([node.text()]),
                _ => {}
            }
            if matches!(node.place(), ("SelectorExpr" | "TypeAssertExpr", "X") | (_, "Args"))
                && !node.is("BasicLit")
                && node.nodes().all(is_repeatable)
                && !(is_in_closure() || node.text().contains('\n'))
                && !self.owners.contains(&node.text())
            {
                self.owners.push(node.text());
            }
        }
    }
}

/// The statements whose variables are in scope at a node, the nearest first.
fn before(node: Node<'_>) -> Vec<Node<'_>> {
    let mut statements = Vec::new();
    for outer in node.ancestors() {
        let inner =
            ["Init", "Assign", "List", "Body"].into_iter().flat_map(|it| outer.children(it));
        let ended = inner.filter(|it| it.end() <= node.start() && !it.is("RangeStmt"));
        statements.extend(Vec::from_iter(ended).into_iter().rev());
        statements.extend(Some(outer).filter(|it| it.is("RangeStmt")));
    }
    statements
}

fn assigned_by(statement: Node<'_>) -> impl Iterator<Item = &str> {
    let specs = statement.children("Decl").flat_map(|it| it.children("Specs"));
    let names = ["Lhs", "Key", "Value"].into_iter().flat_map(move |it| statement.children(it));
    let names = names.chain(specs.flat_map(|it| it.children("Names")));
    names.filter(|it| it.is("Ident") && it.text() != "_").map(Node::text)
}

#[cfg(test)]
mod with_go {
    use super::*;
    use crate::overlay::testing::assert_edits;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn an_assertion_gets_its_row_and_only_operands_that_can_be_evaluated_again() {
        let code = r#"package raft
            func TestA(t *testing.T) {« defer recTestEnds();»
                rows := []row{{1,
                    "a"}, {2}}
                for ‹_›«recIndex», row := range rows {« recRow := recTableRow{recIndex, []string{"{1, \"a\"}", "{2}"}}; _ = recRow;»
                    all, m := peers(), next()
                    sent := all[1].readMessages()
                    if m := m.Term; len(sent) != m || pb.Max > next().Vote {
                        «recAssert(»t«, recRow, "Max Term Vote len next peers readMessages", func() interface{} { return sent }, func() interface{} { return all[1] })».Errorf(err.Error())
                    }
                }
                for id := range map[int]int{1: 2} { log.Fatal(id) }
            }"#;
        assert_edits(code, mark_tests);
    }
}
