//! The command `map`: whether a scenario recovers from its faults, for several values of its settings.

use std::io::Write;
use std::ops::{ControlFlow, Range};

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, Threads};
use crate::overrides::Overrides;
use catalogue::Catalogue;
use export::json;
use kernel::ids::Seed;
use kernel::prose;
use operations::contents::{Contents, Section};
use operations::problems::Problems;
use operations::{crash, parallel};
use run::syntax::unknown_name_error;
use scenario::{Scenario, template};
use search::recovery::{Recoveries, Recovery, Stability, recovery};

/// Maps the loads and faults from which a system recovers
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario with variables like $load
    #[arg(value_name = "FILE|-")]
    template: String,
    #[command(flatten)]
    set: Overrides,
    /// The values of a variable, separated by commas: the first flag gives the rows, the second
    /// the columns. After a time and a plus sign, a value is added to the time
    #[arg(long, value_name = "NAME=VALUES", value_parser = axis)]
    over: Vec<Axis>,
    /// The seeds from 0 to N-1, or from A to B-1
    #[arg(long, value_name = "N|A..B", value_parser = flags::nonempty_seeds, default_value = "10")]
    seeds: Range<u64>,
    #[command(flatten)]
    threads: Threads,
    /// Prints a JSON object per cell
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = "
The file is a scenario with variables in place of values, such as $load and $pause:

    load users open $load
    at 4s pause server
    at 4s+$pause resume server

Each cell of the table has a value for each variable, and is run with several seeds:

    stable          every property holds in all runs, from the start to the end
    vulnerable N/M  a property is broken in some runs, and holds in N of M
    metastable      no run recovers: after the last fault, a liveness property stays stuck, for
                    example because no request succeeds. The after-effects of the fault keep the
                    system down. If a cell without a fault is metastable, the load alone is too much

A run continues after its end, for half a minute or a little longer, while a liveness property
is pending. What the pattern does not guarantee does not count.";

const NOTES: &str = r#"
JSON output:

    {"values":{name:value},"verdict","seeds","unharmed":runs in which every property holds,
     "recovered":runs that recover, including those,
     "scenario":text, with the first seed that breaks something, if there is one}"#;

/// A name with its values.
#[derive(Clone)]
struct Axis {
    name: String,
    values: Vec<String>,
}

/// Parses `load=20/s,40/s`.
fn axis(text: &str) -> Result<Axis, String> {
    let parts = text.split_once('=').filter(|(_, values)| !values.is_empty());
    let (name, values) =
        parts.ok_or_else(|| format!("“{text}” has no values: write it like load=20/s,40/s"))?;
    Ok(Axis { name: name.into(), values: values.split(',').map(String::from).collect() })
}

/// A combination of values, and the results of its runs.
struct Cell<'a> {
    values: Vec<(&'a str, &'a str)>,
    scenario: Scenario,
    runs: Recoveries,
    /// The first seed with which something breaks.
    first: Option<u64>,
}

pub fn map(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let template = Contents::read(&args.template, cx.input)?.only()?;
    let name = template.name();
    let axes = &args.over;
    check_axes(axes, template.text())?;
    let (rows, columns) = (&axes[0], axes.get(1));
    let mut cells = Vec::new();
    for row in &rows.values {
        let first = (rows.name.as_str(), row.as_str());
        match columns {
            None => cells.push(Cell::new(vec![first], &template, &args.set, cx.catalogue)?),
            Some(columns) => {
                for column in &columns.values {
                    let values = vec![first, (columns.name.as_str(), column.as_str())];
                    cells.push(Cell::new(values, &template, &args.set, cx.catalogue)?);
                }
            }
        }
    }
    let seeds = &args.seeds;
    let seeds_per_cell = seeds.end - seeds.start;
    let cell_and_seed =
        |index: u64| ((index / seeds_per_cell) as usize, seeds.start + index % seeds_per_cell);
    let scenarios: Vec<_> =
        cells.iter().map(|it| (it.scenario.clone(), describe(&it.values))).collect();
    let work = |index| {
        let (cell, seed) = cell_and_seed(index);
        let (scenario, values) = &scenarios[cell];
        let name = || format!("{name} with {values}, seed {}", Seed(seed));
        (index, crash::guard(name, || recovery(scenario, seed)))
    };
    let total = cells.len() as u64 * seeds_per_cell;
    let task = cx.progress.bar("mapping", total, "runs");
    parallel::for_each::<_, Failure>(0..total, args.threads.count(), work, |(index, run)| {
        let (cell, seed) = cell_and_seed(index);
        cells[cell].count(seed, run?);
        task.advance();
        Ok(ControlFlow::Continue(()))
    })?;
    if args.json {
        cells.iter_mut().try_for_each(|cell| cell.write(cx.out))?;
    } else {
        print(rows, columns, &cells, cx.out)?;
    }
    Ok(Exit::Passed)
}

