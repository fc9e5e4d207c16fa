//! The figure of tracing: a request as a waterfall, with the times that its machines have recorded. It is the first
//! one whose trace is broken, or else the latest.

use super::attributes::Attributes;
use super::service::{self, Job};
use super::{CLIENT, GATEWAY, Message, Node, Request, Tracing, Work};
use common::pool_figure::{outage, silence, solid};
use common::steps::stopped;
use common::truetime::in_millis;
use pattern::figure::cause::with_cause;
use pattern::figure::waterfall::{Part, Span, Waterfall};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most requests that are remembered.
const FOLLOWED: usize = 12;

#[derive(Clone, Default)]
pub(super) struct Traces {
    /// The latest requests, the oldest first, each with its calls in the order of a tree.
    requests: Vec<(Request, Vec<Call>)>,
    /// The first request whose trace breaks a property. It is the one that the verdict names.
    first_broken: Option<(Request, Vec<Call>)>,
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

/// What is wrong with a span.
struct Flaw {
    note: Chip,
    sentence: String,
    /// Why, unless its note says all.
    cause: Option<String>,
}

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

        let is_first = |(request, calls): &&(Request, Vec<Call>)| match &self.first_broken {
            // A client that has lost its disk uses its numbers again.
            Some((first, known)) => first == request && known[0].made == calls[0].made,
            None => is_broken(calls, cluster),
        };
        if let Some(first) = self.requests.iter().find(is_first) {
            self.first_broken = Some(first.clone());
        }
    }

    fn figure(&self, it: &Tracing, cluster: &Cluster<Tracing>) -> Figure {
        let latest = self.shown(cluster);
        let first = self.first_broken.as_ref().map(|(_, calls)| &calls[..]);
        let is_recent = self.requests.iter().any(|(_, calls)| is_broken(calls, cluster));
        let main = first.filter(|_| is_recent).unwrap_or(latest);

        let trouble =
            outage(cluster, Tracing::service(GATEWAY), it.clients).or_else(|| broken_call(cluster));
        let flaw = worst_flaw(main, cluster);
        let sentence = (trouble.clone())
            .or(flaw.as_ref().map(|flaw| flaw.sentence.clone()))
            .unwrap_or_else(|| timing(main, cluster));
        let title = |calls: &[Call], which: &str| match calls.first() {
            Some(root) => {
                format!("{which}: the request at {0}|Request at {0}", in_millis(root.made))
            }
            None => "The spans of one request".into(),
        };
        let (broken, recent) = ("The first broken trace", "A recent trace");

        let which = if first.is_some() && is_recent { broken } else { recent };
        let figure = Figure::new(&title(main, which), waterfall(it, cluster, main), sentence);
        let figure = match first {
            Some(first) if !is_recent => {
                figure.and(&title(first, broken), waterfall(it, cluster, first))
            }
            Some(_) if trouble.is_some() => {
                figure.and(&title(latest, recent), waterfall(it, cluster, latest))
            }
            _ => figure,
        };
        with_cause(figure, flaw.and_then(|flaw| flaw.cause))
    }
}

fn is_broken(calls: &[Call], cluster: &Cluster<Tracing>) -> bool {
    calls
        .iter()
        .filter_map(|call| call.flaw(calls, cluster))
        .any(|flaw| flaw.note.hue == Hue::Violation)
}

/// The first flaw that breaks a property, or else the last.
fn worst_flaw(calls: &[Call], cluster: &Cluster<Tracing>) -> Option<Flaw> {
    let flaws = || calls.iter().filter_map(|call| call.flaw(calls, cluster));
    flaws().find(|flaw| flaw.note.hue == Hue::Violation).or_else(|| flaws().next_back())
}

/// A sentence about where the time of a request has gone.
fn timing(calls: &[Call], cluster: &Cluster<Tracing>) -> String {
    let Some(slowest) = calls.iter().max_by_key(|call| call.own_work(cluster)) else {
        return "No request has reached the gateway yet".into();
    };
    let (own, all) = (rounded(slowest.own_work(cluster)), rounded(calls[0].length(cluster)));

    if let Some(Call { node, parent: Some(parent), .. }) =
        calls.iter().find(|call| call.trace.is_none()).filter(|_| calls[0].ended.is_none())
    {
        let [caller, callee] = [calls[*parent].node, *node].map(|id| cluster.name(id));
        return format!(
            "The request has taken {all}, and the call from {caller} has not reached {callee}"
        );
    }
    let verb = if calls[0].ended.is_some() { "took" } else { "has taken" };
    format!(
        "The request {verb} {all}, and {} spent the most time on it: {own}",
        cluster.name(slowest.node)
    )
}

