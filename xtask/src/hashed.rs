//! Checksums, and content hashes for file names, like Trunk's, so that browsers may cache the files forever.

use sha2::{Digest, Sha256};

/// The hash for a file name, as 16 hexadecimal digits.
#[expect(clippy::disallowed_types, reason = "no run depends on a file name")]
pub fn hash(content: &[u8]) -> String {
    use std::hash::{DefaultHasher, Hash, Hasher};
    let mut hasher = DefaultHasher::new();
    content.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

/// A checksum as `sha256sum` prints it.
pub fn sha256(content: &[u8]) -> String {
    base16ct::lower::encode_string(&Sha256::digest(content))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_checksum_is_that_of_the_standard() {
        let expected = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        assert_eq!(super::sha256(b"abc"), expected);
    }
}
