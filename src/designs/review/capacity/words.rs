//! The sentences of a report, for the command line, documents and the page alike. They are plain text.

use std::fmt;

use kernel::ids::{Names, NodeId};
use kernel::prose::{count, decimal, edge, either, exact_duration, list_at_most, rate, rounded};
use language::assumptions::Aspect;
use language::model::Model;

use super::demand::Demand;
use super::load::Load;
use super::report::{Breach, Burst, Degraded, Limit, Remark, Report, Resource};
use super::resource::{Place, ResourceKind};
use crate::guesses::words::caveat;

/// The most terms in a list.
const LISTED: usize = 6;
/// Below this utilisation in percent, the load at which a resource is saturated says nothing about the limit.
const FAR_FROM_SATURATED: u64 = 50;

/// A measured rate, in thousandths a second, with three digits.
pub fn measured_rate(thousandths: u64) -> String {
    rate(rounded(thousandths, 3))
}

impl fmt::Display for Load {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let users = self.users.map(|users| count(users, "user"));
        let parts: Vec<String> = self.rate.map(rate).into_iter().chain(users).collect();
        f.write_str(&parts.join(" and "))
    }
}

impl fmt::Display for Breach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Breach::Promise { name, .. } => write!(f, "“{name}” breaks"),
            Breach::Failures(load) => write!(f, "more than 1% of the requests from {load} fail"),
            Breach::Backlog(part) => write!(f, "the backlog of {} keeps growing", edge(part)),
            Breach::Saturation(part) => write!(f, "{} is saturated", edge(part)),
        }
    }
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Remark::Peak(load) => write!(f, "The load {load} is held at its peak."),
            Remark::Bursts(load) => write!(
                f,
                "The bursts of {load} are scaled too, and the loads above are those between them."
            ),
            Remark::Scaled(service, replicas) => write!(
                f,
                "The limit is measured with {service} scaled to {}. The time that autoscaling takes is left out.",
                count(*replicas, "replica")
            ),
            Remark::Unseen(load) => {
                write!(
                    f,
                    "The runs are too short for the jobs or bursts of {load}, which can lower the limit."
                )
            }
            Remark::Cold(cache) => {
                write!(
                    f,
                    "At the limit, {cache} was still filling. The limit may be higher with a warm cache."
                )
            }
            Remark::AnyLatency => {
                f.write_str("No promise bounds the latency, so requests may be slow at the limit.")
            }
            Remark::AfterFailover => f.write_str(
                "The capacity with a node down is measured once its failover has finished.",
            ),
            Remark::Unchecked(promise) => {
                write!(f, "“{promise}” was not tested at the limit.")
            }
        }
    }
}

impl Report {
    /// The result in a few words: `Capacity: 1,400/s`. `None` until it is known.
    pub fn headline(&self) -> Option<String> {
        let limit = self.limit.as_ref()?;
        let qualifier = match self.unrelated.len() {
            0 => "",
            1 => ", apart from a broken promise",
            _ => ", apart from broken promises",
        };
        let subject = if !self.placeholders.is_empty() {
            "Capacity with placeholders"
        } else if self.has_guesses() {
            "Capacity as guessed"
        } else {
            "Capacity"
        };
        Some(match (limit.holds, limit.breaks) {
            (Some(holds), Some(_)) => format!("{subject}: {holds}{qualifier}"),
            (Some(holds), None) => format!("{subject}: at least {holds}{qualifier}"),
            (None, _) => format!("{subject}: no load holds"),
        })
    }

    /// What limits it: `Limited by the connections of links; next, the workers of api, at about 2,500/s.`
    pub fn limited_by(&self) -> Option<String> {
        let limit = self.limit.as_ref()?;
        let about = |resource: &Resource| rate(rounded(resource.ceiling, 2));
        let next = limit.next.as_ref().map(|next| match next.utilisation {
            ..100 => format!("{}, at about {}", edge(&next.name), about(next)),
            _ => format!("{}, at about the same load", edge(&next.name)),
        });
        let first = limit.bottleneck.as_ref().map(|first| match first.utilisation {
            // A promise can break long before, and users who wait can be far more.
            ..FAR_FROM_SATURATED
                if self.remarks.iter().any(|remark| matches!(remark, Remark::Cold(_))) =>
            {
                format!("a cache that was still filling, or by peaks at {}", edge(&first.name))
            }
            ..FAR_FROM_SATURATED => {
                format!(
                    "peaks at {}, of which this load uses about {}% on average",
                    edge(&first.name),
                    first.utilisation
                )
            }
            90..=110 if self.today.rate.is_some() => edge(&first.name),
            _ => format!("{} (saturated at about {})", edge(&first.name), about(first)),
        });

        limit.holds?;
        let limited = if self.assumed.is_empty() { "Limited" } else { "As modelled, limited" };
        Some(match (first, next) {
            (Some(first), Some(next)) => format!("{limited} by {first}; next, {next}."),
            (Some(first), None) => format!("{limited} by {first}."),
            (None, Some(next)) if limit.breaks.is_some() => {
                format!(
                    "The usage of resources at light load does not explain the limit: it predicts {next}."
                )
            }
            (None, Some(next)) => format!("The first resource to be saturated would be {next}."),
            (None, None) => "The requests use no resource that has a limit.".into(),
        })
    }

