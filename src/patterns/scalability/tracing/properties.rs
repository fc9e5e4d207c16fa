//! What tracing guarantees about the spans of a request: they form one trace with one root, children end before their
//! parents, and all of them are recorded or none. Most checks look at the job that a service has just started.
//! A *job* is a service's handling of one call. It has a span if it is sampled.
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test. The table comes first, then the
//! [`Audit`] that the checks keep, the checks of spans, and the liveness checks.

use super::client::{Client, REQUEST_TIMEOUT};
use super::service::{Job, Service, Step, steps};
use super::view::span_number;
use super::{AUTH, Cluster, GATEWAY, Kind, Node, Request, Tracing, USER};
use common::goodput::idle;
use kernel::ids::SpanId;
use kernel::prose::exact_duration;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Tracing>];

    /// Context propagation: all spans of a request belong to one trace
    "one-trace" from "Sigelman et al. 2010, 2.1; W3C Trace Context, 2.2": always(one_trace)
        .only_if(WITH_SAMPLES, has_samples)
        .exercised_when(has_child).until_then(NO_CHILD);

    /// Only the gateway's span has no parent
    "one-root" from "Sigelman et al. 2010, 2.1": always(one_root)
        .only_if(WITH_SAMPLES, has_samples)
        .exercised_when(has_child).until_then(NO_CHILD);

    /// A span that succeeds ends after its children
    "nested" from "Sigelman et al. 2010, 2.1": always(nested)
        .only_if(WITH_SAMPLES, has_samples)
        .exercised_when(|_, _, cluster, id| {
            cluster.received(Kind::Response) && service(cluster, id).is_some_and(|service| !service.succeeded.is_empty())
        })
        .until_then("no span with children has succeeded");

    /// Head sampling: a request is traced everywhere or nowhere
    "whole-traces" from "W3C Trace Context, 3.2.2.5.1: Sampled flag": always(whole_traces)
        .exercised_when(|_, _, cluster, id| new_inner_job(cluster, id).is_some())
        .until_then("no request has passed the gateway");

    /// Every request gets a response or times out
    "answered" from "Nygard 2018, Timeouts: every call ends":
        each(outstanding: waiting, sentence: response_awaited, within: |_| REQUEST_TIMEOUT + secs(1))
        .also_under_faults_if(has_healthy_clients);

    /// No clock skew: by the machines' own clocks, no child span starts before its parent
    "clocks-agree" from "Sigelman et al. 2010, 2.1: clock skew":
        always(clocks_agree)
        .only_if(WITH_SAMPLES, has_samples)
        .exercised_when(has_child).until_then(NO_CHILD),
        limitation "each span has the times of its own machine, and nothing corrects their skew";

    /// Requests succeed while all services are healthy
    "requests-succeed" from "Nygard 2018, chapter 5: Timeouts":
        each(
            outstanding: success_count,
            sentence: success_awaited,
            within: |params: &Tracing| idle(params.every),
            backlog: succeeds_within,
        )
        .only_if("only if clients keep sending requests", |params| params.every > Duration::ZERO)
        .exercised_when(|_, _, cluster, id| successes(cluster, id) > 0).until_then("no request has succeeded")
        .assumes(timeouts_suffice);
}

const WITH_SAMPLES: &str = "only if requests are sampled";
const NO_CHILD: &str = "no service behind the gateway has recorded a span";

fn has_samples(params: &Tracing) -> bool {
    params.sample > Ppm(0)
}

/// Whether a service behind the gateway has just opened a span.
fn has_child(_: &Tracing, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    new_inner_job(cluster, id).is_some_and(|job| job.span.is_some())
}

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The latest requests that have reached the gateway.
    roots: Vec<Root>,
}

/// The trace that the gateway has started for a request.
#[derive(Clone, Debug, Hash)]
struct Root {
    request: Request,
    trace: u32,
    sampled: bool,
}

/// How many requests are remembered. Earlier ones have ended.
const REMEMBERED: usize = 32;

impl Audit {
    /// The root of a job's request, if it is known. The gateway's job for a new request is remembered as its root;
    /// there is nothing to compare that job with, so the result is `None`.
    fn root_of(&mut self, id: NodeId, job: &Job) -> Option<&Root> {
        let index = self.roots.iter().position(|root| root.request == job.request);
        if index.is_none() && id == Tracing::service(GATEWAY) {
            if self.roots.len() == REMEMBERED {
                self.roots.remove(0);
            }
            let (trace, sampled) = (job.context.trace, job.span.is_some());
            self.roots.push(Root { request: job.request, trace, sampled });
        }
        index.map(|index| &self.roots[index])
    }
}

fn one_trace(_: &Tracing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(job) = new_job(cluster, id).filter(|job| job.context.sampled) else { return Ok(()) };
    let trace = job.context.trace;
    let other_root = audit.root_of(id, job).filter(|root| root.trace != trace);
    cluster.violation_if(other_root, |Root { trace: other, .. }| {
        let (work, name) = (job.work.word(), cluster.name(id));
        format!(
            "broken trace: “{work}” at {name} is in trace {trace:08x}, but its request is in trace {other:08x}"
        )
    })
}

fn one_root(_: &Tracing, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(job) = new_inner_job(cluster, id) else { return Ok(()) };
    let (Some((span, _)), None) = (job.span, job.context.parent) else { return Ok(()) };
    let (number, work, name) = (span_number(span), job.work.word(), cluster.name(id));
    cluster.violation(format!("span {number}, “{work}” at {name}, has no parent"))
}

