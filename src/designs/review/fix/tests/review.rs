//! A repair survives its own review, and the first one is what an engineer would do.

use pattern::tactics::{Edit, Proposal};

use super::{BRIEF, changes, parse, search};
use crate::fix::case::{Axis, Case, Faults, Variation};
use crate::fix::job::{Diagnosis, Finding, Goal, Job, Order};
use crate::fix::side_effects::Harm;
use crate::fix::{Options, Report, worker};

const QUICK: Options = Options { runs: 5, budget: 3_000_000, ..BRIEF };

fn design(lines: &str) -> scenario::Scenario {
    parse(&format!("faultline 3\npattern design\n{lines}\n"))
}

fn fix(lines: &str) -> Report {
    search(&design(lines), QUICK, false)
}

fn perform(job: Job, lines: &str) -> Finding {
    worker::perform(&Order { job, limit: 1_000_000 }, &design(lines)).finding.expect("it runs")
}

/// Each paragraph of a file is a design, below a comment with its first repair or the start of its advice.
fn check_first_answers(file: &str, options: Options) {
    let wrong = |paragraph: &str| {
        let (expected, lines) = paragraph.split_once('\n').expect("a design");
        let report = search(&design(lines), options, false);
        let first = report.advice.first().cloned().or(changes(&report).into_iter().next());
        let is_right = first.as_ref().is_some_and(|first| first.starts_with(&expected[2..]));

        let mut assumptions = report.repairs.iter().map(|repair| &repair.assumptions);
        assert!(assumptions.all(|own| !own.is_empty()), "{expected}");
        (!is_right).then(|| format!("{expected}\n  {first:?}"))
    };
    let wrong: Vec<String> = file.split("\n\n").filter_map(wrong).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_first_repair_removes_the_mechanism() {
    check_first_answers(include_str!("mechanisms.txt"), QUICK);
}

#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_first_repair_of_an_outage_is_the_usual_one() {
    check_first_answers(include_str!("outages.txt"), Options { budget: 15_000_000, ..QUICK });
}

/// These designs were written down with their repairs before the search had seen them. The labels are a model's.
#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_first_repair_of_a_whole_design_is_the_expected_one() {
    check_first_answers(include_str!("designs.txt"), Options { budget: 15_000_000, ..QUICK });
}

/// With the crash on a replication tick, a short lag loses nothing.
#[test]
fn a_change_that_fits_only_the_instant_of_the_fault_is_no_repair() {
    let lines = "load tills open 20/s\n  do api.sell\nservice api\n  on sell: write receipts[request] 1\n\
                 store receipts replicas=3 lag=1s failover=2s\nedge api -> receipts timeout=500ms\n\
                 promise acknowledged writes stay in receipts\nat 0.7s crash receipts0\nuntil 4s";
    assert_eq!(changes(&fix(lines))[0], "store receipts mode=majority");

    let breaks = |faults| {
        let cases = (0..20).map(|seed| Case { faults, ..Case::written(seed) }).collect();
        let job =
            Job::Check { cases, goal: Goal { written: vec![1], scheduled: Vec::new() }, aim: None };
        let finding = perform(job, &lines.replace("lag=1s", "lag=20ms"));
        let Finding::Checked(checked) = finding else { panic!("{finding:?}") };
        checked.failure.is_some()
    };
    assert!(!breaks(Faults::Written) && breaks(Faults::Delayed));
}

const SLOW_CARDS: &str = "load users open 10/s\n  do api.pay\nservice api\n  on pay: cards.charge\n\
                          external cards\n  on charge: fact charged; work 20ms\n\
                          edge api -> cards timeout=300ms retries=2\npromise charged at most once\n\
                          at 1s input cards latency 400ms\nat 3s input cards reset\nuntil 5s";

#[test]
fn the_range_is_stated_and_a_change_that_a_stronger_fault_defeats_is_rejected() {
    let report = fix(SLOW_CARDS);
    assert_eq!(changes(&report)[0], "edge api -> cards idempotent");
    assert_eq!(
        report.repairs[0].range().as_deref(),
        Some(
            "Also held with the fault 400 ms to 8 s long, from latency 80ms to latency 1.6s, and with up to 2 times the load."
        )
    );
    assert!(changes(&report).iter().all(|change| change != "edge api -> cards timeout=1.5s"));
}

#[test]
fn variations_change_the_fault_and_keep_the_time_after_it() {
    let scenario = design(
        "load users open 10/s\n  do api.get\nservice api\n  on get: work 1ms\nat 1s input users request\n\
         at 2s input api errors 60% before on get\nat 2s input users rate 30/s\nat 4s input api reset\nuntil 5s",
    );
    let varied = |axis, percent| {
        let case =
            Case { seed: 0, faults: Faults::Written, variation: Some(Variation { axis, percent }) };
        case.of(&scenario).expect("it can be varied").to_text()
    };
    for (axis, parts) in [
        (Axis::Length, ["at 1s input users request", "at 6s input api reset\nuntil 7s"]),
        (Axis::Strength, ["errors 100% before on get", "rate 50/s"]),
        (Axis::Load, ["open 20/s", "rate 60/s"]),
    ] {
        let text = varied(axis, 200);
        assert!(parts.iter().all(|part| text.contains(part)), "{text}");
    }
}

