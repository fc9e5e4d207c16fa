//! Data of nodes and messages that does not influence the protocol, such as open spans or what the
//! last event did. It is not hashed, so explorations do not distinguish states by it.

use std::hash::{Hash, Hasher};

/// A value that is not hashed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unhashed<T>(pub T);

impl<T> Hash for Unhashed<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::digest_of;

    #[test]
    fn nothing_of_it_is_hashed() {
        let of = |hashed: u32, unhashed: u32| digest_of((hashed, Unhashed(unhashed)));
        assert_eq!(of(1, 2), of(1, 3));
        assert_ne!(of(1, 2), of(2, 2));
    }
}
