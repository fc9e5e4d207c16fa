//! How far a report reaches: what the design promises and assumes, and what was and was not tried.

use kernel::prose::{count, exact_duration, list, number, rate, time, with_full_stop};
use kernel::time::Time;
use language::model::{Arrivals, Block, Kind, Model};
use language::promises::PromiseId;
use language::quantity::{Delay, delay_in_words};
use pattern::architecture;
use serde::Serialize;

use super::entry::{Remedy, ReportEntry};
use super::{Results, finding_numbers};
use crate::faults::{Cell, Outcome, Table};

/// How a promise has fared under the single faults.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct PromiseResult {
    pub name: String,
    pub result: String,
}

/// What a fault or a pair has done.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FaultResult {
    pub name: String,
    pub result: String,
}

/// The design's own promises, then recovery.
pub(super) fn promises(results: &Results) -> Vec<PromiseResult> {
    let Results { table, findings, .. } = *results;
    let entries = findings.entries();
    let row = |property: usize| {
        let about = entries.iter().filter(|entry| {
            entry.finding.is_some_and(|finding| {
                finding.property == property || finding.other_properties.contains(&property)
            })
        });
        let mut result = fate(table, property);
        result.extend(
            finding_numbers(about.map(|entry| entry.number))
                .map(|numbers| format!("; see {numbers}")),
        );
        let (_, name) = table.plan.properties[property];
        PromiseResult { name: name.into(), result }
    };

    let PromiseId(recovery) = PromiseId::RECOVERY;
    (recovery + 1..table.plan.properties.len()).chain([recovery]).map(row).collect()
}

fn fate(table: &Table, property: usize) -> String {
    let plan = &table.plan;
    if !plan.counts(property) {
        return "Breaks without any fault".into();
    }

    let judged =
        (0..table.singles()).map(Some).filter(|index| plan.judges(table.faults(*index), property));
    let cells = Vec::from_iter(judged.filter_map(|index| table.cell(index, Some(property))));
    let broken = cells.iter().filter(|cell| cell.broken > 0).count();
    let held = cells.iter().filter(|cell| cell.holds()).count();
    let faults = format!("the {} that it was checked with", count(cells.len(), "fault"));
    match broken {
        1.. => format!("Breaks under {} of {faults}", number(broken)),
        0 if cells.is_empty() || plan.nothing_ran().is_some() => "Not tested".into(),
        0 if !plan.survey.exercised.contains(&property) => {
            "Never broken, but not exercised without a fault".into()
        }
        0 if held < cells.len() => {
            format!("Undecided under {} of {faults}", number(cells.len() - held))
        }
        0 => format!("Held under {faults}"),
    }
}

/// The figures that the design cannot control, and its guesses.
pub(super) fn assumptions(results: &Results) -> Vec<String> {
    let plan = &results.table.plan;
    let loads = loads(&plan.model);
    let externals =
        plan.design.blocks.iter().zip(&plan.model.blocks).filter_map(|(drawn, block)| {
            (drawn.kind == architecture::Kind::External).then_some(block)
        });
    let latencies = Vec::from_iter(externals.clone().filter_map(base_latency));

    let gets_keys = |block: &&Block| {
        block.callers.iter().any(|edge| plan.model.edge(*edge).policy.key_ttl.is_some())
    };
    let trusted = Vec::from_iter(externals.filter(gets_keys).map(|block| block.name.clone()));

    let mut sentences = Vec::from_iter(results.findings.caveat.clone());
    for (subject, terms) in [
        ("Traffic", loads),
        ("Base latency of external dependencies", latencies),
        ("External dependencies that must honour idempotency keys", trusted),
    ] {
        sentences.extend((!terms.is_empty()).then(|| format!("{subject}: {}.", list(&terms))));
    }
    sentences
}

/// `None` for an external that spends its time in its steps.
fn base_latency(block: &Block) -> Option<String> {
    let delay = block.latency().filter(|delay| *delay != Delay::NONE)?;
    Some(format!("{} ({})", block.name, delay_in_words(delay)))
}

/// The traffic of each load: `20/s from buyers`.
pub(super) fn loads(model: &Model) -> Vec<String> {
    model.declared_blocks().filter_map(traffic).collect()
}

fn traffic(block: &Block) -> Option<String> {
    let Kind::Load(load) = &block.kind else { return None };
    let arrivals = match load.arrivals {
        Arrivals::Open(open) => rate(open.0),
        Arrivals::Every(period) => format!("a request every {}", exact_duration(period)),
        Arrivals::Closed(users) => count(usize::from(users), "concurrent user"),
        Arrivals::Once(after) => format!("one request at {}", time(Time::ZERO + after)),
    };
    let varies = load.ramp.is_some() || load.daily.is_some() || load.burst.is_some();
    Some(format!(
        "{arrivals} from {}{}",
        block.name,
        if varies { " (varying over time)" } else { "" }
    ))
}

pub(super) fn tried(results: &Results) -> Vec<String> {
    let Results { table, findings, .. } = *results;
    let mut harmless = findings.lines();
    harmless.retain(|line| !findings.unchecked.contains(line));
    [vec![table.summary()], table.plan.remarks(), harmless].concat()
}

