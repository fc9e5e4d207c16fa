//! A client: it makes one request at a time, and retries it with the same number until the store responds.

use super::*;
use crate::shared::reads::is_read;
use pattern::ledger::{self, Class};

/// How many keys the workload uses.
const KEYS: u64 = 6;

pub(super) fn boot(cx: &mut Context) -> Client {
    cx.set_staggered(Timer::Workload, cx.params().every);
    Client::default()
}

pub(super) fn enqueue(client: &mut Client, call: Call, cx: &mut Context) {
    ledger::enqueue(cx, Class::from(&call));
    client.push(call);
    start_next(client, cx);
}

fn start_next(client: &mut Client, cx: &mut Context) {
    if let Some(call) = client.start_next() {
        cx.disk.serial += 1;
        client.wait(Pending {
            key: call.key(),
            value: if let Call::Write(_, value) = call { Some(value) } else { None },
            operation: Unhashed(cx.invoke(call)),
            since: Unhashed(cx.now()),
        });
        send(client, cx);
    }
}

/// Sends the waiting request, for the first time or after a timeout.
pub(super) fn send(client: &Client, cx: &mut Context) {
    let Some(&Pending { key, value, .. }) = client.waiting() else {
        return cx.bug("no request is waiting");
    };
    match value {
        Some(value) => cx.send(THE_STORE, Message::Put(cx.disk.serial, key, value)),
        None => cx.send(THE_STORE, Message::Get(cx.disk.serial, key)),
    }
    cx.set_timer(Timer::Request, cx.params().request_timeout);
}

pub(super) fn on_response(client: &mut Client, serial: u32, outcome: Outcome, cx: &mut Context) {
    // A response can be late or duplicated.
    let Some(done) = client.end_if(|_| serial == cx.disk.serial) else { return };
    cx.complete(done.operation.0, outcome);
    if done.value.is_some() {
        cx.measure_since(Metric::Latency, done.since.0);
    }
    cx.cancel_timer(Timer::Request);
    start_next(client, cx);
}

/// The next automatic request is due. A busy client skips it.
pub(super) fn on_workload(client: &mut Client, cx: &mut Context) {
    let params = cx.params();
    cx.set_timer(Timer::Workload, cx.params().every);
    if !client.is_idle() {
        return;
    }

    let key = Key(b'a' + cx.rng().below(KEYS) as u8);
    // No two writes have the same value, so a history shows which one a read has seen.
    let value = cx.disk.serial * u32::from(params.clients) + u32::from(cx.index()) + 1;
    let is_read = is_read(params.reads, cx.rng());
    let call = if is_read { Call::Read(key) } else { Call::Write(key, value) };
    cx.workload(call.to_string());
    enqueue(client, call, cx);
}
