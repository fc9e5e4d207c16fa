//! What follows from the parameters: who calls whom, who retries, and how long waits and calls can be.
//!
//! The nodes are the server, the clients, and then the services in the order of the chain. A *layer* is all clients
//! (layer 0), or one service.

use super::options::{FirstWait, Options, Waits};
use super::{Retry, THE_SERVER};
use common::backoff::{Backoff, Strategy};
use kernel::rng::Rng;
use pattern::prelude::*;

/// All parameters.
#[derive(Clone, Copy)]
pub(super) struct Policy<'a>(pub(super) &'a Retry, pub(super) &'a Options);

impl Policy<'_> {
    /// The layer of a client or a service.
    pub(super) fn layer(self, id: NodeId) -> u16 {
        id.0.saturating_sub(self.0.clients)
    }

    /// The node that a layer calls.
    pub(super) fn callee(self, layer: u16) -> NodeId {
        if layer + 1 < self.1.hops { NodeId(self.0.clients + layer + 1) } else { THE_SERVER }
    }

    /// Whether a layer retries. That of the server's callers always does.
    pub(super) fn retries(self, layer: u16) -> bool {
        self.0.strategy != Strategy::None && (!self.1.one_layer || self.callee(layer) == THE_SERVER)
    }

    /// A different number for each call of each client.
    pub(super) fn call_id(self, client: NodeId, call: u32) -> u32 {
        call.saturating_mul(self.0.clients.into()).saturating_add(u32::from(client.0) - 1)
    }

    /// The client and the call with this number.
    pub(super) fn origin(self, id: u32) -> (NodeId, u32) {
        let clients = u32::from(self.0.clients);
        (NodeId((id % clients) as u16 + 1), id / clients)
    }

    /// The most that jitter adds to a wait.
    pub(super) fn spread(self) -> Duration {
        let is_additive = self.0.jitter && self.1.strategy == Waits::Additive;
        if is_additive { self.1.spread } else { Duration::ZERO }
    }

    /// How often the base is doubled for the wait before a retry.
    pub(super) fn doublings(self, retry: u16) -> u16 {
        retry - u16::from(self.1.first_wait == FirstWait::Base)
    }

    /// Draws the back-off before a retry. Like [`Backoff::wait`], it takes exactly one random number.
    pub(super) fn wait(self, retry: u16, previous: Duration, rng: &mut Rng) -> Duration {
        let (backoff, doublings) = (self.0.backoff(), self.doublings(retry));
        match self.spread() {
            Duration::ZERO => backoff.wait(doublings, previous, rng),
            spread => backoff.exponential(doublings) + rng.between(Duration::ZERO, spread),
        }
    }

    /// The timeout of a layer's attempts. It leaves the layers below time for all of theirs.
    pub(super) fn timeout(self, layer: u16) -> Duration {
        match self.callee(layer) {
            THE_SERVER => self.0.timeout,
            _ => self.0.timeout + self.longest_call(layer + 1).min(Backoff::UNCAPPED),
        }
    }

    /// The longest possible time of all attempts and waits of a call.
    pub(super) fn longest_call(self, layer: u16) -> Duration {
        let attempts = if self.retries(layer) { self.0.max_attempts } else { 1 };
        let extra = self.spread() + self.1.retry_after;
        let waits = (1..attempts).map(|it| self.0.backoff().longest(self.doublings(it)) + extra);
        waits.fold(self.timeout(layer) * attempts.into(), |sum, wait| sum + wait)
    }
}
