//! An imported design keeps its promises when one request makes many calls at once, and grows only then.

use super::guarantees::{add, breach};
use crate::graph::{Act, Call, Graph, Step};
use crate::kind::Kind;
use crate::{Options, report};

/// What the entry can call. Each of them leads to one write of the same store.
struct Paths {
    direct: Call,
    service: Call,
    /// A service that does not wait for its write.
    relay: Call,
    event: Call,
}

fn sent(call: Call, times: u16) -> Step {
    Step { times, ..Act::Send(call).into() }
}

/// The design of an entry with these steps, which must meet the guarantees.
fn checked_design(write_time: &str, steps: fn(Paths) -> Vec<Step>) -> String {
    let mut graph = Graph::default();
    let [api, orders] = ["api", "orders"].map(|name| add(&mut graph, name, Kind::Service));
    let data = add(&mut graph, "data", Kind::Store);
    let events = add(&mut graph, "events", Kind::Broker);

    let write = graph.operation(data, "write");
    let save = graph.operation(orders, "save");
    let forward = graph.operation(orders, "forward");
    let event = graph.operation(events, "placed");
    let paths = Paths {
        direct: write.into(),
        service: save.into(),
        relay: forward.into(),
        event: event.into(),
    };
    for (target, steps) in [
        (write, vec![Act::Work(write_time.parse().expect("a delay")).into()]),
        (save, vec![Call::from(write).into()]),
        (forward, vec![sent(write.into(), 1)]),
        (graph.consumer(orders, event), vec![Call::from(write).into()]),
        (graph.operation(api, "handle"), steps(paths)),
    ] {
        graph[target].steps = steps;
        graph[target].is_measured = true;
    }

    let imported = report(graph, &Options::default()).expect("a design");
    assert_eq!(breach(&imported, &[]), None, "{}", imported.scenario);
    imported.scenario
}

/// Checks the promise for the entry's users, which a design must not keep by being lax.
fn assert_promise(design: &str, within: &str) {
    let mut promises = ["users", "api-users"]
        .iter()
        .map(|load| format!("promise {load} answered within {within} for 99%"));
    assert!(promises.any(|promise| design.contains(&promise)), "{design}");
}

#[test]
fn a_service_has_workers_for_a_burst_that_waits_for_a_lock() {
    let design = checked_design("5ms", |to| vec![sent(to.service, 40), to.relay.into()]);
    assert_promise(&design, "100ms");
}

#[test]
fn a_write_waits_for_those_that_other_services_sent() {
    let design = checked_design("8ms", |to| vec![sent(to.relay, 40), to.service.into()]);
    assert_promise(&design, "500ms");
}

#[test]
fn a_write_waits_for_one_that_was_sent_before() {
    let design = checked_design("900ms", |to| vec![sent(to.direct, 1), to.service.into()]);
    assert_promise(&design, "2s");
}

#[test]
fn a_write_waits_for_those_of_consumers() {
    let design =
        checked_design("80ms", |to| vec![Step { times: 3, ..to.event.into() }, to.direct.into()]);
    assert_promise(&design, "500ms");
}

#[test]
fn parallel_writes_take_turns() {
    let design = checked_design("80ms", |to| vec![Act::Call(vec![to.direct, to.service]).into()]);
    assert_promise(&design, "200ms");
}

#[test]
fn alternatives_and_consecutive_writes_do_not_wait() {
    let either = checked_design("80ms", |to| {
        vec![Act::Choose(vec![(1, vec![to.direct.into()]), (1, vec![to.service.into()])]).into()]
    });
    assert_promise(&either, "100ms");

    let both = checked_design("80ms", |to| vec![to.direct.into(), to.service.into()]);
    assert_promise(&both, "200ms");
    assert!(!both.contains("workers="), "{both}");
}
