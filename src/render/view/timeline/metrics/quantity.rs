//! What the charts under a design show: the quantities of the whole system, of each kind of block, and of an edge.

use std::rc::Rc;

use super::counters::Harm;
use crate::charts::plane::round_up;
use crate::drawing::{Colour, colours};
use crate::text::{count, short, span};
use kernel::time::Duration;
use pattern::architecture::{Architecture, Kind};
use pattern::declare::Tone;
use pattern::statistics::{self, Damage, Statistics};
use run::monitor::{self, Sample, Window};

/// The reasons of failures that are responses of a system that works, like a status 4xx. Promises count them as served.
pub const RESPONSES: [&str; 2] = ["rejected", "duplicate key"];

/// Whose metrics are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// Those of all loads together, damage to data, and the fullest queue.
    #[default]
    System,
    /// Those of a block, by its index.
    Block(usize),
    /// Those of an edge, by its index.
    Edge(usize),
}

/// What a chart measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    /// The share of the ended requests that succeeded.
    SuccessRate,
    /// The 99th percentile of their latencies.
    Latency,
    /// The requests or calls that began in a second.
    Rate,
    /// Those that failed in a second.
    Errors,
    /// The repeated attempts in a second.
    Retries,
    /// The share of the time for which workers or connections were busy.
    Utilisation,
    /// The share of a cache's lookups that were hits.
    HitRate,
    /// The requests that wait for a worker or a connection.
    Queue,
    /// The events that consumers have not committed, or the writes that replicas lack.
    Lag,
    /// The requests or calls that have begun and not ended.
    InFlight,
    /// How much damage of one kind has been done so far.
    Damage(&'static Damage),
}

/// A quantity of one part, or of several together.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Source {
    pub name: String,
    pub quantity: Quantity,
    /// The indexes among the parts of a sample.
    pub parts: Vec<usize>,
}

impl Source {
    pub fn new(name: String, quantity: Quantity, parts: Vec<usize>) -> Source {
        Source { name, quantity, parts }
    }

    /// One for each kind of damage that some blocks have suffered by the end of some samples.
    fn of_damage(blocks: &[usize], samples: &[Rc<Sample>]) -> Vec<Source> {
        let Some(last) = samples.last() else { return Vec::new() };
        let mut sources: Vec<Source> = Vec::new();
        for harm in blocks.iter().flat_map(|block| Harm::among(monitor::counters(last, *block))) {
            let quantity = Quantity::Damage(harm.kind);
            if sources.iter().all(|known| known.quantity != quantity) {
                sources.push(Source::new(quantity.name().into(), quantity, blocks.to_vec()));
            }
        }
        sources
    }

    /// Its level at the end of a sample.
    pub fn level_after(&self, sample: &Sample) -> Option<f64> {
        match self.quantity {
            Quantity::Damage(kind) => {
                let counters = self.parts.iter().map(|part| monitor::counters(sample, *part));
                Some(counters.map(|counters| Harm::total(kind, counters) as f64).sum())
            }
            quantity => quantity.of(sample.parts.get(*self.parts.first()?)?),
        }
    }

    /// Its value among the metrics of a moment, if it is a level.
    pub fn level(&self, totals: &[Statistics]) -> Option<f64> {
        match self.quantity {
            Quantity::Damage(kind) => {
                let parts = self.parts.iter().filter_map(|part| totals.get(*part));
                Some(parts.map(|part| Harm::total(kind, statistics::counters(part)) as f64).sum())
            }
            quantity => {
                let mut moment = Window::default();
                moment.gauges = totals.get(*self.parts.first()?)?.gauges();
                quantity.of(&moment).filter(|_| quantity.is_gauge())
            }
        }
    }
}

impl Subject {
    /// What it is called; empty for the system.
    pub fn label(self, architecture: &Architecture) -> String {
        let label = |block: usize| architecture.blocks.get(block).map_or("", |it| &it.label);
        match self {
            Subject::System => String::new(),
            Subject::Block(block) => label(block).into(),
            Subject::Edge(edge) => (architecture.edges.get(edge))
                .map_or(String::new(), |it| format!("{} → {}", label(it.from), label(it.to))),
        }
    }

