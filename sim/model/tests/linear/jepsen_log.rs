//! Histories in the text form of Jepsen's log.

use raft_model::input::text::DecodedText;
use raft_model::linearizability::{
    FormatError, History, Verdict, check, load_history, read_history,
};

use crate::support::assert_mentions;

/// Puts the prefix of Jepsen's logger before each line.
fn log(events: &str) -> String {
    events.lines().map(|event| format!("INFO  jepsen.util - {}\n", event.trim())).collect()
}

fn operations(text: &str) -> Vec<String> {
    let history = load(text).unwrap();
    assert_eq!(history, read_history(text.lines()).unwrap());
    history.operations().iter().map(ToString::to_string).collect()
}

fn refused(text: &str) -> String {
    load(text).unwrap_err().to_string()
}

#[test]
fn a_log_means_the_same_as_its_events_in_edn() {
    let events = [
        ["0", ":invoke", ":read", "nil"],
        ["1", ":invoke", ":write", "-4"],
        ["0", ":ok", ":read", "nil"],
        ["1", ":ok", ":write", "-4"],
        [":nemesis", ":info", ":start", "\"Cut off [:n1\""],
        ["2", ":invoke", ":cas", "[-4 0]"],
        ["2", ":ok", ":cas", "[-4 0]"],
        ["2", ":invoke", ":cas", "[1 2]"],
        ["2", ":fail", ":cas", "[1 2]"],
        ["3", ":invoke", ":cas", "[0 3]"],
        ["3", ":info", ":cas", ":timed-out"],
        ["4", ":invoke", ":read", "nil"],
        ["4", ":fail", ":read", ":timed-out"],
        ["5", ":invoke", ":cas", "[7 [nil 1]]"],
        ["5", ":ok", ":cas", "[7 [nil 1]]"],
        ["5", ":invoke", ":read", "[7 nil]"],
        ["5", ":ok", ":read", "[7 1]"],
        ["6", ":invoke", ":write", "2"],
    ];
    let edn =
        events.map(|[p, t, f, v]| format!("{{:process {p}, :type {t}, :f {f}, :value {v}}}\n"));
    let expected = operations(&edn.concat());
    assert_eq!(expected.len(), 9);
    for gap in ["\t", "   "] {
        let text = log(&events.map(|event| event.join(gap)).join("\n"));
        assert_eq!(operations(&text), expected);
        assert_eq!(operations(text.replace('\n', "\r\n").trim_end()), expected);
    }
}

#[test]
fn a_write_that_timed_out_may_take_effect_and_one_that_failed_may_not() {
    for (end, is_legal) in [(":info :write :timed-out", true), (":fail :write 1 :refused", false)] {
        let text = log(&format!("0 :invoke :write 1\n0 {end}\n1 :invoke :read nil\n1 :ok :read 1"));
        let verdict = check(&load(&text).unwrap());
        assert_eq!(matches!(verdict, Verdict::Linearizable { .. }), is_legal, "{end}");
    }
}

#[test]
fn lines_of_other_loggers_are_skipped() {
    let events = log("0 :invoke :write 1\n0 :ok :write 1");
    let text = format!("WARN  jepsen.core - it's [late, {{\n\n{events}INFO  jepsen.core - Done\n");
    assert_eq!(operations(&text), ["c0's put register=1 at [3, 4] (#3)"]);
}

#[test]
fn a_damaged_event_is_refused_with_its_line_and_the_reason() {
    for (event, why) in [
        ("", &["missing process"][..]),
        ("0", &["missing type"]),
        ("0 :ok", &["missing operation"]),
        ("0 :ok :read", &["missing value"]),
        ("x :ok :read 1", &["`x`", "process"]),
        ("0 :okay :read 1", &["`:okay`", ":invoke", ":fail", ":info"]),
        ("1 :invoke :add 1", &["`:add`", ":read", ":write", ":cas"]),
        ("0 :ok :read :timed-out", &["`:timed-out`", "[key value]"]),
        ("0 :ok :read 1 2", &["`1 2`", "[key value]"]),
        ("1 :invoke :write nil", &["`nil`", "[key number]"]),
        ("1 :invoke :cas [1 2", &["`[1 2`", "[key [old new]]"]),
        ("1 :invoke :cas 1", &["`1`", "[key [old new]]"]),
        ("0 :ok :write 1", &["process 0", "different", "line 1"]),
        ("1 :ok :read 1", &["process 1", "no pending"]),
        ("0 :invoke :read nil", &["process 0", "pending", "line 1"]),
    ] {
        let error = refused(&log(&format!("0 :invoke :read nil\n{event}\n")));
        assert!(error.starts_with("line 2: "), "{event}: {error}");
        assert_mentions(&error, why);
    }
    let other_value = refused(&log("0 :invoke :write 1\n0 :ok :write 2"));
    assert_mentions(&other_value, &["line 2: ", "process 0", "different", "line 1"]);
}

