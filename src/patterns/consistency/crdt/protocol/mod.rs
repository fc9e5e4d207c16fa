//! Conflict-free replicated data types (CRDTs): replicas change data on their own, and merging loses nothing.
//!
//! After M. Shapiro, N. Preguiça, C. Baquero and M. Zawirski, *A Comprehensive Study of Convergent and
//! Commutative Replicated Data Types* (INRIA, 2011).
//!
//! # How it works
//!
//! Each replica has a copy on disk, which its users change without coordination. After each change, and at intervals,
//! it sends its whole state to other replicas, which **merge** it into their own. Merging is commutative, associative
//! and idempotent, so messages may be lost, duplicated and reordered: replicas with the same changes show the same
//! value. The parameter `data_type` chooses what they share:
//!
//! * A **G-counter** has an entry for each replica, and a merge takes the maximum of each. Its value is their sum. A
//!   **PN-counter** is two G-counters: one for increments and one for decrements.
//! * An **OR-set** (observed-remove set) tags each addition with a unique id. A removal only removes the additions that
//!   its replica has seen, so a concurrent addition wins.
//! * An **LWW-register** (last writer wins) keeps the value with the latest wall-clock time, and discards the others.
//! * An **RGA** (replicated growable array) is a text. Each character names the one after which it was typed, and
//!   logical timestamps order those that follow the same one. It is in `text.rs`.
//!
//! `doc.md` says where this differs from its sources.

mod text;

use std::sync::Arc;

use super::{Context, Crdt, Input, Metric, Type, testimony};
use crate::shared::gossip::{self, OperationId, State};
use crate::shared::lag;
use crate::shared::versions::VersionVector;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use text::Text;

messages! {
    /// A message between replicas.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A replica sends its state after each change, and from time to time.
        State(Contents), Dart, Leading;
        /// The other one has merged it, and responds with the result.
        Merged(Contents), Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// It is time to send the state again, because messages can be lost.
        Gossip = "next gossip";
        /// A user changes something.
        Workload = "next change";
    }
}

/// What a running replica keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// How many of its changes each other replica is known to have. Only `state` depends on this.
    others: gossip::Shared,
    /// Selects the next partner for gossip, in round-robin order.
    round: u16,
    pub(super) state: State,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(super) contents: Contents,
    /// The changes by the users of this replica, for checks and views.
    pub(super) done: Vec<Input>,
}

/// The state that replicas send each other and merge. A run uses `known`, and the fields of one data type.
#[derive(Clone, Debug, Default, Hash)]
pub struct Contents {
    /// The version vector: how many changes of each replica this state contains.
    pub(super) known: VersionVector,
    /// Counters: the increments of each replica.
    added: VersionVector,
    /// PN-counter: the decrements of each replica.
    subtracted: VersionVector,
    /// OR-set: the items, each tagged with the change that added it.
    pub(super) items: VecMap<OperationId, char>,
    /// LWW-register: the latest write.
    written: Option<Write>,
    /// RGA: all characters that were ever typed. Messages share them with their sender.
    pub(super) text: Arc<Text>,
}

