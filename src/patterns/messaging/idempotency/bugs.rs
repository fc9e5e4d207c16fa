//! Planted bugs, which the properties must catch.

use super::Idempotency;
use super::message::{Answer, Ask, Condition, Message, Query, Reply, Response, Status};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const ONE_PAYMENT: &str = "\
pattern idempotency request_every=0ms
at 0.1s input c0 pay 7
until 6s";

const LOST_RESPONSE: &str = "\
pattern idempotency request_every=0ms
network latency=10ms
at 0.1s input c0 pay 7
at 0.15s cut a0>c0
at 0.3s heal
until 2s";

impl Planted for Idempotency {
    const BUGS: &'static [Bug<Idempotency>] = &[
        Bug {
            property: "effect-once",
            what: "The store forgets keys long before their time to live is over.",
            scenario: LOST_RESPONSE,
            mutation: Mutation::Params(|params| params.key_ttl = ms(10)),
        },
        Bug {
            property: "same-response",
            what: "The response to a retry names another charge.",
            scenario: LOST_RESPONSE,
            mutation: Mutation::Alter(|message| {
                if let Message::Response(Response { attempt: 2.., status, .. }) = message {
                    *status = Status::Paid(2);
                }
            }),
        },
        Bug {
            property: "one-request",
            what: "The store charges a dollar more than it is asked to.",
            scenario: ONE_PAYMENT,
            mutation: Mutation::Alter(|message| {
                if let Message::Query(query) = message {
                    query.amount += 1;
                }
            }),
        },
        Bug {
            property: "one-request",
            what: "Servers reject every payment.",
            scenario: ONE_PAYMENT,
            mutation: Mutation::Reply(|message| {
                let Message::Request(request) = message else { return None };
                let status = Status::Mismatch;
                Some(Message::Response(Response { serial: request.serial, attempt: 1, status }))
            }),
        },
        Bug {
            property: "payments-answered",
            what: "The store refuses every claim.",
            scenario: ONE_PAYMENT,
            mutation: Mutation::Reply(|message| match message {
                Message::Query(Query { token, ask: Ask::Claim, .. }) => {
                    Some(Message::Answer(Answer(token, Reply::Refused(None))))
                }
                _ => None,
            }),
        },
        Bug {
            property: "receipt-for-charge",
            what: "The store acknowledges a charge without writing it.",
            scenario: ONE_PAYMENT,
            mutation: Mutation::Reply(|message| match message {
                Message::Query(Query { token, ask: Ask::Charge(Condition::Claimed), .. }) => {
                    Some(Message::Answer(Answer(token, Reply::Charged(1))))
                }
                _ => None,
            }),
        },
    ];
}
