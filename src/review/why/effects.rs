//! Explains why an effect of a request has happened twice, or not at all.

use kernel::time::Time;
use pattern::telemetry::Reason;
use pattern::tracing::{Activity, Effect};

use super::Mechanism;
use super::calls::is_timeout;
use super::clause::{Clause, clause};
use super::findings::Inquiry;
use super::traces::{Kind, Mark, SpanRef, Trace};
use super::words::duration;

/// The span of an effect.
pub fn span_of<'a>(trace: &'a Trace, mark: &Mark) -> Option<SpanRef<'a>> {
    mark.span.map(|it| trace.at(it))
}

/// The occurrences of a fact until a time, each with its amount.
pub fn facts<'a>(trace: &'a Trace, fact: &str, until: Time) -> Vec<(&'a Mark, i64)> {
    let occurrence = |mark: &'a Mark| match &mark.effect {
        Effect::Fact { name, amount } if name == fact && mark.at <= until => Some((mark, *amount)),
        _ => None,
    };
    trace.marks.iter().filter_map(occurrence).collect()
}

/// An effect as a clause: `pay states the fact charged`.
fn done(inquiry: &Inquiry, trace: &Trace, mark: &Mark) -> Clause {
    let (name, request) = (inquiry.system.node(mark.node), trace.request.unwrap_or(0));
    match &mark.effect {
        Effect::Fact { name: fact, amount: ..0 } => {
            clause!("{name} takes {fact} back for request {request}")
        }
        Effect::Fact { name: fact, .. } => clause!("request {request} is {fact} at {name}"),
        Effect::Wrote { key, before, after, .. } if before == after => {
            clause!("request {request} writes key {key} at {name}")
        }
        Effect::Wrote { key, before, after, .. } => {
            clause!("request {request} changes key {key} at {name} from {before} to {after}")
        }
        _ => clause!("request {request} publishes its event to {name}"),
    }
}

impl<'a> Inquiry<'a> {
    /// Adds an effect as a step.
    pub fn effect(&mut self, trace: &'a Trace, mark: &'a Mark) {
        let (text, block) = (done(self, trace, mark), self.system.block_of(mark.node));
        self.find(Mechanism::Effect, mark.at, block, text);
    }

    /// Explains why a request has had the same effect twice.
    pub fn repetition(&mut self, trace: &'a Trace, first: &'a Mark, second: &'a Mark) {
        let (Some(a), Some(b)) = (span_of(trace, first), span_of(trace, second)) else { return };
        let path = |it: SpanRef<'a>| it.ancestors().collect::<Vec<_>>().into_iter().rev();
        let fork = path(a).zip(path(b)).find(|(a, b)| a.index != b.index);
        let (a, b) = fork.map_or((a, b), |(a, b)| if a.index < b.index { (a, b) } else { (b, a) });
        match (a.kind, a.parent()) {
            _ if fork.is_none() => {
                let block = self.system.block_of(first.node);
                let text = clause!(
                    "the steps of {} at {} have that effect twice",
                    a.operation,
                    self.system.block(block)
                );
                self.find(Mechanism::Repetition, second.at, block, text);
            }
            (Kind::Consumption(_), _) if a.operation == b.operation => {
                let events: Vec<&Mark> = self
                    .subscriptions(trace, b.start)
                    .iter()
                    .filter(|it| self.consumptions(**it).iter().any(|it| it.index == a.index))
                    .map(|it| it.published)
                    .collect();
                match events[..] {
                    [one, other, ..] if one.span != other.span => {
                        return self.repetition(trace, one, other);
                    }
                    [_, other, ..] => {
                        let block = self.system.block_of(other.node);
                        let text = clause!(
                            "{} gets the event of this request twice",
                            self.system.block(block)
                        );
                        self.find(Mechanism::Repetition, other.at, block, text);
                    }
                    _ => self.redelivery(a, second.at),
                }
            }
            (Kind::Service { .. }, Some(call)) if b.parent == a.parent => {
                self.repeated_call(call, [a, b], first)
            }
            (Kind::Call { callee, .. }, Some(parent)) => {
                let (from, to) = (self.system.block_of(a.node), self.system.block_of_role(callee));
                let name = self.system.block(from);
                let between = parent
                    .activities
                    .iter()
                    .any(|it| it.1 == Activity::BackingOff && (a.start..=b.start).contains(&it.0));
                let text = match a.operation == b.operation {
                    _ if between => clause!("{name} repeats its transaction"),
                    true => clause!("{name} calls {} a second time", a.operation),
                    false => clause!("{name} calls both {} and {}", a.operation, b.operation),
                };
                let key = self.idempotency(from, to).filter(|_| between);
                self.find(Mechanism::Repetition, b.start, from, text).edge(from, to).detail(key);
                self.in_doubt(a, first);
            }
            _ => {}
        }
        self.effect(trace, first);
    }

