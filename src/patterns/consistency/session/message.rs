//! The messages between clients, replicas and the primary.

use super::SessionGuarantees;
use super::log::{Entry, Lsn, Post, in_words};
use kernel::history::Key;
use pattern::prelude::*;

messages! {
    /// A message. A request and its answers have a `serial` number within their session; `lsn` is
    /// the log position that a server has reached.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks the primary to append a value to a list; with sticky sessions, it asks
        /// through its replica.
        Write(Entry), Diamond, Trying;
        /// The primary confirms that the write is in its log, and at which position. A replica
        /// forwards the response when it has replayed the write itself.
        WriteResponse(Written), HollowSquare, Good;
        /// A client reads a list. The server must have reached the position of the client's token.
        Read { serial: u32, key: Key, token: Lsn }, Square, Quiet;
        /// A server responds with its version of the list.
        ReadResponse { serial: u32, lsn: Lsn, posts: Vec<Post> }, Ring, Good;
        /// The server does not have what this session has seen or written: the client asks another one.
        TooOld { serial: u32, lsn: Lsn }, BarredRing, Bad;
        /// The primary sends new log entries, and repeats them until they are acknowledged. After a
        /// restart, it first sends a message without entries to ask which positions the replicas
        /// have reached.
        Replicate { first: Lsn, entries: Vec<Entry> }, Dart, Leading;
        /// A replica asks for the log from its position on. It does so when it starts, or when the
        /// primary starts. A primary that has lost its disk asks a replica for all of the log.
        Subscribe(Progress), Wedge, Leading;
        /// A replica reports how much of the log it has received and replayed.
        ReplicateResponse(Progress), Dot, Leading;
    }
}

/// The answer to a write.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Written {
    pub(super) client: NodeId,
    pub(super) serial: u32,
    /// The position of the write in the log.
    pub(super) lsn: Lsn,
}

/// The log positions that a replica has reached.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Progress {
    /// The last position up to which it has all entries on disk.
    pub(super) received: Lsn,
    /// The last position up to which it has replayed them, so that clients can read them.
    pub(super) replayed: Lsn,
}

impl Message {
    pub(super) fn describe(&self, rules: &SessionGuarantees) -> MessageView {
        match self {
            Message::Write(Entry { client, serial, key, value }) => MessageView::new(
                format_args!("{key} + {value}"),
                &[
                    ("client", &rules.name(*client)),
                    ("serial", serial),
                    ("list", key),
                    ("value", value),
                ],
            ),
            Message::WriteResponse(Written { client, serial, lsn }) => MessageView::new(
                format_args!("at {lsn}"),
                &[("client", &rules.name(*client)), ("serial", serial), ("LSN", lsn)],
            ),
            Message::Read { serial, key, token } => {
                let mut view =
                    MessageView::new(key, &[("serial", serial), ("list", key), ("token", token)]);
                if *token > 0 {
                    view.label += &format!(" from {token} on");
                }
                view
            }
            Message::ReadResponse { serial, lsn, posts } => {
                let posts = in_words(posts);
                MessageView::new(
                    format_args!("{posts} at {lsn}"),
                    &[("serial", serial), ("list", &posts), ("LSN", lsn)],
                )
            }
            Message::TooOld { serial, lsn } => {
                MessageView::new(format_args!("only at {lsn}"), &[("serial", serial), ("LSN", lsn)])
            }
            Message::Replicate { first, entries } => {
                let words = entries.iter().map(|it| format!("{}{}", it.key, it.value));
                let words = join(words, " ");
                let label = match entries.is_empty() {
                    true => "who follows?".into(),
                    false => format!("{first}: {words}"),
                };
                MessageView::new(label, &[("first", first), ("entries", &words)])
            }
            Message::Subscribe(Progress { received, replayed })
            | Message::ReplicateResponse(Progress { received, replayed }) => MessageView::new(
                format_args!("has {received}, replayed {replayed}"),
                &[("received", received), ("replayed", replayed)],
            ),
        }
    }
}
