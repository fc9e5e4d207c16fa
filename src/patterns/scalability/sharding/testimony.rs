//! Tells the observer, which counts the harm to clients, the value of every copy of each key, so that it can find lost
//! writes and stale reads. Each `count` names a harm, the rule that finds it, and the properties that deny it.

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
    // An acknowledged write is lost if its key has an older value.
    testimony.count("write", Rule::LostWrites(held), &["no-key-lost", "one-owner", "linearizable"]);
    // A read is stale if an acknowledged write had replaced its value before it began. There are no deletes.
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
}

/// The value of each copy of a key: on the shards' disks, or else in transfers. `None` is the value before any write.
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
