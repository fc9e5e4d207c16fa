//! What a card says: the metrics that matter for its kind of block, and the faults that it has.

use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::lists::PushNew;
use kernel::order::by_key;
use kernel::time::Duration;
use pattern::architecture::{Block, Kind};
use pattern::statistics::mechanisms::ReplicaState;
use pattern::statistics::{Gauges, NodeStatus, Phase};

use super::chips::Chip;
use super::details::{Details, LatencyTarget};
use super::line::Metric;
use super::plan::Card;
use super::readings::{FAILING, Readings, Recent};
use super::signs::{OfCard, Sign};
use crate::drawing::Colour;
use crate::text::count;
use crate::timeline::metrics::Quantity;
use crate::timeline::metrics::counters::{Harm, highest_utilisation};

pub(super) const CUT_OFF: &str = "cut off";

/// From this utilisation on, in percent, queues grow quickly.
const HIGH: f64 = 70.0;
/// From this one on, a block with a queue is saturated.
const SATURATED: f64 = 97.0;

/// What a card says.
#[derive(Debug, Default)]
pub(super) struct Facts {
    /// The kind of its block. A group has none.
    pub(super) kind: Option<Kind>,
    /// Its product, or the word for its kind.
    pub(super) tag: &'static str,
    /// Its metrics: those that show trouble, and then the most telling ones for its kind.
    pub(super) metrics: Vec<Metric>,
    /// The mix of a load's requests, or the members of a group.
    pub(super) contents: Vec<Metric>,
    pub(super) chips: Vec<Chip>,
    /// Its mechanisms that act, the most telling first.
    pub(super) signs: Vec<Sign>,
    pub(super) is_selected: bool,
    /// Its utilisation, if its workers or connections are limited.
    pub(super) bar: Option<Bar>,
    /// The faults that were injected, and the phases of its processes that are not ready.
    pub(super) faults: Vec<String>,
    /// Whether it fails, or is saturated.
    pub(super) is_unwell: bool,
    /// Whether none of its nodes runs.
    pub(super) is_down: bool,
    /// The rate of its requests.
    per_second: f64,
}

/// A utilisation.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bar {
    pub(super) percent: f64,
    pub(super) colour: Colour,
}

impl Facts {
    pub(super) fn of(
        card: &Card,
        readings: &Readings,
        details: &Details,
        is_selected: bool,
    ) -> Facts {
        match card.blocks[..] {
            [block] => Facts::of_block(block, &card.nodes, readings, details, is_selected),
            _ => Facts::of_group(card, readings, details),
        }
    }

    /// The same without what a run has measured, and with the settings that take its place.
    pub(super) fn of_drawing(card: &Card, readings: &Readings, details: &Details) -> Facts {
        let Facts { kind, tag, contents, chips, .. } = Facts::of(card, readings, details, false);
        let block = kind.and_then(|_| details.block(card.blocks[0]));
        let metrics = block.into_iter().flat_map(|block| match block.is_unreached {
            true => vec![Metric::coloured("no traffic".into(), Colour::Amber)],
            false => block.settings.iter().cloned().map(Metric::quiet).collect(),
        });
        Facts { kind, tag, metrics: metrics.collect(), contents, chips, ..Facts::default() }
    }

    /// Those of a block, or of some of its nodes.
    fn of_block(
        index: usize,
        ids: &[NodeId],
        readings: &Readings,
        details: &Details,
        is_selected: bool,
    ) -> Facts {
        let block = &readings.architecture.blocks[index];
        let meters = Meters::of(index, ids, readings);
        let details = details.block(index);
        let per_second = meters.recent.per_second(meters.recent.window.requests);
        let mechanisms = OfCard { block: index, nodes: ids, readings, per_second, is_selected };
        let chips = ids.iter().filter_map(|id| Chip::of(*id, mechanisms.behind(*id), readings));
        let chips: Vec<Chip> = chips.collect();
        let is_down = readings.count(ids, Status::Down) == ids.len();

        let harms = readings.damage(index).filter(|harm| ids.contains(&harm.node));
        let mut metrics: Vec<Metric> = harms.map(damage).collect();
        // Probes and startup code make calls that belong to no request.
        let is_idle =
            details.is_some_and(|block| block.is_unreached) && !readings.has_had_requests(index);
        if is_idle {
            metrics.push(Metric::coloured("no traffic".into(), Colour::Amber));
        } else if !is_down {
            metrics.extend(meters.metrics(block, details.map_or(&[], |load| &load.targets)));
        }
        by_key(&mut metrics, |metric| u64::from(!metric.is_trouble()));

        Facts {
            kind: Some(block.kind),
            tag: details.map_or("", |details| details.tag()),
            is_unwell: metrics.iter().any(|metric| metric.colour == Colour::Fault),
            metrics,
            contents: details
                .iter()
                .flat_map(|load| &load.mix)
                .cloned()
                .map(Metric::quiet)
                .collect(),
            faults: shared_faults(ids, chips.len(), readings),
            chips,
            signs: if is_down { Vec::new() } else { mechanisms.signs(meters.gauges) },
            is_selected,
            bar: meters.bar().filter(|_| !is_idle),
            is_down,
            per_second,
        }
    }

