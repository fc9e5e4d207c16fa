//! The command `export`: writes a run in the formats of other tools. [`::export`] describes the
//! formats.

use std::io::Write;
use std::path::Path;

use super::standalone;
use crate::context::{Context, Exit, Failure};
use crate::flags::{self, RecordLimit};
use crate::output::OutputFile;
use crate::overrides::Overrides;
use crate::{pipe, runs, source};
use clap::builder::PossibleValuesParser;
use export::{BYTES_MAX, Counted, Excerpt, FORMATS, Format, Subject, mermaid, svg};
use kernel::time::Time;
use operations::runs::reach;
use operations::source::Source;
use scenario::{End, Scenario, stories};

/// Converts a run for other tools: pictures, diagrams, traces, histories
#[derive(clap::Args)]
#[command(after_help = NOTES, long_about = description())]
pub struct Args {
    /// A scenario to export
    #[arg(value_name = "FILE|LINK|-")]
    scenario: String,
    #[command(flatten)]
    set: Overrides,
    /// One of the formats above; default: by the extension of --output, if that is .svg, .html, .mmd,
    /// .puml, .edn or .jsonl
    #[arg(long = "as", value_name = "FORMAT", hide_possible_values = true)]
    #[arg(value_parser = PossibleValuesParser::new(format_ids()))]
    format: Option<String>,
    /// Starts at this time instead of at the start; for example 1.2s
    #[arg(long, value_name = "TIME", value_parser = flags::time)]
    from: Option<Time>,
    /// Ends at this time or condition; see `faultline run
    /// --until`
    #[arg(long, visible_alias = "to", value_name = "END")]
    until: Option<String>,
    /// For svg, the time of the picture; default: the time in the link, or else the end of the run
    #[arg(long, value_name = "TIME", value_parser = flags::time)]
    at: Option<Time>,
    /// For svg, shows the telling moment, as `faultline render` does: the violation, or the worst of
    /// an outage
    #[arg(long, conflicts_with = "at")]
    telling: bool,
    /// For mermaid, shows one request of a design: the one that its headline is about, or else a healthy one
    #[arg(long, conflicts_with_all = ["from", "telling"])]
    request: bool,
    /// Exports this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    branch: Option<String>,
    #[command(flatten)]
    limit: RecordLimit,
    /// Writes to this file instead of the standard output. The file is replaced only once the
    /// export is complete, and may not be the scenario itself
    #[arg(short, long, value_name = "FILE")]
    output: Option<String>,
}

const NOTES: &str = "
An HTML file contains the page, which comes from where `faultline open` finds it.

Sequence diagrams are readable with up to a few dozen messages, so select a part of the run:

    faultline export split-brain.faultline --as mermaid --from 1.2s --until 1.6s

In a history, keys that were never written have the value :absent:

    faultline export split-brain.faultline --as jepsen |
        faultline linearizable - --model kv --format edn";

/// This format needs the built page as well as a run, so it is not among [`FORMATS`].
const HTML: &str = "html";
const HTML_SUMMARY: &str =
    "one file that plays the run in a browser, offline, from --at or from the start";

/// The extensions that stand for a format. Several formats end in `.json`.
const EXTENSIONS: [(&str, &str); 6] = [
    ("svg", "svg"),
    ("html", HTML),
    ("mmd", "mermaid"),
    ("puml", "plantuml"),
    ("edn", "jepsen"),
    ("jsonl", "jsonl"),
];

fn format_ids() -> Vec<&'static str> {
    FORMATS.iter().map(|format| format.id).chain([HTML]).collect()
}

impl Args {
    fn format_id(&self) -> Option<&str> {
        self.format.as_deref().or_else(|| {
            let extension = Path::new(self.output.as_ref()?).extension()?;
            let row = EXTENSIONS.iter().find(|(known, _)| extension.eq_ignore_ascii_case(known));
            row.map(|(_, id)| *id)
        })
    }
}

fn description() -> String {
    let rows =
        FORMATS.iter().map(|format| (format.id, format.summary)).chain([(HTML, HTML_SUMMARY)]);
    let rows: String = rows.map(|(id, summary)| format!("\n    {id:<13}  {summary}")).collect();
    format!(
        "The output depends only on the scenario: it always has the same bytes. Formats:\n{rows}"
    )
}

