//! Parameters, messages and timers that are declared apart from the others, because the released types cannot gain
//! fields or variants. Handlers read these parameters from `cx.options()`.

use std::convert::Infallible;

use super::message::{Added, AddedKind};
use super::protocol::AddedTimer;
use super::{CircuitBreaker, Context, Disk, Fallback, Node, view};
use pattern::declare::{MessageKind, TimerKind};
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<CircuitBreaker>;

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

impl Options {
    /// How many successful probes close the circuit.
    pub(super) fn success_threshold(&self, params: &CircuitBreaker) -> u16 {
        if self.successes > 0 { self.successes } else { params.probes }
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
        let min_calls = options.min_calls;
        let window = self.window;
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
        let cx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Caller(caller), Added::Declined(call)) => caller.on_declined(call, cx),
            (Node::Dependency(dependency), Added::Replay(call, id)) => {
                dependency.on_call(from, call, id, cx)
            }
            _ => cx.bug("a message went to the wrong role"),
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
            Node::Caller(caller) => caller.on_added_timer(timer, &mut Context::new(self, disk, cx)),
            Node::Dependency(_) | Node::User(_) => cx.bug("a timer of another role expired"),
        }
    }

    fn describe_added(&self, message: &Added) -> MessageView {
        view::added_message(message)
    }

    fn allows_with(&self, options: &Options, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; super::CALLER in common::breaker::State {
            Open -> Closed: !options.stays_open;
        })
    }
}