/// Checks that the names in the flags are those in the template.
fn check_axes(axes: &[Axis], text: &str) -> Result<(), Failure> {
    let names = template::names(text);
    for (index, Axis { name, .. }) in axes.iter().enumerate() {
        if !names.contains(&name.as_str()) {
            return Err(format!("--over: {}", unknown_name_error("name", name, names)).into());
        }
        if axes[..index].iter().any(|axis| axis.name == *name) {
            return Err(format!("--over: {name} is given twice").into());
        }
    }
    if let Some(missing) = names.iter().find(|name| axes.iter().all(|axis| axis.name != **name)) {
        return Err(format!("${missing} has no values: add --over {missing}=VALUE,VALUE").into());
    }
    match axes.len() {
        1 | 2 => Ok(()),
        0 => Err("The scenario has no variable like $load in place of a value".into()),
        _ => Err("A table has at most two variables".into()),
    }
}

/// The values of a cell: `load=20/s and pause=1s`.
fn describe(values: &[(&str, &str)]) -> String {
    let values: Vec<_> = values.iter().map(|(name, it)| format!("{name}={it}")).collect();
    values.join(" and ")
}

impl<'a> Cell<'a> {
    fn new(
        values: Vec<(&'a str, &'a str)>,
        section: &Section,
        set: &Overrides,
        catalogue: &Catalogue,
    ) -> Result<Cell<'a>, Failure> {
        let filled = template::fill(section.text(), &values);
        let scenario = section.parse_text(&filled, catalogue.entries()).and_then(|scenario| {
            let scenario = set.apply(scenario)?;
            scenario.start().map_err(|reason| format!("{}: {reason}", section.name()))?;
            Ok(scenario)
        });
        let with = |error| format!("With {}, {error}", describe(&values));
        let scenario =
            scenario.map_err(|errors| Problems::from_iter(errors.0.into_iter().map(with)))?;
        Ok(Cell { values, scenario, runs: Recoveries::default(), first: None })
    }

    fn count(&mut self, seed: u64, run: Recovery) {
        self.runs.count(run);
        if run != Recovery::Unharmed {
            self.first.get_or_insert(seed);
        }
    }

    fn label(&self) -> String {
        let Recoveries { seeds, unharmed, .. } = self.runs;
        match self.runs.stability() {
            it @ Stability::Vulnerable => format!("{} {unharmed}/{seeds}", it.word()),
            it @ (Stability::Stable | Stability::Metastable) => it.word().into(),
        }
    }

    fn write(&mut self, out: &mut dyn Write) -> std::io::Result<()> {
        if let Some(seed) = self.first {
            self.scenario.setup.seed = Seed(seed);
        }
        json::line(out, |row| {
            row.object("values", |row| {
                self.values.iter().try_for_each(|(name, value)| row.text(name, value))
            })?;
            row.text("verdict", self.runs.stability().word())?;
            row.number("seeds", self.runs.seeds)?;
            row.number("unharmed", self.runs.unharmed)?;
            row.number("recovered", self.runs.recovered)?;
            row.text("scenario", &self.scenario.to_shared_text())
        })
    }
}

/// Prints the table, with a row for each value of the first name.
fn print(
    rows: &Axis,
    columns: Option<&Axis>,
    cells: &[Cell],
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let headers: Vec<String> = columns.map_or_else(
        || vec![String::new()],
        |axis| axis.values.iter().map(|value| format!("{}={value}", axis.name)).collect(),
    );
    let mut lines = vec![[&[String::new()], &headers[..]].concat()];
    for (value, cells) in rows.values.iter().zip(cells.chunks(headers.len())) {
        let header = format!("{}={value}", rows.name);
        lines.push([header].into_iter().chain(cells.iter().map(Cell::label)).collect());
    }
    let width =
        |column: usize| lines.iter().map(|line| line[column].chars().count()).max().unwrap_or(0);
    for line in lines.iter().skip(usize::from(columns.is_none())) {
        let padded = line.iter().enumerate().map(|(column, it)| format!("{it:0$}", width(column)));
        writeln!(out, "{}", padded.collect::<Vec<_>>().join("  ").trim_end())?;
    }
    let seeds = cells.first().map_or(0, |cell| cell.runs.seeds);
    let runs = prose::noun(seeds, "run");
    writeln!(out, "\n{seeds} {runs} for each cell; `faultline map --help` explains the words")
}
