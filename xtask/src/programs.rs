//! The tests that need other programs than Rust and git, and the longest sweeps. `cargo test` ignores them, and `cargo xtask test` runs them.

use crate::report::Report;
use crate::sh;

/// The filters of those that need other programs.
const TESTS: [&str; 7] = [
    "command_line::action::",
    "command_line::import::rendering::",
    "a_named_pipe_is_written_in_place",
    "a_write_that_fails_halfway",
    "the_documented_scripts_divide_a_search",
    "an_archive_unpacks_to_one_folder",
    "tools::prebuilt::tests::",
];

/// The filters of the sweeps.
const SWEEPS: [&str; 11] = [
    "every_story_begins_soon_and_comes_to_its_point",
    "the_guides_can_be_followed",
    "each_short_help_fits_a_screen_and_its_examples_run",
    "damaged_examples_are_refused_in_a_sentence_or_give_designs",
    "every_part_of_the_sample_designs_is_cut_off_alone",
    "every_listed_topic_opens",
    "an_edited_story_of_every_pattern_says_the_same_everywhere",
    "a_review_finds_what_the_rows_say",
    "the_evidence_for_our_test_designs_is_true",
    "a_run_with_more_spans_than_are_kept_has_its_chain",
    "the_first_finding_of_each_start_has_a_repair",
];

/// The programs that a Debian system may lack. Each is in the package of its name.
const PROGRAMS: [&str; 2] = ["curl", "jq"];

pub fn missing_packages() -> Vec<&'static str> {
    PROGRAMS.into_iter().filter(|program| sh::on_path(program).is_none()).collect()
}

/// Runs the tests. No package is selected, so that the build of `cargo test` is reused.
pub fn test(report: &mut Report) {
    let mut cargo = sh::cargo();
    cargo.args(["test", "--tests", "--no-fail-fast", "--", "--ignored"]).args(TESTS).args(SWEEPS);
    report.tests("Sweeps, and tests that need other programs", &mut cargo);
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;
    use crate::suites::{
        CAPACITY_TESTS, EVIDENCE_TEST, MDBOOK_TEST, MUTATIONS_TEST, POSTGRES_TESTS, REPAIRS_TESTS,
        ROWS_TEST,
    };

    /// The full names of the ignored tests in a module's source, except those that read the corpora, which users provide.
    fn ignored_in(module: &str, source: &str) -> Vec<String> {
        let mut names = Vec::new();
        let mut inline_module = String::new();
        let mut is_ignored = false;
        for line in source.lines() {
            let code = line.trim_start();
            if let Some(name) = line.strip_prefix("mod ").and_then(|rest| rest.strip_suffix(" {")) {
                inline_module = format!("{name}::");
            } else if line == "}" {
                inline_module.clear();
            } else if code
                .strip_prefix("#[")
                .is_some_and(|attribute| attribute.starts_with("ignore"))
            {
                is_ignored = !code.contains("needs the corpora");
            } else if is_ignored && let Some((_, rest)) = code.split_once("fn ") {
                names.push(format!("{module}{inline_module}{}", rest.split('(').next().unwrap()));
                is_ignored = false;
            }
        }
        names
    }

    /// The same for all files below a folder, whose subfolders count as modules.
    fn ignored_below(folder: &Path, module: &str) -> Vec<String> {
        let mut names = Vec::new();
        for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            let stem = path.file_stem().unwrap().to_string_lossy();
            let inner = if stem == "mod" { module.into() } else { format!("{module}{stem}::") };
            if path.is_dir() && !["node_modules", "target"].contains(&&*stem) {
                names.extend(ignored_below(&path, &inner));
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                names.extend(ignored_in(&inner, &sh::read(&path).unwrap()));
            }
        }
        names
    }

    #[test]
    fn the_gate_or_the_soak_runs_every_ignored_test() {
        let folders = ["src", "tests", "xtask", "examples"].iter();
        let ignored: Vec<String> =
            folders.flat_map(|folder| ignored_below(&sh::root().join(folder), "")).collect();
        let in_soak = [POSTGRES_TESTS, MDBOOK_TEST, MUTATIONS_TEST, ROWS_TEST, EVIDENCE_TEST];
        let filters = [&TESTS[..], &SWEEPS, &in_soak, &REPAIRS_TESTS, &CAPACITY_TESTS].concat();

        for name in &ignored {
            assert!(filters.iter().any(|filter| name.contains(filter)), "nothing runs {name}");
        }
        for filter in filters {
            assert!(
                ignored.iter().any(|name| name.contains(filter)),
                "no ignored test matches {filter}"
            );
        }
    }
}
