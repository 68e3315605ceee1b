//! A fast hash for the checkers. Its values never leave the process, so they need not be stable.

/// Hashes eight bytes at a time with one multiplication. Hashes that are saved to files use a
/// [`Digest`](crate::digest::Digest) instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hash(u64);

impl Default for Hash {
    fn default() -> Self {
        Self::new()
    }
}

impl Hash {
    pub const fn new() -> Self {
        Self(0x9E37_79B9_7F4A_7C15)
    }

    pub const fn number(self, number: u64) -> Self {
        let mixed = (self.0 ^ number).wrapping_mul(0xFF51_AFD7_ED55_8CCD);
        Self(mixed ^ (mixed >> 32))
    }

    /// Hashes bytes with their length, so that `ab, c` and `a, bc` differ.
    #[inline]
    pub fn bytes(self, bytes: &[u8]) -> Self {
        let (words, _) = bytes.as_chunks::<8>();
        let mut hash = self.number(bytes.len() as u64);
        for word in words {
            hash = hash.number(u64::from_le_bytes(*word));
        }
        hash.number(last_word(bytes))
    }

    pub const fn value(self) -> u64 {
        self.0
    }
}

/// Returns the bytes after the last whole word, as a little-endian number. This is faster than
/// copying them into an array of zeros.
#[inline]
pub(crate) fn last_word(bytes: &[u8]) -> u64 {
    match (bytes.last_chunk(), bytes.len() % 8) {
        (_, 0) => 0,
        (Some(last), rest) => u64::from_le_bytes(*last) >> (8 * (8 - rest)),
        (None, _) => bytes.iter().rev().fold(0, |word, &byte| word << 8 | u64::from(byte)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_is_the_rest_padded_with_zeros() {
        let bytes: Vec<u8> = (200..225).collect();
        for length in 0..=bytes.len() {
            let (rest, mut padded) = (&bytes[length - length % 8..length], [0; 8]);
            padded[..rest.len()].copy_from_slice(rest);
            assert_eq!(last_word(&bytes[..length]), u64::from_le_bytes(padded), "{length}");
        }
    }

    #[test]
    fn lengths_orders_and_boundaries_count() {
        let of =
            |parts: &[&[u8]]| parts.iter().fold(Hash::new(), |hash, part| hash.bytes(part)).value();
        let long = [7; 20];
        let samples: [&[&[u8]]; 8] = [
            &[],
            &[b""],
            &[b"\0"],
            &[b"ab", b"c"],
            &[b"a", b"bc"],
            &[b"bc", b"a"],
            &[&long],
            &[&long[1..]],
        ];
        let mut values: Vec<_> = samples.iter().map(|parts| of(parts)).collect();
        values.sort_unstable();
        values.dedup();
        assert_eq!(values.len(), samples.len());
    }
}
