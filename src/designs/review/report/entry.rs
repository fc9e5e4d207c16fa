//! A finding in a report, with its run, its repair and the team's decision.

use kernel::prose::{duration, list};
use kernel::time::{Duration, Time};
use language::model::Kind;
use scenario::Scenario;
use serde::Serialize;

use super::{Recalled, Results, as_text};
use crate::faults::{Cell, Scope, Table};
use crate::findings::cause::Cause;
use crate::findings::{Entry, Finding, Findings, Harm, words};
use crate::fix;

/// A finding, with or without a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ReportEntry {
    pub number: usize,
    /// The names by which decisions refer to it, one for each place.
    pub ids: Vec<String>,
    pub title: String,
    /// Whether data is damaged, or a promise breaks without any fault.
    pub is_violation: bool,
    /// In a design with guesses, whether the finding rests on them.
    pub basis: Option<String>,
    /// The indices of the blocks that get its number in a diagram.
    pub blocks: Vec<usize>,
    /// How many requests suffer, and for how long.
    pub size: Option<String>,
    pub cause: Option<String>,
    pub evidence: Vec<String>,
    /// `None` without a run, from which a search would start.
    pub remedy: Option<Remedy>,
    pub staging: Option<Staging>,
    pub decision: Decision,
    pub notes: Vec<String>,
    pub example: Option<Example>,
    #[serde(skip)]
    pub recalled: Recalled,
}

/// How to confirm a finding on a staging system, in four sentences.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Staging {
    pub load: String,
    pub fault: String,
    pub undo: String,
    pub expectation: String,
}

/// What the team has decided about a finding.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum Decision {
    Open,
    /// The sentence has the reason.
    Accepted(String),
    /// The sentence says at which of its places the finding is still open.
    Partial(String),
}

/// What the search for a repair has come to.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum Remedy {
    NotSearched,
    Unfinished,
    /// The cure in words, and why it has no edit.
    NotFound(Vec<String>),
    Found {
        /// The cure with its price.
        headline: String,
        /// The changes of the design, one a line.
        edits: Vec<String>,
        /// The runs that support it, its drawbacks and its limits.
        remarks: Vec<String>,
    },
}

/// The run that shows a finding.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Example {
    /// Its faults in words: `db down`.
    pub fault: String,
    #[serde(serialize_with = "as_text")]
    pub scenario: Scenario,
    /// The index of the property that breaks.
    pub property: usize,
    /// When its faults begin.
    #[serde(skip)]
    pub onset: Time,
}

/// The cells of the findings that a report wants repairs for, the most harmful first. A repair would be wasted on one that
/// is accepted, or that a guess may have caused.
pub fn to_repair(findings: &Findings) -> Vec<Cell> {
    let entries = findings.entries().into_iter();
    let wanted = entries.filter(|entry| entry.basis.is_certain() && Decision::of(entry).is_open());
    wanted.filter_map(|entry| Some(entry.finding?.cell)).collect()
}

impl ReportEntry {
    pub(super) fn of(entry: &Entry, results: &Results) -> ReportEntry {
        let Entry { number, harm, basis, finding, .. } = *entry;
        let heading = basis.heading().map(|heading| format!("{heading}."));
        let reservation = finding.and_then(|finding| finding.reservation.clone());
        let evidence = finding.map_or(entry.summary.clone(), |finding| {
            let folded = finding.folded.iter().map(words::folded);
            finding.evidence(results.table).into_iter().chain(folded).collect()
        });
        let remedy = finding.map(|finding| {
            let search = results.repairs.iter().find(|(cell, _)| *cell == finding.cell);
            match search.map_or(Remedy::NotSearched, |(_, found)| Remedy::of(found)) {
                Remedy::NotFound(advice) => Remedy::NotFound(
                    advice_without_cause(finding, results.table).map_or(advice, |own| vec![own]),
                ),
                other => other,
            }
        });

        ReportEntry {
            number,
            ids: entry.ids.iter().map(ToString::to_string).collect(),
            title: entry.title.into(),
            is_violation: matches!(harm, Harm::WithoutFault | Harm::Data),
            basis: reservation.or(heading),
            blocks: if basis.is_certain() { entry.blocks.to_vec() } else { Vec::new() },
            size: finding.map(|finding| finding.extent.clone()),
            cause: finding.and_then(|finding| finding.why.clone().or(finding.unknown_cause())),
            evidence,
            remedy,
            recalled: Recalled::of(entry),
            staging: finding.and_then(|finding| Staging::of(finding, results.table)),
            decision: Decision::of(entry),
            notes: entry.ruling.notes.clone(),
            example: finding
                .and_then(|finding| Example::of(finding, results.table, results.design)),
        }
    }
}

