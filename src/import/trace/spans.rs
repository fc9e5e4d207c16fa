//! Reads the spans of OpenTelemetry's JSON, also one object a line, and of Jaeger's.

use std::hash::Hasher;

use kernel::digest::Digest;

use crate::json;
use crate::names::{has_word_prefix, name, split};
use crate::value::Value;

/// Services beyond this limit are merged into the last one.
pub const MAX_SERVICES: usize = 250;

/// The span kind of OpenTelemetry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanKind {
    Internal,
    Server,
    Client,
    Producer,
    Consumer,
}

/// The callee of a leaf span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Peer {
    /// A database, and whether it is written.
    Store(String, bool),
    /// A broker, and the kind of event.
    Broker(String, String),
    /// Something else.
    Other(String),
}

/// A span. Times are in microseconds.
pub struct TraceSpan {
    pub id: u64,
    /// The id of its parent; 0 if it has none.
    pub parent: u64,
    /// The index of its service.
    pub service: usize,
    pub name: String,
    pub kind: SpanKind,
    pub start: u64,
    pub end: u64,
    pub failed: bool,
    pub peer: Peer,
}

/// A service, with the names of its nodes.
pub struct Service {
    pub name: String,
    pub instances: Vec<String>,
}

/// All spans of a text.
#[derive(Default)]
pub struct Spans {
    pub services: Vec<Service>,
    pub all: Vec<TraceSpan>,
}

/// Reads all spans.
pub fn read(text: &str) -> Result<Spans, String> {
    let mut spans = Spans::default();
    for value in json::read(text) {
        let value = value?;
        let whole = std::slice::from_ref(&value);
        for it in if value.items().is_empty() { whole } else { value.items() } {
            spans.read_resources(it);
            let traces = it.get("data").items();
            for trace in if traces.is_empty() { std::slice::from_ref(it) } else { traces } {
                spans.read_jaeger(trace);
            }
        }
    }
    Ok(spans)
}

/// The value of an attribute. Jaeger writes it as it is, OpenTelemetry with its type.
fn attribute<'a>(attributes: &'a Value, key: &str) -> &'a str {
    let found = attributes.items().iter().find(|it| it.get("key").text() == key);
    let value = found.map_or(&Value::NULL, |it| it.get("value"));
    value.fields().first().map_or(value, |(_, value)| value).text()
}

/// The first of several attributes that can be a name.
fn named<'a>(attributes: &'a Value, keys: &[&str]) -> Option<&'a str> {
    keys.iter().map(|key| attribute(attributes, key)).find(|it| name(it).is_some())
}

/// The key of a span: spans of different traces may have the same id.
fn id(trace: &str, span: &str) -> u64 {
    if span.bytes().all(|byte| byte == b'0') {
        return 0;
    }
    let mut digest = Digest::EMPTY;
    digest.write(trace.as_bytes());
    digest.write(span.as_bytes());
    digest.finish().max(1)
}

impl Spans {
    fn service(&mut self, name: &str, attributes: &Value) -> usize {
        let name = if name.is_empty() { "service" } else { name };
        let known = self.services.iter().position(|it| it.name == name);
        let index = known.unwrap_or(self.services.len().min(MAX_SERVICES - 1));
        if index == self.services.len() {
            self.services.push(Service { name: name.into(), instances: Vec::new() });
        }
        let node =
            named(attributes, &["service.instance.id", "k8s.pod.name", "host.name", "hostname"]);
        let instances = &mut self.services[index].instances;
        if let Some(node) =
            node.filter(|node| instances.len() < 100 && !instances.iter().any(|it| it == node))
        {
            instances.push(node.into());
        }
        index
    }

