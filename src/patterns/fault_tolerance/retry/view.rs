//! What cards and the inspector show of nodes, disks and messages.

use super::client::{self, Client, Failure, Stage};
use super::message::{Attempt, Error, Forward, Message};
use super::server::{self, Job, Server};
use super::{Contention, Disk, Node, Retry};
use pattern::prelude::*;
use pattern::widget::{BucketView, Cell};

/// Budgets give their level in thousandths of a token.
const TOKEN: u64 = 1_000;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(server) => server.state as u8,
        Node::Client(client) => client.state() as u8,
    }
}

pub(super) fn node(params: &Retry, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Server(server) => server.show(params, disk, &mut view),
        Node::Client(client) => client.show(params, disk, &mut view),
    }
    view
}

pub(super) fn disk(_: &Retry, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    view.field("on disk", disk.counter);
    view
}

impl Client {
    /// The state in the diagram.
    pub fn state(&self) -> client::State {
        if self.calls.is_empty() {
            client::State::Idle
        } else if self.calls.iter().all(|call| call.stage == Stage::BackingOff) {
            client::State::BackingOff
        } else {
            client::State::Waiting
        }
    }

    /// Shows its calls and its budget.
    pub fn show(&self, params: &Retry, disk: &Disk, view: &mut NodeView) {
        let worst = self.calls.iter().map(|call| call.attempt.nth).max();
        if let Some(nth) = worst.filter(|nth| *nth > 1) {
            let meaning = format_args!("attempt {nth} of {}", params.max_attempts);
            view.badge(format_args!("attempt {nth}"), meaning);
        }
        common::fact!(view, if view.badges.is_empty(), self.retries => "retry");
        view.field("calls made", disk.counter);
        view.field("open calls", self.calls.len());
        view.field("retries since start", self.retries);
        for call in self.calls.iter().take(8) {
            let stage = match call.stage {
                Stage::Reading => "reads the row",
                Stage::Requesting => "waits for a response",
                Stage::BackingOff => "backs off",
            };
            view.field("in progress", format_args!("{}: {stage}", call.attempt));
        }
        if params.budget {
            let (level, capacity) = self.budget.thousandths();
            let tone = if level < TOKEN { Tone::Bad } else { Tone::Good };
            view.widget(BucketView::new("budget", level, capacity, tone));
        }
    }
}

impl Server {
    /// Shows its workers and its queue.
    pub fn show(&self, params: &Retry, disk: &Disk, view: &mut NodeView) {
        let cell = |job: &Job| {
            let tone = if job.attempt.nth > 1 { Tone::Trying } else { Tone::Quiet };
            Cell::new(job.attempt.call % 10_000, job.attempt, tone)
        };
        let pool = self.pool.view("workers", cell);
        let queue = self.pool.view_queue("requests", cell);
        view.field("calls executed", disk.counter);
        common::fact!(view, if params.errors > Ppm(0), "fails {}", params.errors);
        common::fact!(view, if params.contend == Contention::Versions, "version {}", disk.counter);
        common::fact!(view, if view.badges.is_empty(), "{} executed", disk.counter);
        let condition = match self.state {
            server::State::Serving => "serving",
            server::State::Overloaded => "overloaded: rejects requests while its queue is full",
            server::State::Restarting => "restarting",
        };
        view.field("condition", condition);
        view.field("workers busy", format_args!("{} of {}", pool.busy, pool.size));
        view.field("requests waiting", format_args!("{} of {}", queue.length, params.queue));
        if let (level, capacity @ 1..) = self.budget.thousandths()
            && params.budget
        {
            let [level, capacity] = [level / TOKEN, capacity / TOKEN];
            view.field("host budget", format_args!("{level} of {capacity} retries"));
        }
        view.widget(pool);
        view.widget(queue);
    }
}

impl Failure {
    /// Describes the failure in a few words.
    pub fn in_words(self) -> &'static str {
        match self {
            Failure::Error(Error::Unavailable) => "unavailable",
            Failure::Error(Error::Refused) => "connection refused",
            Failure::Error(Error::Conflict) => "conflict",
            Failure::Error(Error::BadRequest) => "bad request",
            Failure::Timeout => "timeout",
            Failure::Reset => "connection reset",
        }
    }
}

pub(super) fn message(_: &Retry, message: &Message) -> MessageView {
    let (attempt, version) = match message {
        Message::Request { attempt, version, .. } => (attempt, *version),
        Message::Row { attempt, version } => (attempt, Some(*version)),
        Message::Read { attempt, .. }
        | Message::Response(attempt)
        | Message::Failure(attempt, _)
        | Message::Forward(Forward { attempt, .. })
        | Message::GatewayTimeout(attempt)
        | Message::TooManyRequests(attempt, _)
        | Message::DoNotRetry(attempt) => (attempt, None),
        Message::Reset => return MessageView::default(),
    };
    let mut view = MessageView::labelled(attempt);
    view.field("call", attempt.call);
    view.field("attempt", attempt.nth);
    if let Some(version) = version {
        view.label.push_str(&format!(", version {version}"));
        view.field("version", version);
    }
    if let Message::Request { valid: false, .. } = message {
        view.label.push_str(", invalid");
    }
    if let Message::TooManyRequests(_, wait) = message {
        view.label.push_str(&format!(", retry after {wait}"));
        view.field("Retry-After", wait);
    }
    view
}

/// `call 3, attempt 2`.
impl std::fmt::Display for Attempt {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "call {}, attempt {}", self.call, self.nth)
    }
}
