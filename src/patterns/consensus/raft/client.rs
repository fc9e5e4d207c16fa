//! A client: issues commands of its own and those it is given, one after another; finds the
//! leader by asking; and repeats a command under the same number until it is answered, which is
//! what makes it take effect once (section 8; dissertation 6.3).

use super::machine::{Command, Op, Session};
use super::message::{Message, Reply};
use super::{Context, Disk, Input, Raft, Timer};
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

/// What a client knows. The number of its last command is on its [`Disk`], so that it
/// does not use a number twice when it comes back from a crash.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(super) requests: Requests<Op, Waiting>,
    /// The server that it believes to lead.
    target: NodeId,
}

/// A command that waits for its answer.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Waiting {
    pub(super) command: Command,
    /// The operation in the history.
    pub(super) op: OpId,
    /// How often it was sent.
    sent: u32,
    /// The servers that have been tried in this round.
    tried: NodeSet,
}

impl Client {
    pub(super) fn boot(ctx: &mut Context) -> Client {
        ctx.rules.workload().start(ctx.cx);
        let target = NodeId(ctx.cx.index() % ctx.rules.nodes);
        Client { requests: Requests::default(), target }
    }

    pub(super) fn state(&self) -> State {
        if self.requests.is_idle() { State::Idle } else { State::Waiting }
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        // Everything else is between servers.
        let Message::ClientResponse { serial, reply, .. } = message else { return };
        let awaited = |waiting: &Waiting| waiting.command.serial == serial;
        match reply {
            Reply::Done(answer) => {
                // Otherwise it is a second answer to a command that was sent twice.
                let Some(waiting) = self.requests.end_if(awaited) else { return };
                self.target = from;
                ctx.cx.cancel_timer(Timer::Request(serial));
                ctx.cx.complete(waiting.op, Outcome::Done(answer));
                self.start_next(ctx);
            }
            Reply::NotLeader(Some(leader))
                if from == self.target && self.requests.waiting().is_some_and(awaited) =>
            {
                self.target = leader;
                self.send(ctx);
            }
            // There may be no leader yet, so the client tries the next server when the timer expires.
            // Redirects from servers that it has already left are stale.
            Reply::NotLeader(_) => {}
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        match timer {
            Timer::Workload => {
                ctx.rules.workload().due(ctx.cx);
                // A client that waits does not ask for more.
                if self.requests.is_idle() {
                    let op = own_command(ctx.rules, ctx.cx.index(), ctx.disk.serial);
                    op.call().into_iter().for_each(|call| ctx.cx.workload(call.to_string()));
                    self.issue(ctx, op);
                }
            }
            Timer::Request(_) => {
                self.rotate(ctx.rules);
                self.send(ctx);
            }
            _ => ctx.cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, ctx: &mut Context, input: Input) {
        match input {
            Input::Put(key, value) => self.issue(ctx, Op::Put(key, value)),
            Input::Get(key) => self.issue(ctx, Op::Get(key)),
            Input::Timeout => ctx.cx.note("a client has no election timeout"),
            Input::Transfer(_) | Input::Reconfigure(_) => ctx.cx.note("a client is not a leader"),
        }
    }

    /// Queues a command, and sends it once the earlier ones have their responses.
    fn issue(&mut self, ctx: &mut Context, op: Op) {
        ledger::enqueue(ctx.cx, op.call().as_ref().map_or(Class::Request, Class::from));
        self.requests.push(op);
        self.start_next(ctx);
    }

    fn start_next(&mut self, ctx: &mut Context) {
        let Some(op) = self.requests.start_next() else { return };
        let Some(call) = op.call() else {
            return ctx.cx.bug("the command is not a read or a write");
        };
        ctx.disk.serial += 1;
        let session = Session { client: ctx.cx.me(), number: 0 };
        let command = Command { session, serial: ctx.disk.serial, op };
        self.requests.wait(Waiting {
            command,
            op: ctx.cx.invoke(call),
            sent: 0,
            tried: NodeSet::default(),
        });
        self.send(ctx);
    }

    /// Goes on to the next server that has not had the command. Otherwise a follower could keep sending the
    /// client back to a leader that is cut off with it.
    fn rotate(&mut self, rules: &Raft) {
        let Some(Waiting { tried, .. }) = self.requests.waiting_mut() else { return };
        if tried.len() == rules.nodes {
            *tried = NodeSet::default();
        }
        let mut next = (1..=rules.nodes).map(|step| NodeId((self.target.0 + step) % rules.nodes));
        self.target = next.find(|server| !tried.contains(*server)).unwrap_or(self.target);
    }

    fn send(&mut self, ctx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return ctx.cx.bug("no request is in flight");
        };
        waiting.sent += 1;
        waiting.tried.insert(self.target);
        ctx.cx.send(self.target, Message::ClientRequest(waiting.command));
        ctx.cx.set_timer(Timer::Request(waiting.command.serial), ctx.rules.request_timeout);
    }

    pub(super) fn show(&self, rules: &Raft, disk: &Disk, view: &mut NodeView) {
        if let Some(Waiting { command: Command { op, .. }, sent, .. }) = self.requests.waiting() {
            view.field("waits for", op);
            view.field("times sent", sent);
        }
        view.field("asks", rules.name(self.target));
        view.field("last number", disk.serial);
        if !self.requests.queue().is_empty() {
            view.field("to do", join(self.requests.queue(), " "));
        }
    }
}

/// The commands that a client issues on its own: it writes x, y and z in turn, with values that
/// no other client writes, and reads one of them after every third.
fn own_command(rules: &Raft, index: u16, serial: u32) -> Op {
    let key = Key(b'x' + (serial % 3) as u8);
    if serial % 4 == 3 {
        return Op::Get(key);
    }
    Op::Put(key, serial * u32::from(rules.clients) + u32::from(index) + 1)
}