    /// A group shows the rate and the utilisation of its busiest block, and names those that are in trouble.
    fn of_group(card: &Card, readings: &Readings, details: &Details) -> Facts {
        let blocks = &readings.architecture.blocks;
        let holds_data =
            |index: usize| matches!(blocks[index].kind, Kind::Store | Kind::Cache | Kind::Broker);
        let mut members = card.blocks.clone();
        let is_in_title = |index: usize| card.title.split(' ').next() == Some(&blocks[index].label);
        by_key(&mut members, |index| {
            2 * u64::from(is_in_title(*index)) + u64::from(!holds_data(*index))
        });

        let mut group = Facts { tag: "group", ..Facts::default() };
        let mut unwell = Vec::new();
        for index in members {
            let block = &blocks[index];
            let ids: Vec<NodeId> = block.ids().filter(|id| card.nodes.contains(id)).collect();
            let facts = Facts::of_block(index, &ids, readings, details, false);

            unwell.extend(facts.is_unwell.then_some(&block.label));
            let bars = group.bar.into_iter().chain(facts.bar);
            group.bar = bars.max_by(|a, b| a.percent.total_cmp(&b.percent));
            group.per_second = group.per_second.max(facts.per_second);
            group
                .faults
                .extend(facts.faults.iter().map(|fault| format!("{}: {fault}", block.label)));
            group.metrics.extend(
                facts.metrics.into_iter().filter(|metric| metric.colour == Colour::Violation),
            );
            group.contents.push(Metric::quiet(block.label.clone()));
        }

        group.is_unwell = !unwell.is_empty();
        let failing = format!("{} failing", unwell.len());
        group.metrics.extend(match unwell[..] {
            [] => None,
            [only] => Some(Metric::new(format!("{only} failing"), true).or(failing)),
            _ => Some(Metric::new(failing, true)),
        });
        group.metrics.push(Metric::new(Quantity::Rate.text(group.per_second), false));
        group
    }

    /// The word for the replica that leads.
    pub(super) fn primary(&self) -> &'static str {
        if self.kind == Some(Kind::Store) { "primary" } else { "leader" }
    }

    /// The metrics that are drawn. A backlog that has a sign is left to that.
    pub(super) fn drawn_metrics(&self) -> Vec<Metric> {
        let has_sign =
            |metric: &Metric| self.signs.iter().any(|sign| sign.metric.texts[0] == metric.texts[0]);
        let is_drawn =
            |metric: &&Metric| (self.is_selected || !metric.is_routine) && !has_sign(metric);
        self.metrics.iter().filter(is_drawn).cloned().collect()
    }

    /// All that it says, for those who do not see the card.
    pub(super) fn words(&self) -> Vec<String> {
        let mut words = vec![self.tag.to_string()];
        words.extend((self.chips.len() > 1).then(|| format!("×{}", self.chips.len())));
        words.extend(self.faults.iter().cloned());
        let signs = self.signs.iter().map(|sign| &sign.metric);
        for metric in self.metrics.iter().chain(&self.contents).chain(signs) {
            if !words.contains(&metric.texts[0]) {
                words.push(metric.texts[0].clone());
            }
        }
        words.extend(
            self.bar.map(|bar| format!("utilisation {}", Quantity::Utilisation.text(bar.percent))),
        );

        for chip in &self.chips {
            let place = match (chip.is_primary, chip.zone) {
                (true, Some(zone)) => format!("{} in zone {zone}", self.primary()),
                (true, None) => self.primary().into(),
                (false, Some(zone)) => format!("zone {zone}"),
                (false, None) => continue,
            };
            words.push_new(place);
        }
        words
    }
}

/// What is measured of a block, with the levels of the nodes on one card.
struct Meters<'a> {
    nodes: Vec<&'a NodeStatus>,
    gauges: Gauges,
    recent: Recent<'a>,
    /// In percent.
    utilisation: f64,
}

