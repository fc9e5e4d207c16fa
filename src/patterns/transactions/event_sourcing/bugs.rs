//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::{Command, Entry, EventSourcing, Message, Node};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const RACE: &str = "\
pattern event-sourcing every=0ms
network latency=10ms
at 0.1s input s0 open a
at 0.2s input s0 deposit 100 to a
at 0.5s input s0 withdraw 80 from a
at 0.5s input s1 withdraw 80 from a
until 2s";

impl Planted for EventSourcing {
    const BUGS: &'static [Bug<EventSourcing>] = &[
        Bug {
            property: "no-lost-update",
            what: "The store appends an event although it reports a conflict.",
            scenario: RACE,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Append(_, account, change) = message
                    && change.expected < disk.events.version(account)
                {
                    let entry = Entry { change, at: cx.now(), service: from };
                    let _ = disk.events.append(account, None, entry);
                    return cx.send(from, Message::Conflict(0));
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "fold",
            what: "A service starts from a balance of 1.",
            scenario: RACE,
            mutation: Mutation::Alter(|message| {
                if let Message::Events(_, snapshot, _) = message {
                    snapshot.balance += 1;
                }
            }),
        },
        Bug {
            property: "durable",
            what: "The store acknowledges events without appending them.",
            scenario: RACE,
            mutation: Mutation::Reply(|message| match message {
                Message::Append(request, _, change) => {
                    Some(Message::Appended(request, change.expected + 1))
                }
                _ => None,
            }),
        },
        Bug {
            property: "valid-decisions",
            what: "A service decides on a withdrawal as if it were a fee, which needs no money.",
            scenario: RACE,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                let swap = |node: &mut Node, from, to| {
                    if let Node::Service(service) = node
                        && let Some(running) = service.requests.waiting_mut()
                        && running.order.command == from
                    {
                        running.order.command = to;
                    }
                };
                if let Message::Events(..) = message {
                    swap(node, Command::Withdraw(80), Command::Charge(80));
                }
                params.on_message(node, disk, from, message, cx);
                swap(node, Command::Charge(80), Command::Withdraw(80));
            }),
        },
        Bug {
            property: "progress",
            what: "The store reports a conflict for every event.",
            scenario: RACE,
            mutation: Mutation::Reply(|message| match message {
                Message::Append(request, ..) => Some(Message::Conflict(request)),
                _ => None,
            }),
        },
    ];
}
