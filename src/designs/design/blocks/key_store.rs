//! The idempotency keys that the replicas of a service share. It stands for a table in their database.

use super::Event;
use crate::runtime::context::Context;
use crate::runtime::keys::{Grant, KeyQuery, KeyTable};
use crate::runtime::message::{Body, Message, Outcome, Reply, Status};

pub fn handle(event: &Event, keys: &mut KeyTable, cx: &mut Context) {
    let Event::Message(from, Message::Request(ref request)) = *event else { return };
    let Body::Key(query) = &request.body else { return };
    let (caller, key) = (request.caller(from), request.origin.idempotency_key());
    let grants = match query {
        KeyQuery::Claim { is_saga } => {
            keys.claim(key, caller, !is_saga, cx.now).into_iter().collect()
        }
        KeyQuery::Finish(kept) => keys.finish(key, from, *kept, cx.now),
        KeyQuery::Restarted(sagas) => keys.restart(from, sagas, cx.now),
    };
    cx.meters.own.begin(cx.now);
    cx.meters.own.end(cx.now, cx.now, None);
    if !matches!(query, KeyQuery::Claim { .. }) {
        cx.respond(caller, Ok(Reply::default()));
    }
    grants.into_iter().for_each(|grant| cx.respond(grant.0, outcome(grant)));
}

/// The response to a claim: a miss if the key is new, or else the response that it has.
pub fn outcome((_, stored): Grant) -> Outcome {
    match stored {
        None => Ok(Reply { status: Status::Miss, ..Reply::default() }),
        Some(stored) => stored.map(Reply::of).map_err(Into::into),
    }
}
