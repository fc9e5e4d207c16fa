//! Many runs of one scenario, which differ only in their seeds: the statistics that `run --seeds`
//! prints.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::ops::{ControlFlow, Range};

use super::args::Args;
use super::output;
use crate::context::{Context, Exit, Failure};
use crate::{metrics, pipe, runs};
use ::run::assessment::PropertyResult;
use compare::long_run::{self, SeedReport};
use compare::spread::{self, FinalStatus, SeedRun, Spread, Tally};
use compare::statistics::Unit;
use export::json;
use kernel::ids::Seed;
use kernel::prose;
use kernel::time::Duration;
use operations::{crash, parallel};
use pattern::declare::Info;
use scenario::{End, Scenario};
use view::charts::bands::{Bands, ChartedRun};

/// Runs a scenario under all seeds, and prints the statistics.
pub fn run(
    args: &Args,
    seeds: Range<u64>,
    name: &str,
    scenario: &Scenario,
    end: End,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    // A scenario that cannot start is rejected here, so runs can only fail at a limit.
    let sim = runs::start(args.limit, scenario, name, false)?;
    output::check_metrics(args, sim.as_ref())?;
    output::print_warnings(sim.as_ref(), scenario, name, cx)?;
    drop(sim);
    let mut scenario = scenario.clone();
    scenario.end_at(end);
    if args.charts {
        return charts(args, seeds, name, &scenario, cx);
    }
    let records = args.limit.records;
    let run = |seed| with_seed(name, seed, || long_run::run(&scenario, seed, records));
    let (mut runs, mut counts) = (Vec::new(), ResultCounts::new());
    // The figures of a run that has discarded its records, if there is one.
    let (mut parts, mut common_figures) = (Vec::new(), None);
    let task = cx.progress.bar("running", seeds.end - seeds.start, "seeds");
    parallel::for_each::<_, Failure>(seeds, args.threads.count(), run, |run| {
        task.advance();
        let SeedReport { run, results, statistics, has_records } = run?;
        metrics::merge(&mut parts, statistics);
        if !has_records {
            common_figures = Some(run.figures.clone());
        }
        if args.json && !args.metrics {
            write_run(&run, &results, cx.out)?;
        }
        for (property, result) in run.properties.iter().zip(results) {
            *counts.entry(property.id).or_default().entry(result).or_default() += 1;
        }
        // Only a run that misses its condition fails the command.
        let is_decided = end.goal.is_none() || run.missed;
        runs.push(run);
        Ok(if is_decided && pipe::is_closed(cx.out)? {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        })
    })?;
    let (mut spreads, tallies) = (spread::spreads(&runs), spread::tallies(&runs));
    if let Some(common) = common_figures {
        spreads.retain(|it| common.iter().any(|figure| figure.name == it.name));
    }
    if args.metrics {
        output::print_metrics(args, &parts, cx.out)?;
    } else if args.json {
        spreads.iter().try_for_each(|it| write_spread(it, cx.out))?;
        tallies.iter().try_for_each(|it| write_tally(it, &counts, cx.out))?;
        metrics::write_json(&parts, cx.out)?;
    } else {
        print(&runs, &spreads, cx.out)?;
        metrics::print(&parts, cx.out)?;
        print_results(&tallies, &counts, cx.out)?;
    }
    Ok(if runs.iter().any(|run| run.missed) { Exit::Failed } else { Exit::Passed })
}

/// Runs a scenario under all seeds, and prints the p10, median and p90 of its charts.
fn charts(
    args: &Args,
    seeds: Range<u64>,
    name: &str,
    scenario: &Scenario,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    if args.json {
        return Err("--charts prints a table, not --json".to_string().into());
    }
    let info = scenario.info();
    if info.charts.is_empty() {
        return Err(format!("--charts: the pattern {} has no charts", info.id).into());
    }
    if seeds.is_empty() {
        return Err("--seeds: at least one is needed".to_string().into());
    }
    let records = args.limit.records;
    let run = |seed| with_seed(name, seed, || ChartedRun::start(scenario, seed, records)?.finish());
    let mut runs = Vec::new();
    let task = cx.progress.bar("running", seeds.end - seeds.start, "seeds");
    parallel::for_each::<_, Failure>(seeds, args.threads.count(), run, |run| {
        task.advance();
        runs.push(run?);
        Ok(ControlFlow::Continue(()))
    })?;
    write_charts(info, &Bands::of(info, scenario.until, runs.iter()), cx.out)?;
    Ok(Exit::Passed)
}

/// The run of one seed. If it reaches a limit or panics, the failure names the seed.
fn with_seed<T>(
    name: &str,
    seed: u64,
    run: impl FnOnce() -> Result<T, String>,
) -> Result<T, Failure> {
    let name = || format!("{name}, seed {}", Seed(seed));
    Ok(crash::guard(name, || run().map_err(|reason| runs::limit_error(&name(), &reason)))?)
}

fn print(runs: &[SeedRun], spreads: &[Spread], out: &mut dyn Write) -> io::Result<()> {
    let width = spreads.iter().map(|it| it.name.title.chars().count()).max().unwrap_or(0);
    write!(out, "{:width$}", format!("{} {}", runs.len(), prose::noun(runs.len(), "run")))?;
    let columns = ["mean", "10 %", "90 %", "lowest", "highest"];
    columns.iter().try_for_each(|it| write!(out, " {it:>11}"))?;
    for it in spreads {
        write!(out, "\n{:width$} {:>11}", it.name.title, format_mean(it))?;
        let values = it.band.iter().chain(&it.extremes);
        values
            .map(|value| format_value(*value, it.unit))
            .try_for_each(|it| write!(out, " {it:>11}"))?;
        if it.runs < runs.len() as u64 {
            write!(out, "  in {} {}", it.runs, prose::noun(it.runs, "run"))?;
        }
    }
    writeln!(out, "\n")
}

