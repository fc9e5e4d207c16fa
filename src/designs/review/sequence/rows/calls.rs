//! The rows of a call: each attempt, its timeout, and its response.

use kernel::prose::duration;
use kernel::time::Time;
use language::step_fault::operation_name;
use pattern::figure::Hue;
use pattern::figure::sequence::{Place, Shape};
use pattern::telemetry::{Activity, Effect, OperationKind, Reason};

use super::{CALL, NOTABLE, RESPONSE, Teller, error};
use crate::sequence::offers;
use crate::why::evidence::Edge;
use crate::why::traces::{Kind, SpanRef};

impl Teller<'_> {
    pub(super) fn call(&mut self, call: SpanRef) {
        let (system, until) = (&self.found.system, self.found.until);
        let operation = &call.operation;
        let Some(name) = operation_name(system.model.block(operation.block()), operation.kind())
        else {
            return;
        };
        let (caller, callee) = (call.node, system.block_of_role(operation.block()));
        let name =
            if system.broker(callee).is_some() { format!("publish {name}") } else { name.into() };
        let edge = system.architecture.edge_between(system.block_of(caller), callee);
        let is_struck = call
            .trace
            .marks
            .iter()
            .any(|mark| mark.span == Some(call.index) && mark.effect == Effect::Struck);
        self.waits(call);

        for (index, attempt) in call.attempts.iter().enumerate() {
            let retries = if index + 1 < call.attempts.len() { ", and retries" } else { "" };
            let Some(to) = attempt.to else {
                let reason = attempt.error.map_or("", Reason::word);
                self.note(
                    attempt.start,
                    caller,
                    format!("{name} not sent: {reason}{retries}"),
                    Hue::Bad,
                );
                continue;
            };
            let served =
                Vec::from_iter(call.children().filter(|span| span.attempt() == Some(index)));
            let is_abandoned = self.has_crashed(caller, attempt.end);
            let is_silent = is_abandoned || attempt.error.is_none_or(Reason::is_timeout);
            let is_late = served.first().is_some_and(|first| {
                let is_held =
                    is_struck && index == 0 && first.start.since(attempt.start) >= NOTABLE;
                is_held || first.start > attempt.end && !is_abandoned
            });
            let is_lost = served.is_empty() && is_silent && until.since(attempt.start) > NOTABLE;

            let (again, hue) = match index {
                0 => ("", Hue::Quiet),
                _ if attempt.is_hedged => (", hedged", Hue::Leading),
                _ => (" again", Hue::Leading),
            };
            let (fate, hue) = match (is_late, is_lost) {
                (true, _) => (", delayed", Hue::Bad),
                (_, true) if is_struck && index == 0 => (", lost", Hue::Bad),
                (_, true) => (", never arrives", Hue::Bad),
                _ => ("", hue),
            };
            let shape = Shape::Call { is_lost: is_late || is_lost };
            let faults = offers::of_call(system, call);
            let row =
                self.push(attempt.start, shape, [caller, to], format!("{name}{again}{fate}"), hue);
            (row.place, row.faults) = (edge.map(Place::Edge), faults);
            row.is_routine = call.attempts.len() == 1
                && attempt.error.is_none()
                && hue == Hue::Quiet
                && !is_struck;

            // A callee passes on the timeout of its own call, which is none of this one.
            let timeout = system
                .policy(Edge { from: system.block_of(caller), to: callee })
                .map(|policy| policy.timeout);
            let length = attempt.end.since(call.began(index));
            let is_passed_on = Some(length) < timeout
                && served.iter().any(|span| span.error == attempt.error && span.end < attempt.end);
            match attempt.error {
                _ if is_abandoned || is_passed_on => {}
                Some(reason) if reason.is_timeout() => {
                    let text = format!("times out after {}{retries}", duration(length));
                    self.note(attempt.end, caller, text, Hue::Bad);
                }
                Some(reason) if served.is_empty() => {
                    self.push(attempt.end, RESPONSE, [to, caller], error(reason), Hue::Bad);
                }
                _ => {}
            }
            for span in served {
                if is_late {
                    self.push(
                        span.start,
                        CALL,
                        [caller, to],
                        format!("{name} arrives late"),
                        Hue::Bad,
                    );
                }
                self.work(span);
                self.response(call, index, span, is_struck && index == 0);
            }
        }

        if call.attempts.is_empty()
            && let Some(reason) = call.error
        {
            self.note(call.end, caller, format!("{name} not sent: {reason}"), Hue::Bad);
        }
        let goes_on =
            call.parent().is_some_and(|owner| owner.error.is_none() && owner.end != Time::NEVER);
        if call.error.is_some()
            && goes_on
            && matches!(call.kind, Kind::Call { is_awaited: true, .. })
        {
            self.note(call.end, caller, "falls back, and goes on", Hue::Trying);
        }
    }

    /// The response of the span that has served an attempt.
    fn response(&mut self, call: SpanRef, index: usize, served: SpanRef, is_struck: bool) {
        let (attempt, until) = (call.attempts[index], self.found.until);
        if served.end == Time::NEVER {
            let is_busy = served
                .activities
                .last()
                .is_some_and(|(_, last)| matches!(last, Activity::Working | Activity::Sleeping));
            if is_busy && served.length(until) >= NOTABLE {
                self.note(until, served.node, "still at work", Hue::Trying).detail =
                    format!(" after {}", duration(served.length(until)));
            }
            return;
        }
        if served.error == Some(Reason::Crashed)
            || attempt.end == Time::NEVER && until.since(served.end) < NOTABLE
        {
            return;
        }

        // A caller may still take the success of an attempt that it has given up.
        let successes = call.children().filter(|span| span.error.is_none() && span.end <= call.end);
        let last_success = successes.max_by_key(|span| span.end).map(|span| span.index);
        let has_succeeded = call.error.is_none() && call.end != Time::NEVER;
        let is_received = served.end <= attempt.end
            && attempt.end != Time::NEVER
            && attempt.error == served.error
            || has_succeeded && last_success == Some(served.index);
        let fate = match () {
            () if is_received => "",
            () if self.has_crashed(call.node, attempt.end) => ", but its caller is gone",
            () if served.end > attempt.end => ", too late",
            () if is_struck => ", lost",
            () => ", not received",
        };
        let success = match served.operation.kind() {
            _ if served.is_miss => "miss",
            OperationKind::Get => "hit",
            _ => "OK",
        };
        let result = served.error.map_or(success.into(), error);
        let hue = if served.error.is_some() || !is_received { Hue::Bad } else { Hue::Quiet };

        let mut loaded = call.trace.loaded.iter().filter(|_| self.has_values && is_received);
        let value = loaded.find(|own| Some(own.span) == call.parent && own.at == call.end);
        let is_for_user = call.parent == Some(0);
        let length =
            if is_for_user && is_received { call.length(until) } else { served.length(until) };
        let text =
            value.map_or(format!("{result}{fate}"), |loaded| format!("value {}", loaded.value));
        let row = self.push(
            served.end,
            Shape::Response { is_lost: !is_received },
            [served.node, call.node],
            text,
            hue,
        );
        if is_received && (is_for_user || length >= NOTABLE)
            || served.end > attempt.end && length >= NOTABLE
        {
            row.detail = format!(" ({})", duration(length));
        }
        row.is_routine = hue == Hue::Quiet
            && !served.is_miss
            && value.is_none()
            && !is_for_user
            && length < NOTABLE
            && index == 0
            && !is_struck;
    }
}