pub fn export(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let argument = &args.scenario;
    let missing = || format!("Expected --as and one of {}", format_ids().join(", "));
    let id = args.format_id().ok_or_else(missing)?;
    let path = args.output.as_deref().filter(|path| *path != "-");
    let file = path.map(|path| OutputFile::new(path, argument)).transpose()?;
    if args.telling && id != "svg" {
        return Err(format!("--telling chooses the time of svg, not of {id}").into());
    }
    if args.request && id != "mermaid" {
        return Err(format!("--request chooses the content of mermaid, not of {id}").into());
    }
    let Some(format) = FORMATS.iter().find(|format| format.id == id) else {
        return export_html(args, file, cx);
    };
    let source = args.set.read(argument, cx)?;
    let (name, scenario) = source.scenario(source::branch(&source, args.branch.as_deref(), cx)?);
    if args.request && scenario.architecture().is_none() {
        return Err(format!("{name}: --request needs a design, and this is a pattern").into());
    }
    let window = Window::of(args, format, &source, scenario)?;
    let mut sim = runs::start(args.limit, scenario, &name, false)?;
    let task = cx.progress.spinner("exporting");
    let ending = reach(&window.end, sim.as_mut(), &task);
    let ending = ending.map_err(|reason| runs::limit_error(&name, &reason))?;
    let edited = stories::is_edited(scenario, cx.catalogue.entries());
    let excerpt = Excerpt::new(sim.as_mut(), scenario, window.from).edited(edited);
    let mut excerpt = excerpt.ending(&window.end, Some(&ending));
    if let Some(sentence) = excerpt.refusal(format) {
        return Err(format!("{name}: {sentence}").into());
    }
    let Context { out, err, .. } = cx;
    let mut warn = || match format.id {
        "shiviz" => writeln!(
            err,
            "{name}: the log has more than {} MB, too much for ShiViz: select a part with --from \
             and --until",
            BYTES_MAX / 1_000_000
        ),
        _ => Ok(()),
    };
    let write_format = match (args.telling, args.request) {
        (true, _) => svg::write_summary,
        (_, true) => mermaid::write_request,
        _ => format.write,
    };
    let write = |out: &mut dyn Write| {
        write_format(&mut excerpt, &mut Counted { out, left: BYTES_MAX, full: &mut warn })
    };
    let notice = match file {
        None => pipe::until_closed(*out, write).map(|()| String::new())?,
        Some(file) => file.write(write)?,
    };
    write!(cx.err, "{notice}")?;
    if let Some(omitted) = excerpt.omitted() {
        writeln!(cx.err, "{name}: {omitted}")?;
    }
    Ok(Exit::Passed)
}

fn export_html(args: &Args, file: Option<OutputFile>, cx: &mut Context) -> Result<Exit, Failure> {
    if args.from.is_some() || args.until.is_some() {
        return Err(
            format!("{HTML} has the whole run: use --at for the time at which it opens").into()
        );
    }

    let html = standalone::html(&args.scenario, &args.set, args.branch.as_deref(), args.at, cx)?;
    let write = |out: &mut dyn Write| out.write_all(html.as_bytes());
    match file {
        None => pipe::until_closed(cx.out, write)?,
        Some(file) => file.write_text(&html, cx.err)?,
    }
    Ok(Exit::Passed)
}

/// The part of a run that is exported.
struct Window {
    from: Time,
    end: End,
}

impl Window {
    /// The part that the flags select. If the link has a time, the run ends there.
    fn of(
        args: &Args,
        format: &Format,
        source: &Source,
        scenario: &Scenario,
    ) -> Result<Window, Failure> {
        let Args { from, at, .. } = *args;
        if format.subject == Subject::Moment {
            if from.is_some() || args.until.is_some() {
                return Err(format!("{} shows a single time: use --at", format.id).into());
            }
            let at =
                at.or(source.moment.as_ref().map(|moment| moment.at)).filter(|_| !args.telling);
            let end = at.map_or(scenario.end(), |until| End { until, goal: None });
            return Ok(Window { from: Time::ZERO, end });
        }
        if at.is_some() {
            return Err(
                format!("{} shows a part of the run: use --from and --until", format.id).into()
            );
        }
        let from = from.unwrap_or(Time::ZERO);
        let end = runs::end(args.until.as_deref(), scenario)?;
        if from > end.until {
            return Err(format!("{from} is after the end of the run at {}", end.until).into());
        }
        Ok(Window { from, end })
    }
}
