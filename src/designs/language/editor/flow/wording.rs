//! The titles of steps, and the labels of their edges.

use pattern::view::join;

use super::address::kind;
use super::shape::Shape;
use crate::text::print;
use crate::text::tree::{Act, Kind, Request, Step, Tree, Verb};

pub fn title(tree: &Tree, shape: Shape, is_else: bool) -> String {
    let words = action(tree, shape);
    // Each action begins with an English word.
    if is_else { format!("Otherwise: {words}") } else { words[..1].to_uppercase() + &words[1..] }
}

/// What a step does, without the options that its controls show.
pub fn action(tree: &Tree, shape: Shape) -> String {
    let mut words = match (&shape.core.act, shape.request(tree)) {
        (_, Some(only)) => phrase(tree, only),
        (Act::Call { requests, .. }, _) => {
            join(requests.iter().map(|request| phrase(tree, request)), " and ")
        }
        (Act::Work(_), _) => "work".into(),
        (Act::Wait(_), _) => "wait".into(),
        (Act::Fact(_), _) => "take effect".into(),
        (Act::Skip, _) => "do nothing".into(),
        (Act::Alternative(share, _), _) => format!("for {share} of the requests"),
        (Act::Assign(name, value), _) => {
            format!("set {name} to {}", print::expression(value))
        }
        (act, _) => print::step(tree, &Step::new(act.clone())),
    };
    if let Act::Call { into, undo, .. } = &shape.core.act {
        words.extend(into.iter().map(|variable| format!(" as {variable}")));
        words.extend(undo.iter().map(|undo| format!("; to compensate, {}", phrase(tree, undo))));
    }
    words
}

/// “call cards.charge”, “write to seats”
pub fn phrase(tree: &Tree, request: &Request) -> String {
    let block = &request.block().text;
    let label = label(tree, request);
    match request {
        Request::Operation(_) if kind(tree, block) != Some(Kind::Broker) => {
            format!("call {block}.{label}")
        }
        Request::Write(write) if write.verb == Verb::Insert => format!("{label} into {block}"),
        Request::Write(write) if write.verb == Verb::Delete => format!("{label} from {block}"),
        Request::Operation(_) | Request::Broadcast(_) | Request::Write(_) => {
            format!("{label} to {block}")
        }
        Request::Lock { .. } => format!("lock a row of {block}"),
        _ => format!("{label} {block}"),
    }
}

/// “charge”, “write”
pub fn label(tree: &Tree, request: &Request) -> String {
    match request {
        Request::Operation(call) if kind(tree, &call.block.text) == Some(Kind::Broker) => {
            format!("publish {}", call.operation)
        }
        Request::Operation(call) => call.operation.text.clone(),
        Request::Broadcast(call) => format!("broadcast {}", call.operation),
        Request::Read(..) => "read".into(),
        Request::Scan(..) => "scan".into(),
        Request::Lock { .. } => "lock".into(),
        Request::LockTable(_) => "lock table".into(),
        Request::Invalidate(_) => "invalidate".into(),
        Request::Write(write) => write.verb.word().into(),
    }
}
