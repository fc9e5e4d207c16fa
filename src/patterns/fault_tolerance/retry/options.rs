//! Parameters and messages that are declared apart from the others, because the released types cannot gain fields or
//! variants. Handlers read these parameters from `cx.options()`.

use std::convert::Infallible;

use super::message::{Added, AddedKind};
use super::{Context, Disk, Node, Retry, view};
use common::backoff::Strategy;
use pattern::declare::MessageKind;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Retry>;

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

impl Extensible for Retry {
    type Options = Options;
    type AddedMsg = Added;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_MESSAGES: &'static [MessageKind] = AddedKind::ALL;

    fn adjust_with(&mut self, options: &mut Options) -> Vec<String> {
        self.clients = options.clients;
        // `Waits` lists the strategies in their order, and then additive jitter, which builds on exponential back-off.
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
        let cx = &mut Context::new(self, disk, cx);
        match node {
            Node::Client(client) => client.on_added_message(from, message, cx),
            Node::Server(_) => cx.bug("the server got a message for a caller"),
        }
    }

    fn describe_added(&self, message: &Added) -> MessageView {
        view::added_message(message)
    }
}
