//! Planted bugs, which the properties must catch: for recovery, and for each kind of promise.

use std::sync::Arc;

use kernel::ids::NodeId;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::{Cx, Pattern};

use crate::Design;
use crate::blocks::Node;
use crate::blocks::broker::{Acknowledgement, Delivery};
use crate::blocks::cache::{self, Query};
use crate::blocks::store::Replication;
use crate::runtime::message::{Body, Message, Reply, Request};
use crate::runtime::statement::{Statement, Verb};
use crate::runtime::timers::Timer;

/// A node does nothing about an event, so the promises must not hear of its last one again.
fn ignore(node: &mut Node) {
    node.observations.0.clear();
    node.deeds.0.clear();
}

/// A node responds with a success, and does nothing else.
fn confirm(node: &mut Node, to: NodeId, request: &Request, cx: &mut Cx<Design>) {
    ignore(node);
    let (call, attempt) = (request.call, request.attempt);
    cx.send(to, Message::Response { call, attempt, result: Ok(Reply::default()) });
}

const RUNS_TWICE: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, message), cx| {
        if matches!(&message, Message::Request(it) if matches!(it.body, Body::Operation(..))) {
            design.on_message(node, disk, from, message.clone(), cx);
        }
        design.on_message(node, disk, from, message, cx);
    });

const LOSES_WORK: Mutation<Design> =
    Mutation::<Design>::Timer(|design, node, disk, timer, cx| match timer {
        Timer::Work(handle) if handle.serial % 5 == 0 => ignore(node),
        timer => design.on_timer(node, disk, timer, cx),
    });

const COMMITS_UNPROCESSED_EVENTS: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, mut message), cx| {
        if let Message::Deliver(Delivery { subscription, batches, .. }) = &mut message {
            for (receipt, events) in batches.extract_if(.., |it| it.1[0].origin.request % 5 == 4) {
                let (subscription, done) = (*subscription, events.len() as u32);
                let all = Acknowledgement { subscription, receipt, done, failure: None };
                cx.send(from, Message::Acknowledge(all));
            }
        }
        design.on_message(node, disk, from, message, cx);
    });

const LOSES_COMMITS: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, message), cx| match message {
        Message::Acknowledge(_) => ignore(node),
        message => design.on_message(node, disk, from, message, cx),
    });

const CONFIRMS_UNSTORED_ENTRIES: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, mut message), cx| {
        if let Message::Replication(Replication::Entries { term, after, entries, .. }) =
            &mut message
        {
            let index = Some(std::mem::take(after) + std::mem::take(entries).len() as u64);
            let progress = Replication::Progress { term: *term, index, has_gap: false };
            cx.send(from, Message::Replication(progress));
        }
        match message {
            Message::Replication(Replication::Snapshot(_)) => ignore(node),
            message => design.on_message(node, disk, from, message, cx),
        }
    });

const IGNORES_CONDITIONS: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, mut message), cx| {
        if let Message::Request(request) = &mut message
            && let Body::Statement(statement) = &mut request.body
            && let Verb::Write(write) = &mut statement.verb
        {
            Arc::make_mut(write).if_unchanged = false;
        }
        design.on_message(node, disk, from, message, cx);
    });

const LEAVES_TRANSACTIONS: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, mut message), cx| {
        if let Message::Request(request) = &mut message
            && let Body::Statement(Statement { verb, transaction, .. }) = &mut request.body
        {
            match verb {
                Verb::Commit(_) => return confirm(node, from, request, cx),
                _ => *transaction = None,
            }
        }
        design.on_message(node, disk, from, message, cx);
    });

