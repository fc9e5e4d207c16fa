//! A client: it sends one command at a time to a server, and repeats it until the leader answers.

use super::{Command, Message, MultiPaxos, Timer, Turn};
use crate::common::client::Requests;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "command";
        Waiting -> Idle: "answer";
    }
}

/// A client. The number of its last command is on its disk, so that none is used twice.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    requests: Requests<Call, (Command, OpId)>,
    /// The server that it asks: the first one, until that does not answer.
    server: NodeId,
}

impl Client {
    pub(super) fn boot(turn: &mut Turn) -> Client {
        turn.rules.workload().start(turn.cx);
        Client { requests: Requests::default(), server: NodeId(0) }
    }

    pub(super) fn state(&self) -> State {
        if self.requests.is_idle() { State::Idle } else { State::Waiting }
    }

    pub(super) fn on_message(&mut self, turn: &mut Turn, from: NodeId, message: Message) {
        let Message::Response(serial, answer) = message else { return };
        // An answer may come twice.
        let Some((_, op)) = self.requests.end_if(|(command, _)| command.serial == serial) else {
            return;
        };
        self.server = from;
        turn.cx.cancel_timer(Timer::Request);
        turn.cx.complete(op, Outcome::Done(answer));
        self.start_next(turn);
    }

    /// The next command of its own is due, unless one still waits. It writes x and y in turn, with values
    /// that no other client writes, and reads in between.
    pub(super) fn on_workload(&mut self, turn: &mut Turn) {
        turn.rules.workload().due(turn.cx);
        if self.requests.is_idle() {
            let serial = turn.disk.serial;
            let key = Key(b'x' + (serial % 2) as u8);
            let value = serial * u32::from(turn.rules.clients) + u32::from(turn.cx.index()) + 1;
            let call = if serial % 3 == 2 { Call::Read(key) } else { Call::Write(key, value) };
            turn.cx.workload(call.to_string());
            self.ask(turn, call);
        }
    }

    /// The server has not answered, so the next one is asked.
    pub(super) fn on_timeout(&mut self, turn: &mut Turn) {
        self.server = NodeId((self.server.0 + 1) % turn.rules.servers);
        self.send(turn);
    }

    /// Sends a command, when those before are answered.
    pub(super) fn ask(&mut self, turn: &mut Turn, call: Call) {
        self.requests.push(call);
        self.start_next(turn);
    }

    fn start_next(&mut self, turn: &mut Turn) {
        let Some(call) = self.requests.start_next() else { return };
        turn.disk.serial += 1;
        let (client, serial) = (turn.cx.me(), turn.disk.serial);
        let command = Command { client, serial, call: Some(call.clone()) };
        self.requests.wait((command, turn.cx.invoke(call)));
        self.send(turn);
    }

    fn send(&self, turn: &mut Turn) {
        let Some((command, _)) = self.requests.waiting() else {
            return turn.cx.bug("no request is in flight");
        };
        turn.cx.send(self.server, Message::Request(command.clone()));
        turn.cx.set_timer(Timer::Request, turn.rules.request_timeout);
    }

    /// The command that waits for its response.
    pub(super) fn waits_for(&self) -> Option<&Command> {
        self.requests.waiting().map(|(command, _)| command)
    }

    pub(super) fn view(&self, rules: &MultiPaxos) -> NodeView {
        let mut view = NodeView::default();
        if let Some((command, _)) = self.requests.waiting() {
            view.badge(command.short(), format_args!("waits for the answer to {command}"));
            view.field("waits for", command);
        }
        view.field("asks", rules.name(self.server));
        view.list("to do", self.requests.queue());
        view
    }
}
