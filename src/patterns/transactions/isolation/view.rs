//! What a node's card and the inspector show, and the text of statements and rows.

use std::fmt;

use super::protocol::Reason;
use super::protocol::client::Client;
use super::protocol::database::Database;
use super::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Database(_) => Serving::Up as u8,
        Node::Client(client) => client.session as u8,
    }
}

pub(super) fn node(params: &Isolation, node: &Node, stored: &Disk) -> NodeView {
    let mut view = disk(params, stored);
    match node {
        Node::Database(db) => show_database(params, db, stored, &mut view),
        Node::Client(client) => show_client(client, &mut view),
    }
    view
}

fn show_database(params: &Isolation, db: &Database, disk: &Disk, view: &mut NodeView) {
    common::fact!(view, "{}", disk.table.committed());
    let active = || db.active.iter();
    view.list("active", active().map(|own| format!("T{} of {}", own.id, params.name(own.client))));
    let locks = active().flat_map(|own| own.locks.iter().map(|key| (name(*key), own.id)));
    view.list("locked", locks.map(|(row, holder)| format!("{row} by T{holder}")));
    let waits = active().flat_map(|own| db.waits(params, &disk.table, own));
    view.list("waiting", waits.map(|wait| format!("T{} for T{}", wait.from, wait.to)));
}

fn show_client(client: &Client, view: &mut NodeView) {
    match (&client.pending, &client.response) {
        (Some(statement), _) => common::fact!(view, "{statement}"),
        (_, Some(Message::Rows(_, rows))) => common::fact!(view, "got {rows}"),
        (_, Some(Message::Committed(_))) => common::fact!(view, "committed"),
        (_, Some(Message::Aborted(..))) => common::fact!(view, "aborted"),
        _ => common::fact!(view, "no statement"),
    }
    view.list("statement", &client.pending);
    view.list("queue", &client.queue);
    match &client.response {
        Some(Message::Rows(_, rows)) => view.field("response", rows),
        Some(Message::Blocked(_)) => view.field("response", "blocked"),
        Some(Message::Committed(_)) => view.field("response", "committed"),
        Some(Message::Aborted(_, reason)) => view.field("response", reason.text()),
        Some(Message::Execute(..)) | None => {}
    }
}

pub(super) fn disk(_: &Isolation, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    view.field("transactions", disk.begun);
    if !disk.latest.is_empty() {
        view.field("committed rows", disk.table.committed());
    }
    view
}

pub(super) fn message(_: &Isolation, message: &Message) -> MessageView {
    match message {
        Message::Execute(_, statement) => MessageView::labelled(statement),
        Message::Rows(_, rows) => MessageView::labelled(rows),
        Message::Aborted(_, reason) => MessageView::labelled(reason.text()),
        Message::Blocked(_) | Message::Committed(_) => MessageView::default(),
    }
}

/// The name of a row, which its key spells.
pub(super) fn name(key: Key) -> String {
    key.to_be_bytes().into_iter().take_while(|byte| *byte > 0).map(char::from).collect()
}

impl Reason {
    pub(super) fn text(self) -> &'static str {
        match self {
            Reason::Rollback => "rolled back",
            Reason::ConcurrentUpdate => "concurrent update",
            Reason::Dependencies => "rw dependencies",
            Reason::Deadlock => "deadlock",
            Reason::IdleTimeout => "idle timeout",
            Reason::Crash => "crash",
            Reason::OutOfRange => "integer out of range",
        }
    }
}

impl fmt::Display for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Statement::On(rows, Verb::Get) => write!(f, "get {rows}"),
            Statement::On(rows, Verb::GetForUpdate) => write!(f, "get {rows} for update"),
            Statement::On(rows, Verb::Put(value)) => write!(f, "put {rows}={value}"),
            Statement::On(rows, Verb::Add(amount)) => write!(f, "add {amount} to {rows}"),
            Statement::On(rows, Verb::Delete) => write!(f, "delete {rows}"),
            Statement::Commit => f.write_str("commit"),
            Statement::Rollback => f.write_str("rollback"),
        }
    }
}

impl fmt::Display for Rows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Rows::Named(keys) => f.write_str(&join(keys.iter().map(|key| name(*key)), " ")),
            Rows::Where(Condition::All) => f.write_str("all"),
            Rows::Where(Condition::Below(bound)) => write!(f, "where value<{bound}"),
            Rows::Where(Condition::Equal(value)) => write!(f, "where value={value}"),
            Rows::Where(Condition::Above(bound)) => write!(f, "where value>{bound}"),
        }
    }
}

impl fmt::Display for Values {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rows = join(self.0.iter().map(|(key, value)| format!("{}={value}", name(*key))), " ");
        f.write_str(if rows.is_empty() { "no rows" } else { &rows })
    }
}
