//! Planted bugs, which the properties must catch.

use super::{Node, Reply, ZookeeperElection};
use crate::shared::service::{Answer, Message, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const LEADER_CRASHES: &str = "pattern zookeeper-election\nat 2s crash c0\nuntil 20s";

impl Planted for ZookeeperElection {
    const BUGS: &'static [Bug<ZookeeperElection>] = &[
        Bug {
            property: "one-notified",
            what: "The list of children ends after its first znode",
            scenario: LEADER_CRASHES,
            mutation: Mutation::Alter(|message| {
                if let Message::Answer(_, Answer::Reply(Reply::Children(znodes))) = message {
                    znodes.truncate(1);
                }
            }),
        },
        Bug {
            property: "lowest-leads",
            what: "A candidate assumes that the numbers of znodes have no gaps",
            scenario: "pattern zookeeper-election\nat 2s crash c1\nuntil 8s",
            mutation: Mutation::Message(|params, node, disk, (from, mut message), cx| {
                if let Node::Candidate(candidate) = node
                    && let Message::Answer(_, Answer::Reply(Reply::Children(znodes))) = &mut message
                {
                    znodes.retain(|znode| znode + 1 == candidate.znode);
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "leader-found",
            what: "A candidate ignores its watch",
            scenario: LEADER_CRASHES,
            mutation: Mutation::Discard(|message| {
                matches!(message, Message::Answer(_, Answer::Reply(Reply::Deleted(_))))
            }),
        },
        Bug {
            property: "stops-in-time",
            what: "A candidate renews its session when it sends a ping, without a response",
            scenario: "pattern zookeeper-election\nat 2s partition c0 | s0 s1 s2 c1 c2\nuntil 8s",
            mutation: Mutation::Timer(|params, node, disk, timer, cx| {
                if let (Node::Candidate(candidate), Timer::Request) = (&mut *node, timer) {
                    candidate.connection.until = cx.monotonic() + params.session_timeout;
                }
                params.on_timer(node, disk, timer, cx);
            }),
        },
    ];
}