    /// Reads spans of OpenTelemetry, which are grouped by service and by library.
    fn read_resources(&mut self, value: &Value) {
        for resource in value.get("resourceSpans").items() {
            let attributes = resource.get("resource").get("attributes");
            let service = self.service(attribute(attributes, "service.name"), attributes);
            let scopes =
                ["scopeSpans", "instrumentationLibrarySpans"].map(|key| resource.get(key).items());
            for span in scopes.concat().iter().flat_map(|scope| scope.get("spans").items()) {
                let text = |key| span.get(key).text();
                let time = |key| text(key).parse::<u64>().unwrap_or(0) / 1_000;
                let kind = match text("kind") {
                    "2" | "SPAN_KIND_SERVER" => SpanKind::Server,
                    "3" | "SPAN_KIND_CLIENT" => SpanKind::Client,
                    "4" | "SPAN_KIND_PRODUCER" => SpanKind::Producer,
                    "5" | "SPAN_KIND_CONSUMER" => SpanKind::Consumer,
                    _ => SpanKind::Internal,
                };
                let trace = text("traceId");
                let (start, end) = (time("startTimeUnixNano"), time("endTimeUnixNano"));
                self.all.push(TraceSpan {
                    id: id(trace, text("spanId")),
                    parent: id(trace, text("parentSpanId")),
                    service,
                    name: text("name").into(),
                    kind,
                    start,
                    end: end.max(start),
                    failed: matches!(
                        span.get("status").get("code").text(),
                        "2" | "STATUS_CODE_ERROR"
                    ),
                    peer: peer(span.get("attributes"), text("name"), kind),
                });
            }
        }
    }

    /// Reads a trace of Jaeger.
    fn read_jaeger(&mut self, trace: &Value) {
        for span in trace.get("spans").items() {
            let process = trace.get("processes").get(span.get("processID").text());
            let service = self.service(process.get("serviceName").text(), process.get("tags"));
            let tags = span.get("tags");
            let kind = match attribute(tags, "span.kind") {
                "server" => SpanKind::Server,
                "client" => SpanKind::Client,
                "producer" => SpanKind::Producer,
                "consumer" => SpanKind::Consumer,
                _ => SpanKind::Internal,
            };
            let text = |key| span.get(key).text();
            let time = |key| text(key).parse::<u64>().unwrap_or(0);
            let parent = span.get("references").items().first();
            let parent = parent.map_or(text("parentSpanID"), |it| it.get("spanID").text());
            let start = time("startTime");
            self.all.push(TraceSpan {
                id: id(text("traceID"), text("spanID")),
                parent: id(text("traceID"), parent),
                service,
                name: text("operationName").into(),
                kind,
                start,
                end: start.saturating_add(time("duration")),
                failed: attribute(tags, "error") == "true",
                peer: peer(tags, text("operationName"), kind),
            });
        }
    }
}

/// What the attributes of a span say about the other side.
fn peer(attributes: &Value, span: &str, kind: SpanKind) -> Peer {
    if let Some(system) = named(attributes, &["db.system.name", "db.system"]) {
        let keys = ["peer.service", "db.namespace", "db.name", "db.system.name", "db.system"];
        let operation = ["db.operation.name", "db.operation", "db.query.text", "db.statement"];
        let operation = named(attributes, &operation).unwrap_or(span);
        let first = split(operation).into_iter().next().unwrap_or_default();
        let writes = "insert update delete upsert replace create set hset hmset put del incr expire add sadd lpush \
                      rpush zadd save write";
        let name = named(attributes, &keys).unwrap_or(system);
        return Peer::Store(name.into(), writes.split_whitespace().any(|it| first == it));
    }
    let system = named(attributes, &["messaging.system"]);
    if system.is_some() || matches!(kind, SpanKind::Producer | SpanKind::Consumer) {
        let keys = ["messaging.destination.name", "messaging.destination", "messaging.kafka.topic"];
        let words = split(span);
        let own = |word: &&String| {
            !has_word_prefix(word, "publish send receiv process consum deliver creat")
        };
        let event = words.iter().filter(own).map(String::as_str).collect::<Vec<_>>().join(" ");
        let event = named(attributes, &keys).map_or(event, str::to_string);
        return Peer::Broker(system.unwrap_or("events").into(), event);
    }
    let keys = ["peer.service", "server.address", "net.peer.name", "http.host", "rpc.service"];
    if let Some(found) = named(attributes, &keys) {
        return Peer::Other(found.into());
    }
    let address = named(attributes, &["url.full", "http.url"]).unwrap_or_default();
    let host = address.split("//").nth(1).and_then(|rest| rest.split(['/', ':', '?']).next());
    Peer::Other(host.unwrap_or(span).into())
}
