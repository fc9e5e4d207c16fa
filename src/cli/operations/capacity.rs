//! How much load a design takes: runs the trials of a search for its capacity on all threads.

use crate::environment::Environment;
use crate::parallel;
use review::capacity::{Breach, Degraded, Limit, Load, Resource, Search};
pub use review::capacity::{Options, Report};
use scenario::Scenario;
use serde_json::{Value, json};
use view::image::svg::Palette;

/// The width of the plot as a file: that of a document's column.
const PLOT_WIDTH: f64 = 640.0;

/// Measures the capacity of a design, without its own faults. The error says why it has none.
pub fn run(
    scenario: &Scenario,
    options: Options,
    environment: &Environment,
) -> Result<Report, String> {
    let mut search = Search::new(scenario, options)?;
    let task = environment.progress.spinner("measuring capacity");

    let Ok(()) = parallel::drive(&mut search, environment.threads, |search| {
        task.detail(|| format!("run {}", search.report().runs));
    });

    let found = search.report().clone();
    found.error.clone().map_or(Ok(found), Err)
}

/// Goodput and p99 against load, as an SVG document; `None` if no load holds.
pub fn svg(found: &Report, palette: &Palette) -> Option<String> {
    export::capacity::plot(found).map(|plot| plot.document(PLOT_WIDTH, palette))
}

/// The JSON output: the limit with all nodes up, those with a replica and a zone down, and the recovery from a burst.
pub fn rows(found: &Report) -> Vec<Value> {
    let unrelated = found.unrelated.iter().map(|promise| {
        json!({"property": promise.property, "name": promise.name, "load": load(promise.load)})
    });
    let mut rows = vec![json!({
        "type": "capacity",
        "today": load(found.today),
        "assumed": found.assumed.iter().map(|aspect| aspect.word()).collect::<Value>(),
        "placeholders": found.placeholders,
        "holds_today": found.holds_today(),
        "limit": found.limit.as_ref().map(limit),
        "broken_without_overload": unrelated.collect::<Value>(),
        "text": found.sentences(),
        "remarks": found.remarks.iter().map(ToString::to_string).collect::<Value>(),
        "runs": found.runs,
        "records": found.records,
    })];

    rows.extend(found.replica.as_ref().map(|found| degraded("replica", found)));
    rows.extend(found.zone.as_ref().map(|found| degraded("zone", found)));
    rows.extend(found.burst.as_ref().map(|burst| {
        json!({
            "type": "burst",
            "peak": load(burst.peak),
            "length": burst.length.0,
            "allowance": burst.allowance.map(|allowance| allowance.0),
            "recovers": burst.recovers.map(load),
            "stuck": burst.stuck.map(load),
        })
    }));
    rows
}

fn from_thousandths(thousandths: u64) -> f64 {
    thousandths as f64 / 1e3
}

fn load(load: Load) -> Value {
    let rate = load.rate.map(from_thousandths);
    json!({"rate": rate, "users": load.users, "times_today": from_thousandths(load.permille)})
}

fn limit(limit: &Limit) -> Value {
    let curve = limit.curve.iter().map(|point| {
        let p99 = point.p99.map(|p99| p99.0);
        json!({"load": load(point.load), "goodput": from_thousandths(point.goodput), "p99": p99})
    });
    json!({
        "holds": limit.holds.map(load),
        "breaks": limit.breaks.map(load),
        "breach": limit.breach.as_ref().map(breach),
        "bottleneck": limit.bottleneck.as_ref().map(resource),
        "next": limit.next.as_ref().map(resource),
        "curve": curve.collect::<Value>(),
    })
}

fn breach(breach: &Breach) -> Value {
    let (kind, subject) = match breach {
        Breach::Promise { property, .. } => ("promise", property.to_string()),
        Breach::Failures(load) => ("failures", load.clone()),
        Breach::Backlog(part) => ("backlog", part.clone()),
        Breach::Saturation(part) => ("saturation", part.clone()),
    };
    json!({"kind": kind, "subject": subject, "text": breach.to_string()})
}

fn resource(resource: &Resource) -> Value {
    json!({"kind": resource.kind, "name": resource.name, "saturated_at": from_thousandths(resource.ceiling)})
}

fn degraded(unit: &str, found: &Degraded) -> Value {
    json!({
        "type": "outage",
        "of": unit,
        "worst": found.worst.as_ref().map(|(name, _)| name),
        "limit": found.worst.as_ref().map(|(_, worst)| limit(worst)),
        "at_least": found.at_least.map(load),
        "survived": found.survived,
        "fatal": found.fatal,
        "untried": found.untried,
    })
}
