//! The further runs that a review needs as a document: a repair and a still for each finding, and the table “What if”.

use export::report::{Document, still};
use review::decision_table::DecisionTable;
use review::faults::Cell;
use review::fix::Search;
use review::report::{self, Results};
use scenario::Scenario;

use crate::environment::Environment;
use crate::review::Report;
use crate::{crash, fix, parallel};

/// After this many simulated records, further findings get their cure only in words, unless the user has asked for repairs.
const REPAIR_RECORDS: u64 = 30_000_000;

/// What a report has besides the results of the faults.
pub struct Request<'a> {
    /// The design that was reviewed.
    pub design: &'a Scenario,
    /// Its capacity, or a sentence that says why that was not measured.
    pub capacity: Result<&'a review::capacity::Report, &'a str>,
    /// For how many findings a repair is searched; by default, for as many as a fixed amount of work allows.
    pub repairs: Option<usize>,
}

/// Searches for repairs, and sums up a review.
pub fn run(reviewed: &Report, request: &Request, environment: &Environment) -> report::Report {
    let Report { table, findings } = reviewed;
    let repairs = repairs(reviewed, request.repairs, environment);
    report::Report::of(&Results {
        design: request.design,
        table,
        findings,
        unix_time: unix_time(),
        fixed: Vec::new(),
        is_complete: (0..table.size()).all(|index| table.runs(Some(index)).is_some()),
        capacity: request.capacity,
        repairs: repairs.iter().map(|(cell, found)| (*cell, found)).collect(),
        what_if: what_if(request.design, environment),
    })
}

/// The finished table of a design's questions and options, if it has any.
pub fn what_if(design: &Scenario, environment: &Environment) -> Option<DecisionTable> {
    let mut table = design.proposal.has_table().then(|| DecisionTable::of(design))?;
    let task = environment.progress.bar("comparing", table.open_runs() as u64, "runs");
    let Ok(()) = parallel::drive(&mut table, environment.threads, |_| task.advance());
    Some(table)
}

/// The present time, unless `SOURCE_DATE_EPOCH` fixes it for a reproducible document.
fn unix_time() -> u64 {
    let fixed = std::env::var("SOURCE_DATE_EPOCH").ok().and_then(|seconds| seconds.parse().ok());
    fixed.unwrap_or_else(|| std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs())
}

fn repairs(
    reviewed: &Report,
    wanted: Option<usize>,
    environment: &Environment,
) -> Vec<(Cell, review::fix::Report)> {
    let mut searches = Vec::new();
    let mut records = 0;
    for cell in report::to_repair(&reviewed.findings) {
        if wanted.is_some_and(|wanted| searches.len() >= wanted) {
            break;
        }
        let Some((scenario, _)) = &reviewed.table.example(&cell) else { continue };
        let mut options = fix::Options { property: cell.property, ..fix::Options::default() };
        if wanted.is_none() {
            options.budget = REPAIR_RECORDS;
        }

        // A search that fails costs its finding the repair, and not the reader the document.
        let search = || {
            let mut search = Search::new(scenario, options)?;
            if wanted.is_none() && records >= REPAIR_RECORDS {
                search.pauses_at_advice = true;
            } else {
                // The review of the same design saves runs.
                search.pauses_at_first = true;
                search = search.with_review(&reviewed.table);
            }
            fix::watch(search, environment, &mut |_| {})
        };
        let mut found = review::fix::Report::default();
        match crash::catch(search).and_then(|result| result) {
            Ok(report) => found = report.found,
            Err(reason) => found.error = Some(reason),
        }
        records += found.records;
        searches.push((cell, found));
    }
    searches
}

/// Draws the stills of a report. `site` is a page on which readers can open its runs.
pub fn illustrate<'a>(
    report: &'a report::Report,
    site: Option<&'a str>,
    environment: &Environment,
) -> Document<'a> {
    let _task = environment.progress.spinner("drawing");
    let stills = parallel::map(&report.entries, environment.threads, |entry| {
        crash::catch(|| still(entry)).unwrap_or_else(|reason| Some(Err(reason)))
    });
    Document { report, stills, site }
}
