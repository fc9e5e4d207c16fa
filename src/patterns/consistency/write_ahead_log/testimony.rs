//! Tells the observer, which counts the harm to clients, the value of each key, so that it can find lost writes and
//! stale reads. Each `count` names a harm, the rule that finds it, and the properties that deny it.

use super::properties::{files, store};
use super::{State, WriteAheadLog};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &WriteAheadLog,
    evidence: &Evidence<WriteAheadLog>,
    testimony: &mut Testimony,
) {
    // The values are those of the store, or else those that a recovery would restore. If a recovery would refuse to
    // start, there is no table, and no key is judged.
    let serving = store(evidence.cluster).filter(|store| store.state == State::Serving);
    let table = match serving {
        Some(store) => Some(store.table.clone()),
        None => files(evidence.cluster).after_power_failure().recoverable(params.checksums),
    };
    let read = |key| Some((key, table.as_ref()?.get(&key).map(|write| write.value)));
    let held = collect((b'a'..=b'z').map(Key).filter_map(read));

    let properties = &["durable", "survives-bit-flip", "no-garbage"];
    // An acknowledged write is lost if its key has an older value. The properties judge a flipped bit only once a
    // recovery has read it, so they deny a loss only while the store serves.
    let deny_loss: &[&str] = if serving.is_some() { properties } else { &[] };
    testimony.count("write", Rule::LostWrites(held), deny_loss);

    // A read is stale if an acknowledged write had replaced its value before it began. There are no deletes.
    testimony.count("read", Rule::StaleValues { tombstone: None }, properties);
}
