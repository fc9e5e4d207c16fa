//! Runs a scenario, and reads its results as a user does.

use std::fmt::Display;
use std::ops::RangeInclusive;

use kernel::time::{Duration, Time};
use pattern::statistics::Statistics;
use run::assessment::{Assessment, PropertyResult};
use run::entry::{Entry, configure};
use run::{Run, Sim};
use scenario::{Scenario, drain};

use crate::Design;

static DESIGN: Entry = Entry::of::<Design>();
static CATALOGUE: [&Entry; 1] = [&DESIGN];

/// The text of a scenario with these lines. They are indented as far as the last one.
pub fn text(lines: &str) -> String {
    let last = lines.lines().last().unwrap_or_default();
    let margin = &last[..last.len() - last.trim_start().len()];
    let lines: Vec<&str> = lines.lines().map(|it| it.strip_prefix(margin).unwrap_or(it)).collect();
    format!("faultline 3\npattern design\n{}\n", lines.join("\n"))
}

/// Reads a whole text.
pub fn parse(text: &str) -> Result<Scenario, String> {
    Scenario::parse(text, &CATALOGUE).map_err(|error| format!("{error:?}"))
}

/// A scenario whose messages take no time, unless it has a line `network`.
#[track_caller]
pub fn scenario(lines: &str) -> Scenario {
    let network = if lines.contains("network ") { "" } else { "network latency=0ms\n" };
    let text = text(lines) + network;
    match parse(&text) {
        Ok(scenario) => scenario,
        Err(error) => panic!("{error}\n{text}"),
    }
}

/// Runs such a scenario to its end.
#[track_caller]
pub fn run(lines: &str) -> Outcome {
    let scenario = scenario(lines);
    Outcome::of(&scenario, scenario.until)
}

/// Starts it, for a test that looks at several times.
#[track_caller]
pub fn start(lines: &str) -> Outcome {
    Outcome::of(&scenario(lines), Time::ZERO)
}

/// How many seeds or seconds a test takes: more with `FAULTLINE_SEEDS`, whose usual value is 25.
pub fn scaled(usual: u64) -> u64 {
    let seeds = std::env::var("FAULTLINE_SEEDS").ok().and_then(|it| it.parse::<u64>().ok());
    usual * seeds.unwrap_or(25).max(25) / 25
}

#[track_caller]
pub fn near(what: impl Display, value: f64, exact: f64, tolerance: f64) {
    let sentence = format!("{what}: {value:.4}, in theory {exact:.4} ± {tolerance:.4}");
    println!("{sentence}");
    assert!((value - exact).abs() <= tolerance, "{sentence}");
}

#[track_caller]
pub fn within(what: impl Display, count: u64, range: RangeInclusive<u64>) {
    assert!(range.contains(&count), "{what}: {count} is not in {range:?}");
}

/// Compares a count with that of a Poisson process, within four standard deviations.
#[track_caller]
pub fn poisson(what: impl Display, count: u64, mean: f64) {
    near(what, count as f64, mean, 4.0 * mean.sqrt());
}

/// Compares a count with that of `trials` independent trials, within four standard deviations.
#[track_caller]
pub fn binomial(what: impl Display, count: u64, trials: u64, chance: f64) {
    let error = (chance * (1.0 - chance) / trials as f64).sqrt();
    near(what, count as f64 / trials as f64, chance, 4.0 * error);
}

/// A run that has stopped.
pub struct Outcome {
    pub sim: Run,
    scenario: Scenario,
}

impl Outcome {
    pub fn of(scenario: &Scenario, until: Time) -> Outcome {
        let design = configure::<Design>(&scenario.setup).expect("it is valid");
        let mut sim = Run::start(design, &scenario.setup).expect("it starts");
        sim.check_only();
        sim.limit(u32::MAX);
        sim.seek(until).expect("it ends");
        Outcome { sim, scenario: scenario.clone() }
    }

    /// Goes on to a later time.
    pub fn until(&mut self, millis: u64) -> &Outcome {
        assert!(self.sim.now() <= Time(millis * 1_000), "a run only goes forward");
        self.sim.seek(Time(millis * 1_000)).expect("it goes on");
        self
    }

    /// The metrics of a load, a block, or an edge such as `api -> pay`.
    #[track_caller]
    pub fn metrics(&self, name: &str) -> Metrics {
        let found = self.sim.statistics().into_iter().find(|it| it.name == name);
        Metrics(found.expect("the design has this part"))
    }

    #[track_caller]
    pub fn requests(&self, name: &str) -> u64 {
        self.metrics(name).0.requests
    }

