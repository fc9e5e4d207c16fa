//! `cargo xtask bench`: runs the benchmarks, natively and in the browser.

use std::process::ExitCode;

use crate::ratios::Measured;
use crate::report::Report;
use crate::{browser, sh, suites};

/// The benchmarks in `tests/e2e`.
const SCRIPTS: [&str; 7] =
    ["sight", "frames", "playback", "findings", "table", "tasks", "schedules"];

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
    let mut measured = Measured::default();
    measure_native(&mut report, &mut measured);
    measure_page(&mut report, &mut measured);

    report.check("Ratios", || match ratios {
        Ratios::Compare => measured.compare(|_| true),
        Ratios::Record => measured.record(),
    });
    report.close()
}

/// Runs the benchmarks in `benches`, and compares their ratios.
pub fn check_native(report: &mut Report) {
    let mut measured = Measured::default();
    measure_native(report, &mut measured);
    report.check("Native ratios", || measured.compare(|ratio| !is_of_page(ratio)));
}

/// Runs the benchmarks of the page, and compares their ratios.
pub fn check_page(report: &mut Report) {
    let mut measured = Measured::default();
    measure_page(report, &mut measured);
    report.check("Ratios of the page", || measured.compare(is_of_page));
}

/// The name of a ratio begins with that of its benchmark.
fn is_of_page(ratio: &str) -> bool {
    ratio.split_once('/').is_some_and(|(benchmark, _)| SCRIPTS.contains(&benchmark))
}

fn measure_native(report: &mut Report, measured: &mut Measured) {
    let mut cargo = sh::cargo();
    cargo.args(["bench", "--package", "faultline", "--bench", "*"]);
    report.check("Benchmarks", || sh::run_with_lines(&mut cargo, |line| measured.see(line)));
}

fn measure_page(report: &mut Report, measured: &mut Measured) {
    // A script compares the page's worker with the program. Building any benchmark builds that too, with the same features.
    let build = ["bench", "--package", "faultline", "--bench", "review", "--no-run"];
    let has_program = report.check("The native program", || sh::run(sh::cargo().args(build)));
    if !has_program || !suites::build_page(report) {
        return;
    }

    for file in SCRIPTS.map(|name| format!("{name}.mjs")) {
        report.check(&file, || {
            let mut script = browser::script(&file)?;
            script.env("FAULTLINE", sh::program("release"));
            sh::run_with_lines(&mut script, |line| measured.see(line))
        });
    }
}
