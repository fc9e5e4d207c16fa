//! A list that grows in blocks, which its copies share.
//!
//! Records, logs and other lists that grow with a run are kept in it. A vector would be copied
//! whenever its memory is used up, and with each checkpoint of the run.

use std::ops::{Index, Range};
use std::sync::Arc;

/// A list of values that are not changed once they are added.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Blocks<T> {
    /// Each of [`BLOCK`] values.
    full: Vec<Arc<[T]>>,
    /// The values after them: fewer than a block.
    last: Vec<T>,
}

/// The number of values in a block. A copy of the list copies half of that on average.
const BLOCK: usize = 256;

impl<T> Default for Blocks<T> {
    fn default() -> Blocks<T> {
        Blocks { full: Vec::new(), last: Vec::new() }
    }
}

impl<T> Blocks<T> {
    /// The number of values.
    #[inline]
    pub fn len(&self) -> usize {
        self.full.len() * BLOCK + self.last.len()
    }

    /// Whether it has no values.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The value at an index.
    #[inline]
    pub fn get(&self, index: usize) -> Option<&T> {
        self.block(index / BLOCK).get(index % BLOCK)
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
        (range.start.min(end)..end).map(|index| &self[index])
    }

    /// The number of values before the first one for which the function returns false. They have to
    /// be sorted by that.
    pub fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> usize {
        let full = self.full.partition_point(|block| block.last().is_some_and(&is_before));
        full * BLOCK + self.block(full).partition_point(is_before)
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
        let (full, rest) = (len / BLOCK, len % BLOCK);
        if let Some(block) = self.full.get(full) {
            self.last.clear();
            self.last.extend_from_slice(&block[..rest]);
            self.full.truncate(full);
        } else if full == self.full.len() {
            self.last.truncate(rest);
        }
    }
}

impl<T> Index<usize> for Blocks<T> {
    type Output = T;

    #[inline]
    fn index(&self, index: usize) -> &T {
        &self.block(index / BLOCK)[index % BLOCK]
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
    fn copies_share_full_blocks() {
        let mut blocks: Blocks<usize> = (0..2 * BLOCK).collect();
        let copy = blocks.clone();
        blocks.push(7);
        assert!(std::ptr::eq(&blocks[BLOCK], &copy[BLOCK]));
        assert_eq!((blocks.len(), copy.len()), (2 * BLOCK + 1, 2 * BLOCK));
    }
}