    /// Its charts, the most important first. `visible` are the samples that they show.
    pub(super) fn sources(
        self,
        architecture: &Architecture,
        visible: &[Rc<Sample>],
    ) -> Vec<Source> {
        use Quantity::*;
        let (part, block) = match self {
            Subject::System => return of_system(architecture, visible),
            Subject::Block(block) => (block, architecture.blocks.get(block)),
            Subject::Edge(edge) => (architecture.part_of_edge(edge), None),
        };
        let has_workers = windows(visible, part).any(|it| it.utilisation.1 > 0);
        let quantities: &[Quantity] =
            match block.map(|it| (it.kind, it.nodes.len() > it.shards.into())) {
                Some((Kind::Load, _)) => &[SuccessRate, Latency, Rate, InFlight],
                Some((Kind::Cache, _)) => &[HitRate, Rate, Errors],
                Some((Kind::Broker, _)) => &[Lag, Rate, Errors],
                Some((Kind::Store, true)) => &[Rate, Errors, Utilisation, Lag, Latency],
                Some(_) if has_workers => &[Rate, Errors, Utilisation, Queue, Latency],
                Some(_) => &[Rate, Errors, Latency, InFlight],
                None if has_workers => &[Rate, Errors, Retries, Latency, Utilisation],
                None => &[Rate, Errors, Retries, Latency, InFlight],
            };
        let source = |quantity: &Quantity| {
            let name = if (*quantity, block) == (Rate, None) { "calls" } else { quantity.name() };
            Source::new(name.into(), *quantity, vec![part])
        };
        Source::of_damage(&[part], visible)
            .into_iter()
            .chain(quantities.iter().map(source))
            .collect()
    }
}

/// What a part did in each sample.
pub(super) fn windows(samples: &[Rc<Sample>], part: usize) -> impl Iterator<Item = &Window> {
    samples.iter().filter_map(move |it| it.parts.get(part))
}

/// The indexes of the loads.
pub fn loads(architecture: &Architecture) -> Vec<usize> {
    let blocks = architecture.blocks.iter().enumerate();
    blocks.filter(|(_, it)| it.kind == Kind::Load).map(|(index, _)| index).collect()
}

fn of_system(architecture: &Architecture, visible: &[Rc<Sample>]) -> Vec<Source> {
    /// A broker always has some events on their way. Fewer than these are no backlog.
    const BACKLOG: u32 = 20;
    let blocks = architecture.blocks.len();
    let is_broker = |part: usize| part < blocks && architecture.blocks[part].kind == Kind::Broker;
    let mut peaks = vec![0; blocks + architecture.edges.len()];
    for sample in visible {
        for (part, (peak, window)) in peaks.iter_mut().zip(&sample.parts).enumerate() {
            let is_backlog = window.gauges.lag >= BACKLOG && is_broker(part);
            *peak = (*peak).max(if is_backlog { window.gauges.lag } else { window.gauges.queue });
        }
    }
    let fullest =
        (0..peaks.len()).rev().max_by_key(|part| peaks[*part]).filter(|it| peaks[*it] > 0);
    let queue = match fullest {
        Some(part) => {
            let quantity = if is_broker(part) { Quantity::Lag } else { Quantity::Queue };
            let owner = part.checked_sub(blocks).map_or(Subject::Block(part), Subject::Edge);
            let name = format!("{} {}", owner.label(architecture), quantity.name());
            Source::new(name, quantity, vec![part])
        }
        None => Source::new("fullest queue".into(), Quantity::Queue, Vec::new()),
    };
    let of_loads =
        |quantity: Quantity| Source::new(quantity.name().into(), quantity, loads(architecture));

    let damage = Source::of_damage(&Vec::from_iter(0..blocks), visible);
    let queue = (damage.is_empty() || fullest.is_some()).then_some(queue);
    let first = [of_loads(Quantity::SuccessRate)].into_iter().chain(damage);
    first.chain([of_loads(Quantity::Latency)]).chain(queue).collect()
}