/// No node has an open child of a span that has just succeeded at this service.
fn nested(_: &Tracing, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(service) = service(cluster, id) else { return Ok(()) };
    for &parent in &service.succeeded {
        for node in cluster.ids() {
            let child = jobs(cluster, node).find_map(|job| open_child(job, parent));
            let Some(child) = child else { continue };
            let (child, parent, at) = (span_number(child), span_number(parent), cluster.name(node));
            return cluster.violation(format!(
                "span {parent} has ended, but its child, span {child} at {at}, is still open"
            ));
        }
    }
    Ok(())
}

/// The span of a job, or of its call, if that is still open below a span that has just ended.
fn open_child(job: &Job, parent: SpanId) -> Option<SpanId> {
    match job.span {
        Some((own, _)) if job.context.parent == Some(parent) => Some(own),
        // The parent of the call is the job's own span, which has ended with its response.
        None if job.has_responded => job.call_span,
        _ => None,
    }
}

fn whole_traces(_: &Tracing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(job) = new_job(cluster, id) else { return Ok(()) };
    let disagreeing = audit.root_of(id, job).filter(|root| root.sampled != job.span.is_some());
    cluster.violation_if(disagreeing, |root| {
        let (work, name) = (job.work.word(), cluster.name(id));
        if root.sampled {
            format!("the request is traced, but “{work}” at {name} is not")
        } else {
            format!("the request is not traced, but “{work}” at {name} is")
        }
    })
}

/// Compares the start of a new span with that of the caller's span for this call.
fn clocks_agree(_: &Tracing, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(job) = new_job(cluster, id) else { return Ok(()) };
    let Some((_, began)) = job.span else { return Ok(()) };
    let is_parent = |other: &&Job| other.number == job.callers_job && other.call_span.is_some();
    let parent = jobs(cluster, job.caller).find(is_parent);
    cluster.violation_if(parent.filter(|parent| parent.called_at > began), |parent| {
        let [name, caller] = [id, job.caller].map(|node| cluster.name(node));
        let early = exact_duration(parent.called_at.since(began));
        format!("{name} started {early} before {caller} called it, by their own clocks")
    })
}

pub(super) fn service<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Service> {
    let Node::Service(service) = cluster.node(id)? else { return None };
    Some(service)
}

fn jobs<'a>(cluster: &'a Cluster, id: NodeId) -> impl Iterator<Item = &'a Job> {
    service(cluster, id).into_iter().flat_map(|service| &service.jobs)
}

/// The job that a service has started last, while that is still at its first step.
fn new_job<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Job> {
    service(cluster, id)?.jobs.last().filter(|job| job.step == 0)
}

/// The new job of a service behind the gateway.
fn new_inner_job<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Job> {
    if id == Tracing::service(GATEWAY) { None } else { new_job(cluster, id) }
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

/// The clients that wait for a response, with the numbers of their requests.
fn waiting(_: &Tracing, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    collect(cluster.ids().filter_map(|id| Some((id, client(cluster, id)?.waiting?.0))))
}

fn response_awaited(_: &Tracing, cluster: &Cluster, (id, number): (NodeId, u32)) -> String {
    format!("{} waits for the response to request {number}", cluster.name(id))
}

/// Clients are the last nodes.
fn has_healthy_clients(params: &Tracing, _: &Audit, cluster: &Cluster) -> bool {
    cluster.ids().rev().take(params.clients.into()).all(|id| cluster.is_healthy(id))
}

fn successes(cluster: &Cluster, id: NodeId) -> u32 {
    client(cluster, id).map_or(0, |client| client.successes.0)
}

/// The number of requests that have succeeded. As outstanding work, it ends when the next success changes it.
fn success_count(_: &Tracing, _: &Audit, cluster: &Cluster) -> Option<u32> {
    Some(cluster.ids().map(|id| successes(cluster, id)).sum())
}

fn success_awaited(_: &Tracing, cluster: &Cluster, _: u32) -> String {
    format!("clients wait for a request to {} to succeed", cluster.name(Tracing::service(GATEWAY)))
}

/// The longest time of a call to the service of a role.
fn call_time(params: &Tracing, role: u8, network: Network) -> Duration {
    let time = |step: &Step| match *step {
        Step::Work => params.work_time(role),
        Step::Call(next, _) | Step::CallOnMiss(next, _) | Step::CallLast(next, _) => {
            call_time(params, next, network)
        }
    };
    steps(role).iter().fold(network.round_trip(), |sum, step| sum + time(step))
}

/// Assumes that healthy services respond within all timeouts.
fn timeouts_suffice(params: &Tracing, network: Network) -> Result<(), String> {
    let [request, user, auth] = [GATEWAY, USER, AUTH].map(|role| call_time(params, role, network));
    longer("timeout", params.timeout, "a call may take", user.max(auth))?;
    if request < REQUEST_TIMEOUT {
        return Ok(());
    }
    Err(format!("clients time out after {REQUEST_TIMEOUT}, and a request may take {request}"))
}

/// A call and a response for each of the six services.
const MESSAGES_PER_REQUEST: u16 = 12;

/// Time for the request that a fault has struck, and for those that lose one of their messages.
fn succeeds_within(params: &Tracing, cluster: &Cluster) -> Duration {
    (REQUEST_TIMEOUT + params.every) * (1 + cluster.network().attempts(MESSAGES_PER_REQUEST))
}
