//! Collects ordered maps and sets by insertion. Their `collect` sorts first, which adds a sorting routine to the
//! page for each type and each iterator.

/// Like `collect`, for a `BTreeMap` or a `BTreeSet`.
pub trait Gather: Iterator + Sized {
    fn gather<C: Default + Extend<Self::Item>>(self) -> C {
        let mut collection = C::default();
        collection.extend(self);
        collection
    }
}

impl<I: Iterator> Gather for I {}
