//! Polls the liveness properties, which is how their waits begin.

use kernel::time::Duration;
use kernel::world::World;

use super::{Conditions, Moment, contains, has_completed_work, members_of};
use crate::survivors::{self, SurvivorWaits};

/// How often a liveness property is polled within its allowance.
const POLLS: u64 = 16;
/// The shortest time between two polls.
const POLL_MIN: Duration = Duration::millis(10);

/// Tells the world what each liveness property waits for, and returns the time until the next poll.
///
/// A search wants `only_violations`, so it skips the conditions that faults excuse. It cannot skip work, whose age counts
/// once the faults are over.
pub(crate) fn poll(
    conditions: &dyn Conditions,
    survivor_waits: &mut SurvivorWaits,
    world: &mut World,
    only_violations: bool,
) -> Option<Duration> {
    let kinds = conditions.kinds();
    let open = world.verdicts.open() & kinds.liveness;
    let has_no_fault = open != 0 && world.is_whole();
    let cut_off = survivors::cut_off(world);

    let mut shortest_allowance = None;
    for property in members_of(open) {
        let at = Moment::between_events(world, world.now);
        let allowance = conditions.allowance(property, at);
        shortest_allowance = Some(allowance.min(shortest_allowance.unwrap_or(allowance)));

        // A fault excuses a property, unless enough is left to meet it: in the whole cluster, or on the larger side of a
        // partition.
        let is_judged = has_no_fault || conditions.is_due_despite_faults(property, at);
        if is_judged == world.verdicts.awaits(property) && !world.verdicts.is_listing_due(property)
        {
            continue;
        }

        let among_survivors = if !is_judged && cut_off.contains(&true) {
            conditions.outstanding_among_survivors(property, at, &cut_off)
        } else {
            Vec::new()
        };
        survivor_waits.update(property, &among_survivors, world.now, allowance);

        let is_wanted = is_judged
            || !only_violations
            || contains(kinds.work, property)
            || !among_survivors.is_empty();
        let keys = if is_wanted { conditions.outstanding(property, at) } else { Vec::new() };
        if is_wanted && has_completed_work(kinds, world, property, &keys) {
            world.verdicts.exercise(property);
        }
        world.verdicts.set_judged(property, is_judged);
        world.verdicts.wait_for(property, &keys, allowance);
    }
    shortest_allowance.map(|allowance| Duration(allowance.0 / POLLS).max(POLL_MIN))
}
