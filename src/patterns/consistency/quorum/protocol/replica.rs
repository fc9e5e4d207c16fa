//! A node of the ring as a store. It keeps the keys of which it is a replica, and hints for other replicas.

use super::coordinator::Coordinated;
use super::merkle::Repairs;
use super::tombstones::Grace;
use super::*;
use crate::quorum::testimony;
use pattern::clients::witness;

// The state diagram, with tones and places. It sums up the disk, and no rule depends on it.
states! {
    /// What a node stores.
    pub enum State {
        Empty: Quiet at (12, 60);
        /// One version of each key.
        Agreed = "One version": Good at (50, 20);
        /// A key has several concurrent versions.
        Siblings: Trying at (88, 60);
    }
    moves {
        Empty -> Agreed: "write"; Empty -> Siblings: "read repair";
        Agreed -> Siblings: "concurrent write"; Siblings -> Agreed: "merged";
        Agreed -> Empty: "purged"; Siblings -> Empty: "purged";
    }
}

/// The volatile state of a node.
#[derive(Clone, Debug, Hash)]
pub struct Replica {
    pub(crate) state: State,
    /// The requests that it coordinates.
    pub(crate) requests: Vec<Coordinated>,
    pub(crate) repairs: Repairs,
    pub(super) grace: Grace,
}

impl Replica {
    pub(super) fn boot(cx: &mut Context) -> Replica {
        cx.set_timer(Timer::HandOff, cx.params().hand_off_every);
        maintenance::start_tasks(cx);
        let (requests, repairs, grace) = Default::default();
        Replica { state: State::of(cx.disk), requests, repairs, grace }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Request(serial, op) => self.coordinate(from, serial, op, cx),
            Message::Store(copy) | Message::Hint(copy) => {
                keep(&copy, cx);
                cx.send(from, Message::Stored(copy));
            }
            Message::Stored(copy) => {
                forget_hint(&copy, cx);
                self.on_stored(from, &copy, cx);
            }
            Message::Read(client, serial, key) => {
                cx.send(from, Message::Found(client, serial, local_versions(key, cx)));
            }
            Message::Found(client, serial, versions) => {
                if let Some(slot) = self.find(client, serial) {
                    self.on_answer(slot, from, versions, cx);
                }
            }
            Message::Hashes(hashes) => self.repairs.on_hashes(from, &hashes, cx),
            Message::Ranges(leaves, rows) => merkle::on_ranges(from, &leaves, &rows, cx),
            Message::Tombstone { round, key, tombstone, is_first } => {
                self.clear(key, &tombstone, is_first, cx);
                cx.send(from, Message::Cleared(round, key, tombstone));
            }
            Message::Cleared(round, key, tombstone) => {
                self.grace.on_cleared(from, round, key, &tombstone)
            }
            // This is for clients.
            Message::Response(..) => {}
        }
        self.state = State::of(cx.disk);
    }
}

pub(super) fn keep(copy: &Copy, cx: &mut Context) {
    for version in &copy.versions.0 {
        store(copy.replica, copy.key, version, cx);
    }
}

/// Writes a version to disk: into this node's own data if it is that replica, and otherwise as a hint.
pub(super) fn store(replica: NodeId, key: Key, version: &Version, cx: &mut Context) {
    let params = cx.params();
    let Context { disk, cx, .. } = cx;
    let stored = if replica == cx.me() {
        disk.versions.get_or_insert_with(key, Siblings::default)
    } else {
        disk.hints.get_or_insert_with((replica, key), Siblings::default)
    };
    testimony::arrival(params, key, stored, version).into_iter().for_each(|seen| witness(cx, seen));
    stored.add(version, params);
}

/// What this node answers to a read. It includes the hints, which are all that a stand-in has.
pub(super) fn local_versions(key: Key, cx: &Context) -> Siblings {
    let mut versions = cx.disk.versions.get(&key).cloned().unwrap_or_default();
    cx.disk.hints_of(key).for_each(|(_, hint)| versions.merge(hint, cx.params()));
    versions
}

/// Hinted handoff. Without this safeguard, a replica that has missed a write stays stale until a repair reaches it.
pub(super) fn hand_off(cx: &mut Context) {
    cx.set_timer(Timer::HandOff, cx.params().hand_off_every);
    if cx.params().hands_off {
        let Context { disk, cx, .. } = cx;
        for &((replica, key), ref hint) in disk.hints.iter() {
            cx.send(replica, Message::Store(Copy { replica, key, versions: hint.clone() }));
        }
    }
}

/// The replica has stored this copy, or a stand-in has taken it over. A hint that has more in it must stay.
fn forget_hint(stored: &Copy, cx: &mut Context) {
    let id = (stored.replica, stored.key);
    if cx.disk.hints.get(&id).is_some_and(|hint| stored.versions.has_all(hint, cx.params())) {
        cx.disk.hints.remove(&id);
    }
}

impl Disk {
    /// The hints about a key, each with its replica.
    pub(crate) fn hints_of(&self, key: Key) -> impl Iterator<Item = (NodeId, &Siblings)> {
        let hints = self.hints.iter().filter(move |((_, hinted), _)| *hinted == key);
        hints.map(|((replica, _), hint)| (*replica, hint))
    }
}

impl State {
    pub(super) fn of(disk: &Disk) -> State {
        match disk.versions.iter().map(|(_, siblings)| siblings.0.len()).max() {
            None => State::Empty,
            Some(0 | 1) => State::Agreed,
            Some(_) => State::Siblings,
        }
    }
}
