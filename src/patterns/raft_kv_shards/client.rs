//! A client: it sends one request at a time to the group that owns the shard, as far as it knows, and repeats it
//! with the same number until it is executed.

use super::group::{Command, Reply};
use super::{Config, Contacts, Message, Shard, THE_CONTROLLER, Timer, Turn, key};
use crate::common::client::Requests;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "request";
        Waiting -> Idle: "answer";
    }
}

/// What it is asked to do: append a value to the list of a shard, or read it.
type Asked = (Shard, Option<u32>);

/// A client. The number of its last request is on its disk, so that none is used twice.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(super) requests: Requests<Asked, (Asked, OpId)>,
    config: Config,
    contacts: Contacts,
    /// The list that it has read last.
    read: Option<Vec<u32>>,
}

impl Client {
    pub(super) fn boot(turn: &mut Turn) -> Client {
        turn.rules.workload().start(turn.cx);
        let (requests, config) = (Requests::default(), turn.rules.first_config());
        Client { requests, config, contacts: Contacts::default(), read: None }
    }

    pub(super) fn state(&self) -> State {
        if self.requests.is_idle() { State::Idle } else { State::Waiting }
    }

    /// The next request of its own is due, unless one still waits. It appends values that nobody else appends, and
    /// reads every third time.
    pub(super) fn on_workload(&mut self, turn: &mut Turn) {
        turn.rules.workload().due(turn.cx);
        if self.requests.is_idle() {
            let serial = turn.disk.serial;
            let shard = turn.cx.rng().below(turn.rules.shards.into()) as Shard;
            let value = serial * u32::from(turn.rules.clients) + u32::from(turn.cx.index()) + 1;
            let asked = (shard, (serial % 3 != 2).then_some(value));
            turn.cx.workload(call(asked).to_string());
            self.ask(turn, asked);
        }
    }

    pub(super) fn ask(&mut self, turn: &mut Turn, asked: Asked) {
        self.requests.push(asked);
        self.start_next(turn);
    }

    fn start_next(&mut self, turn: &mut Turn) {
        let Some(asked) = self.requests.start_next() else { return };
        turn.disk.serial += 1;
        self.requests.wait((asked, turn.cx.invoke(call(asked))));
        self.send(turn);
    }

    fn send(&self, turn: &mut Turn) {
        let Some(((shard, append), _)) = self.requests.waiting().copied() else { return };
        let command = Command::Client { serial: turn.disk.serial, shard, append };
        let server = self.contacts.of(turn.rules, self.config.owners[usize::from(shard)]);
        turn.cx.send(server, Message::Request((turn.cx.me(), command)));
        turn.cx.set_timer(Timer::Request, turn.rules.request_timeout);
    }

    /// Perhaps the server is down, or the shard has moved away from a group that does not answer any more.
    pub(super) fn on_timeout(&mut self, turn: &mut Turn) {
        let Some(((shard, _), _)) = self.requests.waiting() else {
            return turn.cx.bug("no request is in flight");
        };
        self.contacts.rotate(turn.rules, self.config.owners[usize::from(*shard)]);
        turn.cx.send(THE_CONTROLLER, Message::Query);
        self.send(turn);
    }

    pub(super) fn on_config(&mut self, turn: &mut Turn, config: Config) {
        if config.number > self.config.number {
            self.config = config;
            self.send(turn);
        }
    }

    pub(super) fn on_reply(&mut self, turn: &mut Turn, from: NodeId, reply: Reply) {
        match reply {
            Reply::Done(serial, list) if serial == turn.disk.serial => {
                // An answer may come twice.
                let Some(((_, append), op)) = self.requests.end() else { return };
                self.contacts.keep(turn.rules, from);
                turn.cx.cancel_timer(Timer::Request);
                let outcome = match append {
                    None if !list.is_empty() => Outcome::Listed(list.clone()),
                    _ => Outcome::Done(None),
                };
                if append.is_none() {
                    self.read = Some(list);
                }
                turn.cx.complete(op, outcome);
                self.start_next(turn);
            }
            // While the shard moves, the controller has no newer configuration. Then the request is repeated
            // after the timeout.
            Reply::WrongGroup(serial) if serial == turn.disk.serial => {
                turn.cx.send(THE_CONTROLLER, Message::Query);
            }
            // The others are late, or for the controller.
            _ => {}
        }
    }

    /// The request that has no response yet.
    pub(super) fn waits_for(&self) -> Option<(OpId, Call)> {
        self.requests.waiting().map(|(asked, op)| (*op, call(*asked)))
    }

    pub(super) fn show(&self, view: &mut NodeView) {
        if let Some(list) = &self.read {
            // A badge has space for a short list, or for the last value of a longer one.
            let short = match list.as_slice() {
                [] => "nothing".into(),
                [.., last] if list.len() > 2 => format!("… {last}"),
                few => joined(few, " "),
            };
            view.badge(short, format_args!("has read {} values", list.len()));
            view.field("has read", joined(list, " "));
        }
        if let Some((asked, _)) = self.requests.waiting() {
            view.field("waits for", call(*asked));
        }
        view.field("configuration", self.config.number);
        view.list("to do", self.requests.queue().iter().map(|asked| call(*asked)));
    }
}

/// A request as the history has it.
fn call((shard, append): Asked) -> Call {
    append.map_or(Call::Read(key(shard)), |value| Call::Append(key(shard), value))
}
