//! Makes a design of traces: which operations services have, what these call, in order or at the same time, and how
//! long their own work takes.
//!
//! ```text
//! stream ──► spans ──► tree ──► components, requests ──► operations ──► steps ──► work ──► loads
//! ```
//!
//! | in the trace | in the design |
//! |---|---|
//! | a service and its instances; one that only sends requests | a service with replicas and `measured=`; a load |
//! | one `service.name` in several `service.namespace`s | several services, named with their namespaces |
//! | `cloud.availability_zone` | a region, and `zone`; several `cloud.region`s or environments are only named in a remark |
//! | databases with the same product, `server.address` and `server.port` | one store, unless the host is `localhost` |
//! | a consumer's span with several links | an event for each link, with its share of the time and the calls; a remark names batches that are published, and links outside messaging |
//! | a span with `db.system.name`, `db.system`, or a statement such as `sql.query` or `cassandra.query` | a read or write of a store, or of a cache for Redis, Memcached and the like |
//! | producers and consumers, by parent, link or destination | a broker with events and consumer groups; services that together process each event once share a group |
//! | a span without a kind, but with a URL, an HTTP status, `peer.service` or `messaging.system` | a call, or a message |
//! | a span whose parent is missing | a child of the span of its trace during which it runs, or else a request of its own; a remark counts them |
//! | a call whose other side has no span | an external dependency, named by `peer.service` or its address |
//! | calls that overlap, repeat, exclude each other, or happen only sometimes | `&`, `repeat`, `if` with `else`, `if` |
//! | calls of one operation through a pool, such as ten with three at a time | rounds: `repeat` of `&`, with a comment |
//! | a call that outlasts its request, or `FOLLOWS_FROM` | `send` |
//! | errors in 20 requests or more; those that the caller tolerates, or repeats | `fail if` or `errors=`; `try`, or `retries` |
//! | `http.request.resend_count`, or `faultline.attempt` in an export | `retries`; a hedged call is sent once, with a remark |
//! | one name with clearly different latencies for different callers or paths | several operations |
//! | a service that calls itself | part of the outer request, with a remark |
//! | events that only cause each other | a load that publishes the first of them |
//!
//! Each operation's `work` is fitted so that its median latency is that of the trace. A remark names the services that
//! are expected to miss it by more than 20 %; `faultline import --compare` prints both medians. A store has one time
//! for reads and one for writes, so its slower calls can count as work of their callers. Calls that follow each other
//! during a longer call are made in parallel, with a comment. A median below 100 µs is a comment instead of
//! `measured=`. Spans that an export marks as unfinished, and Zipkin's client and server spans without a duration,
//! count only for the rate. A service without any spans is left out with a remark.
//!
//! A step makes the median number of calls, and an operation with fewer than 8 requests has a constant time; a comment
//! says so where the trace differs much from that. A design has one network latency, at most 5 ms, so a slower
//! connection counts as work of the caller. A remark names the callers for which that is more than a fifth of a
//! request.
//!
//! The rate is that of the trace, divided by its sampling probability if it states one (`ot=th:` in the trace state, or
//! Jaeger's `sampler.param`). With fewer than 5 traces, or fewer than 5 requests a second, it becomes 10 a second.
//! The loads of an export keep their rates, and regular intervals. A service keeps its 40 most frequent
//! operation names, and 120 peers without spans get a block.

mod batches;
mod components;
mod conventions;
mod fit;
mod loads;
mod naming;
mod operations;
mod requests;
mod servers;
mod spans;
mod steps;
mod stream;
mod tree;
mod unmodelled;
mod work;
mod zones;

use kernel::order::{by_key, quantile};
use kernel::prose;
use kernel::time::Duration;
use language::keys;

use crate::Context;
use crate::graph::{Act, Arrow, Graph, Meaning, Policy, Setting, Step};
use crate::kind::Kind;
use crate::source::Document;

use components::Components;
use fit::{rounded, share};
use operations::Observed;
use requests::Request;
use spans::{NAMELESS, Spans};
use steps::Evidence;
use tree::Tree;

/// The number of requests needed to estimate an error rate or a p95.
const MIN_SAMPLES: usize = 20;
/// The most alternatives of a step.
const MAX_CHOICES: usize = 7;

