//! The command `measure`: a table that compares patterns by measurements.

use std::io::{self, Write};

use crate::context::{Context, Exit, Failure};
use crate::flags;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use compare::measured::{
    Column, ComparisonTable, Grid, Measurement, RUNS, Summary, TABLES, Unit, strategy_of,
};
use export::json;
use kernel::prose;
use operations::parallel::{collect, cores};
use run::entry::Entry;
use textwrap::{Options, WordSplitter};

/// Measures patterns and compares them in a table
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A table
    #[arg(value_parser = tables())]
    table: &'static ComparisonTable,
    /// The number of runs for each cell, each with another seed
    #[arg(long = "seeds", visible_alias = "runs")]
    #[arg(value_name = "N", value_parser = flags::number, default_value_t = RUNS)]
    runs: u32,
    /// Prints a JSON object per cell
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = "
The rows of a table are patterns or strategies, under the same load and the same faults. A
cell summarises runs with different seeds: it has their median and range, or
says in how many of them something happened. Below the table, each column is explained, and a
sentence sums up the cells. The page has the same tables in its gallery.";

const NOTES: &str = r#"
JSON output:

    {"pattern","column","value","unit","scenario","title","help","text","runs","occurred",
     "min","max","conclusion","strategy"}

The column is a stable name, and the title is what the table shows. Value, min and max are of
the runs in which the measured event occurred, and null if it never did. The value is their
median, and the scenario is that of its run. Times are in microseconds. The conclusion is that
of the whole table. The strategy names the row if a pattern has several, and is otherwise null."#;

fn tables() -> impl TypedValueParser<Value = &'static ComparisonTable> {
    PossibleValuesParser::new(TABLES.iter().map(|table| table.id))
        .try_map(|given| TABLES.iter().find(|table| table.id == given).ok_or("unknown name"))
}

/// The width of the text below the table.
const WIDTH: usize = 100;

pub fn measure(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let Args { table, runs, .. } = *args;
    if runs == 0 {
        return Err("A cell needs at least one run".into());
    }
    let rows: Vec<&Entry> =
        cx.catalogue.entries().iter().copied().filter(|it| (table.has)(it)).collect();
    if rows.is_empty() {
        return Err(format!("This program has no pattern for the table {}", table.id).into());
    }
    let cells: Vec<(&Entry, &Column)> =
        rows.iter().flat_map(|row| table.columns.iter().map(move |it| (*row, it))).collect();
    let task = cx.progress.bar("measuring", cells.len() as u64 * u64::from(runs), "runs");
    let work = |cell: u64| {
        let (row, column) = cells[cell as usize];
        let mut cell = column.begin(row).with_runs(runs);
        loop {
            let measurement = cell.measure_next()?;
            task.advance();
            if let Some(measurement) = measurement {
                return Ok::<_, String>((cell.summary(), measurement));
            }
        }
    };
    let measured = collect(0..cells.len() as u64, cores(), work)?;
    let (summaries, measurements): (Vec<_>, Vec<_>) = measured.into_iter().unzip();
    let conclusion = table.conclusion(&rows, &summaries).unwrap_or_default();
    if args.json {
        for (cell, measured) in cells.into_iter().zip(summaries.iter().zip(&measurements)) {
            write_json(cell, measured, &conclusion, cx.out)?;
        }
    } else {
        writeln!(cx.out, "{}\n\n{}\n", table.name, wrap(table.summary, ""))?;
        for grid in table.grids(&rows) {
            write_grid(&grid, table.columns, &summaries, cx.out)?;
        }
        if table.is_sampled() {
            writeln!(
                cx.out,
                "Times and numbers are medians of {}, with their range below them.\n",
                prose::count(runs, "run")
            )?;
        }
        for column in table.measures() {
            writeln!(cx.out, "{}", wrap(&format!("{}: {}.", column.title(), column.help), "  "))?;
        }
        writeln!(cx.out, "\n{}", wrap(&conclusion, ""))?;
    }
    Ok(Exit::Passed)
}

fn write_json(
    (pattern, column): (&Entry, &Column),
    (summary, measured): (&Summary, &Measurement),
    conclusion: &str,
    out: &mut dyn Write,
) -> io::Result<()> {
    json::line(out, |it| {
        it.text("pattern", pattern.info.id)?;
        it.text("column", column.name)?;
        it.value("value", measured.value)?;
        it.text("unit", if column.unit == Unit::Time { "us" } else { "" })?;
        it.text("scenario", &measured.scenario.to_text())?;
        it.text("title", column.title())?;
        it.text("help", column.help)?;
        it.text("text", &column.headline(summary))?;
        it.number("runs", summary.runs)?;
        it.number("occurred", summary.occurred)?;
        it.value("min", summary.values.map(|[min, ..]| min))?;
        it.value("max", summary.values.map(|[.., max]| max))?;
        it.text("conclusion", conclusion)?;
        it.value("strategy", strategy_of(column, pattern))
    })
}

/// Writes the titles on two lines, and two lines for each row. Each column is as wide as it has to be.
fn write_grid(
    grid: &Grid,
    columns: &[Column],
    cells: &[Summary],
    out: &mut dyn Write,
) -> io::Result<()> {
    let (upper, lower) =
        grid.headings.iter().map(|it| split_title(it)).map(|(a, b)| (a.into(), b.into())).unzip();
    let mut lines: Vec<Vec<String>> = vec![upper, lower];
    for (label, indices) in &grid.rows {
        let line = |first: &str, text: fn(&Column, &Summary) -> String| {
            let rest = indices.iter().map(|it| text(&columns[it % columns.len()], &cells[*it]));
            [first.to_string()].into_iter().chain(rest).collect()
        };
        lines.extend([line(label, Column::headline), line("", Column::detail)]);
    }
    let width = |index: usize| lines.iter().map(|it| it[index].chars().count()).max().unwrap_or(0);
    for line in lines.iter().filter(|line| line.iter().any(|it| !it.is_empty())) {
        let mut text = format!("{:<1$}", line[0], width(0));
        for (index, cell) in line.iter().enumerate().skip(1) {
            text += &format!("  {cell:>0$}", width(index));
        }
        writeln!(out, "{}", text.trim_end())?;
    }
    writeln!(out)
}

/// A title in two lines of about the same length.
fn split_title(title: &str) -> (&str, &str) {
    let spaces = title.match_indices(' ').map(|(at, _)| at);
    let middle = spaces.min_by_key(|at| at.abs_diff(title.len() / 2));
    middle.map_or(("", title), |at| (&title[..at], &title[at + 1..]))
}

/// A paragraph in lines of limited width, of which all but the first are indented.
fn wrap(text: &str, indent: &str) -> String {
    let options = Options::new(WIDTH).subsequent_indent(indent).break_words(false);
    textwrap::fill(text, options.word_splitter(WordSplitter::NoHyphenation))
}
