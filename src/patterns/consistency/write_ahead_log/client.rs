//! A client: it makes one request at a time, and retries it until the store responds.

use super::{Client, Context, Edition, Message, Metric, Packet, Pending, Post, THE_STORE, Timer};
use crate::shared::reads::is_read;
use common::client::Workload;
use common::queue::Queue;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use pattern::ledger::{self, Class};

/// How many keys the workload uses.
const KEYS: u64 = 6;

fn workload(ctx: &Context<impl Edition>) -> Workload<Timer> {
    Workload { timer: Timer::Workload, every: ctx.rules.every }
}

pub(super) fn boot(ctx: &mut Context<impl Edition>) -> Client {
    ctx.disk.queued = Queue::default();
    workload(ctx).start(ctx.cx);
    Client::default()
}

pub(super) fn on_workload(client: &mut Client, ctx: &mut Context<impl Edition>) {
    workload(ctx).due(ctx.cx);
    if !client.is_idle() {
        return;
    }

    let key = Key(b'a' + ctx.cx.rng().below(KEYS) as u8);
    // No two writes have the same value, so a history shows which one a read has seen.
    let value = ctx.disk.serial * u32::from(ctx.rules.clients) + u32::from(ctx.cx.index()) + 1;
    let call = match is_read(ctx.options.reads, ctx.cx.rng()) {
        true => Call::Read(key),
        false => Call::Write(key, value),
    };
    ctx.cx.workload(call.to_string());
    request(client, ctx, call);
}

pub(super) fn request(client: &mut Client, ctx: &mut Context<impl Edition>, call: Call) {
    ledger::enqueue(ctx.cx, Class::from(&call));
    ctx.disk.queued.push(call);
    start_next(client, ctx);
}

pub(super) fn on_response(
    client: &mut Client,
    ctx: &mut Context<impl Edition>,
    serial: u32,
    outcome: Outcome,
) {
    let Some(done) = client.end_if(|_| serial == ctx.disk.serial) else { return };
    ctx.cx.complete(done.operation.0, outcome);
    if done.value.is_some() {
        ctx.cx.measure_since(Metric::Latency, done.since.0);
    }
    ctx.cx.cancel_timer(Timer::Request);
    start_next(client, ctx);
}

fn start_next(client: &mut Client, ctx: &mut Context<impl Edition>) {
    let Some(call) = ctx.disk.queued.pop_if(|_| client.is_idle()) else { return };
    ctx.disk.serial += 1;
    client.wait(Pending {
        key: call.key(),
        value: if let Call::Write(_, value) = call { Some(value) } else { None },
        operation: Unhashed(ctx.cx.invoke(call)),
        since: Unhashed(ctx.cx.now()),
    });
    send(client, ctx);
}

/// Sends the waiting request, for the first time or again.
pub(super) fn send(client: &Client, ctx: &mut Context<impl Edition>) {
    let Some(&Pending { key, value, .. }) = client.waiting() else {
        return ctx.cx.bug("no request is waiting");
    };
    match value {
        Some(value) => ctx.cx.post(THE_STORE, Message::Put(ctx.disk.serial, key, value)),
        None => ctx.cx.post(THE_STORE, Packet::Get(ctx.disk.serial, key)),
    }
    ctx.cx.set_timer(Timer::Request, ctx.rules.request_timeout);
}
