//! Planted bugs, which the properties must catch.

use super::{Message, Node, SessionGuarantees, Timer};
use pattern::bugs::{Bug, Mutation, Planted};

/// A response to a read loses its oldest value.
const DROPS_FIRST_VALUE: Mutation<SessionGuarantees> = Mutation::Alter(|message| {
    if let Message::ReadResponse { posts, .. } = message
        && posts.len() > 1
    {
        posts.remove(0);
    }
});

impl Planted for SessionGuarantees {
    const BUGS: &'static [Bug<SessionGuarantees>] = &[
        Bug {
            property: "read-your-writes",
            what: "a replica ignores the token",
            scenario: "\
pattern session lag=600ms request_every=0ms
at 0.2s input c0 append 1 to t
at 0.4s input c0 get t
until 1s",
            mutation: Mutation::Alter(|message| {
                if let Message::Read { token, .. } = message {
                    *token = 0;
                }
            }),
        },
        Bug {
            property: "monotonic-reads",
            what: "a list loses its first value when it gets a second one",
            scenario: "\
pattern session request_every=0ms
at 0.1s input c1 append 1 to t
at 0.6s input c0 get t
at 0.8s input c1 append 2 to t
at 1.4s input c0 get t
until 2s",
            mutation: DROPS_FIRST_VALUE,
        },
        Bug {
            property: "writes-follow-reads",
            what: "a reply is shown without the comment that its author had read",
            scenario: "\
pattern session clients=3 request_every=0ms
at 0.1s input c0 append 1 to t
at 0.6s input c1 get t
at 0.8s input c1 append 2 to t
at 1.4s input c2 get t
until 2s",
            mutation: DROPS_FIRST_VALUE,
        },
        Bug {
            property: "monotonic-writes",
            what: "the second write of a session is shown without its first",
            scenario: "\
pattern session request_every=0ms
at 0.1s input c0 append 1 to t
at 0.3s input c0 append 2 to t
at 1s input c1 get t
until 2s",
            mutation: DROPS_FIRST_VALUE,
        },
        Bug {
            property: "consistent-prefix",
            what: "a replica stores another value than the primary has sent",
            scenario: "pattern session request_every=0ms\nat 0.1s input c0 append 1 to t\nuntil 1s",
            mutation: Mutation::Alter(|message| {
                if let Message::Replicate { entries, .. } = message {
                    entries.iter_mut().for_each(|entry| entry.value += 1);
                }
            }),
        },
        Bug {
            property: "nothing-hidden",
            what: "a client shows only the first value of a response",
            scenario: "\
pattern session mechanism=cache request_every=0ms
at 0.1s input c0 append 1 to t
at 0.3s input c0 append 2 to t
at 1s input c1 get t
until 2s",
            mutation: Mutation::<Self>::After(|_, node, _, (), _| {
                if let Node::Client(client) = node {
                    client.shown.iter_mut().for_each(|(_, values)| values.truncate(1));
                }
            }),
        },
        Bug {
            property: "requests-served",
            what: "every server is too old for every read, so that all reads fail while writes succeed",
            scenario: "pattern session\nuntil 6s",
            mutation: Mutation::Reply(|message| match message {
                Message::Read { serial, .. } => Some(Message::TooOld { serial, lsn: 0 }),
                _ => None,
            }),
        },
        Bug {
            property: "replicated",
            what: "the primary never sends a lost entry again, while clients go on writing",
            scenario: "pattern session\nat 0.2s cut p0>r1\nat 1s heal\nuntil 6s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Resend),
        },
    ];
}