    #[track_caller]
    pub fn successes(&self, name: &str) -> u64 {
        self.metrics(name).0.successes
    }

    #[track_caller]
    pub fn failures(&self, name: &str) -> u64 {
        self.metrics(name).0.errors.iter().map(|it| it.1).sum()
    }

    /// The errors of a part, by reason.
    #[track_caller]
    pub fn errors(&self, name: &str) -> Vec<(&'static str, u64)> {
        let mut errors = self.metrics(name).0.errors;
        errors.sort_unstable();
        errors
    }

    #[track_caller]
    pub fn count(&self, name: &str, reason: &str) -> u64 {
        self.errors(name).iter().find(|it| it.0 == reason).map_or(0, |it| it.1)
    }

    /// The share of a part's ended requests that have succeeded.
    #[track_caller]
    pub fn success_rate(&self, name: &str) -> f64 {
        self.successes(name) as f64 / (self.successes(name) + self.failures(name)) as f64
    }

    /// The mean latency of a part in milliseconds, rounded.
    #[track_caller]
    pub fn latency(&self, name: &str) -> f64 {
        rounded(self.metrics(name).mean())
    }

    /// By how much a count grows between two times, to which the run goes on.
    pub fn between(&mut self, from: u64, to: u64, count: impl Fn(&Outcome) -> u64) -> u64 {
        let before = count(self.until(from));
        count(self.until(to)) - before
    }

    /// The result of the first promise.
    #[track_caller]
    pub fn promise(&self) -> PropertyResult {
        self.promises()[0]
    }

    pub fn promises(&self) -> Vec<PropertyResult> {
        let promises = drain::obligations(&self.scenario, &self.sim).into_iter().skip(1);
        promises.inspect(report).map(|it| it.result).collect()
    }

    /// When the first promise was broken, in milliseconds.
    pub fn broken_at(&self) -> Option<u64> {
        self.sim.assess()[1].broken_at().map(|at| at.0 / 1_000)
    }

    pub fn recovery(&self) -> PropertyResult {
        self.sim.assess().into_iter().inspect(report).next().expect("it is the first").result
    }

    /// A field of a node, as the page shows it.
    #[track_caller]
    pub fn field(&self, node: &str, name: &str) -> Option<String> {
        let id = self.sim.names().find(node).expect("the design has this node");
        let fields = self.sim.node(id).view.fields;
        fields.into_iter().find(|it| it.name == name).map(|it| it.value)
    }

    /// The same for a count, which is not shown while it is 0.
    #[track_caller]
    pub fn number(&self, node: &str, name: &str) -> u64 {
        self.field(node, name).map_or(0, |it| it.parse().expect("it is a number"))
    }

    /// The sum of a fact that the steps of a node have stated since it started.
    #[track_caller]
    pub fn fact(&self, node: &str, fact: &str) -> i64 {
        let facts = self.field(node, "facts").unwrap_or_default();
        let sum = facts.split(", ").find_map(|it| it.strip_prefix(fact)?.strip_prefix(' '));
        sum.map_or(0, |it| it.parse().expect("it is a number"))
    }
}

/// Prints why a property is broken, which shows if the test fails.
fn report(assessment: &Assessment) {
    if let Some(violation) = &assessment.violation {
        println!("{}: {}", assessment.property.name, violation.message);
    }
}

/// The metrics of a part, with times in milliseconds.
pub struct Metrics(pub Statistics);

pub fn millis(duration: Duration) -> f64 {
    duration.0 as f64 / 1_000.0
}

/// A time to a tenth of a millisecond, because even a message without latency takes a microsecond.
fn rounded(millis: f64) -> f64 {
    (millis * 10.0).round() / 10.0
}

impl Metrics {
    /// The mean latency of all that has ended.
    pub fn mean(&self) -> f64 {
        millis(self.0.latency.sum()) / self.0.latency.count() as f64
    }

    pub fn max(&self) -> f64 {
        rounded(millis(self.0.latency.max()))
    }

    pub fn quantile(&self, thousandths: u64) -> f64 {
        millis(self.0.latency.quantile(thousandths).expect("a request has ended"))
    }

    pub fn utilisation(&self) -> f64 {
        let (busy, available) = self.0.utilisation.expect("it has workers");
        busy as f64 / available as f64
    }

    pub fn attempts(&self) -> u64 {
        self.0.attempts.expect("it is an edge")
    }

    /// The hits of a cache, and all its lookups.
    pub fn hits(&self) -> (u64, u64) {
        self.0.hits.expect("it is a cache")
    }

    pub fn max_lag(&self) -> u64 {
        self.0.lag.expect("it has a lag").max
    }
}
