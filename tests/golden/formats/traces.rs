//! Properties of traces that their readers rely on, in runs with faults.

use std::collections::{BTreeMap, BTreeSet};

use check::import::edn;
use check::linearizability::{CheckResult, check_history};
use check::model::Register;
use export::FORMATS;
use export::sequence::{Arrow, End, Sequence, Step};
use kernel::record::EventKind;
use kernel::time::Time;
use serde_json::Value;

use super::played::Played;

const SECOND: Time = Time(1_000_000);

#[test]
fn every_message_of_the_excerpt_is_an_arrow_with_its_end() {
    let mut lost = 0;
    for seed in 0..4 {
        let mut played = Played::with_faults(seed, 3);
        let sequence = Sequence::of(&mut played.excerpt(SECOND), u32::MAX).expect("memory");
        assert_eq!(sequence.left_out, 0);
        let arrows = |it: fn(&Arrow) -> bool| {
            let counts = |step: &&Step| matches!(step, Step::Arrow(arrow) if it(arrow));
            sequence.steps.iter().filter(counts).count()
        };
        let records = |it: fn(&EventKind) -> bool| {
            let records = played.sim.records().iter();
            records.filter(|record| record.at >= SECOND && it(&record.what)).count()
        };
        assert_eq!(
            [
                arrows(|it| it.sent >= SECOND),
                arrows(|it| matches!(it.end, End::Arrived(_))),
                arrows(|it| matches!(it.end, End::Lost(_))),
            ],
            [
                records(|it| matches!(it, EventKind::Sent { .. })),
                records(|it| matches!(it, EventKind::Delivered { .. })),
                records(|it| matches!(it, EventKind::Lost { .. })),
            ]
        );
        lost += arrows(|it| matches!(it.end, End::Lost(_)));
    }
    assert!(lost > 10, "{lost}");
}

#[test]
fn what_does_not_fit_into_a_diagram_is_counted() {
    let mut played = Played::with_faults(1, 4);
    let all = Sequence::of(&mut played.excerpt(Time::ZERO), u32::MAX).expect("memory");
    let messages = |steps: &[Step]| steps.iter().filter(|it| matches!(it, Step::Arrow(_))).count();
    let some = Sequence::of(&mut played.excerpt(Time::ZERO), 50).expect("memory");
    assert_eq!(messages(&some.steps), 50);
    assert_eq!(messages(&some.steps) + some.left_out as usize, messages(&all.steps));
}

#[test]
fn a_mermaid_diagram_is_never_longer_than_its_reader_takes() {
    let mut played = Played::with_faults(2, 8);
    let text = played.export("mermaid", Time::ZERO);
    let length = text.encode_utf16().count();
    assert!(length <= 50_000 && length > 45_000, "{length}");
    let last = text.lines().last().expect("lines");
    let left_out: usize = last
        .split_once(" more messages are not shown")
        .and_then(|(before, _)| before.rsplit(' ').next()?.parse().ok())
        .unwrap_or_else(|| panic!("it has the number of other messages: {last}"));
    let all = Sequence::of(&mut played.excerpt(Time::ZERO), u32::MAX).expect("memory");
    let messages = all.steps.iter().filter(|it| matches!(it, Step::Arrow(_))).count();
    let shown = text.lines().filter(|line| ["->>", "-x", "--)"].iter().any(|it| line.contains(it)));
    assert_eq!(shown.count() + left_out, messages);
}

#[test]
fn a_timeline_nests_its_slices_and_ends_what_it_begins() {
    for (seed, from) in [(0, Time::ZERO), (1, SECOND), (5, SECOND)] {
        let mut played = Played::with_faults(seed, 4);
        let trace: Value = serde_json::from_str(&played.export("perfetto", from)).expect("JSON");
        let events = trace["traceEvents"].as_array().expect("events");
        let at = |event: &Value| event["ts"].as_u64().expect("a time");
        let (mut slices, mut open, mut arrows) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        for event in events {
            let id = (event["pid"].as_u64(), event["id"].as_u64());
            match event["ph"].as_str().expect("a phase") {
                "X" => slices.push(event),
                "b" => assert!(open.insert(id), "{event}"),
                "e" => assert!(open.remove(&id), "{event}"),
                "s" => assert!(arrows.insert(event["id"].as_u64()), "{event}"),
                "f" => assert!(arrows.contains(&event["id"].as_u64()), "{event}"),
                "M" | "i" => {}
                other => panic!("{other}"),
            }
            assert!(event["ph"] == "M" || at(event) >= from.0, "{event}");
        }
        assert!(open.is_empty() && arrows.len() > 100, "{open:?}");
        // Readers sort slices by time, and keep the order of those with the same time.
        slices.sort_by_key(|slice| at(slice));
        let mut stacks: BTreeMap<u64, Vec<u64>> = BTreeMap::new();
        for slice in slices {
            let stack = stacks.entry(slice["tid"].as_u64().expect("a thread")).or_default();
            let end = at(slice) + slice["dur"].as_u64().expect("a length");
            stack.retain(|open| *open > at(slice));
            // An event in the last microsecond of the run may last longer than the state of its
            // node.
            let past = played.sim.now().0;
            assert!(stack.last().is_none_or(|open| end <= *open || end > past), "{slice}");
            stack.push(end);
        }
    }
}

