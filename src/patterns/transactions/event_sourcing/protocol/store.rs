//! The event store. It loads an account's stream from a snapshot on, and appends an event if the stream has the version
//! that the service expects. It never interprets or changes an event, and all its state is on disk.

use super::*;

/// The size of a row with an event in PostgreSQL, in bytes: a header of 28, the position, the account, the
/// version, the type, the time, the amount, and the id of the command.
pub(crate) const EVENT_SIZE: u32 = 88;
/// The size of a row with the account, its version and its balance.
pub(crate) const BALANCE_SIZE: u32 = 48;

pub(super) fn on_message(from: NodeId, message: Message, cx: &mut Context) {
    match message {
        Message::Load(request, query) => load(from, request, query, cx),
        Message::Append(request, account, change) => append(from, request, account, change, cx),
        Message::Save(account, snapshot) => {
            cx.disk.snapshots.insert(account, snapshot);
            measure_size(cx);
        }
        // Responses are for services.
        Message::Events(..) | Message::Appended(..) | Message::Conflict(_) => measure_size(cx),
    }
}

fn load(service: NodeId, request: u32, query: Query, cx: &mut Context) {
    let Query { account, release, until } = query;

    // A snapshot may be too new for a temporal query. One of another release may contain that release's bugs.
    let is_usable = |snapshot: &&Snapshot| {
        until.is_none() && (snapshot.release == release || !cx.params().own_snapshots)
    };
    let snapshot = cx.disk.snapshots.get(&account).filter(is_usable);
    let start = snapshot.map_or_else(Account::default, |snapshot| snapshot.state);

    // A temporal query gets a prefix of the stream, even if the store's clock has been set back in between.
    let entries = cx.disk.events.stream(account, start.version).map(|recorded| recorded.event);
    let entries = entries.take_while(|entry| until.is_none_or(|until| entry.at <= until));
    let events = entries.map(|entry| entry.change.event).collect();
    cx.send(service, Message::Events(request, start, events));
}

fn append(service: NodeId, request: u32, account: Key, change: Change, cx: &mut Context) {
    // After a lost response the service retries. A conflict with its own event would make it run the command twice.
    let is_same = |entry: Entry| entry.service == service && entry.change.command == change.command;
    let stored =
        cx.disk.events.stream(account, change.expected).find(|stored| is_same(stored.event));
    if let Some(stored) = stored {
        return cx.send(service, Message::Appended(request, stored.version));
    }

    // Without the safeguard, an event is appended even if it was decided on a stale balance: a lost update.
    let expected = cx.params().expected_version.then_some(change.expected);
    let entry = Entry { change, at: cx.now(), service };
    let response = match cx.disk.events.append(account, expected, entry) {
        Ok(version) => Message::Appended(request, version),
        Err(_) => Message::Conflict(request),
    };
    measure_size(cx);
    cx.send(service, response);
}

fn measure_size(cx: &mut Context) {
    let snapshots = cx.disk.snapshots.len() as u32;
    cx.measure(Metric::Stored, cx.disk.events.position() * EVENT_SIZE + snapshots * BALANCE_SIZE);
    cx.measure(Metric::Balances, cx.disk.events.streams() * BALANCE_SIZE);
}
