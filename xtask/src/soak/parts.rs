//! The parts of the soak. None depends on another, and one that takes over 30 minutes on two cores is split.

use std::hash::{BuildHasher, RandomState};

use crate::report::Report;
use crate::suites::{
    self, CAPACITY_TESTS, EVIDENCE_TEST, MDBOOK_TEST, MUTATIONS_TEST, POSTGRES_TESTS,
    REPAIRS_TESTS, ROWS_TEST,
};
use crate::{
    bench, browser, deny, dist, fidelity, fuzz, installs, own_pattern, rustup, sh, sizes, tools,
    webkit,
};

/// How many seeds the soak tries, as a percentage of the default in `tests/common`, which is some
/// thousands.
const SOAK_SEEDS: &str = "400";

/// Runs programs for 64-bit Arm processors on other machines.
const EMULATOR: &str = "qemu-aarch64";

/// The tests of `tests/catalogue` that every pattern must pass.
const CONFORMANCE_TESTS: &str = "conformance::";

/// The longest of them.
const SETTINGS_TEST: &str = "conformance::random_settings";

/// The tests that judge the headline under every lasting fault.
const DRAG_TESTS: &str = "drag::";

pub struct Part {
    /// A slash separates the name of a group from that of its member.
    pub name: &'static str,
    pub run: fn(&mut Report),
    /// The system packages that it needs and this machine lacks.
    pub missing_packages: fn() -> Vec<&'static str>,
}

impl Part {
    const fn needing(self, missing_packages: fn() -> Vec<&'static str>) -> Part {
        Part { missing_packages, ..self }
    }
}

const fn part(name: &'static str, run: fn(&mut Report)) -> Part {
    Part { name, run, missing_packages: Vec::new }
}

pub const ALL: &[Part] = &[
    part("seeds/units", |report| more_seeds(report, "--lib", &[])),
    part("seeds/golden", |report| more_seeds(report, "--test=golden", &[])),
    part("seeds/reference", |report| more_seeds(report, "--test=reference", &[])),
    part("seeds/conformance", |report| {
        more_seeds(report, "--test=catalogue", &[CONFORMANCE_TESTS, "--skip", SETTINGS_TEST])
    }),
    part("seeds/settings", |report| more_seeds(report, "--test=catalogue", &[SETTINGS_TEST])),
    part("seeds/catalogue", |report| {
        more_seeds(report, "--test=catalogue", &["--skip", CONFORMANCE_TESTS, "--skip", DRAG_TESTS])
    }),
    part("drag", |report| more_seeds(report, "--test=catalogue", &[DRAG_TESTS])),
    part("repairs", |report| slow_unit_tests(report, "Repairs of broken designs", &REPAIRS_TESTS)),
    part("capacity", |report| slow_unit_tests(report, "Capacity against theory", &CAPACITY_TESTS)),
    part("evidence", |report| slow_unit_tests(report, "Evidence for red cells", &[EVIDENCE_TEST])),
    part("mutations", |report| {
        slow_golden_test(report, "Reviews of mutated designs", MUTATIONS_TEST)
    }),
    part("rows", |report| slow_golden_test(report, "Rows of reviews against `check`", ROWS_TEST)),
    part("arm", runs_on_arm),
    part("windows", |report| _ = report.check("Types and lints for Windows", check_for_windows)),
    part("postgres", postgres).needing(missing_postgres),
    part("configuration", |report| {
        on_servers(report, "Lines of configuration", fidelity::try_configuration)
    })
    .needing(fidelity::missing_packages),
    part("fidelity", |report| on_servers(report, "Designs against real servers", fidelity::check))
        .needing(fidelity::missing_packages),
    part("mdbook", mdbook),
    part("fuzz/parsers", |report| {
        fuzz_targets(report, &["link", "text", "history", "import", "files"])
    }),
    part("fuzz/runs", |report| fuzz_targets(report, &["run"])),
    part("browser/chromium", |report| browser_tests(report, &["--project=chromium"]))
        .needing(browser::missing_packages),
    part("browser/firefox-1", |report| {
        browser_tests(report, &["--project=firefox", "--shard=1/2"])
    })
    .needing(browser::missing_packages),
    part("browser/firefox-2", |report| {
        browser_tests(report, &["--project=firefox", "--shard=2/2"])
    })
    .needing(browser::missing_packages),
    part("browser/webkit", in_webkit).needing(webkit::missing_packages),
    part("archive", |report| {
        report.check("Installation from the archive", || {
            installs::archive(&dist::Options::default())
        });
    })
    .needing(browser::missing_packages),
    part("git", |report| _ = report.check("Installation from a git URL", installs::git))
        .needing(browser::missing_packages),
    part("bench/native", bench::check_native),
    part("bench/page", bench::check_page).needing(browser::missing_for_scripts),
    part("sizes", |report| _ = report.check("Sizes", sizes::print)),
    part("deny", |report| _ = report.check("cargo-deny, without advisories", deny::check)),
    part("package", |report| {
        let package = ["package", "--workspace", "--exclude", "token-ring", "--allow-dirty"];
        report.check("Packages", || sh::run(sh::cargo().args(package).envs(sh::UNOPTIMISED)));
    }),
    part("own-pattern", |report| {
        report.check("The page with a pattern from outside", own_pattern::check_page);
    })
    .needing(browser::missing_for_scripts),
];

