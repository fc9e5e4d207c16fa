//! The set workload: clients add distinct elements to a set, and read it.
//!
//! There are two checkers, as in Jepsen. [`check_final_read`] requires every added element in the final
//! read, and [`check_all_reads`] follows each element through all reads. An element is known once its
//! addition was acknowledged or a read has seen it. It is lost if the last reads that were invoked
//! after that do not contain it.

use std::collections::BTreeMap;

use super::{Report, only, reads};
use crate::history::Value;
use crate::import::pairing::{Completion, Recorded};

/// Checks only the final read, like Jepsen's `set`.
pub fn check_final_read(recorded: &[Recorded]) -> Result<Report, String> {
    only(recorded, &["add", "read"])?;
    let mut report = Report::of(recorded);
    let Some((read, seen)) = reads(recorded).max_by_key(|(read, _)| read.invoked) else {
        report.unknown = Some("no read succeeded".into());
        return Ok(report);
    };
    let line = read.answered;
    let seen = elements(line, seen)?;
    let mut seen: Vec<&Value> = seen.iter().collect();
    seen.sort_unstable();
    let mut asked = Vec::new();
    for add in recorded.iter().filter(|it| it.f == "add") {
        asked.push(&add.asked);
        let answered = matches!(add.told, Completion::Ok(_)) && add.returned < read.invoked;
        if answered && seen.binary_search(&&add.asked).is_err() {
            report.add_anomaly("lost", &[add.answered, line], || lost(add, line));
        }
    }
    asked.sort_unstable();
    for element in seen {
        if asked.binary_search(&element).is_err() {
            report.add_anomaly("unexpected", &[line], || unexpected(line, element));
        }
    }
    Ok(report)
}

/// What is known of an element.
#[derive(Default)]
struct Element<'a> {
    add: Option<&'a Recorded>,
    /// The indexes of the reads that saw it, in ascending order.
    seen: Vec<usize>,
}

/// Checks every read, like Jepsen's `set-full`.
pub fn check_all_reads(recorded: &[Recorded]) -> Result<Report, String> {
    only(recorded, &["add", "read"])?;
    let mut report = Report::of(recorded);
    let mut all: BTreeMap<&Value, Element> = BTreeMap::new();
    for add in recorded.iter().filter(|it| it.f == "add") {
        if let Some(first) = all.entry(&add.asked).or_default().add.replace(add) {
            let (line, first, element) = (add.line, first.line, &add.asked);
            return Err(format!("line {line} adds {element}, which duplicates line {first}"));
        }
    }
    // The reads are in the order of their invocations.
    let reads: Vec<(&Recorded, &Value)> = reads(recorded).collect();
    for (index, (read, seen)) in reads.iter().enumerate() {
        let line = read.answered;
        for element in elements(line, seen)? {
            let known = all.entry(element).or_default();
            if known.seen.last() == Some(&index) {
                report.add_anomaly("duplicated", &[line], || {
                    format!("line {line} read {element} twice")
                });
                continue;
            }
            known.seen.push(index);
            if known.add.is_none() {
                report.add_anomaly("unexpected", &[line], || unexpected(line, element));
            }
        }
    }
    let (mut stable, mut stale) = (0, 0);
    for Element { add, seen } in all.values() {
        let Some(add) = add else { continue };
        let added = matches!(add.told, Completion::Ok(_)).then_some(add.returned);
        let first_seen = seen.iter().map(|index| reads[*index].0.returned).min();
        let Some(known) = added.into_iter().chain(first_seen).min() else { continue };
        // Finds the last read that did not see it, by skipping those that did from the end.
        let passed = seen.iter().rev().zip((0..reads.len()).rev());
        let passed = passed.take_while(|(seen, index)| **seen == *index).count();
        let absent = reads.len().checked_sub(passed + 1).map(|index| reads[index].0);
        let missed = absent.filter(|read| read.invoked > known);
        match missed {
            Some(read) if passed == 0 => {
                report.add_anomaly("lost", &[add.answered, read.answered], || {
                    lost(add, read.answered)
                });
            }
            missed => {
                stable += usize::from(passed > 0);
                stale += usize::from(missed.is_some());
            }
        }
    }
    if stale > 0 {
        report.notes.push(format!(
            "{stale} elements were missing from a read after they were known, and came back"
        ));
    }
    if stable == 0 && report.anomalies.is_empty() {
        report.unknown = Some("no element was read".into());
    }
    Ok(report)
}

/// The elements that a read returned.
fn elements(line: usize, seen: &Value) -> Result<&[Value], String> {
    match seen {
        Value::List(seen) => Ok(seen),
        Value::Nil => Ok(&[]),
        _ => Err(format!("line {line}: a read of a set is a list of elements, not “{seen}”")),
    }
}

fn lost(add: &Recorded, read: usize) -> String {
    format!("line {} added {}, and line {read} did not read it", add.answered, add.asked)
}

fn unexpected(line: usize, element: &Value) -> String {
    format!("line {line} read {element}, which nobody added")
}
