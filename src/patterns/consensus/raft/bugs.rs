//! Planted bugs. Each changes how nodes handle events, and names a scenario in which its property must then break.

use super::log::Log;
use super::machine::Op;
use super::message::{Message, Reply};
use super::server::{Role, respond_to_client};
use super::{Context, Node, Raft, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The first leader is cut off with an entry that is never committed, and the second one commits two others.
const REPLACED: &str = "\
pattern raft nodes=3 request_every=0ms election_timeout=5..6s
at 0.05s input n0 timeout
at 0.2s partition n0 c0 | n1 n2
at 0.3s input n0 put x=1
at 0.5s input n1 timeout
at 0.7s input n1 put x=2
at 0.8s input n1 put y=3
at 1s input c0 get x
at 1.2s heal
until 3s";

const LEADER_CRASHES: &str = "\
pattern raft nodes=3
at 0.05s input n0 timeout
at 1s crash n0
until 8s";

impl Planted for Raft {
    const BUGS: &'static [Bug<Raft>] = &[
        Bug {
            property: "election-safety",
            what: "A candidate counts every response as a vote",
            scenario: "pattern raft nodes=3\nat 50ms input n0 timeout\nat 50ms input n1 timeout\nuntil 2s",
            mutation: Mutation::Alter(|message| {
                if let Message::RequestVoteResponse { granted, .. } = message {
                    *granted = true;
                }
            }),
        },
        Bug {
            property: "leader-append-only",
            what: "A leader rolls back what is not committed by its next heartbeat",
            scenario: REPLACED,
            mutation: Mutation::<Raft>::Timer(|params, node, disk, timer, cx| {
                params.on_timer(node, disk, timer, cx);
                if let (Node::Server(server), Timer::Heartbeat) = (node, timer) {
                    let committed = collect(disk.log.from(1, server.commit as usize).copied());
                    disk.log = Log::default();
                    disk.log.merge(0, &committed);
                }
            }),
        },
        Bug {
            property: "log-matching",
            what: "A follower stores a batch of entries in the wrong order",
            scenario: REPLACED,
            mutation: Mutation::Alter(|message| {
                if let Message::AppendEntries { entries, .. } = message {
                    entries.reverse();
                }
            }),
        },
        Bug {
            property: "leader-completeness",
            what: "A follower acknowledges entries without storing them",
            scenario: LEADER_CRASHES,
            mutation: Mutation::<Raft>::Message(|params, node, disk, (from, message), cx| {
                let before =
                    matches!(message, Message::AppendEntries { .. }).then(|| disk.log.clone());
                params.on_message(node, disk, from, message, cx);
                if let Some(before) = before {
                    disk.log = before;
                }
            }),
        },
        Bug {
            property: "state-machine-safety",
            what: "A follower takes the leader's commit index before the consistency check",
            scenario: REPLACED,
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Server(server), Message::AppendEntries { commit, .. }) =
                    (&mut *node, &message)
                {
                    server.commit_up_to(*commit, &mut Context::new(params, disk, cx));
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "linearizable",
            what: "Any server responds to a read from its own state machine",
            scenario: REPLACED,
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                if let Node::Server(server) = node
                    && let Message::ClientRequest(read) = &message
                    && let Op::Get(key) = read.op
                {
                    let reply = Reply::Done(server.machine.get(key));
                    respond_to_client(from, read, reply, &mut Context::new(params, disk, cx));
                } else {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
        Bug {
            property: "leader-elected",
            what: "A candidate waits for its votes forever",
            scenario: "pattern raft nodes=3\nat 0s partition n0 | n1 | n2\nat 1s heal\nuntil 6s",
            mutation: Mutation::Timer(|params, node, disk, timer, cx| {
                if !matches!(node, Node::Server(server) if matches!(server.role, Role::Candidate(..)))
                {
                    params.on_timer(node, disk, timer, cx);
                }
            }),
        },
        Bug {
            property: "commands-answered",
            what: "A client does not retry after a timeout",
            scenario: LEADER_CRASHES,
            mutation: Mutation::DiscardTimer(|timer| matches!(timer, Timer::Request(_))),
        },
        Bug {
            property: "undisturbed",
            what: "A server counts every response as a pre-vote",
            scenario: "pattern raft pre_vote=on\nat 50ms input n0 timeout\nat 1s cut n0>n4\nuntil 3s",
            mutation: Mutation::Alter(|message| {
                if let Message::PreVoteResponse { granted, .. } = message {
                    *granted = true;
                }
            }),
        },
    ];
}
