//! Output for readers: lists, descriptions and verdicts, in a terminal and in a pipe.

use std::process::Command;

use catalogue::{ALL, FAMILIES};

use crate::common::program::{BROKEN, PROGRAM, out, printed, refusal};
use crate::common::{has, starts};

/// The output as in a terminal of 100 columns, which it has to fit.
fn in_terminal(args: &[&str]) -> String {
    let mut program = Command::new(PROGRAM);
    program.args(args).env("FAULTLINE_LAYOUT", "terminal").env_remove("CLICOLOR_FORCE");
    let text = String::from_utf8(program.output().unwrap().stdout).unwrap();
    let is_url = |line: &str| line.split_whitespace().all(|word| word.starts_with("https://"));
    assert!(text.lines().all(|line| line.chars().count() <= 100 || is_url(line)), "{text}");
    text
}

/// The line after the one that begins with a word.
fn below<'a>(text: &'a str, word: &str) -> &'a str {
    let mut lines = text.lines().skip_while(|line| line.split_whitespace().next() != Some(word));
    lines.nth(1).expect(text).trim()
}

#[test]
fn a_product_is_shown_with_its_sources() {
    let postgres = out(&["show", "PostgreSQL"], "");
    has(&postgres, "deadlock-timeout=1s");
    has(&postgres, "Source: deadlock_timeout");
    has(&out(&["show", "products"], ""), "haproxy");
    has(&refusal(&["show", "ngnix"], ""), "did you mean “nginx”");

    // Kafka is a pattern too.
    let kafka: serde_json::Value =
        serde_json::from_str(&out(&["show", "kafka", "--json"], "")).unwrap();
    assert!(kafka["parameters"].is_array() && kafka["settings"][0]["source"].is_string());
}

#[test]
fn a_terminal_gets_each_family_once_and_a_pipe_an_aligned_line_for_each_pattern() {
    let grouped = in_terminal(&["list"]);
    let headings = grouped.lines().filter(|line| line.starts_with(char::is_uppercase));
    assert_eq!(headings.collect::<Vec<_>>(), FAMILIES);

    let plain = out(&["list"], "");
    let column = plain.find(ALL[0].info.name).unwrap();
    assert_eq!(plain.lines().count(), ALL.len());
    for (line, entry) in plain.lines().zip(ALL) {
        assert!(
            line.starts_with(entry.info.id) && line[column..].starts_with(entry.info.name),
            "{line}"
        );
    }
}

#[test]
fn show_names_stories_and_marks_limitations_and_what_a_safeguard_prevents() {
    let kafka = out(&["show", "kafka"], "");
    starts(below(&kafka, "acks-all"), "Without it: The producer uses acks=1");
    starts(below(&kafka, "weak-acks-lose"), "Known limitation: ");
    assert!(!below(&kafka, "durable").starts_with("Known limitation"));

    let story = below(&kafka, "Stories,").split(' ').next().unwrap();
    assert_eq!(out(&["digest", story], ""), out(&["digest", "kafka/"], ""));
    assert!(in_terminal(&["show", "kafka"]).split_whitespace().eq(kafka.split_whitespace()));
}

#[test]
fn show_knows_abbreviations_and_names_but_does_not_guess_among_several() {
    for (word, id) in [
        ("2pc", "two-phase-commit"),
        ("WAL", "write-ahead-log"),
        ("Circuit breaker", "circuit-breaker"),
        ("hermitage", "isolation"),
    ] {
        assert_eq!(out(&["show", word], ""), out(&["show", id], ""), "{word}");
    }
    has(&refusal(&["show", "consensus"], ""), "raft, multi-paxos, paxos");
}

#[test]
fn a_verdict_in_a_terminal_has_a_mark_an_id_and_its_reason_on_a_line() {
    let link = out(&["link", "-"], BROKEN);
    let text = in_terminal(&["check", link.trim()]);
    let (_, verdict) = text.split_once("\n  ✗ election-safety  violated at ").expect(&text);

    let parts: Vec<&str> = verdict.lines().take(3).map(str::trim).collect();
    let (_, plain, _) = printed(&["check", "-"], BROKEN);
    assert!(plain.contains(&format!("violated at {}\n", parts.join(": "))), "{text}\n{plain}");

    let sound = in_terminal(&["check", "raft/"]);
    has(&sound, "\n  ✓ election-safety  holds\n");
    assert!(text.lines().all(|line| line.contains('✓') == line.ends_with("  holds")), "{text}");
}

