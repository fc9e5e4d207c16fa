//! The command `capacity`: up to which load a design keeps its promises, and what limits it.

use std::io::{self, Write};

use crate::context::{Context, Exit, Failure};
use crate::flags::{self, Threads};
use crate::output::OutputFile;
use crate::overrides::Overrides;
use crate::{json, source};
use export::markdown::{escape, link};
use kernel::prose::duration;
use operations::capacity::{self, Options};
use operations::crash;
use review::capacity::{Report, measured_rate};
use run::syntax::shown;
use view::image::svg::{DARK, LIGHT};

/// Measures up to which load a design keeps its promises
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario with a design
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// Measures this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    /// Makes the runs N times as long, for more precise limits
    #[arg(long, value_name = "N", value_parser = flags::number_in(1..=100), default_value_t = 1)]
    longer: u32,
    /// The seed of the runs
    #[arg(long, value_name = "N", value_parser = flags::number, default_value_t = 0)]
    seed: u32,
    #[command(flatten)]
    threads: Threads,
    /// Prints Markdown
    #[arg(long, conflicts_with = "json")]
    markdown: bool,
    /// Prints a JSON object per line
    #[arg(long)]
    json: bool,
    /// Writes a plot of goodput and p99 against load to an SVG file
    #[arg(long, value_name = "FILE")]
    plot: Option<String>,
    /// Draws the plot in dark colours
    #[arg(long, requires = "plot")]
    dark: bool,
}

const DESCRIPTION: &str = "
Scales all loads together, and finds the highest steady load at which no promise breaks and no
backlog grows. It names the resource that sets this limit and the next one, measures again with one
replica and with one zone down, and finds the load below which the design recovers from a burst.
The scenario's own faults are left out.";

const NOTES: &str = r#"
The exit status is 1 if today's load does not hold, else 0. The result does not depend on the
number of threads. If service times or workers are placeholders, so is the limit, and the report
says so.

JSON output; rates are per second, and times in microseconds:

    {"type":"capacity","today":LOAD,"holds_today","limit":LIMIT,"text":[text],"remarks":[text],
     "assumed":[aspects that are guesses],"placeholders":[blocks with assumed times or workers],
     "broken_without_overload":[{"property","name","load":LOAD}],"runs","records"}
    {"type":"outage","of":"replica" or "zone","worst":name or null,"limit":LIMIT or null,
     "at_least":LOAD or null,"survived":[name],"fatal":[name],"untried":[name]}
    {"type":"burst","peak":LOAD,"length","allowance","recovers":LOAD or null,"stuck":LOAD or null}

    LOAD: {"rate":number or null,"users":number or null,"times_today"}
    LIMIT: {"holds":LOAD or null,"breaks":LOAD or null,"breach":{"kind","subject","text"} or null,
            "bottleneck":RESOURCE or null,"next":RESOURCE or null,"curve":[{"load","goodput","p99"}]}
    RESOURCE: {"kind","name","saturated_at"}"#;

pub fn capacity(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let output =
        args.plot.as_deref().map(|path| OutputFile::new(path, &args.scenario)).transpose()?;
    let source = args.set.read(&args.scenario, cx)?;
    let (name, scenario) = source::selected(&source, args.branch.as_deref(), cx)?;

    let usual = Options::default();
    let options =
        Options { seed: args.seed.into(), run_records: usual.run_records * args.longer, ..usual };
    let environment = cx.environment(args.threads.count());
    let report = crash::guard(|| name.clone(), || capacity::run(&scenario, options, &environment))
        .map_err(|problems| problems.about(&name))?;

    let palette = if args.dark { &DARK } else { &LIGHT };
    let svg = output.as_ref().and_then(|_| capacity::svg(&report, palette));
    match (output, &svg) {
        (Some(output), Some(svg)) => output.write_text(svg, cx.err)?,
        (Some(_), None) => _ = writeln!(cx.err, "No load holds, so no plot is written."),
        (None, _) => {}
    }

    if args.json {
        capacity::rows(&report).iter().try_for_each(|row| json::line(cx.out, row))?;
    } else if args.markdown {
        print_markdown(&report, svg.and(args.plot.as_deref()), cx.out)?;
    } else {
        write!(cx.out, "{}", plain(&report))?;
    }
    Ok(Exit::failed_if(report.holds_today() != Some(true)))
}

/// The report as plain text.
pub fn plain(report: &Report) -> String {
    let rows = table(report).into_iter().map(|[load, goodput, p99, note]| {
        format!("{load:>12} {goodput:>10} {p99:>9}  {note}").trim_end().to_string()
    });
    let paragraphs: [Vec<String>; 4] = [
        report.headline().into_iter().collect(),
        report.sentences().iter().map(|sentence| shown(sentence)).collect(),
        rows.collect(),
        report.remarks.iter().map(|remark| shown(&remark.to_string())).collect(),
    ];
    let paragraphs = paragraphs.iter().filter(|lines| !lines.is_empty());
    paragraphs.map(|lines| lines.join("\n") + "\n").collect::<Vec<_>>().join("\n")
}

fn print_markdown(report: &Report, plot: Option<&str>, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "## {}\n", escape(&report.headline().unwrap_or_default()))?;
    report.sentences().iter().try_for_each(|sentence| writeln!(out, "- {}", escape(sentence)))?;
    if let Some(path) = plot {
        writeln!(out, "\n!{}", link("Goodput and p99 against load", path))?;
    }

    for (index, cells) in table(report).iter().enumerate() {
        let row = format!("| {} |", cells.join(" | "));
        match index {
            0 => writeln!(out, "\n{row}\n|--:|--:|--:|---|")?,
            _ => writeln!(out, "{row}")?,
        }
    }
    report.remarks.iter().try_for_each(|remark| writeln!(out, "\n{}", escape(&remark.to_string())))
}

/// The curve with all nodes up, below its headings; nothing if there is none.
fn table(report: &Report) -> Vec<[String; 4]> {
    let Some(limit) = report.limit.as_ref().filter(|limit| !limit.curve.is_empty()) else {
        return Vec::new();
    };
    let rows = limit.curve.iter().map(|point| {
        let is_limit = limit.breaks.and(limit.holds) == Some(point.load);
        let notes = [(point.load == report.today, "today"), (is_limit, "limit")];
        let notes: Vec<&str> =
            notes.into_iter().filter_map(|(applies, note)| applies.then_some(note)).collect();
        let p99 = point.p99.map_or("none".into(), duration);
        [point.load.to_string(), measured_rate(point.goodput), p99, notes.join(", ")]
    });
    [["load", "goodput", "p99", ""].map(String::from)].into_iter().chain(rows).collect()
}