    /// Explains why two spans have served one call.
    fn repeated_call(&mut self, call: SpanRef<'a>, [a, b]: [SpanRef<'a>; 2], effect: &'a Mark) {
        let (system, Some(first), Some(second)) = (self.system, a.attempt(), b.attempt()) else {
            return;
        };
        let (from, to) = (system.block_of(call.node), system.block_of(a.node));
        let (caller, callee, again) =
            (system.block(from), system.block(to), call.attempts[first.max(second)]);
        let has_stopped = matches!(a.error, Some(Reason::Crashed | Reason::Reset));
        if first == second && has_stopped {
            let step =
                b.children().next().and_then(|it| it.callee()).map(|it| system.block_of_role(it));
            let text = clause!(
                "{} restarts, and its saga repeats the step that the crash interrupted",
                system.node(b.node)
            );
            let key = step.and_then(|it| self.idempotency(to, it));
            let finding = self.find(Mechanism::Repetition, b.start, to, text).detail(key);
            finding.cause(clause!("the saga of {callee} repeats a step after a crash")).edge =
                step.map(|it| (to, it));
            return;
        }
        let (at, text) = match first == second {
            true => (b.start, clause!("the network duplicates the call from {caller} to {callee}")),
            false if again.is_hedged => (
                again.start,
                clause!("{caller} sends a hedged request to a second replica of {callee}"),
            ),
            false => (again.start, clause!("{caller} retries the call to {callee}")),
        };
        let key = self.idempotency(from, to);
        self.find(Mechanism::Repetition, at, from, text).edge(from, to).detail(key);
        if first != second && !again.is_hedged {
            self.lost_response(call, first.min(second), effect, true);
        }
    }

    /// What an edge does about repeated calls, as a clause.
    fn idempotency(&self, from: usize, to: usize) -> Option<Clause> {
        let edge = self.system.edge(from, to);
        Some(match self.system.policy(from, to)?.key_ttl {
            Some(_) => {
                clause!("{edge} has idempotency keys, but no response is kept under this one")
            }
            None => clause!("{edge} has no idempotency key"),
        })
    }

    /// Explains an attempt that has failed for its caller, and has had an effect all the same.
    fn lost_response(&mut self, call: SpanRef<'a>, index: usize, effect: &Mark, is_retried: bool) {
        let (system, attempt) = (self.system, call.attempts[index]);
        let Some((node, error)) = attempt.to.zip(attempt.error) else { return };
        let (from, to) = (system.block_of(call.node), system.block_of(node));
        let (caller, callee) = (system.block(from), system.block(to));
        let how = match is_timeout(attempt.error) {
            true => format!("times out after {}", duration(attempt.end.since(attempt.start))),
            false => format!("ends with “{error}”"),
        };
        let order = if effect.at <= attempt.end {
            "although it has taken effect"
        } else {
            "but takes effect later"
        };
        let text = clause!("attempt {} of {caller} at {callee} {how}, {order}", attempt.number);
        let verb = if is_retried { "retries" } else { "gives up on" };
        let what = if is_timeout(attempt.error) { "timed out" } else { "failed" };
        self.find(Mechanism::LateTimeout, attempt.end, from, text)
            .edge(from, to)
            .cause(clause!("{caller} {verb} a call to {callee} that {what} and still took effect"));
        self.failed_attempt(call, index);
    }

    /// Returns whether an attempt on the way from a span to an effect has failed for its caller.
    pub fn in_doubt(&mut self, top: SpanRef<'a>, effect: &'a Mark) -> bool {
        let below = span_of(top.trace, effect)
            .into_iter()
            .flat_map(SpanRef::ancestors)
            .take_while(|it| it.index > top.index);
        let attempts = below.filter_map(|it| Some((it.parent()?, it.attempt()?)));
        let failed = attempts.filter(|(call, nth)| {
            is_timeout(call.attempts[*nth].error)
                || call.attempts[*nth].error == Some(Reason::Error)
        });
        let Some((call, nth)) = failed.last() else { return false };
        self.lost_response(call, nth, effect, false);
        true
    }

    /// Explains why a request that has had an effect, or has succeeded, lacks another one at a time.
    pub fn omission(&mut self, trace: &'a Trace, first: Option<&'a Mark>, missing: &str, at: Time) {
        let is_bad = |it: &SpanRef| it.start <= at && (it.error.is_some() || it.end > at);
        let start = first.and_then(|it| span_of(trace, it));
        let above = start.into_iter().flat_map(SpanRef::ancestors);
        // The caller of a call that nobody waits for has nothing more to do with it.
        let mut above =
            above.take_while(|it| !matches!(it.kind, Kind::Call { is_awaited: false, .. }));
        let interrupted = above.find(|it| it.callee().is_none() && is_bad(it));
        let is_done =
            |it| self.consumptions(it).iter().any(|it| it.end <= at && it.error.is_none());
        let event = self.subscriptions(trace, at).into_iter().find(|it| !is_done(*it));
        let is_repaired = |span: &SpanRef| {
            // The span that serves the call itself repairs nothing.
            let later = trace.refs().skip(span.index + 1);
            later
                .filter(|other| !matches!(other.kind, Kind::Service { .. }))
                .any(|other| other.operation == span.operation && !is_bad(&other))
        };
        let dropped =
            trace.refs().find(|it| it.callee().is_some() && is_bad(it) && !is_repaired(it));
        match (interrupted, event, dropped) {
            (Some(span), ..)
                if !matches!(span.kind, Kind::Consumption(_))
                    || span.end > at
                    || event.is_none() =>
            {
                self.interruption(span, first, missing, at)
            }
            (_, Some(event), _) => self.late_event(event, at),
            (.., Some(call)) => self.dropped_call(call, at),
            _ => {
                let Some(last) =
                    trace.refs().filter(|it| it.callee().is_none()).max_by_key(|it| it.end.min(at))
                else {
                    return;
                };
                let outbox = first.filter(|_| trace.spans.iter().all(|it| it.end <= at));
                if !outbox.is_some_and(|it| self.stuck_outbox(it, at)) {
                    let text = clause!(
                        "all steps of the request succeed, and none of them leads to {missing}"
                    );
                    self.find(
                        Mechanism::Abandonment,
                        last.end.min(at),
                        self.system.block_of(last.node),
                        text,
                    );
                }
            }
        }
        // The violation itself names a fact.
        let write = first.filter(|it| matches!(it.effect, Effect::Wrote { .. }));
        write.into_iter().for_each(|it| self.effect(trace, it));
    }

    /// Returns whether the store of an effect cannot publish its outbox at a time, or has gone down since.
    fn stuck_outbox(&mut self, effect: &Mark, at: Time) -> bool {
        let (system, store) = (self.system, self.system.block_of(effect.node));
        let Some(edge) = system.architecture.edges.iter().find(|it| {
            it.from == store && system.kind(store) == pattern::architecture::Kind::Store
        }) else {
            return false;
        };
        let calls = self.traces.spans(&|it| {
            it.node == effect.node && it.callee().is_some() && it.end > effect.at && it.start < at
        });
        let text = clause!(
            "the event does not get from the outbox of {} to {}",
            system.node(effect.node),
            system.block(edge.to)
        );
        self.find(Mechanism::Abandonment, effect.at, store, text).edge(store, edge.to);
        calls
            .into_iter()
            .max_by_key(|it| it.length(at))
            .into_iter()
            .for_each(|it| self.trouble(it, at));
        true
    }

    /// An operation has failed or hangs after an effect.
    fn interruption(
        &mut self,
        span: SpanRef<'a>,
        first: Option<&'a Mark>,
        missing: &str,
        at: Time,
    ) {
        let (system, block) = (self.system, self.system.block_of(span.node));
        let (name, operation) = (system.block(block), &span.operation);
        let what = if span.kind == Kind::Request {
            clause!("the request of {name}")
        } else {
            clause!("the operation {operation} of {name}")
        };
        if span.end > at {
            let text =
                clause!(what => " has not reached {missing} after {}", duration(span.length(at)));
            self.find(Mechanism::Interruption, first.map_or(span.start, |it| it.at), block, text)
                .weight(2)
                .lasting();
            return self.delay(span, first.map_or(span.start, |it| it.at), at);
        }
        let resumed = span.trace.refs().find(|it| {
            it.index > span.index
                && (it.node, it.parent, it.kind) == (span.node, span.parent, span.kind)
        });
        let has_stopped =
            span.error == Some(Reason::Crashed) || self.has_stopped(span.node, span.end);
        if let Some(resumed) = resumed.filter(|it| has_stopped && it.start <= at) {
            return self.interruption(resumed, first, missing, at);
        }
        let failed = span.children().rfind(|it| it.error == span.error).filter(|_| !has_stopped);
        let is_compensated = failed.is_some_and(|failed| {
            span.children().any(|it| it.start >= failed.end && it.index > failed.index)
        });
        let (text, detail) = match failed {
            _ if has_stopped => (
                clause!(
                    "{} goes down in the middle of the operation {operation}, before {missing}",
                    system.node(span.node)
                ),
                clause!("nothing resumes the operation in time or undoes its earlier steps"),
            ),
            Some(call) => (
                clause!(what => " fails, because its call “{}” ends with “{}”",
                    call.operation,
                    call.error.map_or("", Reason::word)
                ),
                if is_compensated {
                    "its compensations do not make up for that".into()
                } else {
                    clause!("it never reaches {missing}, and nothing undoes its earlier steps")
                },
            ),
            None => (
                clause!(what => " fails before {missing}"),
                "nothing undoes its earlier steps".into(),
            ),
        };
        let cause = match failed {
            _ if has_stopped => {
                clause!("{name} goes down halfway through the operation {operation}")
            }
            Some(call) => clause!(
                "{name} stops halfway when “{}” fails, and nothing repairs that",
                call.operation
            ),
            None => clause!(what => " fails halfway"),
        };
        let finding = self
            .find(Mechanism::Interruption, span.end, block, text)
            .detail(detail)
            .cause(cause)
            .weight(7);
        finding.edge =
            failed.and_then(|it| it.callee()).map(|it| (block, system.block_of_role(it)));
        let is_doubted = failed.zip(first).is_some_and(|(call, first)| self.in_doubt(call, first));
        if !is_doubted {
            self.trouble(span, at);
        }
    }

    /// A call has failed or hangs, and its caller has gone on.
    fn dropped_call(&mut self, call: SpanRef<'a>, at: Time) {
        let (system, Kind::Call { callee, is_awaited }) = (self.system, call.kind) else { return };
        let (from, to) = (system.block_of(call.node), system.block_of_role(callee));
        if let Some(error) = call.error.filter(|_| call.end <= at) {
            let text = clause!(
                "the call “{}” of {} ends with “{error}”, and is not retried",
                call.operation,
                system.block(from)
            );
            let detail = (!is_awaited).then(|| clause!("nobody waits for its result"));
            self.find(Mechanism::Abandonment, call.end, from, text)
                .edge(from, to)
                .detail(detail)
                .cause(clause!(
                    "a call from {} to {} fails, and nothing retries it",
                    system.block(from),
                    system.block(to)
                ));
        }
        self.trouble(call, at);
    }
}
