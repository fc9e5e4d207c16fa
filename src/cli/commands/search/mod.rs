//! The command `search`: tries to violate the properties of a pattern or a scenario, on all cores.
#![allow(clippy::disallowed_types, reason = "the output says how long it took")]

mod json_rows;
pub mod text;

use std::ops::{ControlFlow, Range};
use std::time::Instant;

use super::shrink;
use crate::context::{Context, Exit, Failure};
use crate::flags::{self, PageUrl, ShrinkDesign, Threads};
use crate::overrides::Overrides;
use crate::{pipe, source};
use operations::{crash, parallel};

use ::run::entry::Entry;
use ::run::syntax::shown;
use kernel::lists::PushNew;
use kernel::prose;
use kernel::time::Time;
use pattern::fault::Fault;
use scenario::Scenario;
use search::Counterexample;
use search::campaign::Campaign;
use search::coverage::Coverage;
use search::random::{Options, Trial};
use search::shard::Shard;

/// Searches for violated properties with random faults
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// The id of a pattern, or a scenario, to try to break
    #[arg(value_name = "ID|FILE|LINK|-")]
    subject: String,
    #[command(flatten)]
    set: Overrides,
    /// Searches this branch of the scenario instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// The seeds from 0 to N-1, or from A to B-1
    #[arg(long, value_name = "N|A..B", value_parser = flags::seeds, default_value = "1000")]
    seeds: Range<u64>,
    /// Divides the seeds into N parts and tries only the I-th
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    /// Switches these safeguards off; separate them with commas
    #[arg(long, value_name = "SAFEGUARDS", value_delimiter = ',', action = clap::ArgAction::Set)]
    without: Vec<String>,
    /// Checks only this property, which may be a known limitation
    #[arg(long, value_name = "ID")]
    property: Option<String>,
    /// Uses these kinds of faults instead of those that the pattern tolerates; separate them with
    /// commas; with + in front, in addition to those. What breaks outside the fault model is a
    /// finding only if --property names it
    #[arg(long, value_name = "KINDS", value_parser = fault_kinds)]
    faults: Option<FaultKinds>,
    /// Ends each run at this time; default: the scenario's own, or 10s for an ID, and more for long timeouts
    #[arg(long = "until", visible_alias = "for", value_name = "TIME", value_parser = flags::time)]
    length: Option<Time>,
    /// Continues after a finding, and prints a line for each
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    threads: Threads,
    /// Prints a JSON object per line for each finding, in the order of the seeds
    #[arg(long)]
    json: bool,
    /// Ends the JSON with a line that says what the search has covered
    #[arg(long, requires = "json")]
    coverage: bool,
    /// Prints the scenario of the finding without shrinking it
    #[arg(long)]
    no_shrink: bool,
    #[command(flatten)]
    design: ShrinkDesign,
    #[command(flatten)]
    page: PageUrl,
}

const DESCRIPTION: &str = "
Each seed makes a schedule of faults in the first half of the run, in addition to the scenario's
actions. Then all those faults end. If the pattern promises progress with a majority, every
third schedule then has permanent faults. The search finds violations of safety and of liveness;
a run continues after its end until liveness is decided. It stops at the first finding, which is
the one with the lowest seed, and says what is violated. Then it shrinks the scenario as
`faultline shrink` does, and prints it with its link, as a file that can be run.

If the scenario has long timeouts, every second schedule is stretched to outlast them. Without a
finding, or with --all, the search says what clients saw, and how often each property was exercised,
broken and excused. Nothing excuses a property that the scenario names in a `require` line.";

const NOTES: &str = r#"
The exit status is 1 if there is a finding, or if no schedule exercises any of the scenario's
promises, or any property if it has none. The findings do not depend on the number of threads,
and those of all shards together are those of the whole search. --all does not shrink
scenarios; to shrink the one of seed 7, run `faultline search ID --seeds 7..8`.

If a run stops on a bug in Faultline, the search ends with status 2 and prints that run's
scenario.

JSON output:

    {"type":"finding","seed","property","name","at","why","scenario","smallest":text or null,
     "removed":[text], only if --shrink-design has removed parts}
    {"type":"crash","seed","why","scenario"}
    {"type":"coverage","schedules","stopped","clients","stretch":text or null,
     "properties":[{"id","limited","exercised","broken","excused","weak","pending"}]}, with --coverage"#;

/// The value of `--faults`.
#[derive(Clone)]
struct FaultKinds {
    /// Whether they are added to those that the pattern tolerates.
    is_addition: bool,
    kinds: Vec<Fault>,
}

fn fault_kinds(text: &str) -> Result<FaultKinds, String> {
    let names = text.strip_prefix('+').unwrap_or(text).split(',');
    let kinds = names.map(str::parse).collect::<Result<Vec<Fault>, String>>()?;
    Ok(FaultKinds { is_addition: text.starts_with('+'), kinds })
}