/// A write to the register. The node breaks ties, so that all replicas choose the same winner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Write {
    at: Time,
    node: NodeId,
    letter: char,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        cx.set_staggered(Timer::Gossip, cx.params().gossip_every);
        cx.set_staggered(Timer::Workload, cx.params().change_every);
        let mut node = Node { others: gossip::Shared::default(), round: 0, state: State::Shared };
        node.report(cx);
        node
    }

    /// A user changes this replica's copy, which then goes to all other replicas.
    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        let params = cx.params();
        let me = cx.me();
        let contents = &mut cx.disk.contents;
        match (params.data_type, *input) {
            (Type::GCounter | Type::PnCounter, Input::Increment) => contents.increment(params, me),
            (Type::PnCounter, Input::Decrement) => contents.decrement(params, me),
            (Type::OrSet, Input::Add(item)) => contents.add(me, item),
            (Type::OrSet, Input::Remove(item)) => contents.remove(item),
            (Type::LwwRegister, Input::Write(letter)) => {
                let now = cx.now();
                cx.disk.contents.write(now, me, letter)
            }
            (Type::Rga, Input::Type(letter)) => contents.text_mut().type_letter(params, me, letter),
            (Type::Rga, Input::Erase) => contents.text_mut().erase(params, me),
            (kind, input) => {
                return cx.note(format_args!("cannot {input}: its data type is {}", kind.word()));
            }
        }
        cx.disk.contents.known.increment(me);
        record_change(*input, cx);

        for peer in cx.peers() {
            cx.send(peer, Message::State(cx.disk.contents.clone()));
        }
        self.report(cx);
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let (Message::State(theirs) | Message::Merged(theirs)) = &message;
        self.others.hear(from, theirs.known.get(cx.me()));
        let params = cx.params();
        cx.disk.contents.merge(theirs, params);

        // The response brings the sender up to date too.
        if let Message::State(_) = message {
            cx.send(from, Message::Merged(cx.disk.contents.clone()));
        }
        self.report(cx);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Gossip => {
                cx.set_timer(Timer::Gossip, cx.params().gossip_every);
                if let Some(partner) = gossip::partner(&mut self.round, cx) {
                    cx.send(partner, Message::State(cx.disk.contents.clone()));
                }
            }
            Timer::Workload => {
                cx.set_timer(Timer::Workload, cx.params().change_every);
                let input = random_change(cx);
                cx.workload(input.to_string());
                self.on_input(&input, cx);
            }
        }
    }

    /// Updates the state and the metrics. The protocol does not depend on them.
    fn report(&mut self, cx: &mut Context) {
        let Context { disk, cx, .. } = cx;
        self.state = self.others.state(disk.done.len() as u32, cx);
        cx.measure(Metric::Ahead, (self.state == State::Ahead).into());
        lag::report_applied(cx, &disk.contents.known);
    }
}

/// Enters a change in the ledger, and keeps it for the checks.
fn record_change(input: Input, cx: &mut Context) {
    let Context { disk, cx, .. } = cx;
    lag::accept_write(cx, &disk.contents.known);
    testimony::witness_change(&disk.contents.known, cx);
    disk.done.push(input);
}

/// What users do by themselves. They choose among six letters, and one change in three takes something away.
fn random_change(cx: &mut Context) -> Input {
    let letter = char::from(b'A' + cx.rng().below(6) as u8);
    let undoes = cx.rng().below(3) == 0;
    match cx.params().data_type {
        Type::PnCounter if undoes => Input::Decrement,
        Type::GCounter | Type::PnCounter => Input::Increment,
        Type::OrSet if undoes => Input::Remove(letter),
        Type::OrSet => Input::Add(letter),
        Type::LwwRegister => Input::Write(letter),
        Type::Rga if undoes => Input::Erase,
        Type::Rga => Input::Type(letter),
    }
}

impl Contents {
    /// Takes over what another replica has.
    pub(super) fn merge(&mut self, theirs: &Contents, params: &Crdt) {
        self.added.merge(&theirs.added);
        self.subtracted.merge(&theirs.subtracted);
        self.written = self.written.max(theirs.written);
        self.merge_set(theirs, params);
        // A text is copied when it is changed, and most states bring nothing new.
        if !self.text.includes(&theirs.text) {
            self.text_mut().merge(&theirs.text, params);
        }
        // This comes last, because `merge_set` needs what each side knew before.
        self.known.merge(&theirs.known);
    }

    /// What users see.
    pub(super) fn value(&self, kind: Type) -> String {
        match kind {
            Type::GCounter | Type::PnCounter => self.total().to_string(),
            Type::OrSet => sorted_set(self.items.iter().map(|(_, item)| *item)),
            Type::LwwRegister => self.written.iter().map(|write| write.letter).collect(),
            Type::Rga => self.text.letters().collect(),
        }
    }

    /// Whether users see the same value in two states.
    pub(super) fn has_value_of(&self, other: &Contents, kind: Type) -> bool {
        match kind {
            Type::Rga => self.text.reads_like(&other.text),
            _ => self.value(kind) == other.value(kind),
        }
    }

    // Counters.

    pub(super) fn increment(&mut self, params: &Crdt, node: NodeId) {
        self.added.increment(entry_of(params, node));
    }

    fn decrement(&mut self, params: &Crdt, node: NodeId) {
        self.subtracted.increment(entry_of(params, node));
    }

