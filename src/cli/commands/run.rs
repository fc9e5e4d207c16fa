//! The command `run`, and functions that other commands share with it: starting and ending runs.

use std::io::{self, Write};
use std::ops::Range;

use super::seeds;
use crate::flags::{self, RecordLimit, Threads};
use crate::progress::Task;
use crate::{Context, Exit, Failure, metrics, pipe, report, source};
use export::{Excerpt, jsonl};
use indicatif::HumanCount;
use kernel::time::Time;
use pattern::labels::Labels;
use pattern::statistics::Statistics;
use run::Sim;
use scenario::{End, Ending, Scenario};
use search::shard::Shard;

/// Runs a scenario and prints its events, or statistics over many seeds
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
    /// Prints only the metrics of a design's loads, blocks and edges
    #[arg(long, conflicts_with = "charts")]
    pub metrics: bool,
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
metrics of `faultline compare`, each with its mean, the range from p10 to p90, and the minimum
and maximum; and in how many runs each property holds, is not exercised,
pending, stuck or violated. If a condition ends the runs, the first metric is the time until
then. Runs of more than 5 million records discard them, and lack the metrics that need them;
--records N keeps up to 50 million.

A design also has tables with the metrics of its loads, blocks and edges; with --seeds, those of
all runs together. The success rate is successes / (successes + errors), rounded down. Latencies
are those of all requests that ended, and percentiles are within 1 %. attempts/call is the retry
amplification. The mean of a queue or a lag is the sum over all nodes, and the maximum is that
of one node.";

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
     "reached":id or null,"remarks":[text],"idle":[{"at","action","why"}],
     "metrics":[objects of the type metrics], only for a design}

With --seeds, there is an object for each run, in the order of the seeds, and then the
statistics. The runs of all shards together are those of the whole:

    {"type":"run","seed","at","properties":[{"id","standing","result"}],
     "figures":[{"what","unit":"", "us" or the pattern's own,"value"}]}
    {"type":"figure","what","unit","runs":how many have it,"mean","low","high",
     "lowest","highest"}
    {"type":"property","id","name","limited":true for a known limitation,"holds","pending",
     "stuck","violated","first":the first seed with which it is stuck or violated, or null,
     "results":the number of runs for each result that `faultline check` has}

For a design, an object for each load, block and edge comes last. --metrics prints only these.
Ratios are rounded down to six decimals, and what a part does not have is null:

    {"type":"metrics","kind":"load", "edge" or a block's keyword,"name","time","requests",
     "successes","errors":{reason:count},"outstanding","rate":per second,"success_rate",
     "latency":{"mean","p50","p95","p99","max"},"attempts","amplification","utilisation",
     "queue":{"mean","max"},"lag":{"mean","max"},"hit_ratio"}"#;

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
    check_metrics(args, sim.as_ref())?;
    refuse_if_too_long(&end, sim.as_ref(), &name)?;
    // A run that had to be stopped is printed up to that point.
    let task = cx.progress.spinner("running");
    let ending = reach(&end, sim.as_mut(), &task);
    if args.metrics {
        print_warnings(sim.as_ref(), scenario, &name, cx)?;
        print_metrics(args, &sim.statistics(), cx.out)?;
    } else {
        let records = sim.position();
        task.detail(|| format!("printing {} records", HumanCount(records.into())));
        print_run(args, sim.as_mut(), scenario, &end, ending.as_ref().ok(), cx.out)?;
    }
    match ending.map_err(|reason| limit_error(&name, &reason))? {
        Ending::InTime | Ending::Reached(_) => Ok(Exit::Passed),
        Ending::Missed => Ok(Exit::Failed),
    }
}

/// Prints the records of a run, its metrics, and the results of its properties.
fn print_run(
    args: &Args,
    sim: &mut dyn Sim,
    scenario: &Scenario,
    end: &End,
    ending: Option<&Ending>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let excerpt = Excerpt::new(sim, scenario, Time::ZERO);
    if args.json {
        let mut excerpt = excerpt.ending(end, ending);
        return pipe::until_closed(out, |out| jsonl::write(&mut excerpt, out));
    }
    pipe::until_closed(out, |out| print_records(excerpt, out))?;
    metrics::print(&sim.statistics(), out)?;
    if let Some(ending) = ending.and_then(|it| report::ending(scenario, end, it)) {
        writeln!(out, "{ending} at {}", sim.now())?;
    }
    for property in sim.assess() {
        writeln!(out, "{}", report::named_result(&property, sim, scenario))?;
    }
    let labels = Labels::given(sim.names(), &scenario.given_names);
    for sentence in report::remarks(sim, scenario).chain(report::idle(sim, scenario)) {
        writeln!(out, "{}", labels.substitute(&sentence))?;
    }
    Ok(())
}

/// Rejects `--metrics` for a pattern that has none.
pub fn check_metrics(args: &Args, sim: &dyn Sim) -> Result<(), Failure> {
    if args.metrics && sim.statistics().is_empty() {
        let id = sim.info().id;
        return Err(format!("--metrics: the pattern {id} has no loads, blocks and edges").into());
    }
    Ok(())
}

/// Prints metrics as tables, or as JSON.
pub fn print_metrics(args: &Args, parts: &[Statistics], out: &mut dyn Write) -> io::Result<()> {
    if args.json { metrics::write_json(parts, out) } else { metrics::print(parts, out) }
}

/// Prints the warnings about a design on the standard error, for output that has no place for them.
pub fn print_warnings(
    sim: &dyn Sim,
    scenario: &Scenario,
    name: &str,
    cx: &mut Context,
) -> io::Result<()> {
    if scenario.pattern.statements.is_empty() {
        return Ok(());
    }
    report::remarks(sim, scenario).try_for_each(|remark| writeln!(cx.err, "{name}: {remark}"))
}

/// Prints a line for every record.
fn print_records(mut run: Excerpt, out: &mut dyn Write) -> io::Result<()> {
    run.for_each_named_line(|_, _, line| writeln!(out, "{line}"))?;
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

/// Fails if a run is certain to exceed its maximum number of records before its end.
pub fn refuse_if_too_long(end: &End, sim: &dyn Sim, name: &str) -> Result<(), Failure> {
    match sim.refusal(end.until).filter(|_| end.goal.is_none()) {
        Some(reason) => Err(limit_error(name, &reason).into()),
        None => Ok(()),
    }
}

/// Moves a run to its end like [`End::reach`], and reports the simulated time. A run that waits for a
/// condition moves in one go.
pub fn reach(end: &End, sim: &mut dyn Sim, task: &Task) -> Result<Ending, String> {
    /// The number of records between two reports.
    const BATCH: u32 = 50_000;
    let moves_in_batches = end.goal.is_none() && sim.refusal(end.until).is_none();
    while moves_in_batches && !sim.seek_bounded(end.until, BATCH)? {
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
