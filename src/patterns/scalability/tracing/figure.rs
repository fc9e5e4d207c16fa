//! The figure of tracing: the latest request as a waterfall, with the times that its machines have recorded.

use super::attributes::Attributes;
use super::service::{self, Job};
use super::{CLIENT, GATEWAY, Message, Node, Request, Tracing, Work};
use common::pool_figure::{outage, silence, solid};
use pattern::figure::waterfall::{Part, Span, Waterfall};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most requests that are remembered.
const FOLLOWED: usize = 12;

#[derive(Clone, Default)]
pub(super) struct Traces {
    /// The latest requests, the oldest first, each with its calls in the order of a tree.
    requests: Vec<(Request, Vec<Call>)>,
}

/// A call, and what its callee has recorded. Times are those of the machines' clocks.
#[derive(Clone)]
struct Call {
    node: NodeId,
    work: Work,
    /// The index of its caller's own call.
    parent: Option<usize>,
    /// When it was made.
    made: Time,
    /// Its trace and whether that is sampled, once it has arrived.
    trace: Option<(u32, bool)>,
    /// When the callee began to work or to wait, and whether it waits.
    phases: Vec<(Time, bool)>,
    /// When it ended, and whether it succeeded.
    ended: Option<(Time, bool)>,
    /// Whether it was at work after its parent had succeeded.
    outlives: bool,
    /// Those of its span, once that has ended.
    attributes: Option<Attributes>,
}

