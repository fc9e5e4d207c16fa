//! The command `import`: makes a design from the files of other tools, and compares its run with a trace.

mod disk;
mod files;
mod folder;
mod list;
mod render;
mod update;

use std::num::NonZeroUsize;

use crate::context::{Context, Exit, Failure};
use crate::redirect;
use ::compare::services::{Service, services};
use ::import::merge::with_base;
use ::import::{ArrowKind, Connection, Kind, Options, Report, import_files};
use ::run::syntax::shown;
use kernel::time::{Duration, Time};
pub use list::some;
use operations::document::is_scenario;
use operations::source;

/// Makes a design from diagrams, Compose or Kubernetes files, or traces
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION)]
pub struct Args {
    /// Files, folders, or -
    #[arg(value_name = "FILE|-", required = true)]
    files: Vec<String>,
    /// Writes the design to this file, or updates it. If it exists, merges in what the files
    /// changed, keeps your edits, and saves the old text as DESIGN.bak, DESIGN.2.bak and so on
    #[arg(long, value_name = "DESIGN", conflicts_with_all = ["compare", "parts", "arrows", redirect::ID])]
    update: Option<String>,
    /// Prints the name and the kind of each part, and the reason for that kind, instead of the design
    #[arg(long, conflicts_with = "compare")]
    parts: bool,
    /// Corrects the kind of a part: load, service, router, external, store, cache, broker or omitted.
    /// Can be repeated
    #[arg(long = "kind", value_name = "NAME=KIND", value_parser = kind)]
    kinds: Vec<(String, Kind)>,
    /// Prints what each arrow is taken for, and the reason, instead of the design
    #[arg(long, conflicts_with_all = ["compare", "parts"])]
    arrows: bool,
    /// Corrects or adds the arrow from a client to what it uses: required, optional, async, consumes or
    /// omitted. Can be repeated
    #[arg(long = "arrow", value_name = "FROM:TO=KIND", value_parser = arrow)]
    corrected_arrows: Vec<Connection>,
    /// Runs `helm template` for a chart, or `kubectl kustomize` for a kustomization, and imports the
    /// output. The program must be installed. Dependencies and remote bases are not fetched
    #[arg(long)]
    render: bool,
    /// A file with values for the chart. Can be repeated
    #[arg(long, value_name = "FILE", requires = "render")]
    values: Vec<String>,
    /// Which diagram of a document to read, from 1
    #[arg(long, value_name = "N")]
    diagram: Option<NonZeroUsize>,
    /// Activates a profile of Compose. Can be repeated
    #[arg(long = "profile", value_name = "NAME")]
    profiles: Vec<String>,
    /// Sets a variable of Compose, which takes precedence over the file .env. The environment is not
    /// read. Can be repeated
    #[arg(long = "env", value_name = "KEY=VALUE", value_parser = variable)]
    variables: Vec<(String, String)>,
    /// Runs the design of a trace for two minutes instead of printing it, and prints the median and
    /// p95 latency of each service, in the trace and in the run, and what the design lacks where
    /// they differ. FILE can also be such a design that you have changed
    #[arg(long)]
    compare: bool,
}

const DESCRIPTION: &str = "
Reads any of these, and prints one scenario with the pattern design, which is ready to run:

    Mermaid flowcharts, architecture, sequence and C4 diagrams
    Compose files
    Kubernetes manifests
    traces of OpenTelemetry, Jaeger or Zipkin in JSON, also with one object per line

They may be fences in a document such as a README. Parts with the same name are merged, so manifests
can give the structure, and a trace the order of calls, the rate of requests and the times.

A folder, such as a whole repository, stands for its own Compose file with the override, or else for
the deployment in it that is closest to production, or else for its traces, or else for a diagram.

The design lists its guesses under assumed=, and `faultline review` asks about those that matter.
The standard error says what was left out or changed. Compose files apply in the order given.
With --update, the exit status is 1 for as long as the design lists a conflict.

    faultline import k8s/ trace.json --parts
    faultline import README.md --diagram 2 --kind ledger=store
    faultline import charts/shop --render --arrow shop:banners=optional";

/// How long the design of a trace runs for a comparison.
const COMPARISON_LENGTH: Time = Time(120_000_000);

pub fn kind(text: &str) -> Result<(String, Kind), String> {
    let (name, word) = text.rsplit_once('=').ok_or("write NAME=KIND, such as ledger=store")?;
    let kind =
        Kind::ALL.iter().find(|it| it.word().eq_ignore_ascii_case(word)).ok_or_else(|| {
            let words: Vec<&str> = Kind::ALL.iter().map(|it| it.word()).collect();
            format!("the kinds are {}", words.join(", "))
        })?;
    Ok((name.into(), *kind))
}

pub fn arrow(text: &str) -> Result<Connection, String> {
    const FORM: &str = "write FROM:TO=KIND, such as shop:banners=optional";
    let (ends, word) = text.rsplit_once('=').ok_or(FORM)?;
    let ends = ["->", "→", ":"].iter().find_map(|mark| ends.split_once(mark));
    let (from, to) = ends.map(|(from, to)| (from.trim(), to.trim())).ok_or(FORM)?;
    if from.is_empty() || to.is_empty() {
        return Err(FORM.into());
    }

    let kind = ArrowKind::ALL.iter().find(|kind| kind.word().eq_ignore_ascii_case(word.trim()));
    let kind = kind.ok_or_else(|| {
        let words: Vec<&str> = ArrowKind::ALL.iter().map(|kind| kind.word()).collect();
        format!("the kinds of arrows are {}", words.join(", "))
    })?;
    Ok(Connection::new(from, to, *kind))
}

