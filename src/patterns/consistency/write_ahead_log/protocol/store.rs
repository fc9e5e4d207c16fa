//! The store: it logs each write, acknowledges it after an fsync, takes checkpoints, and recovers from the log.
//!
//! An fsync takes the time `fsync`, so a handler starts it and a timer completes it.

use super::files::{Record, RequestId, Scan, Session, Sessions, Table};
use super::*;
use common::disk::{Durability, Fsync};
use pattern::clients::{Sighting, witness};

type Context<'a, 'w> = super::Context<'a, 'w, Files>;

/// What the store loses in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Store {
    pub(crate) state: State,
    /// It has only acknowledged and recovered writes, so a read never sees one that still waits for its fsync.
    pub(crate) table: Table,
    /// The writes at the end of the log that are not acknowledged yet.
    pub(crate) waiting: Queue<(RequestId, Write)>,
    sessions: Sessions,
    pub(crate) checkpoint: Option<Checkpoint>,
}

/// A checkpoint whose pages are in the page cache.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Checkpoint {
    /// The position of the last log record that it includes.
    position: u64,
    pub pages: Table,
    /// Its writes to the data file, one for each page.
    pub file: File,
}

impl Store {
    /// Starts the process. It gets only what has reached the disk.
    pub(super) fn boot(cx: &mut Context) -> Store {
        let mut store = Store {
            state: State::Recovering,
            table: Table::default(),
            waiting: Queue::default(),
            sessions: VecMap::default(),
            checkpoint: None,
        };
        let written = cx.disk.records.len();
        *cx.disk = cx.disk.after_power_failure();
        let lost = written - cx.disk.records.len();
        if lost > 0 {
            cx.note(format_args!("has lost {} from the page cache", records(lost)));
        }

        if cx.disk.writes == 0 {
            store.serve(cx);
        } else {
            cx.set_timer(Timer::Recovery, cx.disk.recovery_time());
        }
        store
    }

    fn serve(&mut self, cx: &mut Context) {
        self.state = State::Serving;
        if !cx.params().syncs_first {
            cx.set_timer(Timer::Background, cx.params().sync_every);
        }
    }

