//! The RGA (replicated growable array): a text that several replicas edit.
//!
//! Each character names the one after which it was typed, and follows it. Of several that follow the same one, the
//! latest comes first. So `ab` becomes `acb` when a replica that has only seen `a` types `c` later than `b` was typed.
//!
//! Replicas send each other the whole text, but nothing here takes longer because it is long. Copies share their
//! characters, a merge replays only the edits that are new, and the characters are in a gap buffer, whose gap rests where
//! users type:
//!
//! ```text
//! h e (x) l l o │ (y) (z)      tombstones are in brackets
//!        before │ after
//! ```

use std::hash::{Hash, Hasher};

use super::Crdt;
use crate::shared::gossip::{Operation, OperationId};
use crate::shared::versions::VersionVector;
use common::digest::digest_of;
use kernel::blocks::Blocks;
use pattern::prelude::*;

/// The Lamport timestamp of a character: a counter above all that its replica had, and that replica. It is unique.
type Stamp = (u32, NodeId);

#[derive(Clone, Copy, Debug, Hash)]
struct Character {
    stamp: Stamp,
    /// The character after which it was typed.
    parent: Option<Stamp>,
    letter: char,
    /// A deleted character stays as a tombstone, because others may have typed after it.
    deleted: bool,
}

#[derive(Clone, Copy, Debug)]
enum Edit {
    Insert(Character),
    Delete(Stamp),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Text {
    /// All edits in the order of their arrival, so each follows those that it depends on.
    edits: Blocks<Operation<Edit>>,
    /// How many edits of each replica these are.
    known: VersionVector,
    /// The highest counter of a stamp.
    clock: u32,
    /// The characters before the gap. Between changes, they end with the last visible one.
    before: Blocks<Character>,
    /// The characters after the gap, in reverse order.
    after: Blocks<Character>,
    /// How many of those are visible.
    visible_after: usize,
    /// The sum of the [`link`]s of all characters, which stands for the characters and their order.
    fingerprint: u64,
}

impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.edits.len().hash(state);
        if !self.edits.is_empty() {
            self.fingerprint.hash(state);
        }
    }
}

impl Text {
    /// Types a letter at the end of the visible text.
    pub(crate) fn type_letter(&mut self, params: &Crdt, node: NodeId, letter: char) {
        let stamp = (self.clock + 1, node);
        let character = Character { stamp, parent: self.left_of_gap(), letter, deleted: false };
        self.edit(params, node, Edit::Insert(character));
    }

    /// Deletes the last visible letter.
    pub(crate) fn erase(&mut self, params: &Crdt, node: NodeId) {
        if let Some(last) = self.left_of_gap() {
            self.edit(params, node, Edit::Delete(last));
        }
    }

    /// Whether a merge with another text would change nothing.
    pub(crate) fn includes(&self, theirs: &Text) -> bool {
        self.known.covers(&theirs.known)
    }

    /// The union of the characters. One that either side has deleted stays deleted.
    pub(crate) fn merge(&mut self, theirs: &Text, params: &Crdt) {
        let is_new = |edit: &&Operation<Edit>| edit.id.number > self.known.get(edit.id.node);
        let count = theirs.known.count_beyond(&self.known);
        let newest_first = collect(theirs.edits.iter().rev().filter(is_new).take(count));
        for edit in newest_first.into_iter().rev() {
            self.apply(params, edit.id.node, edit.what);
        }
        self.move_gap_to_end();
    }

    /// The visible letters.
    pub(crate) fn letters(&self) -> impl DoubleEndedIterator<Item = char> {
        self.before.iter().filter(|character| !character.deleted).map(|character| character.letter)
    }

    /// Whether two texts have the same visible letters.
    pub(crate) fn reads_like(&self, other: &Text) -> bool {
        // Texts that differ mostly do so near their ends.
        self.fingerprint == other.fingerprint || self.letters().rev().eq(other.letters().rev())
    }

    fn edit(&mut self, params: &Crdt, node: NodeId, edit: Edit) {
        self.apply(params, node, edit);
        self.move_gap_to_end();
    }

    /// Applies the next edit of a replica.
    fn apply(&mut self, params: &Crdt, node: NodeId, edit: Edit) {
        let id = OperationId { node, number: self.known.increment(node) };
        self.edits.push(Operation { id, what: edit });
        match edit {
            Edit::Insert(character) => self.insert(params, character),
            Edit::Delete(stamp) => self.delete(stamp),
        }
    }

