//! The figure of tracing: a request as a waterfall of spans, with the times that its machines have recorded. It shows
//! the first request whose trace is broken, or a recent one. Of a text `long|short`, the first that fits is drawn.
//! [`Traces`] follows the calls of the latest requests. The drawing comes after it, and then the flaws and captions.

use super::service::{self, Attributes};
use super::{
    CLIENT, Cluster, GATEWAY, Message, Node, Request, TraceContext, Tracing, Work, properties,
};
use common::pool_figure::{outage, silence, solid};
use common::steps::stopped;
use common::truetime::in_millis;
use pattern::figure::waterfall::{Part, Span, Waterfall};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most requests that are remembered.
const FOLLOWED: usize = 12;
/// A failed request is preferred while it is among this many that have ended last.
const RECENTLY_ENDED: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Traces {
    /// The latest requests, the oldest first.
    latest: Vec<Trace>,
    /// The first trace that breaks a property. It is the one that the verdict names.
    first_broken: Option<Trace>,
}

/// A request, and its calls in the order in which they were made. The first is the client's call to the gateway.
#[derive(Clone)]
struct Trace {
    request: Request,
    calls: Vec<Call>,
}

/// A call, and what its callee has recorded. Times are those of the machines' own clocks.
#[derive(Clone)]
struct Call {
    callee: NodeId,
    work: Work,
    /// The index of the call that the caller was handling.
    parent: Option<usize>,
    made: Time,
    /// The context in which the callee works; `None` until the call has arrived.
    context: Option<TraceContext>,
    phases: Vec<Phase>,
    ended: Option<Time>,
    has_failed: bool,
    /// Whether the callee was still at work after the parent had succeeded.
    outlives_parent: bool,
    attributes: Option<Attributes>,
}

/// A time in which the callee works, or waits for a call of its own. It lasts until the next phase.
#[derive(Clone, Copy)]
struct Phase {
    from: Time,
    is_waiting: bool,
}

/// What is wrong with a span.
struct Flaw {
    note: Chip,
    caption: String,
    /// The reason, unless the note says all.
    cause: Option<String>,
}

impl Illustrator<Tracing> for Traces {
    fn observe(&mut self, _: &Tracing, cluster: &Cluster, step: &Step<Tracing>) {
        if let Some(Node::Client(_)) = cluster.node(step.node) {
            return;
        }
        if let Some((_, &Message::Call { work: Work::Get, request, .. })) = step.received() {
            self.latest.retain(|trace| trace.request != request);
            let root = Call::new(step.node, Work::Get, None, cluster.clock(step.node));
            self.latest.push(Trace { request, calls: vec![root] });
            self.latest.drain(..self.latest.len().saturating_sub(FOLLOWED));
        }
        self.latest.iter_mut().for_each(|trace| trace.observe(cluster, step));

        // The first broken trace is kept up to date. Times are compared too, because a wiped client reuses its numbers.
        let first_broken = self.latest.iter().find(|trace| match &self.first_broken {
            Some(first) => {
                first.request == trace.request && first.calls[0].made == trace.calls[0].made
            }
            None => violation(&trace.calls, cluster).is_some(),
        });
        if let Some(trace) = first_broken {
            self.first_broken = Some(trace.clone());
        }
    }

    fn figure(&self, params: &Tracing, cluster: &Cluster) -> Figure {
        let gateway_outage = outage(cluster, Tracing::service(GATEWAY), params.clients);
        let outage = gateway_outage.or_else(|| silent_callee(cluster));

        // The broken trace comes first while traces keep breaking. Then a recent one is only added to show an outage.
        let recent = ("A recent trace", self.recent(cluster));
        let broken =
            self.first_broken.as_ref().map(|trace| ("The first broken trace", &trace.calls[..]));
        let keeps_breaking =
            self.latest.iter().any(|trace| violation(&trace.calls, cluster).is_some());
        let ((which, calls), second) = match broken {
            Some(broken) if keeps_breaking => (broken, outage.is_some().then_some(recent)),
            _ => (recent, broken),
        };

        let flaw = violation(calls, cluster).or_else(|| flaws(calls, cluster).last());
        let (flaw_caption, cause) = flaw.map(|flaw| (flaw.caption, flaw.cause)).unzip();
        let caption = outage.or(flaw_caption).unwrap_or_else(|| timing(calls, cluster));
        let mut figure =
            Figure::new(&title(which, calls), waterfall(params, cluster, calls), caption);
        if let Some((which, calls)) = second {
            figure = figure.and(&title(which, calls), waterfall(params, cluster, calls));
        }
        figure.with_cause(cause.flatten())
    }
}

