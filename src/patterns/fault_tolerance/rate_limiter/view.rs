//! What cards and the inspector show of nodes, disks and messages.

use super::limiter::{Algorithm, Limiter, State};
use super::message::Message;
use super::{Disk, Node, RateLimiter, client, store};
use pattern::prelude::*;

pub(super) fn state(params: &RateLimiter, node: &Node) -> u8 {
    match node {
        Node::Limiter(limiter) => limiter.state as u8,
        Node::Gateway(gateway) => gateway.state as u8,
        Node::Store(store) if store.count < params.limit.into() => store::State::Counting as u8,
        Node::Store(_) => store::State::UsedUp as u8,
        Node::Client(_) => client::State::Asking as u8,
    }
}

pub(super) fn node(params: &RateLimiter, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Limiter(limiter) => show_limiter(params, limiter, &mut view),
        Node::Gateway(gateway) => {
            let waiting = gateway.pending.len();
            common::fact!(view, if waiting > 0, "{waiting} waiting");
            common::fact!(view, "{} admitted", gateway.admitted.0);
            view.field("store queries", disk.counter);
            view.field("waiting for the store", waiting);
            view.field("last request", in_words(gateway.state));
        }
        Node::Store(_) => {
            view = self::disk(params, disk);
            common::fact!(view, "count {} of {}", disk.counter, params.limit);
        }
        Node::Client(client) => {
            common::fact!(view, disk.counter => "request");
            view.field("requests", disk.counter);
            view.field("admitted", client.admitted);
            view.field("rejected", client.rejected);
        }
    }
    view
}

pub(super) fn disk(_: &RateLimiter, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    view.field("window", disk.window);
    view.field("count", disk.counter);
    view
}

fn show_limiter(params: &RateLimiter, limiter: &Limiter, view: &mut NodeView) {
    let RateLimiter { limit, burst, window, .. } = *params;
    // All limiters have the same rate, and let different bursts through.
    if let count @ 1.. = limiter.recent.0.len() {
        let per = if window == secs(1) { "/s" } else { "" };
        let meaning = format_args!("admitted {count} requests within {window}");
        view.badge(format_args!("admitted {count}{per}"), meaning);
    }
    common::fact!(view, "{} rejected", limiter.rejected);
    view.field("admitted", limiter.admitted);
    view.field("rejected", limiter.rejected);
    view.field("last request", in_words(limiter.state));

    // How much of the limit is left or used.
    let now = limiter.last_event;
    let (name, level, most) = match &limiter.algorithm {
        Algorithm::TokenBucket(bucket) => {
            ("tokens", bucket.thousandths(&params.bucket()) / 1_000, burst)
        }
        Algorithm::LeakyBucket(_) => ("waiting", limiter.waiting.len() as u64, burst),
        Algorithm::FixedWindow(window) => ("counted", window.count().into(), limit),
        Algorithm::SlidingLog(log) => ("logged", log.count().into(), limit),
        Algorithm::SlidingCounter(counter) => ("counted", counter.count().into(), limit),
        Algorithm::Gcra(gcra) => ("ahead", gcra.thousandths(&params.bucket(), now) / 1_000, burst),
    };
    view.field(name, format_args!("{level} of {most}"));
}

fn in_words(state: State) -> &'static str {
    if state == State::Admitting { "admitted" } else { "rejected" }
}

pub(super) fn message(_: &RateLimiter, message: &Message) -> MessageView {
    match message {
        Message::Request { number, .. }
        | Message::Admitted(number)
        | Message::Rejected(number)
        | Message::Increment(number)
        | Message::Get(number) => {
            let mut view = MessageView::labelled(format_args!("number {number}"));
            view.field("number", number);
            if let Message::Request { sent, .. } = message {
                view.field("sent", sent);
            }
            view
        }
        Message::Set { window, count } | Message::Count { window, count, .. } => {
            let label = format_args!("{count} in window {window}");
            MessageView::new(label, &[("window", window), ("count", count)])
        }
    }
}
