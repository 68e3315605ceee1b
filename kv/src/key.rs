//! The keys of records.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;

use bytes::Bytes;

/// The longest key that is stored inline. This covers all internal keys, and user keys of up to 15
/// bytes in the default column family.
pub(crate) const SHORT: usize = 23;
/// The number of bits of [`Key::small_hash`].
pub(crate) const SMALL_HASH_BITS: u32 = 10;

/// A key of an engine, in byte order. Short keys are stored inline and compared word by word,
/// because most of the work of a map is comparing keys.
#[derive(Clone)]
pub struct Key(Repr);

#[derive(Clone)]
enum Repr {
    /// The bytes of the key, padded with zeros, and then its length in the last byte. If two keys
    /// differ only in trailing zeros, the length byte sorts the longer one last.
    Short([u8; SHORT + 1]),
    /// A key with more than [`SHORT`] bytes.
    Long(Bytes),
}

impl Key {
    /// Creates a key from these parts.
    #[inline]
    pub(crate) fn of(parts: &[&[u8]]) -> Self {
        let len: usize = parts.iter().map(|part| part.len()).sum();
        let Some(len) = u8::try_from(len).ok().filter(|&len| usize::from(len) <= SHORT) else {
            return Self(Repr::Long(parts.concat().into()));
        };
        let mut bytes = [0; SHORT];
        let mut rest = &mut bytes[..];
        for part in parts {
            let (here, behind) = rest.split_at_mut(part.len());
            here.copy_from_slice(part);
            rest = behind;
        }
        Self::padded(bytes, len)
    }

    /// Creates a key of the first `len` bytes. The other bytes must be zero.
    #[inline]
    pub(crate) fn padded(bytes: [u8; SHORT], len: u8) -> Self {
        let mut short = [len; SHORT + 1];
        short[..SHORT].copy_from_slice(&bytes);
        Self(Repr::Short(short))
    }

    /// Creates a key if it can be stored inline.
    #[inline]
    pub(crate) fn short(key: &[u8]) -> Option<Self> {
        (key.len() <= SHORT).then(|| Self::of(&[key]))
    }

    /// A hash for a small table. Of a long key, only the last 24 bytes are hashed.
    #[inline]
    pub(crate) fn small_hash(&self) -> usize {
        let last = match &self.0 {
            Repr::Short(bytes) => bytes,
            Repr::Long(bytes) => bytes.last_chunk().unwrap_or(&[0; SHORT + 1]),
        };
        let mix = |hash: u64, word: &[u8; 8]| {
            (hash.rotate_left(29) ^ u64::from_le_bytes(*word)).wrapping_mul(0x9E37_79B9_7F4A_7C15)
        };
        let hash = last.as_chunks().0.iter().fold(0, mix);
        usize::try_from(hash >> (u64::BITS - SMALL_HASH_BITS)).unwrap_or_default()
    }

    /// The bytes of the key. A long key shares its memory.
    pub fn to_bytes(&self) -> Bytes {
        match &self.0 {
            Repr::Short(_) => Bytes::copy_from_slice(self),
            Repr::Long(bytes) => bytes.clone(),
        }
    }
}

impl Deref for Key {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match &self.0 {
            Repr::Short(bytes) => &bytes[..usize::from(bytes[SHORT])],
            Repr::Long(bytes) => bytes,
        }
    }
}

impl Ord for Key {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let (Repr::Short(own), Repr::Short(others)) = (&self.0, &other.0) else {
            return self[..].cmp(&other[..]);
        };
        for (own, others) in own.as_chunks().0.iter().zip(others.as_chunks().0) {
            if own != others {
                return u64::from_be_bytes(*own).cmp(&u64::from_be_bytes(*others));
            }
        }
        Ordering::Equal
    }
}

impl PartialOrd for Key {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Key {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (Repr::Short(own), Repr::Short(others)) => own == others,
            _ => self[..] == other[..],
        }
    }
}

impl Eq for Key {}

impl Hash for Key {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self[..].hash(state);
    }
}

impl Borrow<[u8]> for Key {
    fn borrow(&self) -> &[u8] {
        self
    }
}

impl AsRef<[u8]> for Key {
    fn as_ref(&self) -> &[u8] {
        self
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.escape_ascii())
    }
}

impl<T: AsRef<[u8]> + ?Sized> From<&T> for Key {
    fn from(key: &T) -> Self {
        Self::of(&[key.as_ref()])
    }
}

impl<const N: usize> From<[u8; N]> for Key {
    fn from(key: [u8; N]) -> Self {
        Self::of(&[&key])
    }
}

impl From<Bytes> for Key {
    fn from(key: Bytes) -> Self {
        Self::short(&key).unwrap_or(Self(Repr::Long(key)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    #[cfg(target_pointer_width = "64")]
    fn a_key_takes_no_more_room_than_shared_bytes() {
        assert_eq!(size_of::<Key>(), size_of::<Bytes>());
    }

    /// Keys with common prefixes, zeros at the end, and lengths around the limit for short keys.
    fn keys() -> impl Strategy<Value = Vec<u8>> {
        let byte = prop_oneof![Just(0), Just(0), Just(1), Just(0x80), Just(0xff), any::<u8>()];
        prop_oneof![
            prop::collection::vec(byte.clone(), 0..5),
            prop::collection::vec(byte, 20..27),
            prop::collection::vec(Just(0), 0..27),
        ]
    }

    proptest! {
        #[test]
        fn keys_are_ordered_like_their_bytes(a in keys(), b in keys()) {
            let (left, right) = (Key::from(&a[..]), Key::from(&b[..]));
            prop_assert_eq!(left.cmp(&right), a.cmp(&b));
            prop_assert_eq!(left == right, a == b);
        }

        #[test]
        fn a_key_gives_back_its_bytes(key in keys(), at in 0..27_usize) {
            let (start, end) = key.split_at(at.min(key.len()));
            prop_assert_eq!(&Key::of(&[start, end])[..], &key[..]);
            prop_assert_eq!(&Key::from(Bytes::from(key.clone())).to_bytes()[..], &key[..]);
        }
    }
}
