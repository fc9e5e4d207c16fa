//! For the observer: the values of each key on the shards, or else in transfers between them.

use super::Sharding;
use super::map::{KeyId, letter};
use super::message::Message;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(params: &Sharding, evidence: &Evidence<Sharding>, testimony: &mut Testimony) {
    let mut held = Vec::new();
    for key in 0..params.keys as KeyId {
        held.extend(copies(evidence, key).into_iter().map(|value| (letter(key), value)));
    }
    testimony.count("write", Rule::LostWrites(held), &["no-key-lost", "one-owner", "linearizable"]);
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
}

/// The value of each copy of a key.
fn copies(evidence: &Evidence<Sharding>, key: KeyId) -> Vec<Option<u32>> {
    let cluster = evidence.cluster;
    let mut values =
        collect(cluster.ids().filter_map(|id| Some(cluster.disk(id).items.get(&key)?.value)));
    if values.is_empty() {
        // Unless a transfer still carries it, the key is known to be gone, and its writes with it.
        values.push(None);
        for message in &evidence.in_flight {
            let Message::Transfer(_, items) = message else { continue };
            let carried = items.iter().filter(|(moved, _)| *moved == key);
            values.extend(carried.map(|(_, item)| item.value));
        }
    }
    values
}
