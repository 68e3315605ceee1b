//! Histories as JSON lines.

use raft_model::input::text::DecodedText;
use raft_model::linearizability::{
    FormatError, History, HistoryError, LINE_BYTES_MAX, LineError, Operation, Outcome, Verdict,
    check, load_history, read_history, write_history,
};

use super::random::{Mix, Source};
use crate::support::assert_mentions;

fn refused(lines: &str) -> String {
    read_history(lines.lines()).unwrap_err().to_string()
}

/// Compares the `Debug` output, because `LineError` does not implement `PartialEq`.
#[track_caller]
fn assert_refused(lines: &str, line: usize, why: &LineError) {
    let error = read_history(lines.lines()).unwrap_err();
    assert_eq!((error.line, format!("{:?}", error.why)), (line, format!("{why:?}")), "{lines}");
}

const PUT: &str = r#"{"process":1,"type":"invoke","f":"put","key":"k","value":"v","time":1}"#;

#[test]
fn a_written_history_can_be_read() {
    for seed in 0..200 {
        let mut source = Source::new(seed, Mix::small(20));
        let history = source.legal();
        let lines = write_history(&history).unwrap();
        let sorted = |history: &History| {
            let mut operations = history.operations().to_vec();
            operations.sort_by_key(|operation| operation.id);
            operations
        };
        assert_eq!(sorted(&read_history(&lines).unwrap()), sorted(&history));
        assert_eq!(sorted(&load(lines.join("\n").as_bytes())), sorted(&history));
    }
}

