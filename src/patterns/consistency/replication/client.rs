//! A client: it makes one write at a time, retries it until it is acknowledged, and asks the manager for the primary.

use super::log::Write;
use super::{FIRST_PRIMARY, Message, Metric, Replication, THE_MANAGER, Timer};
use common::client::{Requests, Workload};
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;

type Context<'a, 'w> = common::context::Context<'a, 'w, Replication, Disk>;

#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The waiting write has its operation and the time at which it began.
    pub(super) requests: Requests<(), Unhashed<(OpId, Time)>>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Disk {
    /// The number of its latest write.
    pub(super) number: u32,
    /// The latest epoch that it knows, and its primary.
    pub(super) primary: Option<(u32, NodeId)>,
    /// Its latest acknowledged write, and the index of that.
    pub(super) acknowledged: Option<(Write, u32)>,
}

impl Client {
    pub(super) fn boot(c: &mut Context) -> Client {
        c.disk.primary.get_or_insert((1, FIRST_PRIMARY));
        workload(c).start(c.cx);
        Client::default()
    }

    pub(super) fn write(&mut self, c: &mut Context) {
        self.requests.push(());
        self.start_next(c);
    }

    pub(super) fn on_message(&mut self, message: Message, c: &mut Context) {
        match message {
            Message::Written(number, index) if number == c.disk.number => {
                let Some(Unhashed((op, began))) = self.requests.end() else { return };
                c.disk.acknowledged = Some((c.rules.write(c.cx.me(), number), index));
                c.cx.complete(op, Outcome::Done(None));
                c.cx.measure_since(Metric::Latency, began);
                c.cx.cancel_timer(Timer::Request);
                self.start_next(c);
            }
            Message::ReadOnly => c.cx.send(THE_MANAGER, Message::Locate),
            Message::Primary(epoch, primary) if Some((epoch, primary)) > c.disk.primary => {
                c.disk.primary = Some((epoch, primary));
                self.send(c);
            }
            // A late or duplicated response.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, c: &mut Context) {
        if timer == Timer::Request {
            c.cx.send(THE_MANAGER, Message::Locate);
            return self.send(c);
        }
        workload(c).due(c.cx);
        if self.requests.is_idle() {
            c.cx.workload("write");
            self.write(c);
        }
    }

    fn start_next(&mut self, c: &mut Context) {
        if self.requests.start_next().is_some() {
            c.disk.number += 1;
            let write = c.rules.write(c.cx.me(), c.disk.number);
            let op = c.cx.invoke(Call::Append(Key(write.letter()), write.number));
            self.requests.wait(Unhashed((op, c.cx.now())));
            self.send(c);
        }
    }

    fn send(&self, c: &mut Context) {
        if let Some((_, primary)) = c.disk.primary.filter(|_| !self.requests.is_idle()) {
            c.cx.send(primary, Message::Write(c.disk.number));
            c.cx.set_timer(Timer::Request, c.rules.request_timeout);
        }
    }
}

fn workload(c: &Context) -> Workload<Timer> {
    Workload { timer: Timer::Workload, every: c.rules.every }
}
