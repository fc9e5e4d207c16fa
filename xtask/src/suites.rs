//! `cargo xtask test`: what every change must pass. The soak runs some of these suites at greater length.

use std::process::{Command, ExitCode};

use crate::report::Report;
use crate::sh::{self, Result};
use crate::{book, browser, javascript, packages, page, programs, python, rustup};

/// Whether browser tests run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// All tests.
    Everything,
    /// Only tests that need no browser.
    WithoutBrowser,
}

/// The percentage of seeds that the gate tries: five times the sample of `cargo test`.
const GATE_SEEDS: &str = "25";

/// The ignored tests that start a PostgreSQL server.
pub const POSTGRES_TESTS: &str = "postgres::";

/// The ignored test that runs mdBook.
pub const MDBOOK_TEST: &str = "real_mdbook";

/// The ignored tests that take minutes.
pub const REPAIRS_TESTS: [&str; 3] = [
    "twenty_broken_designs",
    "the_first_repair_of_an_outage",
    "the_first_repair_of_a_whole_design",
];
pub const CAPACITY_TESTS: [&str; 2] = ["all_closed_forms_hold", "three_retries_sustain_it"];
pub const EVIDENCE_TEST: &str = "the_evidence_for_all_red_cells";
pub const MUTATIONS_TEST: &str = "every_mutation_gets_its_answer";
pub const ROWS_TEST: &str = "the_rows_of_all_designs";

/// Runs what every change must pass; the exit code says whether everything passed.
pub fn test(extent: Extent) -> ExitCode {
    packages::offer_for_gate(extent == Extent::Everything);
    if let Err(sentence) = rustup::ensure_for_checks() {
        // The checks that need it will fail below, and are counted there.
        println!("{sentence}");
    }
    // Linking the page takes minutes on a single core, so the other checks run meanwhile.
    let page = (extent == Extent::Everything).then(page::BackgroundBuild::start);
    let mut report = Report::default();
    report.check("Formatting", || sh::run(sh::cargo().args(["fmt", "--all", "--check"])));
    for (name, args) in LINTS {
        report.check(name, || lint(args));
    }
    report.check("Documentation", documentation);
    report.tests("Tests", &mut native_tests(&[]));
    programs::test(&mut report);
    if let Some(page) = page {
        report.check("JavaScript lints", javascript::lint);
        report.check("JavaScript types", javascript::check_types);
        report.check("Python lints", python::lint);
        report.check("Python types", python::check_types);
        if report.check("The page, built in the background", || page.wait()) {
            browser_tests(&mut report, "test", &[]);
        }
    }
    report.close()
}

/// The native tests of these targets of Cargo, or all; further arguments go to the tests.
/// Those that read the corpora are skipped unless `FAULTLINE_CORPORA` is set.
pub fn native_tests(targets: &[&str]) -> Command {
    let mut cargo = sh::cargo();
    cargo.args(["test", "--no-fail-fast"]).args(targets).arg("--");
    if std::env::var_os("FAULTLINE_SEEDS").is_none() {
        cargo.env("FAULTLINE_SEEDS", GATE_SEEDS);
    }
    if std::env::var_os("FAULTLINE_CORPORA").is_some() {
        cargo.arg("--include-ignored");
        let others = [POSTGRES_TESTS, MDBOOK_TEST, MUTATIONS_TEST, ROWS_TEST, EVIDENCE_TEST];
        for own_part in others.into_iter().chain(REPAIRS_TESTS).chain(CAPACITY_TESTS) {
            cargo.args(["--skip", own_part]);
        }
    }
    cargo
}

/// Lints for this machine, and for the page in the browser.
const LINTS: &[(&str, &[&str])] = &[
    ("Lints", &["--workspace", "--all-targets"]),
    (
        "Lints, for the browser",
        &["--package", PAGE, "--features", "split", "--target", rustup::WASM],
    ),
];

const PAGE: &str = "faultline-page";

/// With the Rust version in Cargo.toml, warnings are errors. Newer versions may have new lints, so
/// there warnings are only printed.
pub fn lint(args: &[&str]) -> Result<()> {
    let mut clippy = sh::cargo();
    clippy.arg("clippy").args(args);
    if rustup::is_pinned() {
        clippy.args(["--", "--deny", "warnings"]);
    }
    sh::run(&mut clippy)
}

/// Checks the comments of all items. Warnings count as they do for [`lint`].
fn documentation() -> Result<()> {
    let mut doc = sh::cargo();
    doc.args(["doc", "--workspace", "--no-deps", "--keep-going", "--document-private-items"]);
    if rustup::is_pinned() {
        doc.env("RUSTDOCFLAGS", "--deny warnings");
    }
    sh::run(&mut doc)
}

/// Builds the page; returns whether that worked.
pub fn build_page(report: &mut Report) -> bool {
    report.check("The page, built for publishing", || page::build(page::Build::Published).map(drop))
}

/// Runs the browser tests of a tier, once the page and the tests' program are built. `selection` goes to Playwright.
pub fn browser_tests(report: &mut Report, tier: &str, selection: &[&str]) {
    let program = sh::program("debug");
    report.check("The manual", || book::update(Some(&program)));

    let name = "Tests in the browser";
    match browser::playwright() {
        Ok(mut playwright) => {
            // Tests compare the page's runs with those of the native program.
            playwright.env("FAULTLINE", program).env("FAULTLINE_TIER", tier);
            report.tests(name, playwright.args(selection));
        }
        Err(sentence) => report.fail(name, &sentence),
    }
}
