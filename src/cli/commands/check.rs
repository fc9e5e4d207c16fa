//! The command `check`: the results of runs, in a line or two for each.

use std::io::{self, Write};

use crate::context::{Context, Exit, Failure};
use crate::flags::RecordLimit;
use crate::layout::Layout;
use crate::overrides::Overrides;
use crate::runs::limit_error;
use crate::{json, source, verdict};
use kernel::time::Time;
use operations::check::{self, Error, Options, Report, Request, Sentences};
use operations::parallel;
use operations::problems::Problems;
use operations::source::Source;
use run::assessment::PropertyResult;

/// Runs scenarios and prints which properties are violated, and why
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// One or more scenarios to check
    #[arg(value_name = "FILE|LINK|-", required = true)]
    scenarios: Vec<String>,
    #[command(flatten)]
    set: Overrides,
    /// Also fails if any liveness property is stuck, even one that the scenario does not promise;
    /// or if the run does not end as the scenario expects
    #[arg(long)]
    live: bool,
    /// Also fails if a property is broken outside the fault model or by a weak configuration; if a
    /// setting or an action has no effect, such as an input that a busy client drops;
    /// or if any promise that the scenario itself declares is pending or not exercised
    #[arg(long)]
    strict: bool,
    /// Checks only this branch; the name of the scenario itself is trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Ends the runs there, as in `faultline run`
    #[arg(long, value_name = "END")]
    until: Option<String>,
    #[command(flatten)]
    limit: RecordLimit,
    /// Prints a JSON object per line for each run
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = "
Runs all scenarios with all their branches, on all cores, even if one of them fails. It prints
each property that applies and does not hold, and then how many there are of each result. A
property whose subject never occurred is not exercised, and does not count as holding. If a
promise's deadline is still open at the end, the run goes on without new requests to decide it.

The first line is the headline: what the users got, led by the worst harm. After faults, `story:`
says what the system did, and lists the faults, each marked as a cause or as having no effect if
a run without it shows that; it is left out beyond 200,000 records.
Lines that begin with `clients:` count the requests that failed or still wait, and the operations
that were lost, duplicated, reordered or stale, whether or not the pattern promises otherwise.

In a Markdown document, it checks every faultline fence, or the one that FILE#NAME selects. A fence
with the attribute expect=violation or expect=ID,ID passes only if that violation occurs.";

const NOTES: &str = r#"
The exit status is 1 if a run fails: a property is violated, a promise is stuck, a design stays
stuck after its faults have ended, no run of a scenario exercises any of its promises, or a design
passes only with the defaults of an old header. It is 2 if a scenario cannot be run, or not to its
end because of the record or memory limit. Such a run is checked up to that point.

JSON output:

    {"type":"check","file","branch":name or null,"passed","objections":[text],
     "at","records","engine","digest",
     "awaited":condition or null,"reached":id or null,"remarks":[text],
     "idle":[{"at","action","why"}],
     "headline":{"kind","tone","size","lead","detail"},"story":text or null,
     "clients":{"requests","succeeded","declined","degraded","rejected","failed","waiting",
                "overdue","longest_wait","longest_open_wait",
                "backlogs":[{"noun","size","growing","stalled_for"}],
                "counts":[{"harm","count","partial","noun","verb","allowed_by"}],
                "longest_gap":{"from","duration","of","outage","ongoing"},"stopped_at"} or null,
     "properties":[{"id","name","source","standing","why","at","record","blame","result",
                    "reason","nodes","weak_configuration","blocked_since"}]}

"objections" says why a run fails if no property does: nothing was exercised, or it needs an old
default. A fence of a document also has "block":name, "line", "expected":["violation" or id] and
"unmet":[text], with a sentence for each expected violation that did not occur.

The result is holds, not exercised, not applicable, pending, known limitation, outside the fault
model, stuck or violated."#;

pub fn check(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let options = Options {
        with_story: true,
        live: args.live,
        strict: args.strict,
        until: args.until.as_deref(),
        records: args.limit.records,
    };
    let sources = source::read_each(&args.scenarios, cx)?;
    sources.iter().flatten().for_each(|source| args.set.warn_if_overridden(&source.scenario, cx));
    let sources: Vec<_> = sources.into_iter().map(|source| args.set.on(source?)).collect();

    let layout = cx.layout;
    let passed =
        check_sources(&sources, args.branch.as_deref(), options, cx, &mut |name, report, out| {
            match layout {
                _ if args.json => json::line(out, &report),
                Layout::Plain => print(name, &report, out),
                Layout::Terminal { .. } => print_for_terminal(name, &report, layout, out),
            }
        })?;
    Ok(Exit::failed_if(!passed))
}

