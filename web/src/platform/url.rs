//! The URL of the page.

use std::collections::BTreeMap;

use raft_sim::sorting;
use web_sys::window;

/// The URL without its query and its fragment.
pub(crate) fn page() -> String {
    let location = window().map(|window| window.location());
    let part = |part: fn(&web_sys::Location) -> Result<String, wasm_bindgen::JsValue>| {
        location.as_ref().and_then(|location| part(location).ok()).unwrap_or_default()
    };
    part(web_sys::Location::origin) + &part(web_sys::Location::pathname)
}

/// Returns the text after the `#`. None if it is empty.
pub(crate) fn fragment() -> Option<String> {
    let hash = window()?.location().hash().ok()?;
    let text = hash.trim_start_matches('#').to_owned();
    (!text.is_empty()).then_some(text)
}

/// Goes to this fragment as if the user had entered it, without a new entry in the history.
pub(crate) fn enter_fragment(fragment: &str) {
    if let Some(window) = window() {
        // A fragment of the page's own address is always allowed.
        let _ = window.location().replace(&format!("#{fragment}"));
    }
}

/// Encodes names and values for a fragment: `tab=events&selected=peer%203`.
pub(crate) fn encode_pairs(pairs: &BTreeMap<String, String>) -> String {
    let pairs = pairs.iter().map(|(name, text)| format!("{name}={}", escaped(text)));
    pairs.collect::<Vec<_>>().join("&")
}

/// Decodes the text of [`encode_pairs`]. None if the fragment is a link to a run, valid or not.
pub(crate) fn decode_pairs(fragment: &str) -> Option<BTreeMap<String, String>> {
    if !fragment.starts_with(|c: char| c.is_ascii_lowercase()) || !fragment.contains('=') {
        return None;
    }
    let pairs = fragment.split('&').filter_map(|pair| pair.split_once('='));
    Some(sorting::inserted(pairs.map(|(name, text)| (name.to_owned(), unescaped(text)))))
}

fn escaped(text: &str) -> String {
    let letter = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' | b'.' => char::from(byte).into(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(letter).collect()
}

/// Decodes percent escapes, and leaves invalid escapes unchanged. The browser's
/// `decodeURIComponent` would throw, and the whole setting would be lost.
pub(crate) fn unescaped(text: &str) -> String {
    let mut bytes = Vec::new();
    let mut rest = text.as_bytes();
    while let Some((&first, after)) = rest.split_first() {
        let digits = after.get(..2).filter(|_| first == b'%');
        let digits = digits.and_then(|digits| std::str::from_utf8(digits).ok());
        let code = digits.and_then(|digits| u8::from_str_radix(digits, 16).ok());
        bytes.push(code.unwrap_or(first));
        rest = if code.is_some() { &after[2..] } else { after };
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_survives_a_fragment() {
        let pairs = BTreeMap::from([("selected".into(), "key 50% of a&b=ü#?/".into())]);
        let fragment = encode_pairs(&pairs);
        assert!(fragment.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#'));
        assert_eq!(decode_pairs(&fragment), Some(pairs));
    }

    #[test]
    fn links_are_not_read_as_pairs() {
        for link in ["1abc", "1abc=", "", "#", "nonsense", "<script>=1"] {
            assert_eq!(decode_pairs(link), None, "{link}");
        }
    }

    #[test]
    fn damaged_escapes_stay_as_they_are() {
        let view = decode_pairs("tab=%&selected=%zz%41%&x").unwrap();
        assert_eq!((view["tab"].as_str(), view["selected"].as_str()), ("%", "%zzA%"));
    }
}
