//! The numbers of distributed transactions.

use std::fmt;

/// The number of a transaction. Coordinators count in steps of how many there are, so that no two give
/// the same number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tid(pub u32);

impl Tid {
    /// A transaction of one of several coordinators; `serial` counts its transactions from 0.
    pub fn of(coordinator: u16, coordinators: u16, serial: u32) -> Tid {
        Tid(serial * u32::from(coordinators) + u32::from(coordinator) + 1)
    }

    /// The index of the coordinator that began the transaction.
    pub fn coordinator(self, coordinators: u16) -> u16 {
        (self.0.saturating_sub(1) % u32::from(coordinators)) as u16
    }
}

impl fmt::Display for Tid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "T{}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_coordinators_give_the_same_number() {
        let all = |serial| (0..3).map(move |it| (Tid::of(it, 3, serial), it));
        let mut seen: Vec<_> = (0..4).flat_map(all).collect();
        assert!(seen.iter().all(|(tid, it)| tid.coordinator(3) == *it));
        seen.dedup_by_key(|(tid, _)| *tid);
        assert_eq!((seen.len(), seen[0].0.to_string()), (12, "T1".into()));
    }
}
