//! The tools `check`, `why` and `fix`: the reports of their operations, between a verdict and the next step.

use super::answer::{Answer, Attachment};
use super::call::{Call, threads};
use super::subject::{NAME, Subject, sources};
use crate::commands::check::{check_sources, lines, print};
use crate::commands::fix::MILLION;
use crate::commands::fix::text::details;
use crate::commands::why::text::plain;
use crate::context::{Context, Failure};
use operations::fix::Outcome;
use operations::source::Source;
use operations::{check, fix, why};
use search::shard::Shard;

/// The defaults of `fix`, which are lower than the command's so that a call ends within its time.
const FIX_SEEDS: u64 = 20;
const FIX_BUDGET: u64 = 60;

pub fn check(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let (sources, branch) = match call.arguments.text("fault") {
        Some(_) => (vec![Source::named(NAME, Subject::read(call, cx)?.scenario)], None),
        None => (sources(call, cx)?, call.arguments.text("branch")),
    };
    let has_design = sources.iter().any(|it| it.scenario.architecture().is_some());
    let names = sources.iter().filter_map(|it| Some((it.block.as_ref()?, &it.name)));
    let names: Vec<String> =
        names.map(|(block, place)| format!("{} at {place}", block.name)).collect();

    let sources: Vec<_> = sources.into_iter().map(Ok).collect();
    let options = check::Options { live: true, with_story: true, ..Default::default() };
    let mut reports = Vec::new();
    let result = check_sources(&sources, branch, options, cx, &mut |name, report, _| {
        reports.push((name.to_string(), report));
        Ok(())
    });
    // What was checked before a run reached a limit belongs to the error.
    if result.is_err() {
        reports.iter().try_for_each(|(name, report)| print(name, report, cx.err))?;
    }
    let passed = result?;

    let mut answer = Answer::new(if passed { "Passed." } else { "Failed." });
    for (name, report) in &reports {
        for line in lines(report) {
            // Only blocks and branches need their names.
            answer = answer.line(if name == NAME { line } else { format!("{name}: {line}") });
        }
    }
    if names.len() > 1 {
        answer = answer.line(format!("Fences: {}.", names.join(", ")));
    }
    // `why` and `fix` need a broken promise.
    if !passed && reports.iter().all(|(_, report)| report.passed || !report.objections.is_empty()) {
        return Ok(answer
            .next("check again, with a run that exercises a promise, or with the line above."));
    }
    Ok(answer.next(match (passed, has_design) {
        (true, true) => "review, since this run had only the faults that are written in it; or picture.",
        (false, true) => "why for the causes, or fix for a repair, with the same arguments.",
        (_, false) => "picture for the state and a link, or reference with the pattern's id for its safeguards.",
    }))
}

pub fn why(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let scenario = &Subject::read(call, cx)?.scenario;
    let property = call.arguments.text("property");
    let trace = call.arguments.is_on("trace");
    let request = why::Request { scenario, property, trace, shard: Shard::WHOLE };
    let report = why::run(&request, &cx.environment(threads()))
        .map_err(|error| error.into_problems(NAME))?;

    Ok(if report.chains.is_empty() {
        let verdict =
            property.map_or("No promise breaks".into(), |id| format!("{id} does not break"));
        Answer::new(format!("{verdict} in this run."))
            .next("review, for the faults that break one.")
    } else {
        Answer::new("The design breaks a promise in this run.")
            .line(format!("\n{}", plain(&report)))
            .next("fix, with the same scenario and fault.")
    })
}

pub fn fix(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let scenario = &Subject::read(call, cx)?.scenario;
    let number = |name, default| call.arguments.number(name).unwrap_or(default);
    let property = why::find_property(scenario, call.arguments.text("property"))
        .map_err(|unknown| unknown.message().to_string())?;
    let options = fix::Options {
        property,
        runs: number("seeds", FIX_SEEDS),
        budget: number("budget", FIX_BUDGET) * MILLION,
        shard: Shard::WHOLE,
    };
    let report = fix::run(&fix::Request { scenario, options }, &cx.environment(threads()))?;

    let answer = Answer::new(report.found.summary());
    let Some(details) = details(&report) else {
        return Ok(answer.next("review, then fix with one of the faults that it finds."));
    };
    let answer = answer.line(format!("\n{details}"));
    if report.outcome() == Outcome::NoRepair {
        return Ok(answer.next("why, then change the design or the promise yourself and check it."));
    }

    let repair = number("repair", 1) as usize;
    let repaired =
        report.repaired(repair).ok_or_else(|| format!("repair: there is no repair {repair}"))?;
    let mut advice = format!(
        "check, with the design below as the scenario and no fault; then review it for other faults. It has repair {repair}"
    );
    advice += match call.arguments.text("fault") {
        Some(_) => {
            ", and the title, seed, timed lines and end of the fault's run: copy only the repair to the user's design."
        }
        None => ".",
    };
    Ok(answer.next(advice).attach(Attachment::Text(repaired.to_text())))
}
