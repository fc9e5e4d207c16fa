//! `cargo xtask bench`: runs the benchmarks, natively and in the browser.

use std::process::{Command, ExitCode};

use crate::ratios::Measured;
use crate::report::Report;
use crate::sh::{self, Result};
use crate::{browser, suites};

/// The benchmarks in `tests/e2e`.
const SCRIPTS: [&str; 5] =
    ["sight.mjs", "frames.mjs", "playback.mjs", "tasks.mjs", "schedules.mjs"];

/// What happens with the ratios of the benchmarks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Ratios {
    /// They are compared with the recorded ones.
    Compare,
    /// They are recorded.
    Record,
}

pub fn run(ratios: Ratios) -> ExitCode {
    let mut report = Report::default();
    benchmarks(&mut report, ratios);
    report.close()
}

/// Runs the benchmarks, and compares or records their ratios.
pub fn benchmarks(report: &mut Report, ratios: Ratios) {
    let mut measured = Measured::default();
    let mut measure = |command: &mut Command| -> Result<()> {
        sh::run_with_lines(command, |line| measured.see(line))
    };

    let native = ["bench", "--package", "faultline", "--bench", "*"];
    report.check("Benchmarks", || measure(sh::cargo().args(native)));

    // `cargo bench` has built the program too, with which a script compares the page's worker.
    let program = sh::program("release");
    if suites::build_page(report) {
        for script in SCRIPTS {
            report.check(script, || measure(browser::script(script)?.env("FAULTLINE", &program)));
        }
    }

    report.check("Ratios", || match ratios {
        Ratios::Compare => measured.compare(),
        Ratios::Record => measured.record(),
    });
}
