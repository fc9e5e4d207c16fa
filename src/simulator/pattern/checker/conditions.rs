//! The conditions that a pattern has declared, behind an interface without its types.

use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};
use kernel::verdicts::{CheckFailure, PropertySet, Violation};
use kernel::world::World;

use super::Occasion;
use crate::Pattern;
use crate::cluster::{Cluster, Trigger};
use crate::declare::Check;
use crate::instance::Members;
use crate::scope::{Network, Scope};
use crate::survivors::Survivors;

/// The key under which a plain condition is waited for.
const CONDITION: u64 = 0;

/// The properties of a pattern by what they declare.
pub(crate) struct PropertyKinds {
    pub count: usize,
    pub safety: PropertySet,
    pub liveness: PropertySet,
    pub histories: PropertySet,
    /// Safety properties that are also checked when a node crashes.
    pub after_crashes: PropertySet,
    /// Liveness properties about pieces of work.
    pub work: PropertySet,
    /// Properties that name what exercises them.
    pub subjects: PropertySet,
    /// Properties that can tell when their work or data is lost for good.
    pub losses: PropertySet,
    /// Known limitations that can end.
    pub passing: PropertySet,
}

impl PropertyKinds {
    pub const fn of<P: Pattern>() -> PropertyKinds {
        let mut kinds = PropertyKinds {
            count: 0,
            safety: 0,
            liveness: 0,
            histories: 0,
            after_crashes: 0,
            work: 0,
            subjects: 0,
            losses: 0,
            passing: 0,
        };
        while kinds.count < P::PROPERTIES.len() {
            let property = kinds.count;
            match P::PROPERTIES[property].check {
                Check::Always(_) => kinds.safety |= 1 << property,
                Check::Eventually { .. } => kinds.liveness |= 1 << property,
                Check::History(_) => kinds.histories |= 1 << property,
            }
            kinds.passing |= (P::PROPERTIES[property].until.is_some() as PropertySet) << property;
            if property < P::SCOPES.len() {
                let scope = &P::SCOPES[property];
                kinds.after_crashes |= (scope.after_crashes as PropertySet) << property;
                kinds.work |= (scope.work.is_some() as PropertySet) << property;
                kinds.subjects |= (scope.subject.is_some() as PropertySet) << property;
                kinds.losses |= (scope.lost_if.is_some() as PropertySet) << property;
            }
            kinds.count += 1;
        }
        kinds
    }
}

/// When conditions are evaluated: after an event, or at a time up to the world's next one.
#[derive(Clone, Copy)]
pub(crate) struct Moment<'a> {
    pub world: &'a World,
    pub now: Time,
    pub occasion: Occasion,
}

