//! The figures of the patterns about load mark what goes wrong, and only that.

use crate::common::{pattern, scenario, stories};
use faultline::kernel::time::Time;
use faultline::scenario::Scenario;
use faultline::view::drawing::{Colour, Element};
use faultline::view::figure::draw;

/// The sentence of a figure at a time, and its texts that mark a violation.
fn shown(scenario: &Scenario, at: Time) -> (String, String) {
    let mut sim = scenario.start().expect("the scenario starts");
    sim.illustrate().and_then(|()| sim.seek(at)).expect("the time is within the run");
    let figure = sim.figure().expect("the pattern has a figure");
    let items = draw(&figure, &sim.frame(), (480.0, 480.0));
    let marks = items.iter().flat_map(|it| &it.elements).filter_map(|element| match element {
        Element::Text(it) if it.colour == Colour::Violation => Some(it.text.as_str()),
        Element::Text(_) | Element::Path(_) => None,
    });
    (figure.sentence, marks.collect::<Vec<_>>().join("; "))
}

#[test]
fn a_failure_is_marked_and_its_remedy_is_not() {
    for (id, breaks, evidence, fixed) in [
        ("bulkhead", "Shared pool", "payments rejected", "Bulkhead"),
        ("cascading-failure", "Cascade", "pages rejected", "Contained"),
        ("circuit-breaker", "No breaker", "pages rejected", "Circuit breaker"),
        ("load-balancer", "Round robin", "timed out", "Least connections"),
        ("rate-limiter", "Fixed window", "20 admitted in 150ms", "Token bucket"),
        ("retry", "Retry storm", "retry storm", "Retry budget"),
        ("timeout", "No timeouts", "still blocked", "Deadline propagation"),
        ("tracing", "Lost context", "separate trace", "Context propagation"),
    ] {
        let all = stories(pattern(id));
        let [broken, remedied] = [breaks, fixed].map(|title| {
            let story = all.iter().find(|it| it.title.starts_with(title)).expect("it is a story");
            shown(story, story.notes.last().expect("the story has notes").at).1
        });
        assert!(broken.contains(evidence), "{id}: {broken}");
        assert_eq!(remedied, "", "{id}");
    }
}

#[test]
fn a_partition_is_explained() {
    for (id, sides, words) in [
        ("bulkhead", "d1 | a0", "d1 is unreachable"),
        ("cascading-failure", "c0 | b0", "c0 is unreachable"),
        ("circuit-breaker", "d0 | a0", "d0 is unreachable"),
        ("load-balancer", "s2 | b0", "s2 missed a health check"),
        ("rate-limiter", "r0 | e0", "fails closed"),
        ("retry", "c1 | s0", "c1 is cut off from s0"),
        ("timeout", "b0 | p0", "b0 is unreachable"),
        ("tracing", "d0 | u0", "d0 is unreachable"),
    ] {
        let cut = scenario(&format!("pattern {id}\nat 1s partition {sides}\nuntil 3s"));
        let (sentence, _) = shown(&cut, Time(2_500_000));
        assert!(sentence.contains(words), "{id}: {sentence}");
    }
}
