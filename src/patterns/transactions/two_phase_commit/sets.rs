//! Sets of rows and sets of participants, as bits. The letters of rows go round the participants:
//! with three of them, `a`, `b` and `c` are the first rows of p0, p1 and p2, and `d` is the second
//! row of p0.

use std::fmt;

use super::TwoPhaseCommit;
use common::row_locks;
use kernel::history::Key;
use pattern::view::join;

/// The largest number of participants.
pub const MAX_PARTICIPANTS: u64 = 8;
/// The largest number of rows of a participant; there are letters for all of them.
pub const MAX_ROWS: u64 = 3;

/// A set of rows, by their letters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rows(u32);

impl Rows {
    /// The row with this slot at a participant.
    pub fn one(p: &TwoPhaseCommit, index: u8, slot: u16) -> Rows {
        Rows(1 << (u32::from(index) + u32::from(slot) * u32::from(p.participants)))
    }

    /// Reads `a b c`; the error lists the existing rows.
    pub fn parse(text: &str, p: &TwoPhaseCommit) -> Result<Rows, String> {
        let count = p.participants * p.rows;
        let mut rows = Rows::default();
        for word in text.split(' ') {
            let index = match word.as_bytes() {
                [letter] => u32::from(letter.wrapping_sub(b'a')),
                _ => u32::MAX,
            };
            if index >= u32::from(count) {
                let last = Rows(1 << (count - 1));
                return Err(format!("“{word}” is not a row: there are a to {last}"));
            }
            rows.0 |= 1 << index;
        }
        Ok(rows)
    }

    /// The rows of a participant.
    pub fn at(self, p: &TwoPhaseCommit, index: u8) -> Rows {
        let own = (0..p.rows).fold(0, |bits, slot| bits | Rows::one(p, index, slot).0);
        Rows(self.0 & own)
    }

    /// The participants that have some of the rows.
    pub fn members(self, p: &TwoPhaseCommit) -> Members {
        let indexes = 0..p.participants as u8;
        Members(indexes.filter(|index| self.at(p, *index).0 != 0).fold(0, |m, it| m | 1 << it))
    }

    /// The union of both sets.
    pub fn with(self, others: Rows) -> Rows {
        Rows(self.0 | others.0)
    }

    /// The number of rows.
    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// Their letters, in order.
    pub fn keys(self) -> impl Iterator<Item = Key> {
        (0..26u8).filter(move |index| self.0 >> index & 1 == 1).map(|index| Key(b'a' + index))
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

/// A set of participants, by their places.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Members(u8);

impl Members {
    /// The set of one participant.
    pub fn of(index: u8) -> Members {
        Members(1 << index)
    }

    /// The set with one more participant.
    pub fn with(self, index: u8) -> Members {
        Members(self.0 | 1 << index)
    }

    /// The set without these participants.
    pub fn without(self, others: Members) -> Members {
        Members(self.0 & !others.0)
    }

    /// Whether a participant is in the set.
    pub fn has(self, index: u8) -> bool {
        self.0 >> index & 1 == 1
    }

    /// The number of participants.
    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    /// Whether the set has no participants.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Their places, in order.
    pub fn iter(self) -> impl Iterator<Item = u8> {
        (0..8).filter(move |index| self.has(*index))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_lettered_across_the_participants() {
        let p = TwoPhaseCommit::default();
        let rows = Rows::parse("a c d", &p).expect("there are such rows");
        assert_eq!(rows.to_string(), "a c d");
        assert_eq!(rows.members(&p).iter().collect::<Vec<_>>(), [0, 2]);
        assert_eq!(rows.at(&p, 0).to_string(), "a d");
        assert_eq!(Rows::one(&p, 1, 1).to_string(), "e");
    }

    #[test]
    fn unknown_rows_are_refused() {
        let p = TwoPhaseCommit::default();
        for text in ["", "g", "A", "a  b", "ab", "a b ", "é"] {
            assert!(Rows::parse(text, &p).is_err(), "{text}");
        }
    }
}
