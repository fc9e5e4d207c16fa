//! The reader of the output topic, which shows what a pipeline's results look like downstream.

use super::*;

states! {
    /// The reader only reads.
    pub enum State { Reading: Quiet at (50, 50); }
    moves {}
}

/// What the reader has read. It stores the results together with its offset, so a crash makes it repeat nothing.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Progress {
    pub(crate) offset: u32,
    leader_epoch: Option<u32>,
    pub(crate) results: Vec<Value>,
}

pub(super) fn boot(cx: &mut Context) -> Client {
    let mut client = Client::new(cx.params(), 0);
    client.leader_epoch = cx.disk.read.leader_epoch;
    client.poll(Topic::Output, cx.disk.read.offset, cx);
    client
}

pub(super) fn on_message(client: &mut Client, message: Message, cx: &mut Context) {
    let Some(Response::Records(results, next)) = client.on_message(message, cx) else { return };
    if let Some(&Value::Result(_, offset)) = results.last() {
        ledger::processed(cx, UNREAD, 0, u64::from(offset) + 1);
    }
    cx.disk.read.results.extend(results);
    cx.disk.read.offset = next;
    cx.disk.read.leader_epoch = client.leader_epoch;
    client.poll(Topic::Output, next, cx);
}
