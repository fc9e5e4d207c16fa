//! The command `explore`: tries all branches of a small configuration, breadth first.

mod json_rows;
mod omissions;

use super::shrink;
use crate::context::{Context, Exit, Failure};
use crate::flags::{self, PageUrl, Threads};
use crate::overrides::Overrides;
use crate::source;

use kernel::prose;
use omissions::Explored;
use run::exploration::{
    Bounds, Budget, ErrorTrace, Exploration, ExplorationEnd, ExplorationOptions, Progress,
};
use scenario::Scenario;

/// Tries every order of events in a small cluster
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// The id of a pattern, or a scenario, to explore
    #[arg(value_name = "ID|FILE|LINK|-")]
    subject: String,
    #[command(flatten)]
    set: Overrides,
    /// Explores this branch of the scenario instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// The largest number of steps from the start
    #[arg(long, value_name = "N", value_parser = flags::number)]
    depth: Option<u32>,
    /// Gives up after N distinct states; a million take about a gigabyte with Raft
    #[arg(long, value_name = "N", value_parser = flags::number, default_value = "1000000")]
    states: u32,
    /// Lets at most N timers expire on each path, so that the exploration can be complete
    #[arg(long, value_name = "N", value_parser = flags::number)]
    timers: Option<u32>,
    /// Lets nodes crash N times, and restart
    #[arg(long, value_name = "N", value_parser = flags::number, default_value = "0")]
    crashes: u32,
    /// Loses N messages; messages that never arrive are tried anyway
    #[arg(long, value_name = "N", value_parser = flags::number, default_value = "0")]
    drops: u32,
    /// Duplicates N messages
    #[arg(long, value_name = "N", value_parser = flags::number, default_value = "0")]
    duplicates: u32,
    /// Switches these safeguards off; separate them with commas
    #[arg(long, value_name = "SAFEGUARDS", value_delimiter = ',', action = clap::ArgAction::Set)]
    without: Vec<String>,
    /// Checks only this property, which may be a known limitation
    #[arg(long, value_name = "ID")]
    property: Option<String>,
    #[command(flatten)]
    threads: Threads,
    /// Prints one JSON object instead of text
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    page: PageUrl,
}

const DESCRIPTION: &str = "
Tries every order in which messages arrive, timers expire and inputs are processed, up to a
number of steps, with all faults that the options allow. A message may arrive at any moment or
never, and a timer may expire at any moment after it was set. If a safety property is violated,
this prints the shortest scenario with a violation and its link, as a file that can be run.

Otherwise it lists what was checked and what was left out. Clocks do not advance, so the result is
inconclusive for a pattern that reads them, such as one with leases. Liveness and client
histories are never checked; `faultline search` does both.

For a pattern's ID, this explores its smallest cluster. From a scenario, it uses the nodes,
safeguards and inputs, with each node's inputs in their order, but not the other actions and the
network.";

const NOTES: &str = r#"
States are counted as in TLC: distinct states, generated states, and levels from the start. The
exit status is 1 if a property is violated, or if the result is inconclusive: the pattern reads
clocks, nothing was checked, or the state limit was reached. These examples take seconds:

    faultline explore raft --depth 6 --crashes 1
    faultline explore raft --without up-to-date-check

JSON output:

    {"type":"explored","verdict","distinct","generated","depth","property","why","steps",
     "scenario":text or null,"confirmed":whether a run of it violates the property, or null,
     "inconclusive","depends_on_time","checked":[ids],"unchecked":[{"id","reason"}],
     "omitted":[{"id","text"}]}
    verdict: exhausted, depth, states, violated
    reason: liveness, history, known-limitation, not-selected, not-applicable
    omitted: time, steps, timers, faults, choices, scenario"#;

pub fn explore(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let page = flags::page(args.page.url.as_deref(), &args.subject)?;
    let scenario = scenario(args, cx)?;
    let Some(explore) = cx.catalogue.explorer(scenario.pattern.info.id) else {
        return Err(format!("{} cannot be explored", scenario.pattern.info.id).into());
    };
    let options = options(args, &scenario)?;
    let task = cx.progress.spinner("exploring");
    let (exploration, coverage) =
        explore(&scenario.setup, &options, &mut |progress| task.detail(|| level(progress)))?;
    let omitted = omissions::omissions(&scenario, options.budget, &exploration, &coverage);
    report(&Explored { exploration, coverage, omitted }, &scenario, args, page.as_deref(), cx)
}

