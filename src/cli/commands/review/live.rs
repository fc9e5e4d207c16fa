//! Prints the results of a review as they come: each line of JSON, or else the title of each new finding.
//!
//! Findings can only be ranked at the end, so their titles go to the standard error.

use std::io::{self, Write};
use std::ops::Range;

use crate::context::Context;
use crate::json;
use operations::review::Experiment;
use review::faults::Table;
use review::findings::{Finding, Findings};

/// The estimated records from which titles are printed: a second or two. A shorter review would only say all twice.
const LONG: u64 = 5_000_000;

pub struct Live<'a> {
    is_json: bool,
    out: &'a mut dyn Write,
    err: &'a mut dyn Write,
    announced: Vec<Finding>,
    /// The first failure to write.
    result: io::Result<()>,
}

impl<'a> Live<'a> {
    pub fn new(is_json: bool, cx: &'a mut Context) -> Live<'a> {
        Live { is_json, out: cx.out, err: cx.err, announced: Vec::new(), result: Ok(()) }
    }

    /// Takes in the results of some experiments, or of the runs without any fault.
    pub fn report(&mut self, table: &Table, experiments: Option<Range<usize>>) {
        if !self.is_json {
            self.announce(table, experiments);
        } else if self.result.is_ok() {
            self.result = self.print_rows(table, experiments);
        }
    }

    /// Prints what a preview has found. Its sizes are left out, because they are not those of the real rate.
    pub fn announce_likely(&mut self, preview: &Findings) {
        for finding in &preview.list {
            writeln!(self.err, "likely (seen at a low rate): {}", finding.title).ok();
        }
    }

    pub fn finish(self) -> io::Result<()> {
        self.result
    }

    fn print_rows(&mut self, table: &Table, experiments: Option<Range<usize>>) -> io::Result<()> {
        let indices = experiments.map_or(vec![None], |range| range.map(Some).collect());
        for row in indices.into_iter().filter_map(|index| Experiment::of(table, index)) {
            json::sorted_line(self.out, &row)?;
        }
        // The review goes on to its exit status, also if the reader has left.
        self.out.flush().ok();
        Ok(())
    }

    fn announce(&mut self, table: &Table, experiments: Option<Range<usize>>) {
        let seeds = table.plan.baseline().len() as u64;
        if table.plan.records_per_seed().saturating_mul(seeds) < LONG {
            return;
        }
        for finding in Findings::among(table, experiments) {
            if !self.announced.iter().any(|earlier| earlier.has_cause_of(&finding)) {
                writeln!(self.err, "found: {}", finding.title).ok();
                self.announced.push(finding);
            }
        }
    }
}
