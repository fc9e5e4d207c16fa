//! Counts the harm to clients: successful commands that the event store lacks, and commands that it has twice.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

use super::EventSourcing;
use super::protocol::account::Event;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &EventSourcing,
    evidence: &Evidence<EventSourcing>,
    testimony: &mut Testimony,
) {
    // The history names a command by its account, which is the event's stream, and its amount.
    let log = collect(evidence.cluster.disk(params.store()).events.after(0).map(|recorded| {
        let amount = match recorded.event.change.event {
            Event::AccountCreated => 0,
            Event::MoneyDeposited(amount)
            | Event::MoneyWithdrawn(amount)
            | Event::FeeCharged(amount) => amount,
            Event::BalanceChanged(change) => change.unsigned_abs(),
        };
        (recorded.stream, amount)
    }));

    testimony.count("command", Rule::LostItems(Some(log.clone())), &["durable"]);
    testimony.count("command", Rule::Duplicated(vec![log]), &["durable"]);
}
