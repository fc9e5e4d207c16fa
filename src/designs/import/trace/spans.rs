//! Reads a span of OpenTelemetry, Jaeger or Zipkin, and the service that it belongs to.

use std::collections::BTreeMap;
use std::hash::Hasher;

use kernel::digest::Digest;

use super::conventions::{Attributes, Peer};
use super::naming;
use super::unmodelled::Keys;
use crate::kind::Kind;
use crate::value::Value;

/// The service of a span whose object has not ended yet.
const PENDING: usize = usize::MAX;
/// The longest duration of a span in microseconds: a day.
const LONGEST: u64 = 86_400_000_000;
/// The most instances of a service that are told apart.
const MAX_INSTANCES: usize = 1_000;

/// What stands for the name of a service that states none.
pub const NAMELESS: &str = "unnamed service";

/// The span kind of OpenTelemetry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanKind {
    Internal,
    Server,
    Client,
    Producer,
    Consumer,
    /// It fetches messages, which other spans may process.
    Receiver,
}

/// A span. Times are in microseconds.
#[derive(Clone, Copy)]
pub struct TraceSpan {
    /// A digest of its id and that of its trace.
    pub id: u64,
    /// A digest of the id of its trace.
    pub trace: u64,
    /// The id of its parent; 0 for none.
    pub parent: u64,
    /// Where the ids of the spans that it links to begin in [`Spans::links`], and how many there are.
    pub first_link: usize,
    pub link_count: usize,
    /// Its indexes in [`Spans`].
    pub service: usize,
    pub name: usize,
    pub peer: usize,
    /// Jaeger's key of its process, among the names.
    pub process: usize,
    pub kind: SpanKind,
    /// Whether it states no kind, and only its attributes suggest a call.
    pub may_serve: bool,
    pub start: u64,
    pub end: u64,
    pub failed: bool,
    /// Whether it was still open when it was exported, so that its end means nothing.
    pub is_unfinished: bool,
    /// Whether it says that it is another attempt of an earlier call.
    pub is_repeat: bool,
    /// Whether it says that its parent does not wait for it.
    pub is_async: bool,
    /// Whether it says that it is about several messages.
    pub is_batch: bool,
    /// The share of traces like its own that were sampled, in parts per million; 0 if it does not say.
    pub sampled: u32,
}

/// What has spans.
#[derive(Default)]
pub struct Service {
    pub name: String,
    /// Its name is only unique within this. It may be empty.
    pub namespace: String,
    pub aliases: Vec<String>,
    pub instances: Vec<usize>,
    /// The zone of each instance that states one.
    pub zones: Vec<String>,
    /// What an export of Faultline says about it.
    pub kind: Option<Kind>,
    pub replicas: Option<u16>,
}

/// Numbers texts in the order in which they come.
#[derive(Default)]
pub struct Numbering {
    numbers: BTreeMap<String, usize>,
    pub texts: Vec<String>,
}

impl Numbering {
    /// The number of a text.
    pub fn of(&mut self, text: &str) -> usize {
        self.numbers.get(text).copied().unwrap_or_else(|| {
            self.numbers.insert(text.into(), self.texts.len());
            self.texts.push(text.into());
            self.texts.len() - 1
        })
    }
}

/// The spans of all files.
#[derive(Default)]
pub struct Spans {
    pub all: Vec<TraceSpan>,
    /// The ids that spans link to.
    pub links: Vec<u64>,
    /// The regions and the environments that resources state.
    pub regions: Numbering,
    pub environments: Numbering,
    pub keys: Keys,
    pub services: Vec<Service>,
    pub peers: Vec<Peer>,
    /// The names of operations, processes and instances.
    pub names: Numbering,
    service_keys: Numbering,
    peer_keys: Numbering,
    /// The number of spans without times.
    pub timeless: usize,
    pub has_zipkin_v1: bool,
}

impl TraceSpan {
    /// Its duration.
    pub fn took(&self) -> u64 {
        self.end - self.start
    }
}

/// The first of some fields that an object has.
fn field<'a>(object: &'a Value<'a>, keys: &str) -> &'a Value<'a> {
    let mut values = keys.split(' ').map(|key| object.get(key));
    values.find(|it| **it != Value::NULL).unwrap_or(&Value::NULL)
}