/// What is wrong with a span: its note, and the rest of a sentence that begins with its node.
type Flaw = (Chip, &'static str);

impl Illustrator<Tracing> for Traces {
    fn observe(&mut self, _: &Tracing, cluster: &Cluster<Tracing>, step: &Step<Tracing>) {
        let (node, now) = (step.node, cluster.clock(step.node));
        let call = |node, work, parent| Call {
            node,
            work,
            parent,
            made: now,
            trace: None,
            phases: Vec::new(),
            ended: None,
            outlives: false,
            attributes: None,
        };
        let (jobs, attributes): (&[Job], _) = match cluster.node(node) {
            Some(Node::Service(service)) => (&service.jobs, service.attributes.0),
            Some(Node::Client(_)) => return,
            None => (&[], None),
        };
        if let Some((_, &Message::Call { work: Work::Get, request, .. })) = step.received() {
            self.requests.retain(|it| it.0 != request);
            if self.requests.len() == FOLLOWED {
                self.requests.remove(0);
            }
            self.requests.push((request, vec![call(node, Work::Get, None)]));
        }
        let has_failed = cluster.node(node).is_none()
            || step.sent().any(|it| matches!(it.1, Message::Failure { .. }));
        for (own, calls) in &mut self.requests {
            let Some(index) = calls.iter().position(|it| it.node == node && it.ended.is_none())
            else {
                continue;
            };
            let is_orphan =
                calls[index].parent.is_some_and(|it| calls[it].ended.is_some_and(|it| it.1));
            let (it, job) = (&mut calls[index], jobs.iter().find(|it| it.request == *own));
            match job.filter(|it| !it.answered) {
                Some(job) => {
                    (it.trace, it.outlives) =
                        (Some((job.context.trace, job.context.sampled)), is_orphan);
                    if it.phases.last().is_none_or(|it| it.1 != job.waits) {
                        it.phases.push((now, job.waits));
                    }
                }
                None if it.trace.is_some() => {
                    (it.ended, it.attributes) = (Some((now, !has_failed)), attributes)
                }
                None => {}
            }
            for (to, message) in step.sent() {
                if let Message::Call { work, request, .. } = *message
                    && request == *own
                {
                    calls.push(call(to, work, Some(index)));
                }
            }
        }
    }

    fn figure(&self, it: &Tracing, cluster: &Cluster<Tracing>) -> Figure {
        let (gateway, calls) = (Tracing::service(GATEWAY), self.shown(cluster));
        let mut spans: Vec<Span> = Vec::new();
        let mut sentence = outage(cluster, gateway, it.clients);
        let mut flaws = Vec::new();
        for call in calls {
            let (name, flaw) = (cluster.name(call.node), call.flaw(calls, cluster));
            let is_root = call.parent.is_some_and(|it| {
                calls[it].trace.zip(call.trace).is_some_and(|it| it.0.0 != it.1.0)
            });
            let depth = call.parent.filter(|_| !is_root).map_or(0, |it| spans[it].depth + 1);
            let (parts, took) =
                (call.parts(calls, flaw.as_ref(), cluster), rounded(call.length(cluster)));
            let usual = match call.trace {
                None => "called".into(),
                Some((_, false)) => "not sampled".into(),
                Some(_) => format!("{}: {took}|{took}", call.work.name()),
            };
            flaws.extend(flaw.as_ref().map(|it| (it.0.hue, format!("{name} {}", it.1))));
            let mut note = flaw.map_or(solid(usual, Hue::Quiet), |it| it.0);
            if let Some(attributes) = call.attributes.filter(|_| note.hue != Hue::Violation) {
                // In a small figure, a note of the gateway would cover its bar.
                let forms = note.text.split('|').take(if call.parent.is_some() { 2 } else { 1 });
                let forms = forms.map(|it| format!("{it} · {attributes}"));
                note.text = join(forms.chain([note.text.clone()]), "|");
            }
            spans.push(Span { node: call.node, label: name.into(), depth, parts, note });
        }
        let worst = flaws.iter().find(|it| it.0 == Hue::Violation).or(flaws.last());
        sentence = sentence
            .or_else(|| broken_call(cluster))
            .or(worst.map(|it| it.1.clone()))
            .or_else(|| {
                let slowest = calls.iter().max_by_key(|it| it.own_work(cluster))?;
                let (own, all) =
                    (rounded(slowest.own_work(cluster)), rounded(calls[0].length(cluster)));
                let verb = if calls[0].ended.is_some() { "took" } else { "has taken" };
                Some(format!(
                    "The request {verb} {all}, and {} spent the most time on it: {own}",
                    cluster.name(slowest.node)
                ))
            });
        if spans.is_empty() {
            let (label, note) = (cluster.name(gateway).into(), solid("no request yet", Hue::Quiet));
            spans.push(Span { node: gateway, label, depth: 0, parts: Vec::new(), note });
        }
        let from =
            spans.iter().flat_map(|it| &it.parts).map(|it| it.from).min().unwrap_or(Time::ZERO);
        let usual = it.gateway + it.auth + it.redis + it.user + it.cache + it.database;
        let legend = vec![
            solid("own work", Hue::Leading),
            Chip::new("waiting for a call", Hue::Leading, Fill::Light),
        ];
        let waterfall = Waterfall {
            spans,
            from,
            length: Duration(usual.0 / 4 * 5).max(ms(1)),
            deadline: None,
            legend,
        };
        let sentence = sentence.unwrap_or_else(|| "No request has reached the gateway yet".into());
        Figure::new("The spans of one request", Content::Waterfall(waterfall), sentence)
    }
}

impl Traces {
    /// The last request that has ended, if possible one that has just failed or has a span; or a later one while it takes much longer.
    fn shown(&self, cluster: &Cluster<Tracing>) -> &[Call] {
        let all = || self.requests.iter().map(|it| &it.1[..]);
        let ended = || all().filter(|it| it[0].ended.is_some());
        let is_recorded = |calls: &&[Call]| calls.iter().any(|it| it.trace.is_some_and(|it| it.1));
        let has_failed = |calls: &&[Call]| calls[0].ended.is_some_and(|it| !it.1);
        let failed = ended().rev().take(3).find(has_failed);
        let last = failed.or(ended().rfind(is_recorded)).or(ended().next_back());
        let is_slow = |it: &[Call]| {
            last.is_none_or(|last| it[0].length(cluster) > last[0].length(cluster) * 2)
        };
        all().find(|it| it[0].ended.is_none() && is_slow(it)).or(last).unwrap_or_default()
    }
}

impl Call {
    fn until(&self, cluster: &Cluster<Tracing>) -> Time {
        self.ended.map_or(cluster.clock(self.node), |it| it.0)
    }

    fn length(&self, cluster: &Cluster<Tracing>) -> Duration {
        self.phases.first().map_or(Duration::ZERO, |it| self.until(cluster).since(it.0))
    }

    /// The start and the end of each phase, and whether the callee waits in it.
    fn periods(&self, cluster: &Cluster<Tracing>) -> Vec<(Time, Time, bool)> {
        let ends = self.phases.iter().skip(1).map(|it| it.0).chain([self.until(cluster)]);
        collect(
            self.phases.iter().zip(ends).map(|(&(from, waits), to)| (from, to.max(from), waits)),
        )
    }

    fn own_work(&self, cluster: &Cluster<Tracing>) -> Duration {
        Duration(self.periods(cluster).iter().filter(|it| !it.2).map(|it| it.1.since(it.0).0).sum())
    }

    fn parts(&self, calls: &[Call], flaw: Option<&Flaw>, cluster: &Cluster<Tracing>) -> Vec<Part> {
        let Some((_, is_sampled)) = self.trace else {
            let to = self.parent.map_or(self.made, |it| calls[it].until(cluster)).max(self.made);
            return collect(flaw.map(|it| Part {
                from: self.made,
                to,
                hue: it.0.hue,
                fill: Fill::Dashed,
            }));
        };
        let hue = flaw.map_or(if is_sampled { Hue::Leading } else { Hue::Quiet }, |it| it.0.hue);
        let fill = |waits| match is_sampled {
            false => Fill::Dashed,
            true if waits => Fill::Light,
            true => Fill::Solid,
        };
        collect(self.periods(cluster).into_iter().map(|(from, to, waits)| Part {
            from,
            to,
            hue,
            fill: fill(waits),
        }))
    }

    fn flaw(&self, calls: &[Call], cluster: &Cluster<Tracing>) -> Option<Flaw> {
        let parent = self.parent.map(|it| &calls[it]);
        let wrong = |note: &str, hue, words| Some((solid(note, hue), words));
        let Some((trace, is_sampled)) = self.trace else {
            let parent = parent?;
            let is_missing = parent.ended.is_some_and(|it| !it.1)
                || silence(cluster, parent.node, self.node).is_some();
            return wrong(
                "no span",
                Hue::Bad,
                "has not responded, and the trace ends at its caller's span",
            )
            .filter(|_| is_missing);
        };
        let (root, is_root_sampled) = calls[0].trace?;
        if trace != root {
            let note = format!("separate trace {:04x}|separate trace|new trace", trace as u16);
            wrong(
                &note,
                Hue::Violation,
                "got no trace context, so its span starts a separate trace",
            )
        } else if is_sampled && !is_root_sampled {
            wrong(
                "recorded without a root|no root",
                Hue::Violation,
                "recorded a span of a request that the gateway did not sample",
            )
        } else if is_root_sampled && !is_sampled {
            wrong(
                "span missing|missing",
                Hue::Violation,
                "did not record its span, so the trace has a gap",
            )
        } else if is_sampled && self.outlives {
            wrong(
                "outlives its parent|too late",
                Hue::Violation,
                "kept working on the request after its parent span had ended",
            )
        } else if is_sampled && self.phases.first().is_some_and(|it| it.0 < self.made) {
            wrong(
                "starts before its parent|too early",
                Hue::Violation,
                "seems to start before it was called, because the clocks differ",
            )
        } else {
            wrong(
                "failed",
                Hue::Bad,
                "could not finish its part of the request, so its span has failed",
            )
            .filter(|_| self.ended.is_some_and(|it| !it.1))
        }
    }
}

/// A sentence about a service that does not respond to its caller.
fn broken_call(cluster: &Cluster<Tracing>) -> Option<String> {
    let mut steps =
        (GATEWAY..CLIENT).flat_map(|role| service::steps(role).iter().map(move |it| (role, it)));
    steps.find_map(|(caller, step)| {
        use service::Step::{Call, CallLast, CallOnMiss};
        let (Call(callee, _) | CallLast(callee, _) | CallOnMiss(callee, _)) = *step else {
            return None;
        };
        let [caller, callee] = [caller, callee].map(Tracing::service);
        let why = silence(cluster, caller, callee)?;
        Some(format!(
            "{} {why}, so a trace that needs it ends at {}",
            cluster.name(callee),
            cluster.name(caller)
        ))
    })
}

/// A duration to the nearest millisecond, unless it is shorter.
fn rounded(duration: Duration) -> Duration {
    if duration < ms(1) { duration } else { ms((duration.0 + 500) / 1_000) }
}
