//! The three guarantees of an import, for random systems: its text can be read and run, it keeps its promises while
//! nothing fails, and each part and arrow of the source is in the design or in a remark.

use kernel::action::Ppm;
use language::quantity::{Autoscale, Rate, Target as Goal};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use scenario::Scenario;

use super::imported;
use crate::graph::{Act, Arrow, Call, Component, Graph, Meaning, Step};
use crate::kind::{Guess, Kind};
use crate::{Connection, Options, Report, report};

/// Names that suggest each kind, keywords of the language, names of replicas and implied blocks, and other scripts.
const NAMES: &str = "User|Browser|Load Balancer|nginx|API Gateway|web|web0|web1|web-2|Web|web-autoscaler|s3|s3-0|\
    App Server 1|App Server 2|Orders|orders-db|Orders Replica|Redis Cache|Kafka|order queue|worker|Stripe|Grafana|\
    if|else|send|read|work|zone|region|edge|promise|at|until|all|key|users|dead|3scale|EC2|Шлюз|订单|Café|a # b|x → y|\
    a name that is far too long for a block of a design to have it in full";
const LABELS: &str =
    "||||reads|writes|replication|response|consumes|publish|webhook|place order|dead|if|запрос";

fn words(list: &'static str) -> impl Strategy<Value = &'static str> {
    select(list.split('|').collect::<Vec<_>>())
}

pub fn config() -> ProptestConfig {
    let percent =
        std::env::var("FAULTLINE_SEEDS").map_or(5, |it| it.parse().expect("a percentage"));
    ProptestConfig { cases: 6 * percent, failure_persistence: None, ..ProptestConfig::default() }
}

/// Why an import breaks a guarantee, if it does. The arrows are pairs of indexes of parts.
pub fn breach(report: &Report, arrows: &[(usize, usize)]) -> Option<String> {
    let scenario = match Scenario::parse(&report.scenario, catalogue::ALL) {
        Ok(scenario) if scenario.to_text() == report.scenario => scenario,
        Ok(scenario) => return Some(format!("it is not canonical: {}", scenario.to_text())),
        Err(error) => return Some(error.to_string()),
    };
    let mut run = scenario.start().expect("it starts");
    if let Err(error) = run.seek(scenario.until) {
        return Some(format!("{error:?}"));
    }
    let mut statuses = run.properties().into_iter().map(|it| (format!("{:?}", it.status), it.name));
    if let Some(broken) =
        statuses.find(|it| it.0.starts_with("Violated") || it.0.starts_with("Stuck"))
    {
        return Some(format!("{broken:?}"));
    }
    let design = scenario.architecture().expect("it is a design");
    let remarked = |head: &str, text: &str| {
        report.remarks.iter().find(|it| it.starts_with(head) && it.contains(text))
    };
    let block = |part: usize| {
        let part = &report.parts[part];
        design.blocks.iter().position(|it| it.name == part.block)
    };
    for (at, part) in report.parts.iter().enumerate() {
        if block(at).is_none() && remarked("Left out", &part.label).is_none()
            || block(at).is_some()
                && part.block != part.name
                && remarked("The block", &part.label).is_none()
        {
            return Some(format!("{} is lost", part.name));
        }
    }
    let connects =
        |a: usize, b: usize| design.edge_between(a, b).or(design.edge_between(b, a)).is_some();
    let through = |cache: usize, source: usize| {
        let [cache, source] = [cache, source].map(|it| &design.blocks[it].name);
        report
            .scenario
            .lines()
            .any(|it| it.contains(source) && it.contains(&format!(" via {cache}")))
    };
    arrows.iter().find_map(|&(from, to)| {
        let is_there = block(from).zip(block(to)).is_some_and(|(a, b)| {
            a == b && from != to || connects(a, b) || through(a, b) || through(b, a)
        });
        let name = format!("{} → {}", report.parts[from].label, report.parts[to].label);
        (!is_there && remarked("Arrows left out", &name).is_none())
            .then(|| format!("{name} is lost"))
    })
}

fn check(result: Result<Report, String>, arrows: &[(usize, usize)]) -> Result<(), TestCaseError> {
    match result {
        Ok(report) => {
            let found = breach(&report, arrows);
            prop_assert!(found.is_none(), "{found:?}\n{:#?}\n{}", report.remarks, report.scenario);
        }
        Err(sentence) => prop_assert!(sentence.contains("no service"), "{sentence}"),
    }
    Ok(())
}

/// A step as a trace gives it: what it does, what it calls, and how often.
type Measured = (u8, Vec<(Index, &'static str)>, &'static str, u32, u16);

fn measured() -> impl Strategy<Value = Measured> {
    let callees = vec((any::<Index>(), words("read|write|get|dead|запрос")), 1..3);
    let delays = words("0ms|1ms|2..9ms|80ms~|exp(12ms)|p50=10ms p99=400ms|900ms|8s");
    (0..8_u8, callees, delays, select(vec![100, 100, 60, 10, 1]), select(vec![1, 1, 1, 3, 40]))
}

fn step(graph: &mut Graph, (act, callees, delay, percent, times): Measured) -> Step {
    let count = graph.components.len();
    let calls: Vec<Call> =
        callees.iter().map(|(at, name)| graph.operation(at.index(count), name).into()).collect();
    let share = Ppm(percent * 10_000);
    match act {
        0 | 1 => Act::Work(delay.parse().expect("a delay")).into(),
        2 => Step { share, ..Act::Fail.into() },
        3 => Step { share, times, ..Act::Send(calls[0]).into() },
        4 => Step {
            share,
            ..Act::Choose(calls.into_iter().map(|it| (percent, vec![Step::from(it)])).collect())
                .into()
        },
        _ => Step { share, times, is_optional: act == 5, ..Act::Call(calls).into() },
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn any_flowchart_with_any_corrections(
        nodes in vec((words(NAMES), any::<bool>()), 1..14),
        arrows in vec((any::<Index>(), any::<Index>(), words(LABELS)), 0..24),
        corrections in vec((any::<Index>(), select(Kind::ALL)), 0..3),
        choices in vec((any::<Index>(), any::<Index>()), 0..3),
    ) {
        let mut text = "flowchart LR\n".to_string();
        for (at, (name, is_cylinder)) in nodes.iter().enumerate() {
            let shape = format!("\"{name}\"");
            text += &if *is_cylinder && at % 3 == 0 { format!("n{at}[({shape})]\n") } else { format!("n{at}[{shape}]\n") };
        }
        let mut pairs = Vec::new();
        for (from, to, label) in arrows {
            let (from, to) = (from.index(nodes.len()), to.index(nodes.len()));
            let label = if label.is_empty() { String::new() } else { format!("|{label}|") };
            text += &format!("n{from} -->{label} n{to}\n");
            pairs.push((from, to));
        }
        let mut options = Options::default();
        if let Ok(first) = imported(&[&text], &options) {
            prop_assert_eq!(first.parts.len(), nodes.len());
            options.kinds = corrections.iter().map(|(at, kind)| (at.get(&first.parts).name.clone(), *kind)).collect();
        }
        let listed = imported(&[&text], &options).map(|report| report.arrows).unwrap_or_default();
        for (arrow, choice) in choices.iter().filter(|_| !listed.is_empty()) {
            let Connection { from, to, choices, .. } = arrow.get(&listed);
            options.arrows.push(Connection::new(from, to, *choice.get(choices)));
        }
        check(imported(&[&text], &options), &pairs)?;
    }

    /// Everything that any reader can say, in any combination.
    #[test]
    fn any_graph(
        parts in vec((words(NAMES), select(Kind::ALL), any::<bool>(), select(vec![1_u16, 1, 2, 3, 12]), 0..10_u8), 1..9),
        arrows in vec((any::<Index>(), any::<Index>(), words(LABELS), 0..5_usize), 0..10),
        operations in vec((any::<Index>(), words("read|write|get|dead"), any::<Option<Index>>(), vec(measured(), 0..4)), 0..8),
    ) {
        let mut graph = Graph::default();
        let count = parts.len();
        for (name, kind, is_stated, replicas, extra) in parts {
            graph.components.push(Component {
                guess: Guess { is_stated, ..Guess::new(kind, "of \"this\" # \n text") },
                replicas: Some(replicas),
                autoscale: (extra == 0).then_some(Autoscale { least: 2, most: 14, target: Goal::Share(Ppm(700_000)) }),
                period: (extra == 1).then_some(kernel::time::Duration::secs(5)),
                rate: (extra == 2).then_some(Rate(200_000)),
                ..Component::new(name)
            });
        }
        let meanings = [Meaning::Unknown, Meaning::Uses, Meaning::Sends, Meaning::Consumes, Meaning::Replicates];
        for (from, to, label, meaning) in arrows {
            graph.connect(Arrow { label: label.into(), ..Arrow::new(from.index(count), to.index(count), meanings[meaning]) });
        }
        for (component, name, broker, steps) in operations {
            let at = match broker.map(|it| graph.operation(it.index(count), name)) {
                Some(event) => graph.consumer(component.index(count), event),
                None => graph.operation(component.index(count), name),
            };
            graph[at].steps = steps.into_iter().map(|it| step(&mut graph, it)).collect();
            graph[at].is_measured = true;
        }
        let mut pairs: Vec<(usize, usize)> = graph.arrows.iter().map(|it| (it.from, it.to)).collect();
        pairs.extend((0..count).flat_map(|from| graph.used_by(from).into_iter().map(move |to| (from, to))));
        check(report(graph, &Options::default()), &pairs)?;
    }
}

/// Adds a component whose kind is stated.
pub fn add(graph: &mut Graph, name: &str, kind: Kind) -> usize {
    let at = graph.component(name);
    graph.components[at].guess = Guess::stated(kind, "");
    at
}

/// A cache, and a service that repeats a write with a measured latency to a block of some kind.
fn writer(kind: Kind, delay: &str, times: u16, act: fn(Call) -> Act) -> Graph {
    let mut graph = Graph::default();
    for (name, kind) in [("api", Kind::Service), ("data", kind), ("memo", Kind::Cache)] {
        add(&mut graph, name, kind);
    }

    let write = graph.operation(1, "write");
    graph[write].steps = vec![Act::Work(delay.parse().expect("a delay")).into()];
    graph[write].is_measured = true;
    let handle = graph.operation(0, "handle");
    graph[handle].steps = vec![Step { times, ..act(write.into()).into() }];
    graph[handle].is_measured = true;
    graph
}

fn awaited(call: Call) -> Act {
    Act::Call(vec![call])
}

/// The design of a `writer`, which must meet the guarantees.
fn checked_design(graph: Graph) -> String {
    let imported = report(graph, &Options::default()).expect("a design");
    assert_eq!(breach(&imported, &[(0, 1)]), None, "{}", imported.scenario);
    imported.scenario
}

#[test]
fn guessed_keys_do_not_make_slow_writes_wait_for_each_other() {
    let spread = Some("1000000");
    for (delay, times, expected) in [
        ("1ms", 1, Some("zipf(1000)")),
        ("25ms", 1, None),
        ("5ms", 40, spread),
        ("80ms", 1, spread),
        ("900ms", 1, spread),
        ("8s", 1, spread),
    ] {
        let design = checked_design(writer(Kind::Store, delay, times, awaited));
        let keys = design.split_whitespace().find_map(|word| word.strip_prefix("keys="));
        assert_eq!(keys, expected, "{design}");
    }
}

#[test]
fn a_store_has_workers_for_writes_that_are_sent_at_once() {
    assert!(checked_design(writer(Kind::Store, "5ms", 40, Act::Send)).contains("workers=256"));
    assert!(!checked_design(writer(Kind::Store, "5ms", 40, awaited)).contains("workers="));
}

#[test]
fn promises_and_rates_allow_for_the_replication_of_events_and_for_long_runs() {
    for (delay, times, replicas, phrases) in [
        ("0ms", 40, 1, &["within 100ms"][..]),
        ("0ms", 40, 2, &["within 200ms"]),
        ("0ms", 60, 1, &["open 10/s"]),
        ("0ms", 60, 9, &["open 5/s"]),
        ("1ms", 40, 9, &["until 20s", "open 10/s"]),
        ("900ms", 40, 9, &["until 100s", "open 5/s"]),
    ] {
        let mut graph = writer(Kind::Broker, delay, times, awaited);
        graph.components[1].replicas = Some(replicas);
        let design = checked_design(graph);
        assert!(phrases.iter().all(|phrase| design.contains(phrase)), "{phrases:?}\n{design}");
    }
}

/// Systems at and beyond the limits of designs.
#[test]
fn large_systems() {
    let all = |count: usize, next: &dyn Fn(usize) -> std::ops::Range<usize>| {
        let pairs = (0..count).flat_map(|from| next(from).map(move |to| (from, to)));
        (count, pairs.filter(|(_, to)| *to < count).collect::<Vec<_>>())
    };
    for (count, arrows) in [
        all(190, &|it| it + 1..it + 2),
        all(240, &|it| it + 1..it + 5),
        all(120, &|it| if it == 0 { 1..120 } else { 0..0 }),
        all(150, &|it| if it == 0 { 0..0 } else { 0..1 }),
        all(20, &|_| 0..20),
    ] {
        let nodes = (0..count).map(|it| format!("s{it}x\n"));
        let lines = nodes.chain(arrows.iter().map(|(from, to)| format!("s{from}x --> s{to}x\n")));
        let text = format!("flowchart TD\n{}", lines.collect::<String>());
        let report = imported(&[&text], &Options::default()).expect("a flowchart");
        assert_eq!(breach(&report, &arrows), None, "{count}");
        assert!(report.remarks.len() < 5, "{:?}", report.remarks);
    }
}

#[test]
fn each_breach_is_noticed() {
    let text = "flowchart LR\n  web --> api --> db[(Orders)]\n  api --> Grafana";
    let report = imported(&[text], &Options::default()).expect("a flowchart");
    let arrows = [(0, 1), (1, 2), (1, 3)];
    assert_eq!(breach(&report, &arrows), None);
    let edited = |from: &str, to: &str| Report {
        scenario: report.scenario.replace(from, to),
        ..report.clone()
    };
    for (broken, arrows, words) in [
        (edited("api.handle", "api.other"), &arrows[..], "other"),
        (edited("work 2..5ms", "work 900ms"), &arrows, "Violated"),
        (Report { remarks: Vec::new(), ..report.clone() }, &arrows, "grafana is lost"),
        (report.clone(), &[(0, 2)], "web → Orders is lost"),
    ] {
        let found = breach(&broken, arrows).unwrap_or_default();
        assert!(found.contains(words), "{words}: {found}");
    }
}
