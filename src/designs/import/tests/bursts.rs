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

/// The design of an entry with these steps, which must meet the guarantees, and promise its users this time.
fn promises(within: &str, write_time: &str, steps: fn(Paths) -> Vec<Step>) -> String {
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

    // A design must not keep its promise by being lax.
    let design = imported.scenario;
    let promise = |load| format!("promise {load} answered within {within} for 99%");
    assert!(["users", "api-users"].iter().any(|load| design.contains(&promise(load))), "{design}");
    design
}

#[test]
fn a_service_has_workers_for_a_burst_that_waits_for_a_lock() {
    promises("100ms", "5ms", |to| vec![sent(to.service, 40), to.relay.into()]);
}

#[test]
fn a_write_waits_for_those_of_other_services_earlier_steps_and_consumers() {
    promises("500ms", "8ms", |to| vec![sent(to.relay, 40), to.service.into()]);
    promises("2s", "900ms", |to| vec![sent(to.direct, 1), to.service.into()]);
    promises("500ms", "80ms", |to| vec![Step { times: 3, ..to.event.into() }, to.direct.into()]);
}

#[test]
fn parallel_writes_take_turns() {
    promises("200ms", "80ms", |to| vec![Act::Call(vec![to.direct, to.service]).into()]);
}

#[test]
fn alternatives_and_consecutive_writes_do_not_wait() {
    promises("100ms", "80ms", |to| {
        vec![Act::Choose(vec![(1, vec![to.direct.into()]), (1, vec![to.service.into()])]).into()]
    });
    let both = promises("200ms", "80ms", |to| vec![to.direct.into(), to.service.into()]);
    assert!(!both.contains("workers="), "{both}");
}