/// Whether a text is JSON that begins like traces.
pub fn recognises(text: &str) -> bool {
    const KEYS: &str = "resourceSpans resource_spans scopeSpans instrumentationLibrarySpans batches traceId traceID \
                        trace_id spanId spanID";
    let head = &text[..text.floor_char_boundary(1 << 20)];
    text.trim_start().starts_with(['{', '['])
        && KEYS.split(' ').any(|key| head.contains(&format!("\"{key}\"")))
}

/// Reads traces in the JSON of OpenTelemetry, Jaeger or Zipkin. A trace may be spread over several documents.
pub fn read(documents: &[Document], _: Context) -> Result<Graph, String> {
    let mut graph = Graph { title: "A design from a trace".into(), ..Graph::default() };
    let mut spans = read_spans(documents, &mut graph)?;
    spans.qualify_namesakes();
    let nameless = spans.services.iter().position(|it| it.name == NAMELESS);
    let unnamed = spans.names.of("");
    let mut tree = Tree::of(std::mem::take(&mut spans.all), &spans.links, unnamed, nameless);
    if tree.adopted > 0 {
        let adopted = prose::count(tree.adopted, "span");
        graph.remark(format!(
            "The trace lacks the parents of {adopted}; these parents are guessed from the times"
        ));
    }
    if tree.orphans > 0 {
        let orphans = prose::count(tree.orphans, "span");
        graph.remark(format!("The trace lacks the parents of {orphans}, so requests begin there"));
    }
    let mut components = Components::new(graph, &spans, &tree);
    let mut requests = requests::of(&mut tree, &mut components);
    zones::place(&mut components);
    let mut graph = components.finish();
    if spans.environments.texts.len() > 1 {
        let head = "The trace mixes several environments, whose services are one system here";
        graph.list(head, &spans.environments.texts);
    }
    spans.keys.remark(&mut graph);
    if !graph.is_too_large {
        describe(&mut graph, &mut requests);
    }
    Ok(graph)
}

/// Gives the components their operations, steps and loads.
fn describe(graph: &mut Graph, requests: &mut [Request]) {
    let operations = operations::add(graph, requests);
    let requests = &*requests;
    let network = work::network(requests, &operations);
    graph.network = Some(Duration(network));
    let head = "A design has one network latency, so slower connections count as work of";
    remark_on(graph, head, work::distant_callers(requests, network));
    let can_fail = add_errors(graph, requests, &operations);
    let (retries, crowded, hedging) = Default::default();
    let mut evidence =
        Evidence { requests, operations: &operations, can_fail, retries, crowded, hedging };
    for operation in &operations {
        if !graph.kind(operation.target.component).is_passive() {
            graph[operation.target].steps = evidence.steps(operation);
        }
    }
    let Evidence { retries, crowded, hedging, .. } = evidence;
    remark_on(graph, "Hedged calls are sent only once here", hedging);
    let head = "Some calls count as work, because an operation has no room for them";
    remark_on(graph, head, crowded);
    for ((from, to), most) in &retries {
        let settings = vec![Setting::new(keys::RETRIES, most), Setting::new(keys::BACKOFF, "none")];
        let policy = Policy {
            settings,
            why: "guess: failed calls are repeated in the trace".into(),
            ..Policy::default()
        };
        graph.connect(Arrow { policy, ..Arrow::new(*from, *to, Meaning::Uses) });
    }
    let missed = work::Fitter::run(graph, requests, &operations, &retries);
    remark_on(
        graph,
        "The median latency may differ from that of the trace by more than 20 %",
        missed,
    );
    add_measured(graph, requests);
    loads::add(graph, requests, &operations);
}