pub(super) fn not_tried(results: &Results, entries: &[ReportEntry]) -> Vec<String> {
    let table = results.table;
    let mut sentences = Vec::new();
    match (0..table.size()).filter(|index| table.runs(Some(*index)).is_none()).count() {
        0 if results.is_complete => {}
        0 => sentences.push("The review ended before all causes were tested.".into()),
        left => sentences.push(format!(
            "{} of {} did not run.",
            number(left),
            count(table.size(), "planned fault")
        )),
    }
    sentences.extend(results.findings.unchecked.clone());
    let plan = &table.plan;
    // A warning says what the design states and its runs do not do.
    let warnings = plan.model.remarks.iter().map(|remark| remark.message.to_string());
    sentences.extend(warnings.map(|text| with_full_stop(&text)));
    let is_exempt = |property| {
        (0..table.singles()).any(|index| !plan.judges(table.faults(Some(index)), property))
    };
    if (0..plan.properties.len()).filter(|property| plan.counts(*property)).any(is_exempt) {
        sentences.push("Some promises were not checked under every fault, mostly where any design would break them. “faultline review --table” shows which.".into());
    }
    sentences.push(match table.possible_pairs {
        None => "Independent faults were not combined.".into(),
        Some(_) => "No more than two independent faults were combined.".into(),
    });
    sentences.extend(
        results
            .capacity
            .err()
            .map(|reason| format!("The capacity was not measured. {}", with_full_stop(reason))),
    );

    for (remedy, opening) in [
        (Remedy::NotSearched, "There was no search for a repair of"),
        (Remedy::Unfinished, "The search for a repair is unfinished for"),
    ] {
        let lacking = entries.iter().filter(|entry| entry.remedy.as_ref() == Some(&remedy));
        sentences.extend(
            finding_numbers(lacking.map(|entry| entry.number))
                .map(|numbers| format!("{opening} {numbers}.")),
        );
    }
    if entries.iter().filter(|entry| matches!(entry.remedy, Some(Remedy::Found { .. }))).count() > 1
    {
        sentences.push("Each edit was tested alone, not together with the others.".into());
    }
    sentences
}

pub(super) fn faults(table: &Table) -> Vec<FaultResult> {
    let row = |cell: Cell| {
        let runs = count(cell.runs, "run");
        let mut result = match cell.outcome() {
            Outcome::Held => format!("No violation in {runs}"),
            Outcome::Undecided => {
                format!("A promise is still undecided at the end of {} of {runs}", cell.undecided)
            }
            _ => violations(table, cell),
        };
        let impacts =
            table.runs(cell.experiment).into_iter().flatten().flat_map(|run| &run.impacts);
        let failed = impacts.filter(|impact| impact.limit.is_none());
        if let Some(worst) =
            failed.max_by_key(|impact| impact.requests).filter(|_| cell.broken == 0)
        {
            let verb = if worst.hanging > 0 { "failed or got no response" } else { "failed" };
            let run = if cell.runs > 1 { " in the worst run" } else { "" };
            result += &format!(", but {} {verb}{run}", count(worst.requests, "request"));
        }
        let (plan, faults) = (&table.plan, table.faults(cell.experiment));
        let (judged, unjudged): (Vec<usize>, Vec<usize>) =
            (0..plan.properties.len()).partition(|property| plan.judges(faults, *property));
        if !unjudged.is_empty() {
            // The shorter list is given in full, so that a reader can tell of each promise.
            let (label, listed) = match judged.is_empty() || unjudged.len() <= judged.len() {
                true => ("not checked", unjudged),
                false => ("checked only", judged),
            };
            let names = listed.into_iter().map(|property| promise_name(table, property));
            result += &format!("; {label}: {}", list(&Vec::from_iter(names)));
        }
        FaultResult { name: plan.describe(faults), result }
    };
    let singles = (0..table.singles()).filter_map(|index| table.cell(Some(index), None));
    singles.chain(table.breaking_pairs(None)).map(row).collect()
}

/// The promise that a fault breaks for the most requests, with that size, and the number of the others.
fn violations(table: &Table, of_all: Cell) -> String {
    let broken = table.broken_by(of_all.experiment);
    let victims = |cell: &&Cell| table.size_of(cell).map(|size| size.requests);
    let worst = broken.iter().rev().max_by_key(victims).unwrap_or(&of_all);

    let promise =
        worst.property.map_or("a promise".into(), |property| promise_name(table, property));
    let mut result =
        format!("Breaks {promise} in {} of {}", worst.broken, count(worst.runs, "run"));
    result.extend(table.size_of(worst).map(|size| format!(" (in one, {size})")));
    if broken.len() > 1 {
        result += &format!(", and {}", count(broken.len() - 1, "other promise"));
    }
    result
}

fn promise_name(table: &Table, property: usize) -> String {
    match PromiseId(property) {
        PromiseId::RECOVERY => "recovery".into(),
        _ => format!("“{}”", table.plan.properties[property].1),
    }
}
