//! What follows from the parameters: who calls whom, who retries, and how long waits and calls can be.
//!
//! The nodes are the server, the clients, and then the services in the order of the chain. A *layer* is all clients
//! (layer 0), or one service.

use super::*;
use crate::retry::options::{FirstWait, Options, Waits};
use common::backoff::{Backoff, Strategy};
use kernel::rng::Rng;

#[derive(Clone, Copy)]
pub(crate) struct Policy<'a> {
    pub params: &'a Retry,
    pub options: &'a Options,
}

/// A call of a client, whichever services it has passed through.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(crate) struct ClientCall {
    pub client: NodeId,
    pub number: u32,
}

impl<'a> Policy<'a> {
    pub fn of<'w: 'a>(cx: &Context<'a, 'w>) -> Policy<'a> {
        Policy { params: cx.params(), options: cx.options() }
    }

    pub fn layer(self, id: NodeId) -> u16 {
        id.0.saturating_sub(self.params.clients)
    }

    /// The node that a layer calls.
    pub fn callee(self, layer: u16) -> NodeId {
        let is_last = layer + 1 >= self.options.hops;
        if is_last { THE_SERVER } else { NodeId(self.params.clients + layer + 1) }
    }

    /// Whether a layer retries. With the safeguard only the last one does, so that attempts do not multiply.
    pub fn retries(self, layer: u16) -> bool {
        let is_last = self.callee(layer) == THE_SERVER;
        self.params.strategy != Strategy::None && (is_last || !self.options.one_layer)
    }

    /// A different number for each call of each client.
    pub fn call_id(self, ClientCall { client, number }: ClientCall) -> u32 {
        number.saturating_mul(self.params.clients.into()).saturating_add(u32::from(client.0) - 1)
    }

    /// The inverse of [`Self::call_id`].
    pub fn call_with_id(self, id: u32) -> ClientCall {
        let clients = u32::from(self.params.clients);
        ClientCall { client: NodeId((id % clients) as u16 + 1), number: id / clients }
    }

    /// The strategy that is in force, given the safeguards for jitter and the cap.
    pub fn backoff(self) -> Backoff {
        let Retry { strategy, base, cap, jitter, capped, .. } = *self.params;
        let strategy = if jitter { strategy } else { strategy.without_jitter() };
        Backoff { strategy, base, cap: if capped { cap } else { Backoff::UNCAPPED } }
    }

    /// The most that additive jitter adds to a wait.
    pub fn spread(self) -> Duration {
        let is_additive = self.params.jitter && self.options.strategy == Waits::Additive;
        if is_additive { self.options.spread } else { Duration::ZERO }
    }

    /// How often the base is doubled for the wait before a retry. Retries count from 1.
    pub fn doublings(self, retry: u16) -> u16 {
        retry - u16::from(self.options.first_wait == FirstWait::Base)
    }

    /// Draws the back-off before a retry. Like [`Backoff::wait`], it takes exactly one random number.
    pub fn draw_backoff(self, retry: u16, previous: Duration, rng: &mut Rng) -> Duration {
        let doublings = self.doublings(retry);
        match self.spread() {
            Duration::ZERO => self.backoff().wait(doublings, previous, rng),
            spread => self.backoff().exponential(doublings) + rng.between(Duration::ZERO, spread),
        }
    }

    /// The timeout of a layer's attempts. It leaves the layers below time for all of theirs.
    pub fn timeout(self, layer: u16) -> Duration {
        match self.callee(layer) {
            THE_SERVER => self.params.timeout,
            _ => self.params.timeout + self.longest_call(layer + 1).min(Backoff::UNCAPPED),
        }
    }

    /// The longest possible time of all attempts and waits of a call.
    pub fn longest_call(self, layer: u16) -> Duration {
        let attempts = if self.retries(layer) { self.params.max_attempts } else { 1 };
        let extra = self.spread() + self.options.retry_after;
        let waits =
            (1..attempts).map(|retry| self.backoff().longest(self.doublings(retry)) + extra);
        waits.fold(self.timeout(layer) * attempts.into(), |sum, wait| sum + wait)
    }
}