fn read_spans(documents: &[Document], graph: &mut Graph) -> Result<Spans, String> {
    let mut spans = Spans::default();
    for document in documents {
        let (known, timeless) = (spans.all.len(), spans.timeless);
        let cut = stream::read(&document.text, &mut spans).map_err(|it| document.error(it))?;
        if let Some(line) = cut {
            let sentence =
                format!("The JSON is cut off in line {line}, so its last object is left out");
            graph.remark(document.error(sentence));
        }
        let problem = match () {
            () if spans.has_zipkin_v1 => {
                "This is Zipkin's format v1; only v2 is read, as /api/v2/traces returns it"
            }
            () if spans.all.len() > known => continue,
            () if spans.timeless > timeless => {
                "The spans of this JSON have no times as OTLP, Jaeger or Zipkin write them"
            }
            () => "This JSON has no spans: expected traces as OTLP, Jaeger or Zipkin write them",
        };
        if documents.len() == 1 || spans.has_zipkin_v1 {
            return Err(document.error(problem.into()));
        }
        graph.remark(document.error(problem.into()));
    }
    if spans.all.is_empty() {
        return Err(
            "These files have no spans: expected traces as OTLP, Jaeger or Zipkin write them"
                .into(),
        );
    }
    if spans.timeless > 0 {
        graph.remark(format!(
            "Left out, because they have no times: {}",
            prose::count(spans.timeless, "span")
        ));
    }
    Ok(spans)
}

/// Adds a remark that ends with the names of some components, if there are any.
fn remark_on(graph: &mut Graph, head: &str, components: impl IntoIterator<Item = usize>) {
    let names: Vec<String> = components.into_iter().map(|it| graph.title(it)).collect();
    graph.list(head, names);
}

/// Gives stores their error rates, and names the errors that the design lacks. Returns which operations can fail.
fn add_errors(graph: &mut Graph, requests: &[Request], operations: &[Observed]) -> Vec<bool> {
    let failures = |it: &Observed| it.requests.iter().filter(|it| requests[**it].failed).count();
    // For each component: its requests, those that failed, and those of them that the design lacks.
    let mut counts = vec![(0, 0, 0); graph.components.len()];
    for operation in operations {
        let (all, failed, _) = &mut counts[operation.target.component];
        (*all, *failed) = (*all + operation.requests.len(), *failed + failures(operation));
    }
    let mut can_fail = Vec::new();
    for operation in operations {
        let component = operation.target.component;
        let (all, failed, lost) = &mut counts[component];
        let fails = match graph.kind(component) {
            Kind::Store => *failed > 0 && *all >= MIN_SAMPLES,
            Kind::Cache | Kind::Broker | Kind::Load => false,
            _ => failures(operation) > 0 && operation.requests.len() >= MIN_SAMPLES,
        };
        if fails && graph.kind(component) == Kind::Store {
            graph[operation.target]
                .steps
                .push(Step { share: share(*failed, *all), ..Act::Fail.into() });
        }
        *lost += if fails { 0 } else { failures(operation) };
        can_fail.push(fails);
    }
    let (mut rare, mut infallible) = (Vec::new(), Vec::new());
    for (component, (all, _, lost)) in graph.components.iter().zip(counts).filter(|it| it.1.2 > 0) {
        let phrase = format!("{} failed in {lost} of {all} requests", component.title());
        match component.guess.kind {
            Kind::Load => {}
            Kind::Cache | Kind::Broker => infallible.push(phrase),
            _ => rare.push(phrase),
        }
    }
    let ends = ["too few to know an error rate", "but caches and brokers have no error rate"];
    for (phrases, end) in [rare, infallible].iter().zip(ends).filter(|it| !it.0.is_empty()) {
        graph.remark(format!("{}, {end}", phrases.join(", ")));
    }
    can_fail
}

/// Gives each service its `measured=`: the median of its latencies, and their p95 if there are enough.
fn add_measured(graph: &mut Graph, requests: &[Request]) {
    let mut all = vec![Vec::new(); graph.components.len()];
    // A run's latencies leave out failed requests too.
    requests
        .iter()
        .filter(|it| !it.is_leaf && !it.failed && !it.is_unfinished)
        .for_each(|it| all[it.component].push(it.took));
    for (component, mut times) in graph.components.iter_mut().zip(all) {
        by_key(&mut times, |time| *time);
        let at = |rank| quantile(&times, rank).map(rounded);
        let (Some(median), Some(high)) = (at(500), at(950)) else { continue };
        // The setting takes no shorter times.
        if median < Duration::micros(100) {
            if component.guess.kind.is_service() {
                component.note(format!("its median in the trace is only {median}"));
            }
            continue;
        }
        let is_enough = times.len() >= MIN_SAMPLES;
        let value = if is_enough { format!("{median}/{high}") } else { median.to_string() };
        component.set(keys::MEASURED, value);
    }
}
