//! A client: it makes one request at a time, retries it until it has a response, and asks the manager for the primary.

use super::log::Write;
use super::{
    Edition, FIRST_PRIMARY, Input, Message, Metric, Packet, Post, ReadFrom, THE_MANAGER, Timer,
};
use crate::shared::reads::{Request, is_read};
use common::client::{Requests, Workload};
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

type Context<'a, 'w, P> = super::Context<'a, 'w, P, Disk>;

#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(super) requests: Requests<Request<Input>, Pending>,
}

/// A request without a response.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Pending {
    /// The key, if it is a read.
    pub(super) read: Option<Key>,
    operation: Unhashed<OpId>,
    began: Unhashed<Time>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Disk {
    /// The number of its latest write.
    pub(super) number: u32,
    /// The latest epoch that it knows, and its primary.
    pub(super) primary: Option<(u32, NodeId)>,
    /// Its latest acknowledged write, and the index of that.
    pub(super) acknowledged: Option<(Write, u32)>,
    /// The number of its latest read.
    pub(super) reads: u32,
    /// The number of its last finished read, and those of the writes that it returned.
    pub(super) seen: (u32, Vec<u32>),
}

impl Disk {
    fn primary(&self) -> Option<NodeId> {
        self.primary.map(|(_, id)| id)
    }
}

impl Client {
    pub(super) fn boot(c: &mut Context<impl Edition>) -> Client {
        c.disk.primary.get_or_insert((1, FIRST_PRIMARY));
        workload(c).start(c.cx);
        Client::default()
    }

    pub(super) fn request(&mut self, request: Request<Input>, c: &mut Context<impl Edition>) {
        let is_read = matches!(request, Request::Get(_));
        ledger::enqueue(c.cx, if is_read { Class::Read } else { Class::Write });
        self.requests.push(request);
        self.start_next(c);
    }

    pub(super) fn on_message(&mut self, message: Message, c: &mut Context<impl Edition>) {
        match message {
            Message::Written(number, index) if number == c.disk.number => {
                let Some(write) = self.requests.end_if(|pending| pending.read.is_none()) else {
                    return;
                };
                c.disk.acknowledged = Some((c.rules.write(c.cx.me(), number), index));
                c.cx.complete(write.operation.0, Outcome::Done(None));
                c.cx.measure_since(Metric::Latency, write.began.0);
                c.cx.cancel_timer(Timer::Request);
                self.start_next(c);
            }
            Message::ReadOnly => c.cx.post(THE_MANAGER, Message::Locate),
            Message::Primary(epoch, primary) if Some((epoch, primary)) > c.disk.primary => {
                c.disk.primary = Some((epoch, primary));
                self.send(c);
            }
            // A late or duplicated response.
            _ => {}
        }
    }

    pub(super) fn on_value(
        &mut self,
        serial: u32,
        numbers: Vec<u32>,
        c: &mut Context<impl Edition>,
    ) {
        let is_awaited = |pending: &Pending| pending.read.is_some() && serial == c.disk.reads;
        let Some(read) = self.requests.end_if(is_awaited) else { return };
        c.cx.complete(read.operation.0, Outcome::Listed(numbers.clone()));
        c.disk.seen = (serial, numbers);
        c.cx.cancel_timer(Timer::Request);
        self.start_next(c);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, c: &mut Context<impl Edition>) {
        if timer == Timer::Request {
            c.cx.post(THE_MANAGER, Message::Locate);
            return self.send(c);
        }
        workload(c).due(c.cx);
        if !self.requests.is_idle() {
            return;
        }
        if is_read(c.options.reads, c.cx.rng()) {
            let key = Key(b'a' + c.cx.rng().below(c.rules.clients.into()) as u8);
            c.cx.workload(format!("get {key}"));
            self.request(Request::Get(key), c);
        } else {
            c.cx.workload("write");
            self.request(Request::Released(Input::Write), c);
        }
    }

    fn start_next(&mut self, c: &mut Context<impl Edition>) {
        let (call, read) = match self.requests.start_next() {
            None => return,
            Some(Request::Get(key)) => {
                c.disk.reads += 1;
                (Call::Read(key), Some(key))
            }
            Some(Request::Released(Input::Write)) => {
                c.disk.number += 1;
                let write = c.rules.write(c.cx.me(), c.disk.number);
                (Call::Append(Key(write.letter()), write.number), None)
            }
        };
        let operation = Unhashed(c.cx.invoke(call));
        self.requests.wait(Pending { read, operation, began: Unhashed(c.cx.now()) });

        if read.is_some() && c.options.read_from == ReadFrom::Replica {
            // The replicas take turns.
            let turn = (c.disk.reads - 1) % u32::from(c.rules.replicas);
            let replica =
                c.rules.servers().filter(|id| Some(*id) != c.disk.primary()).nth(turn as usize);
            self.send_to(replica, c);
        } else {
            self.send(c);
        }
    }

    fn send(&self, c: &mut Context<impl Edition>) {
        self.send_to(c.disk.primary(), c);
    }

    fn send_to(&self, server: Option<NodeId>, c: &mut Context<impl Edition>) {
        let Some((server, pending)) = server.zip(self.requests.waiting()) else { return };
        match pending.read {
            Some(key) => c.cx.post(server, Packet::Get(c.disk.reads, key)),
            None => c.cx.post(server, Message::Write(c.disk.number)),
        }
        c.cx.set_timer(Timer::Request, c.rules.request_timeout);
    }
}

fn workload(c: &Context<impl Edition>) -> Workload<Timer> {
    Workload { timer: Timer::Workload, every: c.rules.every }
}
