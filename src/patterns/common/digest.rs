//! Checksums and fingerprints that are the same on every machine.

use std::hash::{Hash, Hasher};

use kernel::digest::Digest;

/// The digest of one value.
pub fn digest_of(value: impl Hash) -> u64 {
    let mut digest = Digest::EMPTY;
    value.hash(&mut digest);
    digest.finish()
}
