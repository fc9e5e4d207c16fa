//! The data types. Each has a function that merges the states of two replicas. It does not matter in which
//! order states are merged, or how often.

use super::{Crdt, Type};
use crate::shared::gossip::OperationId;
use crate::shared::versions::VersionVector;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// What replicas send each other and merge.
#[derive(Clone, Debug, Default, Hash)]
pub struct Contents {
    /// The operations of each replica that are contained.
    pub(super) known: VersionVector,
    /// Counters: the increments of each replica.
    added: VersionVector,
    /// PN-counter: the decrements of each replica.
    subtracted: VersionVector,
    /// OR-set: the items, each with the operation that added it.
    pub(super) items: VecMap<OperationId, char>,
    /// LWW-register: the value with the latest time. Of two with the same time, all take the same.
    written: Option<(Time, NodeId, char)>,
    /// RGA: all characters that were typed.
    text: Vec<Character>,
}

/// When a character was typed: later than all that its replica had. Only one character has this stamp.
type Stamp = (u32, NodeId);

/// A character of a text.
#[derive(Clone, Copy, Debug, Hash)]
struct Character {
    stamp: Stamp,
    /// The character after which it was typed.
    after: Option<Stamp>,
    letter: char,
    /// It stays, because others may have typed after it.
    deleted: bool,
}

impl Contents {
    /// Adds one to a counter, or subtracts it. Each replica counts in its own entry.
    pub(super) fn count(&mut self, rules: &Crdt, node: NodeId, up: bool) {
        let entry = if rules.own_entries { node } else { NodeId(0) };
        if up { &mut self.added } else { &mut self.subtracted }.increment(entry);
    }

    /// Adds an item to the set, with the number of this operation.
    pub(super) fn add(&mut self, node: NodeId, item: char) {
        self.items.insert(OperationId { node, number: self.known.get(node) + 1 }, item);
    }

    /// Removes an item from the set, as often as this replica has it.
    pub(super) fn remove(&mut self, item: char) {
        self.items.retain(|_, it| *it != item);
    }

    /// Writes the register.
    pub(super) fn write(&mut self, at: Time, node: NodeId, letter: char) {
        self.written = self.written.max(Some((at, node, letter)));
    }

    /// Types a letter at the end of the text.
    pub(super) fn type_letter(&mut self, rules: &Crdt, node: NodeId, letter: char) {
        let last = self.text.iter().map(|it| it.stamp.0).max().unwrap_or_default();
        let after = self.visible().last().map(|it| it.stamp);
        let character = Character { stamp: (last + 1, node), after, letter, deleted: false };
        self.insert(rules, character);
    }

    /// Deletes the last letter of the text.
    pub(super) fn erase(&mut self) {
        let last = self.visible().last().map(|it| it.stamp);
        let all = self.text.iter_mut().filter(|it| Some(it.stamp) == last);
        all.for_each(|it| it.deleted = true);
    }

    /// Takes over what another replica has.
    pub(super) fn merge(&mut self, theirs: &Contents, rules: &Crdt) {
        self.added.merge(&theirs.added);
        self.subtracted.merge(&theirs.subtracted);
        self.written = self.written.max(theirs.written);

        // An item that one of them lacks, although it knows the operation, was removed there.
        let removed = |id: OperationId, by: &Contents| {
            rules.remembers && by.items.get(&id).is_none() && id.number <= by.known.get(id.node)
        };
        self.items.retain(|id, _| !removed(*id, theirs));
        for (id, item) in theirs.items.iter() {
            if !removed(*id, self) {
                self.items.insert(*id, *item);
            }
        }

        let mut next = 0;
        for character in &theirs.text {
            match self.position(character.stamp, next) {
                Some(index) => {
                    self.text[index].deleted |= character.deleted;
                    next = index + 1;
                }
                None => self.insert(rules, *character),
            }
        }
        self.known.merge(&theirs.known);
    }

    /// The index of a character. The search begins near an index, because two texts have much the same order.
    fn position(&self, stamp: Stamp, near: usize) -> Option<usize> {
        let mut around =
            (0..self.text.len()).flat_map(|step| [near + step, near.wrapping_sub(step + 1)]);
        around.find(|index| self.text.get(*index).is_some_and(|it| it.stamp == stamp))
    }

