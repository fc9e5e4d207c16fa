//! The order service of the outbox pattern. It handles one command at a time, on the `Path` that the parameters
//! choose: one transaction with the change and its event, a dual write, or a transaction after a half message.
//!
//! It retries each request until it gets a response. A crash erases the command, which its client then sends again.

use super::*;

states! {
    pub enum State {
        Idle: Quiet at (15, 50);
        /// Waits for the database.
        Committing: Leading at (70, 20);
        /// Waits for the broker.
        Publishing: Trying at (70, 80);
    }
    moves {
        Idle -> Committing: "command";
        Committing -> Idle: "outcome";
        Idle -> Publishing: "broker first";
        Publishing -> Idle: "published";
        Committing -> Publishing: "dual write";
        Publishing -> Committing: "stored";
    }
}

/// The volatile state of the service.
#[derive(Clone, Debug, Default, Hash)]
pub struct Service {
    /// The queued commands with their clients, and the current one.
    pub(crate) requests: Requests<(NodeId, Command), Work>,
}

/// A command in progress.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Work {
    client: NodeId,
    pub(crate) command: Command,
    pub(crate) transaction: TransactionId,
    pub(crate) awaited: Peer,
    span: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Peer {
    Database,
    Broker,
}

impl Service {
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let current = self.requests.waiting();
        let is_current = |id| current.is_some_and(|work| work.transaction == id);
        let current_change = current.map(|work| work.command.change);
        match message {
            Message::Command(command) => self.on_command(from, command, cx),
            Message::TransactionResponse { id, outcome } if is_current(id) => {
                self.on_outcome(outcome, cx)
            }
            Message::PublishResponse(event) if current_change == Some(event.change) => {
                self.on_stored(cx)
            }
            Message::HalfResponse(id) if is_current(id) => self.on_stored(cx),

            // Check-back: only the database knows how an earlier transaction has ended. The current one has no outcome
            // yet, and the broker will ask again.
            Message::CheckTransaction(id) if !is_current(id) => {
                cx.send(cx.params().database(), Message::QueryTransaction(id));
            }
            Message::TransactionStatus { id, committed } => {
                cx.send(cx.params().broker(), Message::EndTransaction { id, commit: committed });
            }

            // The other responses are duplicates, or from before a crash.
            _ => {}
        }
    }

    /// A client's retry is ignored while its command is queued or in progress.
    fn on_command(&mut self, client: NodeId, command: Command, cx: &mut Context) {
        let current = self.requests.waiting().map(|work| (work.client, work.command));
        let mut known = self.requests.queue().iter().chain(&current);
        if !known.any(|(sender, other)| *sender == client && other.serial == command.serial) {
            self.requests.push((client, command));
            self.start_next(cx);
        }
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some((client, command)) = self.requests.start_next() else { return };
        // The counter is on disk, or after a restart the database would mistake a new transaction for an old one.
        cx.disk.serial += 1;
        let transaction = cx.disk.serial;
        let awaited = match cx.params().path() {
            Path::Outbox | Path::CommitFirst => Peer::Database,
            Path::PublishFirst | Path::Transactional => Peer::Broker,
        };
        let span = command.span.open(cx, "handle command");
        self.requests.wait(Work { client, command, transaction, awaited, span });
        self.send_request(cx);
    }

    /// Sends the request for which the command waits. The timer calls this again until there is a response.
    pub(super) fn send_request(&self, cx: &mut Context) {
        let params = cx.params();
        let Some(&Work { command, transaction: id, awaited, .. }) = self.requests.waiting() else {
            return cx.bug("no request is being handled");
        };
        let event = command.event(cx.now());
        match awaited {
            Peer::Database => {
                let with_event = params.path() == Path::Outbox;
                cx.send(params.database(), Message::Transaction { id, command, with_event });
                cx.set_timer(Timer::Database, params.request_timeout);
            }
            Peer::Broker => {
                let request = match params.path() {
                    Path::Transactional => Message::Half { id, event },
                    _ => Message::Publish(event),
                };
                cx.send(params.broker(), request);
                cx.set_timer(Timer::Broker, params.request_timeout);
            }
        }
    }

    /// The database has ended the current transaction.
    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Context) {
        // A duplicate can arrive while the service waits for the broker.
        let Some(&Work { transaction: id, awaited: Peer::Database, .. }) = self.requests.waiting()
        else {
            return;
        };
        match (cx.params().path(), outcome) {
            // If the service crashes before it has published, the event is lost: the client's retry finds the change
            // already made, and publishes nothing.
            (Path::CommitFirst, Outcome::Committed) => self.continue_with(Peer::Broker, cx),
            // This message is not retried, because the broker checks back.
            (Path::Transactional, _) => {
                let commit = outcome != Outcome::Refused;
                cx.send(cx.params().broker(), Message::EndTransaction { id, commit });
                self.finish(outcome, cx);
            }
            _ => self.finish(outcome, cx),
        }
    }

    /// The broker has stored the current event or half message.
    fn on_stored(&mut self, cx: &mut Context) {
        match (self.state(), cx.params().path()) {
            (State::Publishing, Path::CommitFirst) => self.finish(Outcome::Committed, cx),
            // In a dual write the event is out, although the transaction can still fail.
            (State::Publishing, _) => self.continue_with(Peer::Database, cx),
            // The response is a duplicate.
            _ => {}
        }
    }

    fn continue_with(&mut self, peer: Peer, cx: &mut Context) {
        let Some(work) = self.requests.waiting_mut() else {
            return cx.bug("no request is being handled");
        };
        work.awaited = peer;
        cx.cancel_timer(Timer::Database);
        cx.cancel_timer(Timer::Broker);
        self.send_request(cx);
    }

    fn finish(&mut self, outcome: Outcome, cx: &mut Context) {
        let Some(Work { client, command, span, .. }) = self.requests.end() else {
            return cx.bug("no request is being handled");
        };
        cx.cancel_timer(Timer::Database);
        cx.cancel_timer(Timer::Broker);

        let accepted = outcome != Outcome::Refused;
        span.close(cx, if accepted { Tone::Good } else { Tone::Bad });
        cx.send(client, Message::CommandResponse { serial: command.serial, accepted });
        self.start_next(cx);
    }

    pub(crate) fn state(&self) -> State {
        match self.requests.waiting().map(|work| work.awaited) {
            None => State::Idle,
            Some(Peer::Database) => State::Committing,
            Some(Peer::Broker) => State::Publishing,
        }
    }
}