#[test]
fn spans_have_parents_in_their_own_trace_and_ids_of_their_own() {
    let mut played = Played::with_faults(4, 6);
    let exported = spans(&played.export("otlp", SECOND));
    let spans: Vec<&Value> = exported.iter().map(|(_, span)| span).collect();
    let text = |span: &Value, name: &str| span[name].as_str().unwrap_or_default().to_string();
    let mut places = BTreeMap::new();
    for span in &spans {
        assert_eq!((text(span, "traceId").len(), text(span, "spanId").len()), (32, 16));
        let (from, to) = (text(span, "startTimeUnixNano"), text(span, "endTimeUnixNano"));
        assert!(from <= to && from.len() == to.len(), "{span}");
        assert!(places.insert(text(span, "spanId"), span).is_none(), "{span}");
    }
    let (roots, children): (Vec<_>, Vec<_>) =
        spans.iter().copied().partition(|span| span["parentSpanId"].is_null());
    for span in &children {
        let parent = places[&text(span, "parentSpanId")];
        assert_eq!(span["traceId"], parent["traceId"]);
        assert!(text(span, "startTimeUnixNano") >= text(parent, "startTimeUnixNano"));
    }
    let asked = played.sim.history().iter();
    let asked = asked.filter(|it| played.sim.records()[it.invoked.index()].at >= SECOND).count();
    assert_eq!(roots.len(), asked);
    // A request, the entries for two followers, their answers, and the answer to the client.
    assert!(children.len() > 4 * roots.len(), "{} of {}", children.len(), roots.len());
}

/// The nodes' own traces are exported as the nodes know them: as one tree, or as separate trees if
/// the context was lost.
#[test]
fn the_nodes_own_spans_are_exported_with_the_parents_that_they_knew() {
    for (without, roots, traces) in [("", 1, 1), ("without propagation\n", 6, 6)] {
        let mut played = Played::of(&format!(
            "faultline 1\npattern tracing every=0ms cache_hits=0%\n{without}\
             network latency=500us\nseed 1\nat 0.1s input c0 get\nuntil 0.3s\n"
        ));
        let exported = spans(&played.export("otlp", Time::ZERO));
        let spans: Vec<&Value> = exported.iter().map(|(_, span)| span).collect();
        assert_eq!(spans.len(), played.sim.spans().len());
        assert_eq!(spans.iter().filter(|it| it["parentSpanId"].is_null()).count(), roots);
        let ids: BTreeSet<&str> =
            spans.iter().map(|it| it["traceId"].as_str().expect("an id")).collect();
        assert_eq!(ids.len(), traces);
        let root = spans.iter().find(|it| it["name"] == "GET /profile").expect("the request");
        let at = |name: &str| root[name].as_str().and_then(|it| it.parse::<u64>().ok());
        let lasts =
            at("endTimeUnixNano").zip(at("startTimeUnixNano")).map(|(end, start)| end - start);
        assert_eq!(lasts, Some(55_000_000));
    }
}

/// The spans of an exported trace, each with the name of its node.
fn spans(text: &str) -> Vec<(String, Value)> {
    let printed: Value = serde_json::from_str(text).expect("JSON");
    let mut spans = Vec::new();
    for resource in printed["resourceSpans"].as_array().expect("resources") {
        let node = &resource["resource"]["attributes"][0]["value"]["stringValue"];
        let own = resource["scopeSpans"][0]["spans"].as_array().expect("spans");
        spans.extend(own.iter().map(|span| (node.as_str().expect("a name").into(), span.clone())));
    }
    spans
}

