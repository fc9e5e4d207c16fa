//! The result of a study as plain data, which a worker can send, and the page and the command line print.

use kernel::order::by_key;
use kernel::prose;
use kernel::time::{Duration, Time};
use observer::Tone;
use observer::harms::{Gravity, Metric, Reading};
use serde::{Deserialize, Serialize};

use super::difference::Difference;
use super::offer::{self, Offer};
use super::{Obstacle, SEEDS, Trial};

/// More would not fit beside the stage.
const COLUMNS_MAX: usize = 5;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    pub columns: Vec<String>,
    /// The run as it is, and then the changes that matter, the gravest first.
    pub rows: Vec<Row>,
    /// The changes that show no clear difference. They have no cells.
    pub others: Vec<Row>,
    pub offer: Option<Offer>,
    /// How the numbers were measured.
    pub method: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub label: String,
    /// The text of its scenario, which ends where the cells were measured.
    pub scenario: String,
    /// That time in microseconds.
    pub until: u64,
    pub cells: Vec<Cell>,
    /// Whether it moves a fault, and so asks a new question.
    pub is_moment: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    pub text: String,
    /// A count, a time in microseconds, or the number of broken properties; `None` if the run cannot measure it.
    pub value: Option<u64>,
    /// Its harms as clauses.
    pub detail: String,
    pub tone: Tone,
    /// Whether its difference from the first row holds over the seeds.
    pub differs: bool,
}

impl Table {
    pub(super) fn new(own: &Trial, tried: &[Trial], untried: usize) -> Table {
        let matters = |trial: &&Trial| {
            let is_visible = |difference: &Difference| match difference.metric {
                Metric::Property(_) => !is_counted(trial) || !is_counted(own),
                _ => difference.gravity < Gravity::Price,
            };
            trial.differences.iter().any(is_visible) || trial.is_rival() && !trial.seeds.is_empty()
        };
        let compared = tried.iter().filter(|trial| trial.obstacle.is_none());
        let (mut shown, others): (Vec<&Trial>, Vec<&Trial>) = compared.partition(matters);
        by_key(&mut shown, |trial| match trial.differences.first() {
            Some(gravest) => 2 * gravest.gravity as u64 + u64::from(gravest.is_worse),
            None => u64::MAX,
        });
        shown.insert(0, own);

        let columns = columns(&shown);
        let row = |trial: &Trial, columns: &[&Reading]| Row {
            label: trial.change.label.clone(),
            scenario: trial.change.scenario.to_shared_text(),
            until: trial.change.scenario.until.0,
            cells: columns.iter().map(|column| cell(trial, column.metric)).collect(),
            is_moment: trial.change.kind.is_moment(),
        };
        Table {
            columns: columns.iter().map(|column| column.heading.clone()).collect(),
            rows: shown.iter().map(|trial| row(trial, &columns)).collect(),
            others: others.iter().map(|trial| row(trial, &[])).collect(),
            offer: offer::best(own, &shown),
            method: caveats(tried) + &method(own.change.scenario.until, untried),
        }
    }

    /// What stands for the rows without cells.
    pub fn summary_of_others(&self) -> String {
        let count = self.others.len();
        let noun = if self.rows.len() > 1 { "other change" } else { "change" };
        let verb = prose::agree(count, "shows", "show");
        format!("{} {verb} no clear difference", prose::count(count, noun))
    }
}

/// A reading for each column. All properties share one.
fn columns<'a>(rows: &[&'a Trial]) -> Vec<&'a Reading> {
    let differences = || rows.iter().flat_map(|trial| &trial.differences);
    let differs = |metric| differences().any(|other| share_column(other.metric, metric));

    let mut columns: Vec<&Reading> = Vec::new();
    let all =
        rows.iter().flat_map(|trial| trial.seeds[0].readings.iter().map(move |one| (trial, one)));
    for (trial, reading) in all {
        let is_news = match reading.metric {
            Metric::Unserved => true,
            Metric::Property(_) => reading.value > 0 && !is_counted(trial),
            Metric::SlowestRequest => differs(reading.metric),
            _ => reading.value > 0,
        };
        if is_news && !columns.iter().any(|known| share_column(known.metric, reading.metric)) {
            columns.push(reading);
        }
    }

    // The price always stays, and then what tells the rows apart.
    by_key(&mut columns, |column| match column.gravity {
        Gravity::Price => 0,
        gravity if differs(column.metric) || gravity <= Gravity::Anomaly => 1 + gravity as u64,
        gravity => 1 + Gravity::Price as u64 + gravity as u64,
    });
    columns.truncate(COLUMNS_MAX);
    by_key(&mut columns, |column| column.gravity as u64);
    columns
}

