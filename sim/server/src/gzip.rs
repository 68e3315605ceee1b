//! Compresses files, because people forward the server's port over slow lines.

use std::collections::BTreeMap;
use std::io::Read as _;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use flate2::Compression;
use flate2::read::GzEncoder;
use hyper::header::{ACCEPT_ENCODING, HeaderMap};

/// A longer file gets the quickest level, so that a local browser hardly waits.
const LONG_BYTES: usize = 8 << 20;

pub(crate) fn is_accepted(headers: &HeaderMap) -> bool {
    let values = headers.get_all(ACCEPT_ENCODING).iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).any(|coding| {
        let (name, weight) = coding.split_once(';').unwrap_or((coding, "q=1"));
        let weight = weight.split_once('=').and_then(|(_, weight)| weight.trim().parse().ok());
        name.trim().eq_ignore_ascii_case("gzip") && weight > Some(0.0_f32)
    })
}

/// The compressed files by name.
#[derive(Clone, Default)]
pub(crate) struct Cache(Arc<Mutex<BTreeMap<String, Option<Bytes>>>>);

impl Cache {
    /// Returns `None` if compression does not make the file smaller.
    pub(crate) async fn compressed(&self, name: &str, content: Bytes) -> Option<Bytes> {
        if let Some(known) = self.0.lock().ok()?.get(name) {
            return known.clone();
        }
        let compressed = tokio::task::spawn_blocking(move || compress(&content)).await.ok()?;
        self.0.lock().ok()?.insert(name.into(), compressed.clone());
        compressed
    }
}

fn compress(content: &[u8]) -> Option<Bytes> {
    let level =
        if content.len() > LONG_BYTES { Compression::fast() } else { Compression::default() };
    let mut file = Vec::new();
    GzEncoder::new(content, level).read_to_end(&mut file).ok()?;
    (file.len() < content.len()).then(|| file.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_client_that_asks_gets_gzip() {
        let accepts = |value: &str| {
            is_accepted(&HeaderMap::from_iter([(ACCEPT_ENCODING, value.parse().unwrap())]))
        };
        assert!(["gzip", "br, GZIP, zstd", "gzip; q=0.5"].into_iter().all(accepts));
        assert!(!["", "identity", "br, gzip;q=0", "gzip;"].into_iter().any(accepts));
    }

    #[test]
    fn a_file_never_grows() {
        assert_eq!(compress(b"short"), None);
        assert!(compress(&[b'a'; 1_000]).unwrap().len() < 100);
    }
}
