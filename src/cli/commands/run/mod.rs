//! The command `run`: the steps or the events of one run, or statistics over many seeds.

mod account;
mod args;
mod output;
mod seeds;

use std::io::{self, Write};

use crate::context::{Context, Exit, Failure};
use crate::layout::Layout;
use crate::runs::{end, limit_error, start};
use crate::{metrics, pipe, source, verdict};
pub use args::Args;
use export::{Excerpt, jsonl};
use kernel::prose;
use kernel::time::Time;
use operations::runs::{reach, refuse_if_too_long};
use operations::verdicts::{self, Wording};
use output::{check_metrics, print_metrics, print_warnings};
use pattern::labels::Labels;
use run::Sim;
use scenario::{End, Ending, Scenario, drain};
use search::shard::Shard;

pub fn run(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let needs_seeds = [
        ("--charts", args.charts),
        ("--shard", args.shard.is_some()),
        ("--threads", args.threads.threads.is_some()),
    ];
    if let (None, Some((flag, _))) = (&args.seeds, needs_seeds.iter().find(|(_, given)| *given)) {
        return Err(format!("The flag {flag} needs --seeds").into());
    }
    let source = args.set.read(&args.scenario, cx)?;
    let (name, scenario) = source.scenario(source::branch(&source, args.branch.as_deref(), cx)?);
    let end = end(args.until.as_deref(), scenario)?;
    if let Some(seeds) = args.seeds.clone() {
        let seeds = args.shard.unwrap_or(Shard::WHOLE).of(seeds);
        return seeds::run(args, seeds, &name, scenario, end, cx);
    }
    let mut sim = start(args.limit, scenario, &name, end.goal.is_none())?;
    let tells_steps = cx.layout != Layout::Plain && !(args.events || args.json || args.metrics);
    if tells_steps && scenario.architecture().is_some() {
        sim.monitor()?;
    }
    check_metrics(args, sim.as_ref())?;
    refuse_if_too_long(&end, sim.as_ref()).map_err(|reason| limit_error(&name, &reason))?;
    // A run that had to be stopped is printed up to that point.
    let task = cx.progress.spinner("running");
    let ending = reach(&end, sim.as_mut(), &task);
    if args.metrics {
        print_warnings(sim.as_ref(), scenario, &name, cx)?;
        print_metrics(args, &sim.statistics(), cx.out)?;
    } else if tells_steps {
        let last_step = match &ending {
            Ok(ending) => verdicts::ending(scenario, &end, ending).unwrap_or("the run ends".into()),
            Err(_) => "stopped at a limit".into(),
        };
        account::print(scenario, sim.as_ref(), &last_step, cx.layout, cx.out)?;
    } else {
        let records = sim.position();
        task.detail(|| format!("printing {} records", prose::number(records)));
        print_run(args, sim.as_mut(), scenario, &end, ending.as_ref().ok(), cx.layout, cx.out)?;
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
    layout: Layout,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let excerpt = Excerpt::new(sim, scenario, Time::ZERO);
    if args.json {
        let mut excerpt = excerpt.ending(end, ending);
        return pipe::until_closed(out, |out| jsonl::write(&mut excerpt, out));
    }
    pipe::until_closed(out, |out| print_records(excerpt, out))?;
    metrics::print(&sim.statistics(), out)?;
    if let Some(ending) = ending.and_then(|it| verdicts::ending(scenario, end, it)) {
        writeln!(out, "{ending} at {}", sim.now())?;
    }
    let clients = observer::observe(sim);
    let results = drain::results(scenario, sim);
    writeln!(out, "{}", observer::Headline::of(sim, &results, clients.as_ref()))?;
    for line in clients.iter().flat_map(observer::Report::lines) {
        writeln!(out, "{line}")?;
    }
    for property in results {
        if layout == Layout::Plain {
            writeln!(out, "{}", verdicts::named_result(&property, sim, scenario))?;
        } else {
            verdict::print(&Wording::of(&property, sim, scenario), "", layout, out)?;
        }
    }
    let labels = Labels::given(sim.names(), &scenario.given_names);
    for sentence in verdicts::remarks(sim, scenario).chain(verdicts::idle(sim, scenario)) {
        writeln!(out, "{}", labels.substitute(&sentence))?;
    }
    Ok(())
}

/// Prints a line for every record.
fn print_records(mut run: Excerpt, out: &mut dyn Write) -> io::Result<()> {
    run.for_each_named_line(|_, _, line| writeln!(out, "{line}"))?;
    writeln!(out)
}
