//! The set of visited states, by their fingerprints.

/// A set of fingerprints. It uses open addressing in a single vector, because this set is all that
/// remains of a level, and another word for each state would double its size.
pub struct VisitedStates {
    /// The slots, whose number is a power of two; 0 marks an empty one.
    slots: Vec<u64>,
    count: usize,
}

impl VisitedStates {
    /// An empty set.
    pub fn empty() -> VisitedStates {
        VisitedStates { slots: vec![0; 1 << 12], count: 0 }
    }

    /// Whether a fingerprint is in the set.
    pub fn contains(&self, fingerprint: u64) -> bool {
        self.slots[self.slot(fingerprint)] == fingerprint
    }

    /// Adds a fingerprint, which must not be 0; false if it was in the set.
    pub fn insert(&mut self, fingerprint: u64) -> bool {
        let slot = self.slot(fingerprint);
        if self.slots[slot] == fingerprint {
            return false;
        }
        self.slots[slot] = fingerprint;
        self.count += 1;
        // If more than five eighths are full, searching an empty slot takes too long.
        if self.count * 8 > self.slots.len() * 5 {
            self.grow();
        }
        true
    }

    /// The memory in bytes.
    pub fn bytes(&self) -> u64 {
        (self.slots.len() * size_of::<u64>()) as u64
    }

    /// The index of a fingerprint, or of the slot for it.
    fn slot(&self, fingerprint: u64) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = fingerprint as usize & mask;
        while self.slots[slot] != 0 && self.slots[slot] != fingerprint {
            slot = (slot + 1) & mask;
        }
        slot
    }

    fn grow(&mut self) {
        let twice = vec![0; self.slots.len() * 2];
        for fingerprint in std::mem::replace(&mut self.slots, twice) {
            if fingerprint != 0 {
                let slot = self.slot(fingerprint);
                self.slots[slot] = fingerprint;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn visited_states_stay_visited_while_the_set_grows() {
        let mut visited = VisitedStates::empty();
        let fingerprint = |n: u64| n.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        for n in 1..=100_000 {
            assert!(!visited.contains(fingerprint(n)));
            assert!(visited.insert(fingerprint(n)));
            assert!(!visited.insert(fingerprint(n)));
        }
        assert!((1..=100_000).all(|n| visited.contains(fingerprint(n))));
        assert!(!visited.contains(fingerprint(100_001)));
    }

    #[test]
    fn fingerprints_with_the_same_low_bits_find_their_places() {
        let mut visited = VisitedStates::empty();
        assert!((1..1_000).all(|n: u64| visited.insert(n << 40)));
        assert!((1..1_000).all(|n: u64| visited.contains(n << 40)));
    }
}