/// Runs the tests of a target of Cargo that match a filter, with more seeds, and with new cases for property tests.
fn more_seeds(report: &mut Report, target: &str, filter: &[&str]) {
    let seed = RandomState::new().hash_one(target).to_string();
    println!("To repeat these cases, set FAULTLINE_SEEDS={SOAK_SEEDS} PROPTEST_RNG_SEED={seed}.");

    let mut tests = suites::native_tests(&[target]);
    tests.args(filter).env("FAULTLINE_SEEDS", SOAK_SEEDS).env("PROPTEST_RNG_SEED", seed);
    report.tests(&format!("More seeds: {target} {}", filter.join(" ")), &mut tests);
}

fn fuzz_targets(report: &mut Report, targets: &[&str]) {
    for target in targets {
        report.check(&format!("Any {target}"), || fuzz::run(target));
    }
}

/// Returns whether both were built.
fn build_program_and_page(report: &mut Report) -> bool {
    // The program is built exactly as for the tests, so that it is compiled only once.
    let build = ["test", "--test", "golden", "--no-run"];
    let has_program = report.check("The native program", || sh::run(sh::cargo().args(build)));
    has_program && suites::build_page(report)
}

fn in_webkit(report: &mut Report) {
    let name = "Digests and the main flows in WebKit";
    if !cfg!(target_os = "linux") {
        return report.skip(&format!("{name}: left out, because the test needs Linux."));
    }
    let missing = webkit::missing_packages();
    if !missing.is_empty() {
        return report.fail(name, &format!("These packages are missing: {}.", missing.join(", ")));
    }
    if build_program_and_page(report) {
        report.check(name, webkit::check);
    }
}

fn browser_tests(report: &mut Report, selection: &[&str]) {
    if build_program_and_page(report) {
        suites::browser_tests(report, "soak", selection);
    }
}

/// Runs the ignored unit tests with these names.
fn slow_unit_tests(report: &mut Report, name: &str, tests: &[&str]) {
    let ignored = ["test", "--lib", "--", "--ignored"];
    report.tests(name, sh::cargo().args(ignored).args(tests));
}

/// Runs the ignored test of `tests/golden` with this name.
fn slow_golden_test(report: &mut Report, name: &str, test: &str) {
    report.tests(name, sh::cargo().args(["test", "--test", "golden", "--", "--ignored", test]));
}

/// Compares the golden runs with those of another architecture, in an emulator.
fn runs_on_arm(report: &mut Report) {
    const ARM: &str = "aarch64-unknown-linux-musl";
    let name = "Golden runs on a 64-bit Arm processor";
    if sh::on_path(EMULATOR).is_none() {
        return report.skip(&format!(
            "{name}: left out, because {EMULATOR} (of QEMU) is not on the search path."
        ));
    }
    if let Err(sentence) = rustup::ensure_target(ARM) {
        return report.fail(name, &sentence);
    }
    let mut cargo = sh::cargo();
    cargo.args(["test", "--package", "faultline", "--test", "golden", "--target", ARM]);
    // The emulated tests cannot start the program, as those of the command line do.
    cargo.args(["--", "runs::", "--skip", "command_line::"]);
    // Rust's own linker needs no C compiler for that processor.
    cargo.env("CARGO_TARGET_AARCH64_UNKNOWN_LINUX_MUSL_LINKER", "rust-lld");
    report.tests(name, cargo.env("CARGO_TARGET_AARCH64_UNKNOWN_LINUX_MUSL_RUNNER", EMULATOR));
}

/// Clippy links nothing, so it needs only the standard library for Windows.
fn check_for_windows() -> sh::Result<()> {
    const WINDOWS: &str = "x86_64-pc-windows-msvc";
    rustup::ensure_for_checks()?;
    rustup::ensure_target(WINDOWS)?;
    suites::lint(&["--workspace", "--all-targets", "--keep-going", "--target", WINDOWS])
}

fn missing_postgres() -> Vec<&'static str> {
    let debian = std::fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let mut servers =
        debian.map(|version| version.path().join("bin/initdb")).chain(sh::on_path("initdb"));
    if servers.any(|program| program.is_file()) { Vec::new() } else { vec!["postgresql"] }
}

/// Compares the isolation levels with those of a real PostgreSQL.
fn postgres(report: &mut Report) {
    let name = "Isolation levels in PostgreSQL";
    if !cfg!(unix) {
        return report.skip(&format!("{name}: left out, because the test needs a Unix system."));
    }
    if !missing_postgres().is_empty() {
        return report.fail(name, "`initdb` is not on the search path: install PostgreSQL.");
    }
    let mut cargo = sh::cargo();
    cargo.args(["test", "--test", "reference", "--", "--ignored", POSTGRES_TESTS]);
    report.tests(name, cargo.env("FAULTLINE_SEEDS", SOAK_SEEDS));
}

/// Runs a check that needs real servers.
fn on_servers(report: &mut Report, name: &str, check: fn() -> sh::Result<()>) {
    if sh::on_path("apt-get").is_none() {
        return report
            .skip(&format!("{name}: left out, because the servers are Debian's packages."));
    }
    report.check(name, check);
}

/// Builds a book with the real mdBook, which is fetched if it is missing.
fn mdbook(report: &mut Report) {
    let name = "The preprocessor in mdBook";
    let mut cargo = sh::cargo();
    cargo.args(["test", "--test", "golden", "--", "--ignored", MDBOOK_TEST]);
    match tools::MDBOOK.ensure() {
        Ok(mdbook) => report.tests(name, cargo.env("MDBOOK", mdbook)),
        Err(sentence) => report.fail(name, &sentence),
    }
}