impl<'a> Moment<'a> {
    #[inline]
    pub fn after(world: &'a World, occasion: Occasion) -> Moment<'a> {
        Moment { world, now: world.now, occasion }
    }

    pub fn between_events(world: &'a World, now: Time) -> Moment<'a> {
        let record = RecordId(world.records);
        Moment { world, now, occasion: Occasion { id: NodeId(0), record, trigger: Trigger::Other } }
    }

    /// The nodes at this moment.
    #[inline]
    pub fn cluster<P: Pattern>(self, members: &'a Members<P>) -> Cluster<'a, P> {
        let Occasion { id, record, trigger } = self.occasion;
        Cluster::new(members, id, record, self.now).within(self.world, trigger)
    }
}

/// What the checker can ask about a property. The clauses are those of [`Scope`].
pub(crate) trait Conditions {
    fn kinds(&self) -> &'static PropertyKinds;
    /// Why it does not apply with the pattern's parameters.
    fn inapplicable(&self, property: usize) -> Option<&'static str>;
    fn assumed(&self, property: usize, network: Network) -> Result<(), String>;
    /// What is said while its subject has not occurred.
    fn missing_subject(&self, property: usize) -> Option<&'static str>;
    fn has_subject_occurred(&self, property: usize, at: Moment) -> bool;
    /// The keys of all that it waits for.
    fn outstanding(&self, property: usize, at: Moment) -> Vec<u64>;
    /// The keys that it would wait for, and be judged by, if the nodes that are cut off had crashed.
    fn outstanding_among_survivors(
        &self,
        property: usize,
        at: Moment,
        cut_off: &[bool],
    ) -> Vec<u64>;
    /// What it waits for, given the position of the key among the outstanding ones.
    fn awaited(&self, property: usize, at: Moment, position: usize) -> Violation;
    /// How long something may take that it begins to wait for now.
    fn allowance(&self, property: usize, at: Moment) -> Duration;
    /// Whether enough nodes and links work that it must be met despite the faults.
    fn is_due_despite_faults(&self, property: usize, at: Moment) -> bool;
    /// Why the protocol does not guarantee it under the present faults.
    fn limitation(&self, property: usize, at: Moment) -> Option<&'static str>;
    /// Whether it is a known limitation that has ended.
    fn is_over(&self, property: usize, at: Moment) -> bool;
    /// Why the run neither keeps nor violates it so far.
    fn doubt(&self, property: usize, at: Moment) -> Option<Violation>;
    /// Its oldest open obligation, and when that arose.
    fn obligation(&self, property: usize, at: Moment) -> Option<(Violation, Time)>;
}

/// A pattern with its nodes, and with what its checks remember.
pub(crate) struct Typed<'a, P: Pattern> {
    pub pattern: &'a P,
    pub members: &'a Members<P>,
    pub audit: &'a P::Audit,
}

impl<P: Pattern> Typed<'_, P> {
    #[inline(never)]
    fn keys(&self, property: usize, cluster: &Cluster<P>) -> Vec<u64> {
        match (Scope::<P>::of(property).work, &P::PROPERTIES[property].check) {
            (Some((keys, _)), _) => keys(self.pattern, self.audit, cluster),
            (None, Check::Eventually { happened, .. })
                if !happened(self.pattern, self.audit, cluster) =>
            {
                vec![CONDITION]
            }
            (None, _) => Vec::new(),
        }
    }
}

/// A sentence of a check, with the nodes that it has named.
fn with_nodes<P: Pattern>(why: String, cluster: &Cluster<P>) -> Violation {
    Violation::new(CheckFailure { why, blame: Vec::new() }, cluster.requests.named.take())
}

impl<P: Pattern> Conditions for Typed<'_, P> {
    fn kinds(&self) -> &'static PropertyKinds {
        const { &PropertyKinds::of::<P>() }
    }

    fn inapplicable(&self, property: usize) -> Option<&'static str> {
        Scope::of(property).inapplicable(self.pattern)
    }

    fn assumed(&self, property: usize, network: Network) -> Result<(), String> {
        Scope::of(property).assumed(self.pattern, network)
    }

    fn missing_subject(&self, property: usize) -> Option<&'static str> {
        Scope::<P>::of(property).subject.map(|(sentence, _)| sentence)
    }

    fn has_subject_occurred(&self, property: usize, at: Moment) -> bool {
        let Some((_, occurs)) = Scope::<P>::of(property).subject else { return false };
        occurs(self.pattern, self.audit, &at.cluster(self.members), at.occasion.id)
    }

    fn outstanding(&self, property: usize, at: Moment) -> Vec<u64> {
        self.keys(property, &at.cluster(self.members))
    }

    fn outstanding_among_survivors(
        &self,
        property: usize,
        at: Moment,
        cut_off: &[bool],
    ) -> Vec<u64> {
        let Some(enough_works) = Scope::<P>::of(property).despite else { return Vec::new() };
        let survivors = Survivors { members: self.members, cut_off };
        let Occasion { id, record, trigger } = at.occasion;
        let mut cluster = Cluster::new(&survivors, id, record, at.now).within(at.world, trigger);
        cluster.cut_off = cut_off;

        if enough_works(self.pattern, self.audit, &cluster) {
            self.keys(property, &cluster)
        } else {
            Vec::new()
        }
    }

    fn awaited(&self, property: usize, at: Moment, position: usize) -> Violation {
        let cluster = at.cluster(self.members);
        let why = match (Scope::<P>::of(property).work, &P::PROPERTIES[property].check) {
            (Some((_, sentence)), _) => sentence(self.pattern, self.audit, &cluster, position),
            (None, Check::Eventually { awaited, .. }) => {
                awaited(self.pattern, self.audit, &cluster)
            }
            (None, Check::Always(_) | Check::History(_)) => String::new(),
        };
        with_nodes(why, &cluster)
    }

    fn allowance(&self, property: usize, at: Moment) -> Duration {
        match P::PROPERTIES[property].check {
            Check::Eventually { within, .. } => within(self.pattern, &at.cluster(self.members)),
            Check::Always(_) | Check::History(_) => Duration::ZERO,
        }
    }

    fn is_due_despite_faults(&self, property: usize, at: Moment) -> bool {
        let Some(enough_works) = Scope::<P>::of(property).despite else { return false };
        enough_works(self.pattern, self.audit, &at.cluster(self.members))
    }

    fn limitation(&self, property: usize, at: Moment) -> Option<&'static str> {
        Scope::<P>::of(property).limitation_if?(self.pattern, self.audit, &at.cluster(self.members))
    }

    fn is_over(&self, property: usize, at: Moment) -> bool {
        // Few patterns have a check that ends a limitation, and the others need not compile the rest.
        if const { PropertyKinds::of::<P>().passing == 0 } {
            return false;
        }
        let Some(check) = P::PROPERTIES.get(property).and_then(|declared| declared.until) else {
            return false;
        };
        let cluster = at.cluster(self.members);
        let mut audit = self.audit.clone();
        cluster.ids().all(|id| check(self.pattern, &mut audit, &cluster, id).is_ok())
    }

    fn doubt(&self, property: usize, at: Moment) -> Option<Violation> {
        let doubt = Scope::<P>::of(property).undecided?;
        let cluster = at.cluster(self.members);
        Some(with_nodes(doubt(self.pattern, self.audit, &cluster)?, &cluster))
    }

    fn obligation(&self, property: usize, at: Moment) -> Option<(Violation, Time)> {
        let oldest = Scope::<P>::of(property).owes?;
        let cluster = at.cluster(self.members);
        let (since, why) = oldest(self.pattern, self.audit, &cluster)?;
        Some((with_nodes(why, &cluster), since))
    }
}