impl Quantity {
    fn name(self) -> &'static str {
        match self {
            Quantity::SuccessRate => "success rate",
            Quantity::Latency => "p99 latency",
            Quantity::Rate => "requests",
            Quantity::Errors => "errors",
            Quantity::Retries => "retries",
            Quantity::Utilisation => "utilisation",
            Quantity::HitRate => "hit rate",
            Quantity::Queue => "queue",
            Quantity::Lag => "lag",
            Quantity::InFlight => "in flight",
            Quantity::Damage(kind) => kind.many,
        }
    }

    /// Its colour.
    pub(super) fn colour(self) -> Colour {
        let tone = match self {
            Quantity::SuccessRate | Quantity::HitRate => Tone::Good,
            Quantity::Latency | Quantity::Errors => Tone::Bad,
            Quantity::Retries | Quantity::Queue | Quantity::Lag => Tone::Trying,
            Quantity::Rate | Quantity::Utilisation | Quantity::InFlight => Tone::Leading,
            Quantity::Damage(_) => return Colour::Violation,
        };
        colours::tone(tone)
    }

    /// The top of a scale for values up to `peak`: a round number, and so high that a trifle stays small.
    pub(super) fn top(self, peak: f64) -> f64 {
        use Quantity::*;
        let least = match self {
            SuccessRate | Utilisation | HitRate => return 100.0,
            Rate | Errors | Retries => 1.0,
            Latency => 1_000.0,
            Queue | Lag | InFlight | Damage(_) => 10.0,
        };
        // A histogram puts a timeout of 2 s a little above that.
        round_up(((peak / 1.01).max(least) * 10.0).ceil() as u64) as f64 / 10.0
    }

    /// Whether their charts have the same scale in a comparison. Damage of all kinds shares that of requests in flight.
    pub(super) fn shares_scale_with(self, other: Quantity) -> bool {
        let is_count = |quantity| matches!(quantity, Quantity::InFlight | Quantity::Damage(_));
        self == other || is_count(self) && is_count(other)
    }

    /// Whether it is read at a moment, instead of being counted over some time.
    pub(super) fn is_gauge(self) -> bool {
        matches!(self, Quantity::Queue | Quantity::Lag | Quantity::InFlight | Quantity::Damage(_))
    }

    /// Its value in a window, if anything happened that gives it one. Shares are in percent, and latencies in
    /// microseconds.
    pub(crate) fn of(self, window: &Window) -> Option<f64> {
        let percent = |part: f64, whole: f64| (whole > 0.0).then(|| 100.0 * part / whole);
        let rate = |count: u32| Some(f64::from(count) * 1e6 / window.span.0.max(1) as f64);
        let errors = || {
            window.errors.iter().filter(|it| !RESPONSES.contains(&it.0)).map(|it| it.1).sum::<u32>()
        };
        match self {
            Quantity::SuccessRate => {
                let total = window.ended() + monitor::overdue(window);
                percent((window.ended() - errors()).into(), total.into())
            }
            // The curve raises it to the wait of those in flight.
            Quantity::Latency => window.quantile(990).map(|it| it.0 as f64),
            Quantity::Rate => rate(window.requests),
            Quantity::Errors => rate(errors()),
            Quantity::Retries => rate(window.retries()),
            Quantity::Utilisation => {
                let (busy, available) = window.utilisation;
                Some(percent(busy as f64, available as f64).map_or(0.0, |it| it.min(100.0)))
            }
            Quantity::HitRate => percent(window.hits.0.into(), window.hits.1.into()),
            Quantity::Queue => Some(window.gauges.queue.into()),
            Quantity::Lag => Some(window.gauges.lag.into()),
            Quantity::InFlight => Some(window.gauges.in_flight.into()),
            // It is in the counters of a sample.
            Quantity::Damage(_) => None,
        }
    }

    /// A value with its unit.
    pub fn text(self, value: f64) -> String {
        let number = |value: f64| match value {
            ..1.0 => short(value, 2),
            ..10.0 => short(value, 1),
            _ => count(value.round() as u64),
        };
        match self {
            // A share with failures is not rounded to 100 %.
            Quantity::SuccessRate if value > 99.0 => {
                format!("{}%", short((value * 10.0).floor() / 10.0, 1))
            }
            Quantity::SuccessRate | Quantity::Utilisation | Quantity::HitRate => {
                format!("{}%", short(value, u32::from(value < 1.0)))
            }
            Quantity::Latency => {
                // A histogram knows no more than two digits.
                let micros = value as u64;
                let unit = 10_u64.pow(micros.max(10).ilog10() - 1);
                span(Duration(micros.saturating_add(unit / 2) / unit * unit))
            }
            Quantity::Rate | Quantity::Errors | Quantity::Retries => format!("{}/s", number(value)),
            Quantity::Queue | Quantity::Lag | Quantity::InFlight | Quantity::Damage(_) => {
                count(value as u64)
            }
        }
    }
}
