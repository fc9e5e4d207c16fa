//! The command `review`: which single faults and pairs break the promises of a design, or what a change does to it.

mod args;
mod capacity;
mod change;
mod document;
mod findings;
mod forecast;
mod live;
mod table;

use std::io::{self, Write};

use super::shrink;
use crate::context::{Context, Exit, Failure};
use crate::{pipe, source};
pub use args::Args;
use live::Live;
use operations::crash;
use operations::review::{self, Report, Request, Settings, Stage, answers};
use operations::source::Source;
use run::syntax::shown;
use scenario::Scenario;
use search::shard::Shard;

pub fn review(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    args.check()?;
    if let Some(revision) = args.revision() {
        return change::review(revision, args, cx);
    }
    let source = args.set.read(&args.paths[0], cx)?;
    let (name, scenario) = source::selected(&source, args.branch.as_deref(), cx)?;
    let scenario =
        answers::apply(&scenario, &args.answers).map_err(|reason| format!("--answer {reason}"))?;
    let args = &record_answers(&source, &scenario, args, cx);
    if let Some(words) = &args.show {
        return show(&name, &scenario, words, args, cx);
    }

    let page = args.address()?;
    let engine = document::engine(args, cx)?;
    let forecast = review::forecast(&scenario, &args.options());
    if let Some(work) = &forecast {
        writeln!(cx.err, "{}", forecast::notice(&name, work, args)).ok();
    }

    let shard = args.shard.unwrap_or(Shard::WHOLE);
    let last_stage = match args.has_findings() {
        true => Stage::Causes,
        false if args.json => Stage::Faults,
        false => Stage::Guesses,
    };
    let settings = Settings {
        options: args.options(),
        pairs: args.pairs,
        shard,
        last_stage,
        in_table_order: args.json,
        ..Settings::default()
    };
    let request = Request { scenario: &scenario, settings };
    let environment = cx.environment(args.threads.count());
    let mut live = Live::new(args.json, cx);
    // JSON rows keep the table's order, and a shard has only some of the faults.
    let wants_preview = !args.json && args.shard.is_none();
    let preview = wants_preview.then(|| review::preview(&request, &environment)).flatten();
    if let Some(preview) = preview.as_ref().filter(|_| forecast.is_some()) {
        live.announce_likely(&preview.findings);
    }
    let run = || {
        review::run_after(preview, &request, &environment, &mut |table, experiments| {
            live.report(table, experiments)
        })
        .map_err(|error| error.into_problems(&name))
    };
    let mut report = crash::guard(|| name.clone(), run)?;
    live.finish()?;

    if last_stage == Stage::Faults && report.findings.nothing_ran {
        writeln!(cx.err, "{}", report.findings.headline).ok();
    }

    let wants_capacity =
        (args.has_findings() || args.fail_on_open) && !args.no_capacity && shard.number == 1;
    // The capacity takes about as long again, so findings do not wait for it. Without any, the headline has to.
    let is_text = args.has_findings() && !args.json && !args.html && !args.markdown;
    let printed = if is_text { report.findings.entries().len() } else { 0 };
    if printed > 0 {
        findings::print_list(&report, 0, args, cx.out)?;
        cx.out.flush()?;
    }
    let measured = (wants_capacity && !report.findings.nothing_ran && !pipe::is_closed(cx.out)?)
        .then(|| report.measure_capacity(&scenario, &environment));
    if args.html || args.markdown && args.has_findings() {
        document::print(&scenario, &report, measured.as_ref(), engine.as_ref(), args, cx)?;
    } else {
        print(&report, printed, page.as_deref(), args, cx.out)?;
        measured
            .iter()
            .filter(|_| args.has_findings())
            .try_for_each(|measured| capacity::print(measured, args, cx))?;
    }
    let fails =
        if args.fail_on_open { report.findings.open() > 0 } else { report.breaks_a_promise() };
    Ok(Exit::failed_if(report.findings.nothing_ran || fails))
}

/// Records the answers in the design's file. Returns the arguments that a later command needs for the same design.
fn record_answers(source: &Source, answered: &Scenario, args: &Args, cx: &mut Context) -> Args {
    let mut later = args.clone();
    if args.answers.is_empty() {
        return later;
    }

    let notice = match answers::record(source, answered, cx.catalogue.entries()) {
        Ok(backup) => {
            later.answers.clear();
            let kept = backup.map(|backup| format!(" Its old text is in {}.", shown(&backup)));
            format!("Recorded in {}.{}", shown(&source.file), kept.unwrap_or_default())
        }
        Err(reason) => format!("The answers apply to this review only, because {reason}."),
    };
    writeln!(cx.err, "{notice}").ok();
    later
}

/// Prints what has not been printed as it came.
fn print(
    report: &Report,
    printed: usize,
    page: Option<&str>,
    args: &Args,
    out: &mut dyn Write,
) -> io::Result<()> {
    match args.has_findings() {
        true if args.json => findings::print_json(report, out),
        true => findings::print(report, printed, args, out),
        false if args.json => Ok(()),
        false if args.markdown => table::print_markdown(report, page, out),
        false => table::print(report, out),
    }
}

/// Prints the scenario of the faults with these words.
fn show(
    name: &str,
    scenario: &Scenario,
    words: &str,
    args: &Args,
    cx: &mut Context,
) -> Result<Exit, Failure> {
    let environment = cx.environment(args.threads.count());
    let plan =
        crash::guard(|| name.into(), || review::plan(scenario, &args.options(), &environment))?;
    let faults = review::find_faults(&plan, words)
        .map_err(|unknown| format!("--show: {}", unknown.message()))?;
    let property = args.property.as_deref().map(|id| review::find_property(&plan, id)).transpose();
    let property = property.map_err(|unknown| format!("--property: {}", unknown.message()))?;
    let reproduction =
        crash::guard(|| words.into(), || review::reproduce(&plan, &faults, property))?;

    shrink::print(&reproduction.scenario, args.address()?.as_deref(), cx)?;
    Ok(Exit::failed_if(reproduction.breaks_a_promise))
}
