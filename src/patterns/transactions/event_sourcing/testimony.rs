//! What the observer needs to find lost and duplicated commands: the account and amount of each stored event.

use super::EventSourcing;
use super::protocol::account::Event;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &EventSourcing,
    evidence: &Evidence<EventSourcing>,
    testimony: &mut Testimony,
) {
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
