//! The text of a file that a library has decoded: `encoding_rs` natively, and the browser in the page.
//!
//! Both read UTF-8, and UTF-16 with a byte-order mark, as Windows `PowerShell` writes it. Both put
//! U+FFFD in the place of invalid bytes. A log survives that, but a key or a value must not change
//! silently, so each reader chooses between [`DecodedText::lossy`] and [`DecodedText::exact`].

use thiserror::Error;

/// So many characters at the start of a file show whether it is text.
const START_CHARS: usize = 32;

/// How files of gzip, zstd, bzip2, xz, zip, 7z and lz4 begin once they are decoded. Taken for a log,
/// such a file would have no events, and the other logs of its run could pass.
const COMPRESSED: [&str; 7] = [
    "\x1f\u{fffd}",
    "(\u{fffd}/\u{fffd}",
    "BZh",
    "\u{fffd}7zXZ",
    "PK\x03\x04",
    "7z\u{fffd}",
    "\x04\"M\x18",
];

/// The reason why a file is not text.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum TextError {
    /// The file has another encoding, or is damaged.
    #[error("line {line} is not valid UTF-8 or UTF-16; save the file as UTF-8")]
    Invalid {
        /// Counted from 1.
        line: usize,
    },
    /// The file does not begin like text.
    #[error(
        "the file is binary, compressed, UTF-32, or UTF-16 without a byte-order mark; \
         decompress it, or save it as UTF-8"
    )]
    Binary,
}

/// The text of a file, with a line feed for each line end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecodedText {
    pub(crate) text: String,
    /// True if the decoder has replaced invalid bytes.
    pub(crate) has_errors: bool,
}

impl DecodedText {
    /// Takes the output of a decoder.
    ///
    /// # Errors
    /// The file does not even begin like text.
    pub fn new(mut text: String, has_errors: bool) -> Result<Self, TextError> {
        // A log that was truncated under its writer begins with zeros.
        let start = text.trim_start_matches('\0').chars().take(START_CHARS);
        let count = |wanted| start.clone().filter(|it| *it == wanted).count();
        let (chars, zeros) = (start.clone().count(), count('\0'));
        let is_invalid = has_errors && count(char::REPLACEMENT_CHARACTER) > 0;
        // A log may print a zero byte. In UTF-16, a text of ASCII is valid UTF-8 and half zeros.
        let has_other_encoding = zeros > 0 && (is_invalid || 4 * zeros > chars);
        if has_other_encoding || COMPRESSED.iter().any(|it| text.starts_with(it)) {
            return Err(TextError::Binary);
        }
        if text.contains('\r') {
            text = text.replace("\r\n", "\n").replace('\r', "\n");
        }
        Ok(Self { text, has_errors })
    }

    /// Decodes a file. The page leaves that to the browser, because the library would add 96 KB.
    ///
    /// # Errors
    /// See [`new`](Self::new).
    #[cfg(not(target_arch = "wasm32"))]
    pub fn decode(bytes: &[u8]) -> Result<Self, TextError> {
        let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
        Self::new(text.into_owned(), has_errors)
    }

    /// The text, with U+FFFD for each invalid character.
    pub fn lossy(self) -> String {
        self.text
    }

    /// The text that the file's author wrote.
    ///
    /// # Errors
    /// A character is invalid.
    pub fn exact(self) -> Result<String, TextError> {
        match self.text.split_once(char::REPLACEMENT_CHARACTER).filter(|_| self.has_errors) {
            Some((valid, _)) => Err(TextError::Invalid { line: 1 + valid.matches('\n').count() }),
            None => Ok(self.text),
        }
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use super::*;

    const TEXT: &str = "{\"k\":\"Zürich 北京 🚲 \u{fffd}\"}\n\n";

    fn exact(bytes: &[u8]) -> Result<String, TextError> {
        DecodedText::decode(bytes)?.exact()
    }

    fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn the_same_text_is_read_however_it_was_saved() {
        let marked = format!("\u{feff}{TEXT}");
        for bytes in [
            TEXT.into(),
            marked.clone().into(),
            TEXT.replace('\n', "\r\n").into(),
            TEXT.replace('\n', "\r").into(),
            utf16(&marked, u16::to_be_bytes),
            utf16(&marked.replace('\n', "\r\n"), u16::to_le_bytes),
        ] {
            assert_eq!(exact(&bytes).as_deref(), Ok(TEXT), "{bytes:?}");
        }
    }

    #[test]
    fn another_encoding_is_refused_and_never_garbled() {
        assert_eq!(exact(b"a\r\nb\rZ\xfcrich\n"), Err(TextError::Invalid { line: 3 }));
        let mark = utf16("\u{feff}", u16::to_le_bytes);
        for damaged in [&b"{"[..], b"\x00\xd8a\x00"] {
            assert_eq!(exact(&[&mark, damaged].concat()), Err(TextError::Invalid { line: 1 }));
        }
        let unmarked = [u16::to_le_bytes, u16::to_be_bytes].map(|order| utf16(TEXT, order));
        let utf32 = [u32::to_le_bytes, u32::to_be_bytes]
            .map(|order| ['\u{feff}', '{'].map(|it| order(it.into())).concat());
        for bytes in unmarked.into_iter().chain(utf32).chain([b"\x1f\x8b\x08\0".into()]) {
            assert_eq!(DecodedText::decode(&bytes), Err(TextError::Binary), "{bytes:?}");
        }
    }

    #[test]
    fn a_compressed_file_is_refused_even_without_a_zero_in_its_header() {
        let headers: [&[u8]; 7] = [
            b"\x1f\x8b\x08\x08\x11\x22\x33\x44\x02\x03server-1-TestInitialElection.log",
            b"\x28\xb5\x2f\xfd\x04\x58",
            b"BZh91AY&SY",
            b"\xfd7zXZ",
            b"PK\x03\x04",
            b"7z\xbc\xaf\x27\x1c",
            b"\x04\x22\x4d\x18",
        ];
        for header in headers {
            let file = [header, b"\xc3\x28\x91"].concat();
            assert_eq!(DecodedText::decode(&file), Err(TextError::Binary), "{header:?}");
        }
    }

    #[test]
    fn a_log_may_print_zero_bytes() {
        let log = "10:00:00.050000 put key=\0\0\0\x01\n";
        assert_eq!(exact(log.as_bytes()).as_deref(), Ok(log));
        let with_invalid_byte = [log.as_bytes(), b"10:00:00.060000 get key=\xff\n"].concat();
        assert!(DecodedText::decode(&with_invalid_byte).unwrap().lossy().starts_with(log));
    }

    #[test]
    fn a_log_keeps_its_other_lines() {
        let log = DecodedText::decode(b"\0\0one\n\xfc\nthree").unwrap().lossy();
        assert_eq!(log, "\0\0one\n\u{fffd}\nthree");
    }
}
