//! Names of patterns in place of files, and what `show` makes of headings.

use std::fs;

use crate::common::program::{BROKEN, out, printed, refusal};
use crate::common::{has, starts};
use crate::shell::Shell;

#[test]
fn a_name_runs_the_first_story_and_says_so() {
    let story = out(&["check", "two-phase-commit/all-vote-yes", "--json"], "");
    for name in
        ["two-phase-commit", "2PC", "2pc/all-vote-yes", "3.2 The Two-Phase Commit Protocol (2PC)"]
    {
        let (status, report, note) = printed(&["check", name, "--json"], "");
        assert_eq!((status, &report), (Some(0), &story), "{name}");
        assert!(note.contains("is not a file") && note.contains("/all-vote-yes"), "{note}");
    }
    let search = |name| printed(&["search", name, "--seeds", "1", "--json"], "");
    assert_eq!(search("2pc").1, search("two-phase-commit").1);
    has(&out(&["search", "raft", "--seeds=1"], ""), "in 1 schedule,");
    has(&search("2pc").2, "is not a file");
}

#[test]
fn a_path_or_a_guess_never_runs_a_pattern() {
    for path in [
        "./raft",
        "raft.faultline",
        "docs/raft",
        "raft.md#a",
        "01-raft",
        "designs",
        "hermitage",
        "",
    ] {
        assert!(refusal(&["check", path], "").contains("cannot be opened"), "{path}");
    }
    has(&refusal(&["search", "ratf"], ""), "did you mean “raft”");
    has(&refusal(&["run", "saga"], ""), "“saga-orchestration”, “saga-choreography”");
}

#[test]
fn a_file_wins_over_a_pattern_also_if_its_extension_is_left_out() {
    let mut shell = Shell::new();
    for file in ["bully", "Lease.faultline"] {
        shell.folder.write(file, BROKEN);
    }
    fs::create_dir(shell.folder.file("paxos")).expect("a folder");

    for command in ["check bully --json", "search bully --seeds 1 --no-shrink --coverage --json"] {
        let (_, report, _) = shell.run(&format!("faultline {command}"));
        has(&report, "election-safety");
    }
    let (status, _, error) = shell.run("faultline check lease");
    assert!(status == 2 && error.contains("write Lease.faultline, or lease/handover"), "{error}");
    for folder in ["paxos", "./paxos"] {
        let (status, _, error) = shell.run(&format!("faultline check {folder}"));
        assert!(status == 2 && error.contains("paxos is a folder"), "{error}");
    }
    // A search has always taken an id beside a folder, or beside the file with its last counter-example.
    assert_eq!(
        shell.run("faultline search paxos --seeds 1 && faultline search lease --seeds 1").0,
        0
    );
}

#[test]
fn show_admits_a_guess_lists_a_choice_and_rejects_what_it_lacks() {
    let (status, text, note) = printed(&["show", "Dead Letter Channel"], "");
    assert_eq!((status, text), (Some(0), out(&["show", "delivery"], "")));
    assert!(note.contains("best match") && note.contains("delivery/dead-letter"), "{note}");

    let choice = refusal(&["show", "2PC", "vs", "saga"], "");
    has(&choice, "two-phase-commit, saga-orchestration; `faultline measure transactions`");
    has(&refusal(&["show", "Paxos vs Raft"], ""), "measure consensus");
    starts(&refusal(&["show", "raft/nope"], ""), "There is no raft story");
    for heading in ["CQRS/ES", "raft/paxos"] {
        assert!(!printed(&["show", heading], "").2.starts_with("There is no"), "{heading}");
    }
    starts(&refusal(&["show", "Bloom filters"], ""), "There is no pattern or product");
}

#[test]
fn show_begins_the_text_and_points_to_the_handbook_of_the_project() {
    let mut shell = Shell::new();
    shell.folder.write("faultline.toml", "page = 'https://example.org/lab/'");
    let (_, text, _) = shell.run("faultline show circuit-breaker");
    has(&text, "While it is closed, calls go through");
    has(&text, "https://example.org/lab/manual/handbook/circuit-breaker.html\n");

    shell.folder.write("faultline.toml", "page =");
    assert_eq!(shell.run("faultline show circuit-breaker").0, 0);
}
