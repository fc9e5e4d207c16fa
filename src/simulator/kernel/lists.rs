//! Lists that have each item once, in the order in which it first came.
//!
//! Each new item is compared with all earlier ones, so these are for short lists.

/// Adds to a list what it lacks.
pub trait PushNew<T> {
    /// Appends an item unless the list has it. Returns whether it was new.
    fn push_new(&mut self, item: T) -> bool;

    /// Appends each item that the list does not have by then.
    fn extend_new(&mut self, items: impl IntoIterator<Item = T>) {
        for item in items {
            self.push_new(item);
        }
    }
}

impl<T: PartialEq> PushNew<T> for Vec<T> {
    fn push_new(&mut self, item: T) -> bool {
        let is_new = !self.contains(&item);
        if is_new {
            self.push(item);
        }
        is_new
    }
}

/// The items in their order, each once.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    distinct_by(items, T::eq)
}

/// The items in their order, without those that are the same as one that was kept before.
pub fn distinct_by<T>(
    items: impl IntoIterator<Item = T>,
    is_same: impl Fn(&T, &T) -> bool,
) -> Vec<T> {
    let mut kept = Vec::new();
    for item in items {
        if !kept.iter().any(|earlier| is_same(earlier, &item)) {
            kept.push(item);
        }
    }
    kept
}
