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
#[cfg(not(target_arch = "wasm32"))]
fn continued(checksum: u32, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(checksum);
    hasher.update(bytes);
    hasher.finalize()
}

#[cfg(target_arch = "wasm32")]
use continued_with_one_table as continued;

/// Slower than `crc32fast`, whose tables would add 16 KiB to the download of the page.
#[cfg(any(target_arch = "wasm32", test))]
fn continued_with_one_table(checksum: u32, bytes: &[u8]) -> u32 {
    static CRC: crc::Crc<u32> = crc::Crc::<u32>::new(&crc::CRC_32_ISO_HDLC);
    // To get the internal state of the CRC back, invert the checksum and reverse its bits.
    let mut digest = CRC.digest_with_initial((!checksum).reverse_bits());
    digest.update(bytes);
    digest.finalize()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        /// The page and the terminal read each other's checksums, so the results must match.
        #[test]
        fn parts_give_the_checksum_of_the_whole(parts in any::<Vec<Vec<u8>>>()) {
            let mut checksum = Crc32::default();
            parts.iter().for_each(|part| checksum.update(part));
            let whole = parts.concat();
            let in_wasm = parts.iter().fold(0, |sum, part| continued_with_one_table(sum, part));
            let found = [checksum.value(), Crc32::of(&whole), in_wasm];
            prop_assert_eq!(found, [crc32fast::hash(&whole); 3]);
        }
    }
}
