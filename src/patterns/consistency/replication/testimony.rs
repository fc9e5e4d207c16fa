//! Tells the observer, which counts the harm to clients, which writes the database holds. To the observer, a write
//! appends an `Item`, its number, to the list of its client. Each `count` names a harm, the rule that finds it, and the
//! properties that deny it. `allowed_by` names a setting that accepts the harm.

use super::{Message, Mode, Replication};
use kernel::history::Key;
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::prelude::*;

pub(super) fn give(
    params: &Replication,
    evidence: &Evidence<Replication>,
    testimony: &mut Testimony,
) {
    let log = surviving_log(params, evidence);
    let without_waiting = match params.mode {
        Mode::Async => Some("mode=async"),
        _ => (params.fallback > Duration::ZERO).then_some("the fallback timeout"),
    };

    // An acknowledged write is lost if the log lacks it. Without a log (`None`), this cannot be judged yet.
    testimony
        .count("write", Rule::LostItems(log.clone()), &["acknowledged-stay", "async-durability"])
        .allowed_by(without_waiting);

    // The log may also have a write twice, or after a later one. These rules take any number of logs.
    let logs = Vec::from_iter(log);
    testimony.count("write", Rule::Duplicated(logs.clone()), &[]);
    testimony.count("write", Rule::Reordered(logs), &[]);

    // A read is stale if it lacks a write that was acknowledged before it began.
    testimony.count("read", Rule::StaleLists, &["fresh-reads"]);
}

/// The log of the latest primary, while that is in charge or all servers agree. Otherwise it depends on the next
/// failover which writes survive.
fn surviving_log(params: &Replication, evidence: &Evidence<Replication>) -> Option<Vec<Item>> {
    let Evidence { cluster, audit, in_flight, .. } = evidence;
    let primary = audit.primary.id;
    let is_in_charge = cluster.node(primary).is_some()
        && cluster.disk(primary).server.config.epoch == audit.primary.epoch;

    let writes = |id| cluster.disk(id).server.log.iter().map(|entry| entry.write);
    let is_shipping = in_flight.iter().any(|message| matches!(message, Message::Append(..)));
    let is_settled = !is_shipping && params.servers().all(|id| writes(id).eq(writes(primary)));

    let items = writes(primary).map(|write| (Key(write.letter()), write.number));
    (is_in_charge || is_settled).then(|| collect(items))
}
