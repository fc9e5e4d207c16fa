//! Says how a run without a suspected cause differs from the design, and what it shows.

use kernel::prose::time;
use pattern::telemetry::Pool;

use super::Writer;
use super::clause::{Clause, clause};
use super::figures::list;
use crate::why::diagnosis::Experiment;
use crate::why::experiments::Outcome;
use crate::why::removal::{Owner, Premise, Removal, Setting};

impl Writer<'_> {
    /// The note on a cause without an experiment.
    pub fn untested(&self) -> Clause {
        clause!("this is the best suspect, but it was not tested by a run without it")
    }

    pub fn experiment(&self, experiment: &Experiment, is_recovery: bool) -> Clause {
        let change = self.change(experiment);
        match experiment.outcome {
            Outcome::Holds if is_recovery => clause!(change => ", the load is not stuck"),
            Outcome::Holds => clause!(change => ", the promise does not break"),
            Outcome::Eased { at, misses: 0, .. } => {
                clause!(change => ", the promise only breaks at {}", time(at))
            }
            Outcome::Eased { misses, instead_of, until, .. } => clause!(
                change => ", the promise still breaks, but {misses} instead of {instead_of} requests miss it until {}",
                time(until)
            ),
            Outcome::OnlyLate(_) => {
                clause!(change => ", the request is completed, although too late")
            }
            Outcome::RecoversLate { recovered, .. } => {
                clause!(change => ", the load recovers, although only at {}", time(recovered))
            }
            Outcome::Breaks(_) if is_recovery => clause!("even {change}, the load is stuck"),
            Outcome::Breaks(at) => clause!("even {change}, the promise breaks, at {}", time(at)),
        }
    }

    /// How the run of an experiment differs from the scenario.
    pub fn change(&self, experiment: &Experiment) -> Clause {
        let change = self.removal(&experiment.removal);
        match experiment.only.map(|block| self.block(block)) {
            Some(name) => {
                clause!(change => " (with the fault confined to {name}, which is enough to break the promise)")
            }
            None => change,
        }
    }

    /// `with retries=0 on phones → proxy`.
    fn removal(&self, removal: &Removal) -> Clause {
        let settings = match removal {
            Removal::Load(load) => return clause!("without the requests of {}", self.block(*load)),
            Removal::Latency { block, operation } => {
                let of = operation.as_ref().map(|name| format!("{name} at ")).unwrap_or_default();
                return clause!("if the work of {of}{} takes no time", self.block(*block));
            }
            Removal::Supposing(premise, _) | Removal::Altered(premise, ..) => {
                return self.premise(*premise);
            }
            Removal::Settings(settings) => settings,
        };

        let written = |Setting { key, value, .. }: &Setting| match value.as_str() {
            "" => format!("without the setting {key}"),
            "on" => format!("with {key}"),
            value => format!("with {key}={value}"),
        };
        let owner = |setting: &Setting| match &setting.owner {
            Owner::Block(block) => self.block(*block).to_string(),
            Owner::Edge(edge) => self.edge(*edge),
            Owner::Operation(block, name) => format!("{}.{name}", self.block(*block)),
        };
        if let [first, _, ..] = &settings[..]
            && settings
                .iter()
                .all(|setting| setting.owner == first.owner && setting.value.is_empty())
        {
            let keys: Vec<&str> = settings.iter().map(|setting| setting.key).collect();
            return clause!("without the settings {} of {}", list(&keys), owner(first));
        }

        let parts = settings.chunk_by(|a, b| (a.key, &a.value) == (b.key, &b.value)).map(|group| {
            let owners: Vec<String> = group.iter().map(owner).collect();
            let at = if matches!(group[0].owner, Owner::Edge(_)) { "on" } else { "at" };
            format!("{} {at} {}", written(&group[0]), list(&owners))
        });
        Clause::new(parts.collect::<Vec<_>>().join(" and "), false)
    }

    fn premise(&self, premise: Premise) -> Clause {
        let name = |block| self.block(block);
        match premise {
            Premise::AmplePool(members) => {
                let (noun, owner) = (self.noun(members), self.owner(members.node));
                let place = match members.pool {
                    Pool::Connections(_) => self.place(members, owner),
                    _ => format!("at {owner}"),
                };
                clause!("with practically unlimited {noun}s {place}")
            }
            Premise::AmpleConnections(store) => {
                clause!("if {} accepts all connections", name(store))
            }
            Premise::AmpleMemory(block) => clause!("without the memory limit of {}", name(block)),
            Premise::NoTimeout(edge) => clause!("if {} never times out", self.edge(edge)),
            Premise::PrimaryReads(edge) => {
                clause!("if {} reads from the primary of {}", name(edge.from), name(edge.to))
            }
            Premise::LastingLeases(block) => {
                clause!("if the leases of {} never expire", name(block))
            }
            Premise::NoWork(block) => clause!("if the work of {} takes no time", name(block)),
            Premise::SingleCall(edge) => {
                let (from, to) = self.ends(edge);
                clause!("if {from} makes only the first of these calls to {to}")
            }
            Premise::SameRegion(edge) => {
                clause!("if {} is in the region of {}", name(edge.to), name(edge.from))
            }
            Premise::EvenKeys => clause!("if the requests are spread evenly over many keys"),
            Premise::NoErrors(block) => clause!("without the error rate of {}", name(block)),
            Premise::NoStep(block, keyword) => {
                clause!("if {} skips its “{keyword}” steps", name(block))
            }
            Premise::NoLocks(block) => {
                clause!("if {} uses no transactions, locks or conditional writes", name(block))
            }
            Premise::Transaction(block, [one, other]) if one == other => {
                clause!("if {} locks its rows of {} in one transaction", name(block), name(one))
            }
            Premise::Transaction(block, [one, other]) => {
                clause!(
                    "if {} writes {} and {} in one transaction",
                    name(block),
                    name(one),
                    name(other)
                )
            }
            Premise::QuickEjection(edge) => {
                let (from, to) = self.ends(edge);
                clause!("if {from} stops calling a replica of {to} as soon as it fails")
            }
            Premise::NoEjection(edge) => {
                let (from, to) = self.ends(edge);
                clause!("if {from} calls all replicas of {to}, healthy or not")
            }
            Premise::Without(flaw) => self.without(flaw),
            Premise::Bypass(edge) => {
                clause!("with a short timeout, retries and ejection on {}", self.edge(edge))
            }
            Premise::Persistence(edge) => {
                clause!("if {} keeps retrying with an idempotency key", self.edge(edge))
            }
            Premise::QuickRedelivery(edge) => clause!(
                "if {} quickly takes its events back from a silent consumer",
                name(edge.from)
            ),
            Premise::AmpleConsumers(block) => {
                clause!("if {} processes far more events at a time", name(block))
            }
            Premise::OwnQueue(block) => {
                clause!(
                    "if those jobs have their own queue and their own worker at {}",
                    name(block)
                )
            }
            Premise::LongDrain(block) => clause!("if {} drains for a minute", name(block)),
            Premise::NoProbe(block) => clause!("without the liveness probe of {}", name(block)),
            Premise::NoScaleIn(block) => clause!("if {} is never scaled in", name(block)),
            Premise::OneRedelivery(edge) => {
                let (from, to) = self.ends(edge);
                clause!("if {from} gives up on an event that fails twice at {to}")
            }
            Premise::NoEntries(cache) => clause!("if {} keeps no entries", name(cache)),
            Premise::LastingEntries(cache) => {
                clause!("if the entries of {} never expire and are never evicted", name(cache))
            }
            Premise::LateInvalidation(edge) => {
                let (from, to) = self.ends(edge);
                clause!("if {from} invalidates {to} again after its write")
            }
        }
    }
}