    /// Keeps characters in the order of their stamps, so that all replicas place them alike.
    fn insert(&mut self, rules: &Crdt, character: Character) {
        let sorted = self.text.partition_point(|it| it.stamp < character.stamp);
        let index = if rules.stamps { sorted } else { self.text.len() };
        self.text.insert(index, character);
    }

    /// The text: each character follows the one after which it was typed. Of several, the latest comes first.
    fn visible(&self) -> impl Iterator<Item = &Character> {
        // A linked list by index, whose head comes after all characters.
        let head = self.text.len();
        let mut next = vec![head; head + 1];
        for (index, character) in self.text.iter().enumerate() {
            let mut earlier = self.text[..index].iter();
            let before =
                character.after.and_then(|stamp| earlier.rposition(|it| it.stamp == stamp));
            next[index] = std::mem::replace(&mut next[before.unwrap_or(head)], index);
        }
        let order = std::iter::successors(Some(next[head]), move |index| Some(next[*index]));
        order.map_while(|index| self.text.get(index)).filter(|it| !it.deleted)
    }

    /// The value of a counter.
    pub(super) fn total(&self) -> i64 {
        let sum = |it: &VersionVector| it.iter().map(|(_, count)| i64::from(count)).sum::<i64>();
        sum(&self.added) - sum(&self.subtracted)
    }

    /// What users see.
    pub(super) fn value(&self, kind: Type) -> String {
        let letters: Vec<char> = match kind {
            Type::GCounter | Type::PnCounter => return self.total().to_string(),
            Type::OrSet => in_order(self.items.iter().map(|(_, item)| *item).collect()),
            Type::LwwRegister => self.written.iter().map(|it| it.2).collect(),
            Type::Rga => self.visible().map(|it| it.letter).collect(),
        };
        letters.into_iter().collect()
    }

    /// What each replica has counted.
    pub(super) fn entries(&self, rules: &Crdt) -> impl Iterator<Item = i64> {
        let entry = |it| i64::from(self.added.get(it)) - i64::from(self.subtracted.get(it));
        (0..rules.replicas).map(NodeId).map(entry)
    }
}

/// Each letter once, in the order of the alphabet.
pub(super) fn in_order(mut letters: Vec<char>) -> Vec<char> {
    kernel::order::by_key(&mut letters, |it| (*it).into());
    letters.dedup();
    letters
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    /// A state after random changes of a replica to any of the types.
    fn change(rules: &Crdt, it: &mut Contents, node: NodeId, rng: &mut Rng) {
        let letter = char::from(b'A' + rng.below(4) as u8);
        match rng.below(7) {
            0 | 1 => it.count(rules, node, letter > 'A'),
            2 => it.add(node, letter),
            3 => it.remove(letter),
            4 => it.write(Time(rng.below(9)), node, letter),
            5 => it.type_letter(rules, node, letter),
            _ => it.erase(),
        }
        it.known.increment(node);
    }

    fn merged(rules: &Crdt, states: &[&Contents]) -> Vec<String> {
        let mut all = Contents::default();
        states.iter().for_each(|it| all.merge(it, rules));
        Type::ALL.iter().map(|kind| all.value(*kind)).collect()
    }

    #[test]
    fn merges_give_the_same_in_any_order_and_when_they_are_repeated() {
        let rules = Crdt::default();
        let rng = &mut Rng::stream(Seed(1), Purpose::Faults);
        for _ in 0..500 {
            let mut states: [Contents; 3] = Default::default();
            for _ in 0..30 {
                let (one, other) = (rng.below(3) as usize, rng.below(3) as usize);
                if rng.below(4) == 0 {
                    let theirs = states[other].clone();
                    states[one].merge(&theirs, &rules);
                } else {
                    change(&rules, &mut states[one], NodeId(one as u16), rng);
                }
            }
            let [a, b, c] = &states;
            let all = merged(&rules, &[a, b, c]);
            for order in [[a, c, b], [b, a, c], [b, c, a], [c, a, b], [c, b, a]] {
                assert_eq!(merged(&rules, &order), all);
            }
            assert_eq!(merged(&rules, &[a, b, a, c, b, b]), all);
            // Merging a merged state is the same as merging its parts.
            let mut two = b.clone();
            two.merge(c, &rules);
            assert_eq!(merged(&rules, &[a, &two]), all);
        }
    }
}