impl Trace {
    /// Follows the call that the node of this event is handling for the request, and adds the calls that it makes.
    fn observe(&mut self, cluster: &Cluster, step: &Step<Tracing>) {
        let is_open = |call: &Call| call.callee == step.node && call.ended.is_none();
        let Some(index) = self.calls.iter().position(is_open) else { return };
        let parent = self.calls[index].parent.map(|parent| &self.calls[parent]);
        let has_parent_succeeded =
            parent.is_some_and(|parent| parent.ended.is_some() && !parent.has_failed);

        let now = cluster.clock(step.node);
        let service = properties::service(cluster, step.node);
        let job =
            service.and_then(|service| service.jobs.iter().find(|job| job.request == self.request));
        let call = &mut self.calls[index];
        if let Some(job) = job.filter(|job| !job.has_responded) {
            call.context = Some(job.context);
            call.outlives_parent = has_parent_succeeded;
            if call.phases.last().is_none_or(|phase| phase.is_waiting != job.is_waiting) {
                call.phases.push(Phase { from: now, is_waiting: job.is_waiting });
            }
        } else if call.context.is_some() {
            // The service has responded, or crashed.
            let is_failure =
                |(_, message): (_, &Message)| matches!(message, Message::Failure { .. });
            call.ended = Some(now);
            call.has_failed = service.is_none() || step.sent().any(is_failure);
            call.attributes = service.and_then(|service| service.attributes.0);
        }

        for (callee, message) in step.sent() {
            if let Message::Call { work, request, .. } = *message
                && request == self.request
            {
                self.calls.push(Call::new(callee, work, Some(index), now));
            }
        }
    }
}

impl Traces {
    /// The calls of the most interesting recent request: a slow one, else a failed one, a sampled one, or the last that
    /// has ended. `calls[0]` is the root span.
    fn recent(&self, cluster: &Cluster) -> &[Call] {
        let newest_first = || self.latest.iter().rev().map(|trace| &trace.calls[..]);
        let ended = || newest_first().filter(|calls| calls[0].ended.is_some());
        let failed = ended().take(RECENTLY_ENDED).find(|calls| calls[0].has_failed);
        let recorded = ended().find(|calls| calls.iter().any(Call::is_sampled));
        let best = failed.or(recorded).or(ended().next());

        // The oldest open request replaces that once it has taken more than twice as long.
        let is_slow = |root: &Call| {
            best.is_none_or(|best| root.length(cluster) > best[0].length(cluster) * 2)
        };
        let slow = newest_first().rfind(|calls| calls[0].ended.is_none() && is_slow(&calls[0]));
        slow.or(best).unwrap_or_default()
    }
}

impl Call {
    fn new(callee: NodeId, work: Work, parent: Option<usize>, made: Time) -> Call {
        Call {
            callee,
            work,
            parent,
            made,
            context: None,
            phases: Vec::new(),
            ended: None,
            has_failed: false,
            outlives_parent: false,
            attributes: None,
        }
    }

    fn is_sampled(&self) -> bool {
        self.context.is_some_and(|context| context.sampled)
    }

    fn has_left_trace_of(&self, parent: &Call) -> bool {
        self.context.zip(parent.context).is_some_and(|(own, parent)| own.trace != parent.trace)
    }

    fn until(&self, cluster: &Cluster) -> Time {
        self.ended.unwrap_or(cluster.clock(self.callee))
    }

    fn length(&self, cluster: &Cluster) -> Duration {
        self.phases.first().map_or(Duration::ZERO, |first| self.until(cluster).since(first.from))
    }

    /// Each phase with its end, which is never before its start, even if the clock was set back.
    fn periods(&self, cluster: &Cluster) -> impl Iterator<Item = (Phase, Time)> {
        let ends = self.phases.iter().skip(1).map(|next| next.from).chain([self.until(cluster)]);
        self.phases.iter().zip(ends).map(|(phase, end)| (*phase, end.max(phase.from)))
    }

    fn own_work(&self, cluster: &Cluster) -> Duration {
        let working = self.periods(cluster).filter(|(phase, _)| !phase.is_waiting);
        Duration(working.map(|(phase, end)| end.since(phase.from).0).sum())
    }
}

// The drawing.

