//! Losses: work that a liveness property waits for, and that can no longer happen.
//!
//! Waiting would only find such a property stuck after its allowance, and never while a fault lasts. So
//! [`properties!`](crate::properties) takes `.lost_if(check)` among the clauses of a liveness property. That check runs
//! after every event and crash, and its first failure violates the property. A safety property can have one too, for
//! a loss that its own check would see only later.
//!
//! A loss leaves no record, so a pattern can gain the check without a change of its digests. Explorations do not run it.

use kernel::flights::Flight;
use kernel::host::Pending;

use crate::Pattern;
use crate::cluster::Cluster;

/// The messages that are in flight, are held, or wait at a paused or slow node. What they carry is not lost yet.
pub fn under_way<'a, P: Pattern>(cluster: &Cluster<'a, P>) -> impl Iterator<Item = &'a Flight> {
    cluster.world.into_iter().flat_map(|world| {
        let inboxes = world.hosts.iter().flat_map(|host| &host.inbox);
        let arrived = inboxes.filter_map(|event| match event {
            Pending::Message(message) => Some(&message.flight),
            Pending::Timer(_) | Pending::Input(..) => None,
        });
        world.flights.iter().map(|(_, message)| &message.flight).chain(arrived)
    })
}
