//! The command `compare`: compares two runs, as text or as lines of JSON.

mod json_rows;
mod sides;
mod text;
mod what_if;

use crate::context::{Context, Exit, Failure};
use crate::flags::RecordLimit;
use crate::overrides::Overrides;
use crate::{runs, source};
use ::run::Sim;
use compare::statistics::{RunStatistics, Statistic, statistics};
use compare::{answer_differences, result_differences};
use export::contrast::{self, Outcome};
use operations::contents;
use operations::progress::Task;
use operations::runs::reach;
use operations::source::Source;
use scenario::drain;
use scenario::{BranchId, Scenario, differences};
use sides::{ComparedRun, Differences, LETTERS};

/// Compares two runs: their first differences, the causes, and the results
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES, override_usage = USAGE)]
pub struct Args {
    /// Two scenarios, or one with --branch or --set
    #[arg(value_name = "FILE|LINK|-", required = true)]
    scenarios: Vec<String>,
    #[command(flatten)]
    set: Overrides,
    /// Compares this branch of a single scenario; its number works too
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Compares it with that branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    against: Option<String>,
    /// Ends the runs there, as in `faultline run`
    #[arg(long, value_name = "END")]
    until: Option<String>,
    #[command(flatten)]
    limit: RecordLimit,
    /// Prints one JSON object per line, with times in microseconds
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    table: what_if::Flags,
}

const DESCRIPTION: &str = "
Compares two scenarios, A and B, or a branch B with its trunk A. Prints, in this order: what
B changes, and its effect; the different settings (seed, parameters, safeguards, network); the
actions that only one run has; the first difference of the runs; the first difference of each
node, with its causes back to an action or to the start; different properties and responses to
clients at the end; and the statistics of both runs. The comparison ends with the shorter run.

A and B can also be the two fences of one Markdown document. With --set, a single scenario is
compared with its changed version; if two scenarios or branches are given, both are changed.

With --what-if, it runs each option of a design under each of its questions, and prints the
table that the page shows. Any other scenario is run with each change: of a safeguard, a mode, the
pattern or the moment of its last fault, or of a design's cures and protections.";

const NOTES: &str = r#"
The exit status is 1 if the runs differ, except with --what-if. Notes and titles do not matter.

