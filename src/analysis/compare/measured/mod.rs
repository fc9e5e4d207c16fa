//! Tables that compare patterns by measurements. All rows of a table have the same cluster size and timeouts, and
//! meet the same faults. Those of `strategies` compare settings of a pattern in the same way.
//!
//! A cell summarises many runs, which differ in their seed and in the time of the fault, and has the scenario of
//! one of them.

mod conclusion;
mod consensus;
mod contenders;
mod effects;
mod elections;
mod grid;
mod isolation;
mod registrations;
mod sagas;
mod stale;
mod strategies;
mod structure;
mod transaction;
mod transactions;
mod trial;
mod workloads;

use conclusion::Results;
use kernel::ids::Seed;
use kernel::order::{QuantileMethod::Nearest, by_key};
use kernel::rng::{Purpose, Rng};
use kernel::time::Duration;
use run::entry::Entry;
use scenario::Scenario;
use strategies::{
    StrategyColumn, bulkheads, consistency, idempotency, jitter, limiters, partitioning,
};

pub use grid::Grid;

/// How many runs are measured for each cell.
pub const RUNS: u32 = 200;

/// A table with a row for each pattern.
pub struct ComparisonTable {
    /// Its id in commands and addresses.
    pub id: &'static str,
    /// Its title.
    pub name: &'static str,
    /// What is compared, and under which settings.
    pub summary: &'static str,
    /// Its columns.
    pub columns: &'static [Column],
    /// Whether a pattern has a row.
    pub has: fn(&Entry) -> bool,
    /// Writes its closing sentence.
    conclude: fn(&Results) -> String,
}

/// A column: something that can be measured in a run of each pattern.
pub struct Column {
    /// Its stable name for programs. [`Column::title`] is the one for display.
    pub name: &'static str,
    /// What is measured, and how.
    pub help: &'static str,
    /// The unit of its values.
    pub unit: Unit,
    /// The text for a run without a value.
    pub none: &'static str,
    title: &'static str,
    /// Whether a cell shows in how many runs something happened, instead of a median.
    counts_runs: bool,
    /// Whether chance plays no part, so that one run is enough.
    is_exact: bool,
    /// What tells it from its neighbours with the same title, such as `4 services`; empty if it has none.
    setting: &'static str,
    method: Method,
}

/// How a column measures one run.
#[derive(Clone, Copy)]
enum Method {
    Pattern(Measure),
    Strategy(StrategyColumn),
}

/// The name of the strategy that a cell measures, in a table whose rows are strategies.
pub fn strategy_of(column: &Column, pattern: &Entry) -> Option<&'static str> {
    match &column.method {
        Method::Pattern(_) => None,
        Method::Strategy(column) => column.strategy(pattern).map(|strategy| strategy.name),
    }
}

type Measure = fn(&'static Entry, Seed) -> Result<Measurement, String>;

/// The unit of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Microseconds.
    Time,
    /// A plain number.
    Count,
}

/// A value, and the run in which it was measured.
#[derive(Clone, PartialEq)]
pub struct Measurement {
    /// The value; `None` if the measured event did not happen.
    pub value: Option<u64>,
    /// The scenario of the run.
    pub scenario: Scenario,
}

/// The values of all runs of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Summary {
    /// The number of runs.
    pub runs: u32,
    /// The number of runs in which the measured event happened.
    pub occurred: u32,
    /// The minimum, the median and the maximum of those, if there are any.
    pub values: Option<[u64; 3]>,
}

/// All tables.
pub const TABLES: &[ComparisonTable] = &[
    elections::TABLE,
    consensus::TABLE,
    transactions::TABLE,
    sagas::TABLE,
    isolation::TABLE,
    limiters::TABLE,
    jitter::TABLE,
    bulkheads::TABLE,
    idempotency::TABLE,
    partitioning::TABLE,
    consistency::TABLE,
];

impl ComparisonTable {
    /// Summarises the cells, which are given row by row, in one sentence; `None` if some are
    /// missing.
    pub fn conclusion(&self, rows: &[&Entry], cells: &[Summary]) -> Option<String> {
        let is_complete = !rows.is_empty() && cells.len() == rows.len() * self.columns.len();
        is_complete.then(|| (self.conclude)(&Results { columns: self.columns, rows, cells }))
    }
}

impl Summary {
    /// Creates a summary.
    pub fn new(runs: u32, occurred: u32, values: Option<[u64; 3]>) -> Summary {
        Summary { runs, occurred, values }
    }

    /// The median of the runs that have a value.
    pub fn median(&self) -> Option<u64> {
        self.values.map(|[_, median, _]| median)
    }
}

impl Column {
    const fn new(name: &'static str, help: &'static str, unit: Unit, method: Method) -> Column {
        Column {
            name,
            help,
            unit,
            none: "n/a",
            title: name,
            counts_runs: false,
            is_exact: false,
            setting: "",
            method,
        }
    }

    /// A column of times, whose cells show the median.
    const fn time(name: &'static str, help: &'static str, measure: Measure) -> Column {
        Column::new(name, help, Unit::Time, Method::Pattern(measure))
    }

    /// A column of plain numbers, whose cells show the median.
    const fn count(name: &'static str, help: &'static str, measure: Measure) -> Column {
        Column { unit: Unit::Count, ..Column::time(name, help, measure) }
    }

