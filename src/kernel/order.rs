//! Sorts lists by a number, removes items from them, and finds quantiles.
//!
//! The standard library's sort is compiled for each type and comparison, with 5 to 8 kB of
//! WebAssembly each. A dozen of them were a tenth of the page. Here, one sort of plain numbers is
//! used for all lists.

use std::collections::BinaryHeap;

/// Sorts by a key. Items with equal keys keep their order.
pub fn by_key<T>(items: &mut [T], key: impl Fn(&T) -> u64) {
    let swaps = swaps(items.len(), &|place| key(&items[place]));
    for (place, from) in swaps.iter().enumerate() {
        items.swap(place, *from as usize);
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
    let mut swaps: Vec<u32> = sorted.into_iter().map(|(_, place)| place).collect();
    for place in 0..swaps.len() {
        // What was before this place has been swapped away, maybe several times.
        while (swaps[place] as usize) < place {
            swaps[place] = swaps[swaps[place] as usize];
        }
    }
    swaps
}

/// A quantile of a sorted list, in thousandths.
pub fn quantile<T: Copy>(sorted: &[T], of_thousand: usize) -> Option<T> {
    let rank = (sorted.len() * of_thousand).div_ceil(1_000).max(1);
    sorted.get(rank - 1).copied()
}

/// Removes an item, and keeps the order of the others. [`Vec::remove`] calls a function that moves memory
/// even for the last item, and that call is slow in WebAssembly.
#[inline]
pub fn remove<T>(list: &mut Vec<T>, place: usize) -> T {
    let is_last = place + 1 == list.len();
    list.pop_if(|_| is_last).unwrap_or_else(|| list.remove(place))
}

#[cfg(test)]
mod tests {
    use super::*;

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
