//! A list that grows in blocks, which its copies share.
//!
//! Records, logs and other lists that grow with a run are kept in it. A vector would be copied
//! whenever its memory is used up, and with each checkpoint of the run.
//!
//! A list can discard its beginning except for chosen values. All values keep their indexes.

use std::ops::{Index, Range};
use std::sync::Arc;

/// A list of values that are not changed once they are added.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Blocks<T> {
    /// Each of [`BLOCK`] values.
    full: Vec<Arc<[T]>>,
    /// The values after them: fewer than a block.
    last: Vec<T>,
    /// The index of the first value in the blocks.
    start: usize,
    /// The values that were chosen when their blocks were discarded, in the order of their indexes.
    retained: Vec<(usize, T)>,
}

/// The number of values in a block. A copy of the list copies half of that on average.
const BLOCK: usize = 256;
/// The minimum number of blocks that are discarded at once, because the others have to be moved.
const DISCARDED: usize = 16;

impl<T> Default for Blocks<T> {
    fn default() -> Blocks<T> {
        Blocks { full: Vec::new(), last: Vec::new(), start: 0, retained: Vec::new() }
    }
}

impl<T> Blocks<T> {
    /// The number of values, with those that were discarded.
    #[inline]
    pub fn len(&self) -> usize {
        self.start + self.full.len() * BLOCK + self.last.len()
    }

    /// The index from which on no value was discarded. Ranges and searches begin there.
    #[inline]
    pub fn start(&self) -> usize {
        self.start
    }

    /// Whether it has no values.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The value at an index.
    #[inline]
    pub fn get(&self, index: usize) -> Option<&T> {
        let offset = index.wrapping_sub(self.start);
        self.block(offset / BLOCK).get(offset % BLOCK).or_else(|| self.get_retained(index))
    }

    #[cold]
    fn get_retained(&self, index: usize) -> Option<&T> {
        let position = self.retained.binary_search_by_key(&index, |it| it.0).ok()?;
        Some(&self.retained[position].1)
    }

    /// The last value.
    pub fn last(&self) -> Option<&T> {
        self.last.last().or_else(|| self.full.last()?.last())
    }

    /// All values.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &T> + DoubleEndedIterator + Clone {
        self.range(0..self.len())
    }

    /// The values in a range of indexes, as far as they exist.
    pub fn range(
        &self,
        range: Range<usize>,
    ) -> impl ExactSizeIterator<Item = &T> + DoubleEndedIterator + Clone {
        let end = range.end.min(self.len());
        (range.start.max(self.start).min(end)..end).map(|index| &self[index])
    }

    /// The values from an index on that were not discarded, each after its index.
    pub fn entries(&self, from: usize) -> impl Iterator<Item = (usize, &T)> + Clone {
        let retained = &self.retained[self.retained.partition_point(|it| it.0 < from)..];
        let early = retained.iter().take_while(|it| it.0 < self.start).map(|it| (it.0, &it.1));
        early.chain((from.max(self.start)..).zip(self.range(from..self.len())))
    }

    /// The number of values before the first one for which the function returns false. They have to
    /// be sorted by that.
    pub fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> usize {
        let full = self.full.partition_point(|block| block.last().is_some_and(&is_before));
        self.start + full * BLOCK + self.block(full).partition_point(is_before)
    }

    /// Adds a value.
    #[inline]
    pub fn push(&mut self, value: T) {
        self.last.push(value);
        if self.last.len() == BLOCK {
            self.begin_block();
        }
    }

    #[cold]
    fn begin_block(&mut self) {
        let full = std::mem::replace(&mut self.last, Vec::with_capacity(BLOCK));
        self.full.push(full.into());
    }

    /// The values of a block; none after the last one.
    #[inline]
    fn block(&self, index: usize) -> &[T] {
        match self.full.get(index) {
            Some(block) => block,
            None if index == self.full.len() => &self.last,
            None => &[],
        }
    }
}

impl<T: Clone> Blocks<T> {
    /// Removes all values from an index on.
    pub fn truncate(&mut self, len: usize) {
        self.retained.truncate(self.retained.partition_point(|it| it.0 < len));
        self.start = self.start.min(len);
        let (full, rest) = ((len - self.start) / BLOCK, (len - self.start) % BLOCK);
        if let Some(block) = self.full.get(full) {
            self.last.clear();
            self.last.extend_from_slice(&block[..rest]);
            self.full.truncate(full);
        } else if full == self.full.len() {
            self.last.truncate(rest);
        }
    }

