//! The messages between clients, replicas and the primary.

use super::*;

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

/// The response to a write.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Written {
    pub(crate) client: NodeId,
    pub(crate) serial: u32,
    /// The position of the write in the log.
    pub(crate) lsn: Lsn,
}

/// The log positions that a replica has reached.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Progress {
    /// The last position up to which it has all entries on disk.
    pub(crate) received: Lsn,
    /// The last position up to which it has replayed them, so that clients can read them.
    pub(crate) replayed: Lsn,
}