    pub(super) fn on_message(&mut self, client: NodeId, message: Message, cx: &mut Context) {
        // Until it has recovered, the store knows neither its table nor its sessions. The client will retry.
        if self.state != State::Serving {
            return;
        }
        match message {
            Message::Put(serial, key, value) => {
                self.on_put(RequestId { client, serial }, key, value, cx)
            }
            Message::Get(serial, key) => {
                let value = self.table.get(&key).map(|write| write.value);
                cx.send(client, Message::Value(serial, Outcome::Done(value)));
            }
            Message::Ack(..) | Message::Value(..) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::LogFsync => self.on_log_fsync(cx),
            Timer::DataFsync => self.on_data_fsync(cx),
            Timer::Recovery => self.recover(cx),
            Timer::Background => {
                cx.set_timer(Timer::Background, cx.params().sync_every);
                if cx.disk.log.synced() < cx.disk.end() {
                    sync_log(cx.disk.end(), cx);
                }
            }
            // The fsyncs that the stall has held up start over.
            Timer::Stall => {
                cx.disk.drive.stall = None;
                if cx.disk.log.is_syncing() {
                    cx.set_timer(Timer::LogFsync, cx.params().fsync);
                }
                if self.checkpoint.is_some() {
                    cx.set_timer(Timer::DataFsync, cx.params().fsync);
                }
            }
            Timer::Request | Timer::Workload => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: Input, cx: &mut Context) {
        match input {
            Input::Checkpoint => self.start_checkpoint(1, cx),
            Input::Stall(length) => {
                cx.disk.drive.stall = Some(length);
                cx.set_timer(Timer::Stall, length);
            }
            Input::FailFsync => cx.disk.drive.fails_next = true,
            Input::Flip => {
                if !cx.disk.log.flip(cx.disk.base + 1) {
                    return cx.note("no bit flips: the log on disk begins with no intact record");
                }
                let write = cx.disk.records[0].write;
                cx.note(format_args!("a bit flips in {write}"));
            }
            Input::Put(..) | Input::Get(_) => cx.bug("the input is for another role"),
        }
    }

    fn on_put(&mut self, request: RequestId, key: Key, value: u32, cx: &mut Context) {
        // A duplicate must not be applied again, because it could overwrite a later write.
        let RequestId { client, serial } = request;
        match self.sessions.get(&client) {
            Some(&Session { serial: latest, done: Some(write) }) if latest == serial => {
                return cx.send(client, Message::Ack(serial, write));
            }
            // The write still waits for its fsync, or the client has moved on.
            Some(session) if session.serial >= serial => return,
            _ => self.sessions.insert(client, Session { serial, done: None }),
        };

        cx.disk.writes += 1;
        let write = Write { number: cx.disk.writes, key, value };
        cx.disk.records.push(Record::new(write, request));
        self.waiting.push((request, write));

        // The record is only in the page cache. Without the safeguard `syncs_first` it is acknowledged anyway, and a
        // power failure before the next background sync loses it.
        if cx.params().syncs_first { sync_group(cx) } else { self.acknowledge(0, cx) }
    }

    fn on_log_fsync(&mut self, cx: &mut Context) {
        draw_error(cx);
        match cx.disk.log.complete_fsync(&mut cx.disk.drive) {
            Fsync::Stalled => {}
            Fsync::Failed if cx.params().stops_on_error => self.stop(cx),
            // The retry has nothing left to write, so it succeeds, and writes that are not on disk are acknowledged.
            Fsync::Failed => {
                cx.note("fsync of the log failed: retries it");
                sync_log(cx.disk.log.synced(), cx);
            }
            Fsync::Succeeded => {
                cx.measure(Metric::Fsyncs, 1);
                // Writes that arrived during this fsync need the next one.
                self.acknowledge((cx.disk.end() - cx.disk.log.synced()) as usize, cx);
                if !self.waiting.is_empty() {
                    sync_group(cx);
                }
                self.start_checkpoint(cx.params().checkpoint_every, cx);
            }
        }
    }

    /// Applies and acknowledges the waiting writes, except for the latest `unsynced` ones.
    pub(crate) fn acknowledge(&mut self, unsynced: usize, cx: &mut Context) {
        while self.waiting.len() > unsynced
            && let Some((RequestId { client, serial }, write)) = self.waiting.pop()
        {
            let old = self.table.insert(write.key, write).map(|old| old.value);
            witness(cx, Sighting::Replaced { key: write.key, old, new: write.value });
            if let Some(session) = self.sessions.get_mut(&client)
                && session.serial == serial
            {
                session.done = Some(write);
            }
            cx.send(client, Message::Ack(serial, write));
        }
    }

    /// Writes the pages that the log has changed, if it has at least `min_records` synced records. Only those count,
    /// because no page may reach the disk before its log record: that is the write-ahead rule.
    fn start_checkpoint(&mut self, min_records: u16, cx: &mut Context) {
        let synced = cx.disk.synced();
        let is_due = synced.len() >= min_records.into();
        if !is_due || self.state != State::Serving || self.checkpoint.is_some() {
            return;
        }

        let mut pages = Table::default();
        for Record { write, .. } in synced {
            pages.insert(write.key, *write);
        }
        let mut file = File::default();
        file.start_fsync(pages.len() as u64);
        self.checkpoint = Some(Checkpoint { position: cx.disk.log.synced(), pages, file });
        cx.note("starts a checkpoint");
        cx.set_timer(Timer::DataFsync, cx.params().fsync);
    }

    fn on_data_fsync(&mut self, cx: &mut Context) {
        let Some(Checkpoint { position, pages, file }) = &mut self.checkpoint else {
            return cx.bug("no checkpoint is running");
        };
        draw_error(cx);
        match file.complete_fsync(&mut cx.disk.drive) {
            Fsync::Stalled => {}
            Fsync::Failed if cx.params().stops_on_error => self.stop(cx),
            // The retry succeeds without the dropped pages, and then their only copy is discarded with the log.
            Fsync::Failed => {
                cx.note("fsync of the data file failed: retries it");
                file.start_fsync(pages.len() as u64);
                cx.set_timer(Timer::DataFsync, cx.params().fsync);
            }
            Fsync::Succeeded => {
                for (number, (key, page)) in (1..).zip(pages.iter()) {
                    if file.durability(number) == Durability::Durable {
                        cx.disk.pages.insert(*key, *page);
                    }
                }

                // Only now can recovery do without the log up to the checkpoint.
                let count = (*position - cx.disk.base) as usize;
                for record in cx.disk.records.drain(..count) {
                    record.add_to(&mut cx.disk.sessions);
                }
                cx.disk.base = *position;
                cx.disk.log.supersede(*position);
                cx.note(format_args!("completes the checkpoint: discards {}", records(count)));
                self.checkpoint = None;
            }
        }
    }

    /// After a failed fsync, nobody knows what the page cache has dropped. So the process ends, and starts again
    /// from what is on the disk.
    fn stop(&mut self, cx: &mut Context) {
        cx.note("fsync failed: stops, and recovers from the log");
        for timer in [Timer::LogFsync, Timer::DataFsync, Timer::Background] {
            cx.cancel_timer(timer);
        }
        *self = Store::boot(cx);
    }

    /// Loads the data file, and replays the log up to its first damaged record. Without checksums it replays garbage.
    fn recover(&mut self, cx: &mut Context) {
        let Scan { intact, is_corrupt } = cx.disk.scan(cx.params().checksums);
        let log = collect(cx.disk.read().take(intact));
        self.table = cx.disk.pages.clone();
        self.sessions = cx.disk.sessions.clone();
        for record in &log {
            record.add_to(&mut self.sessions);
            self.table.insert(record.write.key, record.write);
        }

        // Damage before an intact record is not a torn write, so going on could lose acknowledged writes silently.
        if is_corrupt {
            self.state = State::Corrupt;
            return cx.note("finds a wrong checksum before intact records: refuses to start");
        }
        // Damage at the end is taken for a torn write, which was never acknowledged.
        let damaged = cx.disk.synced().len() - intact;
        if damaged > 0 {
            cx.note(format_args!(
                "finds a wrong checksum at the end: discards {}",
                records(damaged)
            ));
        }

        // What was replayed counts as the content of the log from here on, right or wrong.
        cx.disk.records = log;
        cx.disk.log = File::default();
        cx.disk.log.supersede(cx.disk.end());
        cx.note(format_args!("has replayed {}", records(intact)));
        self.serve(cx);
    }
}

/// Group commit: one fsync covers up to `group_commit` waiting writes.
fn sync_group(cx: &mut Context) {
    let limit = cx.disk.log.synced() + u64::from(cx.params().group_commit);
    sync_log(cx.disk.end().min(limit), cx);
}

/// Starts an fsync of the log up to a position, unless one is running.
fn sync_log(last: u64, cx: &mut Context) {
    let params = cx.params();
    if cx.disk.log.start_fsync(last) {
        // This decides whether a power failure during the fsync tears its last record, or leaves that out.
        cx.disk.drive.is_atomic = !cx.rng().chance(params.torn_writes);
        cx.set_timer(Timer::LogFsync, params.fsync);
    }
}

/// Decides whether the fsync that is about to return fails.
fn draw_error(cx: &mut Context) {
    let params = cx.params();
    if cx.disk.drive.stall.is_none() && cx.rng().chance(params.fsync_errors) {
        cx.disk.drive.fails_next = true;
    }
}

/// `1 record`, `2 records`.
pub(crate) fn records(count: usize) -> String {
    format!("{count} record{}", if count == 1 { "" } else { "s" })
}
