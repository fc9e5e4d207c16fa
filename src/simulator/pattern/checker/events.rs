//! The checks after an event. They run millions of times, so each step begins by asking whether it has anything to do.

use kernel::liveness;
use kernel::time::{Duration, Time};
use kernel::trace::Recorder;
use kernel::verdicts::{PropertySet, Violation};
use kernel::world::World;

use super::{Conditions, Moment, Occasion, PropertyKinds, Typed, contains, members_of};
use crate::Pattern;
use crate::cluster::Trigger;
use crate::declare::Check;
use crate::instance::Members;
use crate::scope::Scope;

/// What a check has found. The world cannot change while checks look at it, so this is applied afterwards.
enum Finding {
    Violated(Violation),
    /// The check wants to run again at this time.
    Deadline(Time),
    ConditionMet,
    /// The first work of a property is outstanding.
    WorkBegun {
        keys: Vec<u64>,
        allowance: Duration,
    },
    Exercised,
}

/// Checks an event against these `safety` properties, the conditions that are waited for, and the subjects that have yet to
/// occur. `audit` is what the pattern's checks remember.
#[inline]
pub(crate) fn check_event<P: Pattern>(
    pattern: &P,
    members: &Members<P>,
    audit: &mut P::Audit,
    world: &mut World,
    recorder: &mut Recorder,
    occasion: Occasion,
    safety: PropertySet,
) {
    let kinds = const { &PropertyKinds::of::<P>() };
    let Occasion { id, record, trigger } = occasion;
    let at = Moment::after(world, occasion);
    // At a deadline only time has passed, and no node has changed.
    let is_event = trigger != Trigger::Deadline;
    if is_event {
        pattern.observe(audit, &at.cluster(members), id);
    }

    let mut findings = Vec::new();
    let due = safety & kinds.safety & world.verdicts.open();
    if due != 0 {
        let mut cluster = at.cluster(members);
        for property in members_of(due) {
            let Check::Always(check) = P::PROPERTIES[property].check else { continue };
            let verdict = check(pattern, audit, &cluster, id);
            let named = cluster.requests.named.get_mut();
            if let Err(failure) = verdict {
                let violation = Violation::new(failure, std::mem::take(named));
                findings.push((property, Finding::Violated(violation)));
            }
            named.clear();
            if let Some(deadline) = cluster.requests.deadline.take() {
                findings.push((property, Finding::Deadline(deadline)));
            }
        }
    }

    let watched = Watched::in_world(kinds, world);
    if is_event && watched.conditions | watched.subjects != 0 && members.runs(id) {
        watched.check(&Typed { pattern, members, audit }, at, &mut findings);
    }
    if !findings.is_empty() {
        apply(world, recorder, occasion, findings);
    }

    // What is lost for good is not waited for: see `crate::loss`.
    for property in members_of(world.verdicts.open() & kinds.losses) {
        let is_intact = is_event && world.verdicts.breach(property).is_none();
        let Some(check) = Scope::<P>::of(property).lost_if.filter(|_| is_intact) else { continue };
        let cluster = Moment::after(world, occasion).cluster(members);
        if let Err(failure) = check(pattern, audit, &cluster, id) {
            let loss = Violation::new(failure, cluster.requests.named.take());
            liveness::lose(world, recorder.plan, id, record, property, loss);
        }
    }
}

/// The properties that cannot wait for the next poll.
struct Watched {
    /// Those whose plain condition a poll has found unmet.
    conditions: PropertySet,
    /// Those that are not exercised, and have a subject or have not had any work.
    subjects: PropertySet,
}

impl Watched {
    #[inline]
    fn in_world(kinds: &PropertyKinds, world: &World) -> Watched {
        let verdicts = &world.verdicts;
        let awaited = verdicts.awaited();
        let unexercised = verdicts.open() & !verdicts.exercised();
        Watched {
            conditions: verdicts.open() & awaited & !kinds.work,
            subjects: unexercised & (kinds.subjects | kinds.work & !awaited),
        }
    }

    fn check(&self, conditions: &dyn Conditions, at: Moment, findings: &mut Vec<(usize, Finding)>) {
        for property in members_of(self.conditions | self.subjects) {
            if contains(self.conditions, property)
                && conditions.outstanding(property, at).is_empty()
            {
                findings.push((property, Finding::ConditionMet));
            }
            if !contains(self.subjects, property) {
                continue;
            }

            if contains(conditions.kinds().subjects, property) {
                if conditions.has_subject_occurred(property, at) {
                    findings.push((property, Finding::Exercised));
                }
            } else {
                // Polls could miss all work if each piece is short, and the property would never be exercised.
                let keys = conditions.outstanding(property, at);
                if !keys.is_empty() {
                    let allowance = conditions.allowance(property, at);
                    findings.push((property, Finding::WorkBegun { keys, allowance }));
                }
            }
        }
    }
}

#[inline(never)]
fn apply(
    world: &mut World,
    recorder: &mut Recorder,
    occasion: Occasion,
    findings: Vec<(usize, Finding)>,
) {
    let Occasion { id, record, .. } = occasion;
    for (property, finding) in findings {
        match finding {
            Finding::Violated(violation) => {
                world.violate(recorder, id, record, property, violation)
            }
            Finding::Deadline(at) => world.check_at(at, property, id, record),
            Finding::ConditionMet => world.verdicts.has_met(property),
            Finding::WorkBegun { keys, allowance } => {
                world.verdicts.begin_poll(world.now);
                world.verdicts.wait_for(property, &keys, allowance);
            }
            Finding::Exercised => world.verdicts.exercise(property),
        }
    }
}
