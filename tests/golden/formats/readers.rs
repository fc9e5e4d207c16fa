//! Pictures as the reader of a document sees them: their moment, their totals and the size of their text.

use catalogue::ALL;
use export::FORMATS;
use kernel::time::Time;

use super::played::Played;
use crate::common::program::out;
use crate::common::{has, is_soak, stories, story};

/// The width of a document's column, and the smallest text that is legible in it, in pixels.
const COLUMN: f64 = 830.0;
const LEGIBLE: f64 = 11.0;

const OUTAGE: &str = "\
faultline 3
pattern design
load guests open 20/s
  do desk.ask
service desk
  on ask: work 2ms
promise 99% of guests succeed
edge guests -> desk timeout=500ms
at 3s crash desk
at 9s restart desk
until 20s
";

/// All texts of a scenario's picture, with spaces between them.
fn words(scenario: &str, flags: &[&str]) -> String {
    let picture = out(&[&["export", "-", "--as", "svg"], flags].concat(), scenario);
    let texts = picture.split("</text>").filter_map(|before| before.rsplit('>').next());
    texts.collect::<Vec<_>>().join(" ")
}

/// The values of a numeric attribute.
fn numbers(picture: &str, attribute: &str) -> Vec<f64> {
    let value = |rest: &str| rest.split('"').next().unwrap().parse().expect("a number");
    picture.split(&format!(" {attribute}=\"")).skip(1).map(value).collect()
}

#[test]
fn a_still_shows_the_outage_with_the_totals_of_the_whole_run() {
    let shown = words(OUTAGE, &["--telling"]);
    has(&shown, " 0% succeed");
    has(&shown, "because desk has only one node");
    has(&shown, "126 of 386 requests failed");
    has(&out(&["run", "-", "--metrics"], &without_promise()), "timeout 126");
}

fn without_promise() -> String {
    OUTAGE.replace("promise 99% of guests succeed\n", "")
}

#[test]
fn an_outage_that_breaks_no_promise_is_shown_too() {
    let shown = words(&without_promise(), &["--telling"]);
    assert!(shown.contains(" 0% succeed") && shown.contains(" down "), "{shown}");
}

#[test]
fn an_export_shows_the_end_by_default() {
    assert_eq!(words(OUTAGE, &[]), words(OUTAGE, &["--at", "20s"]));
}

#[test]
fn a_given_time_keeps_the_totals_and_calls_no_healthy_block_down() {
    for at in ["1s", "20s"] {
        let shown = words(OUTAGE, &["--at", at]);
        assert!(shown.contains("100% succeed") && shown.contains("126 of 386"), "{shown}");
        assert!(!shown.contains("desk is down"), "{shown}");
    }
}

#[test]
fn the_totals_count_requests_that_are_late_or_hang() {
    let patient = OUTAGE.replace("timeout=500ms", "timeout=60s").replace("crash", "pause");
    let late = patient.replace("restart", "resume").replace("succeed", "answered within 1s");
    let shown = words(&late, &["--telling"]);
    has(&shown, "About 29% of the requests from guests took longer than 1 s");

    let hanging = patient.replace("at 9s restart desk\n", "");
    has(&words(&hanging, &["--telling"]), " for up to 17 s");
}

#[test]
fn a_still_of_a_pattern_shows_its_violation_and_keeps_later_notes() {
    let scenario = "faultline 1\npattern split-brain\nseed 1\nat 1.2s partition n0 n1 | n2 n3 n4\n\
                    at 3.5s heal\nat 3.8s note - Ask the network team\nuntil 4s\n";
    let shown = words(scenario, &["--telling"]);
    has(&shown, "had no quorum to accept writes · known limitation");
    has(&shown, "Ask the network team");
}

#[test]
fn a_story_without_a_violation_shows_its_conclusion() {
    let shown = words(
        &story("two-phase-commit", "One No vote aborts the transaction").to_text(),
        &["--telling"],
    );
    assert!(shown.contains("decision on T1") && !shown.contains("Committed everywhere"), "{shown}");
}

#[test]
fn the_text_of_every_pattern_and_design_is_legible_in_a_column() {
    let animation = FORMATS.iter().find(|format| format.id == "animated-svg").expect("a format");
    for entry in ALL {
        for story in stories(entry).iter().take(if is_soak() { usize::MAX } else { 1 }) {
            let mut played = Played::of(&story.to_text());
            let still = played.export("svg", Time::ZERO);
            let mut pictures = vec![still];
            played.scenario.until = Time(20_000);
            played.sim.seek(played.scenario.until).expect("it is short");
            pictures.push(played.export("spacetime-svg", Time::ZERO));
            // Users get no animation of thousands of messages, which would take minutes.
            if played.excerpt(Time::ZERO).refusal(animation).is_none() {
                pictures.push(played.export(animation.id, Time::ZERO));
            }

            for picture in pictures {
                let root = picture.lines().next().expect("a root element");
                let smallest = numbers(&picture, "font-size").into_iter().reduce(f64::min);
                let shown = smallest.expect("text") * (COLUMN / numbers(root, "width")[0]).min(1.0);
                assert!(shown >= LEGIBLE, "{}, {}: {shown} px", entry.info.id, story.title);
            }
        }
    }
}
