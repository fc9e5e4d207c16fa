//! Planted bugs, which the properties must catch.

use super::{EtcdElection, Node};
use crate::shared::service::{Command, Message, Request, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const LEADER_CRASHES: &str =
    "pattern etcd-election\nnetwork latency=10ms\nat 2s crash c0\nuntil 20s";

impl Planted for EtcdElection {
    const BUGS: &'static [Bug<EtcdElection>] = &[
        Bug {
            property: "one-owner",
            what: "The server compares the revision when a transaction arrives, not when it is applied",
            scenario: LEADER_CRASHES,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, mut message), cx| {
                if let Node::Server(server) = node
                    && let Message::Request(_, Request::Command(Command::Change(put))) =
                        &mut message
                {
                    put.compares = server.store.owner.is_some();
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "stops-in-time",
            what: "A candidate renews its lease when it sends a keep-alive, without a response",
            scenario: "pattern etcd-election\nat 2s partition c0 | s0 s1 s2 c1 c2\nuntil 8s",
            mutation: Mutation::Timer(|params, node, disk, timer, cx| {
                if let (Node::Candidate(candidate), Timer::Request) = (&mut *node, timer) {
                    candidate.connection.until = cx.monotonic() + params.ttl;
                }
                params.on_timer(node, disk, timer, cx);
            }),
        },
        Bug {
            property: "leader-found",
            what: "Leases never expire",
            scenario: LEADER_CRASHES,
            mutation: Mutation::After(|params, node, _, (), cx| {
                if let Node::Server(server) = node {
                    for lease in &mut server.sessions {
                        lease.until = cx.monotonic() + params.ttl;
                    }
                }
            }),
        },
        Bug {
            property: "leader-found",
            what: "A leading server that hears nobody keeps sending heartbeats",
            scenario: "pattern etcd-election\nat 2s cut s1>s0 s2>s0\nuntil 20s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| match node {
                Node::Server(server) if server.replica.leads() && cx.me() == NodeId(0) => {
                    server.replica.ask_all(&disk.log, cx);
                    cx.set_timer(Timer::Heartbeat, params.heartbeat);
                }
                _ => params.on_timer(node, disk, timer, cx),
            }),
        },
    ];
}