    /// A column whose cells say in how many runs something happened. The value of such a run is a time.
    const fn runs(name: &'static str, help: &'static str, measure: Measure) -> Column {
        Column { none: "never", counts_runs: true, ..Column::time(name, help, measure) }
    }

    const fn titled(self, title: &'static str) -> Column {
        Column { title, ..self }
    }

    /// One run is enough. A column of [`Column::runs`] then says `occurs`, or its text for no value.
    const fn exact(self) -> Column {
        Column { is_exact: true, ..self }
    }

    /// It is one of a series: neighbours with the same title, each at another setting.
    const fn at(self, setting: &'static str) -> Column {
        Column { setting, ..self }
    }

    const fn or(self, none: &'static str) -> Column {
        Column { none, ..self }
    }

    /// Its title.
    pub fn title(&self) -> &'static str {
        self.title
    }

    /// A value of this column as text: times in milliseconds, because medians are no more precise.
    pub fn write(&self, value: Option<u64>) -> String {
        match (value, self.unit) {
            (None, _) => self.none.to_string(),
            (Some(value), Unit::Time) => Duration((value + 500) / 1_000 * 1_000).to_string(),
            (Some(value), Unit::Count) => value.to_string(),
        }
    }

    /// The first line of a cell: the median, or in how many runs something happened.
    pub fn headline(&self, cell: &Summary) -> String {
        match self.counts_runs {
            true if self.is_exact => if cell.occurred > 0 { "occurs" } else { self.none }.into(),
            true => format!("{} of {} runs", cell.occurred, cell.runs),
            false => self.write(cell.median()),
        }
    }

    /// The second line of a cell: the range of its values, or how long the event lasted. It may be
    /// empty.
    pub fn detail(&self, cell: &Summary) -> String {
        let Some([min, median, max]) = cell.values.map(|it| it.map(|it| self.write(Some(it))))
        else {
            return String::new();
        };
        let range = if min == max { String::new() } else { format!("{min} to {max} ") };
        match cell.occurred {
            _ if self.is_exact => String::new(),
            _ if self.counts_runs => format!("median {median}"),
            some if some < cell.runs => format!("{range}in {some} of {} runs", cell.runs),
            _ => range.trim_end().into(),
        }
    }

    /// Starts to measure the cell of a pattern.
    pub fn begin(&'static self, pattern: &'static Entry) -> CellMeasurement {
        CellMeasurement { column: self, pattern, wanted: RUNS, runs: 0, values: Vec::new() }
    }

    /// Measures the cell of a pattern.
    pub fn cell(&'static self, pattern: &'static Entry) -> Result<Measurement, String> {
        self.begin(pattern).finish().map(|(_, measurement)| measurement)
    }
}

/// A cell that is being measured, one run at a time.
pub struct CellMeasurement {
    column: &'static Column,
    pattern: &'static Entry,
    wanted: u32,
    runs: u32,
    /// The values so far in ascending order, with their seeds.
    values: Vec<(u64, Seed)>,
}

impl CellMeasurement {
    /// Sets the number of runs.
    pub fn with_runs(self, wanted: u32) -> CellMeasurement {
        CellMeasurement { wanted, ..self }
    }

    /// Measures the next run. After the last one it returns the median of the runs that have a value, or the
    /// first run if none has.
    pub fn measure_next(&mut self) -> Result<Option<Measurement>, String> {
        let measure = |seed| match &self.column.method {
            Method::Pattern(measure) => measure(self.pattern, seed),
            Method::Strategy(column) => column.measure(self.pattern, seed),
        };
        let seed = Seed(self.runs.into());
        self.values.extend(measure(seed)?.value.map(|value| (value, seed)));
        by_key(&mut self.values, |(value, _)| *value);
        self.runs += 1;
        if self.runs < self.wanted && !self.column.is_exact {
            return Ok(None);
        }
        measure(Nearest.of(&self.values, 500).map_or(Seed(0), |(_, seed)| seed)).map(Some)
    }

    /// The summary of the runs so far.
    pub fn summary(&self) -> Summary {
        let count = self.values.len();
        let values = (count > 0).then(|| [0, count / 2, count - 1].map(|it| self.values[it].0));
        Summary::new(self.runs, count as u32, values)
    }

    /// Measures all runs that are left.
    pub fn finish(mut self) -> Result<(Summary, Measurement), String> {
        loop {
            if let Some(measurement) = self.measure_next()? {
                return Ok((self.summary(), measurement));
            }
        }
    }
}

/// A scenario of a pattern with parameters such as `nodes=3 ttl=3s`.
fn configured(pattern: &'static Entry, seed: Seed, settings: &str) -> Result<Scenario, String> {
    let mut scenario = Scenario::new(pattern);
    scenario.setup.seed = seed;
    configure(&mut scenario, settings)?;
    Ok(scenario)
}

fn configure(scenario: &mut Scenario, settings: &str) -> Result<(), String> {
    for (key, value) in settings.split(' ').filter_map(|it| it.split_once('=')) {
        scenario.set_param(key, value)?;
    }
    Ok(())
}

/// The random numbers that decide when and where the fault of a run strikes. They are the same in each row.
fn fault_rng(seed: Seed) -> Rng {
    Rng::stream(seed, Purpose::Faults)
}

#[cfg(test)]
mod tests;
