//! A client: it sends one command at a time, and resends it to each server in turn until the leader responds.

use super::*;
use common::client::Requests;
use kernel::history::Outcome;
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "command";
        Waiting -> Idle: "response";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Client {
    /// The queued calls, and the command in flight with its operation in the history.
    pub(crate) requests: Requests<Call, (Command, OpId)>,
    /// The server that it believes to be the leader.
    pub(crate) server: NodeId,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        Client { requests: Requests::default(), server: NodeId(0) }
    }

    /// Alternates between the keys x and y. Every third command reads, and the others write a value that is unique.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().request_every);
        if self.requests.is_idle() {
            let serial = cx.disk.serial;
            let key = Key(b'x' + (serial % 2) as u8);
            let value = serial * u32::from(cx.params().clients) + u32::from(cx.index()) + 1;
            let call = if serial % 3 == 2 { Call::Read(key) } else { Call::Write(key, value) };
            cx.workload(call.to_string());
            self.enqueue(call, cx);
        }
    }

    pub(super) fn enqueue(&mut self, call: Call, cx: &mut Context) {
        ledger::enqueue(cx, Class::from(&call));
        self.requests.push(call);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(call) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        let command = Command { client: cx.me(), serial: cx.disk.serial, call: Some(call.clone()) };
        self.requests.wait((command, cx.invoke(call)));
        self.send(cx);
    }

    fn send(&self, cx: &mut Context) {
        let Some(command) = self.in_flight() else { return cx.bug("no request is in flight") };
        cx.send(self.server, Message::Request(command.clone()));
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let Message::Response(serial, answer) = message else { return };
        // A response with another number is a duplicate.
        let Some((_, op)) = self.requests.end_if(|(command, _)| command.serial == serial) else {
            return;
        };
        self.server = from;
        cx.cancel_timer(Timer::Request);
        cx.complete(op, Outcome::Done(answer));
        self.start_next(cx);
    }

    /// Followers ignore requests, so silence may mean that another server leads.
    pub(super) fn on_timeout(&mut self, cx: &mut Context) {
        self.server = NodeId((self.server.0 + 1) % cx.params().servers);
        self.send(cx);
    }

    pub(crate) fn in_flight(&self) -> Option<&Command> {
        self.requests.waiting().map(|(command, _)| command)
    }
}
