//! A queue as a plain list. The queues of patterns are short, and the ring buffer of the standard library would add
//! about a kilobyte to the page for each type of entries.

use std::ops::{Deref, DerefMut};

/// A queue. It can be read and changed like a slice, whose first entry is the next.
#[derive(Clone, Debug, Hash)]
pub struct Queue<T>(Vec<T>);

impl<T> Default for Queue<T> {
    fn default() -> Queue<T> {
        Queue(Vec::new())
    }
}

impl<T> Queue<T> {
    /// Adds an entry at the end.
    pub fn push(&mut self, entry: T) {
        self.0.push(entry);
    }

    /// Removes the next entry.
    pub fn pop(&mut self) -> Option<T> {
        self.remove(0)
    }

    /// Removes the next entry if it matches.
    pub fn pop_if(&mut self, matches: impl FnOnce(&T) -> bool) -> Option<T> {
        if self.first().is_some_and(matches) { self.pop() } else { None }
    }

    /// Removes the entry at a place.
    pub fn remove(&mut self, index: usize) -> Option<T> {
        (index < self.0.len()).then(|| self.0.remove(index))
    }

    /// Removes all entries for which the function returns false.
    pub fn retain(&mut self, keeps: impl FnMut(&T) -> bool) {
        self.0.retain(keeps);
    }
}

impl<T> Deref for Queue<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.0
    }
}

impl<T> DerefMut for Queue<T> {
    fn deref_mut(&mut self) -> &mut [T] {
        &mut self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_leave_in_the_order_in_which_they_came() {
        let mut queue = Queue::default();
        "abcd".chars().for_each(|letter| queue.push(letter));
        assert_eq!((queue.remove(1), queue.remove(3)), (Some('b'), None));
        assert_eq!(
            (queue.pop_if(|it| *it == 'c'), queue.pop_if(|it| *it == 'a')),
            (None, Some('a'))
        );
        queue.retain(|it| *it != 'c');
        assert_eq!((queue.len(), queue.pop(), queue.pop()), (1, Some('d'), None));
    }
}
