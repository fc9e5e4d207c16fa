//! What cards and the inspector show of nodes, disks and messages.

use super::caller::Caller;
use super::message::{Message, RequestId};
use super::user::{State, User};
use super::{CircuitBreaker, Disk, Node, Policy};
use pattern::prelude::*;

states! {
    /// The states of [`common::breaker::State`], in the same order, for a caller whose breaker is switched off.
    pub(super) enum Unprotected {
        /// Too few calls have failed to trip a breaker.
        Calling: Good at (15, 30);
        /// A breaker would fail these calls fast.
        CallingAnyway = "Calling anyway": Bad at (85, 30);
        /// A breaker would let only its probes through.
        StillCalling = "Still calling": Trying at (50, 80);
    }
    moves {
        Calling -> CallingAnyway: "failure threshold";
        CallingAnyway -> StillCalling: "time passes";
        StillCalling -> Calling: "calls succeed";
        StillCalling -> CallingAnyway: "a call fails";
        CallingAnyway -> Calling: "late success";
    }
}

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Caller(caller) => caller.breaker.last_state() as u8,
        Node::Dependency(dependency) => dependency.health as u8,
        Node::User(user) if user.open.is_empty() => State::Idle as u8,
        Node::User(_) => State::Asking as u8,
    }
}

pub(super) fn node(params: &CircuitBreaker, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Caller(caller) => show_caller(params, caller, disk, &mut view),
        Node::Dependency(dependency) => {
            common::facts::pool(&mut view, &dependency.pool);
            view.field("workers busy", dependency.pool.busy().count());
            view.field("calls waiting", dependency.pool.waiting().len());
        }
        Node::User(user) => show_user(user, disk, &mut view),
    }
    view
}

pub(super) fn disk(_: &CircuitBreaker, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    view.field("on disk", disk.counter);
    show_fallback_queue(disk, &mut view);
    view
}

fn show_caller(params: &CircuitBreaker, caller: &Caller, disk: &Disk, view: &mut NodeView) {
    let Caller { breaker, pool, .. } = caller;
    common::facts::pool(view, pool);
    view.field("calls made", disk.counter);
    view.field("generation", breaker.generation());
    view.field("successes", breaker.counts().successes);
    view.field("failures", breaker.counts().failures);
    view.field("failures in a row", breaker.counts().consecutive_failures);
    view.field("threads busy", format_args!("{} of {}", pool.busy().count(), params.threads));
    view.field("requests waiting", format_args!("{} of {}", pool.waiting().len(), params.queue));
    show_fallback_queue(disk, view);
    if params.trip == Policy::Rate {
        let (calls, rate) = breaker.rate();
        let rounded = Ppm(rate.0 - rate.0 % percent(1).0);
        view.field("failure rate", format_args!("{rounded} of {calls} calls"));
    }
}

/// The queue is shown once it has been used.
fn show_fallback_queue(Disk { deferred, .. }: &Disk, view: &mut NodeView) {
    if deferred.done > 0 || !deferred.orders.is_empty() {
        view.field("queued orders", deferred.orders.len());
    }
}

fn show_user(user: &User, disk: &Disk, view: &mut NodeView) {
    let [served, fallback, failed, turned_away] = user.answers;
    let unserved = failed + turned_away + user.timed_out;
    common::fact!(view, if unserved > 0, "{unserved} failed");
    common::fact!(view, if fallback > 0, fallback => "fallback");
    common::fact!(view, "{served} served");
    view.field("requests", disk.counter);
    view.field("open requests", user.open.len());
    view.field("served", served);
    view.field("served a fallback", fallback);
    view.field("failed", failed);
    view.field("rejected", turned_away);
    view.field("timed out", user.timed_out);
}

pub(super) fn message(_: &CircuitBreaker, message: &Message) -> MessageView {
    let (Message::Request { number, .. }
    | Message::Response(number, _)
    | Message::Call { number, .. }
    | Message::CallResponse(number, _)
    | Message::Declined(number)
    | Message::Replay(number, _)) = message;
    let mut view = MessageView::labelled(format_args!("number {number}"));
    view.field("number", number);
    if let Message::Replay(_, RequestId { key, .. }) = message {
        view.label.push_str(&format!(", request id {key}"));
        view.field("request id", key);
    }
    view
}
