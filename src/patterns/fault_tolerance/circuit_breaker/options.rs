//! Further parameters, messages and timers: thresholds and windows, errors that do not count, a limit on the
//! half-open state, kinds of fallback, and the flaws of listings that circulate.

use std::convert::Infallible;

use super::{CircuitBreaker, Context, Disk, Fallback, Node};
use common::breaker::Tuning;
use common::unhashed::Unhashed;
use pattern::declare::{MessageKind, TimerKind};
use pattern::extension::Extensible;
use pattern::prelude::*;

params! {
    /// The further parameters.
    pub struct Options {
        /// What users get instead of an error when the dependency is unavailable: nothing, a default value (yes), the
        /// last good response, or the promise that a queued order will be processed later.
        fallback: Substitute = Substitute::Default, "Fallback";
        /// How many successful probes close the circuit; the probes then limit only the calls in flight. With 0, all
        /// probes have to succeed.
        successes: u16 = 0, "Success threshold", in 0..=20;
        /// How many calls the window needs before a rate counts; 0 means as many as the window holds.
        min_calls: u16 = 0, "Minimum calls", in 0..=100;
        /// Over what period a rate is measured; with 0ms it is measured over a number of calls.
        window_time: Duration = Duration::ZERO, "Time window", in Duration::ZERO..=secs(300);
        /// How long the circuit may stay half-open before it opens again; 0ms means no limit.
        half_open_max: Duration = Duration::ZERO, "Half-open limit", in Duration::ZERO..=secs(300);
        /// The share of calls that a working dependency declines, such as payments with an expired card (4xx).
        declined: Ppm = percent(0), "Client errors";
        /// How long the last good response may serve as a cached fallback.
        cache_ttl: Duration = secs(60), "Cache TTL", in ms(1)..=secs(600);
        /// How many orders the queued fallback can hold; any more fail.
        fallback_queue: u16 = 100, "Fallback queue", in 1..=1_000;
    }
    safeguards {
        /// Client errors count as failures, so a few users with bad requests open the circuit for everyone.
        classification = "classification", "Ignore client errors", breaks "client-errors-ignored";
        /// Every success closes the circuit, even that of a call that was sent before the outage.
        stays_open = "stay-open", "Stay open until the reset timeout", breaks "generations-apart";
        /// The count of failures starts again while half-open, and the probes are too few to reach the threshold.
        reopens = "reopen", "A failed probe reopens", breaks "failed-probe-reopens";
        /// The metric knows only closed and open, so operators see calls go through a circuit that seems open.
        reports_half_open = "report-half-open", "Report the half-open state", breaks "state-reported";
        /// A queued order is sent as a new request, although its first call may have been executed.
        request_id = "request-id", "Queued orders keep their id", breaks "orders-once";
    }
}

choices! {
    /// What users get if the dependency is unavailable.
    pub enum Substitute {
        No = "no";
        Default = "yes";
        Cached = "cached";
        Queued = "queued";
    }
}

messages! {
    /// The further messages, by the number of their call.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Added as AddedKind {
        /// The dependency works, but declines this call: a client error (4xx).
        Declined(u32), HollowSquare, Quiet;
        /// The caller sends an order from its fallback queue, with the id of its request.
        Replay(u32, RequestId), Wedge, Leading;
    }
}

/// What identifies an order at the dependency.
#[derive(Clone, Copy, Debug, Hash)]
pub struct RequestId {
    /// The idempotency key.
    pub(super) key: u32,
    /// The number of the order's first call, for the checks.
    pub(super) first_call: Unhashed<u32>,
}

timers! {
    pub enum AddedTimer {
        /// The caller's: the circuit has been half-open for too long.
        HalfOpen = "half-open limit", ring;
        /// The caller's: a queued order that has failed can be sent again.
        Replay = "next replay";
    }
}

impl Options {
    /// How many successes close the circuit.
    pub(super) fn threshold(&self, it: &CircuitBreaker) -> u16 {
        if self.successes > 0 { self.successes } else { it.probes }
    }

    pub(super) fn tuning(&self, it: &CircuitBreaker) -> Tuning {
        Tuning {
            successes: (self.successes > 0).then_some(self.successes.into()),
            min_calls: (self.min_calls > 0).then_some(self.min_calls),
            period: (self.window_time > Duration::ZERO).then_some(self.window_time),
            closes_while_open: !self.stays_open,
            failures_to_reopen: if self.reopens { 1 } else { it.failures.into() },
        }
    }
}

impl Extensible for CircuitBreaker {
    type Options = Options;
    type AddedMsg = Added;
    type AddedTimer = AddedTimer;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_MESSAGES: &'static [MessageKind] = AddedKind::ALL;
    const ADDED_TIMERS: &'static [TimerKind] = AddedTimer::ALL;

    fn adjust_with(&mut self, options: &mut Options) -> Vec<String> {
        self.fallback =
            if options.fallback == Substitute::No { Fallback::No } else { Fallback::Yes };
        let (min_calls, window) = (options.min_calls, self.window);
        if min_calls <= window || options.window_time > Duration::ZERO {
            return Vec::new();
        }
        options.min_calls = window;
        vec![format!(
            "min_calls={min_calls} runs as min_calls={window}, because window={window} holds no more calls"
        )]
    }

    fn on_added_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Added,
        cx: &mut Cx<Self>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Caller(it), Added::Declined(call)) => it.on_declined(ctx, call),
            (Node::Dependency(it), Added::Replay(call, id)) => it.admit(ctx, from, call, id),
            _ => ctx.cx.bug("a message went to the wrong role"),
        }
    }

    fn on_added_timer(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        timer: AddedTimer,
        cx: &mut Cx<Self>,
    ) {
        match node {
            Node::Caller(it) => it.on_added_timer(&mut Context::new(self, disk, cx), timer),
            Node::Dependency(_) | Node::User(_) => cx.bug("a timer of another role expired"),
        }
    }

    fn describe_added(&self, message: &Added) -> MessageView {
        let (Added::Declined(number) | Added::Replay(number, _)) = message;
        let mut view = MessageView::labelled(format_args!("number {number}"));
        view.field("number", number);
        if let Added::Replay(_, RequestId { key, .. }) = message {
            view.label.push_str(&format!(", request id {key}"));
            view.field("request id", key);
        }
        view
    }

    fn allows_with(&self, options: &Options, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; super::CALLER in common::breaker::State {
            Open -> Closed: !options.stays_open;
        })
    }
}
