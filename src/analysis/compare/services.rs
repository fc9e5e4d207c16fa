//! Compares the latencies of a design's services in a run with those measured in production, for
//! example in a trace.

use kernel::ids::RecordId;
use kernel::span::SpanStatus;
use kernel::time::Duration;
use pattern::editor::AnswerTimes;
use run::Sim;
use scenario::Scenario;

/// The number of a service's most recent responses that are used.
const LATEST: usize = 1_000;

/// The smallest difference that can be significant.
const LEAST: Duration = Duration::millis(1);

/// The latencies of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    /// Its name.
    pub name: String,
    /// In production.
    pub measured: AnswerTimes,
    /// In the run, up to the cursor; `None` if it has not answered yet.
    pub run: Option<AnswerTimes>,
}

/// The services whose times are known, in a run of the scenario.
pub fn services(scenario: &Scenario, sim: &dyn Sim) -> Vec<Service> {
    let Some(editor) = scenario.pattern.editor else { return Vec::new() };
    let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
    let measured = (editor.measured)(&lines);
    if measured.is_empty() {
        return Vec::new();
    }
    let mut took = vec![Vec::new(); sim.info().roles.len()];
    let at = |record: RecordId| sim.records()[record.index()].at;
    for span in sim.spans().iter().rev() {
        let took = &mut took[usize::from(sim.roles()[span.node.index()])];
        // Spans that end after the cursor do not count yet. Neither do requests that are rejected
        // immediately, which say nothing about the latency of the others.
        if let Some((closed, status)) = span.closed
            && status != SpanStatus::Error
            && closed.index() < sim.position() as usize
            && took.len() < LATEST
        {
            took.push(at(closed).since(at(span.opened)).0);
        }
    }
    let service = |(name, measured): (String, AnswerTimes)| {
        let role = sim.info().roles.iter().position(|role| role.name == name);
        let run = role.and_then(|role| AnswerTimes::of(std::mem::take(&mut took[role])));
        Service { name, measured, run }
    };
    measured.into_iter().map(service).collect()
}

impl Service {
    /// The median and the tail latency, each in production and in the run.
    pub fn times(&self) -> [[Option<Duration>; 2]; 2] {
        [
            [Some(self.measured.median), self.run.map(|run| run.median)],
            [self.measured.high, self.run.and_then(|run| run.high)],
        ]
    }

    /// Describes a significant difference from production, and what it says about the design.
    pub fn finding(&self) -> Option<String> {
        // The first few responses are too small a sample.
        self.run?.high?;
        let [median, high] = self.times().map(is_clear);
        let (who, [production, run]) = match (median, high) {
            (true, _) => (format!("{} takes", self.name), self.times()[0]),
            (_, true) => (format!("Slow answers of {} take", self.name), self.times()[1]),
            _ => return None,
        };
        Some(match production > run {
            true => format!(
                "{who} longer in production: the design lacks something that makes requests wait, such as a lock, fewer \
                 workers, or other requests"
            ),
            false => format!(
                "{who} longer in this run: the design lacks something that saves time, such as a cache, more workers, \
                 or parallel calls"
            ),
        })
    }
}

/// Whether one of two times is longer than the other by more than half.
pub fn is_clear(times: [Option<Duration>; 2]) -> bool {
    let [Some(a), Some(b)] = times else { return false };
    let (less, more) = (a.min(b), a.max(b));
    more.0 * 2 > less.0 * 3 && more.0 - less.0 > LEAST.0
}
