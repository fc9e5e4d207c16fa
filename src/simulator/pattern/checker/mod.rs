//! Checks the properties of a pattern while it runs.
//!
//! A pattern only declares conditions. This module decides when to evaluate them, and writes the results into the
//! world's [`Verdicts`](kernel::verdicts::Verdicts). A liveness property may be unmet for its *allowance*, and is judged
//! during a fault only if its scope says so. Take a Raft cluster whose leader crashes:
//!
//! | when | what happens | file |
//! |---|---|---|
//! | after each event | The safety property “at most one leader per term” is checked at the node that has changed. | `events` |
//! | 16 times in the shortest allowance, at most every 10 ms | A poll finds the liveness property “there is a leader” unmet, and a wait begins. | `polls` |
//! | after each event of that wait | The condition is checked again. A new leader ends the wait. | `events` |
//! | when a run is drawn or printed | The waits become a [`Progress`]: *holds*, or *waits* for a leader. | `progress` |
//!
//! If the allowance runs out first, the kernel reports the property as stuck ([`kernel::liveness`]). Since the condition
//! was checked after every event of the wait, it was unmet all that time, and not just at each poll.
//!
//! A liveness property can also be about *work*, such as requests. Each piece has a key and its own wait, and ends when
//! a poll no longer lists its key. A plain condition is work with a single key. A long backlog of overdue work is
//! listed less often.
//!
//! A property is *exercised* once something has happened on which its check could have failed: its *subject*, or else
//! the completion of some work. Until then it is reported as *not exercised*.
//!
//! Only `conditions` and the first step of `events` know a pattern's types. All else sees them through [`Conditions`],
//! and so is compiled once and not for each pattern.

mod conditions;
mod events;
mod polls;
mod progress;

use kernel::ids::{NodeId, RecordId};
use kernel::verdicts::{PropertySet, only};
use kernel::world::World;

use crate::cluster::Trigger;
use crate::scope::Network;
pub(crate) use conditions::{Conditions, Moment, PropertyKinds, Typed};
pub(crate) use events::check_event;
pub(crate) use polls::poll;
pub use progress::Progress;
pub(crate) use progress::progress;

/// An event to check.
#[derive(Clone, Copy)]
pub(crate) struct Occasion {
    pub(crate) id: NodeId,
    pub(crate) record: RecordId,
    pub(crate) trigger: Trigger,
}

/// Tells the world which properties apply, and which are excused: if the parameters do not meet an assumption, breaking
/// the property is reported as a *weak configuration*, not as a violation.
pub(crate) fn prepare(conditions: &dyn Conditions, world: &mut World) {
    let network = world.links.usual().into();
    let mut applicable = 0;
    let mut excused = 0;
    for property in 0..conditions.kinds().count {
        if conditions.inapplicable(property).is_none() {
            applicable |= only(property);
        }
        if unmet_assumption(conditions, network, property).is_some() {
            excused |= only(property);
        }
    }
    world.verdicts.restrict(applicable, excused);
}

/// What a property assumes of the parameters or the network, if that is not so.
pub(crate) fn unmet_assumption(
    conditions: &dyn Conditions,
    network: Network,
    property: usize,
) -> Option<String> {
    let is_liveness = contains(conditions.kinds().liveness, property);
    let own = conditions.assumed(property, network).err();
    own.or_else(|| network.delivers().err().filter(|_| is_liveness))
}

/// Whether this poll exercises a property about work: it has no subject, is not exercised yet, and a key that it has waited
/// for is no longer `outstanding`.
fn has_completed_work(
    kinds: &PropertyKinds,
    world: &World,
    property: usize,
    outstanding: &[u64],
) -> bool {
    let verdicts = &world.verdicts;
    let unexercised = kinds.work & !kinds.subjects & !verdicts.exercised();
    let remaining = outstanding.iter().filter(|key| verdicts.wait_of(property, **key).is_some());
    contains(unexercised, property) && remaining.count() < verdicts.waits(property).len()
}

fn contains(set: PropertySet, property: usize) -> bool {
    set & only(property) != 0
}

/// The properties of a set, in the order of their declaration.
#[inline]
pub(crate) fn members_of(mut set: PropertySet) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let first = (set != 0).then(|| set.trailing_zeros() as usize);
        set &= set.wrapping_sub(1);
        first
    })
}
