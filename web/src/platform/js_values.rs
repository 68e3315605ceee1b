//! Converts values between JavaScript and Rust.
//!
//! JavaScript numbers are exact only up to 2⁵³ − 1, but the simulator uses 64 bits. Larger numbers
//! come in as a `BigInt` or a string, and go out as a string.

use std::io::{self, Write};

use js_sys::{Array, BigInt, JSON, Object, Reflect};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::ser::Formatter;
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::prelude::*;

/// 2⁵³ − 1, `Number.MAX_SAFE_INTEGER` in JavaScript.
const SAFE_MAX: u64 = (1 << 53) - 1;
/// The maximum nesting depth. It also stops the recursion into cyclic objects.
const DEPTH_MAX: usize = 64;
/// JSON fields that may hold a seed. A script may pass a 64-bit seed as a string of digits, and
/// `to_json` turns that string into a number.
const SEEDS: [&str; 3] = ["seed", "replay", "from"];

/// Creates an error for the caller of `window.raft`. If the error is not caught, its `ofCaller`
/// property tells `www/boot.js` that the page itself has not failed.
pub(crate) fn caller_error(message: &str) -> JsValue {
    let error = js_sys::Error::new(message).into();
    let _ = Reflect::set(&error, &"ofCaller".into(), &JsValue::TRUE);
    error
}

pub(crate) fn to_js(value: &impl Serialize) -> Result<JsValue, JsValue> {
    // Try the direct conversion first. It fails for numbers that JavaScript cannot hold exactly.
    // The value then goes through JSON, where such numbers become strings.
    if let Ok(value) = value.serialize(&Serializer::json_compatible()) {
        return Ok(value);
    }
    JSON::parse(&exact_json(value).map_err(|error| caller_error(&error.to_string()))?)
}

/// JSON that JavaScript reads without losing digits: numbers above [`SAFE_MAX`] are strings.
fn exact_json(value: &impl Serialize) -> serde_json::Result<String> {
    struct QuoteLarge;
    impl Formatter for QuoteLarge {
        fn write_u64<W: Write + ?Sized>(&mut self, json: &mut W, number: u64) -> io::Result<()> {
            let quote = if number > SAFE_MAX { "\"" } else { "" };
            write!(json, "{quote}{number}{quote}")
        }
    }
    let mut json = Vec::new();
    value.serialize(&mut serde_json::Serializer::with_formatter(&mut json, QuoteLarge))?;
    Ok(String::from_utf8_lossy_owned(json))
}

/// Converts a JavaScript value to `T`. Error messages name the call `raft.<usage>`.
pub(crate) fn from_js<T: DeserializeOwned>(value: &JsValue, usage: &str) -> Result<T, JsValue> {
    let json = to_json(value, usage)?;
    let read = raft_model::input::json::from_json(&json);
    read.map_err(|error| caller_error(&format!("raft.{usage}: {}", error.reason())))
}

/// Converts a JavaScript value to JSON text. Error messages name the call `raft.<usage>`.
pub(crate) fn to_json(value: &JsValue, usage: &str) -> Result<String, JsValue> {
    let mut json = String::new();
    write(value, "", 0, &mut json).map_err(|why| caller_error(&format!("raft.{usage}: {why}")))?;
    Ok(json)
}

fn write(value: &JsValue, name: &str, depth: usize, json: &mut String) -> Result<(), String> {
    if depth > DEPTH_MAX {
        return Err(format!("{name} is nested too deeply"));
    }
    if value.is_bigint() {
        let digits = value.unchecked_ref::<BigInt>().to_string(10).map(String::from);
        json.push_str(&digits.unwrap_or_default());
    } else if let Some(number) = value.as_f64() {
        json.push_str(&digits(number).map_err(|why| format!("{name} {why}").trim().to_owned())?);
    } else if let Some(items) = value.dyn_ref::<Array>() {
        json.push('[');
        for (place, item) in items.iter().enumerate() {
            json.push_str(if place == 0 { "" } else { "," });
            write(&item, name, depth + 1, json)?;
        }
        json.push(']');
    } else if value.is_object() {
        json.push('{');
        let mut between = "";
        for entry in Object::entries(value.unchecked_ref()).iter() {
            let entry: Array = entry.unchecked_into();
            let (key, item) = (entry.get(0).as_string().unwrap_or_default(), entry.get(1));
            // Like `JSON.stringify`, leave out undefined fields.
            if item.is_undefined() || item.is_function() {
                continue;
            }
            json.push_str(between);
            json.push_str(&quoted(&key));
            json.push(':');
            match item.as_string().filter(|text| SEEDS.contains(&&*key) && is_whole(text)) {
                Some(seed) => json.push_str(&seed),
                None => write(&item, &key, depth + 1, json)?,
            }
            between = ",";
        }
        json.push('}');
    } else if let Some(text) = value.as_string() {
        json.push_str(&quoted(&text));
    } else {
        json.push_str(match value.as_bool() {
            Some(true) => "true",
            Some(false) => "false",
            None => "null",
        });
    }
    Ok(())
}

fn quoted(text: &str) -> String {
    // Encoding a string as JSON cannot fail.
    serde_json::to_string(text).unwrap_or_default()
}

fn is_whole(text: &str) -> bool {
    text.parse::<u64>().is_ok_and(|number| number.to_string() == text)
}

/// Formats a JavaScript number for JSON. Fails if the number is not finite, or is so large that
/// JavaScript may have rounded it.
fn digits(number: f64) -> Result<String, &'static str> {
    #[expect(clippy::cast_precision_loss, reason = "exact")]
    let safe_max = SAFE_MAX as f64;
    if !number.is_finite() {
        Err("is not a finite number")
    } else if number.abs() > safe_max {
        Err("is above 2^53 - 1, where numbers lose digits: write it as a string or a BigInt")
    } else {
        // Turns -0 into 0.
        Ok((number + 0.0).to_string())
    }
}

/// Accepts a number, a `BigInt` or decimal digits. Rounds fractions down.
pub(crate) fn to_u64(value: &JsValue, usage: &str) -> Result<u64, JsValue> {
    let text = match value.as_f64() {
        Some(number) => digits(number.floor()).map_err(|why| format!("{number} {why}")),
        None if value.is_bigint() => Ok(to_json(value, usage)?),
        None => value.as_string().ok_or_else(String::new),
    };
    let number = text.and_then(|text| text.trim().parse().map_err(|_| String::new()));
    number.map_err(|why| {
        let why = if why.is_empty() { "it takes a whole number from 0" } else { &why };
        caller_error(&format!("raft.{usage}: {why}"))
    })
}

pub(crate) fn set(target: &JsValue, name: &str, value: &JsValue) {
    // Setting a property of a plain object cannot fail.
    let _ = Reflect::set(target, &name.into(), value);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_numbers_that_would_lose_digits_go_out_as_text() {
        let value = ([SAFE_MAX, SAFE_MAX + 1, u64::MAX], 1.5, -7, "9007199254740993");
        let json = r#"[[9007199254740991,"9007199254740992","18446744073709551615"],1.5,-7,"9007199254740993"]"#;
        assert_eq!(exact_json(&value).unwrap(), json);
    }
}
