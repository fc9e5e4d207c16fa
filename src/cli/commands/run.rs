//! The command `run`, and functions that other commands share with it: starting and ending runs.

use std::io::{self, Write};
use std::ops::Range;

use super::seeds;
use crate::flags::{self, RecordLimit, Threads};
use crate::progress::Task;
use crate::{Context, Exit, Failure, pipe, report, source};
use export::{Excerpt, jsonl};
use indicatif::HumanCount;
use kernel::time::Time;
use run::Sim;
use scenario::{End, Ending, Scenario};
use search::shard::Shard;

/// Runs a scenario and prints what happens; or under many seeds, with statistics
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario to run
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    /// Runs this branch instead of the trunk; its number works too
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Ends there instead of at the scenario's end: at a time, like 2.5s, or as soon as a condition
    /// is true, or at a time if it never is
    #[arg(long, value_name = "END")]
    until: Option<String>,
    #[command(flatten)]
    pub limit: RecordLimit,
    /// Prints one JSON object per line, with times in microseconds
    #[arg(long)]
    pub json: bool,
    /// Prints statistics of the runs with the seeds from 0 to N-1, or from A to B-1
    #[arg(long, value_name = "N|A..B", value_parser = flags::seeds)]
    seeds: Option<Range<u64>>,
    /// With --seeds: prints the pattern's charts instead, as CSV. For each series and time in
    /// seconds, it has the p10, median and p90 of all runs. The runs then continue after their
    /// condition
    #[arg(long)]
    pub charts: bool,
    /// With --seeds: divides the seeds into N parts and runs only the I-th
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    #[command(flatten)]
    pub threads: Threads,
}

const DESCRIPTION: &str = "
Prints one line for every record, then the status of each property at the end, and which actions
had no effect. The exit status is 1 if the run does not end as the scenario expects.

With --seeds it prints statistics of many runs instead, which differ only in their seeds: the
metrics of `faultline compare`, each with its mean, the band from the tenth to the ninetieth
percentile, and the extremes; and in how many runs each property holds, is not exercised,
pending, stuck or violated. If a condition ends the runs, the first metric is the time until
then.";

const NOTES: &str = r#"
Conditions for --until:

    "n0 is Leader or 10s"    "n0 sends RequestVote"     "election-safety is broken"
    "any is Leader"          "n1 gets AppendEntries"    "anything is broken"
    "c0 is answered"         "RequestVote"              "anyone is answered"

JSON output; the schema is docs/trace.schema.json:

    {"type":"scenario","title","pattern","nodes":[names],"text"}
    {"type":"record","id","at","kind","node","cause":id or null,"message":name or null,
     "place","text"}
    {"type":"property","id","name","source","standing","why","at","record","blame":[ids],
     "result","reason","nodes":[names]}
    {"type":"end","at","records","engine","digest","awaited":condition or null,
     "reached":id or null,"remarks":[text],"idle":[{"at","action","why"}]}

