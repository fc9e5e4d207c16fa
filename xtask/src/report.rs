//! Runs checks and tests, adds up their results, and prints a summary in the last line.
//!
//! If one fails, the others run all the same, so that one run shows all errors. Formatting, lints,
//! documentation and the build of the page count as one check each.

use std::process::{Command, ExitCode};

use crate::sh::{self, Result};

/// What has passed so far, and what has failed.
#[derive(Default)]
pub struct Report {
    tally: Tally,
    /// How long each step took, in order.
    durations: Vec<String>,
    failures: Vec<String>,
}

impl Report {
    /// Runs one check, and returns whether it passed.
    pub fn check(&mut self, name: &str, check: impl FnOnce() -> Result<()>) -> bool {
        let outcome = self.step(name, check);
        match &outcome {
            Ok(()) => self.tally.passed += 1,
            Err(sentence) => self.fail(name, sentence),
        }
        outcome.is_ok()
    }

    /// Runs a program with tests, and adds up its results.
    pub fn tests(&mut self, name: &str, command: &mut Command) {
        let mut tally = Tally::default();
        let outcome =
            self.step(name, || sh::run_with_lines(command, |line| tally += Tally::read(line)));
        self.tally += tally;
        match outcome {
            Ok(()) if tally.failed == 0 => {}
            Ok(()) => self.failures.push(name.into()),
            // Failed tests are counted already. A program that failed without a failed test counts
            // as one.
            Err(sentence) if tally.failed > 0 => self.failures.push(format!("{name}: {sentence}")),
            Err(sentence) => self.fail(name, &sentence),
        }
    }

    /// Runs some checks, and returns whether they passed. If none ran, as for lack of a tool, they have not.
    pub fn passes(&mut self, checks: impl FnOnce(&mut Report)) -> bool {
        let (passed_before, failures_before) = (self.tally.passed, self.failures.len());
        checks(self);
        self.tally.passed > passed_before && self.failures.len() == failures_before
    }

    /// Counts a check that does not run, and says why.
    pub fn skip(&mut self, sentence: &str) {
        println!("{sentence}");
        self.tally.skipped += 1;
    }

    /// Announces a step, carries it out, and remembers how long it took.
    fn step<T>(&mut self, name: &str, work: impl FnOnce() -> T) -> T {
        sh::say(name);
        let watch = sh::Stopwatch::start();
        let result = work();
        self.durations.push(format!("{:>10}  {name}", watch.to_string()));
        result
    }

    pub fn fail(&mut self, name: &str, sentence: &str) {
        println!("{sentence}");
        self.tally.failed += 1;
        self.failures.push(format!("{name}: {sentence}"));
    }

    /// Prints the durations, the failures, and the summary as the last line.
    pub fn close(self) -> ExitCode {
        let Tally { passed, failed, skipped } = self.tally;
        println!();
        for line in &self.durations {
            println!("{line}");
        }
        for failure in &self.failures {
            println!("Failed: {failure}");
        }
        let skipped = if skipped > 0 { format!(", {skipped} skipped") } else { String::new() };
        println!("{passed} passed, {failed} failed{skipped}");
        if self.failures.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
    }
}

/// Numbers of tests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Tally {
    passed: u32,
    failed: u32,
    skipped: u32,
}

impl Tally {
    /// The numbers in a line like `test result: ok. 5 passed; 0 failed; 1 ignored; 0 measured; 2
    /// filtered out`. Rust's tests print it, and so does our reporter for Playwright. Zero for any
    /// other line.
    fn read(line: &str) -> Tally {
        let Some((_, counts)) =
            line.strip_prefix("test result: ").and_then(|it| it.split_once('.'))
        else {
            return Tally::default();
        };
        let count = |what: &str| {
            let mut fields = counts.split(';').map(|field| field.trim().split_once(' '));
            let field = fields.find_map(|field| field.filter(|(_, name)| *name == what));
            field.and_then(|(number, _)| number.parse().ok()).unwrap_or(0)
        };
        Tally { passed: count("passed"), failed: count("failed"), skipped: count("ignored") }
    }
}

impl std::ops::AddAssign for Tally {
    fn add_assign(&mut self, other: Tally) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_harness_that_fails_is_counted() {
        let line = "test result: FAILED. 3 passed; 1 failed; 2 ignored; 0 measured; \
                    9 filtered out; finished in 0.00s";
        assert_eq!(Tally::read(line), Tally { passed: 3, failed: 1, skipped: 2 });
    }

    #[test]
    fn checks_pass_if_some_ran_and_none_failed() {
        let mut report = Report::default();
        assert!(!report.passes(|report| report.skip("No tool.")));
        assert!(!report.passes(|report| {
            report.check("One", || Ok(()));
            report.fail("Two", "It broke.");
        }));
        assert!(report.passes(|report| _ = report.check("Three", || Ok(()))));
    }

    #[test]
    fn other_lines_count_nothing() {
        assert_eq!(Tally::read("test sim::tests::heals ... ok"), Tally::default());
        assert_eq!(Tally::read("5 passed; 1 failed"), Tally::default());
    }
}
