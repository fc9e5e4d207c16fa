//! Sorts lists by a number, removes items from them, and finds quantiles.
//!
//! The standard library's sort is compiled for each type and comparison, with 5 to 8 kB of
//! WebAssembly each. A dozen of them were a tenth of the page. Here, one sort of plain numbers is
//! used for all lists.

use std::collections::BinaryHeap;

/// Sorts by a key. Items with equal keys keep their order.
pub fn by_key<T>(items: &mut [T], key: impl Fn(&T) -> u64) {
    let swaps = swaps(items.len(), &|index| key(&items[index]));
    for (index, from) in swaps.iter().enumerate() {
        items.swap(index, *from as usize);
    }
}

/// What to swap with each item, one after the other, so that the items are in the order of their keys. It must
/// not be inlined, because avoiding copies of this code is its purpose. A heap needs a tenth of the code of the
/// standard library's sort, and lists that are sorted already, which most are, need none.
#[inline(never)]
fn swaps(count: usize, key: &dyn Fn(usize) -> u64) -> Vec<u32> {
    let keys: Vec<(u64, u32)> = (0..count).map(key).zip(0..).collect();
    let sorted = match keys.is_sorted() {
        true => keys,
        false => BinaryHeap::from(keys).into_sorted_vec(),
    };
    let mut swaps: Vec<u32> = sorted.into_iter().map(|(_, index)| index).collect();
    for index in 0..swaps.len() {
        // What was before this place has been swapped away, maybe several times.
        while (swaps[index] as usize) < index {
            swaps[index] = swaps[swaps[index] as usize];
        }
    }
    swaps
}

/// Which item is a quantile that lies between two. The names are those of NumPy's `quantile`.
#[derive(Clone, Copy, Debug)]
pub enum QuantileMethod {
    /// The item of rank ⌈n·q⌉, counted from 1. The median of two items is the lower one.
    InvertedCdf,
    /// The item whose index is nearest to (n − 1)·q. The median of two items is the upper one.
    Nearest,
}

impl QuantileMethod {
    /// A quantile of a sorted list, in thousandths; `None` if the list is empty.
    pub fn of<T: Copy>(self, sorted: &[T], thousandths: usize) -> Option<T> {
        let index = match self {
            Self::InvertedCdf => (sorted.len() * thousandths).div_ceil(1_000).saturating_sub(1),
            Self::Nearest => (sorted.len().saturating_sub(1) * thousandths + 500) / 1_000,
        };
        sorted.get(index).copied()
    }
}

/// A quantile of a sorted list, in thousandths, by the default method.
pub fn quantile<T: Copy>(sorted: &[T], of_thousand: usize) -> Option<T> {
    QuantileMethod::InvertedCdf.of(sorted, of_thousand)
}

/// Removes an item, and keeps the order of the others. [`Vec::remove`] calls a function that moves memory
/// even for the last item, and that call is slow in WebAssembly.
#[inline]
pub fn remove<T>(list: &mut Vec<T>, index: usize) -> T {
    let is_last = index + 1 == list.len();
    list.pop_if(|_| is_last).unwrap_or_else(|| list.remove(index))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantile_methods_differ_only_between_two_items() {
        let both = |sorted: &[u8], thousandths| {
            [QuantileMethod::InvertedCdf, QuantileMethod::Nearest]
                .map(|it| it.of(sorted, thousandths))
        };
        assert_eq!(both(&[1, 2, 3, 4], 500), [Some(2), Some(3)]);
        assert_eq!(both(&[1, 2, 3], 500), [Some(2); 2]);
        assert_eq!(both(&[1, 2, 3], 0), [Some(1); 2]);
        assert_eq!(both(&[1, 2, 3], 1_000), [Some(3); 2]);
        assert_eq!(both(&[], 500), [None; 2]);
    }

    #[test]
    fn equal_keys_keep_their_order() {
        let mut words = vec!["pear", "fig", "apple", "kiwi", "date", "plum"];
        by_key(&mut words, |word| word.len() as u64);
        assert_eq!(words, ["fig", "pear", "kiwi", "date", "plum", "apple"]);
    }

    #[test]
    fn lists_are_sorted_however_far_their_items_have_to_move() {
        let sorted: Vec<u64> = (0..9).collect();
        for factor in [1, 2, 4, 5, 7, 8] {
            for first in 0..9 {
                let mut items: Vec<u64> = (0..9).map(|n| (first + n * factor) % 9).collect();
                by_key(&mut items, |item| *item);
                assert_eq!(items, sorted);
            }
        }
    }
}
