//! A parameter and a safeguard that are declared apart from the others, because the released struct [`Sharding`] cannot
//! gain fields. They decide how a key is hashed in `protocol/map.rs`.

use std::convert::Infallible;

use super::Sharding;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Sharding>;

params! {
    /// The further parameters.
    pub struct Options {
        /// The key whose hash happens to be the minimum signed integer, if there is one.
        min_hash_key: MinHashKey = MinHashKey::None, "Key with the minimum hash";
    }
    safeguards {
        /// With hash mod N: the absolute value of the minimum integer is still negative, so a key with that hash gets
        /// a negative shard index.
        unsigned_hash = "unsigned-hash", "Hashes are unsigned", breaks "requests-answered";
    }
}

choices! {
    pub enum MinHashKey {
        None = "none";
        A = "a";
    }
}

impl Extensible for Sharding {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
