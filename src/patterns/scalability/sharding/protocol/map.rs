//! The shard map: which shard owns which key in an epoch, and the next map after a change.
//!
//! The three hashing strategies compute the owner from the list of members, with the functions in
//! [`common::placement`]. Ranges and a directory look it up in a table, which each change has to edit.

pub use crate::sharding::Strategy;

use super::*;
use crate::sharding::MinHashKey;
use common::placement::{self, jump, modulo, position, ring, successor};
use kernel::history::Key;

/// The most shards that there can be, spare ones included.
pub(crate) const MAX_SHARDS: usize = 8;

/// The version of a map. The first is 1, and 0 means that there is no map yet.
pub type Epoch = u32;

/// The index of a shard: 3 for `s3`.
pub type ShardId = u16;

/// The index of a key: 0 for `a`.
pub type KeyId = u8;

/// A set of keys, a bit for each.
pub type KeySet = u32;

/// The keys of each shard.
pub type Owned = [KeySet; MAX_SHARDS];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    Add(ShardId),
    Remove(ShardId),
    /// Gives one key of a directory to another shard.
    Move(KeyId, ShardId),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Map {
    pub epoch: Epoch,
    /// The shards that own keys, in the order in which they joined.
    pub members: Vec<ShardId>,
    /// The table, ordered by key: a line for each range, or for each key of a directory. It is empty with hashing.
    pub lines: Vec<Line>,
}

/// The shard owns this key, and all that follow up to the next line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Line {
    pub key: KeyId,
    pub shard: ShardId,
}

impl Map {
    /// The map with which all nodes start.
    pub fn first(params: &Sharding) -> Map {
        let Sharding { keys, shards, .. } = *params;
        let mut lines = Vec::new();
        let mut add = |key, shard| lines.push(Line { key: key as KeyId, shard });
        match params.strategy {
            Strategy::Ring | Strategy::Modulo | Strategy::Jump => {}
            Strategy::Range => (0..shards).for_each(|shard| add(keys * shard / shards, shard)),
            Strategy::Directory => (0..keys).for_each(|key| add(key, key * shards / keys)),
        }
        Map { epoch: 1, members: (0..shards).collect(), lines }
    }

    /// The keys of each shard, as the controller computes them.
    pub fn owned(&self, params: &Sharding) -> Owned {
        self.owned_at(params, THE_CONTROLLER)
    }

    pub(super) fn owned_here(&self, cx: &Context) -> Owned {
        self.owned_at(cx.params(), cx.me())
    }

    /// The keys of each shard, as a process computes them.
    fn owned_at(&self, params: &Sharding, process: NodeId) -> Owned {
        // Without the safeguard, each process seeds its hash function differently, as hash tables do.
        let seed = if params.same_hash { 0 } else { u64::from(process.0) << 32 };
        let hash = |key| hash(key, seed, params);
        let count = self.members.len();
        let member = |index: usize| self.members.get(index).copied().unwrap_or_default();
        let ring = self.virtual_nodes(params);

        let mut owned = Owned::default();
        for key in 0..params.keys as KeyId {
            let owner = match params.strategy {
                Strategy::Ring => successor(&ring, position(hash(key))).unwrap_or_default(),
                Strategy::Modulo if params.unsigned_hash => member(modulo(hash(key), count)),
                // Without the safeguard, a key can get a negative index, and so no owner.
                Strategy::Modulo => match signed_modulo(hash(key), count) {
                    Some(index) => member(index),
                    None => continue,
                },
                Strategy::Jump => member(jump(hash(key), count)),
                Strategy::Range | Strategy::Directory => {
                    self.lines.iter().rfind(|line| line.key <= key).map_or(0, |line| line.shard)
                }
            };
            owned[usize::from(owner)] |= set([key]);
        }
        owned
    }

    /// The positions on the hash ring, each with its shard. Other strategies have none.
    pub(crate) fn virtual_nodes(&self, params: &Sharding) -> Vec<(u32, ShardId)> {
        let is_ring = params.strategy == Strategy::Ring;
        if is_ring { ring(&self.members, params.virtual_nodes) } else { Vec::new() }
    }

