//! The latency of the latest requests, as their clients see it.
//!
//! Clients have no timeout, so a lost request never ends. It is in the histogram with its wait so far, once that is
//! longer than every known latency. Counting younger ones would lower the percentiles.

use super::{LoadBalancer, Message};
use common::pool_figure::solid;
use kernel::prose;
use pattern::figure::histogram::Histogram;
use pattern::figure::{Hue, Step};
use pattern::prelude::*;
use std::collections::VecDeque;

/// The most ended requests in the histogram.
const ENDED_MAX: usize = 400;
/// The most waiting requests that are remembered.
const WAITING_MAX: usize = 4_000;

/// The classes of requests.
const SERVED: u8 = 0;
const FAILED: u8 = 1;
const WAITING: u8 = 2;

#[derive(Clone, Default)]
pub(super) struct Latencies {
    ended: VecDeque<Ended>,
    waiting: VecDeque<Waiting>,
    /// When the last request began that `waiting` had no room for.
    forgotten_until: Time,
}

#[derive(Clone, Copy)]
struct Ended {
    at: Time,
    latency: Duration,
    class: u8,
}

#[derive(Clone, Copy)]
struct Waiting {
    client: NodeId,
    /// By the client's clock, as the response has it.
    sent: Time,
    since: Time,
}

impl Latencies {
    pub(super) fn observe(&mut self, cluster: &Cluster<LoadBalancer>, step: &Step<LoadBalancer>) {
        let (client, now) = (step.node, cluster.now);
        for (_, message) in step.sent() {
            if let Message::Request(_, sent) = message {
                self.waiting.push_back(Waiting { client, sent: sent.0, since: now });
            }
        }

        if let Some((_, message @ (Message::Response(sent) | Message::Error(sent)))) =
            step.received()
        {
            let is_meant = |request: &Waiting| (request.client, request.sent) == (client, sent.0);
            if let Some(index) = self.waiting.iter().rposition(is_meant) {
                self.waiting.remove(index);
            } else if sent.0 > self.forgotten_until {
                // The request has ended before, by another response or with its client.
                return;
            }
            let latency = cluster.clock(client).since(sent.0);
            let class = if matches!(message, Message::Error(_)) { FAILED } else { SERVED };
            self.ended.push_back(Ended { at: now, latency, class });
        } else if cluster.node(client).is_none() {
            // Requests fail with their client.
            for request in self.waiting.iter().filter(|request| request.client == client) {
                self.ended.push_back(Ended {
                    at: now,
                    latency: now.since(request.since),
                    class: FAILED,
                });
            }
            self.waiting.retain(|request| request.client != client);
        }

        self.ended.drain(..self.ended.len().saturating_sub(ENDED_MAX));
        for request in self.waiting.drain(..self.waiting.len().saturating_sub(WAITING_MAX)) {
            self.forgotten_until = request.since;
        }
    }

    /// The histogram and its title.
    pub(super) fn histogram(&self, now: Time) -> (String, Histogram) {
        // Both kinds must cover the same period, or the one that is remembered for longer would weigh too much.
        let ended = || self.ended.iter().filter(|request| request.at >= self.forgotten_until);
        let earliest = ended().map(|request| request.at - request.latency).min();
        let from = earliest.filter(|_| self.ended.len() == ENDED_MAX).unwrap_or(Time::ZERO);
        let waiting = self.waiting.iter().filter(|request| request.since >= from);

        let slowest = ended().map(|request| request.latency).max().unwrap_or_default();
        let waits = waiting.map(|request| now.since(request.since)).filter(|wait| *wait > slowest);
        let mut requests = collect(waits.map(|wait| (wait, WAITING)));

        let mut classes = vec![solid("served", Hue::Good), solid("errors", Hue::Bad)];
        classes.extend((!requests.is_empty()).then(|| solid("still waiting|waiting", Hue::Trying)));
        requests.extend(ended().map(|request| (request.latency, request.class)));

        let title = match requests.len() {
            ..2 => "Latency".into(),
            count => format!("Latency of the last {}|Latency", prose::count(count, "request")),
        };
        (title, Histogram::of(classes, requests))
    }
}