In the JSON output, a and b are null if a side has no value, LINE is
{"at","record","place","text"}, and PROPERTY is as in `faultline run`:

    {"type":"side","side":"A" or "B","name","until"}
    {"type":"setting","what","a","b"}
    {"type":"action","side","at","text"}
    {"type":"parting","at","a":LINE,"b":LINE}
    {"type":"course","node","at","a":LINE,"b":LINE,"chain":[{"side","line":LINE}]}
    {"type":"standing","id","a":PROPERTY,"b":PROPERTY}
    {"type":"answer","client","number","a","b"}
    {"type":"figure","what","unit":"", "us" or the pattern's own,"a","b"}
    {"type":"end","at","same":true or false}

With --what-if, a design has a line for each cell. Its question is null in the run without faults,
and the fields after that are null if the option lacks a target of the question:

    {"type":"cell","option","question","text","tone","p99","link"}

Any other scenario has a line for each change, after one for the run as it is. A change without
a clear difference has no cells. Times are in microseconds, and one line may have an offer:

    {"type":"change","label","cells":[{"column","text","value","differs"}],"offer","link"}"#;

const USAGE: &str = "faultline compare [OPTIONS] <A> <B>
       faultline compare [OPTIONS] <DOCUMENT>
       faultline compare [OPTIONS] --branch <NAME> <FILE|LINK|->
       faultline compare [OPTIONS] --what-if <FILE|LINK|->";

pub fn compare(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    if args.table.what_if {
        return what_if::print(&args.scenarios, &args.set, &args.table, args.json, cx);
    }
    let scenarios = read_scenarios(args, cx)?;
    let task = cx.progress.spinner("comparing");
    let [a, b] = scenarios.map(|(name, scenario)| run_to_end(args, name, scenario, &task));
    let ((a, mut first), (b, mut second)) = (a?, b?);
    let until = a.until.min(b.until);
    let runs = compare::compare(first.as_mut(), second.as_mut(), until)?;

    let sims = [first.as_ref(), second.as_ref()];
    let results = [drain::results(&a.scenario, sims[0]), drain::results(&b.scenario, sims[1])];
    let outcome =
        |side: usize| Outcome { name: LETTERS[side], sim: sims[side], results: &results[side] };
    let diff = Differences {
        changes: contrast::changes([&a.scenario, &b.scenario], sims),
        effects: contrast::effects([0, 1].map(outcome)),
        settings: differences(&a.scenario, &b.scenario),
        runs,
        properties: result_differences(&results[0], &results[1]),
        names: [first.names().clone(), second.names().clone()],
        answers: answer_differences(first.as_ref(), second.as_ref()),
        metrics: metrics_of([first.as_ref(), second.as_ref()]),
        until,
    };
    if args.json {
        json_rows::write([&a, &b], &diff, cx.out)?;
    } else {
        text::write([&a, &b], &diff, cx.out)?;
    }
    Ok(Exit::failed_if(diff.runs.first.is_some()))
}

/// The statistics of both runs at their cursors.
fn metrics_of(sims: [&dyn Sim; 2]) -> Vec<Statistic> {
    let [a, b] = sims.map(|sim| {
        let (frame, mut tally) = (sim.frame(), RunStatistics::default());
        tally.extend(sim);
        (frame, tally)
    });
    statistics([(sims[0], &a.0, &a.1), (sims[1], &b.0, &b.1)])
}

/// The two scenarios to compare, with their names in messages.
fn read_scenarios(args: &Args, cx: &mut Context) -> Result<[(String, Scenario); 2], Failure> {
    match args.scenarios.as_slice() {
        [a, b] if args.branch.is_none() && args.against.is_none() => {
            if a == "-" && b == "-" {
                return Err("The standard input is one scenario, not two".into());
            }
            let mut read = |argument: &str| -> Result<(String, Scenario), Failure> {
                source::selected(&args.set.read(argument, cx)?, None, cx)
            };
            Ok([read(a)?, read(b)?])
        }
        [one] => {
            let source = if args.branch.is_some() || args.against.is_some() {
                args.set.read(one, cx)?
            } else {
                match source::read_all(one, cx)?.as_slice() {
                    [a, b] => {
                        return Ok([
                            source::selected(&args.set.on(a.clone())?, None, cx)?,
                            source::selected(&args.set.on(b.clone())?, None, cx)?,
                        ]);
                    }
                    [source] if !args.set.is_empty() => {
                        let (name, before) = source::selected(source, None, cx)?;
                        args.set.warn_if_overridden(&before, cx);
                        let after = (format!("{name} with --set"), args.set.apply(before.clone())?);
                        return Ok([(name, before), after]);
                    }
                    [source] => source.clone(),
                    sources => return Err(needs_two_blocks(one, sources).into()),
                }
            };
            // A link may name the branch.
            let branch = source::branch(&source, args.branch.as_deref(), cx)?;
            let against = args
                .against
                .as_deref()
                .map_or(Ok(BranchId::Trunk), |word| source.find_branch(word))?;
            if branch == BranchId::Trunk && args.branch.is_none() {
                return Err(needs_branch(&source).into());
            }
            Ok([against, branch].map(|branch| {
                let (name, scenario) = source.scenario(branch);
                (name, scenario.clone())
            }))
        }
        _ => Err("Expected two scenarios, or one with --branch or --set".into()),
    }
}

/// The error for a document with more than two blocks.
fn needs_two_blocks(file: &str, sources: &[Source]) -> String {
    let names = contents::names(sources.iter().filter_map(|source| source.block.as_ref()));
    format!("{file} has {} fences, so name two of them as {file}#NAME: {names}", sources.len())
}

/// The error for a single scenario without branches.
fn needs_branch(source: &Source) -> String {
    let Source { name, scenario, .. } = source;
    let names = scenario.run_ids().skip(1).map(|id| format!("“{}”", scenario.branch_name(id)));
    let branches: Vec<_> = names.collect();
    if branches.is_empty() {
        return format!("Expected a second scenario; {name} has no branches to compare");
    }
    format!("Select a branch of {name} with --branch: {}", branches.join(", "))
}

/// Runs a scenario to its end.
fn run_to_end(
    args: &Args,
    name: String,
    scenario: Scenario,
    task: &Task,
) -> Result<(ComparedRun, Box<dyn Sim>), Failure> {
    let mut sim = runs::start(args.limit, &scenario, &name, false)?;
    let end = runs::end(args.until.as_deref(), &scenario)?;
    reach(&end, sim.as_mut(), task).map_err(|reason| runs::limit_error(&name, &reason))?;
    let until = sim.now();
    Ok((ComparedRun { name, scenario, until }, sim))
}
