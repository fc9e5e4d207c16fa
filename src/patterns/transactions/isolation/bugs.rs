//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::{Isolation, Level, Node, Timer};
use pattern::bugs::{Bug, Mutation, Planted};

impl Planted for Isolation {
    const BUGS: &'static [Bug<Isolation>] = &[
        Bug {
            property: "no-dirty-data",
            what: "The database releases write locks after each statement.",
            scenario: "pattern isolation every=0ms\nat 1s input c0 put x=1\n\
                       at 2s input c1 put x=2, put y=2, commit\nat 3s input c0 put y=1, commit\nuntil 5s",
            mutation: Mutation::<Self>::After(|_, node, _, (), _| {
                if let Node::Database(db) = node {
                    db.active.iter_mut().for_each(|transaction| transaction.locks.clear());
                }
            }),
        },
        Bug {
            property: "snapshot-isolation",
            what: "Each statement gets a new snapshot.",
            scenario: "pattern isolation level=snapshot every=0ms\nat 1s input c0 get x\n\
                       at 2s input c1 put x=2, put y=2, commit\nat 3s input c0 get y, commit\nuntil 5s",
            mutation: Mutation::<Self>::Params(|params| params.level = Level::ReadCommitted),
        },
        Bug {
            property: "serializable",
            what: "SSI forgets what a transaction has read as soon as it commits.",
            scenario: "pattern isolation level=serializable every=0ms\nat 1s input c0 get x\n\
                       at 2s input c1 get y, put x=2, commit\nat 3s input c0 put y=1, commit\nuntil 5s",
            mutation: Mutation::<Self>::After(|_, node, _, (), _| {
                if let Node::Database(db) = node {
                    db.committed.iter_mut().for_each(|transaction| transaction.reads.clear());
                }
            }),
        },
        Bug {
            property: "serializable",
            what: "Two-phase locking releases shared locks after each statement.",
            scenario: "pattern isolation level=two-phase-locking every=0ms\nat 1s input c0 get x\n\
                       at 2s input c1 get y, put x=2, commit\nat 3s input c0 put y=1, commit\nuntil 5s",
            mutation: Mutation::<Self>::After(|_, node, _, (), _| {
                if let Node::Database(db) = node {
                    db.active.iter_mut().for_each(|transaction| transaction.reads.clear());
                }
            }),
        },
        Bug {
            property: "statements-finish",
            what: "The transaction of a crashed client keeps its locks.",
            scenario: "pattern isolation idle_timeout=1s every=0ms\nat 1s input c0 put x=1\n\
                       at 1.2s crash c0\nat 1.5s input c1 put x=2, commit\nat 1.6s restart c0\nuntil 10s",
            mutation: Mutation::DiscardTimer(|timer| matches!(timer, Timer::Idle(_))),
        },
    ];
}