    fn insert(&mut self, params: &Crdt, character: Character) {
        self.move_gap_after(character.parent);
        // Later characters come first, and whatever was typed after them is later still. Without the safeguard
        // `stamps`, the last to arrive comes first, and that differs between replicas.
        while params.stamps && self.after.last().is_some_and(|next| next.stamp > character.stamp) {
            self.move_gap_right();
        }

        let left = self.left_of_gap();
        if let Some(next) = self.after.last().copied() {
            self.relink(link(left, &next), link(Some(character.stamp), &next));
        }
        self.relink(0, link(left, &character));
        self.before.push(character);
        self.clock = self.clock.max(character.stamp.0);
    }

    fn delete(&mut self, stamp: Stamp) {
        self.move_gap_after(Some(stamp));
        let Some(character) = pop(&mut self.before) else { return };
        let tombstone = Character { deleted: true, ..character };
        let left = self.left_of_gap();
        self.relink(link(left, &character), link(left, &tombstone));
        self.before.push(tombstone);
    }

    fn relink(&mut self, old: u64, new: u64) {
        self.fingerprint = self.fingerprint.wrapping_sub(old).wrapping_add(new);
    }

    fn left_of_gap(&self) -> Option<Stamp> {
        self.before.last().map(|character| character.stamp)
    }

    /// Moves the gap to just after a character, or to the start if the text has no such character.
    fn move_gap_after(&mut self, stamp: Option<Stamp>) {
        let is_at = |side: &Blocks<Character>, distance: usize| {
            distance < side.len() && Some(side[side.len() - 1 - distance].stamp) == stamp
        };
        // Most edits are near the last one, so the search spreads out from the gap.
        let is_ahead = (0..self.before.len().max(self.after.len()))
            .find(|distance| is_at(&self.before, *distance) || is_at(&self.after, *distance))
            .is_some_and(|distance| !is_at(&self.before, distance));

        let step = if is_ahead { Text::move_gap_right } else { Text::move_gap_left };
        while self.left_of_gap() != stamp && step(self) {}
    }

    /// Moves the gap to just after the last visible character.
    fn move_gap_to_end(&mut self) {
        while self.visible_after > 0 {
            self.move_gap_right();
        }
        while self.before.last().is_some_and(|character| character.deleted) {
            self.move_gap_left();
        }
    }

    /// False at the start.
    fn move_gap_left(&mut self) -> bool {
        let Some(character) = pop(&mut self.before) else { return false };
        self.visible_after += usize::from(!character.deleted);
        self.after.push(character);
        true
    }

    /// False at the end.
    fn move_gap_right(&mut self) -> bool {
        let Some(character) = pop(&mut self.after) else { return false };
        self.visible_after -= usize::from(!character.deleted);
        self.before.push(character);
        true
    }
}

fn pop(characters: &mut Blocks<Character>) -> Option<Character> {
    let last = *characters.last()?;
    characters.truncate(characters.len() - 1);
    Some(last)
}

/// The digest of a character and its left neighbour.
fn link(left: Option<Stamp>, character: &Character) -> u64 {
    digest_of((left, character))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    /// The text by its definition: each character is followed by those that were typed after it, the latest first.
    fn defined_letters(text: &Text, parent: Option<Stamp>) -> String {
        let edits = || text.edits.iter().map(|edit| edit.what);
        let mut children = collect(edits().filter_map(|edit| match edit {
            Edit::Insert(character) if character.parent == parent => Some(character),
            _ => None,
        }));
        children.sort_by_key(|child| std::cmp::Reverse(child.stamp));

        let mut letters = String::new();
        for child in children {
            if !edits().any(|edit| matches!(edit, Edit::Delete(stamp) if stamp == child.stamp)) {
                letters.push(child.letter);
            }
            letters += &defined_letters(text, Some(child.stamp));
        }
        letters
    }

    #[test]
    fn long_texts_follow_the_definition_and_merge_to_one_fingerprint() {
        let params = Crdt::default();
        let rng = &mut Rng::stream(Seed(1), Purpose::Faults);
        for merges_one_in in [2, 10, 100, 1_000] {
            let mut texts: [Text; 3] = Default::default();
            for _ in 0..1_200 {
                let index = rng.below(3) as usize;
                let node = NodeId(index as u16);
                if rng.below(merges_one_in) == 0 {
                    let theirs = texts[rng.below(3) as usize].clone();
                    texts[index].merge(&theirs, &params);
                } else if rng.below(3) == 0 {
                    texts[index].erase(&params, node);
                } else {
                    texts[index].type_letter(&params, node, char::from(b'A' + rng.below(26) as u8));
                }
            }

            let originals = texts.clone();
            for text in &mut texts {
                originals.iter().for_each(|theirs| text.merge(theirs, &params));
            }
            for text in originals.iter().chain(&texts) {
                assert_eq!(text.letters().collect::<String>(), defined_letters(text, None));
            }
            assert!(texts.iter().all(|text| text.fingerprint == texts[0].fingerprint));
        }
    }
}
