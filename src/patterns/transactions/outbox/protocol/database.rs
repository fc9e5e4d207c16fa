//! The service's database in the outbox pattern: it has the orders, the outbox, and the outcome of each transaction.
//!
//! A transaction writes a change and its row in the outbox within one handler, so both are on disk or neither is. A
//! relay gets the rows with Poll (the oldest) or Follow (those after its position), or the database pushes them. The
//! relay sends Delete when they are published. An **import** is a long transaction that others can overtake.

use super::*;
use common::unhashed::Unhashed;

/// A relay's lock on a row expires, because the relay may have crashed.
const LOCK_TIMEOUT: Duration = secs(1);

states! {
    pub enum State {
        Drained: Quiet at (25, 50);
        /// There are rows that no relay has dealt with.
        Backlog: Trying at (75, 50);
    }
    moves {
        Drained -> Backlog: "event committed";
        Backlog -> Drained: "last row relayed";
    }
}

/// What the database has on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Tables {
    /// The committed changes, by [`Change::id`].
    pub(crate) changes: VecMap<u32, Event>,
    /// For the checks: the same changes in the order of their commits.
    pub(crate) commits: Unhashed<Vec<Change>>,
    pub(crate) transactions: VecMap<TransactionId, Outcome>,
    /// The outbox, by row number. With log tailing, these are the records that the relay has not confirmed.
    pub(crate) rows: VecMap<u32, Event>,
    /// The last row number that was given out.
    pub(crate) last_row: u32,
}

/// The volatile state of the database.
#[derive(Clone, Debug, Hash)]
pub struct Database {
    pub(crate) state: State,
    /// The session of the relay that has sent Follow. After a crash of the database, the relay sends that again.
    pub(crate) follower: Option<u32>,
    pub(crate) import: Option<Import>,
    /// Only with several relays: the rows that each is publishing, by number.
    pub(crate) locks: VecMap<u32, Lock>,
}

/// An import that has not committed.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Import {
    pub(crate) event: Event,
    /// The number of its row, if it has one yet.
    pub(crate) row: Option<u32>,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Lock {
    order: Order,
    pub(crate) relay: NodeId,
    pub(crate) until: Time,
}