fn title(which: &str, calls: &[Call]) -> String {
    let Some(root) = calls.first() else { return "The spans of one request".into() };
    format!("{which}: the request at {0}|Request at {0}", in_millis(root.made))
}

fn waterfall(params: &Tracing, cluster: &Cluster, calls: &[Call]) -> Content {
    let mut spans: Vec<Span> = Vec::new();
    for call in calls {
        // A span that has started a separate trace is not indented below its caller.
        let depth = match call.parent {
            Some(parent) if !call.has_left_trace_of(&calls[parent]) => spans[parent].depth + 1,
            _ => 0,
        };
        let flaw = flaw(call, calls, cluster).map(|flaw| flaw.note);
        let parts = bar(call, calls, flaw.as_ref().map(|note| note.hue), cluster);
        let label = cluster.name(call.callee).into();
        spans.push(Span {
            node: call.callee,
            label,
            depth,
            parts,
            note: note(call, flaw, cluster),
        });
    }
    if spans.is_empty() {
        let node = Tracing::service(GATEWAY);
        let (label, note) = (cluster.name(node).into(), solid("no request yet", Hue::Quiet));
        spans.push(Span { node, label, depth: 0, parts: Vec::new(), note });
    }

    // The axis is a quarter longer than the work of a request that misses the cache.
    let Tracing { gateway, auth, redis, user, cache, database, .. } = *params;
    let work = gateway + auth + redis + user + cache + database;
    let length = Duration(work.0 / 4 * 5).max(ms(1));
    let from = spans.iter().flat_map(|span| &span.parts).map(|part| part.from).min();
    let legend = vec![
        solid("own work", Hue::Leading),
        Chip::new("waiting for a call", Hue::Leading, Fill::Light),
    ];
    let from = from.unwrap_or(Time::ZERO);
    Content::Waterfall(Waterfall { spans, from, length, deadline: None, legend })
}

fn bar(call: &Call, calls: &[Call], flaw_hue: Option<Hue>, cluster: &Cluster) -> Vec<Part> {
    // A call that has not arrived only gets a bar if it counts as missing. That shows how long its caller has waited.
    if call.context.is_none() {
        let from = call.made;
        let to = call.parent.map_or(from, |parent| calls[parent].until(cluster)).max(from);
        return collect(flaw_hue.map(|hue| Part { from, to, hue, fill: Fill::Dashed }));
    }
    let hue = flaw_hue.unwrap_or(if call.is_sampled() { Hue::Leading } else { Hue::Quiet });
    collect(call.periods(cluster).map(|(phase, to)| {
        let fill = if phase.is_waiting { Fill::Light } else { Fill::Solid };
        Part {
            from: phase.from,
            to,
            hue,
            fill: if call.is_sampled() { fill } else { Fill::Dashed },
        }
    }))
}

/// The text beside a bar: its flaw or its duration, and its attributes if they fit.
fn note(call: &Call, flaw: Option<Chip>, cluster: &Cluster) -> Chip {
    let took = rounded(call.length(cluster));
    let usual = match call.context {
        None => "called".into(),
        Some(context) if !context.sampled => "not sampled".into(),
        Some(_) => format!("{}: {took}|{took}", call.work.word()),
    };
    let mut note = flaw.unwrap_or(solid(usual, Hue::Quiet));
    if let Some(attributes) = call.attributes
        && note.hue != Hue::Violation
    {
        // The gateway's short form gets none, because in a small figure it would cover the bar.
        let forms = note.text.split('|').take(if call.parent.is_some() { 2 } else { 1 });
        let forms = forms.map(|form| format!("{form} · {attributes}"));
        note.text = join(forms.chain([note.text.clone()]), "|");
    }
    note
}

// The flaws, and the captions.

fn flaws(calls: &[Call], cluster: &Cluster) -> impl Iterator<Item = Flaw> {
    calls.iter().filter_map(|call| flaw(call, calls, cluster))
}

/// The first flaw that breaks a property.
fn violation(calls: &[Call], cluster: &Cluster) -> Option<Flaw> {
    flaws(calls, cluster).find(|flaw| flaw.note.hue == Hue::Violation)
}

