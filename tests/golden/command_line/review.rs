//! The command `review`.

use serde_json::Value;

use super::repository::{Repository, nth_line};
use crate::common::program::{BROKEN, finding, json_rows, printed, refusal, start};
use crate::common::{has, starts};
use crate::shell::Shell;

/// Either provider is enough, but there is only one gateway.
const DESIGN: &str = "\
faultline 3
pattern design
load users every 100ms
  do my_api.get
service my_api
  on get: try a.get else b.get
external a
external b
edge users -> my_api timeout=1s
edge my_api -> a timeout=100ms
edge my_api -> b timeout=100ms
promise 99% of users succeed
at 1s crash a
";

fn review(flags: &[&str]) -> String {
    finding(&[&["review", "-", "--seeds", "2", "--no-capacity"], flags].concat(), DESIGN)
}

#[test]
fn the_report_is_a_list_of_findings() {
    let text = review(&["--pairs"]);
    let start = "\
1 finding from 31 single faults.

1. my_api is a single point of failure
   50 requests from users fail, spread over about 5 s; 110 with my_api killed.
   Because my_api has only one node, and nothing stands in for it.
";
    starts(&text, start);
    for line in [
        "Survives the permanent loss of a as a whole.",
        "Rides out 5 s of any fault of a as a whole.",
        "Not checked: b, which gets no request without a fault.",
    ] {
        assert!(text.lines().any(|printed| printed == line), "{line}: {text}");
    }
    has(&text, "\n3 expected outages, without a finding: ");
    has(&text, " pairs break a promise.");

    let markdown = review(&["--markdown", "--page", "https://example.org/"]);
    has(&markdown, "\n### 1. `my_api` is a single point of failure\n");
    has(&markdown, "\n[Open the run](<https://example.org/#1");
}

/// One promise breaks without a fault, one only among the requests of the window, and one long after the loads stop.
#[test]
fn the_command_of_each_finding_is_about_its_promise() {
    let hanging = "faultline 3\npattern design\nload users every 50ms\n  do web.page
service web workers=500\n  on page: fact shown; work 100ms\nedge users -> web retries=1
promise users answered within 40s for 30%\npromise shown at most once\npromise p99 of users < 1ms\n";
    let mut shell = Shell::new();
    shell.folder.write("it's mine.faultline", hanging);
    let mut run = |line: &str| shell.run(line).1;

    let text = run("faultline review \"it's mine.faultline\" --seeds 3..4 --for 4s --no-capacity");
    let findings: Vec<&str> =
        text.split("\n\n").filter(|part| part.contains("   faultline fix ")).collect();
    assert!(findings.len() >= 3, "{text}");
    for finding in findings {
        let promise =
            finding.split(['“', '”']).find(|part| text.contains(&format!("“{part}” broke")));
        let command = finding.lines().last().expect("a command");
        let line = format!("{command} --json --seeds 1 --budget 1 -o repaired.faultline");
        let rows = run(&line);
        let violation: Value =
            serde_json::from_str(rows.lines().next().expect(&line)).expect(&rows);
        assert!(
            violation["name"].as_str() == promise && violation["as_written"] == true,
            "{finding}\n{rows}"
        );
    }
}

#[test]
fn findings_in_json_follow_the_lines_of_the_faults() {
    let (faults, all) = (review(&["--json"]), review(&["--json", "--findings"]));
    let rows = json_rows(all.strip_prefix(&faults).expect("the same lines"));
    let [finding, summary] = &rows[..] else { panic!("{rows:?}") };

    assert_eq!([&finding["harm"], &finding["name"]], ["single-point", "my_api down"]);
    assert_eq!(finding["promises"][0]["size"]["requests"], 50);
    assert_eq!(summary["expected"][0], "users -> my_api slow");
}

#[test]
fn the_review_ends_with_the_capacity() {
    let design = DESIGN
        .replace("service my_api", "service my_api workers=1")
        .replace("external a", "external a latency=50ms");
    let (_, text, _) = printed(&["review", "-", "--seeds", "1"], &design);
    let (_, capacity) = text.rsplit_once("\n\nCapacity: ").expect(&text);
    assert!(
        capacity.contains("Limited by the workers of my_api")
            || capacity.contains("Limited by the worker of my_api"),
        "{text}"
    );
}

