//! The command `fix`: the standard cure for the cause of a broken promise or a finding, and its edit if that is safe.

pub mod text;

use std::io::Write;
use std::ops::Range;

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, Threads};
use crate::output::OutputFile;
use crate::overrides::Overrides;
use crate::{json, source};
use kernel::time::{Duration, Time};
use operations::environment::Environment;
use operations::fix::{self, Finding, Options, Outcome, Request};
use operations::problems::Problems;
use operations::save::Unsaved;
use operations::source::Source;
use operations::{crash, save, why};
use review::fix::Search;
use run::syntax::shown;
use scenario::Scenario;
use search::shard::Shard;

/// Names the cure for a finding, and makes the edit if that is safe
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario with a design
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// Repairs this finding of `faultline review`, and changes the file unless --print or --output is
    /// given
    #[arg(long, value_name = "ID")]
    finding: Option<String>,
    /// With --finding, the --seeds of the review that found it
    #[arg(long, value_name = "N|A..B", value_parser = flags::nonempty_seeds, requires = "finding")]
    review_seeds: Option<Range<u64>>,
    /// With --finding, the --for of that review
    #[arg(long = "for", value_name = "TIME", value_parser = flags::time, requires = "finding")]
    outage: Option<Time>,
    /// Repairs this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Repairs this property: recovers, or promise-1 for the first promise
    #[arg(long, value_name = "ID")]
    property: Option<String>,
    /// Confirms each repair with N fresh seeds, or five times as many under random faults
    #[arg(long, value_name = "N", value_parser = flags::number_in(1..=100_000))]
    #[arg(default_value_t = Options::default().runs as u32)]
    seeds: u32,
    /// Starts no more runs after N million simulated records
    #[arg(long, value_name = "N", value_parser = flags::number_in(1..=1_000_000))]
    #[arg(default_value_t = (Options::default().budget / MILLION) as u32)]
    budget: u32,
    /// Divides the cures into N parts and begins only with those of the I-th
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    #[command(flatten)]
    threads: Threads,
    /// Prints all repairs, with their metrics and the faults and loads up to which they hold
    #[arg(long)]
    all: bool,
    /// Prints a JSON object per line, with times in microseconds
    #[arg(long, conflicts_with_all = ["markdown", "print"])]
    json: bool,
    /// Prints the report as Markdown
    #[arg(long, conflicts_with = "print")]
    markdown: bool,
    /// Prints the repaired scenario, and the report on the standard error
    #[arg(long)]
    print: bool,
    /// Writes the repaired scenario to a file
    #[arg(short, long, value_name = "FILE")]
    output: Option<String>,
    /// The repair to print or write, by its number under --all; default: the first
    #[arg(long, value_name = "N", value_parser = flags::number_in(1..=5))]
    repair: Option<u32>,
    /// The address of the page, for the links of --markdown; default: the one in faultline.toml
    #[arg(long, value_name = "URL")]
    page: Option<String>,
}

const DESCRIPTION: &str = "
Finds the cause of one broken promise as `faultline why` does, and names the standard cure for it,
with a story that teaches it. Without --finding or --property, promises about data come first. If
the scenario breaks nothing as it is written, random faults are added as by `faultline search`.

The cure comes with an edit only if that has at most three settings or one step, moves no effect
across a step that can fail, keeps pools within their server and timeouts nested, and is possible
in the product. The edit is a repair if the promise then holds with fresh seeds and the fault at
other times, its cause is gone from a new review, and no worse one is added. That is evidence,
not a proof.

With --finding, the file changes by the repair alone, and its old text is kept as a backup.";

const NOTES: &str = r#"
The exit status is 1 if a promise breaks and no repair is found, else 0. The result does not depend
on the number of threads.

JSON output:

    {"type":"violation","name","at","why","as_written","scenario","not_checked":[text],
     "cause":text or null,"cure":{"title","trade_off","story","obstacle":text or null} or null,
     "also_broken":[id],"with_faults":FIGURES or null,"without_faults":FIGURES}
    {"type":"repair","rank","tactics":[text],"edits":[{"subject","key","value","text"}],"runs",
     "undecided","warning":text or null,"price":[text],"range":text or null,"limits":[text],
     "other_faults","assumptions":[text],"real_settings":[text],"scenario","with_faults",
     "without_faults","title","cost":text or null,"trade_offs":[text],"still_broken":[text],
     "stories":[text]}
    {"type":"attempt","changes":[text],"why"}
    {"type":"advice","text"}
    {"type":"question","text"}
    {"type":"summary","repairs","changes","runs","records"}

    FIGURES: {"loads":[{"name","requests","ended","succeeded","overdue","p99"}],
              "replicas","dead_letters"}"#;

