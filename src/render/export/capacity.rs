//! The plot of a design's capacity, for the page and for files.

use language::assumptions::Aspect;
use review::capacity::{Degraded, Limit, Report};
use view::capacity::{Curve, Plot, Sample};

/// Goodput and p99 against load, with all nodes up, and without the worst replica and zone. `None` while there is no
/// limit, and if no load holds.
pub fn plot(report: &Report) -> Option<Plot> {
    let all_up = report.limit.as_ref().filter(|limit| !limit.curve.is_empty())?;
    let degraded = |found: &Option<Degraded>| {
        let (name, limit) = found.as_ref()?.worst.as_ref()?;
        Some(curve(format!("{name} down"), limit))
    };
    let curves =
        [Some(curve("all up".into(), all_up)), degraded(&report.zone), degraded(&report.replica)];

    Some(Plot {
        counts_users: report.today.rate.is_none(),
        today: report.today.amount(),
        is_assumed: report.assumed.has(Aspect::Rate),
        curves: curves.into_iter().flatten().collect(),
        description: report.sentences().join(" "),
    })
}

fn curve(label: String, limit: &Limit) -> Curve {
    let samples = limit.curve.iter().map(|point| Sample {
        load: point.load.amount(),
        goodput: point.goodput,
        p99: point.p99,
    });
    let reached = limit.breaks.and(limit.holds);
    Curve { label, limit: reached.map(|load| load.amount()), samples: samples.collect() }
}
