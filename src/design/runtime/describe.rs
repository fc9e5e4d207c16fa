//! What pictures and logs say of a message.

use std::fmt::Display;

use pattern::view::MessageView;

use super::keys::KeyQuery;
use super::message::{Body, Message, Reply, Request, Status};
use super::statement::Verb;
use crate::blocks::{cache, store};
use crate::model::{EdgeId, Model};

pub fn describe(model: &Model, message: &Message) -> MessageView {
    let label = match message {
        Message::Request(request) if !request.origin.is_probe() => {
            return of_request(model, request);
        }
        Message::Response { result: Err(failure), .. } => failure.reason.word().into(),
        Message::Response {
            result: Ok(Reply { status: Status::Miss | Status::Stale, .. }),
            ..
        } => "miss".into(),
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
        Message::Acknowledge(it) => it.failure.map_or("", |reason| reason.word()).into(),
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
    let fields: [(_, &dyn Display); 3] =
        [("request", &origin.request), ("key", &origin.key), ("attempt", attempt)];
    let token = origin.fence.map(|it| format!(" with token {}", it.token)).unwrap_or_default();
    MessageView::new(format_args!("{call} {}{token}", origin.request), &fields)
}
