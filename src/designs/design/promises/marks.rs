//! A set of requests for each of some keys, in one bit per request.

use std::collections::BTreeMap;

/// The number of requests of a page.
const PAGE: u32 = 256;

/// The keys of one page are neighbours, so that those of a request can be found. The default key is the least.
#[derive(Clone, Debug, Default)]
pub struct Marks<K>(BTreeMap<(u32, K), [u64; 4]>);

/// The word and the bit of a request in its page.
fn place(request: u32) -> (usize, u64) {
    ((request % PAGE / 64) as usize, 1 << (request % 64))
}

impl<K: Copy + Default + Ord> Marks<K> {
    /// Returns whether the mark is new.
    pub fn insert(&mut self, request: u32, key: K) -> bool {
        let (word, bit) = place(request);
        let word = &mut self.0.entry((request / PAGE, key)).or_default()[word];
        std::mem::replace(word, *word | bit) & bit == 0
    }

    pub fn contains(&self, request: u32, key: K) -> bool {
        let (word, bit) = place(request);
        self.0.get(&(request / PAGE, key)).is_some_and(|page| page[word] & bit != 0)
    }

    /// Returns whether there was such a mark.
    pub fn remove(&mut self, request: u32, key: K) -> bool {
        let (word, bit) = place(request);
        let page = self.0.get_mut(&(request / PAGE, key));
        page.is_some_and(|page| {
            let word = &mut page[word];
            std::mem::replace(word, *word & !bit) & bit != 0
        })
    }

    /// Removes some marks of one request.
    pub fn remove_of(&mut self, request: u32, is_meant: impl Fn(&K) -> bool) {
        let ((word, bit), number) = (place(request), request / PAGE);
        let pages = self.0.range_mut((number, K::default())..(number + 1, K::default()));
        pages.filter(|((_, key), _)| is_meant(key)).for_each(|(_, page)| page[word] &= !bit);
    }

    /// Removes some keys with all their marks.
    pub fn remove_keys(&mut self, is_meant: impl Fn(&K) -> bool) {
        self.0.retain(|(_, key), _| !is_meant(key));
    }

    pub fn iter(&self) -> impl Iterator<Item = (u32, K)> {
        let used = self.0.iter().filter(|(_, page)| **page != [0; 4]);
        used.flat_map(|(&(number, key), page)| {
            let requests = (0..PAGE).map(move |offset| number * PAGE + offset);
            let is_marked = move |request: &u32| page[place(*request).0] & place(*request).1 != 0;
            requests.filter(is_marked).map(move |request| (request, key))
        })
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        60 * self.0.len() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_of_other_requests_and_keys_stay() {
        let mut marks = Marks::<u8>::default();
        for (request, key) in [(0, 1), (255, 1), (256, 1), (256, 2), (70_000, 0)] {
            assert!(marks.insert(request, key) && !marks.insert(request, key));
        }
        marks.remove_of(256, |key| *key == 2);
        assert!(marks.remove(0, 1) && !marks.remove(0, 1) && marks.contains(255, 1));
        assert_eq!(Vec::from_iter(marks.iter()), [(255, 1), (256, 1), (70_000, 0)]);
    }
}