#[test]
fn a_finding_without_a_run_is_counted_and_has_no_command() {
    let design =
        "faultline 3\npattern design\nload users every 100ms\n  do publish jobs.new\nbroker jobs
service worker replicas=2 workers=1\n  on jobs.new: work 150ms\nedge users -> jobs timeout=200ms\n";
    let review = |flags: &[&str]| printed(&[&["review", "-", "--seeds=1"], flags].concat(), design);
    let title = "Too little capacity with worker0 down";

    let (status, text, _) = review(&["--markdown"]);
    has(&text, "\n- 1 finding about capacity, and none from ");
    has(&text, "### 1. Too little capacity with `worker0` down\n");
    assert!(!text.contains("faultline fix"), "{text}");
    assert_eq!(status, Some(0));

    let (_, lines, _) = review(&["--json", "--findings"]);
    let rows = json_rows(&lines);
    let row = |kind: &str| rows.iter().find(|row| row["type"] == kind).expect(kind);
    assert_eq!(row("weakness")["title"], title);
    assert_eq!([&row("summary")["findings"], &row("summary")["weaknesses"]], [0, 1]);
}

#[test]
fn the_table_names_the_single_point_of_failure_and_the_pairs() {
    let text = review(&["--pairs", "--table"]);
    has(&text, "\nSingle points of failure: my_api.\n");
    has(&text, "\n  my_api down for good ");
    assert!(
        text.lines()
            .any(|line| line.starts_with("  a down and b down") && line.ends_with("2/2: 49 in 5s")),
        "{text}"
    );
    let markdown = review(&["--markdown", "--table", "--base", "https://example.org/"]);
    has(&markdown, "\n| my\\_api | [2/2](<https://example.org/#1");
    assert_eq!(markdown, review(&["--markdown", "--table", "--page", "https://example.org/"]));
}

#[test]
fn threads_and_shards_change_no_result() {
    assert_eq!(review(&["--threads", "1"]), review(&["--threads", "3"]));
    let whole = review(&["--json", "--pairs", "--threads", "1"]);
    assert_eq!(whole, review(&["--json", "--pairs", "--threads", "3"]));
    let shard =
        |it| printed(&["review", "-", "--seeds=2", "--json", "--pairs", "--shard", it], DESIGN).1;
    let shards = ["1/2", "2/2"].map(shard);
    // Each has the baseline.
    let mut parts: Vec<&str> = shards.iter().flat_map(|it| it.lines().skip(1)).collect();
    let mut all: Vec<&str> = whole.lines().skip(1).collect();
    parts.sort_unstable();
    all.sort_unstable();
    assert_eq!(parts, all);
}

#[test]
fn the_scenario_of_a_cell_breaks_its_promise() {
    let mut rows = json_rows(&review(&["--json"])).into_iter();
    let row = rows.find(|it| it["name"] == "my_api down").expect("the fault");
    let in_json = row["promises"][1]["scenario"].as_str().expect("a scenario").to_string();
    for scenario in [in_json, review(&["--show", "a down and b slow"])] {
        let (status, out, _) = printed(&["check", "-"], &scenario);
        assert!(status == Some(1) && out.contains("99% succeed"), "{scenario}{out}");
    }
}

#[test]
fn mistakes_get_a_sentence() {
    starts(&refusal(&["review", "-"], BROKEN), "A review needs a design");
    starts(&refusal(&["review", "-", "--for", "0s"], DESIGN), "A fault must last");
    has(&refusal(&["review", "-", "--show", "my_api dwon"], DESIGN), "my_api down");
    let unknown = ["review", "-", "--show", "my_api down", "--property", "promise-7"];
    starts(&refusal(&unknown, DESIGN), "--property: There is no property");
}

#[test]
fn a_long_review_begins_with_the_work_ahead() {
    let repository = Repository::with(&[("calm.faultline", DESIGN)]);
    repository.write("busy.faultline", &DESIGN.replace("every 100ms", "closed 200"));
    for (args, present, absent) in [
        ("busy.faultline", ["under 1 seed may take", "--shard", "think="], "--seeds"),
        ("calm.faultline --seeds 5000", ["5,000 seeds", "--seeds 1", "a lower rate"], "think="),
        ("--base main --annotations", ["::notice", "busy.faultline", "--for"], "--shard"),
    ] {
        let mut review = start(repository.program().arg("review").args(args.split(' ')));
        let notice = nth_line(review.stderr.take().expect("a pipe"), 0, review);
        assert!(present.iter().all(|part| notice.contains(part)), "{notice}");
        assert!(!notice.contains(absent), "{notice}");
    }
}
