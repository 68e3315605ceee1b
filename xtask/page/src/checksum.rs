//! SHA-256 checksums, in hexadecimal and in the form of the `integrity` attribute.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest as _, Sha256};

/// The SHA-256 checksum of some bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Checksum([u8; 32]);

impl Checksum {
    /// Calculates the checksum of `bytes`.
    pub(crate) fn new(bytes: &[u8]) -> Self {
        Self(Sha256::digest(bytes).into())
    }

    /// The checksum in hexadecimal, as `sha256sum` prints it.
    pub(crate) fn hex(self) -> String {
        self.0.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// The first 16 digits of [`hex`](Self::hex): enough to tell two versions of a file apart.
    pub(crate) fn short(self) -> String {
        self.hex()[..16].to_owned()
    }

    /// The checksum as the value of the `integrity` attribute of a script or a style sheet.
    pub(crate) fn integrity(self) -> String {
        format!("sha256-{}", STANDARD.encode(self.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checksum_is_written_as_sha256sum_and_as_browsers_write_it() {
        let empty = Checksum::new(b"");
        assert_eq!(empty.hex(), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
        assert_eq!(empty.short(), "e3b0c44298fc1c14");
        assert_eq!(empty.integrity(), "sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=");
    }
}