    /// All that is known besides the headline, a paragraph each: the limit, what sets it, outages and bursts.
    pub fn sentences(&self) -> Vec<String> {
        let remedy = (!self.placeholders.is_empty()).then(|| {
            format!(
                "Set the real service times and workers of {}, and remove times and workers from assumed=.",
                list_at_most(&self.placeholders, LISTED)
            )
        });
        let unrelated = self.unrelated.iter().map(|promise| match promise.is_about_data {
            true => format!(
                "“{}” breaks without any overload, by a race or another flaw, so no rate is safe. It is left out.",
                promise.name
            ),
            false => format!("“{}” breaks at {} without any overload.", promise.name, promise.load),
        });
        let limit = self.limit.as_ref().map(|limit| self.limit_sentence(limit));
        let replica = self.replica.as_ref().map(|found| self.degraded_sentence(found, "replica"));
        let zone = self.zone.as_ref().map(|found| self.degraded_sentence(found, "zone"));
        let burst = self.burst.as_ref().map(|burst| self.burst_sentence(burst));
        caveat(self.assumed)
            .into_iter()
            .chain(remedy)
            .chain(unrelated)
            .chain([limit, self.limited_by(), replica, zone, burst].into_iter().flatten())
            .collect()
    }

    pub(super) fn limit_sentence(&self, limit: &Limit) -> String {
        let breach = limit.breaks.zip(limit.breach.as_ref());
        let Some(holds) = limit.holds else {
            return breach
                .map_or(String::new(), |(load, breach)| format!("Even at {load}, {breach}."));
        };

        let is_unchecked = self.remarks.iter().any(|remark| matches!(remark, Remark::Unchecked(_)));
        let subject = match (self.has_promises && !is_unchecked, self.unrelated.is_empty()) {
            _ if !self.assumed.is_empty() => "As modelled, the design keeps up with",
            (true, true) => "The promises hold up to",
            (_, false) => "Otherwise the design keeps up with",
            (false, true) => "The design keeps up with",
        };
        let goodput = limit.goodput.filter(|_| holds.users.is_some());
        let goodput =
            goodput.map_or(String::new(), |goodput| format!(" ({})", measured_rate(goodput)));
        let beyond = match breach {
            Some((load, breach)) => format!("At {load}, {breach}."),
            None => "No higher load was tried.".into(),
        };
        let caches = if self.has_warm_caches { ", if the caches are warm" } else { "" };
        format!("{subject} {holds}{goodput}, {}{caches}. {beyond}", self.compared(holds))
    }

    /// A load against today's: `1.4 times today's 1,000/s`.
    fn compared(&self, load: Load) -> String {
        let (today, whose) = (self.today, self.whose_load());
        match load.permille {
            _ if load == today => format!("which is {whose} load"),
            0..10 => format!("less than 1% of {whose} {today}"),
            10..1_000 => format!("only {}% of {whose} {today}", load.permille / 10),
            1_000..1_100 => format!("just above {whose} {today}"),
            permille => format!("{} times {whose} {today}", decimal(rounded(permille, 2))),
        }
    }

    /// `, below today's load`, if a load is.
    fn shortfall(&self, load: Load) -> String {
        if load.amount() < self.today.amount() {
            format!(", below {} load", self.whose_load())
        } else {
            String::new()
        }
    }

