//! The traces of a design's requests, from a replay, with OpenTelemetry's semantic conventions.
//!
//! A block is a service, and each of its nodes an instance. Each attempt of a call is a span of the caller, above the
//! span of the node that serves it. Brokers have no spans, so a consumer's parent is the producer.

use std::collections::BTreeSet;
use std::hash::Hasher;

use super::{Attributes, Kind, OtlpSpan, Resources};
use crate::Excerpt;
use kernel::digest::Digest;
use kernel::ids::NodeId;
use kernel::time::Time;
use language::model::Model;
use pattern::architecture::{Architecture, Block, Kind as BlockKind};
use pattern::statistics::Phase;
use pattern::telemetry::{Event, Operation, OperationKind, Reason, Source};
use review::why::traces::{self, SpanRef, Trace, Traces};
use view::text::count;

/// The number of spans from which requests are sampled. They take about 25 MB.
const SPANS_MAX: usize = 50_000;

/// Passes on the events from the start of an excerpt to its end, or a little beyond the one for which `each` returns
/// false.
fn replay(excerpt: &Excerpt, mut each: impl FnMut(Time, NodeId, Event) -> bool) {
    let Some(mut replay) = excerpt.sim.replay(excerpt.from) else { return };
    let mut continues = true;
    while continues {
        let has_arrived = replay.advance(excerpt.to(), crate::PORTION, &mut |at, node, event| {
            continues &= at < excerpt.from || each(at, node, event);
        });
        continues &= !has_arrived;
    }
}

/// The request that a load begins with an event.
fn begun(design: &Architecture, node: NodeId, event: &Event) -> Option<u32> {
    let Event::Received { request, source: Source::Load, .. } = event else { return None };
    request.filter(|_| block(design, node).is_some_and(|it| it.kind == BlockKind::Load))
}

/// The declared block of a node. Autoscalers and the stores of idempotency keys have none.
fn block(design: &Architecture, node: NodeId) -> Option<&Block> {
    design.blocks.iter().find(|it| it.nodes.contains(&node.0))
}

/// Whether a request begins in an excerpt.
pub fn any(excerpt: &Excerpt, design: &Architecture) -> bool {
    let mut is_found = false;
    replay(excerpt, |_, node, event| {
        is_found |= begun(design, node, &event).is_some();
        !is_found
    });
    is_found
}

/// The spans of the requests that begin in an excerpt, and the nodes that they belong to.
pub(super) fn collect(
    excerpt: &mut Excerpt,
    design: &Architecture,
) -> Result<(Vec<OtlpSpan>, Resources), String> {
    let (kept, total) = sample(excerpt, design);
    let mut traces = Traces::default();
    replay(excerpt, |at, node, event| {
        let is_kept = match &event {
            Event::Received { request, .. } | Event::Called { request, .. } => {
                request.is_some_and(|it| kept.contains(&it))
            }
            Event::Affected { request, .. } => kept.contains(request),
            _ => true,
        };
        if is_kept {
            traces.add(at, node, event);
        }
        true
    });
    let model = language::model_of(excerpt.scenario.pattern, &excerpt.scenario.setup);
    let model = model.ok_or("Only designs have traces of requests")?;
    let mut spans = Vec::new();
    traces.all().for_each(|trace| convert(trace, design, &model, excerpt, &mut spans));
    let mut resources = resources(excerpt, design, &spans)?;
    if kept.len() < total {
        let billionths = kept.len() as u64 * 1_000_000_000 / total as u64;
        for (_, attributes) in &mut resources {
            attributes.push(("faultline.sampling.ratio", format!("0.{billionths:09}")));
        }
        let [kept, total] = [kept.len(), total].map(|it| count(it as u64));
        excerpt.omit(format!("The traces are a sample of {kept} of {total} requests"));
    }
    Ok((spans, resources))
}

