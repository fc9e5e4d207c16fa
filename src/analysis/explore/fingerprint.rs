//! Fingerprints of states: 64-bit hashes, by which visited states are recognised.
//!
//! # Why 64 bits are enough
//!
//! If two different states have the same fingerprint, the second one and everything after it is
//! missed. This can hide a violation, but never invent one, because every counter-example is a path
//! that was really taken. Among `n` states, the probability that any two share a fingerprint is
//! below `n² / 2⁶⁵`: one in nine million for two million states, and one in 3,700 for a hundred
//! million, which is more than a small configuration should have. TLC uses 64 bits too. Wider
//! fingerprints would need twice the memory, which is what limits an exploration. [`odds`] computes
//! the probability for the final report.

use std::hash::{Hash, Hasher};

/// The fingerprint of a state. It is never 0, which marks an empty slot in tables.
pub fn fingerprint(state: &impl Hash) -> u64 {
    let mut hasher = Fingerprinter(0x51_7c_c1_b7_27_22_0a_95);
    state.hash(&mut hasher);
    hasher.finish().max(1)
}

/// Returns `n` such that at most one in `n` explorations of this many states has a hash collision.
pub fn odds(states: u64) -> u64 {
    let pairs = u128::from(states).pow(2).max(1);
    u64::try_from((1u128 << 65) / pairs).unwrap_or(u64::MAX)
}

/// The hasher of fingerprints.
///
/// Each word is combined with the previous hash by a bijection: exclusive or, multiplication with
/// an odd number, and a shift that mixes the high bits of the product into the low ones. So states
/// that differ in one word always have different fingerprints. The digest of a run is computed in
/// the same way without the shift, because it compares only a few runs instead of millions of
/// states.
struct Fingerprinter(u64);

impl Fingerprinter {
    #[inline]
    fn word(&mut self, word: u64) {
        let product = (self.0 ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.0 = product ^ (product >> 32);
    }
}

impl Hasher for Fingerprinter {
    #[inline]
    fn finish(&self) -> u64 {
        let z = self.0.wrapping_mul(0xd6e8_feb8_6659_fd93);
        z ^ (z >> 32)
    }

    kernel::write_as_words!(#[inline]);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn states_that_differ_in_one_word_differ() {
        let mut visited = std::collections::BTreeSet::new();
        for index in 0..8 {
            for value in 1..1_000u64 {
                let mut state = [0u64; 8];
                state[index] = value;
                assert!(visited.insert(fingerprint(&state)), "{value} at {index}");
            }
        }
    }

    #[test]
    fn the_odds_are_those_of_birthdays() {
        assert_eq!(odds(1), u64::MAX);
        assert_eq!(odds(1 << 20), 1 << 25);
        assert_eq!(odds(2_000_000), 9_223_372);
    }
}
