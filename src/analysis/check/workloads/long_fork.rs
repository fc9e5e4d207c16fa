//! The long-fork workload: keys are written once and read in groups, and all readers must see the
//! writes in the same order.
//!
//! If one read sees `x` without `y`, and another `y` without `x`, they disagree on the order of the
//! two writes. Snapshot isolation forbids that, and parallel snapshot isolation allows it. The
//! reads of a group are sorted by how many writes they saw; in a valid history, each includes the
//! one before it.

use std::collections::BTreeMap;

use super::transactions::{End, all};
use super::{Report, only};
use crate::history::Value;
use crate::import::pairing::Recorded;

/// Checks a history of transactions that write one key or read several.
pub fn check(recorded: &[Recorded]) -> Result<Report, String> {
    only(recorded, &["read", "write", "txn"])?;
    let mut report = Report::of(recorded);
    let mut written: BTreeMap<&Value, usize> = BTreeMap::new();
    // For each group of keys, its reads: the keys that had a value, and the line number.
    let mut groups: BTreeMap<Vec<&Value>, Vec<(Vec<&Value>, usize)>> = BTreeMap::new();
    let transactions = all(recorded, &["w", "write"])?;
    for it in &transactions {
        let line = it.line;
        for access in it.accesses.iter().filter(|access| access.writes) {
            if let Some(first) = written.insert(access.key, line) {
                let key = access.key;
                return Err(format!("line {line} writes {key}, which duplicates line {first}"));
            }
        }
        if it.end == End::Committed {
            let mut reads: Vec<_> = it.accesses.iter().filter(|access| !access.writes).collect();
            reads.sort_by_key(|access| access.key);
            let keys = reads.iter().map(|access| access.key).collect();
            let there = reads.iter().filter(|access| *access.value != Value::Nil);
            let there = there.map(|access| access.key).collect();
            groups.entry(keys).or_default().push((there, line));
        }
    }
    for reads in groups.values_mut() {
        reads.sort_by_key(|(there, line)| (there.len(), *line));
        for [(fewer, first), (more, second)] in reads.array_windows() {
            let missing = fewer.iter().find(|key| more.binary_search(key).is_err());
            let Some(missing) = missing else { continue };
            let Some(other) = more.iter().find(|key| fewer.binary_search(key).is_err()) else {
                continue;
            };
            report.add_anomaly("long-fork", &[*first, *second], || {
                format!(
                    "line {first} saw {missing} without {other}, and line {second} saw {other} \
                     without {missing}"
                )
            });
        }
    }
    if groups.keys().all(|keys| keys.len() < 2) {
        report.unknown =
            Some("no read of several keys succeeded, so there was nothing to check".into());
    }
    Ok(report)
}
