//! The command `when`: the moment that decided a violation.

use std::io::{self, Write};
use std::ops::{ControlFlow, Range};

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, Threads};
use crate::overrides::Overrides;
use crate::source;
use export::{Excerpt, json};
use kernel::time::{Duration, Time};
use operations::parallel;
use run::syntax;
use scenario::Scenario;
use search::reruns::{RerunAnalysis, ViolationRate};

/// Finds the moment at which a violation becomes almost inevitable
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario that violates a property
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// Runs this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// The property, which may be a known limitation; default: the first that is broken
    #[arg(long, value_name = "ID")]
    property: Option<String>,
    /// The number of moments, from 1 to 1000
    #[arg(long, value_name = "K", value_parser = flags::number_in(1..=1000), default_value = "20")]
    moments: u32,
    /// The seeds of the reruns. More seeds give more precise results
    #[arg(long, value_name = "N|A..B", value_parser = flags::nonempty_seeds, default_value = "50")]
    seeds: Range<u64>,
    #[command(flatten)]
    threads: Threads,
    /// Prints a JSON object per line, with times in microseconds
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = "
The scenario violates a safety or liveness property. From several moments before that, it is
rerun with the same actions but other seeds, which change latencies and timeouts from then on.
For each moment, this prints the share of reruns in which the property is still broken. Where
the share jumps, some event has decided the outcome: the command narrows down that interval and
prints its events.

Reruns end with the scenario, but not earlier than 5 s after a violation.";

const NOTES: &str = r#"
JSON output:

    {"type":"moment","at","futures","broken"}
    {"type":"violation","property","name","at","why","from","to"}

The share jumps most between from and to, which are null if it never rises."#;

/// The most records that are printed for the interval in which the share jumps.
const LINES_MAX: u32 = 12;

/// The length of the longest bar.
const BAR_WIDTH: u64 = 40;

pub fn when(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let source = args.set.read(&args.scenario, cx)?;
    let (name, scenario) = source::selected(&source, args.branch.as_deref(), cx)?;
    let property = args.property.as_deref();
    let known = (scenario.pattern.properties)(&scenario.setup);
    if let Some(id) = property.filter(|id| known.iter().all(|(known, _)| known != id)) {
        let known = known.iter().map(|(id, _)| *id);
        return Err(
            format!("--property: {}", syntax::unknown_name_error("property", id, known)).into()
        );
    }
    let (moments, seeds) = (args.moments, &args.seeds);
    let task = cx.progress.spinner("running");
    let futures =
        RerunAnalysis::new(&scenario, property).map_err(|reason| format!("{name}: {reason}"))?;
    let Some(futures) = futures else {
        return Err(match property {
            Some(id) => format!("{name}: {id} is not violated").into(),
            None => format!("{name}: no property is violated").into(),
        });
    };
    drop(task);
    let (threads, progress) = (args.threads.count(), &cx.progress);
    let sample = |between, out: &mut dyn Write, report: fn(&ViolationRate, &mut dyn Write) -> _| {
        let moments = RerunAnalysis::moments(between, moments);
        let rerun = |index: u64| futures.rate_at(moments[index as usize], seeds.clone());
        let task = progress.bar("rerunning", moments.len() as u64, "moments");
        let mut shares = Vec::new();
        parallel::for_each::<_, Failure>(0..moments.len() as u64, threads, rerun, |share| {
            let share = share?;
            report(&share, out)?;
            shares.push(share);
            task.advance();
            Ok(ControlFlow::Continue(()))
        })?;
        Ok::<_, Failure>(shares)
    };
    let (violation, reruns) = (&futures.violation, seeds.end - seeds.start);
    let is_json = args.json;
    if !is_json {
        writeln!(cx.out, "At {}: {}: {}", violation.at, violation.name, violation.why)?;
        writeln!(
            cx.out,
            "\nFrom each moment, the share of {reruns} reruns with the same outcome:\n"
        )?;
    }
    let report = if is_json { write_moment } else { print_moment };
    let mut shares = sample([Time::ZERO, violation.at], cx.out, report)?;
    shares.push(futures.end(reruns));
    let mut jump = search::reruns::steepest_rise(&shares);
    if let Some([before, after]) = jump {
        // Samples the interval of the jump again, more finely.
        let report =
            if is_json { write_moment } else { |_: &ViolationRate, _: &mut dyn Write| Ok(()) };
        let mut shares = sample([before.at, after.at], cx.out, report)?;
        shares.push(after);
        jump = search::reruns::steepest_rise(&shares).or(jump);
    }
    if is_json {
        write_violation(&futures, jump, cx.out)?;
    } else {
        print_jump(&scenario, jump, cx.out)?;
    }
    Ok(Exit::Passed)
}

fn percent(share: &ViolationRate) -> u64 {
    share.broken * 100 / share.futures
}

fn print_moment(share: &ViolationRate, out: &mut dyn Write) -> io::Result<()> {
    let bar = "█".repeat((share.broken * BAR_WIDTH).div_ceil(share.futures) as usize);
    let line = format!("{:>10}  {:>3} %  {bar}", share.at.to_string(), percent(share));
    writeln!(out, "{}", line.trim_end())
}

/// Prints where the share jumps most, and what happens there.
fn print_jump(
    scenario: &Scenario,
    jump: Option<[ViolationRate; 2]>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let Some([before, after]) = jump else {
        return Ok(writeln!(
            out,
            "\nThe share never rises: the actions decide the run, not chance"
        )?);
    };
    let (low, high) = (percent(&before), percent(&after));
    writeln!(
        out,
        "\nIt jumps most between {} and {}, from {low} % to {high} %:\n",
        before.at, after.at
    )?;
    let mut sim = scenario.start()?;
    sim.seek(after.at)?;
    let mut count = 0;
    Excerpt::new(sim.as_mut(), scenario, before.at + Duration(1)).for_each_line(|_, _, line| {
        count += 1;
        if count <= LINES_MAX { writeln!(out, "{line}") } else { Ok(()) }
    })?;
    if count > LINES_MAX {
        writeln!(out, "and {} more lines of `faultline run`", count - LINES_MAX)?;
    }
    Ok(())
}

fn write_moment(share: &ViolationRate, out: &mut dyn Write) -> io::Result<()> {
    json::row(out, "moment", |row| {
        row.number("at", share.at.0)?;
        row.number("futures", share.futures)?;
        row.number("broken", share.broken)
    })
}

fn write_violation(
    futures: &RerunAnalysis,
    jump: Option<[ViolationRate; 2]>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let violation = &futures.violation;
    json::row(out, "violation", |row| {
        row.text("property", violation.property)?;
        row.text("name", violation.name)?;
        row.number("at", violation.at.0)?;
        row.text("why", &violation.why)?;
        row.value("from", jump.map(|[before, _]| before.at.0))?;
        row.value("to", jump.map(|[_, after]| after.at.0))
    })
}
