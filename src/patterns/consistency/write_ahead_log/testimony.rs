//! For the observer: the table of the store, or what a recovery would restore.

use super::properties::{files, store};
use super::{Current, State};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(params: &Current, evidence: &Evidence<Current>, testimony: &mut Testimony) {
    let serving = store(evidence.cluster).filter(|store| store.state == State::Serving);
    let table = match serving {
        Some(store) => Some(store.table.clone()),
        None => files(evidence.cluster).after_power_failure().recoverable(params.checksums),
    };
    let read = |key| Some((key, table.as_ref()?.get(&key).map(|write| write.value)));
    let held = collect((b'a'..=b'z').map(Key).filter_map(read));

    let properties = &["durable", "survives-bit-flip", "no-garbage"];
    // The properties judge a flipped bit only once a recovery has read it.
    testimony.count(
        "write",
        Rule::LostWrites(held),
        if serving.is_some() { properties } else { &[] },
    );
    testimony.count("read", Rule::StaleValues { tombstone: None }, properties);
}