/// The scenario to explore: a given one, or the smallest cluster of a pattern.
fn scenario(args: &Args, cx: &mut Context) -> Result<Scenario, Failure> {
    let given = &args.subject;
    let patterns = cx.catalogue.entries();
    let scenario = source::subject(given, args.branch.as_deref(), &args.without, cx, |entry| {
        let text = format!("faultline {}\n{}\n", scenario::VERSION, entry.info.miniature);
        Scenario::parse(&text, patterns)
    })?;
    args.set.warn_if_overridden(&scenario, cx);
    let scenario = args.set.apply(scenario)?;
    let others = omissions::ignored_actions(&scenario);
    if others > 0 {
        let ignored = match others {
            1 => "1 action is not an input and is ignored".into(),
            _ => format!("{others} actions are not inputs and are ignored"),
        };
        writeln!(cx.err, "{}: {ignored}", source::name(given))?;
    }
    Ok(scenario)
}

fn options(args: &Args, scenario: &Scenario) -> Result<ExplorationOptions, Failure> {
    let properties = (scenario.pattern.properties)(&scenario.setup);
    let only = match args.property.as_deref() {
        None => None,
        Some(id) => {
            let known = properties.iter().find(|(known, _)| *known == id);
            Some(known.ok_or_else(|| format!("There is no property “{id}”"))?.0)
        }
    };
    let Args { timers, crashes, drops, duplicates, .. } = *args;
    let budget = Budget { timers, crashes, drops, duplicates };
    let bounds = Bounds {
        steps: args.depth.unwrap_or(u32::MAX),
        states: args.states.into(),
        threads: args.threads.count(),
    };
    Ok(ExplorationOptions { budget, bounds, only })
}

/// The progress after a completed level.
fn level(Progress { distinct, depth, waiting, .. }: Progress) -> String {
    let (distinct, waiting) = (prose::number(distinct), prose::number(waiting));
    format!("depth {depth}: {distinct} distinct states, {waiting} in the queue")
}

fn report(
    explored: &Explored,
    scenario: &Scenario,
    args: &Args,
    page: Option<&str>,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    let exploration = &explored.exploration;
    let violation = match &exploration.verdict {
        ExplorationEnd::Violated(violation) => Some(violation),
        ExplorationEnd::Exhausted | ExplorationEnd::StepLimit | ExplorationEnd::StateLimit => None,
    };
    let counterexample = violation.map(|violation| scenario.counterexample(violation));
    if args.json {
        let text = counterexample.as_ref().map(Scenario::to_text);
        json_rows::explored(cx.out, explored, text)?;
    } else if let (Some(violation), Some(counterexample)) = (violation, &counterexample) {
        let ErrorTrace { property, why, confirmed, .. } = &**violation;
        let steps = counterexample.setup.actions.len();
        writeln!(cx.out, "# {property} is violated after {steps} steps: {why}.")?;
        writeln!(cx.out, "# {}.", counts(exploration))?;
        if !confirmed {
            writeln!(cx.out, "# With real times, the run below does not violate the property.")?;
        }
        shrink::print(counterexample, page, cx)?;
    } else {
        writeln!(cx.out, "{}", summary_without_violation(explored))?;
    }
    Ok(match explored.inconclusive() {
        Some(_) => Exit::Inconclusive,
        None => Exit::failed_if(violation.is_some()),
    })
}

fn counts(exploration: &Exploration) -> String {
    let Progress { distinct, generated, depth, .. } = exploration.progress;
    let (distinct, generated) = (prose::number(distinct), prose::number(generated));
    format!("{distinct} distinct states, {generated} generated, depth {depth}")
}

/// The result if no property is violated.
fn summary_without_violation(explored: &Explored) -> String {
    let Explored { exploration, coverage, omitted } = explored;
    let steps = exploration.progress.depth.saturating_sub(1);
    let within = match exploration.verdict {
        ExplorationEnd::StateLimit => {
            format!("within {steps} steps, where the state limit was reached")
        }
        ExplorationEnd::StepLimit => format!("within {steps} steps"),
        ExplorationEnd::Exhausted | ExplorationEnd::Violated(_) => {
            format!("on any path; the longest has {steps} steps")
        }
    };
    let odds = match exploration.odds {
        u64::MAX => "none".into(),
        odds => format!("1 in {}", prose::number(odds)),
    };
    let mut lines = vec![
        match explored.inconclusive() {
            None => format!("no violation {within}"),
            Some(reason) => format!("inconclusive: {reason}; nothing was found {within}"),
        },
        format!("{}; the chance that a state was missed is {odds}", counts(exploration)),
    ];
    if !coverage.checked.is_empty() {
        lines.push(format!("checked: {}", coverage.checked.join(", ")));
    }
    lines.extend(omissions::unchecked(coverage).iter().map(|it| format!("not checked: {it}")));
    lines.extend(omitted.iter().map(|it| format!("not explored: {}", it.text)));
    lines.join("\n")
}