#[test]
fn a_design_in_a_terminal_numbers_the_request_that_was_harmed() {
    let design =
        "faultline 8\npattern design\nload buyers open 5/s\n  do bank.charge\nexternal bank
  on charge: work 20ms; fact charged\nedge buyers -> bank timeout=300ms retries=1
at 1s input buyers lose response bank.charge\nuntil 3s\n";
    let told = in_terminal(&["run", out(&["link", "-"], design).trim()]);
    let (_, request) = told.split_once(": charged twice\n").expect(&told);
    assert!(request.starts_with("   1  ") && request.contains("buyers ← bank: OK, lost"), "{told}");
}

#[test]
fn a_run_in_a_terminal_is_its_numbered_list_and_the_headline_of_check() {
    let link = out(&["link", "-"], BROKEN);
    let told = in_terminal(&["run", link.trim()]);
    let checked = in_terminal(&["check", link.trim()]);
    has(&told, checked.lines().nth(1).unwrap());
    has(&told, " n1 is down for 100 ms.");
    has(&told, "✗ election-safety");
    for text in [&told, &checked] {
        has(text, "\n  Link between n0 and n2 cut since 100 ms (cause)\n");
    }
    assert!(!in_terminal(&["run", link.trim(), "--until=0.35s"]).contains("n1 is down"));

    let events = out(&["run", link.trim(), "--until=1ms"], "");
    let (events, _) = events.split_once("\n\n").unwrap();
    assert!(in_terminal(&["run", link.trim(), "--until=1ms", "--events"]).starts_with(events));
}

#[test]
fn a_changed_story_is_told_without_its_captions() {
    let story = in_terminal(&["run", "design/retry-storm"]);
    assert!(story.contains("Lesson: ") && story.lines().count() < 45, "{story}");
    let changed = in_terminal(&["run", "design/retry-storm", "--set=seed=zz"]);
    assert!(changed.starts_with("A variant of ") && !changed.contains("Lesson: "), "{changed}");
    has(&changed, "Retries from users raise the load");
}

#[test]
fn a_run_names_its_removed_safeguards_and_each_node_in_one_way() {
    let story = in_terminal(&["run", "kafka/acks-1"]);
    assert!(story.contains("removes the safeguard acks-all") && !story.contains("b1"), "{story}");
    has(&story, "  1  0.500 s  The producer and broker 0 are cut off");
    let safe = in_terminal(&["run", "kafka/acks-1", "--set=without=none"]);
    assert!(["safeguard", "Use acks=all", "✗"].iter().all(|word| !safe.contains(word)), "{safe}");
}

#[test]
fn a_recovery_is_told_when_it_happens_however_long_the_run_is() {
    let told = |load: &str, faults: &str, until: &str| {
        let design = format!(
            "faultline 3\npattern design\nload users {load}\n  do api.get\nservice api\n  on get: work 40ms\n{faults}\nuntil {until}\n"
        );
        in_terminal(&["run", out(&["link", "-"], &design).trim()])
    };
    let recoveries = |text: String| {
        let endings = ["api restarts, and then requests succeed again."];
        let lines = text.lines().filter(|line| endings.iter().any(|ending| line.ends_with(ending)));
        Vec::from_iter(lines.map(|line| line[5..].trim().to_string()))
    };
    // The requests of the outage hang until they time out, after 30 s.
    let outage = "at 2s crash api\nat 7s restart api";
    let long = recoveries(told("open 10/s", outage, "45s"));
    assert!(long.len() == 1 && long[0].starts_with("7."), "{long:?}");
    assert_eq!(recoveries(told("open 10/s", outage, "9s")), long);
    assert_eq!(recoveries(told("open 10/s", "at 2s input api errors 50%", "9s")), [""; 0]);
}
