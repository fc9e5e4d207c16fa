//! The command `run`, and functions that other commands share with it: starting and ending runs.

use std::io::{self, Write};

use super::seeds::{self, CHARTS, SEEDS, SHARD, THREADS};
use crate::args::{Args, JSON};
use crate::{Command, Context, Failure, Outcome, pipe, report, source};
use export::{Excerpt, jsonl};
use kernel::time::Time;
use run::Sim;
use scenario::{End, Ending, Scenario, limits};

pub const RUN: Command = Command {
    name: "run",
    usage: "run FILE|LINK|- [--branch NAME] [--until END] [--records N] [--json]\n       \
            [--seeds N|A..B] [--charts] [--shard I/N] [--threads N]",
    summary: "Runs a scenario and prints what happens; or under many seeds, with statistics.",
    help: "\
Prints one line for every record, then the status of each property at the end, and which actions had
no effect. The exit status is 1 if the run does not end as the scenario expects.

  --branch NAME  runs this branch instead of the trunk; its number works too
  --until END    ends there instead of at the scenario's end: at a time, like 2.5s, or as soon as a
                 condition is true, or at a time if it never is:
                 \"n0 is Leader or 10s\", \"any is Leader\", \"n0 sends RequestVote\",
                 \"n1 gets AppendEntries\", \"RequestVote\", \"election-safety is broken\",
                 \"anything is broken\", \"c0 is answered\", \"anyone is answered\"
  --records N    stops the run after so many records instead of at the usual limit
  --json         prints one JSON object per line, with times in microseconds; the schema is
                 docs/trace.schema.json, and these are the objects:
                 {\"type\":\"scenario\",\"title\",\"pattern\",\"nodes\":[names],\"text\"}
                 {\"type\":\"record\",\"id\",\"at\",\"kind\",\"node\",\"cause\":id or null,
                  \"message\":name or null,\"place\",\"text\"}
                 {\"type\":\"property\",\"id\",\"name\",\"source\",\"standing\",\"why\",\"at\",\"record\",
                  \"blame\":[ids],\"result\",\"reason\",\"nodes\":[names]}
                 {\"type\":\"end\",\"at\",\"records\",\"engine\",\"digest\",\"awaited\":condition or
                  null,\"reached\":id or null,\"remarks\":[text],\"idle\":[{\"at\",\"action\",\"why\"}]}

With --seeds it prints statistics of many runs instead, which differ only in their random numbers: the
figures that `faultline compare` has, each with its mean, the band from the tenth to the ninetieth
percentile, and the extremes; and in how many runs each property holds, is not exercised, pending,
stuck or violated. If a condition ends the runs, the first figure is the time until then.

  --seeds N|A..B  the seeds from 0 to N-1, or from A to B-1
  --charts        prints the charts of the pattern instead, as comma-separated values: for each series and
                  time in seconds the tenth percentile of all runs, the median, and the ninetieth percentile.
                  The runs then go on after their condition
  --shard I/N     divides the seeds into N parts and runs only the I-th
  --threads N     the number of threads, which changes no result; default: one per processor
  --json          prints an object for each run, in the order of the seeds, and then the statistics.
                  The runs of all shards together are those of the whole:
                  {\"type\":\"run\",\"seed\",\"at\",\"properties\":[{\"id\",\"standing\",\"result\"}],
                   \"figures\":[{\"what\",\"unit\":\"\", \"us\" or the pattern's own,\"value\"}]}
                  {\"type\":\"figure\",\"what\",\"unit\",\"runs\":how many have it,\"mean\",\"low\",\"high\",
                   \"lowest\",\"highest\"}
                  {\"type\":\"property\",\"id\",\"name\",\"limited\":true for a known limitation,\"holds\",
                   \"pending\",\"stuck\",\"violated\",\"first\":the first seed with which it is
                   stuck or violated, or null,\"results\":the number of runs for each result
                   that `faultline check` has}
",
    flags: &[source::BRANCH, UNTIL, RECORDS, JSON, SEEDS, CHARTS, SHARD, THREADS],
    run,
};

/// The flag that sets the end of the run.
pub const UNTIL: (&str, bool) = ("--until", true);

/// The flag that sets the maximum number of records.
pub const RECORDS: (&str, bool) = ("--records", true);

fn run(args: &Args, cx: &mut Context) -> Result<Outcome, Failure> {
    let source = source::read(args.one("a scenario to run")?, cx)?;
    let (name, scenario) = source.scenario(source.branch(args, cx)?);
    let end = end(args, UNTIL.0, scenario)?;
    if args.has(SEEDS.0) {
        return seeds::run(args, &name, scenario, end, cx);
    }
    if let Some((flag, _)) = [CHARTS, SHARD, THREADS].iter().find(|(flag, _)| args.has(flag)) {
        return Err(format!("The flag {flag} needs {}", SEEDS.0).into());
    }
    let mut sim = start(args, scenario, &name, end.goal.is_none())?;
    // A run that had to be stopped is printed up to that point.
    let ending = end.reach(sim.as_mut());
    let whole = Excerpt::new(sim.as_mut(), scenario, Time::ZERO);
    if args.has(JSON.0) {
        let mut whole = whole.ending(&end, ending.as_ref().ok());
        pipe::until_closed(cx.out, |out| jsonl::write(&mut whole, out))?;
    } else {
        pipe::until_closed(cx.out, |out| report(whole, out))?;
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
    match ending.map_err(|reason| stopped(&name, &reason))? {
        Ending::InTime | Ending::Reached(_) => Ok(Outcome::Passed),
        Ending::Missed => Ok(Outcome::Failed),
    }
}

/// Prints a line for every record.
fn report(mut run: Excerpt, out: &mut dyn Write) -> io::Result<()> {
    run.for_each_line(|_, _, line| writeln!(out, "{line}"))?;
    writeln!(out)
}

/// Starts the run of a scenario; `name` is its name in messages. If it forgets its records, it may have
/// more of them; a condition that ends it needs them.
pub fn start(
    args: &Args,
    scenario: &Scenario,
    name: &str,
    forgets: bool,
) -> Result<Box<dyn Sim>, Failure> {
    let mut sim = scenario.start().map_err(|reason| format!("{name}: {reason}"))?;
    if forgets {
        sim.forget();
    }
    if let Some(records) = args.number(RECORDS.0)? {
        sim.limit(records);
    }
    Ok(sim)
}

/// Runs a scenario to its end, without keeping records if possible.
pub fn ended(args: &Args, scenario: &Scenario, name: &str) -> Result<Box<dyn Sim>, Failure> {
    let mut sim = start(args, scenario, name, scenario.end().goal.is_none())?;
    scenario.end().reach(sim.as_mut()).map_err(|reason| stopped(name, &reason))?;
    Ok(sim)
}

/// The message for a run that was stopped at its maximum number of records.
pub fn stopped(name: &str, reason: &str) -> String {
    format!("{name}: {reason}; {} N raises it", RECORDS.0)
}

/// The end of the run: the flag's, or else the scenario's.
pub fn end(args: &Args, flag: &str, scenario: &Scenario) -> Result<End, Failure> {
    match args.value(flag) {
        None => Ok(scenario.end()),
        Some(text) => {
            let end = scenario.read_end(text);
            Ok(end.map_err(|mistake| format!("{flag}: {}", mistake.message))?)
        }
    }
}

/// The time in a flag.
pub fn time(args: &Args, flag: &str) -> Result<Option<Time>, Failure> {
    let Some(text) = args.value(flag) else { return Ok(None) };
    let time: Time = text.parse().map_err(|message| format!("{flag}: {message}"))?;
    if time > limits::UNTIL {
        return Err(format!("{flag}: a run is at most {} long", limits::UNTIL).into());
    }
    Ok(Some(time))
}