pub fn variable(text: &str) -> Result<(String, String), &'static str> {
    let pair = text.split_once('=').filter(|(key, _)| !key.is_empty());
    pair.map(|(key, value)| (key.into(), value.into())).ok_or("write KEY=VALUE, such as TAG=1.2")
}

pub fn import(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let design = args.update.as_deref().map(|name| update::Design::open(name, cx)).transpose()?;
    let files::Input { files, alternatives } =
        files::read(&args.files, args.render, &args.values, cx)?;
    let name = some(args.files.clone());
    let _task = cx.progress.spinner("importing");
    if let ([file], true) = (&files[..], args.compare)
        && is_scenario(&file.text)
    {
        return compare(&name, &file.text, cx);
    }
    let mut options = Options::default();
    options.kinds.clone_from(&args.kinds);
    options.arrows.clone_from(&args.corrected_arrows);
    options.diagram = args.diagram.map(|it| it.get() - 1);
    options.profiles.clone_from(&args.profiles);
    options.variables.clone_from(&args.variables);
    options.alternatives = alternatives;
    options.previous = design.as_ref().map(update::Design::corrections).unwrap_or_default();
    let import = |options: &Options| import_files(&files, options, &disk::referenced);
    let report = import(&options).map_err(|sentence| {
        let is_located = files.iter().any(|it| sentence.starts_with(&format!("{}: ", it.name)));
        if is_located { sentence } else { format!("{name}: {sentence}") }
    })?;
    if options.diagram > Some(0) && report.diagrams.is_empty() {
        return Err(format!("{name}: --diagram needs a document with several diagrams").into());
    }
    for sentence in report.remarks.iter().chain(&hints(&report, args)) {
        writeln!(cx.err, "{}", shown(sentence))?;
    }
    if args.compare {
        return compare(&name, &report.scenario, cx);
    } else if args.parts {
        let rows =
            report.parts.iter().map(|part| (part.name.clone(), part.kind.word(), &*part.why));
        print_kinds("name", rows, cx)?;
    } else if args.arrows {
        let name = |arrow: &Connection| format!("{}:{}", arrow.from, arrow.to);
        let rows = report.arrows.iter().map(|arrow| (name(arrow), arrow.kind.word(), &*arrow.why));
        print_kinds("arrow", rows, cx)?;
    } else if let Some(design) = design {
        return design.update(&report.scenario, &options, &import, cx);
    } else if cx.is_out_file {
        // Only a file can be updated later. In a pipe, the base would double the length of a link.
        write!(cx.out, "{}", with_base(&report.scenario))?;
    } else {
        write!(cx.out, "{}", report.scenario)?;
    }
    Ok(Exit::Passed)
}

/// How to make the choices that the user has not made.
fn hints(report: &Report, args: &Args) -> Vec<String> {
    let mut hints = Vec::new();
    if report.diagrams.len() > 1 && args.diagram.is_none() {
        hints.push(format!("--diagram N chooses one of the {} diagrams", report.diagrams.len()));
    }
    if !report.profiles.is_empty() && args.profiles.is_empty() {
        hints
            .push(format!("--profile NAME activates a profile: {}", some(report.profiles.clone())));
    }
    let knows_how =
        !args.kinds.is_empty() || !args.corrected_arrows.is_empty() || args.parts || args.arrows;
    if !knows_how && !args.compare {
        hints.push("Guesses are marked with assumed=, and `faultline review` asks about those that matter. --kind and --arrow correct what --parts and --arrows list".into());
    }
    hints
}

/// Prints what each part or arrow is taken for, and the reason.
fn print_kinds<'a>(
    heading: &str,
    rows: impl Iterator<Item = (String, &'a str, &'a str)> + Clone,
    cx: &mut Context,
) -> Result<(), Failure> {
    let width = rows.clone().map(|(name, ..)| name.len()).fold(heading.len(), usize::max);
    for (name, kind, why) in [(heading.into(), "kind", "why")].into_iter().chain(rows) {
        writeln!(cx.out, "{name:<width$}  {kind:<8}  {}", shown(why))?;
    }
    Ok(())
}

/// Prints how long the services take in the trace and in a run of the design.
fn compare(file: &str, text: &str, cx: &mut Context) -> Result<Exit, Failure> {
    let scenario = source::parse(text, file, 0, cx.catalogue.entries())?;
    let mut sim = scenario.start().map_err(|reason| format!("{file}: {reason}"))?;
    // A busy design reaches the maximum number of records earlier, which is long enough too.
    let _ = sim.seek(COMPARISON_LENGTH);
    let services = services(&scenario, &*sim);
    if services.is_empty() {
        return Err(
            format!("{file}: --compare needs a trace, because only traces have times").into()
        );
    }
    let width = services.iter().map(|it| it.name.len()).fold(16, usize::max);
    writeln!(
        cx.out,
        "{:<width$}  {:>11}  {:>11}  {:>11}  {:>11}",
        "service", "trace: 50 %", "run", "trace: 95 %", "run"
    )?;
    for service in &services {
        write!(cx.out, "{:<width$}", service.name)?;
        for time in service.times().into_iter().flatten() {
            // Tenths of milliseconds are enough.
            let time = time.map(|time| Duration((time.0 + 50) / 100 * 100).to_string());
            write!(cx.out, "  {:>11}", time.as_deref().unwrap_or("-"))?;
        }
        writeln!(cx.out)?;
    }
    for finding in services.iter().filter_map(Service::finding) {
        writeln!(cx.out, "{finding}.")?;
    }
    Ok(Exit::Passed)
}