/// In how many runs each property, by its id, has each result.
type ResultCounts = BTreeMap<&'static str, BTreeMap<PropertyResult, u64>>;

fn print_results(tallies: &[Tally], all: &ResultCounts, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "   holds  not exercised   pending     stuck  violated")?;
    for Tally { property, counts: [_, pending, stuck, violated], first } in tallies {
        let count = |result| all[property.id].get(&result).copied().unwrap_or(0);
        if count(PropertyResult::NotApplicable) > 0 {
            continue;
        }
        let (holds, unexercised) =
            (count(PropertyResult::Holds), count(PropertyResult::NotExercised));
        let counts =
            format!("{holds:>8}  {unexercised:>13}  {pending:>8}  {stuck:>8}  {violated:>8}");
        let exemptions = [PropertyResult::Limitation, PropertyResult::OutsideFaultModel];
        let applies = |it: &PropertyResult| match it {
            PropertyResult::Limitation => property.limited,
            _ => count(*it) > 0,
        };
        let exemptions = exemptions.into_iter().filter(applies).map(|it| it.name().to_string());
        let first = first.map(|seed| format!("first with seed {}", Seed(seed)));
        let remarks: Vec<String> = exemptions.chain(first).collect();
        match remarks.as_slice() {
            [] => writeln!(out, "{counts}  {}", property.name)?,
            some => writeln!(out, "{counts}  {} ({})", property.name, some.join(", "))?,
        }
    }
    Ok(())
}

/// The mean, with a decimal if it is small.
fn format_mean(of: &Spread) -> String {
    let (whole, tenths) = ((of.mean + 500) / 1_000, (of.mean + 50) / 100);
    if of.unit == Unit::Time || tenths >= 1_000 || tenths.is_multiple_of(10) {
        return format_value(whole, of.unit);
    }
    format!("{}.{} {}", tenths / 10, tenths % 10, of.unit.word()).trim().into()
}

/// A value with its unit. Times are rounded to milliseconds, unless they are short.
fn format_value(value: u64, unit: Unit) -> String {
    match unit {
        Unit::Time if value >= 10_000 => Duration((value + 500) / 1_000 * 1_000).to_string(),
        Unit::Time => Duration(value).to_string(),
        Unit::Count | Unit::Own(_) => format!("{value} {}", unit.word()).trim().into(),
    }
}

fn write_charts(info: &Info, bands: &Bands, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "chart,series,seconds,low,median,high")?;
    for (chart, chart_bands) in info.charts.iter().zip(&bands.charts) {
        for (index, curve) in chart_bands.curves.iter().enumerate() {
            for (column, values) in curve.iter().enumerate() {
                let (title, name) = (chart.title, chart_bands.name(chart, index));
                let at = chart_bands.begins(chart, column).to_string();
                write!(out, "\"{title}\",\"{name}\",{}", at.trim_end_matches('s'))?;
                match values {
                    Some([low, median, high]) => writeln!(out, ",{low},{median},{high}")?,
                    None => writeln!(out, ",,,")?,
                }
            }
        }
    }
    Ok(())
}

fn write_run(run: &SeedRun, results: &[PropertyResult], out: &mut dyn Write) -> io::Result<()> {
    json::row(out, "run", |row| {
        row.number("seed", run.seed)?;
        row.number("at", run.at.0)?;
        let properties = run.properties.iter().zip(results);
        row.objects("properties", properties, |row, (property, result)| {
            row.text("id", property.id)?;
            row.text("standing", property.standing.word())?;
            row.text("result", result.name())
        })?;
        row.objects("figures", &run.figures, |row, figure| {
            row.text("what", &figure.name.key)?;
            row.text("unit", figure.unit.word())?;
            row.value("value", figure.value)
        })
    })
}

fn write_spread(it: &Spread, out: &mut dyn Write) -> io::Result<()> {
    json::row(out, "figure", |row| {
        row.text("what", &it.name.key)?;
        row.text("unit", it.unit.word())?;
        row.number("runs", it.runs)?;
        write!(row.field("mean")?, "{}.{:03}", it.mean / 1_000, it.mean % 1_000)?;
        let values = it.band.iter().chain(&it.extremes);
        let mut named = ["low", "high", "lowest", "highest"].iter().zip(values);
        named.try_for_each(|(name, value)| row.number(name, *value))
    })
}

fn write_tally(it: &Tally, all: &ResultCounts, out: &mut dyn Write) -> io::Result<()> {
    json::row(out, "property", |row| {
        row.text("id", it.property.id)?;
        row.text("name", it.property.name)?;
        row.value("limited", it.property.limited)?;
        let mut counts = FinalStatus::ALL.iter().zip(it.counts);
        counts.try_for_each(|(standing, count)| row.number(standing.word(), count))?;
        row.value("first", it.first)?;
        let mut results = all[it.property.id].iter();
        row.object("results", |row| {
            results.try_for_each(|(it, count)| row.number(it.name(), *count))
        })
    })
}