/// The number that an id in hexadecimal or base64 stands for.
fn decode(id: &str) -> u128 {
    const BASE64: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let base64 = || {
        let digits = id.trim_end_matches('=');
        let spare = 2 * (id.len() - digits.len());
        let (last, digits) = digits.as_bytes().split_last().filter(|_| matches!(spare, 2 | 4))?;
        let value = |digit: u8| BASE64.find(char::from(digit)).map(|it| it as u128);
        let most = digits.iter().try_fold(0, |sum, it| Some(sum << 6 | value(*it)?))?;
        Some(most << (6 - spare) | value(*last)? >> spare)
    };
    u128::from_str_radix(id, 16).ok().or_else(base64).unwrap_or_else(|| {
        let mut digest = Digest::EMPTY;
        digest.write(id.as_bytes());
        if id.is_empty() { 0 } else { digest.finish().into() }
    })
}

/// The key of a span: spans of different traces may have the same id.
fn key(trace: &str, span: &str) -> u64 {
    let (mut digest, span) = (Digest::EMPTY, decode(span));
    digest.write(&decode(trace).to_le_bytes());
    digest.write(&span.to_le_bytes());
    if span == 0 { 0 } else { digest.finish().max(1) }
}

/// When a span starts and ends, if it says so.
fn times(span: &Value) -> Option<(u64, u64)> {
    let number = |keys| field(span, keys).text().parse::<u64>().ok().filter(|it| *it > 0);
    if let Some(start) = number("startTimeUnixNano start_time_unix_nano") {
        let end = number("endTimeUnixNano end_time_unix_nano")?;
        return Some((
            start / 1_000,
            start / 1_000 + (end.saturating_sub(start) / 1_000).min(LONGEST),
        ));
    }
    let start = field(span, "startTime timestamp").text().parse::<u64>().ok()?;
    let took = number("duration");
    if start == 0 && took.is_none() {
        return None;
    }
    let start = start.min(u64::MAX / 1_000);
    Some((start, start + took.unwrap_or(0).min(LONGEST)))
}

impl Spans {
    /// Adds an object, if it is a span.
    pub fn add(&mut self, span: &Value) {
        const TRACE: &str = "traceId traceID trace_id";
        const SPAN: &str = "spanId spanID span_id";
        let text = |keys| field(span, keys).text();
        let (trace, is_zipkin) = (text(TRACE), text(SPAN).is_empty());
        let id = text(if is_zipkin { "id" } else { SPAN });
        // Log records have the ids of spans too.
        if id.is_empty() || is_zipkin && trace.is_empty() || !text("timeUnixNano").is_empty() {
            return;
        }
        let has_endpoint = |it: &Value| *it.get("endpoint") != Value::NULL;
        self.has_zipkin_v1 |= *span.get("binaryAnnotations") != Value::NULL
            || span.get("annotations").items().iter().any(has_endpoint);
        let Some((start, end)) = times(span) else { return self.timeless += 1 };
        let mut attributes = Attributes::of(field(span, "attributes tags"));
        self.keys.add(attributes.keys());
        attributes.add_endpoint(span.get("remoteEndpoint"));
        let references = span.get("references").items();
        let is_child = |it: &&Value| it.get("refType").text() != "FOLLOWS_FROM";
        let target = |it: &Value| match field(it, TRACE).text() {
            "" => key(trace, field(it, SPAN).text()),
            other => key(other, field(it, SPAN).text()),
        };
        let own = key(trace, text("parentSpanId parentSpanID parent_span_id parentId"));
        let mut parents = references.iter().filter(is_child);
        let near = parents.clone().find(|it| field(it, TRACE).text() == trace);
        let parent = near.or_else(|| parents.next()).map_or(own, target);
        let follows = references.iter().find(|it| !is_child(it)).filter(|_| parent == 0);
        let name = text("name operationName");
        let implied = attributes.implied_kind(text("kind"), name).filter(|_| parent != 0);
        let kind = implied.unwrap_or_else(|| attributes.kind(text("kind"), name));
        let is_cut = !attributes.get("faultline.unfinished").is_empty();
        let lacks_end = is_zipkin
            && text("duration").is_empty()
            && matches!(kind, SpanKind::Client | SpanKind::Server);
        let peer = attributes.peer(name, kind);
        let known = self.peer_keys.of(&peer.key());
        if known == self.peers.len() {
            self.peers.push(peer);
        }
        let status = span.get("status").get("code").text();
        let parent = follows.map_or(parent, target);
        let first_link = self.links.len();
        let linked = span.get("links").items().iter().chain(references).map(target);
        self.links.extend(linked.filter(|link| *link != 0 && *link != parent));
        self.all.push(TraceSpan {
            id: key(trace, id),
            trace: key(trace, "1"),
            parent,
            first_link,
            link_count: self.links.len() - first_link,
            service: PENDING,
            name: self.names.of(&naming::operation(name, &attributes)),
            peer: known,
            process: self.names.of(text("processID")),
            kind,
            may_serve: implied == Some(SpanKind::Client),
            start,
            end,
            // An export marks the spans that were open at its end as errors.
            failed: attributes.has_failed(status) && !is_cut,
            is_unfinished: is_cut || lacks_end,
            is_repeat: attributes.is_repeat(),
            is_async: follows.is_some() || attributes.get("faultline.async") == "true",
            is_batch: !matches!(attributes.get("messaging.batch.message_count"), "" | "0" | "1"),
            sampled: attributes.sampled(text("traceState trace_state")),
        });
    }

