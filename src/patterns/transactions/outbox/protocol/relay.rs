//! The relay of the outbox pattern: it reads rows from the database, and publishes their events at the broker.
//!
//! It deletes a row only after the broker has acknowledged its event. So each event is published at least once, and
//! again if the relay crashes in between. It keeps no progress on disk: it starts with what the database still has.

use super::*;

states! {
    pub enum State {
        Waiting: Quiet at (25, 50);
        Relaying: Leading at (75, 50);
    }
    moves {
        Waiting -> Relaying: "rows";
        Relaying -> Waiting: "all relayed";
    }
}

/// The volatile state of a relay.
#[derive(Clone, Debug, Default, Hash)]
pub struct Relay {
    /// The rows in progress, sorted by number.
    pub(crate) rows: Vec<Pending>,
    /// With log tailing and polling by number: the row number up to which it has read.
    pub(crate) position: u32,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Pending {
    pub(crate) number: u32,
    pub(crate) event: Event,
    pub(crate) stage: Stage,
    /// For tracing: the span of its publication.
    span: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Stage {
    /// The row waits for an earlier event of the same order.
    Waiting,
    /// The relay waits for the broker's acknowledgement.
    Publishing,
    /// The broker has the event, and the relay waits for the database to delete the row.
    Deleting,
}

impl Relay {
    /// Each start is a new session, so that the relay can ignore log records that were meant for an earlier position.
    pub(super) fn boot(cx: &mut Context) -> Relay {
        cx.disk.serial += 1;
        let relay = Relay::default();
        relay.ask_for_rows(cx);
        relay
    }

    /// Runs at every `relay_interval`. If the database pushes rows, this recovers the lost ones.
    pub(super) fn ask_for_rows(&self, cx: &mut Context) {
        let params = cx.params();
        if params.has_position() {
            cx.send(
                params.database(),
                Message::Follow { session: cx.disk.serial, after: self.position },
            );
        } else if self.rows.is_empty() {
            // The relay finishes its rows first, or it could read one again before its deletion, and publish it twice.
            cx.send(params.database(), Message::Poll);
        }
        cx.set_timer(Timer::Poll, params.relay_interval);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        match message {
            Message::OutboxRows(rows) => self.on_rows(&rows, cx),
            // Records that begin after the position would skip a message that was lost or overtaken.
            Message::LogRecords { session, after, until, mut rows }
                if session == cx.disk.serial && after <= self.position =>
            {
                rows.retain(|(number, _)| *number > self.position);
                self.position = self.position.max(until);
                self.on_rows(&rows, cx);
            }
            Message::PublishResponse(event) => self.on_published(event.change, cx),
            Message::Deleted(number) => self.on_deleted(number, cx),
            // The relay will ask again for the records that it ignores. The other messages are for other roles.
            _ => {}
        }
    }

    fn on_rows(&mut self, rows: &[Row], cx: &mut Context) {
        for &(number, event) in rows {
            if let Err(index) = self.rows.binary_search_by_key(&number, |row| row.number) {
                let span = SpanContext::default();
                self.rows.insert(index, Pending { number, event, stage: Stage::Waiting, span });
            }
        }
        self.publish(cx);
    }

    /// Publishes the next event of each order. Without the safeguard, several are in flight, and can be reordered.
    fn publish(&mut self, cx: &mut Context) {
        for index in 0..self.rows.len() {
            let order = self.rows[index].event.change.order;
            let blocks =
                |row: &Pending| row.event.change.order == order && row.stage != Stage::Deleting;
            let must_wait = cx.params().publish_in_order && self.rows[..index].iter().any(blocks);

            let row = &mut self.rows[index];
            if row.stage == Stage::Waiting && !must_wait {
                row.span = row.event.span.open(cx, "publish");
                row.stage = Stage::Publishing;
                row.send_request(cx);
            }
        }
    }

    /// The broker has the event on disk, so the database need not keep it.
    fn on_published(&mut self, change: Change, cx: &mut Context) {
        let is_awaited =
            |row: &Pending| row.event.change == change && row.stage == Stage::Publishing;
        let Some(index) = self.rows.iter().position(is_awaited) else { return };
        self.rows[index].span.close(cx, Tone::Good);

        if cx.params().has_position() {
            cx.cancel_timer(Timer::Row(self.rows.remove(index).number));
            // A position confirms all earlier rows, so it stops before the first one that is not published.
            let confirmed = self.rows.first().map_or(self.position, |row| row.number - 1);
            cx.send(cx.params().database(), Message::Delete(confirmed));
        } else {
            self.rows[index].stage = Stage::Deleting;
            self.rows[index].send_request(cx);
        }
        self.publish(cx);
    }

    /// A late response to a poll can bring back a deleted row, so a row with this number may be at an earlier stage.
    fn on_deleted(&mut self, number: u32, cx: &mut Context) {
        let is_awaited = |row: &Pending| row.number == number && row.stage == Stage::Deleting;
        if let Some(index) = self.rows.iter().position(is_awaited) {
            self.rows.remove(index);
            cx.cancel_timer(Timer::Row(number));
        }
    }

    pub(super) fn on_row_timeout(&self, number: u32, cx: &mut Context) {
        if let Some(row) = self.rows.iter().find(|row| row.number == number) {
            row.send_request(cx);
        }
    }
}

impl Pending {
    /// Sends the request of the row's stage, which is retried until there is a response.
    fn send_request(&self, cx: &mut Context) {
        let params = cx.params();
        match self.stage {
            Stage::Waiting => return,
            Stage::Publishing => cx.send(params.broker(), Message::Publish(self.event)),
            Stage::Deleting => cx.send(params.database(), Message::Delete(self.number)),
        }
        cx.set_timer(Timer::Row(self.number), params.request_timeout);
    }
}
