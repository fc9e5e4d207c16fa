//! The command `export`: writes a run in the formats of other tools. [`export`] describes the
//! formats.

use std::io::Write;

use super::run::{self, RECORDS, time};
use crate::args::Args;
use crate::output::{OUTPUT, OutputFile};
use crate::source::{self, Source};
use crate::{Command, Context, Failure, Outcome, pipe};
use ::run::syntax::there_is_no;
use export::{BYTES_MAX, Counted, Excerpt, FORMATS, Format, Subject};
use kernel::time::Time;
use scenario::{End, Scenario, stories};

pub const EXPORT: Command = Command {
    name: "export",
    usage: "export FILE|LINK|- --as FORMAT [--from TIME] [--to END] [--records N]\n       \
            [--output FILE]\n       \
            faultline export FILE|LINK|- --as svg [--at TIME] [--output FILE]",
    summary: "Converts a run for other tools: pictures, diagrams, traces, histories.",
    help: "\
The output only depends on the scenario: it always has the same bytes.

  --as FORMAT    svg       a picture of the cluster at one time
                 animated-svg an animated picture of a part of the run, for any browser
                 spacetime-svg a space-time diagram: a line for each node, an arrow for each message
                 mermaid   a sequence diagram for Markdown on GitHub, GitLab and in many wikis
                 plantuml  the same sequence diagram for PlantUML
                 perfetto  a timeline for https://ui.perfetto.dev, in the format of Chrome traces
                 shiviz    a log with vector clocks for https://bestchai.bitbucket.cx/shiviz
                 otlp      clients' operations, or the nodes' own spans, as OpenTelemetry traces
                 jepsen    clients' operations as a history for Knossos and other checkers
                 jsonl     all records, one JSON object per line, like `run --json`
  --from TIME    begins there instead of at the start of the run, for example 1.2s
  --to END       ends there instead of at the scenario's end: a time or a condition, as in
                 `faultline run --until`
  --at TIME      the time of the picture; default: the time in the link, or else the end of the run
  --branch NAME  exports this branch instead of the trunk
  --records N    stops the run after so many records instead of at the usual limit
  --output FILE  writes to this file instead of the standard output. The file is replaced only once
                 the export is complete, and may not be the scenario itself

Sequence diagrams are readable with up to a few dozen messages, so select a part of the run:

    faultline export split-brain.faultline --as mermaid --from 1.2s --to 1.6s

In a history, keys that were never written have the value :absent:

    faultline export split-brain.faultline --as jepsen |
        faultline linearizable - --model kv --format edn --initial absent
",
    flags: &[
        ("--as", true),
        ("--at", true),
        ("--from", true),
        ("--to", true),
        OUTPUT,
        source::BRANCH,
        RECORDS,
    ],
    run: export,
};

fn export(args: &Args, cx: &mut Context) -> Result<Outcome, Failure> {
    let argument = args.one("a scenario to export")?;
    let format = format(args)?;
    let file = args.value(OUTPUT.0).map(|path| OutputFile::new(path, argument)).transpose()?;
    let source = source::read(argument, cx)?;
    let (name, scenario) = source.scenario(source.branch(args, cx)?);
    let window = Window::of(args, format, &source, scenario)?;
    let mut sim = run::start(args, scenario, &name, false)?;
    let ending = window.end.reach(sim.as_mut()).map_err(|reason| run::stopped(&name, &reason))?;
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
             and --to",
            BYTES_MAX / 1_000_000
        ),
        _ => Ok(()),
    };
    let write = |out: &mut dyn Write| {
        (format.write)(&mut excerpt, &mut Counted { out, left: BYTES_MAX, full: &mut warn })
    };
    match file {
        None => pipe::until_closed(*out, write)?,
        Some(file) => file.write(write)?,
    }
    Ok(Outcome::Passed)
}

fn format(args: &Args) -> Result<&'static Format, Failure> {
    let ids = FORMATS.iter().map(|format| format.id);
    let Some(id) = args.value("--as") else {
        let ids: Vec<_> = ids.collect();
        return Err(format!("Expected --as and one of {}", ids.join(", ")).into());
    };
    let format = FORMATS.iter().find(|format| format.id == id);
    format.ok_or_else(|| there_is_no("format", id, ids).into())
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
        let (from, at) = (time(args, "--from")?, time(args, "--at")?);
        if format.subject == Subject::Moment {
            if args.has("--from") || args.has("--to") {
                return Err(format!("{} shows a single time: use --at", format.id).into());
            }
            let at = at.or(source.moment.as_ref().map(|moment| moment.at));
            let end = at.map_or(scenario.end(), |until| End { until, goal: None });
            return Ok(Window { from: Time::ZERO, end });
        }
        if at.is_some() {
            return Err(
                format!("{} shows a part of the run: use --from and --to", format.id).into()
            );
        }
        let from = from.unwrap_or(Time::ZERO);
        let end = run::end(args, "--to", scenario)?;
        if from > end.until {
            return Err(format!("{from} is after the end of the run at {}", end.until).into());
        }
        Ok(Window { from, end })
    }
}
