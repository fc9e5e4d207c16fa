//! The tool `search`: a counter-example under random faults, or else what the schedules have covered.

use std::ops::ControlFlow;

use super::answer::{Answer, Attachment};
use super::call::{Call, threads};
use super::subject::{NAME, Subject};
use crate::commands::search::text;
use crate::context::{Context, Failure};
use kernel::prose;
use operations::{crash, parallel};
use search::Counterexample;
use search::campaign::Campaign;
use search::coverage::Coverage;
use search::random::Options;
use search::shrink::Shrink;

/// The schedules, and the records for shrinking. They are fewer than the command's so that a call ends within its time.
const SEEDS: u64 = 200;
const SHRINK_RECORDS: u64 = 20_000_000;

pub fn search(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let scenario = Subject::read(call, cx)?.scenario;
    let property = call.arguments.text("property").map(String::from);
    let campaign = Campaign::new(scenario.clone(), Options { property, ..Options::default() })?;
    let seeds = call.arguments.number("seeds").unwrap_or(SEEDS);

    let task = cx.progress.bar("searching", seeds, "schedules");
    let mut coverage = Coverage::default();
    let mut finding = None;
    let try_seed = |seed| crash::catch(|| campaign.trial(seed));
    parallel::for_each::<_, Failure>(0..seeds, threads(), try_seed, |outcome| {
        let (trial, covered) = outcome.map_err(|reason| crash::problem(NAME, &reason))?;
        task.advance();
        coverage.merge(covered);
        finding = trial.found.into_iter().next();
        Ok(if finding.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    })?;

    if let Some(finding) = finding {
        return counterexample(&finding);
    }
    let verdict = match coverage.is_inconclusive(&scenario) {
        true => format!("Inconclusive: {}", coverage.verdict()),
        false => view::text::capital(coverage.verdict()),
    };
    let answer = Answer::new(format!("{verdict} in {seeds} {}.", prose::noun(seeds, "schedule")));
    Ok(answer.line(text::coverage(&coverage, campaign.stretch())).next(
        match coverage.has_excused() {
            true => "search with an excused property, for its counter-example.",
            false => "search with more seeds, or picture.",
        },
    ))
}

fn counterexample(finding: &Counterexample) -> Result<Answer, Failure> {
    let Counterexample { seed, property, scenario, .. } = finding;
    let mut shrink = Shrink::new(scenario, property)?.limited_to_records(SHRINK_RECORDS);
    shrink.by_ref().for_each(drop);

    let violation = shrink.violation();
    Ok(Answer::new(format!("{property} is violated in schedule {}.", seed + 1))
        .line(format!("In the shrunk scenario below, at {}: {}", violation.at, violation.why))
        .next("picture or check, with that scenario.")
        .attach(Attachment::Text(shrink.best().to_shared_text())))
}
