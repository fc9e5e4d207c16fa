//! What a search adds to the findings of a review: the limits that are below today's load, and races.
//!
//! Its runs are longer than those of faults, and need no promise to see a backlog grow. What a fault has shown already is
//! left out, since that finding has a run to open and repair.

use kernel::prose::edge;
use language::assumptions::Aspect;
use language::model::{Arrivals, Block, Kind};

use super::load::Load;
use super::report::{Degraded, Report, Unrelated};
use crate::faults::is_about_data;
use crate::faults::{Cell, Table};
use crate::findings::{Basis, Finding, Harm, Weakness, identity};

impl Report {
    /// The findings that it adds to those `found` in a table.
    pub fn weaknesses(&self, table: &Table, found: &[Finding]) -> Vec<Weakness> {
        let mut limits = self.low_limits(table, found);
        for limit in &mut limits {
            limit.ids = vec![identity::id(&table.plan.model, limit.rule, &limit.blocks, None)];
        }
        [self.races(table), limits].concat()
    }

    /// The same report, which also knows the promises that a review has broken at today's load without any fault. Its own
    /// runs can miss those, since they have steady traffic and warm caches.
    pub fn agreeing_with(&self, table: &Table) -> Report {
        let mut report = self.clone();
        let holds_today =
            self.limit.as_ref().is_some_and(|limit| !self.is_reached_today(limit.breaks));
        // The share of requests that a one-off job harms shrinks with the length of a run, so its limit says nothing.
        let is_one_off = |block: &Block| matches!(&block.kind, Kind::Load(load) if matches!(load.arrivals, Arrivals::Once(_)));
        let is_missed = holds_today || table.plan.model.blocks.iter().any(is_one_off);
        let broken = table.broken_by(None).into_iter().filter_map(|cell| cell.property);
        for index in broken.filter(|_| is_missed) {
            let (property, name) = table.plan.properties[index];
            if report.unrelated.iter().all(|known| known.property != property) {
                let is_about_data = is_about_data(table.plan.claim(index));
                report.unrelated.push(Unrelated {
                    property,
                    name: name.into(),
                    is_about_data,
                    load: self.today,
                });
            }
        }
        report
    }

    fn low_limits(&self, table: &Table, found: &[Finding]) -> Vec<Weakness> {
        let mut weaknesses = Vec::new();
        if let Some(overload) = self.overload() {
            // The limits after an outage or a burst are then too low as well.
            let is_known = found.iter().any(|finding| finding.harm == Harm::WithoutFault);
            weaknesses.extend((!is_known).then_some(overload));
            return weaknesses;
        }

        // A zone tends to lack the same resource as one of its replicas.
        let outages = self.replica.iter().chain(&self.zone);
        let mut shortfalls: Vec<_> =
            outages.filter_map(|outage| self.shortfall_without(outage)).collect();
        shortfalls.dedup_by_key(|(_, weakness)| weakness.blocks[0]);
        shortfalls
            .retain(|(lost, _)| !found.iter().any(|finding| shows_shortfall(table, finding, lost)));
        weaknesses.extend(shortfalls.into_iter().map(|(_, weakness)| weakness));

        let stays_overloaded =
            |finding: &Finding| finding.harm == Harm::NoRecovery && finding.cause.depends_on_load();
        weaknesses.extend(self.no_recovery().filter(|_| !found.iter().any(stays_overloaded)));
        weaknesses
    }

    fn races(&self, table: &Table) -> Vec<Weakness> {
        let baseline = table.broken_by(None);
        let known =
            baseline.iter().filter_map(|cell| Some(table.plan.properties[cell.property?].0));
        let new = self.unrelated.iter().filter(|promise| {
            promise.is_about_data && known.clone().all(|property| property != promise.property)
        });
        new.map(|promise| {
            let title = format!("“{}” breaks without any fault or overload", promise.name);
            let sentence = format!(
                "A run at {} has shown it. Less load only makes a race rarer.",
                promise.load
            );
            let plan = &table.plan;
            let property = plan.properties.iter().position(|(id, _)| *id == promise.property);
            let claim = property.and_then(|property| plan.claim(property));
            let mechanism = format!("race-{}", identity::manner(claim, None));
            let ids = vec![identity::id(&plan.model, &mechanism, &[], claim)];
            Weakness { ids, ..self.weakness("race", Harm::Data, title, sentence) }
        })
        .collect()
    }

    fn overload(&self) -> Option<Weakness> {
        let limit = self.limit.as_ref().filter(|limit| self.is_reached_today(limit.breaks))?;
        let title = "Too little capacity for today's load".into();
        Some(Weakness {
            blocks: limit.bottleneck.iter().map(|resource| resource.block).collect(),
            ..self.weakness("overloaded", Harm::Capacity, title, self.limit_sentence(limit))
        })
    }

    /// The worst of some outages and its finding, if it leaves too little of a resource.
    fn shortfall_without<'a>(&self, outages: &'a Degraded) -> Option<(&'a str, Weakness)> {
        let (lost, limit) =
            outages.worst.as_ref().filter(|(_, limit)| self.is_reached_today(limit.breaks))?;
        let resource = limit.bottleneck.as_ref()?;
        let title = format!("Too little capacity with {lost} down");
        let sentence = format!(
            "Only {} of today's {} holds, limited by {}. At {}, {}.",
            limit.holds?,
            self.today,
            edge(&resource.name),
            limit.breaks?,
            limit.breach.as_ref()?
        );
        let weakness = self.weakness("no-headroom", Harm::Capacity, title, sentence);
        Some((lost, Weakness { blocks: vec![resource.block], ..weakness }))
    }

    fn no_recovery(&self) -> Option<Weakness> {
        let burst = self.burst.as_ref().filter(|burst| self.is_reached_today(burst.stuck))?;
        let in_time = if burst.allowance.is_some() { " in time" } else { "" };
        let title = format!("At today's load, the design does not recover from a burst{in_time}");
        Some(Weakness {
            blocks: self.limit.as_ref()?.bottleneck.iter().map(|resource| resource.block).collect(),
            ..self.weakness(
                "no-recovery-from-burst",
                Harm::NoRecovery,
                title,
                self.burst_sentence(burst),
            )
        })
    }

    /// Whether a load that has failed is no higher than today's. Placeholders on either side make that no finding.
    fn is_reached_today(&self, failed: Option<Load>) -> bool {
        !self.assumed.has(Aspect::Rate)
            && self.placeholders.is_empty()
            && failed.is_some_and(|load| load.amount() <= self.today.amount())
    }

    fn weakness(
        &self,
        rule: &'static str,
        harm: Harm,
        title: String,
        sentence: String,
    ) -> Weakness {
        let basis = if self.has_guesses() { Basis::Untested } else { Basis::Stated };
        Weakness {
            rule,
            ids: Vec::new(),
            harm,
            basis,
            title,
            sentences: vec![sentence],
            sources: Vec::new(),
            blocks: Vec::new(),
        }
    }
}

/// Whether a finding is about too much work, under a fault of the node or zone that actions call `lost`.
fn shows_shortfall(table: &Table, finding: &Finding, lost: &str) -> bool {
    let hits_it = |cell: &Cell| matches!(table.faults(cell.experiment), [fault] if table.plan.targets[fault.target].name == lost);
    finding.cause.depends_on_load() && finding.others.iter().chain([&finding.cell]).any(hits_it)
}