    pub(super) fn total(&self) -> i64 {
        let sum = |entries: &VersionVector| entries.iter().map(|(_, n)| i64::from(n)).sum::<i64>();
        sum(&self.added) - sum(&self.subtracted)
    }

    /// What each replica has counted.
    pub(super) fn entries(&self, params: &Crdt) -> impl Iterator<Item = i64> {
        let entry = |id| i64::from(self.added.get(id)) - i64::from(self.subtracted.get(id));
        (0..params.replicas).map(NodeId).map(entry)
    }

    // The LWW-register.

    fn write(&mut self, at: Time, node: NodeId, letter: char) {
        self.written = self.written.max(Some(Write { at, node, letter }));
    }

    // The OR-set.

    fn add(&mut self, node: NodeId, item: char) {
        self.items.insert(OperationId { node, number: self.known.get(node) + 1 }, item);
    }

    fn remove(&mut self, item: char) {
        self.items.retain(|_, added| *added != item);
    }

    /// The set needs no tombstones: a replica that knows an addition, but lacks its item, has seen its removal.
    /// Without the safeguard `remembers`, a merge is a plain union, and brings removed items back.
    fn merge_set(&mut self, theirs: &Contents, params: &Crdt) {
        let is_removed = |id: OperationId, at: &Contents| {
            params.remembers && at.items.get(&id).is_none() && id.number <= at.known.get(id.node)
        };
        self.items.retain(|id, _| !is_removed(*id, theirs));
        for (id, item) in theirs.items.iter() {
            if !is_removed(*id, self) {
                self.items.insert(*id, *item);
            }
        }
    }

    // The RGA.

    fn text_mut(&mut self) -> &mut Text {
        Arc::make_mut(&mut self.text)
    }
}

/// Each replica counts in its own entry. In a shared one, the maximum would drop concurrent increments.
fn entry_of(params: &Crdt, node: NodeId) -> NodeId {
    if params.own_entries { node } else { NodeId(0) }
}

/// Each letter once, in alphabetical order.
pub(super) fn sorted_set(letters: impl Iterator<Item = char>) -> String {
    let mut letters = collect(letters);
    kernel::order::by_key(&mut letters, |letter| (*letter).into());
    letters.dedup();
    letters.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    /// Makes a random change to any of the types.
    fn change(params: &Crdt, state: &mut Contents, node: NodeId, rng: &mut Rng) {
        let letter = char::from(b'A' + rng.below(4) as u8);
        match rng.below(7) {
            0 | 1 if letter > 'A' => state.increment(params, node),
            0 | 1 => state.decrement(params, node),
            2 => state.add(node, letter),
            3 => state.remove(letter),
            4 => state.write(Time(rng.below(9)), node, letter),
            5 => state.text_mut().type_letter(params, node, letter),
            _ => state.text_mut().erase(params, node),
        }
        state.known.increment(node);
    }

    fn merged(params: &Crdt, states: &[&Contents]) -> Vec<String> {
        let mut all = Contents::default();
        states.iter().for_each(|state| all.merge(state, params));
        Type::ALL.iter().map(|kind| all.value(*kind)).collect()
    }

    #[test]
    fn merges_give_the_same_in_any_order_and_when_they_are_repeated() {
        let params = Crdt::default();
        let rng = &mut Rng::stream(Seed(1), Purpose::Faults);
        for _ in 0..500 {
            let mut states: [Contents; 3] = Default::default();
            for _ in 0..30 {
                let one = rng.below(3) as usize;
                let other = rng.below(3) as usize;
                if rng.below(4) == 0 {
                    let theirs = states[other].clone();
                    states[one].merge(&theirs, &params);
                } else {
                    change(&params, &mut states[one], NodeId(one as u16), rng);
                }
            }
            let [a, b, c] = &states;
            let all = merged(&params, &[a, b, c]);
            for order in [[a, c, b], [b, a, c], [b, c, a], [c, a, b], [c, b, a]] {
                assert_eq!(merged(&params, &order), all);
            }
            assert_eq!(merged(&params, &[a, b, a, c, b, b]), all);
            // Merging a merged state is the same as merging its parts.
            let mut two = b.clone();
            two.merge(c, &params);
            assert_eq!(merged(&params, &[a, &two]), all);
        }
    }
}