fn waterfall(it: &Tracing, cluster: &Cluster<Tracing>, calls: &[Call]) -> Content {
    let mut spans: Vec<Span> = Vec::new();
    for call in calls {
        let flaw = call.flaw(calls, cluster);
        let is_root = call
            .parent
            .is_some_and(|it| calls[it].trace.zip(call.trace).is_some_and(|it| it.0.0 != it.1.0));
        let depth = call.parent.filter(|_| !is_root).map_or(0, |it| spans[it].depth + 1);
        let (parts, took) =
            (call.parts(calls, flaw.as_ref(), cluster), rounded(call.length(cluster)));
        let usual = match call.trace {
            None => "called".into(),
            Some((_, false)) => "not sampled".into(),
            Some(_) => format!("{}: {took}|{took}", call.work.name()),
        };
        let mut note = flaw.map_or(solid(usual, Hue::Quiet), |flaw| flaw.note);
        if let Some(attributes) = call.attributes.filter(|_| note.hue != Hue::Violation) {
            // In a small figure, a note of the gateway would cover its bar.
            let forms = note.text.split('|').take(if call.parent.is_some() { 2 } else { 1 });
            let forms = forms.map(|it| format!("{it} · {attributes}"));
            note.text = join(forms.chain([note.text.clone()]), "|");
        }
        spans.push(Span {
            node: call.node,
            label: cluster.name(call.node).into(),
            depth,
            parts,
            note,
        });
    }

    if spans.is_empty() {
        let node = Tracing::service(GATEWAY);
        let (label, note) = (cluster.name(node).into(), solid("no request yet", Hue::Quiet));
        spans.push(Span { node, label, depth: 0, parts: Vec::new(), note });
    }

    let from = spans.iter().flat_map(|it| &it.parts).map(|it| it.from).min().unwrap_or(Time::ZERO);
    let usual = it.gateway + it.auth + it.redis + it.user + it.cache + it.database;
    let legend = vec![
        solid("own work", Hue::Leading),
        Chip::new("waiting for a call", Hue::Leading, Fill::Light),
    ];
    Content::Waterfall(Waterfall {
        spans,
        from,
        length: Duration(usual.0 / 4 * 5).max(ms(1)),
        deadline: None,
        legend,
    })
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
                hue: it.note.hue,
                fill: Fill::Dashed,
            }));
        };
        let hue =
            flaw.map_or(if is_sampled { Hue::Leading } else { Hue::Quiet }, |flaw| flaw.note.hue);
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
        let [name, caller, gateway] =
            [self, parent.unwrap_or(self), &calls[0]].map(|call| cluster.name(call.node));
        let flaw = |note: &str, hue, words: &str, cause| {
            Some(Flaw { note: solid(note, hue), sentence: format!("{name} {words}"), cause })
        };
        let broken =
            |note: &str, words: &str, cause: String| flaw(note, Hue::Violation, words, Some(cause));

        let Some((trace, is_sampled)) = self.trace else {
            let parent = parent?;
            let is_missing = parent.ended.is_some_and(|it| !it.1)
                || silence(cluster, parent.node, self.node).is_some();
            let cause = stopped(cluster, self.node)
                .map(|state| format!("{name} {state}, so it records no span"));
            return flaw(
                "no span",
                Hue::Bad,
                "has not responded, and the trace ends at its caller's span",
                cause,
            )
            .filter(|_| is_missing);
        };

        let (root, is_root_sampled) = calls[0].trace?;
        let early =
            self.phases.first().map_or(Duration::ZERO, |(began, _)| self.made.since(*began));
        let no_context = || format!("{caller} called {name} without passing on the trace context");
        // A call without a context has no sampling decision either.
        let why_differently = |own: String| if trace == root { own } else { no_context() };
        if is_sampled && trace != root {
            broken(
                &format!("separate trace {:04x}|separate trace|new trace", trace as u16),
                "got no trace context, so its span starts a separate trace",
                no_context(),
            )
        } else if is_sampled && !is_root_sampled {
            broken(
                "recorded without a root|no root",
                "recorded a span of a request that the gateway did not sample",
                why_differently(format!(
                    "{name} decided for itself to sample the request, although {gateway} had not"
                )),
            )
        } else if is_root_sampled && !is_sampled {
            broken(
                "span missing|missing",
                "did not record its span, so the trace has a gap",
                why_differently(format!(
                    "{name} decided for itself not to sample the request, although {gateway} had"
                )),
            )
        } else if is_sampled && self.outlives {
            broken(
                "outlives its parent|too late",
                "kept working on the request after its parent span had ended",
                format!("{caller} responded without waiting for its call to {name}"),
            )
        } else if is_sampled && early > Duration::ZERO {
            broken(
                "starts before its parent|too early",
                "seems to start before it was called, because the clocks differ",
                format!(
                    "the clock of {name} is {} or more behind that of {caller}",
                    rounded(early)
                ),
            )
        } else {
            flaw(
                "failed",
                Hue::Bad,
                "could not finish its part of the request, so its span has failed",
                None,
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
