//! Placement of keys: four ways to compute a shard from a hash. These are pure functions.

use kernel::order::by_key;

/// Hashes keys and the positions of virtual nodes.
pub use kernel::rng::mix as hash;

/// Hash mod N: the index of the shard that owns a hash.
pub fn modulo(hash: u64, shards: usize) -> usize {
    (hash % (shards.max(1) as u64)) as usize
}

/// Jump consistent hash (Lamping and Veach 2014): the index of the shard that owns a hash. When a shard is
/// added, a hash stays or moves to the new one. The paper uses floating-point numbers; integers give the same
/// result.
pub fn jump(mut hash: u64, shards: usize) -> usize {
    let (mut index, mut next) = (0, 0u64);
    while next < shards as u64 {
        index = next;
        // The paper's linear congruential generator, whose upper 31 bits give the next index to jump to.
        hash = hash.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = ((index + 1) << 31) / ((hash >> 33) + 1);
    }
    index as usize
}

/// A position on the ring, which is 2³² around.
pub type Position = u32;

/// A key's position on the ring.
pub fn position(hash: u64) -> Position {
    (hash >> 32) as Position
}

/// The virtual nodes of the shards, sorted by position (Karger et al. 1997). The positions of a
/// shard do not depend on the other shards.
pub fn ring(shards: &[u16], virtual_nodes: u16) -> Vec<(Position, u16)> {
    let mut ring = Vec::new();
    for shard in shards {
        // A virtual node is hashed as one number: its shard in the upper half, and its index in the lower.
        let name = (u64::from(*shard) + 1) << 32;
        for nth in 0..u64::from(virtual_nodes) {
            ring.push((position(hash(name | nth)), *shard));
        }
    }
    by_key(&mut ring, |(at, shard)| u64::from(*at) << 16 | u64::from(*shard));
    ring
}

/// The shard that a position belongs to: that of the next virtual node clockwise.
pub fn successor(ring: &[(Position, u16)], at: Position) -> Option<u16> {
    let next = ring.partition_point(|(end, _)| *end < at);
    ring.get(next).or(ring.first()).map(|(_, shard)| *shard)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_belongs_to_the_next_virtual_node_and_past_the_last_to_the_first() {
        let ring = [(10, 3), (20, 5), (30, 4)];
        for (at, owner) in [(0, 3), (10, 3), (11, 5), (30, 4), (31, 3), (u32::MAX, 3)] {
            assert_eq!(successor(&ring, at), Some(owner), "{at}");
        }
        assert_eq!(successor(&[], 7), None);
    }

    #[test]
    fn a_shard_keeps_its_virtual_nodes_whoever_else_is_there() {
        let five = ring(&[0, 1, 2, 3, 4], 16);
        let mut without = five.clone();
        without.retain(|(_, shard)| *shard != 2);
        assert_eq!(ring(&[4, 3, 1, 0], 16), without);
    }
}