impl<'a> Meters<'a> {
    fn of(block: usize, ids: &[NodeId], readings: &'a Readings) -> Meters<'a> {
        let nodes: Vec<&NodeStatus> = ids.iter().filter_map(|id| readings.status(*id)).collect();
        let gauges = nodes.iter().fold(Gauges::default(), |sum, node| sum.merge(node.gauges));
        let recent = readings.recent(vec![block]);
        let busiest = highest_utilisation(&readings.growth(block), &|node| ids.contains(&node));
        let utilisation = busiest.or_else(|| recent.value(Quantity::Utilisation)).unwrap_or(0.0);
        Meters { nodes, gauges, recent, utilisation }
    }

    /// The metrics of its kind, the most telling first.
    fn metrics(&self, block: &Block, targets: &[LatencyTarget]) -> Vec<Metric> {
        let Meters { recent, gauges, .. } = self;
        let errors = recent.errors_metric();
        let is_slow = targets.iter().any(|target| recent.misses(*target));
        let p99 = recent.p99().map(|text| Metric::new(text, is_slow));
        let rate = Some(Metric::new(recent.rate(), false));
        let queue = level("queue", gauges.queue, self.is_saturated());

        let metrics = match block.kind {
            Kind::Load => {
                let success = self.success();
                let is_silent = success.is_none() || recent.window.ended() == 0;
                let waiting = level("in flight", gauges.in_flight, true)
                    .filter(|_| recent.has_overdue() || is_silent && recent.is_stalled());
                vec![success, waiting, rate, p99]
            }
            Kind::Service if self.is_saturated() => {
                vec![self.pool("workers"), queue, errors, p99, rate]
            }
            Kind::Service => vec![errors, self.pool("workers"), p99, rate, queue],
            Kind::Store => {
                let is_unwell = self.is_saturated() || recent.is_failing();
                let locks = level("lock waits", self.sum(|node| node.lock_waits), is_unwell);
                let (blocking, passing) = if is_unwell { (locks, None) } else { (None, locks) };
                let lag = level("replica lag", gauges.lag, false).map(|lag| lag.routine(true));
                vec![blocking, self.pool("connections"), queue, errors, passing, p99, lag, rate]
            }
            Kind::External => {
                let in_flight = format!("{} in flight", count(gauges.in_flight.into()));
                let is_impaired = self.nodes.iter().any(|node| !node.faults.is_empty());
                let usual = block.latency.as_ref().filter(|_| is_impaired);
                let usual = usual.map(|latency| Metric::quiet(format!("usually {latency}")));
                let in_flight =
                    Metric::new(in_flight, recent.is_stalled()).routine(!recent.is_stalled());
                vec![errors, p99, Some(in_flight), usual, rate]
            }
            Kind::Cache => {
                let hits = recent.text(Quantity::HitRate).map(|share| {
                    Metric::new(format!("hit rate {share}"), false).or(format!("{share} hits"))
                });
                vec![hits, errors, rate]
            }
            Kind::Broker => [self.backlog(), vec![errors, rate], self.partitions(block)].concat(),
        };
        metrics.into_iter().flatten().collect()
    }

    fn success(&self) -> Option<Metric> {
        let percent = self.recent.value(Quantity::SuccessRate)?;
        let share = Quantity::SuccessRate.text(percent);
        Some(
            Metric::new(format!("{share} succeed"), percent <= 100.0 - FAILING)
                .or(format!("{share} ok")),
        )
    }

    /// What waits at a broker, and what it has given up.
    fn backlog(&self) -> Vec<Option<Metric>> {
        let Gauges { lag, queue, .. } = self.gauges;
        // A backlog of more than a second of events.
        let is_behind =
            f64::from(lag) > self.recent.per_second(self.recent.window.requests).max(10.0);
        let dead = self.sum(|node| node.dead_letters);
        vec![
            level("blocked", queue, true),
            Some(Metric::new(format!("lag {}", count(lag.into())), is_behind).routine(!is_behind)),
            level("dead letters", dead, true).map(|metric| metric.or(format!("{dead} dead"))),
        ]
    }

    fn partitions(&self, block: &Block) -> Vec<Option<Metric>> {
        let lags = self.nodes.iter().flat_map(|node| &node.partition_lags);
        let worst = lags.max().filter(|lag| **lag > 0 && block.shards > 1);
        vec![
            (block.shards > 1).then(|| Metric::quiet(format!("{} partitions", block.shards))),
            worst.map(|lag| Metric::quiet(format!("up to {lag} behind"))),
        ]
    }

    /// The use of its workers or connections, if they are limited.
    fn pool(&self, name: &str) -> Option<Metric> {
        // A standby adds nothing to the connections of its primary.
        let has_primary = self.nodes.iter().any(|node| node.leads);
        let each = self.nodes.iter().map(|node| node.gauges).filter(|_| has_primary);
        let busiest = each.max_by_key(|gauges| (gauges.busy, gauges.capacity));

        let Gauges { busy, capacity, .. } = busiest.unwrap_or(self.gauges);
        let metric = Metric::new(format!("{name} {busy}/{capacity}"), self.is_saturated());
        let metric = metric.routine(self.utilisation < HIGH && !self.is_saturated());
        (capacity > 0)
            .then(|| metric.or(format!("{busy}/{capacity} busy")).or(format!("{busy}/{capacity}")))
    }

    fn bar(&self) -> Option<Bar> {
        let colour = match self.utilisation {
            _ if self.is_saturated() => Colour::Fault,
            HIGH.. => Colour::Warning,
            _ => Colour::Busy,
        };
        (self.gauges.capacity > 0).then_some(Bar { percent: self.utilisation, colour })
    }

    /// A request that happens to wait is no saturation.
    fn is_saturated(&self) -> bool {
        let Gauges { capacity, queue, .. } = self.gauges;
        capacity > 0 && queue > 0 && (queue >= capacity.max(4) || self.utilisation > SATURATED)
    }

    fn sum(&self, level: fn(&NodeStatus) -> u32) -> u32 {
        self.nodes.iter().map(|node| level(node)).sum()
    }
}

/// A narrow card has room for only one word of it, and the narrowest for none.
fn damage(harm: Harm) -> Metric {
    let total = count(harm.total);
    Metric::coloured(harm.text(), Colour::Violation).or(format!("{total} wrong")).or(total)
}

/// A level, unless it is zero.
fn level(name: &str, level: u32, is_bad: bool) -> Option<Metric> {
    (level > 0).then(|| Metric::new(format!("{name} {}", count(level.into())), is_bad))
}

/// The faults of some nodes, each with how many of the replicas have it, unless all do.
fn shared_faults(nodes: &[NodeId], replicas: usize, readings: &Readings) -> Vec<String> {
    let all: Vec<String> = nodes.iter().flat_map(|node| faults(*node, readings)).collect();
    let distinct = all.iter().enumerate().filter(|(index, fault)| !all[..*index].contains(fault));
    let with_share =
        |(_, fault): (usize, &String)| match all.iter().filter(|other| *other == fault).count() {
            affected if affected < replicas => format!("{affected} of {replicas} {fault}"),
            _ => fault.clone(),
        };
    distinct.map(with_share).collect()
}

/// What is wrong with a node, in a word or two each.
pub(super) fn faults(node: NodeId, readings: &Readings) -> Vec<String> {
    let Some(frame) = readings.frame.nodes.get(node.index()) else { return Vec::new() };
    let status = readings.status(node);
    let words = [
        (frame.status == Status::Down, "down"),
        (frame.status == Status::Paused, "paused"),
        (readings.is_cut_off(node), CUT_OFF),
        (readings.frame.clogged.contains(&node), "on hold"),
        (frame.slow > Duration::ZERO, "slow"),
        (frame.clock.is_some(), "clock skew"),
        (status.is_some_and(|it| it.phase == Phase::Crashed), "crashed"),
        (status.is_some_and(|it| it.phase == Phase::Starting), "starting"),
        (status.is_some_and(|it| it.phase == Phase::Draining), "draining"),
    ];
    let words = words.into_iter().filter(|it| it.0).map(|it| it.1.to_string());
    words.chain(status.into_iter().flat_map(|it| it.faults.clone())).collect()
}

/// How a replica stands, in a few words, and whether that is a fault.
pub(super) fn replica_state(node: NodeId, readings: &Readings) -> (String, bool) {
    if readings.role(node) == Some(ReplicaState::Deposed as u8) {
        return ("deposed".into(), true);
    }
    if let Some(fault) = faults(node, readings).into_iter().next() {
        return (fault, true);
    }
    let state = match readings.status(node) {
        Some(it) if it.phase == Phase::Stopped => "scaled in".into(),
        Some(it) if it.leads => "primary".into(),
        Some(NodeStatus { gauges: Gauges { busy, capacity: capacity @ 1.., .. }, .. }) => {
            format!("{busy}/{capacity} busy")
        }
        _ => "up".into(),
    };
    (state, false)
}
