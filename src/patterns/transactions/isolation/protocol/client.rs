//! A client of the database. It sends the statements in its queue one at a time, and resends each until it has a
//! response. After an abort it skips the rest of the transaction, and does not retry it.

use std::collections::VecDeque;

use super::statement::random_transaction;
use super::testimony::Recorder;
use super::*;

states! {
    pub(crate) enum Session {
        Idle: Quiet at (12, 50);
        /// Has an open transaction.
        Active: Leading at (50, 14);
        /// Its statement waits for a lock.
        Blocked: Trying at (88, 50);
        /// Its transaction was aborted, and it skips the remaining statements.
        Failed: Bad at (50, 86);
    }
    moves {
        Idle -> Active: "statement";
        Active -> Idle: "ended"; Active -> Blocked: "locked"; Active -> Failed: "aborted";
        Blocked -> Active: "granted"; Blocked -> Failed: "aborted";
        Failed -> Idle: "ended";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(crate) session: Session,
    /// The id of the latest statement.
    pub(crate) request: Request,
    /// That statement, until it has a final response.
    pub(crate) pending: Option<Statement>,
    pub(crate) queue: VecDeque<Statement>,
    /// The latest response to that statement.
    pub(crate) response: Option<Message>,
    /// Writes the history and the ledger. It does not influence the protocol.
    recorder: Unhashed<Recorder>,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().every);
        Client {
            session: Session::Idle,
            request: Request::default(),
            pending: None,
            queue: VecDeque::new(),
            response: None,
            recorder: Unhashed::default(),
        }
    }

    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().every);
        if self.session == Session::Idle && self.queue.is_empty() {
            let statements = random_transaction(cx.params().rows, cx.rng());
            self.enqueue(&statements, cx);
            cx.workload(join(statements, ", "));
        }
    }

    pub(super) fn enqueue(&mut self, statements: &[Statement], cx: &mut Context) {
        self.recorder.0.enqueued(statements, cx);

        // Otherwise a response or the think timer will get to these statements.
        let is_ready = self.pending.is_none() && self.queue.is_empty();
        self.queue.extend(statements.iter().cloned());
        if is_ready {
            self.proceed(cx);
        }
    }

    /// Sends the next statement, or skips what is left of an aborted transaction.
    pub(super) fn proceed(&mut self, cx: &mut Context) {
        while let Some(statement) = self.queue.pop_front() {
            let abort = if self.session == Session::Failed { self.response.as_ref() } else { None };
            self.recorder.0.dequeued(abort, cx);
            match self.session {
                Session::Failed if statement.is_end() => {
                    self.session = Session::Idle;
                    return self.think(cx);
                }
                Session::Failed => {
                    cx.note(format_args!("skips “{statement}”: the transaction is aborted"));
                    continue;
                }
                // There is no message for `begin`: the database recognises a new transaction by its higher number.
                Session::Idle => {
                    cx.disk.begun += 1;
                    self.request = Request { transaction: cx.disk.begun, index: 0 };
                    self.recorder.0.began(self.request, cx);
                }
                Session::Active | Session::Blocked => self.request.index += 1,
            }
            self.recorder.0.sent(&statement, cx);
            self.session = Session::Active;
            self.pending = Some(statement);
            self.response = None;
            return self.send_pending(cx);
        }
    }

    /// The timer calls this again until there is a final response. The database recognises the duplicates.
    pub(super) fn send_pending(&self, cx: &mut Context) {
        let Some(statement) = &self.pending else { return cx.bug("no statement is pending") };
        cx.send(THE_DATABASE, Message::Execute(self.request, statement.clone()));
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let Some(statement) = &self.pending else { return };
        let (request, session) = match message {
            Message::Execute(..) => return,
            Message::Blocked(request) => (request, Session::Blocked),
            Message::Rows(request, _) => (request, Session::Active),
            Message::Aborted(request, _) if !statement.is_end() => (request, Session::Failed),
            Message::Aborted(request, _) | Message::Committed(request) => (request, Session::Idle),
        };
        // A late response to an earlier statement.
        if request != self.request {
            return;
        }
        self.recorder.0.received(statement, &message, cx);
        self.session = session;
        self.response = Some(message);

        // A blocked statement is still resent, because its final response could be lost.
        if session != Session::Blocked {
            self.pending = None;
            cx.cancel_timer(Timer::Request);
            self.think(cx);
        }
    }

    /// Pauses before the next statement, which lets transactions interleave.
    fn think(&self, cx: &mut Context) {
        if !self.queue.is_empty() {
            cx.set_timer(Timer::Think, cx.params().think_time);
        }
    }
}
