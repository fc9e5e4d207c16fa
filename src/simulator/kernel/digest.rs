//! Digests: 64-bit hashes of everything that has happened in a run.

use std::hash::Hasher;

/// A portable hasher. All integers are hashed with the same widths, so derived `Hash`
/// implementations give the same digest natively and in WebAssembly, where `usize` has 32 bits.
///
/// Each word takes one rotation, exclusive or, and multiplication, as in Firefox's hasher, because
/// this happens for every record. `finish` distributes the result over all bits. The hash detects
/// accidental differences, but is no protection against attackers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest(u64);

const FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;

impl Digest {
    /// The digest of an empty run.
    pub const EMPTY: Digest = Digest(0xfa01_71fe);

    /// Adds one word.
    #[inline]
    pub fn word(&mut self, word: u64) {
        self.0 = (self.0.rotate_left(23) ^ word).wrapping_mul(FACTOR);
    }
}

/// The `write` methods of a [`Hasher`] that has a method `word`, each with the given attribute. Integers are widened
/// to 64 bits, so that the hash does not depend on the platform.
#[macro_export]
macro_rules! write_as_words {
    ($(#[$attribute:meta])?) => {
        $(#[$attribute])?
        fn write(&mut self, bytes: &[u8]) {
            for chunk in bytes.chunks(8) {
                let mut word = [0; 8];
                word[..chunk.len()].copy_from_slice(chunk);
                self.word(u64::from_le_bytes(word));
            }
        }

        $(#[$attribute])?
        fn write_u8(&mut self, n: u8) {
            self.word(u64::from(n));
        }

        $(#[$attribute])?
        fn write_u16(&mut self, n: u16) {
            self.word(u64::from(n));
        }

        $(#[$attribute])?
        fn write_u32(&mut self, n: u32) {
            self.word(u64::from(n));
        }

        $(#[$attribute])?
        fn write_u64(&mut self, n: u64) {
            self.word(n);
        }

        $(#[$attribute])?
        fn write_usize(&mut self, n: usize) {
            self.word(n as u64);
        }

        $(#[$attribute])?
        fn write_isize(&mut self, n: isize) {
            self.word(n as i64 as u64);
        }
    };
}

impl Hasher for Digest {
    fn finish(&self) -> u64 {
        let z = (self.0 ^ (self.0 >> 32)).wrapping_mul(0xd6e8_feb8_6659_fd93);
        z ^ (z >> 32)
    }

    write_as_words!();
}

#[cfg(test)]
mod tests {
    use std::hash::Hash;

    use super::*;

    fn of(value: impl Hash) -> u64 {
        let mut digest = Digest::EMPTY;
        value.hash(&mut digest);
        digest.finish()
    }

    #[test]
    fn neighbours_differ_and_equals_agree() {
        assert_eq!(of((1u32, Some(2u8))), of((1u32, Some(2u8))));
        assert_ne!(of((1u32, Some(2u8))), of((2u32, Some(1u8))));
        assert_ne!(of(vec![1u32]), of(vec![1u32, 0]));
        assert_ne!(of("ab"), of("ba"));
    }

    #[test]
    fn widths_do_not_show() {
        let (mut wide, mut narrow) = (Digest::EMPTY, Digest::EMPTY);
        wide.write_usize(7);
        narrow.write_u64(7);
        assert_eq!(wide, narrow);
    }
}
