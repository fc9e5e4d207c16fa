//! The command `why`: the chain of causes from the fault to each broken promise of a design.

pub mod text;

use crate::context::{Context, Exit, Failure};
use crate::flags::Threads;
use crate::overrides::Overrides;
use crate::{json, source};
use operations::crash;
use operations::error::Error;
use operations::why::{self, Request};
use search::shard::Shard;

/// Explains why a design breaks its promises
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario with a design
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// Explains this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Explains only this property: recovers, or promise-1 for the first promise
    #[arg(long, value_name = "ID")]
    property: Option<String>,
    /// Also prints the calls of the request that each chain follows
    #[arg(long)]
    trace: bool,
    /// Divides the broken promises into N parts and explains only the I-th
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    #[command(flatten)]
    threads: Threads,
    /// Prints Markdown
    #[arg(long, conflicts_with = "json")]
    markdown: bool,
    /// Prints a JSON object per line for each broken promise
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = "
Runs the scenario, and prints for each broken promise a chain of at most five steps from the fault
to the violation, each with its time and its metric. The chain follows the critical path of the
requests that broke the promise. Its first step is tested by running again without it, under the
scenario's seed and up to four others. The cause in the headline is tested by a run without it,
wherever a setting can take it away.";

const NOTES: &str = r#"
The exit status is 1 if a promise breaks, else 0. The chains do not depend on the number of
threads, and those of all shards together are those of the whole command.

JSON output; times are in microseconds:

    {"type":"chain","property","name","at","why","cause","request":number or null,
     "steps":[{"at","mechanism","block","edge":[from,to] or null,"text","detail"}],
     "faults":[the actions that are needed],
     "test":{"without","broken":[time or null for each seed]} or null,
     "cause_step":index or null,"sustained",
     "cause_tests":[{"mechanism","block","change","broken":time or null}],
     "spans":[{"depth","block","node","edge","operation","attempt","start","end","error",
               "queued","notes"}], only with --trace}"#;

pub fn why(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let source = args.set.read(&args.scenario, cx)?;
    let (name, scenario) = source::selected(&source, args.branch.as_deref(), cx)?;
    let request = Request {
        scenario: &scenario,
        property: args.property.as_deref(),
        trace: args.trace,
        shard: args.shard.unwrap_or(Shard::WHOLE),
    };

    let environment = cx.environment(args.threads.count());
    let worded = |error| match error {
        Error::UnknownName(_) => error.into_problems(&name),
        _ => error.into_problems(&name).about(&name),
    };
    let report =
        crash::guard(|| name.clone(), || why::run(&request, &environment).map_err(worded))?;

    if args.json {
        report.chains.iter().try_for_each(|chain| json::sorted_line(cx.out, chain))?;
    } else if report.broken == 0 {
        let verdict = match request.property {
            Some(id) => format!("The property {id} does not break"),
            None => "No promise breaks".into(),
        };
        writeln!(
            cx.out,
            "{verdict} in this run. `faultline review` looks for faults that break it."
        )?;
    } else if args.markdown {
        write!(cx.out, "{}", text::markdown(&report))?;
    } else {
        write!(cx.out, "{}", text::plain(&report))?;
    }
    Ok(Exit::failed_if(!report.chains.is_empty()))
}
