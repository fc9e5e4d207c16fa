//! What pictures and logs say of a message.

use std::fmt::Display;

use common::unhashed::Unhashed;
use pattern::view::MessageView;

use super::failure::Reason;
use super::keys::KeyQuery;
use super::message::{Body, Message, Reply, Request, Status};
use super::statement::{Change, Statement, Verb};
use crate::blocks::{broker, cache, service, store};
use crate::model::{EdgeId, Model};

pub fn describe(model: &Model, message: &Message) -> MessageView {
    let label = match message {
        Message::Request(request) if !request.origin.is_health_check() => {
            return of_request(model, request);
        }
        // The kind of this message is “error” already.
        Message::Response { result: Err(failure), .. } if failure.reason == Reason::Error => {
            "injected".into()
        }
        Message::Response { result: Err(failure), .. } => failure.reason.word().into(),
        Message::Response {
            result: Ok(Reply { status: Status::Miss | Status::Stale, .. }),
            ..
        } => "miss".into(),
        Message::Response {
            result: Ok(Reply { value, seen: Some(row), is_row: Unhashed(true), .. }),
            ..
        } => {
            format!("{}[{}]={value}", model.block(row.store).name, row.key)
        }
        Message::Response { result: Ok(reply), .. } if reply.value != 0 => reply.value.to_string(),
        Message::Endpoint { is_ready, .. } => if *is_ready { "ready" } else { "not ready" }.into(),
        Message::Promoted(term) => format!("leads term {term}"),
        Message::Replication(store::Replication::Entries { entries, .. })
            if !entries.is_empty() =>
        {
            format!("+{}", entries.len())
        }
        Message::Replication(store::Replication::Snapshot(_)) => "snapshot".into(),
        Message::Deliver(delivery) => match &delivery.batches[..] {
            [(_, events)] if events.len() == 1 => {
                format!("event of request {}", events[0].origin.request)
            }
            batches => {
                format!("{} events", batches.iter().map(|(_, events)| events.len()).sum::<usize>())
            }
        },
        Message::Mirror(mirror) => match &mirror.content {
            broker::Content::Changes(_, changes) if !changes.is_empty() => {
                format!("+{}", changes.len())
            }
            broker::Content::Snapshot(_) => "snapshot".into(),
            _ => String::new(),
        },
        Message::Filling { .. } => "being filled".into(),
        Message::Unfilled(_) => "fill failed".into(),
        Message::Acknowledge(it) => it.failure.map_or("", |reason| reason.word()).into(),
        Message::Rollout(service::Progress::Pending) => "pending".into(),
        Message::Rollout(service::Progress::Done) => "done".into(),
        Message::Scale(replicas) => format!("×{replicas}"),
        _ => String::new(),
    };
    MessageView::labelled(label)
}

/// What a call along an edge is called.
pub fn call(model: &Model, edge: EdgeId, body: &Body) -> String {
    let called = model.block(model.edge(edge).to);
    let (name, operation) = (&called.name, |index: u8| &called.operations[usize::from(index)].name);
    match body {
        Body::Operation(index, _) => format!("{name}.{}", operation(*index)),
        Body::Publish(events) => {
            format!("{name}.{}", events.first().map_or("", |it| operation(it.topic)))
        }
        Body::Statement(statement) if matches!(statement.verb, Verb::LockTable) => {
            format!("lock table {name}")
        }
        Body::Statement(statement) => format!("{} {name}", statement.verb.name()),
        Body::Cache(query) => match query.verb {
            cache::Verb::LookUp | cache::Verb::Get => format!("{name}.get"),
            cache::Verb::Invalidate => format!("invalidate {name}"),
            _ => format!("{name}.put"),
        },
        Body::Key(KeyQuery::Claim { .. }) => "claim".into(),
        Body::Key(KeyQuery::Finish(_)) => "finish".into(),
        Body::Key(KeyQuery::Restarted(_)) => "restarted".into(),
        Body::Rewind(_) => "rewind".into(),
        Body::Ping => "health check".into(),
    }
}

fn of_request(model: &Model, Request { edge, origin, attempt, body, .. }: &Request) -> MessageView {
    let call = call(model, *edge, body);
    if matches!(body, Body::Key(KeyQuery::Restarted(_)) | Body::Rewind(_)) {
        return MessageView::labelled(call);
    }
    if origin.is_probe() {
        return MessageView::labelled(format_args!("{call}{} at start-up", operands(body)));
    }
    let fields: [(_, &dyn Display); 3] =
        [("request", &origin.request), ("key", &origin.key), ("attempt", attempt)];
    let token = origin.fence.map(|it| format!(" with token {}", it.token)).unwrap_or_default();
    MessageView::new(format_args!("{call}{} {}{token}", operands(body), origin.request), &fields)
}

/// The row and the value of a call: `[7]=5` for a write, `(5)` for an argument other than 0.
fn operands(body: &Body) -> String {
    let row = |key, change| match change {
        Change::Set(Some(value)) | Change::Insert(Some(value)) => format!("[{key}]={value}"),
        Change::Add(amount @ ..0) => format!("[{key}]-={}", amount.unsigned_abs()),
        Change::Add(amount) => format!("[{key}]+={amount}"),
        Change::Delete => format!("[{key}]=null"),
        Change::Set(None) | Change::Insert(None) => format!("[{key}]"),
    };
    let argument = |value: i64| if value == 0 { String::new() } else { format!("({value})") };
    match body {
        Body::Operation(_, value) => argument(*value),
        Body::Publish(events) if events.len() == 1 => argument(events[0].value),
        Body::Statement(Statement { verb, key, .. }) => match verb {
            Verb::Write(write) => row(key, write.change),
            Verb::Read { .. } | Verb::Lock { .. } | Verb::Acquire(_) | Verb::Release(_) => {
                format!("[{key}]")
            }
            _ => String::new(),
        },
        Body::Cache(cache::Query { key, verb, .. }) => match *verb {
            cache::Verb::Put(Reply { value, .. }) | cache::Verb::Insert(value) => {
                row(key, Change::Set(Some(value)))
            }
            cache::Verb::Add(amount) => row(key, Change::Add(amount)),
            cache::Verb::LookUp | cache::Verb::Get | cache::Verb::Invalidate => format!("[{key}]"),
        },
        _ => String::new(),
    }
}
