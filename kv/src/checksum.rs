//! The checksum of snapshots, links and saved records.

use crc::{CRC_32_ISO_HDLC, Crc, Table};

/// The number of lookup tables. More tables are faster, but each adds 1 KiB to the program and does
/// not compress. So the wasm build has only one.
const TABLES: usize = if cfg!(target_arch = "wasm32") { 1 } else { 16 };

static CRC: Crc<u32, Table<TABLES>> = Crc::<u32, Table<TABLES>>::new(&CRC_32_ISO_HDLC);

/// The CRC-32 of zip and Ethernet, over bytes that may come in parts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Crc32(u32);

impl Crc32 {
    /// The checksum of these bytes.
    pub fn of(bytes: &[u8]) -> u32 {
        CRC.checksum(bytes)
    }

    /// Adds the next part.
    pub fn update(&mut self, bytes: &[u8]) {
        // Continue from the last checksum. To get the internal state of the CRC back, invert the
        // checksum and reverse its bits.
        let mut digest = CRC.digest_with_initial((!self.0).reverse_bits());
        digest.update(bytes);
        self.0 = digest.finalize();
    }

    /// The checksum of all parts so far.
    pub fn value(self) -> u32 {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        /// Older versions computed their saved checksums with `crc32fast`, so the results must
        /// match.
        #[test]
        fn parts_give_the_checksum_of_the_whole(parts in any::<Vec<Vec<u8>>>()) {
            let mut checksum = Crc32::default();
            parts.iter().for_each(|part| checksum.update(part));
            let whole = parts.concat();
            prop_assert_eq!([checksum.value(), Crc32::of(&whole)], [crc32fast::hash(&whole); 2]);
        }
    }
}