#[test]
fn more_workers_have_a_price_and_a_limit() {
    let report =
        fix("load users every 20ms\n  do api.get\nservice api workers=2\n  on get: work 60ms\n\
                      promise p99 of users < 200ms\nuntil 4s");
    let workers = report.repairs.iter().find(|repair| repair.lines() == ["service api workers=4"]);
    let workers = workers.unwrap_or_else(|| panic!("{:?}", changes(&report)));
    assert_eq!(workers.resources(), ["4 workers instead of 2 for each node of api"]);
    assert_eq!(workers.limits(), ["“The p99 of users < 200ms” breaks with 1.5 times the load"]);
}

/// The small budget gives the design and its changes different numbers of runs.
#[test]
fn a_change_that_serves_more_is_not_refused_for_having_fewer_runs() {
    let lines = "load users open 300/s\n  do gateway.get\nservice gateway workers=4\n  on get: work 8ms; api.get\n\
                 service api replicas=3\n  on get: work 5ms; write links\nstore links\n\
                 promise p99 of users < 300ms\nuntil 3s";
    let report = search(&design(lines), Options { runs: 3, budget: 1_000_000, ..QUICK }, false);
    assert!(changes(&report)[0].starts_with("service gateway"), "{:?}", report.unhelpful);
}

/// Retries hide these errors, which come before the effect. Under other faults they charge twice.
#[test]
fn a_change_that_adds_a_worse_finding_is_no_repair() {
    let lines = "load users open 10/s\n  do api.pay\nservice api\n  on pay: bank.charge\n\
                 external bank\n  on charge: fact charged\npromise charged at most once\npromise 99% of users succeed\n\
                 at 1s input bank errors 20% before\nat 3s input bank reset\nuntil 4s";
    let [subject, key, value, text] = ["edge api -> bank", "retries", "5", ""].map(String::from);
    let edits = vec![Edit { subject, key, value, text }.into()];
    let finding = perform(Job::Compare { edits, property: 2 }, lines);
    let Finding::Compared(effects) = finding else { panic!("{finding:?}") };
    let mut worse = effects.findings.iter().filter(|new| new.is_worse && new.harm == Harm::Data);
    assert!(worse.any(|new| new.name == "A request is charged at most once"), "{effects:?}");

    let report = fix(lines);
    assert!(!report.repairs.is_empty());
    assert!(
        changes(&report).iter().all(|change| change.contains("idempotent")),
        "{:?}",
        changes(&report)
    );
}

#[test]
fn a_call_is_only_skipped_if_it_is_optional() {
    let with = |steps: &str, edge: &str| {
        let lines = format!(
            "load users open 10/s\n  do shop.page\nservice shop\n  on page: {steps}\nexternal extra\n{edge}\n\
             promise 99% of users succeed\nat 1s input extra errors 100%\nuntil 3s"
        );
        search(&design(&lines), Options { budget: 400_000, ..QUICK }, false)
    };

    let marked = with("extra.get; work 1ms", "edge shop -> extra optional");
    assert_eq!(
        (changes(&marked), marked.questions),
        (vec!["edge shop -> extra fallback".into()], vec![])
    );

    let unmarked = with("extra.get; work 1ms", "");
    assert!(
        unmarked.repairs.is_empty()
            && unmarked.questions[0].starts_with("Can shop respond without extra?")
    );

    let needed = with("banned = extra.get; work 1ms; reject if banned = 1", "");
    assert!(needed.repairs.is_empty() && needed.questions.is_empty());
}

#[test]
fn a_profile_names_the_real_setting_and_a_lock_across_a_call_is_mentioned() {
    let report = fix(
        "load fans open 8/s keys=3\n  do office.buy\nservice office\n  on buy:\n    free = read tickets\n    \
                      if free < 1: reject\n    cards.charge\n    add tickets -1\nstore tickets initial=2 like=postgres\n\
                      external cards latency=500ms\npromise tickets >= 0\nuntil 4s",
    );
    let [reserve, lock, ..] = &report.repairs[..] else { panic!("{:?}", changes(&report)) };
    assert_eq!(reserve.tactics, ["reservation"]);
    assert_eq!(
        reserve.real_settings,
        ["In PostgreSQL 15, this is SELECT … FOR UPDATE between BEGIN and COMMIT."]
    );
    assert!(
        lock.warning()
            .is_some_and(|warning| warning.contains("a row serves about 2 requests a second"))
    );
}

/// Retries and ejection move the calls to the replicas that already have connections, and so seem to help.
#[test]
fn calls_to_an_exhausted_store_are_not_sent_again() {
    let with = |store: &str| {
        let lines = format!(
            "load guests open 40/s\n  do api.book\nservice api replicas=2 max-replicas=4 start=500ms\n  \
             on book: write rooms[request]\nstore rooms write=exp(100ms) {store}\nedge api -> rooms pool=4\n\
             promise 99% of guests succeed\nat 2s scale api to 4\nuntil 6s"
        );
        let finding = perform(Job::Diagnose(Case::written(1), 1), &lines);
        let Finding::Diagnosed(diagnosis) = finding else { panic!("{finding:?}") };
        diagnosis
    };
    let resends = |diagnosis: &Diagnosis| {
        let proposals = diagnosis.suggestions.iter().cloned().map(Proposal::from);
        let edits: Vec<Edit> = proposals.flat_map(|proposal| proposal.edits).collect();
        ["retries", "eject", "hedge"].map(|key| edits.iter().any(|edit| edit.key == key))
    };

    let exhausted = with("max-connections=8");
    assert_eq!(resends(&exhausted), [false; 3], "{exhausted:?}");
    let text = format!("{exhausted:?}");
    assert!(text.contains("max-connections=20") && text.contains("pool=2"), "{text}");
    assert_eq!(resends(&with("errors=20%")), [true; 3]);
}