/// The unit of the budget, in records.
pub const MILLION: u64 = 1_000_000;

pub fn fix(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let is_redirected = args.print || args.output.is_some();
    if args.repair.is_some() && !is_redirected && args.finding.is_none() {
        return Err("--repair has no effect without --print or --output".into());
    }
    let is_text = !args.json && !args.markdown;
    let is_dash = args.output.as_deref() == Some("-") && is_text;
    let prints = args.print || is_dash;
    let path = args.output.as_deref().filter(|_| !is_dash);
    let output = path.map(|path| OutputFile::new(path, &args.scenario)).transpose()?;
    let source = args.set.read(&args.scenario, cx)?;
    let (name, scenario) = source::selected(&source, args.branch.as_deref(), cx)?;
    let page =
        if args.markdown { flags::page(args.page.as_deref(), &args.scenario)? } else { None };

    let environment = cx.environment(args.threads.count());
    let (mut search, fault) = begin(args, &name, &scenario, &environment)?;
    let rank = args.repair.unwrap_or(1) as usize;
    let is_whole = args.all || !is_text || rank > 1;
    search.pauses_at_first = !is_whole;

    let text_out: &mut dyn Write = if prints { cx.err } else { cx.out };
    if let Some((id, fault)) = args.finding.as_ref().zip(fault).filter(|_| is_text) {
        writeln!(text_out, "Finding {}, with {}:", shown(id), shown(&fault))?;
    }
    let (mut printer, mut printed) = (text::Printer::new(is_whole), Ok(()));
    let mut show = |search: &Search| {
        if printed.is_ok() && is_text {
            printed = printer.progress(&scenario, &search.report, text_out);
        }
    };
    let report = crash::guard(|| name.clone(), || fix::watch(search, &environment, &mut show))
        .map_err(|problems| problems.about(&name))?;
    printed?;

    if args.json {
        report.rows().iter().try_for_each(|row| json::line(cx.out, row))?;
    } else if args.markdown {
        text::print_markdown(&report, page.as_deref(), cx.out)?;
    } else {
        printer.finish(&report, if prints { cx.err } else { cx.out })?;
    }
    if report.outcome() == Outcome::NoRepair {
        return Ok(Exit::Failed);
    }

    let repaired =
        report.repaired(rank).ok_or_else(|| format!("--repair: there is no repair {rank}"))?;
    if prints {
        write!(cx.out, "{}", save::text_of(&source, repaired, cx.catalogue.entries()))?;
    }
    if let Some(output) = output {
        output.write_text(&save::text_of(&source, repaired, cx.catalogue.entries()), cx.err)?;
    }
    if args.finding.is_some() && !is_redirected {
        change_file(&source, repaired, cx)?;
    }
    Ok(Exit::Passed)
}

/// The search that the arguments ask for. For a finding, it comes with the name of the fault that shows it.
fn begin(
    args: &Args,
    name: &str,
    scenario: &Scenario,
    environment: &Environment,
) -> Result<(Search, Option<String>), Failure> {
    let property = why::find_property(scenario, args.property.as_deref())
        .map_err(|unknown| format!("--property: {}", unknown.message()))?;
    let options = Options {
        property,
        runs: args.seeds.into(),
        budget: u64::from(args.budget) * MILLION,
        shard: args.shard.unwrap_or(Shard::WHOLE),
    };
    let begin = || {
        let Some(id) = &args.finding else {
            return Ok((Search::new(scenario, options)?, None));
        };
        let outage = args.outage.map(|outage| Duration(outage.0));
        let review = review::faults::Options { seeds: args.review_seeds.clone(), outage };
        let request = Request { scenario, options };
        let (search, fault) =
            fix::search_for_finding(&request, &Finding { id, review }, environment)
                .map_err(|error| error.into_problems(name))?;
        Ok::<_, Problems>((search, Some(fault)))
    };
    Ok(crash::guard(|| name.into(), begin).map_err(|problems| problems.about(name))?)
}

/// Saves a repair in the design's own file, and says what became of that.
fn change_file(source: &Source, repaired: &Scenario, cx: &mut Context) -> Result<(), Failure> {
    let file = shown(&source.file);
    let notice = match save::edit(source, repaired, cx.catalogue.entries()) {
        Ok(Some(backup)) => format!("Changed {file}. Its old text is in {}.", shown(&backup)),
        Ok(None) => format!("{file} is unchanged."),
        Err(Unsaved::Failed(error)) => {
            return Err(format!("{file} cannot be written: {error}").into());
        }
        Err(Unsaved::Unfit(reason)) => {
            format!("The repair is not saved, because {reason}. Add --print or --output to get it.")
        }
    };
    writeln!(cx.err, "\n{notice}").ok();
    Ok(())
}