impl Planted for Design {
    const BUGS: &'static [Bug<Design>] = &[
        Bug {
            property: "recovers",
            what: "A service never gets back the worker of one request in five.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do api.get\nservice api\n  on get: work 5ms\n\
                       edge users -> api timeout=1s\nuntil 20s",
            mutation: LOSES_WORK,
        },
        Bug {
            property: "recovers",
            what: "After a restart, a service loses a third of its requests.",
            scenario: "faultline 2\npattern design\n\
                       load users open 100/s\n  do api.get\nservice api\n  on get: work 5ms\n\
                       edge users -> api timeout=1s\nat 5s crash api\nat 6s restart api\nuntil 20s",
            mutation: Mutation::<Design>::Message(|design, node, disk, (from, message), cx| {
                match message {
                    Message::Request(it) if disk.boots > 1 && it.origin.request % 3 == 0 => {
                        ignore(node)
                    }
                    message => design.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "promise-1",
            what: "A service carries out each request twice.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do pay.charge\nservice pay\n  \
                       on charge: work 5ms; fact charged\npromise charged at most once\nuntil 1s",
            mutation: RUNS_TWICE,
        },
        Bug {
            property: "promise-1",
            what: "A consumer commits an event without processing it.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do fact placed; publish events.placed\n\
                       broker events\nservice mailer\n  on events.placed: fact mailed\n\
                       promise placed => mailed within 1s\nuntil 3s",
            mutation: COMMITS_UNPROCESSED_EVENTS,
        },
        Bug {
            property: "promise-1",
            what: "A broker loses commits, and delivers the events again.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do publish events.placed\nbroker events\n\
                       service mailer\n  on events.placed: fact mailed\nedge events -> mailer timeout=1s\n\
                       promise placed => mailed exactly once within 1s\nuntil 3s",
            mutation: LOSES_COMMITS,
        },
        Bug {
            property: "promise-1",
            what: "A service confirms a compensation without carrying it out.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  \
                       do stock.reserve undo stock.release; fail if 20%; fact sold\nservice stock\n  \
                       on reserve: fact held\n  on release: fact held -1\npromise held = sold within 1s\nuntil 5s",
            mutation: Mutation::<Design>::Message(|design, node, disk, (from, message), cx| {
                match message {
                    Message::Request(it) if matches!(it.body, Body::Operation(1, _)) => {
                        confirm(node, from, &it, cx)
                    }
                    message => design.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "promise-1",
            what: "A caller takes an error for a success.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do bank.pay; fact shipped\nservice bank\n  \
                       on pay:\n    for 20%: fact declined; fail\npromise never declined and shipped\nuntil 2s",
            mutation: Mutation::<Design>::Message(|design, node, disk, (from, mut message), cx| {
                if let Message::Response { result, .. } = &mut message {
                    *result = Ok(Reply::default());
                }
                design.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "promise-1",
            what: "A consumer processes a batch from its end.",
            scenario: "faultline 2\npattern design\n\
                       load users open 80/s keys=1\n  do publish events.placed\n\
                       broker events partitions=1\nservice mailer\n  on events.placed: work 10ms; fact mailed\n\
                       promise mailed in order for each key\nuntil 3s",
            mutation: Mutation::<Design>::Message(|design, node, disk, (from, mut message), cx| {
                if let Message::Deliver(delivery) = &mut message {
                    delivery.batches.iter_mut().for_each(|(_, events)| events.reverse());
                }
                design.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "promise-1",
            what: "A service never responds to one request in five.",
            scenario: "faultline 2\npattern design\n\
                       load users open 50/s\n  do api.get\nservice api\n  on get: work 5ms\n\
                       promise users answered within 1s for 99%\nuntil 5s",
            mutation: LOSES_WORK,
        },
        Bug {
            property: "promise-1",
            what: "A service loses its workers, so that its queue grows.",
            scenario: "faultline 2\npattern design\n\
                       load users open 50/s\n  do api.get\nservice api\n  on get: work 5ms\n\
                       promise queue of api < 20\nuntil 5s",
            mutation: LOSES_WORK,
        },
        Bug {
            property: "promise-1",
            what: "A broker loses commits, so that its lag grows.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do publish events.placed\nbroker events\n\
                       service mailer\n  on events.placed: work 5ms\npromise lag of events < 2s\nuntil 3s",
            mutation: LOSES_COMMITS,
        },
        Bug {
            property: "promise-1",
            what: "A projection skips events.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do publish events.paid with 10\nbroker events\n\
                       service projector\n  on events.paid: add totals value\nstore totals\n\
                       promise totals follows events.paid within 1s\nuntil 3s",
            mutation: COMMITS_UNPROCESSED_EVENTS,
        },
        Bug {
            property: "promise-1",
            what: "A replica acknowledges writes without storing them, and serves reads.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do write posts; read posts from replica\n\
                       store posts replicas=3 mode=sync\npromise own writes are read from posts\nuntil 900ms",
            mutation: CONFIRMS_UNSTORED_ENTRIES,
        },
        Bug {
            property: "promise-1",
            what: "A replica acknowledges writes without storing them, and becomes the primary.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  do write posts\nstore posts replicas=3 mode=majority\n\
                       promise acknowledged writes stay in posts\nat 1s crash posts0\nuntil 4s",
            mutation: CONFIRMS_UNSTORED_ENTRIES,
        },
        Bug {
            property: "promise-1",
            what: "A store ignores the condition of a write.",
            scenario: "faultline 2\npattern design\n\
                       load users open 100/s keys=1\n  \
                       do x = read counters; write counters x + 1 if unchanged\nstore counters\n\
                       promise no lost update in counters\nuntil 1s",
            mutation: IGNORES_CONDITIONS,
        },
        Bug {
            property: "promise-1",
            what: "A store runs the statements of a transaction without its locks.",
            scenario: "faultline 2\npattern design\n\
                       load users open 100/s keys=1\n  do shop.buy\nservice shop\n  on buy:\n    \
                       transaction:\n      left = lock stock\n      wait 50ms\n      add stock -1 if left > 0\n\
                       store stock initial=3\npromise stock >= 0\nuntil 1s",
            mutation: LEAVES_TRANSACTIONS,
        },
        Bug {
            property: "promise-1",
            what: "A store commits each statement of a transaction by itself.",
            scenario: "faultline 2\npattern design\n\
                       load users open 20/s\n  \
                       do transaction: add accounts -10; add accounts[other] 10\nstore accounts\n\
                       promise sum of accounts is constant\nuntil 1s",
            mutation: LEAVES_TRANSACTIONS,
        },
        Bug {
            property: "promise-1",
            what: "A cache confirms an invalidation, and keeps the entry.",
            scenario: "faultline 2\npattern design\n\
                       load users every 100ms keys=1\n  \
                       do write products; invalidate prices; wait 60ms; read products via prices\n\
                       store products\ncache prices\n\
                       promise reads from products are at most 50ms stale\nuntil 1s",
            mutation: Mutation::<Design>::Message(|design, node, disk, (from, message), cx| {
                match &message {
                    Message::Request(request)
                        if let Body::Cache(Query { verb: cache::Verb::Invalidate, .. }) =
                            request.body =>
                    {
                        confirm(node, from, request, cx)
                    }
                    _ => design.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "promise-1",
            what: "A store with fencing forgets the highest token that it has seen.",
            scenario: "faultline 2\npattern design\n\
                       load clock every 200ms\n  do worker.run\n\
                       service worker replicas=3 leader=1s\n  on run: work 50ms; write ledger\nstore ledger fencing\n\
                       edge clock -> worker timeout=300ms retries=3\npromise no old leader overwrites ledger\n\
                       at 1.24s pause worker0\nat 4s resume worker0\nuntil 5s",
            mutation: Mutation::<Design>::After(|_, _, disk, (), _| disk.kept.data.fences.clear()),
        },
    ];
}