/// The loss of a zone strikes many blocks. Unless an experiment has confirmed the cause, the search may advise on a bystander.
fn advice_without_cause(finding: &Finding, table: &Table) -> Option<String> {
    let fault = table.faults(finding.cell.experiment).first().filter(|_| finding.why.is_none())?;
    let place = match table.plan.targets[fault.target].scope {
        Scope::Zone => "zone",
        Scope::Region => "region",
        _ => return None,
    };
    Some(match finding.blocks.first().filter(|_| finding.cause == Cause::OneZone) {
        Some(block) => format!(
            "Spread the nodes of {} over several {place}s. This advice was not simulated.",
            table.plan.block_name(*block)
        ),
        None => format!(
            "No experiment has shown which block in the {place} does the harm. Repair the other findings first, and review again."
        ),
    })
}

impl Staging {
    /// `None` if the figures are placeholders, which no real system has.
    fn of(finding: &Finding, table: &Table) -> Option<Staging> {
        let plan = Some(&table.plan).filter(|plan| !plan.model.has_assumptions())?;
        let (fault, undo) = match table.faults(finding.cell.experiment) {
            [] if plan.model.blocks.iter().any(|block| matches!(block.kind, Kind::Cache(_))) => {
                ("None. Start with empty caches.".into(), "Nothing.".into())
            }
            [] => ("None.".into(), "Nothing.".into()),
            [fault] => {
                let injection = plan.injection(fault, Duration(table.run_of(&finding.cell)?.end));
                (injection.inject, injection.undo)
            }
            _ => return None,
        };

        let promise = plan.properties[finding.property].1;
        let mut expectation = match &finding.size {
            Some(size) => format!("In the model, {size}."),
            None => format!("“{promise}” breaks."),
        };
        let Cell { broken, runs, undecided, .. } = finding.cell;
        if undecided > 0 {
            expectation += " Some runs ended undecided, so run the test for longer.";
        } else if broken < runs {
            expectation += &format!(" It happened in {broken} of {runs} runs, so repeat the test.");
        }
        if finding.cause == Cause::Hang {
            expectation += " A machine that is back resets its old connections, so real calls can end much sooner.";
        }

        let mut load = list(&super::scope::loads(&plan.model));
        if let faults @ [_] = table.faults(finding.cell.experiment) {
            let onset = plan.onset(faults, table.run_of(&finding.cell)?.seed);
            let warm_up = Duration::secs(onset.0.div_ceil(1_000_000));
            load += &format!(", from {} before the fault until well after it", duration(warm_up));
        }
        Some(Staging { load: load + ".", fault, undo, expectation })
    }
}

impl Decision {
    fn of(entry: &Entry) -> Decision {
        match entry.ruling.sentence() {
            None => Decision::Open,
            Some(sentence) if entry.ruling.is_accepted => Decision::Accepted(sentence),
            Some(sentence) => Decision::Partial(sentence),
        }
    }

    /// Whether the finding still needs a repair or an acceptance.
    pub fn is_open(&self) -> bool {
        !matches!(self, Decision::Accepted(_))
    }
}

impl Remedy {
    fn of(found: &fix::Report) -> Remedy {
        let Some(repair) = found.repairs.first() else {
            let is_unfinished = !found.is_complete && found.error.is_none();
            if is_unfinished && found.advice().is_empty() {
                return Remedy::Unfinished;
            }
            let outcome = match is_unfinished {
                true => {
                    vec!["The search ended before it confirmed an edit for this advice.".into()]
                }
                false => [found.summary()].into_iter().chain(found.did_not_help()).collect(),
            };
            let hints = found.questions.iter().cloned().chain(outcome);
            return Remedy::NotFound(found.advice().into_iter().chain(hints).collect());
        };

        let mut remarks = vec![repair.support()];
        remarks.extend(
            found
                .advice()
                .iter()
                .map(|cure| format!("Another cure, for which no edit was confirmed: {cure}")),
        );
        remarks.extend(repair.other_faults());
        remarks.extend(repair.drawbacks());
        remarks.extend(repair.trade_off.iter().map(|sentence| format!("Trade-off: {sentence}")));
        remarks.extend(repair.assumption.iter().map(|sentence| format!("Assumes: {sentence}")));
        let limits = repair.limits();
        remarks.extend((!limits.is_empty()).then(|| format!("Limits: {}.", limits.join("; "))));
        Remedy::Found { headline: repair.headline(), edits: repair.lines(), remarks }
    }
}

impl Example {
    fn of(finding: &Finding, table: &Table, design: &Scenario) -> Option<Example> {
        let (mut scenario, _) = table.example(&finding.cell)?;
        // Cards may have moved, and decisions been made, since the review began.
        scenario::places::take_design(&mut scenario, design);
        scenario.given_names.clone_from(&design.given_names);
        // A finding's title can be longer than a scenario's.
        scenario.retitle(&finding.title).ok();

        let faults = table.faults(finding.cell.experiment);
        Some(Example {
            fault: table.describe(finding.cell.experiment),
            onset: table.plan.onset(faults, scenario.setup.seed.0),
            property: finding.property,
            scenario,
        })
    }
}