    /// Discards the values before an index except for the chosen ones, if they fill several blocks.
    #[inline]
    pub fn discard_before(&mut self, index: usize, is_chosen: fn(&T) -> bool) {
        let blocks = (index.saturating_sub(self.start) / BLOCK).min(self.full.len());
        if blocks >= DISCARDED {
            self.retain_before(self.start + blocks * BLOCK, is_chosen);
            self.full.drain(..blocks);
            self.start += blocks * BLOCK;
        }
    }

    /// Discards all values except for the chosen ones. The next one gets this index, which has had a value before
    /// or follows one.
    pub fn restart_at(&mut self, index: usize, is_chosen: fn(&T) -> bool) {
        self.retain_before(self.len(), is_chosen);
        self.full.clear();
        self.last.clear();
        self.start = index;
    }

    fn retain_before(&mut self, end: usize, is_chosen: fn(&T) -> bool) {
        for index in self.retained.last().map_or(0, |it| it.0 + 1).max(self.start)..end {
            if is_chosen(&self[index]) {
                self.retained.push((index, self[index].clone()));
            }
        }
    }
}

impl<T> Index<usize> for Blocks<T> {
    type Output = T;

    #[inline]
    fn index(&self, index: usize) -> &T {
        self.get(index).expect("the list has a value at this index")
    }
}

impl<T> FromIterator<T> for Blocks<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Blocks<T> {
        let mut blocks = Blocks::default();
        values.into_iter().for_each(|value| blocks.push(value));
        blocks
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lengths at which a block begins or ends.
    const LENGTHS: [usize; 7] = [0, 1, BLOCK - 1, BLOCK, BLOCK + 1, 3 * BLOCK, 3 * BLOCK + 7];

    #[test]
    fn it_has_the_values_of_a_vector() {
        for len in LENGTHS {
            let (vector, blocks): (Vec<usize>, Blocks<usize>) =
                ((0..len).collect(), (0..len).collect());
            assert_eq!((blocks.len(), blocks.last()), (len, vector.last()));
            assert!(blocks.iter().eq(&vector) && blocks.iter().rev().eq(vector.iter().rev()));
            assert_eq!((blocks.get(len), blocks.get(len + BLOCK)), (None, None));
            for at in LENGTHS {
                assert_eq!(blocks.partition_point(|it| *it < at), at.min(len));
                assert!(blocks.range(at..len).eq(vector.get(at..).unwrap_or_default()));
                let mut shorter = blocks.clone();
                shorter.truncate(at);
                assert_eq!(shorter, (0..at.min(len)).collect());
            }
        }
    }

    #[test]
    fn values_keep_their_indexes_when_others_are_discarded() {
        let is_round = |it: &usize| it.is_multiple_of(1_000);
        let mut blocks: Blocks<usize> = (0..9_000).collect();
        blocks.discard_before(5_200, is_round);
        assert_eq!((blocks.start(), blocks.len()), (20 * BLOCK, 9_000));
        assert_eq!([999, 1_000].map(|it| blocks.get(it)), [None, Some(&1_000)]);
        assert_eq!([10, 6_001].map(|at| blocks.partition_point(|it| *it < at)), [5_120, 6_001]);
        assert!(blocks.iter().copied().eq(5_120..9_000));
        assert!(blocks.entries(0).all(|(index, it)| index == *it));
        assert!(blocks.entries(3_001).map(|it| it.0).take(3).eq([4_000, 5_000, 5_120]));

        blocks.restart_at(1_999, is_round);
        (1_999..2_002).for_each(|it| blocks.push(it));
        assert!(blocks.entries(0).map(|it| *it.1).eq([0, 1_000, 1_999, 2_000, 2_001]));
        assert_eq!(blocks[8_000], 8_000);
        blocks.truncate(500);
        assert_eq!((blocks.start(), blocks.len(), blocks.get(1_000)), (500, 500, None));
    }

    #[test]
    fn copies_share_full_blocks() {
        let mut blocks: Blocks<usize> = (0..2 * BLOCK).collect();
        let copy = blocks.clone();
        blocks.push(7);
        assert!(std::ptr::eq(&blocks[BLOCK], &copy[BLOCK]));
        assert_eq!((blocks.len(), copy.len()), (2 * BLOCK + 1, 2 * BLOCK));
    }
}
