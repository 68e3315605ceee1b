//! The checksum of snapshots, links and saved records.

/// The CRC-32 of zip and Ethernet, over bytes that may come in parts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Crc32(u32);

impl Crc32 {
    /// The checksum of these bytes.
    pub fn of(bytes: &[u8]) -> u32 {
        continued(0, bytes)
    }

    /// Adds the next part.
    pub fn update(&mut self, bytes: &[u8]) {
        self.0 = continued(self.0, bytes);
    }

    /// The checksum of all parts so far.
    pub fn value(self) -> u32 {
        self.0
    }
}

/// The checksum of the bytes that gave `checksum`, followed by `bytes`.
fn continued(checksum: u32, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(checksum);
    hasher.update(bytes);
    hasher.finalize()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn parts_give_the_checksum_of_the_whole(parts in any::<Vec<Vec<u8>>>()) {
            let mut checksum = Crc32::default();
            parts.iter().for_each(|part| checksum.update(part));
            let whole = parts.concat();
            prop_assert_eq!([checksum.value(), Crc32::of(&whole)], [crc32fast::hash(&whole); 2]);
        }
    }
}
