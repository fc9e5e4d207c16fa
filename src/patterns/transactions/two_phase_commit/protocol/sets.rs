//! Sets of rows and sets of participants, as bit sets.
//!
//! Rows are named by letters, and dealt to the participants in turn. A row's *slot* is its position at its participant.
//! With three participants:
//!
//! ```text
//!           p0  p1  p2
//! slot 0    a   b   c
//! slot 1    d   e   f
//! ```

use std::fmt;

use crate::two_phase_commit::TwoPhaseCommit;
use common::row_locks;
use kernel::history::Key;
use pattern::view::join;

/// The largest number of participants.
pub const MAX_PARTICIPANTS: u64 = 8;
/// The largest number of rows of a participant, such that the alphabet has a letter for every row.
pub const MAX_ROWS: u64 = 3;

/// A set of rows. Bit 0 is row `a`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rows(u32);

impl Rows {
    /// The row at this position in the alphabet.
    pub(crate) fn nth(position: u16) -> Rows {
        Rows(1 << position)
    }

    /// The row in a slot of the participant with this index.
    pub fn one(params: &TwoPhaseCommit, index: u8, slot: u16) -> Rows {
        Rows::nth(slot * params.participants + u16::from(index))
    }

    /// Those of the rows that the participant with this index stores.
    pub fn at(self, params: &TwoPhaseCommit, index: u8) -> Rows {
        let stored = (0..params.rows).map(|slot| Rows::one(params, index, slot));
        Rows(self.0 & stored.fold(Rows::default(), Rows::with).0)
    }

    /// The participants that store any of the rows.
    pub fn members(self, params: &TwoPhaseCommit) -> Members {
        (0..params.participants as u8)
            .filter(|index| self.at(params, *index).count() > 0)
            .fold(Members::default(), Members::with)
    }

    /// The union of both sets.
    pub fn with(self, others: Rows) -> Rows {
        Rows(self.0 | others.0)
    }

    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// The letters of the rows, in order.
    pub fn keys(self) -> impl Iterator<Item = Key> {
        (b'a'..=b'z').filter(move |letter| self.0 & (1 << (letter - b'a')) != 0).map(Key)
    }
}

impl row_locks::Rows for Rows {
    fn meets(self, others: Rows) -> bool {
        self.0 & others.0 != 0
    }
}

/// Writes `a b c`.
impl fmt::Display for Rows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&join(self.keys(), " "))
    }
}

/// A set of participants, by their indexes. Bit 0 is p0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Members(u8);

impl Members {
    /// The set of one participant.
    pub fn of(index: u8) -> Members {
        Members(1 << index)
    }

    pub fn with(self, index: u8) -> Members {
        Members(self.0 | (1 << index))
    }

    pub(crate) fn insert(&mut self, index: u8) {
        *self = self.with(index);
    }

    pub fn without(self, others: Members) -> Members {
        Members(self.0 & !others.0)
    }

    pub fn has(self, index: u8) -> bool {
        self.0 & (1 << index) != 0
    }

    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The indexes, in order.
    pub fn iter(self) -> impl Iterator<Item = u8> {
        (0..MAX_PARTICIPANTS as u8).filter(move |index| self.has(*index))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_lettered_across_the_participants() {
        let params = TwoPhaseCommit::default();
        let rows = Rows::parse("a c d", &params).expect("there are such rows");
        assert_eq!(rows.to_string(), "a c d");
        assert_eq!(rows.members(&params).iter().collect::<Vec<_>>(), [0, 2]);
        assert_eq!(rows.at(&params, 0).to_string(), "a d");
        assert_eq!(Rows::one(&params, 1, 1).to_string(), "e");
    }

    #[test]
    fn unknown_rows_are_refused() {
        let params = TwoPhaseCommit::default();
        for text in ["", "g", "A", "a  b", "ab", "a b ", "é"] {
            assert!(Rows::parse(text, &params).is_err(), "{text}");
        }
    }
}