    /// The map after a change; the error says why the change is impossible.
    pub fn changed(&self, params: &Sharding, change: Change) -> Result<Map, &'static str> {
        let is_member = |shard| self.members.contains(&shard);
        let mut next = Map { epoch: self.epoch + 1, ..self.clone() };
        match change {
            Change::Move(..) if params.strategy != Strategy::Directory => {
                return Err("only a directory can move a single key");
            }
            Change::Add(shard) if is_member(shard) => return Err("it is already a member"),
            Change::Remove(shard) | Change::Move(_, shard) if !is_member(shard) => {
                return Err("it is not a member");
            }
            Change::Remove(_) if self.members.len() == 1 => return Err("it is the last shard"),
            Change::Add(shard) => next.add(params, shard),
            Change::Remove(shard) => next.remove(params, shard),
            Change::Move(key, shard) => {
                for line in next.lines.iter_mut().filter(|line| line.key == key) {
                    line.shard = shard;
                }
            }
        }
        Ok(next)
    }

    fn add(&mut self, params: &Sharding, shard: ShardId) {
        self.members.push(shard);
        match params.strategy {
            Strategy::Ring | Strategy::Modulo | Strategy::Jump => {}
            // The new shard takes the upper half of the widest range, or of the first of several.
            Strategy::Range => {
                let end = |index: usize| {
                    self.lines.get(index + 1).map_or(params.keys as KeyId, |next| next.key)
                };
                let width = |index: usize| end(index) - self.lines[index].key;
                let widest = (0..self.lines.len()).rev().max_by_key(|index| width(*index));
                if let Some(index) = widest.filter(|index| width(*index) > 1) {
                    let key = end(index) - width(index) / 2;
                    self.lines.insert(index + 1, Line { key, shard });
                }
            }
            // It takes one key after another from the fullest shard, until it has its share.
            Strategy::Directory => {
                while self.count(shard) < self.lines.len() / self.members.len() {
                    let fullest = self.members.iter().rev().max_by_key(|id| self.count(**id));
                    let last = self.lines.iter_mut().rfind(|line| Some(&line.shard) == fullest);
                    last.into_iter().for_each(|line| line.shard = shard);
                }
            }
        }
    }

    fn remove(&mut self, params: &Sharding, shard: ShardId) {
        let Some(index) = self.members.iter().position(|member| *member == shard) else { return };
        // Jump hash can only drop the last index, so the last shard takes the index that becomes free.
        match params.strategy {
            Strategy::Jump => self.members.swap_remove(index),
            _ => self.members.remove(index),
        };
        match params.strategy {
            Strategy::Ring | Strategy::Modulo | Strategy::Jump => {}
            // The range merges with the previous one, or with the next if it was the first.
            Strategy::Range => {
                if let Some(index) = self.lines.iter().position(|line| line.shard == shard) {
                    self.lines.remove(index);
                }
                match self.lines.first_mut() {
                    Some(first) => first.key = 0,
                    // With fewer keys than shards, the others may have no range.
                    None => self.lines.push(Line { key: 0, shard: self.members[0] }),
                }
            }
            // Each key goes to the emptiest shard.
            Strategy::Directory => {
                for index in 0..self.lines.len() {
                    if self.lines[index].shard == shard {
                        let emptiest = self.members.iter().min_by_key(|id| self.count(**id));
                        self.lines[index].shard = emptiest.copied().unwrap_or_default();
                    }
                }
            }
        }
    }

    /// How many lines name this shard.
    fn count(&self, shard: ShardId) -> usize {
        self.lines.iter().filter(|line| line.shard == shard).count()
    }
}

/// The hash of a key. The parameter `min_hash_key` gives the key `a` the one hash that breaks `signed_modulo`.
pub(crate) fn hash(key: KeyId, seed: u64, params: &Sharding) -> u64 {
    let is_minimum = params.min_hash_key == MinHashKey::A && key == 0;
    if is_minimum { i64::MIN as u64 } else { placement::hash(seed | u64::from(key)) }
}

/// Java's `Math.abs(hash) % shards`, or `None` if that is negative, as it can be for the minimum integer.
fn signed_modulo(hash: u64, shards: usize) -> Option<usize> {
    usize::try_from((hash as i64).wrapping_abs() % shards.max(1) as i64).ok()
}

pub fn set(keys: impl IntoIterator<Item = KeyId>) -> KeySet {
    keys.into_iter().fold(0, |keys, key| keys | 1 << key)
}

pub(crate) fn contains(set: KeySet, key: KeyId) -> bool {
    set >> key & 1 == 1
}

/// The keys of a set, in order.
pub fn each(set: KeySet) -> impl Iterator<Item = KeyId> {
    (0..KeySet::BITS as KeyId).filter(move |key| contains(set, *key))
}

pub fn owner(owned: &Owned, key: KeyId) -> Option<ShardId> {
    owned.iter().position(|keys| contains(*keys, key)).map(|shard| shard as ShardId)
}

/// The keys that shards have before a change and not after it.
pub fn moved(before: &Owned, after: &Owned) -> KeySet {
    before.iter().zip(after).fold(0, |keys, (before, after)| keys | before & !after)
}

/// The keys of a set as they are written: `acf`.
pub fn words(set: KeySet) -> String {
    letters(&collect(each(set)))
}

/// A key as it is written.
pub fn letter(key: KeyId) -> Key {
    Key(b'a' + key)
}

/// Keys as they are written, one after the other: `acf`.
pub fn letters(keys: &[KeyId]) -> String {
    join(keys.iter().copied().map(letter), "")
}

/// The name of a shard: `s0`.
pub fn name(shard: ShardId) -> String {
    format!("s{shard}")
}

