//! Planted bugs, which the properties must catch.

use super::protocol::Duty;
use super::{DbLockElection, Instance, Message, Node};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for DbLockElection {
    const BUGS: &'static [Bug<DbLockElection>] = &[
        Bug {
            property: "leases-disjoint",
            what: "An INSERT takes the row as soon as one renewal is overdue.",
            scenario: "pattern db-lock-election\nat 2.5s crash i0\nuntil 7s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Insert = message {
                    disk.row.take_if(|row| row.is_over(cx.now() + params.lease - params.renew * 2));
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "steps-down",
            what: "The driver reports an UPDATE of no rows as a success.",
            scenario: "pattern db-lock-election\nat 2.1s pause i0\nat 6.5s resume i0\nuntil 8s",
            mutation: Mutation::Alter(|message| {
                if let Message::NoRow(term) = *message {
                    *message = Message::Updated(term);
                }
            }),
        },
        Bug {
            property: "job-once",
            what: "A new leader does not read which job was run last.",
            scenario: "pattern db-lock-election\nat 5.5s crash i0\nuntil 9.9s",
            mutation: Mutation::Alter(|message| {
                if let Message::Inserted(_, last_job) = message {
                    *last_job = 0;
                }
            }),
        },
        Bug {
            property: "leader-found",
            what: "An INSERT that does not get the row extends its lease.",
            scenario: "pattern db-lock-election\nat 2.5s crash i0\nuntil 13s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Message::Insert, Some(row)) = (message, &mut disk.row) {
                    row.until = cx.now() + params.lease;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "jobs-finish",
            what: "The database acknowledges a result without storing it.",
            scenario: "pattern db-lock-election\nuntil 24s",
            mutation: Mutation::Reply(|message| match message {
                Message::Result(_, job) => Some(Message::Stored(job)),
                _ => None,
            }),
        },
        Bug {
            property: "assignments-fenced",
            what: "A worker does not keep the highest term across a restart.",
            scenario: "pattern db-lock-election instances=2 workers=2\nat 1.5s cut d0-i0\n\
                       at 5.5s crash w0\nat 5.6s restart w0\nuntil 8s",
            mutation: Mutation::<Self>::After(|_, node, disk, (), _| {
                if let Node::Instance(Instance { duty: Duty::Worker(worker), .. }) = node
                    && worker.leader.is_none()
                {
                    disk.highest_term = 0;
                }
            }),
        },
        Bug {
            property: "partitions-assigned",
            what: "The leader never notices that a worker's heartbeats have stopped.",
            scenario: "pattern db-lock-election workers=2\nat 1.5s crash w0\nuntil 20s",
            mutation: Mutation::<Self>::After(|_, node, _, (), cx| {
                if let Node::Instance(Instance { duty: Duty::Assigner(last_heard), .. }) = node {
                    last_heard.fill(cx.monotonic());
                }
            }),
        },
    ];
}
