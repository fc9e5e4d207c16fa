//! A review as lines of JSON; the help of `review` documents them.

use std::io::{self, Write};

use review::faults::{Fault, Table};
use serde_json::{Value, json};

/// Prints the baseline, and each experiment that has run.
pub fn print(table: &Table, out: &mut dyn Write) -> io::Result<()> {
    let plan = &table.plan;
    for experiment in [None].into_iter().chain((0..table.size()).map(Some)) {
        let Some(any) = table.cell(experiment, None) else { continue };
        let faults = table.faults(experiment);
        let fault = |it: &Fault| {
            let target = &plan.targets[it.target];
            json!({ "target": target.name, "scope": target.scope.name(), "mode": it.mode.name() })
        };
        let promise = |(property, (id, name)): (usize, &(&str, &str))| {
            let counts = experiment.is_none() || plan.counts(property);
            let cell = table.cell(experiment, Some(property)).filter(|_| counts)?;
            let example = Some(&cell).filter(|it| !it.holds()).and_then(|it| table.example(it));
            Some(json!({
                "property": id,
                "name": name,
                "broken": cell.broken,
                "undecided": cell.undecided,
                "scenario": example.map(|(scenario, _)| scenario.to_text()),
            }))
        };
        let kind = ["baseline", "fault", "pair"][faults.len()];
        let row = json!({
            "type": kind,
            "name": plan.describe(faults),
            "faults": faults.iter().map(fault).collect::<Value>(),
            "runs": any.runs,
            "promises": plan.properties.iter().enumerate().filter_map(promise).collect::<Value>(),
        });
        writeln!(out, "{row}")?;
    }
    Ok(())
}