With --seeds, there is an object for each run, in the order of the seeds, and then the
statistics. The runs of all shards together are those of the whole:

    {"type":"run","seed","at","properties":[{"id","standing","result"}],
     "figures":[{"what","unit":"", "us" or the pattern's own,"value"}]}
    {"type":"figure","what","unit","runs":how many have it,"mean","low","high",
     "lowest","highest"}
    {"type":"property","id","name","limited":true for a known limitation,"holds","pending",
     "stuck","violated","first":the first seed with which it is stuck or violated, or null,
     "results":the number of runs for each result that `faultline check` has}"#;

pub fn run(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let needs_seeds = [
        ("--charts", args.charts),
        ("--shard", args.shard.is_some()),
        ("--threads", args.threads.threads.is_some()),
    ];
    if let (None, Some((flag, _))) = (&args.seeds, needs_seeds.iter().find(|(_, given)| *given)) {
        return Err(format!("The flag {flag} needs --seeds").into());
    }
    let source = source::read(&args.scenario, cx)?;
    let (name, scenario) = source.scenario(source.branch(args.branch.as_deref(), cx)?);
    let end = end("--until", args.until.as_deref(), scenario)?;
    if let Some(seeds) = args.seeds.clone() {
        let seeds = args.shard.unwrap_or(Shard::WHOLE).of(seeds);
        return seeds::run(args, seeds, &name, scenario, end, cx);
    }
    let mut sim = start(args.limit, scenario, &name, end.goal.is_none())?;
    // A run that had to be stopped is printed up to that point.
    let task = cx.progress.spinner("running");
    let ending = reach(&end, sim.as_mut(), &task);
    let records = sim.position();
    task.detail(|| format!("printing {} records", HumanCount(records.into())));
    let excerpt = Excerpt::new(sim.as_mut(), scenario, Time::ZERO);
    if args.json {
        let mut excerpt = excerpt.ending(&end, ending.as_ref().ok());
        pipe::until_closed(cx.out, |out| jsonl::write(&mut excerpt, out))?;
    } else {
        pipe::until_closed(cx.out, |out| print_records(excerpt, out))?;
        if let Some(ending) = ending.as_ref().ok().and_then(|it| report::ending(scenario, &end, it))
        {
            writeln!(cx.out, "{ending} at {}", sim.now())?;
        }
        for property in sim.assess() {
            writeln!(cx.out, "{}", report::named_result(&property, sim.as_ref(), scenario))?;
        }
        for sentence in report::remarks(sim.as_ref()).chain(report::idle(sim.as_ref(), scenario)) {
            writeln!(cx.out, "{sentence}")?;
        }
    }
    match ending.map_err(|reason| limit_error(&name, &reason))? {
        Ending::InTime | Ending::Reached(_) => Ok(Exit::Passed),
        Ending::Missed => Ok(Exit::Failed),
    }
}

/// Prints a line for every record.
fn print_records(mut run: Excerpt, out: &mut dyn Write) -> io::Result<()> {
    run.for_each_line(|_, _, line| writeln!(out, "{line}"))?;
    writeln!(out)
}

/// Starts the run of a scenario; `name` is its name in messages. A run that discards its records has a
/// higher limit, but cannot end at a condition.
pub fn start(
    limit: RecordLimit,
    scenario: &Scenario,
    name: &str,
    discards_records: bool,
) -> Result<Box<dyn Sim>, Failure> {
    let mut sim = scenario.start().map_err(|reason| format!("{name}: {reason}"))?;
    if discards_records {
        sim.forget();
    }
    if let Some(records) = limit.records {
        sim.limit(records);
    }
    Ok(sim)
}

/// Moves a run to its end like [`End::reach`], and reports the simulated time. A run that waits for a
/// condition moves in one go.
pub fn reach(end: &End, sim: &mut dyn Sim, task: &Task) -> Result<Ending, String> {
    /// The number of records between two reports.
    const BATCH: u32 = 50_000;
    while end.goal.is_none() && !sim.seek_bounded(end.until, BATCH)? {
        let seconds = sim.now().0 / 1_000_000;
        task.unit_detail(|| format!("{seconds}s of {} simulated", end.until));
    }
    let ending = end.reach(sim);
    task.unit_detail(String::new);
    ending
}

/// Runs a scenario to its end, without keeping records if possible.
pub fn run_to_end(
    limit: RecordLimit,
    scenario: &Scenario,
    name: &str,
    task: &Task,
) -> Result<Box<dyn Sim>, Failure> {
    let mut sim = start(limit, scenario, name, scenario.end().goal.is_none())?;
    reach(&scenario.end(), sim.as_mut(), task).map_err(|reason| limit_error(name, &reason))?;
    Ok(sim)
}

/// The message for a run that was stopped at its maximum number of records.
pub fn limit_error(name: &str, reason: &str) -> String {
    format!("{name}: {reason}; --records N raises it")
}

/// The end of the run: the flag's, or else the scenario's.
pub fn end(flag: &str, value: Option<&str>, scenario: &Scenario) -> Result<End, Failure> {
    match value {
        None => Ok(scenario.end()),
        Some(text) => {
            let end = scenario.read_end(text);
            Ok(end.map_err(|mistake| format!("{flag}: {}", mistake.message))?)
        }
    }
}
