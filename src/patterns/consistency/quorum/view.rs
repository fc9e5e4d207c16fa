//! What cards and the inspector show, and how versions and operations are written.

use std::fmt::{self, Display, Formatter};

use super::client::{Answered, Client, Waiting};
use super::versions::{Siblings, Version};
use super::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Replica(replica) => replica.state as u8,
        Node::Client(client) => match client.requests.waiting() {
            None => client::State::Idle as u8,
            Some(waiting) if waiting.has_timed_out => client::State::NoQuorum as u8,
            Some(_) => client::State::Asking as u8,
        },
    }
}

pub(super) fn node(params: &Quorum, node: &Node, disk: &Disk) -> NodeView {
    match node {
        Node::Replica(replica) => {
            // A hint is not worth showing while its write is under way.
            let is_under_way = |key| replica.requests.iter().any(|request| request.op.key() == key);
            common::facts::or(stored(params, disk, is_under_way), "no keys")
        }
        Node::Client(client) => requests(params, client),
    }
}

pub(super) fn disk(params: &Quorum, disk: &Disk) -> NodeView {
    stored(params, disk, |_| false)
}

/// A node's keys and hints.
fn stored(params: &Quorum, disk: &Disk, hides_hints: impl Fn(Key) -> bool) -> NodeView {
    let mut view = NodeView::default();
    let name = |id| params.name(id);
    for (key, siblings) in disk.versions.iter() {
        common::fact!(view, if siblings.live().0.is_empty(), "{key} deleted");
        common::fact!(view, if !siblings.live().0.is_empty(), "{key} = {}", siblings.live());
        view.field("stores", format_args!("{key}={siblings}"));
        let vectors = siblings.0.iter().map(|version| version.vector.in_words(&name));
        view.field("version vectors", format_args!("{key}: {}", join(vectors, " | ")));
    }

    let hints = || disk.hints.iter().filter(|((_, key), _)| !hides_hints(*key));
    if let Some(((replica, _), _)) = hints().next() {
        common::fact!(view, "hint for {}", name(*replica));
    }
    let hints =
        hints().map(|((replica, key), hint)| format!("{key}={hint} for {}", name(*replica)));
    view.list("hints", hints);
    view
}

/// A client's last, current and queued requests.
fn requests(params: &Quorum, client: &Client) -> NodeView {
    let mut view = NodeView::default();
    match (client.requests.waiting(), &client.last) {
        (Some(Waiting { op, .. }), _) => common::fact!(view, "{}", op.in_words()),
        (_, Some(Answered { op: Op::Put(key, version), .. })) if version.is_tombstone => {
            common::fact!(view, "deleted {key}")
        }
        _ => {}
    }
    if let Some(Answered { op: Op::Get(key), found, .. }) = &client.last {
        view.field("last read", format_args!("{key}={}", found.live()));
    }
    if let Some(Waiting { op, .. }) = client.requests.waiting() {
        view.field("waiting for", op.in_words());
    }
    view.field("coordinator", params.name(client.coordinator));
    view.list("queued", client.requests.queue().iter().map(Input::to_string));
    view
}

pub(super) fn message(params: &Quorum, message: &Message) -> MessageView {
    match message {
        Message::Request(_, Op::Get(key)) => MessageView::labelled(format_args!("get {key}")),
        Message::Request(_, op @ Op::Put(_, version)) => {
            let saw = version.vector.in_words(&|id| params.name(id));
            MessageView::new(op.in_words(), &[("version", &saw)])
        }
        Message::Response(_, versions) | Message::Found(_, _, versions) => {
            MessageView::labelled(versions)
        }
        Message::Store(Copy { key, versions, .. }) => {
            MessageView::labelled(format_args!("{key}={versions}"))
        }
        Message::Hint(copy) | Message::Stored(copy) => {
            let Copy { replica, key, versions } = copy;
            let replica = params.name(*replica);
            MessageView::labelled(format_args!("{key}={versions} for {replica}"))
        }
        Message::Read(_, _, key) | Message::Tombstone { key, .. } | Message::Cleared(_, key, _) => {
            MessageView::labelled(key)
        }
        Message::Hashes(hashes) => {
            MessageView::labelled(join(hashes.iter().map(|(_, hash)| short_hash(*hash)), " "))
        }
        Message::Ranges(_, rows) if rows.is_empty() => MessageView::labelled("empty"),
        Message::Ranges(_, rows) => {
            let rows = rows.iter().map(|(key, versions)| format!("{key}={versions}"));
            MessageView::labelled(join(rows, " "))
        }
    }
}

/// The first byte of a Merkle hash, or `–` for an empty subtree.
pub(super) fn short_hash(hash: u32) -> String {
    if hash == 0 { "–".into() } else { format!("{:02x}", hash >> 24) }
}

impl Op {
    /// The operation as a user would type it.
    pub(super) fn in_words(&self) -> String {
        match self {
            Op::Put(key, version) if version.is_tombstone => format!("delete {key}"),
            _ => self.call().to_string(),
        }
    }
}

impl Version {
    /// The version with its key, for sentences: `x=1`.
    pub(super) fn of(&self, key: Key) -> String {
        if self.is_tombstone {
            format!("a tombstone for {key}")
        } else {
            format!("{key}={}", self.value)
        }
    }

    pub(super) fn in_words(&self) -> String {
        if self.is_tombstone { "deleted".into() } else { self.value.to_string() }
    }
}

/// The values: `1`, `1|2` for siblings, or `–` if there is none.
impl Display for Siblings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let values = join(self.0.iter().map(Version::in_words), "|");
        f.write_str(if values.is_empty() { "–" } else { &values })
    }
}
