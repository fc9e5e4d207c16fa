//! Parts that only the patterns of this family share.

pub mod event_store;
pub(crate) mod saga;
