//! Counts the harm to clients: successful commands that the event store lacks, commands that it has twice, and
//! withdrawals that have overdrawn their account.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

use super::EventSourcing;
use super::protocol::account::Event;
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &EventSourcing,
    evidence: &Evidence<EventSourcing>,
    testimony: &mut Testimony,
) {
    // The history names a command by its account, which is the event's stream, and its amount.
    let log = collect(evidence.cluster.disk(params.store()).events.after(0).map(|recorded| {
        let event = recorded.event.change.event;
        (recorded.stream, event.change().unsigned_abs() as u32)
    }));

    testimony.count("command", Rule::LostItems(Some(log.clone())), &["durable"]);
    testimony.count("command", Rule::Duplicated(vec![log]), &["durable"]);

    let unfunded = Rule::Invalid(overdrafts(params, evidence));
    testimony
        .count("withdrawal", unfunded, &["no-lost-update", "fold", "valid-decisions", "durable"])
        .verb("paid out without funds")
        .assumes_disks();
}

/// How many withdrawals have exceeded the balance. Fees are left out, since old releases are
/// known to ignore them.
fn overdrafts(params: &EventSourcing, evidence: &Evidence<EventSourcing>) -> u32 {
    let mut balances = VecMap::default();
    let mut overdrafts = 0;
    for recorded in evidence.cluster.disk(params.store()).events.after(0) {
        let event = recorded.event.change.event;
        if matches!(event, Event::FeeCharged(_)) {
            continue;
        }
        let balance = balances.get_or_insert_with(recorded.stream, || 0);
        *balance += event.change();
        overdrafts += u32::from(event.change() < 0 && *balance < 0);
    }
    overdrafts
}
