//! Reads the counters of a run: damage to data, the work of replicas, and the traffic between regions.

use std::rc::Rc;

use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::statistics::{Counted, Counter, Damage};
use run::monitor::{self, Sample};

use crate::text::count;

/// So much of one kind of damage in a block.
#[derive(Clone, Copy, Debug)]
pub struct Harm {
    /// Where it occurred first.
    pub node: NodeId,
    /// What it is.
    pub kind: &'static Damage,
    /// How often it has occurred.
    pub total: u64,
}

impl Harm {
    /// Those among some counters.
    pub fn among(counters: &[Counter]) -> impl Iterator<Item = Harm> {
        counters.iter().filter_map(|counter| match counter.subject {
            Counted::Damage(node, kind) => Some(Harm { node, kind, total: counter.total }),
            _ => None,
        })
    }

    /// The total of one kind among some counters.
    pub fn total(kind: &Damage, counters: &[Counter]) -> u64 {
        Harm::among(counters).filter(|harm| harm.kind == kind).map(|harm| harm.total).sum()
    }

    /// `24 writes lost`.
    pub fn text(self) -> String {
        format!(
            "{} {}",
            count(self.total),
            if self.total == 1 { self.kind.one } else { self.kind.many }
        )
    }
}

/// By how much the counters of a part grew in the samples that end after `from`, and not after `to`.
pub(crate) fn growth(samples: &[Rc<Sample>], part: usize, from: Time, to: Time) -> Vec<Counter> {
    let [before, after] = [from, to].map(|at| {
        let last = samples[..samples.partition_point(|sample| sample.to <= at)].last();
        last.map_or(&[][..], |sample| monitor::counters(sample, part))
    });
    // A wiped disk loses its counters, so they can fall.
    let grown = |&Counter { subject, total }| Counter {
        subject,
        total: total.saturating_sub(total_of(subject, before)),
    };
    after.iter().map(grown).collect()
}

/// The utilisation in percent of the busiest of some replicas or regions, if they are counted apart.
pub(crate) fn highest_utilisation(
    growth: &[Counter],
    includes: &dyn Fn(NodeId) -> bool,
) -> Option<f64> {
    let shares = growth.iter().filter_map(|counter| match counter.subject {
        Counted::Busy(node) if includes(node) => {
            let available = total_of(Counted::Available(node), growth).max(1);
            Some((100.0 * counter.total as f64 / available as f64).min(100.0))
        }
        _ => None,
    });
    shares.reduce(f64::max)
}

fn total_of(subject: Counted, counters: &[Counter]) -> u64 {
    counters.iter().find(|counter| counter.subject == subject).map_or(0, |counter| counter.total)
}