    /// Gives the spans from `first` on the service that their object names, if any. The outermost object is `is_last`.
    pub fn close(&mut self, first: usize, object: &Value, is_last: bool) {
        if first == self.all.len() {
            // An idle replica has a resource without spans.
            if *object.get("resource") != Value::NULL {
                self.service(object.get("resource"));
            }
            return;
        }
        let mut processes = BTreeMap::new();
        for (key, process) in object.get("processes").fields() {
            processes.insert(self.names.of(key), self.service(process).0);
        }
        let own = field(object, "resource process localEndpoint");
        let own = (is_last || *own != Value::NULL).then_some(own);
        let mut found = None;
        for at in first..self.all.len() {
            if self.all[at].service != PENDING {
                continue;
            }
            if let Some(service) = processes.get(&self.all[at].process) {
                self.all[at].service = *service;
            } else if let Some(own) = own {
                let (service, sampled) = *found.get_or_insert_with(|| self.service(own));
                self.all[at].service = service;
                if sampled > 0 {
                    self.all[at].sampled = sampled;
                }
            }
        }
    }

    /// Puts its namespace before the name of each service that shares its name with another.
    pub fn qualify_namesakes(&mut self) {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for service in &self.services {
            *counts.entry(service.name.clone()).or_default() += 1;
        }
        for service in &mut self.services {
            if counts[&service.name] > 1 && !service.namespace.is_empty() {
                service.aliases.push(service.name.clone());
                service.name = format!("{}/{}", service.namespace, service.name);
            }
        }
    }

    /// The service of a resource, a process or an endpoint, and the share of its traces that were sampled.
    fn service(&mut self, owner: &Value) -> (usize, u32) {
        let attributes = Attributes::of(field(owner, "attributes tags"));
        self.keys.add(attributes.keys());
        let workload =
            attributes.get("k8s.deployment.name k8s.statefulset.name k8s.daemonset.name");
        let named = [owner.get("serviceName").text(), attributes.get("service.name")];
        // SDKs call a service without a name `unknown_service:java`.
        let own = named.into_iter().filter(|it| !it.starts_with("unknown_service"));
        let name = own.chain([workload]).chain(named).find(|it| !it.is_empty()).unwrap_or(NAMELESS);
        let namespace = if name == NAMELESS { "" } else { attributes.get("service.namespace") };
        let index = self.service_keys.of(&format!("{namespace}\n{name}"));
        if index == self.services.len() {
            // Istio adds the namespace to a name.
            let short = name.split_once('.').map_or("", |it| it.0);
            let aliases = [workload, short].into_iter().filter(|it| !it.is_empty());
            self.services.push(Service {
                name: name.into(),
                namespace: namespace.into(),
                aliases: aliases.map(String::from).collect(),
                kind: attributes.stated_kind("faultline.kind"),
                replicas: attributes.get("faultline.replicas").parse().ok(),
                ..Service::default()
            });
        }
        let instance = match attributes
            .get("service.instance.id k8s.pod.name container.id host.name hostname ip")
        {
            "" => field(owner, "ipv4 ipv6").text(),
            instance => instance,
        };
        // Instances in different zones are different ones, even if they have no ids.
        let zone = attributes.get("cloud.availability_zone");
        let Service { instances, zones, .. } = &mut self.services[index];
        if !(instance.is_empty() && zone.is_empty()) && instances.len() < MAX_INSTANCES {
            let instance = self.names.of(if instance.is_empty() { zone } else { instance });
            if !instances.contains(&instance) {
                instances.push(instance);
                zones.extend((!zone.is_empty()).then(|| zone.to_string()));
            }
        }

        let environment = attributes.get("deployment.environment.name deployment.environment");
        for (known, name) in [
            (&mut self.regions, attributes.get("cloud.region")),
            (&mut self.environments, environment),
        ] {
            if !name.is_empty() {
                known.of(name);
            }
        }
        (index, attributes.sampled(""))
    }
}
