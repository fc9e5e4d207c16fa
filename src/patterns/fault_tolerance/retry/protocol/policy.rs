//! What follows from the parameters: who calls whom, who retries, and how long waits and calls can be.
//!
//! The nodes are the server, the clients, and then the services in the order of the chain. A *layer* is all clients
//! (layer 0), or one service.

use super::*;
use crate::retry::FirstWait;
use common::backoff::{Backoff, Strategy};
use kernel::rng::Rng;

/// A call of a client, whichever services it has passed through.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(crate) struct ClientCall {
    pub client: NodeId,
    pub number: u32,
}

impl Retry {
    pub(crate) fn layer(&self, id: NodeId) -> u16 {
        id.0.saturating_sub(self.clients)
    }

    /// The node that a layer calls.
    pub(crate) fn callee(&self, layer: u16) -> NodeId {
        let is_last = layer + 1 >= self.hops;
        if is_last { THE_SERVER } else { NodeId(self.clients + layer + 1) }
    }

    /// Whether a layer retries. With the safeguard only the last one does, so that attempts do not multiply.
    pub(crate) fn retries(&self, layer: u16) -> bool {
        let is_last = self.callee(layer) == THE_SERVER;
        self.strategy != Strategy::None && (is_last || !self.one_layer)
    }

    /// A different number for each call of each client.
    pub(crate) fn call_id(&self, ClientCall { client, number }: ClientCall) -> u32 {
        number.saturating_mul(self.clients.into()).saturating_add(u32::from(client.0) - 1)
    }

    /// The inverse of [`Self::call_id`].
    pub(crate) fn call_with_id(&self, id: u32) -> ClientCall {
        let clients = u32::from(self.clients);
        ClientCall { client: NodeId((id % clients) as u16 + 1), number: id / clients }
    }

    /// The strategy that is in force, given the safeguards for jitter and the cap.
    pub(crate) fn backoff(&self) -> Backoff {
        let Retry { strategy, base, cap, jitter, capped, .. } = *self;
        let strategy = if jitter { strategy } else { strategy.without_jitter() };
        Backoff { strategy, base, cap: if capped { cap } else { Backoff::UNCAPPED } }
    }

    /// The most that additive jitter adds to a wait.
    pub(crate) fn added_jitter(&self) -> Duration {
        let is_additive = self.jitter && self.strategy == Strategy::Additive;
        if is_additive { self.spread } else { Duration::ZERO }
    }

    /// How often the base is doubled for the wait before a retry. Retries count from 1.
    pub(crate) fn doublings(&self, retry: u16) -> u16 {
        retry - u16::from(self.first_wait == FirstWait::Base)
    }

    /// Draws the back-off before a retry. Like [`Backoff::wait`], it takes exactly one random number.
    pub(crate) fn draw_backoff(&self, retry: u16, previous: Duration, rng: &mut Rng) -> Duration {
        let doublings = self.doublings(retry);
        match self.added_jitter() {
            Duration::ZERO => self.backoff().wait(doublings, previous, rng),
            spread => self.backoff().exponential(doublings) + rng.between(Duration::ZERO, spread),
        }
    }

    /// The timeout of a layer's attempts. It leaves the layers below time for all of theirs.
    pub(crate) fn attempt_timeout(&self, layer: u16) -> Duration {
        match self.callee(layer) {
            THE_SERVER => self.timeout,
            _ => self.timeout + self.longest_call(layer + 1).min(Backoff::UNCAPPED),
        }
    }

    /// The longest possible time of all attempts and waits of a call.
    pub(crate) fn longest_call(&self, layer: u16) -> Duration {
        let attempts = if self.retries(layer) { self.max_attempts } else { 1 };
        let extra = self.added_jitter() + self.retry_after;
        let waits =
            (1..attempts).map(|retry| self.backoff().longest(self.doublings(retry)) + extra);
        waits.fold(self.attempt_timeout(layer) * attempts.into(), |sum, wait| sum + wait)
    }
}
