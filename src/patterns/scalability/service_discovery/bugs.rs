//! Planted bugs, which the properties must catch.

use super::{Message, Node, ServiceDiscovery, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// An instance crashes, and comes back when the registry has forgotten it.
const CRASH: &str = "\
pattern service-discovery check_interval=1s check_timeout=500ms deregister_after=1s refresh=200ms every=100ms
at 2s crash i1
at 8s restart i1
until 20s";

/// An instance stops just after a DNS cache has got its address.
const STOP: &str = "pattern service-discovery mode=dns clients=1 ttl=4s every=100ms\nat 0.5s input i0 stop\nuntil 12s";

impl Planted for ServiceDiscovery {
    const BUGS: &'static [Bug<ServiceDiscovery>] = &[
        Bug {
            property: "old-list",
            what: "A cache keeps an answer for a fifth longer than its time to live.",
            scenario: STOP,
            mutation: Mutation::Params(|params| params.ttl = ms(4_800)),
        },
        Bug {
            property: "dead-instance",
            what: "The registry waits three seconds too long for the response to a check.",
            scenario: CRASH,
            mutation: Mutation::Params(|params| {
                params.check_timeout = params.check_timeout + secs(3);
            }),
        },
        Bug {
            property: "stopped-instance",
            what: "An instance drains as if its clients renewed their lists every moment.",
            scenario: STOP,
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                let ttl = if let Message::Deregistered(_) = message { ms(100) } else { params.ttl };
                ServiceDiscovery { ttl, ..*params }.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "all-listed",
            what: "The registry accepts only the first registration of an instance.",
            scenario: CRASH,
            mutation: Mutation::Discard(|message| matches!(message, Message::Register(2..))),
        },
        Bug {
            property: "calls-succeed",
            what: "Clients wait forever for a call to a crashed instance.",
            scenario: "\
pattern service-discovery check_interval=1s check_timeout=500ms refresh=200ms every=100ms
at 2s crash i1
until 20s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Call),
        },
        Bug {
            property: "in-turn",
            what: "The round robin starts again with every refresh of the list.",
            scenario: "pattern service-discovery refresh=200ms every=100ms\nuntil 3s",
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Client(_, copy), Message::Instances { .. }) = (&mut *node, message) {
                    copy.sent = 0;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
    ];
}
