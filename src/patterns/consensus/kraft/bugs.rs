//! Planted bugs. Each changes how nodes handle events, and names a scenario in which its property must then break.

use super::metadata::Record;
use super::{Kraft, Message, Node, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Kraft {
    const BUGS: &'static [Bug<Kraft>] = &[
        Bug {
            property: "one-leader",
            what: "a controller votes twice in an epoch",
            scenario: "\
pattern kraft
network latency=10ms
at 1s cut c1-c2
at 1s crash c0
at 1.1s restart c0
at 1.15s fire c1 fetch-timeout
at 1.15s fire c2 fetch-timeout
until 2s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| disk.vote = None),
        },
        Bug {
            property: "committed-kept",
            what: "a replica stores another record than the leader has sent",
            scenario: "pattern kraft\nuntil 1s",
            mutation: Mutation::Alter(|message| {
                if let Message::FetchResponse { records, .. } = message {
                    records.iter_mut().for_each(|entry| entry.record = Record::LeaderChange);
                }
            }),
        },
        Bug {
            property: "newest-leader",
            what: "the consumer forgets the newest epoch when it looks for another broker",
            scenario: "\
pattern kraft
network latency=10ms
at 1s partition b0 | c0 c1 c2
at 2.1s cut r0-b0
at 3s heal r0-b0
at 3.1s crash b1 b2
until 5s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                if let Node::Consumer(consumer) = node
                    && consumer.served.is_none()
                {
                    consumer.epoch = 0;
                }
                params.on_timer(node, disk, timer, cx);
            }),
        },
        Bug {
            property: "partition-led",
            what: "the leader never fences a broker that stays cut off",
            scenario: "pattern kraft\nnetwork latency=10ms\nat 1s partition b0 | c0 c1 c2\nuntil 11s",
            mutation: Mutation::DiscardTimer(|timer| matches!(timer, Timer::Session(_))),
        },
        Bug {
            property: "partition-led",
            what: "a controller that hears nobody starts elections without a pre-vote, so no session ever ends",
            scenario: "pattern kraft session_timeout=2s\nnetwork latency=10ms\nat 1s cut c0>c2 c1>c2\nat 1s crash b0\nuntil 14s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                params.on_timer(node, disk, timer, cx);
                // Controller c2 acts as if c0 had granted its pre-vote.
                if timer == Timer::Timeout && cx.me() == NodeId(2) {
                    let grant = Message::PreVoteGranted(disk.epoch);
                    params.on_message(node, disk, NodeId(0), grant, cx);
                }
            }),
        },
        Bug {
            property: "consumer-served",
            what: "the consumer keeps asking a broker that stays down",
            scenario: "pattern kraft\nat 1s crash b0\nuntil 12s",
            mutation: Mutation::<Self>::After(|params, node, _, (), _| {
                if let Node::Consumer(consumer) = node {
                    // This is b0: the ids of the brokers follow those of the controllers.
                    consumer.broker = NodeId(params.controllers);
                }
            }),
        },
    ];
}
