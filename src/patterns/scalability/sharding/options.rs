//! The further parameters of sharding: how the hash of a key becomes the index of a shard.

use std::convert::Infallible;

use super::Sharding;
use super::map::KeyId;
use common::placement::{hash, modulo};
use pattern::prelude::*;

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

impl Options {
    /// The hash of a key, by the hash function with this seed.
    pub(super) fn hash(&self, key: KeyId, seed: u64) -> u64 {
        let is_minimum = self.min_hash_key == MinHashKey::A && key == 0;
        if is_minimum { i64::MIN as u64 } else { hash(seed | u64::from(key)) }
    }

    /// Hash mod N; `None` if the result is negative.
    pub(super) fn index(&self, hash: u64, shards: usize) -> Option<usize> {
        if self.unsigned_hash {
            return Some(modulo(hash, shards));
        }
        usize::try_from((hash as i64).wrapping_abs() % shards.max(1) as i64).ok()
    }
}

impl Extensible for Sharding {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
