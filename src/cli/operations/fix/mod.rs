//! What fixes a design: runs the trials of a search for repairs on all threads.

mod rows;
pub mod words;

use crate::environment::Environment;
use crate::error::{Error, UnknownName};
use crate::parallel;
use kernel::prose::count;
use review::faults::Table;
use review::findings::{Entry, Findings, clearest_cell};
pub use review::fix::Options;
use review::fix::{Reviewed, Search};
use review::stages::{Review, Settings, Stage};
use run::syntax::quoted;
use scenario::Scenario;
use serde::Serialize;

/// A design to repair.
pub struct Request<'a> {
    /// The design with its faults. If it breaks nothing, random faults are added.
    pub scenario: &'a Scenario,
    /// How much the search may do.
    pub options: Options,
}

/// The result of a search. Its JSON output is its [rows](Report::rows).
pub struct Report {
    /// The scenario before any repair.
    pub original: Scenario,
    /// The violation and its repairs, as the page gets them too.
    pub found: review::fix::Report,
}

/// How a search has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// No promise broke.
    NothingToRepair,
    /// There is at least one repair.
    Repaired,
    /// A promise broke, and no edit is a repair.
    NoRepair,
}

/// A finding of a design's review.
pub struct Finding<'a> {
    /// One of its ids.
    pub id: &'a str,
    /// How the design is reviewed.
    pub review: review::faults::Options,
}

/// Searches for repairs. The error says why the scenario cannot be repaired.
pub fn run(request: &Request, environment: &Environment) -> Result<Report, String> {
    watch(Search::new(request.scenario, request.options)?, environment, &mut |_| {})
}

/// Reviews a design as far as needed, and begins the search for one of its findings. Also returns the fault of that finding, in words.
pub fn search_for_finding(
    request: &Request,
    finding: &Finding,
    environment: &Environment,
) -> Result<(Search, String), Error> {
    let review = |near: Vec<String>, table: Option<Table>| {
        let settings = Settings {
            options: finding.review.clone(),
            last_stage: Stage::Faults,
            near,
            ..Settings::default()
        };
        crate::review::finish(
            Review::new(request.scenario, settings, table),
            environment,
            &mut |_, _| {},
        )
    };
    let cell_in = |table: &Table| clearest_cell(table, finding.id, request.options.property);

    // A finding nearly always comes from a fault at the blocks in its id, so the other faults need not run again.
    let place = finding.id.split(':').next().unwrap_or_default();
    let mut reviewed = review(Vec::from_iter(place.split('/').skip(1).map(String::from)), None)?;
    if cell_in(&reviewed.table).is_none() {
        reviewed = review(Vec::new(), Some(reviewed.table))?;
    }
    let Some(cell) = cell_in(&reviewed.table) else {
        return Err(unknown(finding.id, &reviewed.findings));
    };
    let fault = reviewed.fault_name(&cell);
    let origin =
        Reviewed { design: request.scenario.clone(), options: finding.review.clone(), cell };
    Ok((Search::for_finding(origin, reviewed.table, request.options)?, fault))
}

/// Why there is no run for an id.
fn unknown(id: &str, findings: &Findings) -> Error {
    let entries = findings.entries_and_remarks();
    let ids = |entry: &Entry| Vec::from_iter(entry.ids.iter().map(ToString::to_string));
    match entries.iter().find(|entry| ids(entry).iter().any(|known| known == id)) {
        Some(entry) if entry.finding.is_some() => {
            format!("The finding {} is not about that property", quoted(id)).into()
        }
        Some(_) => format!(
            "The finding {} has no run to repair: the review says which setting to change",
            quoted(id)
        )
        .into(),
        None if entries.is_empty() => {
            "The design has no finding under any single fault".to_string().into()
        }
        None => Error::UnknownName(UnknownName {
            kind: "finding",
            name: id.into(),
            known: entries.iter().flat_map(ids).collect(),
        }),
    }
}

/// Runs a search, and shows what it has found after each round of trials. The rounds do not depend on the threads.
pub fn watch(
    mut search: Search,
    environment: &Environment,
    show: &mut dyn FnMut(&Search),
) -> Result<Report, String> {
    let task = environment.progress.spinner("repairing");

    let Ok(()) = parallel::drive(&mut search, environment.threads, |search| {
        let progress = search.progress();
        task.detail(|| format!("{}, {}", progress.stage, count(progress.runs, "run")));
        if search.is_between_rounds() {
            show(search);
        }
    });

    let original = search.design().clone();
    let found = search.report;
    match found.error {
        Some(reason) => Err(reason),
        None => Ok(Report { original, found }),
    }
}

impl Report {
    /// How the search has ended.
    pub fn outcome(&self) -> Outcome {
        match self.found.broken {
            None => Outcome::NothingToRepair,
            Some(_) if self.found.repairs.is_empty() => Outcome::NoRepair,
            Some(_) => Outcome::Repaired,
        }
    }

    /// The scenario with the repair of this rank, counted from 1; the original if there is nothing to repair.
    pub fn repaired(&self, rank: usize) -> Option<&Scenario> {
        match self.outcome() {
            Outcome::NothingToRepair => Some(&self.original),
            _ => Some(&self.found.repairs.get(rank.checked_sub(1)?)?.scenario),
        }
    }

    /// The violation, the repairs, the rejected changes, advice and questions, and the totals.
    pub fn rows(&self) -> Vec<impl Serialize> {
        rows::of(&self.found)
    }
}
