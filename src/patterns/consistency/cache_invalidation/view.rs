//! What cards and the inspector show, and the state diagram of each role.

use super::protocol::cache::Cache;
use super::protocol::client::{Completed, Stage};
use super::protocol::database::Database;
use super::{CacheInvalidation, Disk, Message, Node, Version, Write};
use pattern::prelude::*;

// Each state has its tone, and its place in the diagram in hundredths.
states! {
    /// What the cache has for the key.
    pub enum Holding {
        Empty: Quiet at (15, 75);
        /// Somebody is loading or writing the value.
        Leased: Trying at (50, 20);
        Cached: Good at (85, 75);
    }
    moves {
        Empty -> Leased: "miss";
        Empty -> Cached: "set";
        Leased -> Cached: "fill";
        Leased -> Empty: "revoked";
        Cached -> Empty: "delete or TTL";
        Cached -> Leased: "write";
    }
}

states! {
    /// What a database is doing.
    pub enum Serving {
        Idle: Quiet at (20, 50);
        /// It runs a query.
        Busy: Trying at (80, 50);
    }
    moves {
        Idle -> Busy: "query";
        Busy -> Idle: "done";
    }
}

states! {
    /// What a client is doing.
    pub enum Requesting {
        Idle: Quiet at (50, 50);
        /// It has asked the cache.
        Reading: Trying at (12, 15);
        /// Somebody else holds the lease.
        Waiting: Quiet at (12, 85);
        /// It queries the database.
        Loading: Leading at (50, 90);
        /// Its write is not committed yet.
        Writing: Trying at (88, 15);
        /// Its write is committed, and the cache has not acknowledged that yet.
        Invalidating: Trying at (88, 85);
    }
    moves {
        Idle -> Reading: "read";
        Reading -> Idle: "hit";
        Reading -> Waiting: "leased";
        Reading -> Loading: "miss";
        Waiting -> Idle: "hit";
        Waiting -> Loading: "miss";
        Loading -> Idle: "row";
        Idle -> Writing: "write";
        Writing -> Idle: "done";
        Writing -> Invalidating: "committed";
        Invalidating -> Idle: "done";
    }
}

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Cache(Cache::Empty) => Holding::Empty as u8,
        Node::Cache(Cache::Leased(..)) => Holding::Leased as u8,
        Node::Cache(Cache::Cached(_)) => Holding::Cached as u8,
        Node::Database(database) if database.queries.is_empty() => Serving::Idle as u8,
        Node::Database(_) => Serving::Busy as u8,
        Node::Client(Stage::Idle) => Requesting::Idle as u8,
        Node::Client(Stage::Reading) => Requesting::Reading as u8,
        Node::Client(Stage::Waiting) => Requesting::Waiting as u8,
        Node::Client(Stage::Loading(_) | Stage::Bypassing) => Requesting::Loading as u8,
        Node::Client(Stage::Writing) => Requesting::Writing as u8,
        Node::Client(Stage::Invalidating(_)) => Requesting::Invalidating as u8,
    }
}

pub(super) fn node(params: &CacheInvalidation, node: &Node, disk: &Disk) -> NodeView {
    let mut view = self::disk(params, disk);
    match node {
        Node::Cache(Cache::Empty) => common::fact!(view, "no value"),
        Node::Client(Stage::Invalidating(version)) => common::fact!(view, "wrote {version}"),
        Node::Client(Stage::Loading(_) | Stage::Waiting) => common::fact!(view, "cache miss"),
        Node::Client(Stage::Idle) => {}
        Node::Client(_) => common::fact!(view, "request {}", disk.client.request),
        Node::Cache(Cache::Leased(token, holder)) => {
            common::fact!(view, "leased to {}", params.name(*holder));
            view.field("lease", token);
            view.field("holder", params.name(*holder));
        }
        Node::Cache(Cache::Cached(version)) => show_value(&mut view, *version),
        Node::Database(Database { queries }) => {
            show_value(&mut view, disk.database.version);
            common::fact!(view, if !queries.is_empty(), queries.len() => "query");
            view.list("queries", queries.iter().map(|query| params.name(query.client)));
        }
    }
    view
}

fn show_value(view: &mut NodeView, version: Version) {
    common::fact!(view, "has {version}");
    view.field("value", version);
}

pub(super) fn disk(_: &CacheInvalidation, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let (verb, version) = match disk.client.result {
        Some(Completed::Read(version)) => ("read", version),
        Some(Completed::Write(version)) => ("wrote", version),
        None => return view,
    };
    common::fact!(view, "{verb} {version}");
    view.field(verb, version);
    view
}

pub(super) fn message(_: &CacheInvalidation, message: &Message) -> MessageView {
    match *message {
        Message::Get(request)
        | Message::Wait(request)
        | Message::Query(request)
        | Message::Miss(request, None)
        | Message::Write(Write { request, .. }) => MessageView::new("", &[("request", &request)]),
        Message::Miss(request, Some(token)) => {
            MessageView::new(format!("#{token}"), &[("request", &request), ("lease", &token)])
        }
        Message::Hit(request, version)
        | Message::Row(request, version)
        | Message::Committed(Write { request, .. }, version) => {
            MessageView::new(version, &[("request", &request), ("value", &version)])
        }
        Message::Fill(Some(token), version) => {
            MessageView::new(version, &[("lease", &token), ("value", &version)])
        }
        Message::Fill(None, version)
        | Message::Delete(version)
        | Message::Set(version)
        | Message::Replicate(version)
        | Message::Ack(version) => MessageView::new(version, &[("value", &version)]),
    }
}

impl std::fmt::Display for Version {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(f, "v{}", self.number)
    }
}