/// The requests to export, and the number of all.
fn sample(excerpt: &Excerpt, design: &Architecture) -> (BTreeSet<u32>, usize) {
    let (mut requests, mut spans) = (Vec::new(), 0);
    replay(excerpt, |_, node, event| {
        requests.extend(begun(design, node, &event));
        let is_span =
            matches!(event, Event::Received { request: Some(_), .. } | Event::Sent { .. });
        spans += u64::from(is_span);
        true
    });
    let total = requests.len();
    let room = (total as u64 * SPANS_MAX as u64).div_ceil(spans.max(1));
    // By a hash, because every nth request could always be one of the same load.
    kernel::order::by_key(&mut requests, |request| {
        let mut digest = Digest::EMPTY;
        digest.word((*request).into());
        digest.finish()
    });
    requests.truncate(room.min(total as u64) as usize);
    (requests.into_iter().collect(), total)
}

/// The nodes that run from the start or have spans.
fn resources(
    excerpt: &Excerpt,
    design: &Architecture,
    spans: &[OtlpSpan],
) -> Result<Resources, String> {
    let mut start = excerpt.scenario.start()?;
    start.set_actions(Vec::new())?;
    start.seek(Time::ZERO)?;
    let busy: BTreeSet<NodeId> = spans.iter().map(|it| it.node).collect();
    let mut resources = Vec::new();
    for (block, metrics) in design.blocks.iter().zip(start.statistics()) {
        let running = match block.kind {
            BlockKind::Service => {
                metrics.nodes.iter().filter(|it| it.phase != Phase::Stopped).count()
            }
            _ => block.nodes.len(),
        };
        let shards = if block.kind == BlockKind::Store { block.shards.into() } else { 1 };
        for (_, node) in block.ids().enumerate().filter(|it| it.0 < running || busy.contains(&it.1))
        {
            let mut attributes = vec![
                ("service.name", block.name.clone()),
                ("service.namespace", start.info().id.into()),
                ("service.instance.id", start.names().of(node).into()),
                ("faultline.role", super::role(&*start, node).name.into()),
                ("faultline.kind", keyword(block.kind).into()),
                ("faultline.replicas", (running / shards).to_string()),
            ];
            if let Some(region) = design.region_of(node).map(|it| &design.regions[it]) {
                attributes.push(("cloud.region", region.whole.name.to_string()));
                let zone = region.zones.iter().find(|it| it.nodes.contains(&node));
                attributes.extend(zone.map(|it| ("cloud.availability_zone", it.name.to_string())));
            }
            resources.push((node, attributes));
        }
    }
    Ok(resources)
}

fn keyword(kind: BlockKind) -> &'static str {
    match kind {
        BlockKind::Load => "load",
        BlockKind::Service => "service",
        BlockKind::External => "external",
        BlockKind::Store => "store",
        BlockKind::Cache => "cache",
        BlockKind::Broker => "broker",
    }
}

/// Appends the spans of one request.
fn convert(
    trace: &Trace,
    design: &Architecture,
    model: &Model,
    excerpt: &Excerpt,
    out: &mut Vec<OtlpSpan>,
) {
    // For each span of the trace, the exported one that its children get: that of the first attempt of a call.
    let mut exported: Vec<Option<usize>> = Vec::new();
    for span in trace.refs() {
        let parent = span.parent.and_then(|it| exported[it]);
        let parent = parent.map(|it| it + span.attempt().unwrap_or(0));
        let host = block(design, span.node).filter(|it| it.kind != BlockKind::Broker);
        if host.is_none() {
            exported.push(parent);
            continue;
        }
        exported.push(Some(out.len()));
        let (kind, name, fields) = describe(span, design, model);
        let mut push = |from, to: Time, error: Option<Reason>, more: Attributes| {
            let error = error.map(Reason::word);
            let mut fields = [fields.clone(), more].concat();
            fields.extend(error.map(|it| ("error.type", it.into())));
            out.push(OtlpSpan {
                kind,
                trace: trace.request.unwrap_or_default().into(),
                index: out.len(),
                node: span.node,
                name: name.clone(),
                parent,
                from,
                to: (to != Time::NEVER).then_some(to),
                failure: error.map(String::from),
                fields,
                events: Vec::new(),
            });
        };
        if span.attempts.is_empty() {
            push(span.start, span.end, span.error, Vec::new());
        }
        for (index, attempt) in span.attempts.iter().enumerate() {
            let server = attempt.to.map(|it| excerpt.sim.names().of(it).to_string());
            let more = [
                server.map(|it| ("network.peer.address", it)),
                (index > 0).then(|| ("faultline.attempt", (index + 1).to_string())),
                attempt.is_hedged.then(|| ("faultline.hedged", "true".into())),
            ];
            // As in a client library, the first attempt includes the wait for a connection.
            let from = if index == 0 { span.start } else { attempt.start };
            push(from, attempt.end, attempt.error, more.into_iter().flatten().collect());
        }
    }
}

