//! Adds *hooks*, which are calls of our code at the top of a lab's functions.

use std::collections::BTreeSet;

use crate::error::{Error, Result};
use crate::overlay::Overlay;
use crate::syntax::{Function, Node, Parameter};

/// A statement for the top of some methods.
pub(crate) struct Hook {
    receivers: &'static str,
    pub methods: &'static str,
    parameters: &'static [&'static str],
    statement: &'static str,
}

/// `receivers` and `methods` are names, with `|` between them. `parameters` are the types with which
/// the parameters must begin. In `statement`, `$0` is the receiver, `$1` the first parameter,
/// `$*` all of them, and `$r1` the first result. Empty `receivers` stand for a function that is no method.
pub(crate) const fn hook(
    receivers: &'static str,
    methods: &'static str,
    parameters: &'static [&'static str],
    statement: &'static str,
) -> Hook {
    Hook { receivers, methods, parameters, statement }
}

impl Hook {
    /// Returns the number of methods that have got the hook.
    pub(crate) fn add(&self, overlay: &mut Overlay, files: &[String]) -> Result<usize> {
        overlay.edit(files, |file, edits| {
            for function in file.functions() {
                if let Some(mut statement) = self.statement_for(function) {
                    if statement.contains("$r") {
                        for (number, name) in (1..).zip(edits.name_results(function)) {
                            statement = statement.replace(&format!("$r{number}"), &name);
                        }
                    }
                    edits.begin(function.body, &statement);
                }
            }
        })
    }

    /// As [`add`](Self::add), for a hook without which nothing can run.
    pub(crate) fn require(&self, overlay: &mut Overlay, package: &str) -> Result<()> {
        if self.add(overlay, &overlay.lab().source_files(package))? > 0 {
            return Ok(());
        }
        let what = format!("`{}.{}`", self.receivers, self.methods);
        Err(Error::Missing { what, folder: overlay.lab().root.join(package) })
    }

    fn statement_for(&self, function: Function<'_>) -> Option<String> {
        self.methods.split('|').find(|name| *name == function.name.text())?;
        self.receivers.split('|').find(|name| *name == function.receiver_type())?;
        let receiver = function.receiver();
        receiver.is_none_or(|it| it.type_node.is("StarExpr")).then_some(())?;
        let parameters = function.parameters();
        for (at, name) in self.parameters.iter().enumerate() {
            parameters.get(at).filter(|it| it.has_type(name))?;
        }
        let names: Vec<_> = parameters.iter().filter_map(Parameter::name).collect();
        let mut statement = self.statement.replace("$*", &names.join(", "));
        for (number, parameter) in
            [receiver].into_iter().chain(parameters.into_iter().map(Some)).enumerate()
        {
            if let Some(name) = parameter.and_then(|it| it.name()) {
                statement = statement.replace(&format!("${number}"), name);
            }
        }
        let results = 1..=function.results().len();
        let rest = results.fold(statement.clone(), |it, at| it.replace(&format!("$r{at}"), ""));
        (!rest.contains('$')).then_some(statement)
    }
}

/// The name of the function that makes a 6.824 Raft: `Make`, or another with its parameters.
pub(crate) fn constructor(overlay: &Overlay) -> Result<String> {
    let files = overlay.parse(&overlay.lab().raft_files())?;
    let functions = || files.iter().flat_map(|file| file.functions());
    let is_make = |function: &Function<'_>| function.is("", "Make");
    let fits = |function: &Function<'_>| match function.parameters()[..] {
        [peers, _, _, channel] => {
            function.receiver().is_none()
                && peers.type_node.nodes().any(|it| it.name() == "ClientEnd")
                && channel.type_node.is("ChanType")
        }
        _ => false,
    };
    let found = functions().filter(fits).min_by_key(|it| !is_make(it));
    let found = found.or_else(|| functions().find(is_make));
    found.map(|it| it.name.text().to_owned()).ok_or_else(|| no_constructor(overlay))
}

fn no_constructor(overlay: &Overlay) -> Error {
    Error::Missing {
        what: "a function like `Make(peers, me, persister, applyCh)`".to_owned(),
        folder: overlay.lab().root.join(&overlay.lab().package),
    }
}

