//! The command `digest`: a line for each run, to find out whether runs are the same.

use std::ops::ControlFlow;

use crate::context::{Context, Exit, Failure};
use crate::flags::RecordLimit;
use crate::overrides::Overrides;
use crate::{json, runs, source};
use export::rows::StateRow;
use operations::contents::Contents;
use operations::problems::Problems;
use operations::progress::Task;
use operations::runs::reach;
use operations::source::{Origin, Source};
use operations::{crash, parallel};
use scenario::BranchId;
use serde::Serialize;

/// Prints a digest of each run, to find out whether runs are the same
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// One or more scenarios, or one file with --batch
    #[arg(value_name = "FILE|LINK|-", required = true)]
    scenarios: Vec<String>,
    #[command(flatten)]
    set: Overrides,
    /// Runs this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Reads several scenarios from one file, with lines --- between them
    #[arg(long, conflicts_with = "branch")]
    batch: bool,
    #[command(flatten)]
    limit: RecordLimit,
    /// Prints a JSON object per line for each run
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = "
The digest covers all records up to the end of the run. It has 16 hexadecimal digits. A Markdown
document gets one for each fence.";

const NOTES: &str = r#"
JSON output:

    {"type":"digest","file","branch":name or null,"at","records","engine","digest"}

For a fence of a document, it also has "block":name and "line"."#;

#[derive(Serialize)]
#[serde(tag = "type", rename = "digest")]
struct Digest {
    #[serde(flatten)]
    origin: Origin,
    #[serde(flatten)]
    state: StateRow,
}

pub fn digest(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    if args.batch {
        return batch(args, cx);
    }
    let mut sources = Vec::new();
    for source in source::read_each(&args.scenarios, cx)? {
        let source = args.set.on(source?)?;
        sources.push((source::branch(&source, args.branch.as_deref(), cx)?, source));
    }
    print_all(&sources, args, cx, |(branch, source), task| run(source, *branch, args.limit, task))
}

fn batch(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let [file] = args.scenarios.as_slice() else {
        return Err("--batch reads only one file".into());
    };
    let sections = Contents::read_batch(file, cx.input)?;
    let patterns = cx.catalogue.entries();
    print_all(&sections, args, cx, |section, task| {
        run(&args.set.on(section.parse(patterns)?)?, BranchId::Trunk, args.limit, task)
    })
}

/// Computes digests on all cores, and prints them in order.
fn print_all<S: Sync>(
    scenarios: &[S],
    args: &Args,
    cx: &mut Context,
    digest: impl Fn(&S, &Task) -> Result<Digest, Problems> + Sync,
) -> Result<Exit, Failure> {
    let task = cx.progress.bar("running", scenarios.len() as u64, "scenarios");
    let work = |index: u64| digest(&scenarios[index as usize], &task).inspect(|_| task.advance());

    parallel::for_each::<_, Failure>(
        0..scenarios.len() as u64,
        parallel::cores(),
        work,
        |digest| {
            if args.json {
                json::line(cx.out, &digest?)?;
            } else {
                writeln!(cx.out, "{}", digest?.state.digest)?;
            }
            // This fails once the reader has closed the output, so that no more are computed.
            cx.out.flush()?;
            Ok(ControlFlow::Continue(()))
        },
    )?;
    Ok(Exit::Passed)
}

/// Runs a branch to its end, without keeping records if possible.
fn run(
    source: &Source,
    branch: BranchId,
    limit: RecordLimit,
    task: &Task,
) -> Result<Digest, Problems> {
    let (name, scenario) = source.scenario(branch);
    let end = scenario.end();
    let run = || -> Result<Digest, Problems> {
        let mut sim = runs::start(limit, scenario, &name, end.goal.is_none())?;
        reach(&end, sim.as_mut(), task).map_err(|reason| runs::limit_error(&name, &reason))?;
        Ok(Digest { origin: source.origin(branch), state: StateRow::of(sim.as_ref()) })
    };
    crash::guard(|| name.clone(), run)
}