/// The names of shards: `s0 s1 s2`.
pub fn names(shards: &[ShardId]) -> String {
    join(shards.iter().copied().map(name), " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn by(strategy: Strategy) -> Sharding {
        Sharding { strategy, ..Sharding::default() }
    }

    /// The owner of every key.
    fn keepers(map: &Map, params: &Sharding) -> Vec<ShardId> {
        let owned = map.owned(params);
        (0..params.keys as KeyId).filter_map(|key| owner(&owned, key)).collect()
    }

    /// How many keys have another owner, and how many of them neither come from the shard nor go
    /// to it.
    fn count_moved(before: &[ShardId], after: &[ShardId], shard: ShardId) -> (usize, usize) {
        let pairs = before.iter().zip(after).filter(|(a, b)| a != b);
        let (mut all, mut astray) = (0, 0);
        for (from, to) in pairs {
            all += 1;
            astray += usize::from(*from != shard && *to != shard);
        }
        (all, astray)
    }

    #[test]
    fn adding_and_removing_moves_keys_only_to_and_from_the_changed_shard() {
        for strategy in [Strategy::Ring, Strategy::Range, Strategy::Directory] {
            let params = by(strategy);
            let four = Map::first(&params);
            let five = four.changed(&params, Change::Add(4)).expect("it is new");
            let less = five.changed(&params, Change::Remove(1)).expect("it is a member");
            let owners = [&four, &five, &less].map(|map| keepers(map, &params));
            let (grown, astray) = count_moved(&owners[0], &owners[1], 4);
            assert!((1..=9).contains(&grown) && astray == 0, "{strategy:?}: {owners:?}");
            let (shrunk, astray) = count_moved(&owners[1], &owners[2], 1);
            assert!((1..=9).contains(&shrunk) && astray == 0, "{strategy:?}: {owners:?}");
            assert!(!owners[2].contains(&1), "{strategy:?}: {owners:?}");
        }
    }

    #[test]
    fn hash_mod_n_moves_most_keys_between_shards_that_stay() {
        let params = by(Strategy::Modulo);
        let four = Map::first(&params);
        let five = four.changed(&params, Change::Add(4)).expect("it is new");
        let (all, astray) = count_moved(&keepers(&four, &params), &keepers(&five, &params), 4);
        assert!(all > 13 && astray > 8, "{all} of 26, {astray} astray");
    }

    #[test]
    fn jump_hash_moves_few_keys_unless_a_shard_leaves_from_the_middle() {
        let params = by(Strategy::Jump);
        let four = Map::first(&params);
        let five = four.changed(&params, Change::Add(4)).expect("it is new");
        let back = five.changed(&params, Change::Remove(4)).expect("it is a member");
        let owners = [&four, &five, &back].map(|map| keepers(map, &params));
        assert_eq!(count_moved(&owners[0], &owners[1], 4).1, 0);
        assert_eq!(owners[0], owners[2]);
        let gap = five.changed(&params, Change::Remove(1)).expect("it is a member");
        assert!(
            count_moved(&owners[1], &keepers(&gap, &params), 1).1 > 0,
            "the last takes its place"
        );
    }

    #[test]
    fn a_directory_is_even_after_every_change_and_moves_single_keys() {
        let params = by(Strategy::Directory);
        let mut map = Map::first(&params);
        for change in [Change::Add(4), Change::Remove(0), Change::Add(0), Change::Remove(3)] {
            map = map.changed(&params, change).expect("it is possible");
            let counts: Vec<usize> = map.members.iter().map(|shard| map.count(*shard)).collect();
            let (least, most) = (counts.iter().min(), counts.iter().max());
            assert!(most.zip(least).is_some_and(|(a, b)| a - b <= 2), "{change:?}: {counts:?}");
        }
        let moved = map.changed(&params, Change::Move(0, 4)).expect("it is a directory");
        assert_eq!(keepers(&moved, &params)[0], 4);
        assert!(Map::first(&by(Strategy::Ring)).changed(&params, Change::Move(0, 9)).is_err());
    }

    #[test]
    fn the_only_range_goes_to_a_member() {
        let params = Sharding { keys: 1, shards: 1, ..by(Strategy::Range) };
        let two = Map::first(&params).changed(&params, Change::Add(1)).expect("it is new");
        let one = two.changed(&params, Change::Remove(0)).expect("it is a member");
        assert_eq!(keepers(&one, &params), [1]);
    }

    #[test]
    fn what_makes_no_sense_is_refused() {
        let params = by(Strategy::Ring);
        let map = Map::first(&params);
        for change in [Change::Add(0), Change::Remove(7), Change::Move(0, 1)] {
            assert!(map.changed(&params, change).is_err(), "{change:?}");
        }
        let one = Sharding { shards: 1, ..params };
        assert!(Map::first(&one).changed(&one, Change::Remove(0)).is_err());
    }
}
