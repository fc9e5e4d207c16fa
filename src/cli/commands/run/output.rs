//! What `run` prints both for one seed and for many: metrics and warnings.

use std::io::{self, Write};

use super::args::Args;
use crate::context::{Context, Failure};
use crate::metrics;
use operations::verdicts;
use pattern::statistics::Statistics;
use run::Sim;
use scenario::Scenario;

/// Rejects `--metrics` for a pattern that has none.
pub fn check_metrics(args: &Args, sim: &dyn Sim) -> Result<(), Failure> {
    if args.metrics && sim.statistics().is_empty() {
        let id = sim.info().id;
        return Err(format!("--metrics: the pattern {id} has no loads, blocks and edges").into());
    }
    Ok(())
}

/// Prints metrics as tables, or as JSON.
pub fn print_metrics(args: &Args, parts: &[Statistics], out: &mut dyn Write) -> io::Result<()> {
    if args.json { metrics::write_json(parts, out) } else { metrics::print(parts, out) }
}

/// Prints the warnings about a design on the standard error, for output that has no place for them.
pub fn print_warnings(
    sim: &dyn Sim,
    scenario: &Scenario,
    name: &str,
    cx: &mut Context,
) -> io::Result<()> {
    if scenario.pattern.statements.is_empty() {
        return Ok(());
    }
    verdicts::remarks(sim, scenario).try_for_each(|remark| writeln!(cx.err, "{name}: {remark}"))
}