    fn whose_load(&self) -> &'static str {
        if self.assumed.has(Aspect::Rate) { "the placeholder" } else { "today's" }
    }

    fn degraded_sentence(&self, found: &Degraded, unit: &str) -> String {
        let mut sentences = Vec::new();
        if !found.fatal.is_empty() {
            sentences.push(format!(
                "With {} down, it cannot even sustain {}.",
                either(&found.fatal, LISTED),
                found.lightest
            ));
        }

        let which = match (found.fatal.is_empty(), found.untried.is_empty()) {
            (true, true) => format!("one {unit}"),
            (false, true) => format!("another {unit}"),
            (_, false) => either(&found.survived, LISTED),
        };
        let worst =
            found.worst.as_ref().and_then(|(name, limit)| Some((name, limit, limit.holds?)));
        if let Some((name, limit, holds)) = worst {
            let reason = limit
                .bottleneck
                .as_ref()
                .map(|resource| format!(", limited by {}", edge(&resource.name)));
            let (shortfall, reason) = (self.shortfall(holds), reason.unwrap_or_default());
            sentences.push(format!(
                "With {which} down: {holds}{shortfall} (the worst case is {name}{reason}), if callers avoid it."
            ));
        } else if let Some(load) = found.at_least {
            sentences.push(format!("With {which} down: at least {load}."));
        }

        if !found.untried.is_empty() {
            sentences.push(format!(
                "The capacity without {} was not measured.",
                either(&found.untried, LISTED)
            ));
        }
        sentences.join(" ")
    }

    pub(super) fn burst_sentence(&self, burst: &Burst) -> String {
        let cause = format!("After a burst of {} for {}", burst.peak, exact_duration(burst.length));
        let within = burst
            .allowance
            .map_or(String::new(), |allowance| format!(" within {}", exact_duration(allowance)));
        // Only the success rate has to recover within an allowance. A backlog may take longer.
        let (subject, otherwise) = match burst.allowance {
            Some(_) => ("the success rate", "it does not"),
            None => ("it", "it is still overloaded when the run ends"),
        };
        match (burst.recovers, burst.stuck) {
            (Some(load), None) => {
                format!("{cause}, {subject} recovers{within}, even if {load} keep arriving.")
            }
            (Some(load), Some(stuck)) => format!(
                "{cause}, {subject} recovers{within} at up to {load}{}; at {stuck}, {otherwise}.",
                self.shortfall(load)
            ),
            (None, stuck) => {
                format!(
                    "{cause}, {subject} does not recover{within} at {}, the lowest load tried.",
                    stuck.unwrap_or_default()
                )
            }
        }
    }
}

/// The name of a resource: `the connections of links`, `the lock of row 0 of accounts`.
pub(super) fn resource(model: &Model, names: &Names, demand: &Demand) -> String {
    let (resource, block) = (demand.resource, model.block(demand.resource.block));
    let node = demand.hot.map_or(block.name.as_str(), |node| match resource.kind {
        ResourceKind::RowLock | ResourceKind::Partition => &block.name,
        _ => names.of(NodeId(node as u16)),
    });
    let owner = match resource.place {
        Place::Block => node.to_string(),
        Place::Operation(_) if resource.broker(model).is_some() => node.to_string(),
        Place::Operation(index) => format!("{node}.{}", block.operations[usize::from(index)].name),
        Place::Edge(callee) => format!("{node} -> {}", model.block(callee).name),
    };
    let broker = resource.broker(model).map_or("", |broker| &model.block(broker).name);

    match (resource.kind, demand.hot) {
        (ResourceKind::Workers, _) => format!("the workers of {owner}"),
        (ResourceKind::Cores, _) => format!("the cores of {owner}"),
        (ResourceKind::Connections, _) => format!("the connections of {owner}"),
        (ResourceKind::Pool, _) => format!("the connection pool of {owner}"),
        (ResourceKind::Bulkhead, _) => format!("the bulkhead of {owner}"),
        (ResourceKind::RateLimit, _) => format!("the rate limit of {owner}"),
        (ResourceKind::Concurrency, _) => format!("the concurrency limit of {owner}"),
        (ResourceKind::Memory, _) => format!("the memory of {owner}"),
        (ResourceKind::Consumers, _) => format!("the consumers of {broker} in {owner}"),
        (ResourceKind::RowLock, Some(key)) => format!("the lock of the hot row {key} of {owner}"),
        (ResourceKind::RowLock, None) => format!("the row locks of {owner}"),
        (ResourceKind::Partition, Some(index)) => {
            format!("the hot partition {index} of {broker}, which {owner} consumes in order")
        }
        (ResourceKind::Partition, None) => {
            format!("the partitions of {broker}, which {owner} consumes in order")
        }
    }
}