fn flaw(call: &Call, calls: &[Call], cluster: &Cluster) -> Option<Flaw> {
    let parent = call.parent.map(|index| &calls[index]);
    let Some(context) = call.context else { return missing_span(call, parent?, cluster) };
    let root = calls[0].context?;
    let [name, caller, gateway] =
        [call, parent.unwrap_or(call), &calls[0]].map(|call| cluster.name(call.callee));
    let early = call.phases.first().map_or(Duration::ZERO, |first| call.made.since(first.from));
    let no_context = || format!("{caller} called {name} without passing on the trace context");

    let (note, words, cause): (String, _, _);
    if context.sampled && context.trace != root.trace {
        note = format!("separate trace {:04x}|separate trace|new trace", context.trace as u16);
        words = "got no trace context, so its span starts a separate trace";
        cause = no_context();
    } else if context.sampled && !root.sampled {
        note = "recorded without a root|no root".into();
        words = "recorded a span of a request that the gateway did not sample";
        cause =
            format!("{name} decided for itself to sample the request, although {gateway} had not");
    } else if root.sampled && !context.sampled {
        note = "span missing|missing".into();
        words = "did not record its span, so the trace has a gap";
        // A call without a context brings no sampling decision either.
        let own =
            format!("{name} decided for itself not to sample the request, although {gateway} had");
        cause = if context.trace == root.trace { own } else { no_context() };
    } else if context.sampled && call.outlives_parent {
        note = "outlives its parent|too late".into();
        words = "kept working on the request after its parent span had ended";
        cause = format!("{caller} responded without waiting for its call to {name}");
    } else if context.sampled && early > Duration::ZERO {
        note = "starts before its parent|too early".into();
        words = "seems to start before it was called, because the clocks differ";
        cause =
            format!("the clock of {name} is {} or more behind that of {caller}", rounded(early));
    } else if call.has_failed {
        let words = "could not finish its part of the request, so its span has failed";
        let caption = format!("{name} {words}");
        return Some(Flaw { note: solid("failed", Hue::Bad), caption, cause: None });
    } else {
        return None;
    }
    let caption = format!("{name} {words}");
    Some(Flaw { note: solid(note, Hue::Violation), caption, cause: Some(cause) })
}

/// A call that has not arrived counts as missing once its caller has failed, or while its callee cannot respond.
fn missing_span(call: &Call, parent: &Call, cluster: &Cluster) -> Option<Flaw> {
    if !parent.has_failed && silence(cluster, parent.callee, call.callee).is_none() {
        return None;
    }
    let name = cluster.name(call.callee);
    let words = "has not responded, and the trace ends at its caller's span";
    let cause =
        stopped(cluster, call.callee).map(|state| format!("{name} {state}, so it records no span"));
    Some(Flaw { note: solid("no span", Hue::Bad), caption: format!("{name} {words}"), cause })
}

/// A caption about the first service that cannot respond to its caller.
fn silent_callee(cluster: &Cluster) -> Option<String> {
    use service::Step::{Call, CallLast, CallOnMiss};
    for role in GATEWAY..CLIENT {
        for step in service::steps(role) {
            let (Call(callee, _) | CallLast(callee, _) | CallOnMiss(callee, _)) = *step else {
                continue;
            };
            let [caller, callee] = [role, callee].map(Tracing::service);
            if let Some(why) = silence(cluster, caller, callee) {
                let (callee, caller) = (cluster.name(callee), cluster.name(caller));
                return Some(format!("{callee} {why}, so a trace that needs it ends at {caller}"));
            }
        }
    }
    None
}

/// A caption about where the time of a request has gone.
fn timing(calls: &[Call], cluster: &Cluster) -> String {
    let Some(slowest) = calls.iter().max_by_key(|call| call.own_work(cluster)) else {
        return "No request has reached the gateway yet".into();
    };
    let total = rounded(calls[0].length(cluster));
    let has_ended = calls[0].ended.is_some();
    if !has_ended
        && let Some(in_flight) = calls.iter().find(|call| call.context.is_none())
        && let Some(parent) = in_flight.parent
    {
        let [caller, callee] = [calls[parent].callee, in_flight.callee].map(|id| cluster.name(id));
        return format!(
            "The request has taken {total}, and the call from {caller} has not reached {callee}"
        );
    }
    let verb = if has_ended { "took" } else { "has taken" };
    let (name, own) = (cluster.name(slowest.callee), rounded(slowest.own_work(cluster)));
    format!("The request {verb} {total}, and {name} spent the most time on it: {own}")
}

/// A duration to the nearest millisecond, unless it is shorter.
fn rounded(duration: Duration) -> Duration {
    if duration < ms(1) { duration } else { ms((duration.0 + 500) / 1_000) }
}