impl Database {
    pub(super) fn boot(cx: &mut Context) -> Database {
        let locks = VecMap::default();
        let mut database = Database { state: State::Drained, follower: None, import: None, locks };
        database.report_rows(cx);
        database
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Transaction { id, command, with_event } => {
                let outcome = self.execute(id, command.event(cx.now()), with_event, cx);
                cx.send(from, Message::TransactionResponse { id, outcome });
            }
            // An unknown transaction is recorded as rolled back, so that this response stays true if it arrives later.
            Message::QueryTransaction(id) => {
                let outcome =
                    cx.disk.tables.transactions.get_or_insert_with(id, || Outcome::Refused);
                let committed = *outcome != Outcome::Refused;
                cx.send(from, Message::TransactionStatus { id, committed });
            }
            Message::Poll if cx.params().relays > 1 => {
                let rows = self.lock_rows(from, cx);
                cx.send(from, Message::OutboxRows(rows));
            }
            Message::Poll => cx.send(from, Message::OutboxRows(cx.disk.tables.oldest_rows())),
            Message::Follow { session, after } => self.on_follow(from, session, after, cx),
            Message::Delete(number) => self.on_delete(from, number, cx),
            // The other messages are for other roles.
            _ => {}
        }
    }

    /// Runs a transaction once. A retry gets the outcome of the first attempt.
    fn execute(
        &mut self,
        id: TransactionId,
        event: Event,
        with_event: bool,
        cx: &mut Context,
    ) -> Outcome {
        let tables = &mut cx.disk.tables;
        if let Some(outcome) = tables.transactions.get(&id) {
            return *outcome;
        }
        let outcome = if tables.has(event.change) {
            Outcome::Repeated
        } else if event.change.before().is_none_or(|step| tables.has(step)) {
            Outcome::Committed
        } else {
            Outcome::Refused
        };
        tables.transactions.insert(id, outcome);

        if outcome == Outcome::Committed {
            commit(event, cx);
            if with_event {
                self.write_row(cx.disk.tables.next_row_number(), event, cx);
            }
        }
        outcome
    }

    /// Writes an event as a part of its transaction. A log and a queue also push it to the relay.
    fn write_row(&mut self, number: u32, event: Event, cx: &mut Context) {
        cx.disk.tables.rows.insert(number, event);
        self.report_rows(cx);
        let message = match (cx.params().mode, self.follower) {
            (Mode::LogTailing, Some(session)) => {
                let rows = vec![(number, event)];
                Message::LogRecords { session, after: number - 1, until: number, rows }
            }
            // The queue sends the older rows again, because their messages may have been lost.
            (Mode::DatabaseQueue, _) => Message::OutboxRows(cx.disk.tables.oldest_rows()),
            _ => return,
        };
        cx.send(cx.params().relay(), message);
    }

    /// Locks the next rows for one of several relays, and skips those of the others, like `SKIP LOCKED` in SQL.
    fn lock_rows(&mut self, relay: NodeId, cx: &Context) -> Vec<Row> {
        let now = cx.now();
        self.locks.retain(|_, lock| lock.until > now);

        // Without `order_locks`, two relays can hold events of the same order, and publish the later one first.
        let is_taken = |(number, event): &Row| {
            self.locks.iter().any(|(locked, lock)| {
                let has_order = cx.params().order_locks && lock.order == event.change.order;
                lock.relay != relay && (locked == number || has_order)
            })
        };
        let rows =
            collect(cx.disk.tables.rows.iter().copied().filter(|row| !is_taken(row)).take(BATCH));

        let until = now + LOCK_TIMEOUT;
        for (number, event) in &rows {
            self.locks.insert(*number, Lock { order: event.change.order, relay, until });
        }
        rows
    }

    /// Sends the rows after a relay's position.
    fn on_follow(&mut self, relay: NodeId, session: u32, after: u32, cx: &mut Context) {
        self.follower = Some(session);
        let tables = &cx.disk.tables;

        // An import that has a number but has not committed leaves a gap. Without the safeguard, the relay's position
        // moves past the gap, and that row is never published.
        let last = match self.import {
            Some(Import { row: Some(gap), .. }) if cx.params().gap_check => gap - 1,
            _ => tables.last_row,
        };
        let rows = tables.rows.iter().filter(|(number, _)| *number > after && *number <= last);
        let rows = collect(rows.take(BATCH).copied());
        let until = rows.last().map_or(last, |(number, _)| *number);
        cx.send(relay, Message::LogRecords { session, after, until, rows });
    }

    fn on_delete(&mut self, relay: NodeId, number: u32, cx: &mut Context) {
        if cx.params().has_position() {
            // A position needs no response, because each later one includes it.
            cx.disk.tables.rows.retain(|row, _| *row > number);
        } else {
            cx.disk.tables.rows.remove(&number);
            self.locks.remove(&number);
            cx.send(relay, Message::Deleted(number));
        }
        self.report_rows(cx);
    }

    /// With polling by number, a sequence numbers the import's row now. Otherwise it is numbered at the commit.
    pub(super) fn begin_import(&mut self, change: Change, cx: &mut Context) {
        let params = cx.params();
        if self.import.is_some() || params.path() != Path::Outbox {
            return cx.note("cannot import now");
        }
        let op = cx.invoke(Call::Add(change.key(), change.order.into()));
        let event = Event { change, op, span: SpanContext::default(), at: cx.now() };
        let row = (params.mode == Mode::PollingByNumber).then(|| cx.disk.tables.next_row_number());
        self.import = Some(Import { event, row });
        cx.set_timer(Timer::Import, params.import);
    }

    pub(super) fn finish_import(&mut self, cx: &mut Context) {
        let Some(Import { event, row }) = self.import.take() else {
            return cx.bug("no import is running");
        };
        if cx.disk.tables.has(event.change) {
            return cx.complete(event.op, history::Outcome::Refused);
        }
        let event = Event { at: cx.now(), ..event };
        commit(event, cx);
        self.write_row(row.unwrap_or_else(|| cx.disk.tables.next_row_number()), event, cx);
        cx.complete(event.op, history::Outcome::Done(None));
    }

    /// Bookkeeping for the state diagram and the metrics.
    fn report_rows(&mut self, cx: &mut Context) {
        let rows = cx.disk.tables.rows.len() as u32;
        self.state = if rows > 0 { State::Backlog } else { State::Drained };
        cx.measure(Metric::Rows, rows);
        ledger::backlog(cx, "unrelayed event", 0, rows.into());
    }
}

fn commit(event: Event, cx: &mut Context) {
    cx.disk.tables.changes.insert(event.change.id(), event);
    cx.disk.tables.commits.0.push(event.change);
    cx.measure(Metric::Committed, 1);
    cx.note(format_args!("commits {}", event.change));
}

impl Tables {
    /// Whether a change is committed.
    pub fn has(&self, change: Change) -> bool {
        self.changes.get(&change.id()).is_some()
    }

    fn next_row_number(&mut self) -> u32 {
        self.last_row += 1;
        self.last_row
    }

    fn oldest_rows(&self) -> Vec<Row> {
        collect(self.rows.iter().take(BATCH).copied())
    }
}
