//! Parts that only the patterns of this family share.

pub mod blocking;