/// Who waits for an answer is a client of who gives it. Where nobody waits, messages have a producer and a
/// consumer.
#[test]
fn spans_tell_who_serves_whom() {
    let kinds = |text: &str| {
        let spans =
            spans(&Played::of(&format!("faultline 1\nseed 1\n{text}")).export("otlp", Time::ZERO));
        let kind = |(node, span): (String, Value)| {
            let name = span["name"].as_str().unwrap_or_default();
            let kinds = ["", "internal", "server", "client", "producer", "consumer"];
            (format!("{node} {name}"), kinds[span["kind"].as_u64().expect("a number") as usize])
        };
        spans.into_iter().map(kind).collect::<BTreeMap<String, &str>>()
    };
    let asked = "at 0.5s input c0 get\nuntil 1s\n";
    for without in ["", "without propagation\n"] {
        let kinds = kinds(&format!("pattern tracing every=0ms cache_hits=0%\n{without}{asked}"));
        assert_eq!(kinds["g0 GET /profile"], "server");
        assert_eq!((kinds["g0 call authorize"], kinds["a0 authorize"]), ("client", "server"));
    }
    let placed = "at 0.5s input c0 place 7\nuntil 1s\n";
    let kinds_of_events = kinds(&format!("pattern outbox request_every=0ms\n{placed}"));
    for (span, kind) in [
        ("c0 place 7", "client"),
        ("s0 handle command", "server"),
        ("r0 publish", "producer"),
        ("k0 take effect", "consumer"),
    ] {
        assert_eq!(kinds_of_events[span], kind, "{span}");
    }
    // Without spans of their own, the nodes' messages become spans.
    let put = "at 0.1s input n0 timeout\nat 0.5s input c0 put x=1\nuntil 1s\n";
    let kinds = kinds(&format!("pattern raft request_every=0ms\n{put}"));
    assert_eq!((kinds["c0 put x=1"], kinds["n0 ClientResponse"]), ("client", "server"));
}

/// A clock that is behind makes a service begin before it was called, as in life.
#[test]
fn each_node_tells_the_time_by_its_own_clock() {
    let begins = |clock: &str| {
        let mut played = Played::of(&format!(
            "faultline 1\npattern tracing every=0ms\nseed 1\n{clock}at 0.1s input c0 get\nuntil 0.5s\n"
        ));
        let spans = spans(&played.export("otlp", Time::ZERO)).into_iter();
        let time = |span: &Value, end: &str| span[end].as_str().and_then(|it| it.parse().ok());
        spans
            .map(|(node, span)| {
                let from: i64 = time(&span, "startTimeUnixNano").expect("a time");
                let to: i64 = time(&span, "endTimeUnixNano").expect("a time");
                (node, from, to - from)
            })
            .collect::<Vec<_>>()
    };
    let (right, wrong) = (begins(""), begins("at 0s clock u0 offset=-50ms\n"));
    assert!(right.iter().any(|(node, ..)| node == "u0"));
    for ((node, from, took), (_, by_own_clock, also_took)) in right.iter().zip(&wrong) {
        let behind = if node == "u0" { 50_000_000 } else { 0 };
        assert_eq!((from - behind, took), (*by_own_clock, also_took), "{node}");
    }
}

/// For nodes that record their own traces, the export needs no clients' operations.
#[test]
fn the_nodes_own_spans_are_enough_for_an_export() {
    let mut played = Played::of("faultline 1\npattern tracing every=100ms\nuntil 1s\n");
    let otlp = FORMATS.iter().find(|it| it.id == "otlp").expect("a format");
    assert_eq!(played.excerpt(Time::ZERO).refusal(otlp), None);
    let mut idle = Played::of("faultline 1\npattern tracing every=0ms\nuntil 1s\n");
    let refusal = idle.excerpt(Time::ZERO).refusal(otlp);
    assert_eq!(refusal.as_deref(), Some("No node records a trace from 0s to 1s"));
}

/// A history has the same result after it was exported and read again.
#[test]
fn a_history_has_the_same_result_after_an_export() {
    let mut asked = 0;
    let mut forgeries = 0;
    for seed in 0..6 {
        let mut played = Played::with_faults(seed, 12);
        let history = edn::read(&played.export("jepsen", Time::ZERO)).expect("a history");
        assert_eq!(history.operations.len(), played.sim.history().len());
        let register = Register { initial: history.initial.clone() };
        let verdict = check_history(&register, &history.operations, u64::MAX);
        assert!(matches!(verdict, CheckResult::Linearizable), "seed {seed}: {verdict:?}");
        asked += history.operations.len();
        // A read of a value that was never written is not linearizable.
        let printed = played.export("jepsen", Time::ZERO);
        let read = printed.lines().find(|it| it.contains(":type :ok, :f :read"));
        if let Some((before, _)) = read.and_then(|line| line.split_once(":value")) {
            let forged =
                printed.replacen(read.expect("it is there"), &format!("{before}:value 77777}}"), 1);
            let history = edn::read(&forged).expect("a history");
            let verdict = check_history(&register, &history.operations, u64::MAX);
            assert!(matches!(verdict, CheckResult::NotLinearizable(_)), "seed {seed}");
            forgeries += 1;
        }
    }
    assert!(asked > 300 && forgeries > 0, "{asked} operations, {forgeries} forgeries");
}
