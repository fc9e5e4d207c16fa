//! How the outcomes of two runs differ for their users.

use kernel::lists::distinct;
use observer::Service;
use pattern::statistics::{self, Counter};
use run::Sim;
use run::assessment::Assessment;
use view::text::count;
use view::timeline::metrics::Quantity;
use view::timeline::metrics::counters::Harm;

/// Two latencies differ notably if one is longer by this factor.
const NOTABLE: f64 = 1.2;

/// A run at its cursor.
#[derive(Clone, Copy)]
pub struct Outcome<'a> {
    /// What a sentence calls it: `A`, `the left`.
    pub name: &'a str,
    /// The run.
    pub sim: &'a dyn Sim,
    /// The results of its properties.
    pub results: &'a [Assessment],
}

/// A clause for each difference from the first run to the second, the gravest first. There is at least one.
pub fn effects(runs: [Outcome; 2]) -> Vec<String> {
    let broken = runs.map(Outcome::broken);
    let mut clauses = Vec::new();
    for (own, other) in [(1, 0), (0, 1)] {
        let alone = broken[own].iter().filter(|property| !broken[other].contains(property));
        clauses
            .extend(alone.map(|property| format!("only {} breaks “{property}”", runs[own].name)));
    }
    let have_same_verdicts = clauses.is_empty();

    // Counts over different times say nothing about the change.
    if runs[0].sim.now() == runs[1].sim.now() {
        clauses.extend(figures(runs));
    }

    if have_same_verdicts {
        clauses.push(match broken[0][..] {
            [] => "neither run breaks a property".into(),
            [only] => format!("both runs break “{only}”"),
            _ => format!("both runs break the same {} properties", broken[0].len()),
        });
    }
    clauses
}

fn figures(runs: [Outcome; 2]) -> Vec<String> {
    let counted = |what: &str, [old, new]: [u64; 2]| {
        (old != new).then(|| format!("{what} {} → {}", count(old), count(new)))
    };
    let loads = runs.map(|run| statistics::outcomes_of_loads(&run.sim.statistics()));
    let latency = match loads.each_ref().map(|load| Some(load.latency.quantile(990)?.0 as f64)) {
        [Some(old), Some(new)] if old.max(new) > NOTABLE * old.min(new) => {
            Some(format!("p99 {} → {}", Quantity::Latency.text(old), Quantity::Latency.text(new)))
        }
        _ => None,
    };

    let counters = runs.map(Outcome::counters);
    let harms = counters.iter().flat_map(|own| Harm::among(own));
    let damage = distinct(harms.map(|Harm { kind, .. }| {
        counted(kind.many, counters.each_ref().map(|own| Harm::total(kind, own)))
    }));

    let services = runs.map(|run| observer::service(run.sim));
    let requests = |what, size: fn(&Service) -> u64| counted(what, services.each_ref().map(size));
    let clauses = [
        requests("failed requests", |service| service.failed + service.rejected),
        requests("requests still waiting", |service| service.overdue),
        latency,
        // A pattern's client that waits makes no further requests, so only its successes show the size of an outage.
        requests("successful requests", |service| service.succeeded)
            .filter(|_| runs[0].sim.language().is_none()),
    ];
    damage.into_iter().chain(clauses).flatten().collect()
}

impl Outcome<'_> {
    fn broken(self) -> Vec<&'static str> {
        let broken = self.results.iter().filter(|assessment| assessment.result.is_broken());
        broken.map(|assessment| assessment.property.name).collect()
    }

    fn counters(self) -> Vec<Counter> {
        self.sim.statistics().iter().flat_map(statistics::counters).copied().collect()
    }
}