pub fn search(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    if args.design.shrink_design && (args.all || args.no_shrink) {
        let flag = if args.all { "--all" } else { "--no-shrink" };
        return Err(
            format!("--shrink-design has no effect with {flag}, which shrinks nothing").into()
        );
    }
    let given = &args.subject;
    let page = flags::page(args.page.url.as_deref(), given)?;
    let without = args.without.iter().map(String::as_str);
    let patterns = cx.catalogue.entries();
    let of_pattern = |it: &Entry| search::trial(it, without, patterns);
    let scenario = source::subject(given, args.branch.as_deref(), &args.without, cx, of_pattern)?;
    args.set.warn_if_overridden(&scenario, cx);
    let scenario = args.set.apply(scenario)?;
    let options = Options {
        faults: faults(args, &scenario),
        property: args.property.clone(),
        length: args.length,
    };
    let seeds = args.shard.unwrap_or(Shard::WHOLE).of(args.seeds.clone());
    let search = Campaign::new(scenario.clone(), options)?;
    let mut totals = SearchTotals { planned: seeds.end - seeds.start, ..SearchTotals::default() };
    let began = Instant::now();
    let task = cx.progress.bar("searching", totals.planned, "schedules");
    let mut first = None;
    parallel::for_each::<_, Failure>(
        seeds,
        args.threads.count(),
        |seed| (seed, crash::catch(|| search.trial(seed))),
        |(seed, trial)| {
            let (trial, coverage) = trial.or_else(|reason| {
                print_crash(&search.scenario(seed), &reason, args, page.as_deref(), cx)?;
                let name = format!("{}, seed {seed}", source::name(given));
                Err(Failure::from(crash::problem(&name, &reason)))
            })?;
            totals.count(&trial, coverage);
            task.advance();
            if !args.all {
                first = trial.found.into_iter().next();
                return Ok(stop_if(first.is_some()));
            }
            task.detail(|| format!("{} found", totals.findings));
            for finding in trial.found {
                if args.json {
                    json_rows::finding(cx.out, &finding, None)?;
                } else {
                    let Counterexample { seed, property, at, why, .. } = finding;
                    writeln!(cx.out, "seed {seed}: {property} at {at}: {why}")?;
                }
            }
            let is_decided = totals.findings > 0;
            Ok(stop_if(is_decided && pipe::is_closed(cx.out)?))
        },
    )?;
    drop(task);
    if let Some(finding) = first {
        report(&finding, &totals, args, page.as_deref(), cx)?;
    } else if !args.json {
        writeln!(cx.out, "{}", totals.summary(began))?;
        write!(cx.out, "{}", text::coverage(&totals.coverage, search.stretch()))?;
        if totals.coverage.has_excused() {
            writeln!(
                cx.out,
                "For a counter-example, pass --property ID, or add `require ID` to the scenario."
            )?;
        }
    } else if totals.findings == 0 && !args.coverage {
        // Programs take each line of the output for a finding, and silence would look like a pass.
        write!(cx.err, "{}", text::warnings(&totals.coverage))?;
    }
    if args.coverage {
        json_rows::coverage(cx.out, &totals.coverage, search.stretch())?;
    }
    Ok(match totals.findings {
        0 if totals.coverage.is_inconclusive(&scenario) => Exit::Inconclusive,
        findings => Exit::failed_if(findings > 0),
    })
}

fn stop_if(is_done: bool) -> ControlFlow<()> {
    if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
}

/// Prints the one finding of a search: what is violated at once, and its scenario when it is shrunk.
fn report(
    finding: &Counterexample,
    totals: &SearchTotals,
    args: &Args,
    page: Option<&str>,
    cx: &mut Context,
) -> Result<(), Failure> {
    let Counterexample { seed, property, at, scenario, .. } = finding;
    let why = shown(&finding.why);
    if !args.json {
        let written = scenario.setup.seed;
        let (trials, planned) =
            (prose::number(totals.coverage.schedules), prose::number(totals.planned));
        writeln!(
            cx.out,
            "# {property} is violated under seed {seed}, which a scenario writes as `seed {written}`."
        )?;
        writeln!(cx.out, "# It is schedule {trials} of {planned}.")?;
        writeln!(cx.out, "# At {at}: {why}")?;
    } else if !args.no_shrink {
        writeln!(cx.err, "seed {seed}: {property} at {at}: {why}; shrinking")?;
    }
    if pipe::is_closed(cx.out)? {
        return Ok(());
    }
    let shrunk = match args.no_shrink {
        true => None,
        false => Some(shrink::minimize(scenario, property, None, args.design, cx)?),
    };
    match shrunk {
        _ if args.json => json_rows::finding(cx.out, finding, shrunk.as_ref()),
        None => shrink::print(scenario, page, cx),
        Some(shrunk) => shrunk.print(scenario, page, cx),
    }
}

/// Prints the scenario of a trial that has panicked.
fn print_crash(
    scenario: &Scenario,
    reason: &str,
    args: &Args,
    page: Option<&str>,
    cx: &mut Context,
) -> Result<(), Failure> {
    if args.json {
        return json_rows::crash(cx.out, scenario, reason);
    }
    writeln!(cx.out, "# Faultline stops on this scenario: {reason}.")?;
    shrink::print(scenario, page, cx)
}

/// The kinds of faults to use; empty for the pattern's own.
fn faults(args: &Args, scenario: &Scenario) -> Vec<Fault> {
    let Some(FaultKinds { is_addition, kinds }) = &args.faults else { return Vec::new() };
    let tolerated = scenario.info().tolerates;
    let mut faults = if *is_addition { tolerated.to_vec() } else { Vec::new() };
    faults.extend_new(kinds.iter().copied());
    faults
}

/// The counts of a search so far.
#[derive(Default)]
struct SearchTotals {
    planned: u64,
    findings: u64,
    simulated: Time,
    coverage: Coverage,
}

impl SearchTotals {
    fn count(&mut self, trial: &Trial, coverage: Coverage) {
        self.findings += trial.found.len() as u64;
        self.simulated.0 += trial.simulated.0;
        self.coverage.merge(coverage);
    }

    fn summary(&self, began: Instant) -> String {
        let found = match self.findings {
            0 => self.coverage.verdict().into(),
            found => prose::count(found, "violation"),
        };
        let schedules = prose::count(self.coverage.schedules, "schedule");
        let simulated = prose::number(self.simulated.0 / 1_000_000);
        let seconds = began.elapsed().as_secs_f64();
        format!("{found} in {schedules}, {simulated} s simulated in {seconds:.1} s")
    }
}
