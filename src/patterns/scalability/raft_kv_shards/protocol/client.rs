//! A client: it sends one request at a time to the group that owns the shard in its configuration, and retries it with
//! the same serial number until it is executed.

use super::*;
use common::client::Requests;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "request";
        Waiting -> Idle: "response";
    }
}

/// Appends a value to the list of a shard, or reads the list if there is none.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Operation {
    pub(super) shard: Shard,
    pub(super) append: Option<u32>,
}

impl Operation {
    /// The operation as the history records it.
    pub(crate) fn call(self) -> Call {
        let key = key(self.shard);
        self.append.map_or(Call::Read(key), |value| Call::Append(key, value))
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The queued operations, and the one in flight with its id in the history.
    pub(crate) requests: Requests<Operation, (Operation, OpId)>,
    /// The newest configuration that it knows.
    pub(crate) config: Config,
    contacts: Contacts,
    pub(crate) last_read: Option<Vec<u32>>,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().every);
        Client { config: Config::first(cx.params()), ..Client::default() }
    }

    /// Picks a random shard. Every third request reads, and the others append a value that is unique.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let params = cx.params();
        cx.set_timer(Timer::Workload, params.every);
        if self.requests.is_idle() {
            let serial = cx.disk.serial;
            let shard = cx.rng().below(params.shards.into()) as Shard;
            let value = serial * u32::from(params.clients) + u32::from(cx.index()) + 1;
            let operation = Operation { shard, append: (serial % 3 != 2).then_some(value) };
            cx.workload(operation.call().to_string());
            self.enqueue(operation, cx);
        }
    }

    pub(super) fn enqueue(&mut self, operation: Operation, cx: &mut Context) {
        ledger::enqueue(cx, Class::from(&operation.call()));
        self.requests.push(operation);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(operation) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        self.requests.wait((operation, cx.invoke(operation.call())));
        self.send(cx);
    }

    fn send(&self, cx: &mut Context) {
        let Some(&(Operation { shard, append }, _)) = self.requests.waiting() else { return };
        let command = Command::Client { serial: cx.disk.serial, shard, append };
        self.contacts.send(self.config.owner(shard), command, cx);
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    pub(super) fn on_reply(&mut self, from: NodeId, reply: Reply, cx: &mut Context) {
        match reply {
            Reply::Done(serial, list) if serial == cx.disk.serial => self.on_done(from, list, cx),
            // While the shard is moving, the controller has nothing newer, and the client retries after its timeout.
            Reply::WrongGroup(serial) if serial == cx.disk.serial => {
                cx.send(THE_CONTROLLER, Message::Query)
            }
            // The reply is for an earlier request.
            _ => {}
        }
    }

    fn on_done(&mut self, from: NodeId, list: Vec<u32>, cx: &mut Context) {
        // Two servers may reply to the same request.
        let Some((operation, op)) = self.requests.end() else { return };
        self.contacts.keep(cx.params(), from);
        cx.cancel_timer(Timer::Request);

        let is_read = operation.append.is_none();
        if is_read {
            self.last_read = Some(list.clone());
        }
        let has_values = is_read && !list.is_empty();
        cx.complete(op, if has_values { Outcome::Listed(list) } else { Outcome::Done(None) });
        self.start_next(cx);
    }

    pub(super) fn on_config(&mut self, config: Config, cx: &mut Context) {
        if config.number > self.config.number {
            self.config = config;
            self.send(cx);
        }
    }

    /// The server may be down, or the shard may have moved away from a group that no longer replies.
    pub(super) fn on_timeout(&mut self, cx: &mut Context) {
        let Some(group) = self.awaited_group() else { return cx.bug("no request is in flight") };
        self.contacts.rotate(cx.params(), group);
        cx.send(THE_CONTROLLER, Message::Query);
        self.send(cx);
    }

    pub(crate) fn awaited_group(&self) -> Option<Group> {
        self.requests.waiting().map(|(operation, _)| self.config.owner(operation.shard))
    }
}
