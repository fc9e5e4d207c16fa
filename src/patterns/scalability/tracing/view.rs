//! What a node's card and the inspector show.

use std::fmt;

use super::service::{self, Attributes, Service};
use super::{Disk, Message, Node, TraceContext, Tracing, Work, client};
use kernel::ids::SpanId;
use pattern::prelude::*;

/// How many of its oldest jobs a service shows.
const SHOWN_JOBS: usize = 3;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Service(service) if service.jobs.is_empty() => service::State::Idle as u8,
        Node::Service(_) => service::State::AtWork as u8,
        Node::Client(client) if client.waiting.is_none() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn node(params: &Tracing, node: &Node, disk: &Disk) -> NodeView {
    let client = match node {
        Node::Service(service) => return jobs(service),
        Node::Client(client) => client,
    };
    let mut view = self::disk(params, disk);
    if let Some(latency) = client.latency {
        common::fact!(view, "took {}", kernel::prose::duration(latency));
        view.field("last latency", latency);
    }
    common::facts::or(view, "no response")
}

fn jobs(service: &Service) -> NodeView {
    let mut view = NodeView::default();
    for job in service.jobs.iter().take(SHOWN_JOBS) {
        let TraceContext { trace, user, .. } = job.context;
        common::fact!(view, if view.badges.is_empty() && job.span.is_some(), "trace {trace:08x}");
        let span =
            job.span.map_or("not traced".into(), |(id, _)| format!("span {}", span_number(id)));
        let baggage = baggage(user);
        view.field(job.work.word(), format_args!("trace {trace:08x}, {span}, {baggage}"));
    }
    if let Some(attributes) = service.attributes.0 {
        view.field("attributes of the last span", attributes);
    }
    common::facts::or(view, if service.jobs.is_empty() { "no open span" } else { "not traced" })
}

pub(super) fn disk(_: &Tracing, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    view.field("requests", disk.requests);
    view
}

pub(super) fn message(_: &Tracing, message: &Message) -> MessageView {
    match message {
        Message::Call { work, context, .. } => {
            let mut view = MessageView::labelled(work.word());
            match context {
                Some(context) => {
                    view.field("trace", format_args!("{:08x}", context.trace));
                    let parent = context.parent.map(|id| span_number(id).to_string());
                    view.field("parent span", parent.as_deref().unwrap_or("none"));
                    view.field("sampled", context.sampled);
                    view.field("baggage", baggage(context.user));
                }
                None => view.field("trace", "none"),
            }
            view
        }
        Message::Response { hit: false, .. } => MessageView::labelled("miss"),
        Message::Response { .. } | Message::Failure { .. } => MessageView::default(),
    }
}

fn baggage(user: Option<u16>) -> String {
    user.map_or("none".into(), |user| format!("user={user}"))
}

/// Readers see spans counted from 1.
pub(super) fn span_number(id: SpanId) -> u32 {
    id.0 + 1
}

/// Except for `cache.hit`, the keys are those of OpenTelemetry's semantic conventions.
impl fmt::Display for Attributes {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match (self.work, self.user) {
            (Work::Get, _) => {
                let status = if self.has_timed_out { 504 } else { 200 };
                write!(out, "http.response.status_code={status}")
            }
            _ if self.has_timed_out => out.write_str("error.type=timeout"),
            (Work::Authorize | Work::Profile, Some(user)) => write!(out, "user.id={user}"),
            (Work::Authorize | Work::Profile, None) => out.write_str("user.id=unknown"),
            (Work::Look, _) => write!(out, "cache.hit={}", self.is_hit),
            (Work::Session, _) => out.write_str("db.operation.name=EXPIRE"),
            (Work::Query, _) => out.write_str("db.collection.name=users"),
        }
    }
}
