//! Further parameters and messages: additive jitter, the first wait, a budget for the server's host, Retry-After,
//! and services between the clients and the server.

use std::convert::Infallible;

use super::client::Upstream;
use super::message::Attempt;
use super::{Context, Disk, Node, Retry};
use common::backoff::Strategy;
use common::spans::SpanContext;
use common::unhashed::Unhashed;
use kernel::ids::OpId;
use pattern::declare::MessageKind;
use pattern::extension::Extensible;
use pattern::prelude::*;

params! {
    /// The further parameters.
    pub struct Options {
        /// How many clients make calls.
        clients: u16 = 10, "Clients", in 1..=10_000;
        /// How long a client waits before it retries.
        strategy: Waits = Waits::Full, "Strategy";
        /// Whether exponential back-off starts at twice the base delay, or at the base delay itself.
        first_wait: FirstWait = FirstWait::Doubled, "First wait";
        /// The most that additive jitter adds to a wait, even beyond the maximum delay.
        spread: Duration = secs(1), "Additive jitter", in ms(1)..=secs(60);
        /// How many retries fit into the budget that the server's host keeps for all its callers together; 0 turns
        /// that budget off.
        host_reserve: u16 = 0, "Host budget: reserve", in 0..=1_000;
        /// How long a server with a full queue asks its callers to wait (429); with 0ms it responds with a plain 503.
        retry_after: Duration = Duration::ZERO, "Retry-After", in Duration::ZERO..=secs(60);
        /// How many hops a call takes to the server. With more than one, it passes through other services.
        hops: u16 = 1, "Hops", in 1..=4;
    }
    safeguards {
        /// A client that ignores Retry-After spends its attempts while the server is still overloaded.
        honours_retry_after = "retry-after", "Honour Retry-After", breaks "retry-after-honoured";
        /// Every layer of a call chain retries, so their attempts multiply: retry amplification.
        one_layer = "one-layer", "Retry at one layer", breaks "no-amplification";
    }
}

choices! {
    /// A [`Strategy`], or exponential back-off with additive jitter.
    pub enum Waits {
        None = "none";
        Immediate = "immediate";
        Fixed = "fixed";
        Exponential = "exponential";
        Full = "full";
        Equal = "equal";
        Decorrelated = "decorrelated";
        Additive = "additive";
    }
}

choices! {
    /// Where exponential back-off starts.
    pub enum FirstWait {
        Doubled = "doubled";
        Base = "base";
    }
}

messages! {
    /// The further messages.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Added as AddedKind {
        /// A client or a service calls the next service on the way to the server.
        Forward(Forward), Dart, Quiet;
        /// A service has given up, and does not know whether the server has executed the call (504).
        GatewayTimeout(Attempt), BarredRing, Bad;
        /// The server's queue is full, and it says how long to wait before a retry (429 with Retry-After).
        TooManyRequests(Attempt, Duration), BarredRing, Trying;
        /// The retry budget of the server's host is used up: it rejects a retry, and asks for no more.
        DoNotRetry(Attempt), BarredRing, Bad;
    }
}

/// A request to a service.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Forward {
    pub(super) attempt: Attempt,
    pub(super) valid: bool,
    /// The retries in all layers that have led to this request, for the checks.
    pub(super) retries: u16,
    pub(super) op: Unhashed<OpId>,
    pub(super) context: SpanContext,
}

impl Extensible for Retry {
    type Options = Options;
    type AddedMsg = Added;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_MESSAGES: &'static [MessageKind] = AddedKind::ALL;

    fn adjust_with(&mut self, options: &mut Options) -> Vec<String> {
        self.clients = options.clients;
        self.strategy =
            Strategy::ALL.get(options.strategy as usize).copied().unwrap_or(Strategy::Exponential);
        self.adjust()
    }

    fn topology_with(&self, options: &Options) -> Vec<u16> {
        let service = |nth| u16::from(nth < options.hops);
        vec![1, self.clients, service(1), service(2), service(3)]
    }

    fn on_added_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Added,
        cx: &mut Cx<Retry>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Client(it), Added::Forward(request)) => {
                it.on_forward(ctx, Upstream { caller: from, request });
            }
            (Node::Client(it), error) => it.on_error(ctx, error),
            (Node::Server(_), _) => ctx.cx.bug("the server got a message for a caller"),
        }
    }

    fn describe_added(&self, message: &Added) -> MessageView {
        let (Added::Forward(Forward { attempt, .. })
        | Added::GatewayTimeout(attempt)
        | Added::TooManyRequests(attempt, _)
        | Added::DoNotRetry(attempt)) = message;
        let mut view = attempt.describe();
        if let Added::TooManyRequests(_, wait) = message {
            view.label.push_str(&format!(", retry after {wait}"));
            view.field("Retry-After", wait);
        }
        view
    }
}
