//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::{Event, Message, Node, SagaChoreography, What};
use kernel::vec_map::VecMap;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const ONE_SAGA: &str = "\
pattern saga-choreography every=0ms
at 0.1s input c0 begin
until 8s";

impl Planted for SagaChoreography {
    const BUGS: &'static [Bug<SagaChoreography>] = &[
        Bug {
            property: "all-or-nothing",
            what: "Services publish their steps without storing them.",
            scenario: ONE_SAGA,
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| disk.effects = VecMap::default()),
        },
        Bug {
            property: "exactly-once",
            what: "A service applies its step twice.",
            scenario: ONE_SAGA,
            mutation: Mutation::<Self>::After(|_, node, disk, (), _| {
                if let Node::Service(service) = node
                    && let Some(effect) = service.last.0.and_then(|id| disk.effects.get_mut(&id))
                {
                    effect.done = 2;
                }
            }),
        },
        Bug {
            property: "ends",
            what: "The bus confirms the events of the last service without storing them.",
            scenario: ONE_SAGA,
            mutation: Mutation::Reply(|message| match message {
                Message::Publish(event @ Event { step: 2, .. }) => Some(Message::Published(event)),
                _ => None,
            }),
        },
        Bug {
            property: "progress",
            what: "The last service refuses every step.",
            scenario: "pattern saga-choreography\nuntil 20s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Node::Service(service) = node
                    && let Message::Deliver(Event { step: 1, what: What::Done, .. }, ..) = message
                {
                    service.refuses = cx.me() == params.service(2);
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
    ];
}
