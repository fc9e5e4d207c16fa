//! Content hashes for file names, like Trunk's, so that browsers may cache the files forever.

/// The hash for such a name, as 16 hexadecimal digits.
#[expect(clippy::disallowed_types, reason = "no run depends on a file name")]
pub fn hash(content: &[u8]) -> String {
    use std::hash::{DefaultHasher, Hash, Hasher};
    let mut hasher = DefaultHasher::new();
    content.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}
