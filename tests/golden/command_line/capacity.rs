//! The command `capacity`. Its results are compared with theory in the crate `review`.

use serde_json::Value;

use super::repository::Folder;
use crate::common::program::{json_rows, out, printed, refusal};
use crate::common::{has, starts};

/// Takes half a request a second, so that even runs of an hour are cheap.
pub const SLOW: &str = "\
faultline 3
pattern design
load users open 0.2/s
  do api.get
service api replicas=2 workers=1
  on get: work 4s
promise 99% of users succeed
";

#[test]
fn the_report_does_not_depend_on_threads() {
    let report = out(&["capacity", "-", "--threads", "1"], SLOW);
    let sentences = [
        "Capacity: 0.4",
        "\nLimited by the workers of api",
        "\nWith one replica down: 0.",
        "\nAfter a burst of ",
        "  today\n",
    ];
    assert!(sentences.iter().all(|sentence| report.contains(sentence)), "{report}");
    assert_eq!(report, out(&["capacity", "-", "--threads", "3"], SLOW));
}

#[test]
fn a_load_beyond_the_limit_fails_the_command() {
    let (status, lines, _) = printed(&["capacity", "-", "--json"], &SLOW.replace("0.2/s", "1/s"));
    let rows = json_rows(&lines);
    let types: Vec<&Value> = rows.iter().map(|row| &row["type"]).collect();
    assert_eq!(status, Some(1));
    assert_eq!(types, ["capacity", "outage", "burst"]);

    let limit = &rows[0]["limit"];
    assert_eq!(rows[0]["holds_today"], false);
    assert_eq!(limit["bottleneck"]["kind"], "workers");
    assert_eq!(limit["breach"]["subject"], "promise-1");
    assert!(
        limit["holds"]["rate"].as_f64().is_some_and(|rate| (0.4..0.5).contains(&rate)),
        "{limit}"
    );
}

#[test]
fn placeholders_are_measured_and_named() {
    let design = SLOW.replace("0.2/s", "2.5/s").replace("workers=1", "workers=1 assumed=times");
    let folder = Folder::with(&[]);
    let plot = folder.file("plot.svg");
    let (status, report, _) = printed(&["capacity", "-", "--plot", &plot], &design);
    assert_eq!(status, Some(1));
    starts(&report, "Capacity with placeholders: 0.4");
    has(&report, "Set the real service times and workers of api,");
    assert!(folder.path().join("plot.svg").is_file());

    // Without a promise, only the capacity could make a finding of the overload.
    let unpromised = design.replace("promise 99% of users succeed", "");
    let lines = printed(&["review", "-", "--seeds=1", "--json", "--findings"], &unpromised).1;
    has(&lines, r#""placeholders":["api"]"#);
    assert!(!lines.contains(r#""rule":"overloaded""#), "{lines}");
}

#[test]
fn markdown_shows_the_plot_and_keeps_names_as_text() {
    let folder = Folder::with(&[]);
    let args = ["capacity", "-", "--markdown", "--dark", "--plot", &folder.file("plot.svg")];
    let report = out(&args, &SLOW.replace("api", "a_b_"));
    starts(&report, "## Capacity: ");
    has(&report, "the workers of a\\_b\\_");
    has(&report, "![Goodput and p99 against load](<");
    has(&report, "| today |");

    let plot = folder.read("plot.svg");
    starts(&plot, "<svg ");
    has(&plot, ">all up: 0.4");
    has(&plot, "0 down: 0.");
    assert!(plot.contains(view::image::svg::DARK.paper));
}

#[test]
fn other_patterns_are_refused() {
    let error = refusal(&["capacity", "-"], "faultline 3\npattern raft");
    has(&error, "Only a design has a capacity");
}