#[test]
fn a_damaged_prefix_does_not_hide_an_event() {
    for line in [
        "NFO jepsen.util - 0 :ok :read 1",
        "INFO jepsen.utl - 0 :ok :read 1",
        "INFO jepsen.util 0 :ok :read 1",
        "INFO jepsen.core - DoneINFO jepsen.util - 0 :ok :read 1",
        "INFO jeps",
        "[1 2]",
    ] {
        let error = refused(&(log("0 :invoke :read nil") + line));
        assert_mentions(&error, &["line 2: ", "Jepsen", "`INFO"]);
    }
    let joined = log("0 :invoke :read nil\n0 :fail :read nilINFO jepsen.util - 1 :invoke :write 1");
    assert_mentions(&refused(&joined), &["line 2: ", "two events"]);
}

/// `#` stands for the logger, and `@` for the message.
const LAYOUTS: [&str; 6] = [
    "INFO  # - @",
    "INFO 10:00:00 # - @",
    "INFO [2026-03-01 10:00:00,100] jepsen worker 0 - # @",
    "INFO\t[jepsen worker 0] #: @",
    "2026-03-01 10:00:00,100{GMT}\tINFO\t[jepsen worker 0] #: @",
    "2026-03-01T10:00:00.1234567Z \x1b[32mINFO\x1b[0m [2026-03-01 10:00:00,100] main - # @",
];
const EVENTS: [&str; 4] = [
    "0\t:invoke\t:write\t[0 3]",
    "0\t:info\t:write\t[0 3]\tindeterminate: closed\n  by the node",
    "1\t:invoke\t:read\t[0 nil]",
    "1\t:ok\t:read\t[0 4]\t:late",
];

fn assert_read_of_4_is_found(text: &str) {
    for (text, is_legal) in [(text, false), (&text.replace("[0 4]", "[0 3]"), true)] {
        assert_eq!(operations(text).len(), 2, "{text}");
        let verdict = check(&load(text).unwrap());
        assert_eq!(matches!(verdict, Verdict::Linearizable { .. }), is_legal, "{text}");
    }
}

#[test]
fn a_whole_log_is_read_in_each_layout() {
    for logger in ["jepsen.util", "jepsen.print"] {
        let mut messages = vec![
            ("jepsen.cli", "Test options:\n {:concurrency 2,\n :nodes [\"n1\"]}"),
            ("jepsen.util", "Waiting for the database"),
            ("jepsen.core", "Relative time begins now"),
        ];
        messages.extend(EVENTS.map(|event| (logger, event)));
        messages
            .push(("jepsen.core", "{:op {:type :ok :f :read}}\n\tat jepsen.util$f\n\nヽ(‘ー`)ノ"));
        for layout in LAYOUTS {
            let line =
                |(by, text): &(&str, &str)| layout.replace('#', by).replace('@', text) + "\n";
            let text: String = messages.iter().map(line).collect();
            assert_read_of_4_is_found(&text);
            assert_read_of_4_is_found(&format!("$ lein run test\nWARNING: it's old\n{text}"));
            assert!(refused(&text.repeat(2)).contains("second test"));
            assert!(refused(&line(&messages[0])).contains("no client operations"));
        }
        let json = messages.iter().map(|(by, text)| {
            serde_json::json!({"logger_name": by, "message": text}).to_string() + "\n"
        });
        assert_read_of_4_is_found(&json.collect::<String>());
    }
}

#[test]
fn a_table_of_events_and_a_list_in_round_brackets_are_read() {
    assert_read_of_4_is_found(&EVENTS.join("\n"));
    assert_read_of_4_is_found(
        "({:process 0 :type :invoke :f :write :value [0 3]}
          {:process 1 :type :invoke ; it's a comment :)
           :f :read :value [0 nil]}
          {:process 1 :type :ok :f :read :value [0 4]})",
    );
}

fn load(text: &str) -> Result<History, FormatError> {
    load_history(&DecodedText::decode(text.as_bytes()).unwrap()).map(|(history, _)| history)
}
