//! Adds the recorder to TinyKV. Every edit stays within its line.

use crate::error::{Error, Result};
use crate::overlay::Overlay;

const RECORDER: &str = include_str!("../../go/recorder/tinykv/recorder.go");
const HOOKS: &str = include_str!("../../go/recorder/tinykv/hooks.go");
const STORE: &str = include_str!("../../go/recorder/tinykv/store.go");

/// The start of the imports in those files. A student may have renamed the module.
const MODULE: &str = "github.com/pingcap-incubator/tinykv/";

/// A type, its method, and the statement that the method begins with. `$1` is the receiver.
type Hook = (&'static str, &'static str, &'static str);

const RAFT_HOOKS: [Hook; 8] = [
    ("Raft", r"(?:tick|readMessages)\(\)", "defer recCall($1, nil)()"),
    // Some tests call these handlers without `Step`.
    (
        "Raft",
        r"handle(?:AppendEntries|Heartbeat|Snapshot)\(([a-z]\w*) pb\.Message\)",
        "defer recCall($1, &$2)()",
    ),
    ("RawNode", r"(?:Ready|Advance)\(", "defer recCall($1.Raft, nil)()"),
    ("network", r"send\(", "recNetwork($1.peers)"),
    ("network", r"isolate\((\w+) ", "recIsolate($1.peers, $2)"),
    ("network", r"recover\(", "recRecover()"),
    ("network", r"cut\((\w+), (\w+) ", r#"recNote($1.peers, "cuts the link %d-%d", $2, $3)"#),
    ("network", r"ignore\((\w+) ", r#"recNote($1.peers, "drops every %v", $2)"#),
];

const STORE_HOOKS: [Hook; 3] = [
    ("Cluster", r"AddFilter\((\w+) ", "recAddFilter($2)"),
    ("Cluster", r"ClearFilters\(", "recClearFilters()"),
    ("Cluster", r"StopServer\((\w+) ", "defer recStopServer($2)"),
];

/// Returns the packages with tests.
pub(super) fn add_recorder(overlay: &mut Overlay) -> Result<Vec<String>> {
    let lab = overlay.lab().clone();
    let (raft, store) = (lab.package.clone(), lab.sibling("kv/test_raftstore"));
    let step = r"(?m)^(func \(\w+ \*Raft\) )(?:Step|recStep)\(";
    if overlay.replace(&lab.go_files(&raft), step, "${1}recStep(")? == 0 {
        let what = "`func (r *Raft) Step`".to_owned();
        return Err(Error::Missing { what, folder: lab.root.join(raft) });
    }
    for (package, hooks) in [(&raft, &RAFT_HOOKS[..]), (&store, &STORE_HOOKS[..])] {
        for (receiver, method, statement) in hooks {
            let head = format!(r"(?m)^func \((\w+) \*{receiver}\) {method}[^{{]*\{{");
            overlay.replace(&lab.go_files(package), &head, &format!("$0 {statement};"))?;
        }
    }
    let module = lab.import_path(&lab.sibling(""));
    for (package, name, text) in
        [(&raft, "recorder", RECORDER), (&raft, "hooks", HOOKS), (&store, "store", STORE)]
    {
        overlay.put(&format!("{package}/raft_sim_{name}.go"), text.replace(MODULE, &module));
    }
    Ok(vec![raft, store])
}

/// Says why a test cannot be recorded, if it cannot.
pub(super) fn refusal(test: &str) -> Option<&'static str> {
    (test.ends_with("3A") || test.ends_with("3B")).then_some(
        "the tests of project 3B cannot be recorded: they split regions, and a recording shows one \
         Raft group",
    )
}