/// Whether a run has lost or stale data, whose count says more than the property that it breaks.
fn is_counted(trial: &Trial) -> bool {
    let mut readings = trial.seeds[0].readings.iter();
    readings.any(|reading| matches!(reading.metric, Metric::Harmed(_)) && reading.value > 0)
}

fn share_column(one: Metric, other: Metric) -> bool {
    one == other || matches!((one, other), (Metric::Property(_), Metric::Property(_)))
}

fn cell(trial: &Trial, column: Metric) -> Cell {
    let all = trial.seeds[0].readings.iter();
    let readings = Vec::from_iter(all.filter(|reading| share_column(reading.metric, column)));
    let harms = Vec::from_iter(readings.iter().filter(|reading| reading.value > 0));
    let gravest = harms.iter().map(|harm| harm.gravity).min();
    let alike = harms.iter().filter(|harm| Some(harm.gravity) == gravest).count();
    let text = match (readings.first(), column, gravest) {
        (None, ..) => "–".into(),
        (_, Metric::Property(_), None) => "none".into(),
        (_, Metric::Property(_), Some(Gravity::Limitation)) => prose::count(alike, "limitation"),
        (_, Metric::Property(_), _) => prose::count(alike, "violation"),
        (Some(reading), ..) => text(column, reading.value),
    };
    let tone = match gravest {
        Some(Gravity::Data | Gravity::Violation) => Tone::Harm,
        Some(Gravity::Anomaly | Gravity::Limitation | Gravity::Availability) => Tone::Warning,
        Some(Gravity::Delay | Gravity::Price) | None => Tone::Neutral,
    };
    let differs = trial.differences.iter().any(|found| share_column(found.metric, column));
    let clauses = Vec::from_iter(harms.iter().map(|harm| harm.clause.as_str()));
    let value = (!readings.is_empty()).then(|| harms.iter().map(|harm| harm.value).sum());
    Cell { text, value, detail: clauses.join("; "), tone, differs }
}

pub(super) fn text(metric: Metric, value: u64) -> String {
    match metric {
        Metric::Outage | Metric::Leaderless if value == 0 => "none".into(),
        _ if metric.is_time() => prose::duration(Duration(value)),
        _ => prose::number(value),
    }
}

/// A sentence for each corrected latency, and for each reason for which changes could not be compared.
fn caveats(tried: &[Trial]) -> String {
    let reasons = [
        (Obstacle::OtherLeader, "another node leads when the fault strikes"),
        (Obstacle::Failure, "the run cannot be completed"),
    ];
    let mut sentences = String::new();
    for trial in tried {
        let (label, round_trip) = (&trial.change.label, trial.change.kind.client_round_trip());
        let time = prose::duration(Duration(round_trip.unsigned_abs()));
        if round_trip > 0 {
            sentences += &format!(
                "“{label}” has no client node, so a round trip of {time} is added to its latency. "
            );
        } else if round_trip < 0 {
            sentences +=
                &format!("The latency of “{label}” leaves out its client's round trip of {time}. ");
        }
    }
    for (obstacle, reason) in reasons {
        let omitted = tried.iter().filter(|trial| trial.obstacle == Some(obstacle));
        let labels = Vec::from_iter(omitted.map(|trial| format!("“{}”", trial.change.label)));
        if !labels.is_empty() {
            sentences += &format!("Not compared, because {reason}: {}. ", prose::list(&labels));
        }
    }
    sentences
}

fn method(until: Time, untried: usize) -> String {
    let limit = match untried {
        0 => String::new(),
        _ => format!("The run is too long to try {}. ", prose::count(untried, "more change")),
    };
    format!(
        "{limit}Counted up to {} with this run's seed, and compared in {SEEDS} seeds.",
        prose::time(until)
    )
}
