//! Parts that only the patterns of this family share.

pub(crate) mod accesses;
pub(crate) mod exchange;
pub mod gossip;
pub(crate) mod lag;
pub(crate) mod reads;
pub(crate) mod spread;
pub mod versions;