#[test]
fn every_field_that_is_missing_is_named() {
    for (line, why) in [
        (r#"{"process":1,"type":"invoke"}"#, LineError::Missing { f: "invoke", field: "f" }),
        (
            r#"{"process":1,"type":"invoke","f":"get"}"#,
            LineError::Missing { f: "get", field: "key" },
        ),
        (
            r#"{"process":1,"type":"invoke","f":"put","key":"k","value":null}"#,
            LineError::Missing { f: "put", field: "value" },
        ),
        (
            r#"{"process":1,"type":"invoke","f":"cas","key":"k","new":null}"#,
            LineError::Missing { f: "cas", field: "expected" },
        ),
        (
            r#"{"process":1,"type":"invoke","f":"batch","calls":[{"f":"scan"}]}"#,
            LineError::Missing { f: "scan", field: "start" },
        ),
        (r#"{"process":1,"type":"ok"}"#, LineError::NotBegun(1)),
    ] {
        assert_refused(line, 1, &why);
    }
    let get = r#"{"process":1,"type":"invoke","f":"get","key":"k"}"#;
    let ok = r#"{"process":1,"type":"ok"}"#;
    let why = LineError::MissingAnswer { f: "get", field: "value" };
    assert_refused(&format!("\n{get}\n{ok}"), 3, &why);
}

#[test]
fn null_is_a_missing_key_and_an_empty_text_is_a_value() {
    for (value, legal) in [("\"\"", true), ("null", false)] {
        let lines = [
            r#"{"process":1,"type":"invoke","f":"put","key":"k","value":""}"#.to_owned(),
            r#"{"process":1,"type":"ok"}"#.to_owned(),
            r#"{"process":1,"type":"invoke","f":"get","key":"k"}"#.to_owned(),
            format!(r#"{{"process":1,"type":"ok","value":{value}}}"#),
        ];
        let history = read_history(&lines).unwrap();
        assert_eq!(matches!(check(&history), Verdict::Linearizable { .. }), legal, "{value}");
    }
}

#[test]
fn lines_that_do_not_fit_together_are_refused() {
    let again = format!("{PUT}\n{PUT}");
    assert_refused(&again, 2, &LineError::Busy { process: 1, began: 1 });
    let untimed = format!("{PUT}\n{}", r#"{"process":1,"type":"ok"}"#);
    assert_refused(&untimed, 2, &LineError::Time);
    let early = format!("{PUT}\n{}", r#"{"process":1,"type":"ok","time":0}"#);
    let why = HistoryError::Backwards { id: 1, invoked: 1, returned: 0 };
    assert_refused(&early, 2, &LineError::History(why));
    let nested = r#"{"process":1,"type":"invoke","f":"batch","calls":[{"f":"batch","calls":[]}]}"#;
    assert_refused(nested, 1, &LineError::History(HistoryError::NestedBatch(1)));
}

#[test]
fn a_process_may_have_several_operations_under_way_if_they_have_ids() {
    let lines = r#"
        {"process":1,"id":7,"type":"invoke","f":"put","key":"k","value":"a","time":1}
        {"process":1,"id":8,"type":"invoke","f":"get","key":"k","time":2}
        {"process":1,"id":7,"type":"ok","time":4}
        {"process":1,"id":8,"type":"ok","value":"a","time":3}
    "#;
    let history = read_history(lines.lines()).unwrap();
    let ids: Vec<u64> = history.operations().iter().map(|operation| operation.id).collect();
    assert_eq!(ids, [7, 8]);
    assert_eq!(check(&history), Verdict::Linearizable { witness: vec![7, 8] });
}

#[test]
fn operations_without_an_end_have_an_unknown_outcome() {
    let history = read_history([PUT]).unwrap();
    assert_eq!(history.operations()[0].outcome, Outcome::Unknown);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn a_hostile_file_is_refused_without_being_held() {
    let deep = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
    assert!(refused(&deep).starts_with("line 1: "));
    let nested = format!(
        r#"{{"process":1,"type":"invoke","f":"batch","calls":{}1{}}}"#,
        r#"[{"f":"batch","calls":"#.repeat(10_000),
        "}]".repeat(10_000)
    );
    assert!(refused(&nested).starts_with("line 1: "));
    let error = try_load(&vec![b'x'; LINE_BYTES_MAX + 1]).unwrap_err();
    assert_eq!(error.line, 1);
    assert!(matches!(error.why, LineError::TooMuch { max: LINE_BYTES_MAX, .. }), "{error}");
    let why = try_load(b"\xff\xfe\n").unwrap_err().to_string();
    assert!(why.starts_with("line 1: "), "{why}");
    assert!(refused(r#"{"process":-1,"type":"ok"}"#).starts_with("line 1: "));
    assert!(refused(r#"{"process":1,"type":"maybe"}"#).contains("unknown variant `maybe`"));
}

const EVENTS: [&str; 6] = [
    r#"{"process":1,"type":"invoke","f":"put","key":"7","value":"10","time":1500}"#,
    r#"{"process":1,"type":"ok","time":2000}"#,
    r#"{"process":2,"type":"invoke","f":"append","key":"7","value":"x","time":2500}"#,
    r#"{"process":2,"type":"ok","time":3000}"#,
    r#"{"process":1,"type":"invoke","f":"get","key":"7","time":3500}"#,
    r#"{"process":1,"type":"ok","value":"10x","time":4000}"#,
];

fn try_load(bytes: &[u8]) -> Result<History, FormatError> {
    load_history(&DecodedText::decode(bytes).unwrap()).map(|(history, _)| history)
}

fn load(bytes: &[u8]) -> History {
    try_load(bytes).unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(bytes)))
}

#[test]
fn a_history_is_the_same_however_it_was_saved() {
    let lines = EVENTS.join("\n") + "\n";
    let wanted = load(lines.as_bytes());
    let words = |from: &[&str], to: &[&str]| {
        let changes = from.iter().zip(to);
        changes.fold(lines.clone(), |text, (from, to)| text.replace(from, to))
    };
    let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    };
    let windows = format!("\u{feff}{}", lines.replace('\n', "\r\n"));
    let indented = lines.replace(",\"", ",\n  \"").replace('{', "{\n  ").replace("\"}", "\"\n}");
    for (how, bytes) in [
        ("PowerShell", utf16(&windows, u16::to_le_bytes)),
        ("big-endian", utf16(&windows, u16::to_be_bytes)),
        ("Notepad", windows.clone().into()),
        ("old Macs", lines.replace('\n', "\r").into()),
        ("no end", lines.trim_end().into()),
        ("empty lines", lines.replace('\n', "\n \n\n").into()),
        ("commas", lines.replace('\n', ",\n").into()),
        ("a list of lines", format!("[\n{}\n]\n", EVENTS.join(",\n")).into()),
        ("an unfinished list", format!("[{}", EVENTS.join(",\n")).into()),
        (
            "comments",
            format!("# run 5 {{\n// it's mine\n{}", lines.replace(":1,", ": 1, // one\n")).into(),
        ),
        ("Markdown", format!("```json\n{lines}```\n").into()),
        ("several lines an event", indented.into()),
        ("points", words(&["00}", ":1,", ":2,"], &["00.0}", ":1.0,", ":2.0,"]).into()),
        (
            "numbers in quotes",
            words(&[":1,", "1500", "2000"], &[":\"1\",", "\"1500\"", "\"2e3\""]).into(),
        ),
        ("texts without", words(&["\"7\"", "\"10\""], &["7", "10.0"]).into()),
        ("capitals", words(&["\"ok\"", "invoke", "put"], &["\" ok \"", "Invoke", "PUT"]).into()),
        ("null", words(&[",\"time\""], &[",\"id\":null,\"limit\":null,\"time\""]).into()),
        ("Python", words(&["\"", "None"], &["'", "null"]).into()),
        (
            "a nemesis",
            format!("{{\"process\":\"nemesis\",\"type\":\"info\",\"f\":\"start\"}}\n{lines}")
                .into(),
        ),
    ] {
        let read = load(&bytes);
        assert_eq!(read.operations().len(), 3, "{how}");
        for (read, wanted) in read.operations().iter().zip(wanted.operations()) {
            let ids = Operation { id: wanted.id, ..read.clone() };
            assert_eq!(&ids, wanted, "{how}");
        }
    }
    let list = load(format!("[{}]", EVENTS.join(",")).as_bytes());
    let ids: Vec<u64> = list.operations().iter().map(|operation| operation.id).collect();
    assert_eq!(ids, [1, 3, 5], "without lines they count");
}

#[test]
fn times_may_be_fractions() {
    let read = |times: [&str; 4]| {
        let [a, b, c, d] = times;
        let lines = [
            format!(
                r#"{{"process":1,"type":"invoke","f":"put","key":"k","value":"v","time":{a}}}"#
            ),
            format!(r#"{{"process":1,"type":"ok","time":{b}}}"#),
            format!(r#"{{"process":1,"type":"invoke","f":"get","key":"k","time":{c}}}"#),
            format!(r#"{{"process":1,"type":"ok","value":null,"time":{d}}}"#),
        ];
        let history = read_history(&lines).unwrap();
        let spans = history.operations().iter().map(|o| (o.invoked, o.returned().unwrap()));
        (spans.collect::<Vec<_>>(), matches!(check(&history), Verdict::NotLinearizable(_)))
    };
    assert_eq!(read(["0", "1.5e3", "2e3", "2500.0"]), (vec![(0, 1_500), (2_000, 2_500)], true));
    assert_eq!(read(["0.1", "0.25", "0.3", "0.5"]), (vec![(10, 25), (30, 50)], true));
    assert_eq!(read(["0.1", "0.30000000000000004", "0.3", "1"]).0[0].1, 3, "less than anything");
    let epoch = ["1734750000.123456", "1734750000.123457", "1734750000.123458", "1734750001"];
    assert!(read(epoch).1);
    let huge = ["18446744073709551615", "18446744073709551616", "3e19", "4e19"];
    assert!(read(huge).1);
    let largest = u64::MAX.to_string();
    assert_eq!(read(["0", "1", "2", &largest]).0[1].1, u64::MAX);
}

#[test]
fn errors_name_the_line_and_the_field() {
    for (line, why) in [
        (r#"{"process":"c1","type":"ok"}"#, &["process: ", r#""c1""#, "integer"][..]),
        (r#"{"process":1.5,"type":"ok"}"#, &["process: ", "1.5", "integer"]),
        (r#"{"process":1,"type":"ok","time":"noon"}"#, &["time: ", r#""noon""#, "number"]),
        (r#"{"process":1,"type":"ok","time":-1}"#, &["time: ", "-1", "negative"]),
        (r#"{"type":"ok"}"#, &["missing", "`process`"]),
        (r#"{"process":1}"#, &["missing", "`type`"]),
        (r#"{"process":1,"type":"invoke","f":"txn"}"#, &[" f: ", "`txn`", "`put`"]),
        (r#"{"process":1,"type":"invoke","f":"get","key":[1]}"#, &["key: ", "list", "string"]),
        ("5", &["event: ", "5", "object"]),
        (r#"{"process":1,"type":"ok""#, &["comma", "'}'", "end"]),
        (r#"{"process":1,"type":"ok}"#, &["unterminated", "\"ok}\""]),
    ] {
        let told = refused(&format!("\n\n{line}\n"));
        assert!(told.starts_with("line 3: "), "{line}: {told}");
        assert_mentions(&told, why);
    }
    let torn = [EVENTS[0], r#"{"process":1,"type":"ok","#, EVENTS[2], EVENTS[3]].join("\n");
    assert_mentions(&refused(&torn), &["line 3: ", "field name"]);
    let latin = try_load(b"{}\n{\"key\":\"Z\xfcrich\"}\n").unwrap_err().to_string();
    assert!(latin.starts_with("line 1: missing field"), "{latin}");
    let latin = try_load(b"\n{\"key\":\"Z\xfcrich\"}\n").unwrap_err().to_string();
    assert_mentions(&latin, &["line 2: ", "UTF-8"]);
    let put = |value: &[u8]| {
        [br#"{"process":1,"type":"invoke","f":"put","key":"k","value":""#, value, b"\"}"].concat()
    };
    assert!(try_load(&put("\u{fffd}".as_bytes())).is_ok() && try_load(&put(b"\xfc")).is_err());
    assert!(
        try_load(&[b"# Z\xfcrich\n", &put(b"v")[..]].concat()).is_ok(),
        "only a comment is damaged"
    );
}

#[test]
fn an_event_without_an_end_is_refused_with_the_missing_bracket() {
    let open = format!("{}\n{}", r#"{"process":1,"type":"ok""#, format!("{PUT}\n").repeat(20_000));
    let why = refused(&open);
    assert_mentions(&why, &["line 2: ", "comma", "'}'", "'{'"]);
    let list = format!("[{}", "1,".repeat(1_000_000));
    assert_mentions(&refused(&list), &["line 1: event: ", "object", "found 1"]);
}

#[test]
fn registers_of_jepsen_are_read_as_they_are() {
    let edn = r#"
        {:process 0, :type :invoke, :f :write, :value [7 3], :time 12, :index 0}
        {:process :nemesis, :type :info, :f :start, :value {"n1" #{"n2" "n3"}}, :time 13}
        {:process 0, :type :ok, :f :write, :value [7 3], :time 14}
        #jepsen.history.Op{:index 3, :process 1, :type :invoke, :f :cas, :value [7 [3 4]], :time 15}
        {:process 1, :type :fail, :f :cas, :value [7 [3 4]], :time 16, :error :timed-out}
        {:process 2, :type :invoke, :f :read, :value [7 nil], :time 17}
        {:process 2, :type :ok, :f :read, :value [7 3], :time 18}
    "#;
    let json = r#"
        {"process":0,"type":"invoke","f":"write","value":[7,3],"time":12}
        {"process":"nemesis","type":"info","f":"start","value":null,"time":13}
        {"process":0,"type":"ok","f":"write","value":[7,3],"time":14}
        {"process":1,"type":"invoke","f":"cas","value":[7,[3,4]],"time":15}
        {"process":1,"type":"fail","f":"cas","value":[7,[3,4]],"time":16}
        {"process":2,"type":"invoke","f":"read","value":[7,null],"time":17}
        {"process":2,"type":"ok","f":"read","value":[7,3],"time":18}
    "#;
    for text in [edn, json] {
        let history = read_history(text.lines()).unwrap();
        let told: Vec<_> = history.operations().iter().map(ToString::to_string).collect();
        assert_eq!(told.len(), 3, "{told:?}");
        assert!(told[0].starts_with("c0's put 7=3 at [12, 14]"), "{told:?}");
        assert!(told[1].starts_with("c1's cas 7 3 to 4 "), "{told:?}");
        let swap = &history.operations()[1];
        assert_eq!((swap.invoked, &swap.outcome), (15, &Outcome::Refused));
        assert!(told[2].starts_with("c2's get 7 -> 3 at [17, 18]"), "{told:?}");
        assert!(matches!(check(&history), Verdict::Linearizable { .. }));
        let stale = text
            .replace("[7 3], :time 18", "[7 4], :time 18")
            .replace("[7,3],\"time\":18", "[7,4],\"time\":18");
        let history = read_history(stale.lines()).unwrap();
        assert!(matches!(check(&history), Verdict::NotLinearizable(_)));
    }
    let one = r#"
        {:process 0, :type :invoke, :f :write, :value 3}
        {:process 0, :type :ok, :f :write, :value 3}
        {:process 1, :type :invoke, :f :cas, :value [3 4]}
        {:process 1, :type :ok, :f :cas, :value [3 4]}
        {:process 2, :type :invoke, :f :read, :value nil}
        {:process 2, :type :ok, :f :read, :value 4}
    "#;
    let history = read_history(one.lines()).unwrap();
    assert_eq!(check(&history), Verdict::Linearizable { witness: vec![2, 4, 6] });
}

#[test]
fn key_value_stores_of_porcupine_are_read_as_they_are() {
    let lines = |last: &str| {
        format!(
            r#"{{:process 0, :type :invoke, :f :get, :key "5", :value nil}}
{{:process 0, :type :ok, :f :get, :key "5", :value ""}}
{{:process 0, :type :invoke, :f :append, :key "5", :value "x 0 1 y"}}
{{:process 1, :type :invoke, :f :append, :key "5", :value "x 1 0 y"}}
{{:process 1, :type :ok, :f :append, :key "5", :value "x 1 0 y"}}
{{:process 0, :type :ok, :f :append, :key "5", :value "x 0 1 y"}}
{{:process 0, :type :invoke, :f :get, :key "5", :value nil}}
{{:process 0, :type :ok, :f :get, :key "5", :value "{last}"}}
"#
        )
    };
    for (last, is_right) in
        [("x 0 1 yx 1 0 y", true), ("x 1 0 yx 0 1 y", true), ("x 1 0 y", false), ("", false)]
    {
        let history = load(lines(last).as_bytes());
        assert_eq!(history.operations().len(), 4);
        assert_eq!(matches!(check(&history), Verdict::Linearizable { .. }), is_right, "{last}");
    }
}

#[test]
fn an_empty_value_may_stand_for_a_missing_key() {
    let text = r#"
        {"process":1,"type":"invoke","f":"get","key":"k"}
        {"process":1,"type":"ok","value":""}
        {"process":1,"type":"invoke","f":"append","key":"k","value":""}
        {"process":1,"type":"ok"}
        {"process":1,"type":"invoke","f":"cas","key":"k","expected":"","new":"a"}
        {"process":1,"type":"ok","swapped":true,"found":""}
        {"process":1,"type":"invoke","f":"batch","calls":[{"f":"append","key":"k","value":""},{"f":"put","key":"k","value":""},{"f":"get","key":"k"}]}
        {"process":1,"type":"ok","answers":[{},{},{"value":""}]}
        {"process":1,"type":"invoke","f":"scan","start":"a"}
        {"process":1,"type":"ok","pairs":[["k",""]]}
    "#;
    let history = read_history(text.lines()).unwrap();
    assert!(matches!(check(&history), Verdict::NotLinearizable(_)));
    let lenient = history.without_empty_values();
    assert!(matches!(check(&lenient), Verdict::Linearizable { .. }));
}