/// Makes the constructor call `recMake` at its start, and the result of that at its end.
pub(crate) fn hook_make(overlay: &mut Overlay) -> Result<()> {
    let name = constructor(overlay)?;
    let count = overlay.edit(&overlay.lab().raft_files(), |file, edits| {
        for function in file.functions().filter(|it| it.is("", &name)) {
            let parameters = function.parameters();
            let channel = parameters.iter().find(|it| it.type_node.is("ChanType"));
            let needed = [parameters.first(), parameters.get(1), channel].map(|it| it?.name());
            if let [Some(peers), Some(me), Some(channel)] = needed
                && let Some(made) = edits.name_results(function).first()
            {
                let hook = format!("defer recMake({peers}, int64({me}), &{channel}, &{made})()");
                edits.begin(function.body, &hook);
            }
        }
    })?;
    if count == 0 { Err(no_constructor(overlay)) } else { Ok(()) }
}

/// Puts `statement` at the top of each function that a `go` statement starts.
pub(crate) fn begin_goroutines_with(
    overlay: &mut Overlay,
    files: &[String],
    statement: &str,
) -> Result<()> {
    let parsed = overlay.parse(files)?;
    let calls = parsed.iter().flat_map(|file| file.all("GoStmt")).filter_map(|go| go.child("Call"));
    let started: BTreeSet<_> = calls.map(Node::callee).filter(|name| !name.is_empty()).collect();
    let is_started = |function: &Node<'_>| match function.kind() {
        "FuncDecl" => function.child("Name").is_some_and(|name| started.contains(name.text())),
        "FuncLit" => function.parent().is_some_and(|outer| {
            let mut variables = outer.children("Lhs").chain(outer.children("Names"));
            variables.any(|it| started.contains(it.name()))
                || function.place().1 == "Fun" && outer.place().0 == "GoStmt"
        }),
        _ => false,
    };
    overlay.edit(files, |file, edits| {
        let bodies = file.nodes().filter(is_started).filter_map(|it| it.child("Body"));
        bodies.for_each(|body| edits.begin(body, statement));
    })?;
    Ok(())
}

/// Imports our `package` as `alias` in each file whose hooks use that name.
pub(crate) fn import_where_used(
    overlay: &mut Overlay,
    files: &[String],
    alias: &str,
    package: &str,
) -> Result<()> {
    let path = overlay.lab().import_path(package);
    overlay.edit(files, |file, edits| {
        let is_needed = file.all("Ident").any(|it| it.text() == alias)
            && file.imports().all(|it| it.unquoted() != path);
        if let Some(name) = file.package().filter(|_| is_needed) {
            edits.insert(name.end(), format!("; import {alias} \"{path}\""));
        }
    })?;
    Ok(())
}

/// The line with which a file of `package` begins. Its name need not be that of its folder.
pub(crate) fn package_clause(overlay: &Overlay, package: &str) -> Result<String> {
    let files = overlay.parse(&overlay.lab().source_files(package))?;
    let name = files.iter().filter(|file| !file.is_excluded).find_map(|file| file.package());
    Ok(format!("package {}", name.map_or("raft", Node::text)))
}

#[cfg(test)]
mod with_go {
    use super::*;
    use crate::overlay::testing::assert_edits;

    #[test]
    #[ignore = "needs Go: cargo xtask test labs"]
    fn hooks_find_their_functions_in_any_layout() {
        let code = "package raft
            func (n *Network) MakeEnd(a, b int) *End {« seen(n, b);» return &End{} }
            func (n *Network) MakeEnd(a string, b int) {}
            func (n *Network) MakeEnd(int, int) {}
            func (o *Other) MakeEnd(a, b int) {}
            func Make(ends []*labrpc.ClientEnd, // {all}
                id int, p *Persister, ch chan ApplyMsg,
            ) «(recResult0 »*Raft«)» {« defer recMake(ends, int64(id), &ch, &recResult0)();»
                var later = func() {« top();»}
                go later()
                go rf.peer(1).run(func() {})
                go func(struct{ a int }) {« top();»}(x)
            }
            func (p *peer) run(f func()) {« top();»f()}";
        assert_edits(code, |overlay, files| {
            hook("Network", "MakeEnd", &["int"], "seen($0, $2)").add(overlay, files)?;
            hook_make(overlay)?;
            begin_goroutines_with(overlay, files, "top()")
        });
    }
}