/// The kind, the name and the attributes of a span.
fn describe(span: SpanRef, design: &Architecture, model: &Model) -> (Kind, String, Attributes) {
    let name = span.operation.to_string();
    let method = method(&span.operation, model);
    match span.kind {
        traces::Kind::Request if span.parent.is_none() => (Kind::Client, name, Vec::new()),
        // A saga that continues after a restart.
        traces::Kind::Request => (Kind::Internal, name, Vec::new()),
        traces::Kind::Service { .. } => {
            let miss = span.is_miss.then(|| ("faultline.cache.miss", "true".into()));
            (Kind::Server, name, miss.into_iter().collect())
        }
        traces::Kind::Consumption(broker) => {
            let broker = &design.blocks[usize::from(broker)];
            (Kind::Consumer, name, messaging(broker, method, "process"))
        }
        traces::Kind::Call { callee, is_awaited } => {
            let Some(callee) = design.blocks.get(usize::from(callee)) else {
                return (Kind::Internal, name, Vec::new());
            };
            let (kind, mut fields) = call(callee, method);
            fields.extend((!is_awaited).then(|| ("faultline.async", "true".into())));
            (kind, name, fields)
        }
    }
}

/// What an operation is called within its block: `charge`, `placed`, `write`.
fn method<'a>(operation: &Operation, model: &'a Model) -> &'a str {
    match operation.kind() {
        OperationKind::Declared(index) | OperationKind::Event(index) => {
            &model.block(operation.block()).operations[usize::from(index)].name
        }
        kind => kind.verb().unwrap_or_default(),
    }
}

/// The kind and the attributes of a call.
fn call(callee: &Block, operation: &str) -> (Kind, Attributes) {
    let database = |system| {
        [
            ("db.system.name", system),
            ("db.namespace", callee.name.as_str()),
            ("db.operation.name", operation),
        ]
    };
    let fields = match callee.kind {
        BlockKind::Broker => return (Kind::Producer, messaging(callee, operation, "send")),
        BlockKind::Store => database("other_sql"),
        BlockKind::Cache => database("redis"),
        BlockKind::Load | BlockKind::Service | BlockKind::External => {
            [("rpc.system", "faultline"), ("rpc.service", &*callee.name), ("rpc.method", operation)]
        }
    };
    (Kind::Client, with_peer(callee, fields))
}

/// The attributes for an event.
fn messaging(broker: &Block, event: &str, operation: &str) -> Attributes {
    let fields = [
        ("messaging.system", "faultline"),
        ("messaging.destination.name", event),
        ("messaging.operation.type", operation),
    ];
    with_peer(broker, fields)
}

fn with_peer(peer: &Block, fields: [(&'static str, &str); 3]) -> Attributes {
    let fields = [("peer.service", peer.name.as_str())].into_iter().chain(fields);
    fields.map(|(key, value)| (key, value.into())).collect()
}
