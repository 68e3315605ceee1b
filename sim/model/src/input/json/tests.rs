//! Tests for accepted texts, and for the errors of all others.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::*;

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "snake_case")]
enum Shape {
    Point,
    Circle { radius: u32 },
    Named(String),
}

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
struct Thing {
    count: u64,
    name: String,
    #[serde(default)]
    sure: bool,
    maybe: Option<i64>,
    #[serde(default)]
    shapes: Vec<Shape>,
    #[serde(default)]
    notes: BTreeMap<String, String>,
}

fn thing(text: &str) -> Thing {
    Thing::deserialize(parse(text).unwrap()).unwrap_or_else(|error| panic!("{error}: {text}"))
}

fn refused(text: &str) -> String {
    let read = parse(text).and_then(Thing::deserialize);
    read.map_or_else(|error| error.to_string(), |thing| panic!("{thing:?}: {text}"))
}

#[test]
fn unambiguous_variants_of_the_format_are_read() {
    let wanted = thing(r#"{"count":12,"name":"7","shapes":["point",{"circle":{"radius":3}}]}"#);
    assert_eq!(wanted.shapes, [Shape::Point, Shape::Circle { radius: 3 }]);
    for text in [
        r#"{"count":12.0,"name":7,"shapes":["point",{"circle":{"radius":"3"}}]}"#,
        r#"{"count":"12","name":7.0,"shapes":[{"point":null},{"circle":{"radius":3e0}}]}"#,
        r#"{"shapes":["point",{"circle":{"radius":3,},},],"maybe":null,"name":"7","count":1.2e1,}"#,
        r#"{'count': 12, 'name': '7', 'sure': False, 'maybe': None, 'shapes': ['point', {'circle': {'radius': 3}}]}"#,
        "// a comment\n{\"count\": 12, // two words\n  # three\n \"name\": \"\\u0037\", \"notes\": null,\n
         \"shapes\": [\"point\", {\"circle\": {\"radius\": 3}}]}\n\n",
        r#"{:count 12, :name "7" :shapes [:point {:circle {:radius 3}}]}"#,
    ] {
        assert_eq!(thing(text), wanted, "{text}");
    }
    let large = thing(r#"{"count":18446744073709551615,"name":"\"\\\/\ud83d\udeb2\n","maybe":-5}"#);
    assert_eq!((large.count, large.maybe), (u64::MAX, Some(-5)));
    assert_eq!(large.name, "\"\\/🚲\n");
}

#[test]
fn an_error_names_the_line_the_field_and_the_value() {
    use JsonKind::{Text, WholeNumber};
    use JsonProblem::*;
    let unexpected = |found: &str, expected| Unexpected { found: found.into(), expected };
    for (text, line, field, problem) in [
        ("{\n\"count\": \"soon\"}", 2, "count", unexpected("\"soon\"", WholeNumber)),
        ("{\"count\":1.5}", 1, "count", unexpected("1.5", WholeNumber)),
        ("{\"count\":NaN}", 1, "count", unexpected("NaN", WholeNumber)),
        ("{\"count\":1}", 1, "", MissingField("name".into())),
        ("{\"count\":null}", 1, "", MissingField("count".into())),
        ("{\"name\":[]}", 1, "name", unexpected("a list", Text)),
        ("{\"count\":1 \"name\":\"x\"}", 1, "", NoComma { end: '}', found: Some('"') }),
        ("{\"count\" 1}", 1, "", NoColon { name: "count".into(), found: Some('1') }),
        ("{count:1}", 1, "", NoName(Some('c'))),
        ("{\"name\":\"x\n}", 1, "", NoEnd("x".into())),
        ("{\"name\":x}", 1, "", Word("x".into())),
        ("{\"name\":\"x\"", 1, "", NoComma { end: '}', found: None }),
        ("{\"count\":", 1, "", NoValue(None)),
        ("{}\n{}", 2, "", Trailing),
    ] {
        let error = parse(text).and_then(Thing::deserialize).unwrap_err();
        assert_eq!((error.line(), error.field(), error.problem()), (line, field, &problem));
    }
    for (text, place, parts) in [
        ("{\"cuont\":1}", "line 1: ", ["`cuont`", "`count`"]),
        ("{\"count\":1,\"count\":2}", "line 1: ", ["duplicate", "`count`"]),
        (
            "{\"shapes\":[\"point\",\n{\"circle\":{\"radius\":-3}}]}",
            "line 2: shapes[1].circle.radius: ",
            ["`-3`", "u32"],
        ),
        (
            "{\"shapes\":[{\"named\":\"x\"},\"circle\"]}",
            "line 1: shapes[1]: ",
            ["circle", "missing"],
        ),
        ("{\"shapes\":[\"cube\"]}", "line 1: shapes[0]: ", ["variant", "`cube`"]),
        ("{\"name\":\"\\ud800\"}", "line 1: ", ["surrogate", "\\ud800"]),
    ] {
        let told = refused(text);
        assert!(told.starts_with(place) && parts.iter().all(|it| told.contains(it)), "{told}");
    }
}

#[test]
fn a_hostile_text_is_refused_before_it_is_held() {
    assert!(refused(&"[".repeat(1_000_000)).contains("nesting depth"));
    assert!(refused(&"{\"a\":".repeat(1_000_000)).contains("nesting depth"));
    assert!(refused(&"#a ".repeat(1_000_000)).contains("expected a value"));
    assert!(refused(&format!("{{:a {}", "#a ".repeat(1_000))).contains("nested tags"));
    assert!(refused(&format!("[{}", "0,".repeat(3_000_000))).contains("2000000 values"));
}

#[test]
fn text_around_the_json_is_ignored() {
    for text in ["{}", " {}\n", "```json\n{}\n```\n", "// mine\n\n// yours\n{}", "```\n{}```"] {
        assert_eq!(without_frame(text), "{}", "{text:?}");
    }
    assert_eq!((without_frame(""), without_frame("// no more")), ("", ""));
}
