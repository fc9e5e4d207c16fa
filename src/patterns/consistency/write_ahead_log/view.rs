//! What a node's card and the inspector show.

use super::protocol::files::{Files, Table};
use super::{Calling, Disk, Message, Node, Pending, Write, WriteAheadLog};
use crate::shared::reads;
use pattern::prelude::*;

/// How many writes a field lists: enough for a table with every key.
const LISTED: usize = 26;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Store(store) => store.state as u8,
        Node::Client(client) if client.is_idle() => Calling::Idle as u8,
        Node::Client(_) => Calling::Waiting as u8,
    }
}

pub(super) fn node(_: &WriteAheadLog, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Store(store) => {
            let files = &disk.files;
            let cached = &files.records[files.synced().len()..];
            view.field("table", table(&store.table));
            view.field("page cache", latest(cached.iter().map(|record| record.write)));
            show_files(files, &mut view);
            if files.drive.stall.is_some() {
                view.field("disk", "stalled");
            } else if files.drive.fails_next {
                view.field("disk", "fails the next fsync");
            }
        }
        Node::Client(client) => {
            match client.waiting() {
                Some(Pending { key, value: Some(value), .. }) => {
                    view.field("unacknowledged", format_args!("{key}={value}"))
                }
                Some(Pending { key, .. }) => view.field("reads", key),
                None => {}
            }
            view.field("requests", disk.serial);
        }
    }
    view
}

/// A disk does not know its role, but only that of a client counts requests.
pub(super) fn disk(_: &WriteAheadLog, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match disk.serial {
        0 => show_files(&disk.files.after_power_failure(), &mut view),
        serial => view.field("requests", serial),
    }
    view
}

pub(super) fn message(_: &WriteAheadLog, message: &Message) -> MessageView {
    let (serial, label) = match message {
        Message::Put(serial, key, value) | Message::Ack(serial, Write { key, value, .. }) => {
            (serial, format!("{key}={value}"))
        }
        Message::Get(serial, key) => (serial, key.to_string()),
        Message::Value(serial, outcome) => (serial, reads::label(outcome)),
    };
    MessageView::new(label, &[("request", serial)])
}

fn show_files(files: &Files, view: &mut NodeView) {
    let base = files.base as usize;
    let synced = files.synced().len();
    let unsynced = files.records.len() - synced;
    common::fact!(view, if files.drive.stall.is_some(), "disk stalled");
    common::fact!(view, if unsynced > 0, "{unsynced} not synced");
    common::fact!(view, "{} logged", base + synced);

    let stored = collect(files.read());
    common::facts::log_tail(view, base..base + files.records.len(), base + synced, &|index| {
        (0, stored.get(index - base).unwrap_or(&files.records[index - base]).write.to_string())
    });
    view.field("log on disk", latest(stored.iter().map(|record| record.write)));
    view.field("data file", table(&files.pages));
}

fn table(table: &Table) -> String {
    latest(table.iter().map(|(_, write)| *write))
}

fn latest(writes: impl ExactSizeIterator<Item = Write>) -> String {
    match writes.len() {
        0 => "empty".into(),
        1..=LISTED => join(writes, " "),
        count => format!("… {}", join(writes.skip(count - LISTED), " ")),
    }
}
