//! A client (section 8; dissertation 6.3). It sends one command at a time, finds the leader by following
//! redirects, and retries until it gets a response. A retry keeps its serial number, by which the state machine
//! recognises it, so the command takes effect only once.

use super::machine::{Command, Op, Session};
use super::message::{Message, Reply};
use crate::raft::{Context, Input, Timer};
use common::client::Requests;
use common::quorum::NodeSet;
use kernel::history::{Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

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

/// A client's volatile state. Its last serial number is on its disk.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    /// The queued operations, and the command in flight.
    pub(crate) requests: Requests<Op, Waiting>,
    /// The server that it believes is the leader.
    pub(crate) target: NodeId,
}

/// The command in flight.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Waiting {
    pub(crate) command: Command,
    /// Its operation in the history that is checked for linearizability.
    op_id: OpId,
    pub(crate) attempts: u32,
    /// The servers that it was sent to in this pass through the cluster.
    tried: NodeSet,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        let target = NodeId(cx.index() % cx.params().nodes);
        Client { requests: Requests::default(), target }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let Message::ClientResponse { serial, reply, .. } = message else { return };
        let is_awaited = |waiting: &Waiting| waiting.command.serial == serial;
        match reply {
            Reply::Done(answer) => {
                // A command that was sent twice can get a second response, which is ignored.
                let Some(waiting) = self.requests.end_if(is_awaited) else { return };
                self.target = from;
                cx.cancel_timer(Timer::Request(serial));
                cx.complete(waiting.op_id, Outcome::Done(answer));
                self.start_next(cx);
            }
            Reply::NotLeader(Some(leader))
                if from == self.target && self.requests.waiting().is_some_and(is_awaited) =>
            {
                self.target = leader;
                self.send(cx);
            }
            // The redirect is stale, or the server knows no leader. The timeout leads to the next server.
            Reply::NotLeader(_) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Workload => {
                cx.set_timer(Timer::Workload, cx.params().request_every);
                // The workload is a closed loop: a client that is waiting skips its turn.
                if self.requests.is_idle() {
                    let op = generate_op(cx);
                    if let Some(call) = op.call() {
                        cx.workload(call.to_string());
                    }
                    self.submit(op, cx);
                }
            }
            Timer::Request(_) => {
                self.try_next_server(cx.params().nodes);
                self.send(cx);
            }
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: Input, cx: &mut Context) {
        match input {
            Input::Put(key, value) => self.submit(Op::Put(key, value), cx),
            Input::Get(key) => self.submit(Op::Get(key), cx),
            Input::Timeout => cx.note("a client has no election timeout"),
            Input::Transfer(_) | Input::Reconfigure(_) => cx.note("a client is not a leader"),
            Input::Stall(_) | Input::Flip => cx.bug("it has no disk"),
        }
    }

    /// Queues an operation. It is sent once the earlier ones have their responses.
    fn submit(&mut self, op: Op, cx: &mut Context) {
        ledger::enqueue(cx, op.call().as_ref().map_or(Class::Request, Class::from));
        self.requests.push(op);
        self.start_next(cx);
    }

    /// Gives the next queued operation a serial number and sends it, unless a command is in flight.
    fn start_next(&mut self, cx: &mut Context) {
        let Some(op) = self.requests.start_next() else { return };
        let Some(call) = op.call() else { return cx.bug("the command is not a read or a write") };

        cx.disk.serial += 1;
        let session = Session { client: cx.me(), number: 0 };
        let command = Command { session, serial: cx.disk.serial, op };
        let op_id = cx.invoke(call);
        self.requests.wait(Waiting { command, op_id, attempts: 0, tried: NodeSet::default() });
        self.send(cx);
    }

    fn send(&mut self, cx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return cx.bug("no request is in flight");
        };
        waiting.attempts += 1;
        waiting.tried.insert(self.target);
        cx.send(self.target, Message::ClientRequest(waiting.command));
        cx.set_timer(Timer::Request(waiting.command.serial), cx.params().request_timeout);
    }

    /// Skips the servers that have had the command. Otherwise a follower could keep redirecting the client to a
    /// leader that is cut off with it.
    fn try_next_server(&mut self, servers: u16) {
        let Some(Waiting { tried, .. }) = self.requests.waiting_mut() else { return };
        if tried.len() == servers {
            *tried = NodeSet::default();
        }
        let mut in_turn = (1..=servers).map(|step| NodeId((self.target.0 + step) % servers));
        self.target = in_turn.find(|server| !tried.contains(*server)).unwrap_or(self.target);
    }
}

/// The workload takes the keys x, y and z in turn. Every fourth operation is a read, and the others write values
/// that no other client writes.
fn generate_op(cx: &Context) -> Op {
    let serial = cx.disk.serial;
    let key = Key(b'x' + (serial % 3) as u8);
    if serial % 4 == 3 {
        return Op::Get(key);
    }
    Op::Put(key, serial * u32::from(cx.params().clients) + u32::from(cx.index()) + 1)
}
