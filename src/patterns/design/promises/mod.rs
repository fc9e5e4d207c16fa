//! Checks what a design promises, from the [`LastEvent`] that each event brings.
//!
//! The first property is `recovery`. Each of the others stands for one promise of the scenario: about `facts`,
//! about the `latency` of requests, or about `stores`.

mod facts;
mod latency;
pub mod recovery;
mod stores;

use crate::Design;
use crate::blueprint::Promise;
use crate::declared::IDS;
use crate::node::LastEvent;
use kernel::config::PropertyInfo;
use kernel::ids::NodeId;
use kernel::verdicts::Verdict;
use pattern::declare::{Check, Cluster, Property};
use pattern::scope::Scope;

/// Declares recovery, and a property for each of the promises that a design can have.
macro_rules! properties {
    ($($number:literal)+) => {
        /// The properties. Their names depend on the design.
        pub const PROPERTIES: &[Property<Design>] = &[recovery::PROPERTY, $(property::<$number>()),+];
        /// Their scopes.
        pub const SCOPES: &[Scope<Design>] = &[recovery::SCOPE, $(scope::<$number>()),+];
    };
}

properties!(0 1 2 3 4 5 6 7 8 9 10);

const fn property<const NUMBER: usize>() -> Property<Design> {
    Property {
        heading: PropertyInfo {
            id: IDS[NUMBER + 1],
            name: "A promise of the design",
            source: "The design",
            limit: None,
        },
        until: None,
        check: Check::Always(|design, audit, cluster, id| {
            check(design, audit, cluster, id, NUMBER)
        }),
    }
}

const fn scope<const NUMBER: usize>() -> Scope<Design> {
    Scope::<Design>::ALL
        .subject("what it is about has not happened in this run", |_, audit, _, _| {
            audit.0.get(NUMBER).is_some_and(Memory::is_exercised)
        })
        .undecided(|_, audit, cluster| match audit.0.get(NUMBER)? {
            Memory::Latency(it) => it.doubt(cluster),
            _ => None,
        })
        .after_crashes()
}

/// What the checks remember, for each promise.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit(Vec<Memory>);

#[derive(Clone, Debug, Hash)]
enum Memory {
    Facts(facts::Facts),
    Latency(latency::ErrorBudget),
    OwnWrites(stores::OwnWrites),
    Leaders(stores::Leaders),
}

impl Memory {
    fn new(design: &Design, promise: &Promise) -> Memory {
        match *promise {
            Promise::Once(_) | Promise::Leads(..) | Promise::Equal(..) | Promise::Never(..) => {
                Memory::Facts(facts::Facts::default())
            }
            Promise::Answered(load, within, share) => {
                Memory::Latency(latency::ErrorBudget::new(design.first_node(load), within, share))
            }
            Promise::OwnWrites(store) => Memory::OwnWrites(stores::OwnWrites::new(store)),
            Promise::NoOldLeader(store) => Memory::Leaders(stores::Leaders::new(store)),
        }
    }

    fn is_exercised(&self) -> bool {
        match self {
            Memory::Facts(it) => it.is_exercised,
            Memory::Latency(it) => it.is_exercised,
            Memory::OwnWrites(it) => it.is_exercised,
            Memory::Leaders(it) => it.is_exercised,
        }
    }
}

/// What the checked event did. A deadline or a crash does nothing.
fn last_event<'a>(cluster: &'a Cluster<Design>, id: NodeId) -> Option<&'a LastEvent> {
    cluster.node(id).filter(|_| !cluster.is_deadline()).map(|node| &node.last_event.0)
}

fn check(
    design: &Design,
    audit: &mut Audit,
    cluster: &Cluster<Design>,
    id: NodeId,
    index: usize,
) -> Verdict {
    let promises = &design.blueprint.promises;
    if audit.0.is_empty() {
        audit.0 = promises.iter().map(|promise| Memory::new(design, promise)).collect();
    }
    match audit.0.get_mut(index) {
        Some(Memory::Facts(it)) => it.check(&design.blueprint, &promises[index], cluster, id),
        Some(Memory::Latency(it)) => it.check(cluster, id),
        Some(Memory::OwnWrites(it)) => it.check(design, cluster, id),
        Some(Memory::Leaders(it)) => it.check(design, cluster, id),
        None => Ok(()),
    }
}