/// Takes the name of a run, its report, and the standard output.
type Presenter<'a> = &'a mut dyn FnMut(&str, Report, &mut dyn Write) -> io::Result<()>;

/// Checks scenarios, and returns whether all have passed. It prints each error and goes on, so that CI reports all of
/// them in one run.
pub fn check_sources(
    sources: &[Result<Source, Problems>],
    branch: Option<&str>,
    options: Options,
    cx: &mut Context,
    present: Presenter,
) -> Result<bool, Failure> {
    let environment = cx.environment(parallel::cores());
    let mut has_errors = false;
    let mut print_error = |problems: &Problems| {
        has_errors = true;
        writeln!(cx.err, "{problems}")
    };

    let mut requests = Vec::new();
    let requests_for =
        |source| Request::for_branches(source, sources.iter().flatten(), branch, options);
    for source in sources {
        match source.as_ref().map(requests_for) {
            Ok(Ok(more)) => requests.extend(more),
            Ok(Err(problems)) => print_error(&problems)?,
            Err(problems) => print_error(problems)?,
        }
    }

    let mut passed = true;
    check::run_all(&requests, &environment, |name, result| match result {
        Ok(report) => {
            passed &= report.passed;
            let stopped = report.stopped.as_ref().map(|reason| limit_error(name, reason));
            present(name, report, cx.out)?;
            stopped.map_or(Ok(()), |sentence| print_error(&sentence.into()))
        }
        Err(Error::InvalidEnd(reason)) => print_error(&format!("--until: {reason}").into()),
        Err(Error::TooLong(reason)) => print_error(&limit_error(name, &reason).into()),
        Err(Error::Failed(problems)) => print_error(&problems),
    })?;
    if has_errors { Err(Failure::Reported) } else { Ok(passed) }
}

/// Prints each of the [`lines`] after the name of the run.
pub fn print(name: &str, report: &Report, out: &mut dyn Write) -> io::Result<()> {
    lines(report).iter().try_for_each(|line| writeln!(out, "{name}: {line}"))
}

/// What is worth saying about a run. Properties that hold or do not apply are only counted.
pub fn lines(report: &Report) -> Vec<String> {
    let mut lines = vec![report.headline.to_string()];
    lines.extend(before_verdicts(report));
    for property in &report.properties {
        if !matches!(property.result, PropertyResult::Holds | PropertyResult::NotApplicable) {
            let mark = if property.is_expected { "as expected, " } else { "" };
            lines.push(format!("{mark}{}", property.sentence));
        }
    }
    lines.extend((!report.story.is_empty()).then(|| format!("story: {}", report.story.join(". "))));
    lines.extend(after_verdicts(report).cloned());
    lines
}

/// Prints the name of a run, and below it the verdict on each property that applies.
fn print_for_terminal(
    name: &str,
    report: &Report,
    layout: Layout,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out, "{}", layout.bold(name))?;
    verdict::print_headline(&report.headline, layout, out)?;
    report.story.iter().try_for_each(|story| layout.hanging("  ", story, out))?;
    before_verdicts(report).iter().try_for_each(|line| layout.hanging("  ", line, out))?;

    for property in &report.properties {
        if property.result != PropertyResult::NotApplicable {
            let remark = if property.is_expected { ", as expected" } else { "" };
            verdict::print(&property.wording, remark, layout, out)?;
        }
    }

    after_verdicts(report).try_for_each(|line| layout.hanging("  ", line, out))?;
    writeln!(out)
}

fn before_verdicts(report: &Report) -> Vec<String> {
    let Sentences { ending, remarks, .. } = &report.sentences;
    let now = Time(report.state.at);
    let mut lines = Vec::from_iter(ending.iter().map(|ending| format!("{ending} at {now}")));
    lines.extend_from_slice(remarks);
    lines.extend(report.clients.iter().flat_map(observer::Report::lines));
    lines
}

fn after_verdicts(report: &Report) -> impl Iterator<Item = &String> {
    let unmet = report.expectation.iter().flat_map(|expectation| &expectation.unmet);
    unmet.chain(&report.sentences.idle).chain(&report.objections).chain(&report.sentences.summary)
}
