//! The command `review`: which single faults and pairs break the promises of a design.

mod json_rows;
pub mod text;

use std::ops::{ControlFlow, Range};

use crate::flags::{self, BaseUrl, Threads};
use crate::{Context, Exit, Failure, crash, parallel, source};
use ::review::faults::{Options, Plan, Table};
use kernel::time::{Duration, Time};
use search::shard::Shard;

/// Shows which faults break the promises of a design
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario with a design
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    /// Reviews this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Also tries pairs of faults that are harmless alone
    #[arg(long)]
    pairs: bool,
    /// The seeds from 0 to N-1, or from A to B-1; default: up to 5, fewer for a design that takes
    /// long to simulate
    #[arg(long, value_name = "N|A..B", value_parser = flags::nonempty_seeds)]
    seeds: Option<Range<u64>>,
    /// How long each fault lasts; default: 5s
    #[arg(long = "for", value_name = "TIME", value_parser = flags::time)]
    outage: Option<Time>,
    /// Divides the faults into N parts and tries only the I-th
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    #[command(flatten)]
    threads: Threads,
    /// Prints the scenario of one cell instead of the tables: "db down", or "a slow and b down"
    #[arg(long, value_name = "FAULT", conflicts_with_all = ["markdown", "json", "pairs", "shard"])]
    show: Option<String>,
    /// Prints the tables as Markdown; with --base, each cell is a link to its run
    #[arg(long, conflicts_with = "json")]
    markdown: bool,
    /// Prints a JSON object per line
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    base: BaseUrl,
}

const DESCRIPTION: &str = "
Each block, one of its replicas, each edge, zone and region fails in turn, is repaired, and runs
on until the promises are decided. The scenario's own faults are left out.

    down       the machines crash
    slow       each step of work takes 3 s; on an edge, each message takes 1 s
    failing    half of the requests fail; an edge loses 20% of its messages
    cut off    the network loses everything to and from it
    restarted  the machines crash, and are back after 500 ms

There is a table for each promise, with single points of failure first. A cell says in how many
seeds the promise broke; ? means that it was still undecided. A promise that breaks without any
fault is reported as such, and no fault is blamed for it.";

const NOTES: &str = r#"
The exit status is 1 if a promise breaks, else 0. The results do not depend on the number of
threads, and the faults of all shards together are those of the whole review.

    faultline review shop.faultline --show "db down" | faultline why -

JSON output, with a line for the baseline and for each fault or pair:

    {"type":"baseline"|"fault"|"pair","name","faults":[{"target","scope","mode"}],"runs",
     "promises":[{"property","name","broken":runs,"undecided":runs,
                  "scenario":text, or null if it held in all runs}]}"#;

pub fn review(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let (name, scenario) =
        source::read(&args.scenario, cx)?.selected(args.branch.as_deref(), cx)?;
    let options =
        Options { seeds: args.seeds.clone(), outage: args.outage.map(|it| Duration(it.0)) };
    let task = cx.progress.spinner("running without faults");
    let plan = crash::guard(|| name.clone(), || Plan::new(&scenario, &options))?;
    drop(task);
    if let Some(words) = &args.show {
        return show(plan, words, args, cx);
    }
    let mut table = Table::new(plan);
    let shard = args.shard.unwrap_or(Shard::WHOLE);
    let singles = 0..table.singles() as u64;
    let own = shard.of(singles.clone());
    if args.pairs {
        // Each shard has to know all harmless faults.
        run(&mut table, singles.clone(), &name, args, cx)?;
        table.add_pairs();
        let pairs = shard.of(singles.end..table.size() as u64);
        run(&mut table, pairs, &name, args, cx)?;
        singles.filter(|it| !own.contains(it)).for_each(|it| table.set(it as usize, None));
    } else {
        run(&mut table, own, &name, args, cx)?;
    }
    match (args.json, args.markdown) {
        (true, _) => json_rows::print(&table, cx.out)?,
        (_, true) => text::print_markdown(&table, args.base.base.as_deref(), cx.out)?,
        _ => text::print(&table, cx.out)?,
    }
    let mut experiments = (0..table.size()).map(Some).chain([None]);
    let breaks = experiments.any(|it| !table.broken_by(it).is_empty());
    Ok(if breaks { Exit::Failed } else { Exit::Passed })
}

/// Runs some experiments of a table on all threads.
fn run(
    table: &mut Table,
    experiments: Range<u64>,
    name: &str,
    args: &Args,
    cx: &mut Context,
) -> Result<(), Failure> {
    let task = cx.progress.bar("reviewing", experiments.end - experiments.start, "faults");
    let mut results = Vec::new();
    let work = |index: u64| {
        let (plan, faults) = (&table.plan, table.faults(Some(index as usize)));
        crash::guard(|| format!("{name} with {}", plan.describe(faults)), || plan.run(faults))
    };
    parallel::for_each(experiments.clone(), args.threads.count(), work, |runs| {
        results.push(runs?);
        task.advance();
        Ok(ControlFlow::Continue(()))
    })?;
    experiments.zip(results).for_each(|(index, runs)| table.set(index as usize, Some(runs)));
    Ok(())
}

/// Prints the scenario of the faults with these words, under the first seed that breaks a promise.
fn show(plan: Plan, words: &str, args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let names: Vec<String> = plan.faults.iter().map(|it| plan.describe(&[*it])).collect();
    let find = |words: &str| {
        let index = names.iter().position(|it| it == words.trim());
        let known = names.iter().map(String::as_str);
        let unknown =
            || format!("--show: {}", ::run::syntax::unknown_name_error("fault", words, known));
        index.map(|it| plan.faults[it]).ok_or_else(unknown)
    };
    let faults = words.splitn(2, " and ").map(find).collect::<Result<Vec<_>, _>>()?;
    let runs = crash::guard(|| words.to_string(), || plan.run(&faults))?;
    let broken = runs.iter().find(|it| !it.broken.is_empty());
    let mut scenario = plan.scenario(&faults, broken.unwrap_or(&runs[0]));
    // Names can be longer than a title.
    scenario.retitle(&plan.describe(&faults)).ok();
    super::shrink::print(&scenario, &args.base, cx)?;
    Ok(if broken.is_some() { Exit::Failed } else { Exit::Passed })
}
