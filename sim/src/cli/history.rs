//! The command `check-history`.

use raft_checker::verdict::Colour;
use raft_checker::verdict::{self, Gap};
use raft_model::linearizability::{
    Answer, BYTES_MAX, Explanation, History, Verdict, check, load_history,
};
use serde_json::json;

use crate::args::HistoryArgs;
use crate::files;
use crate::formats::Format;
use crate::output::{Output, counted};

/// UTF-16 takes two bytes for a character of ASCII.
const FILE_BYTES_MAX: u64 = 2 * BYTES_MAX as u64;

pub(crate) fn judge(args: &HistoryArgs, out: &Output) -> Result<u8, String> {
    let name = files::name(&args.file);
    let (history, warning) =
        files::parse_decoded(&args.file, &[Format::History], FILE_BYTES_MAX, |text| {
            load_history(&text).map_err(|error| format!("{name}: {error}"))
        })?;
    let history = if args.empty_is_missing { history.without_empty_values() } else { history };
    let operations = history.operations().len();
    if history.operations().iter().all(|operation| operation.answer().is_none()) {
        let asked = counted(operations as u64, "operation");
        let text = format!("nothing to check: {asked}, but no replies");
        out.say(&out.paint(Colour::Yellow, &text));
        out.tell(&json!({ "verdict": "no_answers", "operations": operations }));
        return Ok(exit_code(false, Some(Gap::NoRuleJudged)));
    }
    Ok(match out.waiting("searching for a linearization", || check(&history)) {
        Verdict::Linearizable { witness } => {
            let text = format!("linearizable: {}", counted(operations as u64, "operation"));
            out.say(&out.paint(Colour::Green, &text));
            warning.iter().for_each(|it| out.say(&out.paint(Colour::Yellow, it)));
            if args.witness {
                let ids: Vec<_> = witness.iter().map(ToString::to_string).collect();
                out.say(&format!("linearization order: {}", ids.join(" ")));
            }
            let witness = args.witness.then_some(witness);
            let mut json =
                json!({ "verdict": "linearizable", "operations": operations, "witness": witness });
            warning.into_iter().for_each(|text| json["warning"] = text.into());
            out.tell(&json);
            exit_code(false, None)
        }
        Verdict::NotLinearizable(why) => {
            let Explanation { keys, operation, core, before, now, .. } = *why;
            out.say(&out.paint(Colour::Red, &format!("not linearizable: {before}; {now}")));
            let ids: Vec<_> = core.iter().map(ToString::to_string).collect();
            out.say(&format!("these operations contradict each other: {}", ids.join(" ")));
            let hint = hint(&history);
            if let Some(hint) = hint {
                out.say(hint);
            }
            out.tell(&json!({
                "verdict": "not_linearizable",
                "operations": operations,
                "keys": keys,
                "operation": operation,
                "core": core,
                "before": before,
                "now": now,
                "hint": hint,
            }));
            exit_code(true, None)
        }
        Verdict::Undecided => {
            out.say(&out.paint(Colour::Yellow, "undecided: too many orderings to search"));
            out.tell(&json!({ "verdict": "undecided", "operations": operations }));
            exit_code(false, Some(Gap::HistoryUndecided))
        }
    })
}

fn exit_code(has_violation: bool, gap: Option<Gap>) -> u8 {
    verdict::Verdict::of_checked(1, has_violation, Vec::from_iter(gap)).exit_code()
}

/// A hint for a history that may be linearizable if empty values mean missing keys.
fn hint(history: &History) -> Option<&'static str> {
    let empty = Some(Answer::Value(Some(String::new())));
    let mut operations = history.operations().iter();
    let has_empty = operations.any(|operation| operation.answer() == empty.as_ref());
    let is_right = |history: &History| {
        matches!(check(&history.clone().without_empty_values()), Verdict::Linearizable { .. })
    };
    (has_empty && is_right(history)).then_some(
        "the history is linearizable if an empty value means a missing key; if so, pass \
         --empty-is-missing",
    )
}
