//! The figure of a write-ahead log: a column for each write, and a row for each place that can hold it.

use super::properties::{files, is_missing, lacks, left_on_disk, store};
use super::store::{Files, Store, Table, records};
use super::{Edition, Message, State, THE_STORE, Timer, Write, WriteAheadLog, released};
use common::disk::{Damage, Durability};
use common::steps::stalled;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many of the latest writes are shown.
const WINDOW: usize = 12;
const ROWS: [&str; 5] =
    ["client", "memory", "page cache|cache", "log on disk|log", "data file|data"];
const CLIENT: usize = 0;
const MEMORY: usize = 1;
const LOG: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Layers {
    /// The latest writes, and older ones that a key still depends on, by number.
    writes: Vec<History>,
    /// How many fsyncs of the log have made writes durable.
    fsyncs: u32,
    /// The first write that a recovery has lost or garbled.
    evidence: Option<(Write, Evidence)>,
    /// Whether a wipe has destroyed acknowledged writes.
    is_wiped: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Evidence {
    Lost,
    Garbage(u32),
}

/// What has happened to a write.
#[derive(Clone)]
struct History {
    write: Write,
    is_acknowledged: bool,
    /// How far its log record had come when it was last seen.
    record: Durability,
    /// The number of the fsync that has made its record durable.
    fsync: Option<u32>,
    /// Whether a recovery has put it into memory.
    is_recovered: bool,
    /// Whether it is still in the log.
    is_logged: bool,
    /// Whether a checkpoint has discarded its record.
    is_checkpointed: bool,
    /// Whether a failed fsync has dropped its page.
    is_page_dropped: bool,
}

fn holds(table: &Table, write: Write) -> Option<Write> {
    table.get(&write.key).copied().filter(|it| it.number == write.number)
}

/// How far the log record of a write has come, if there is one.
fn durability(files: &Files, write: Write) -> Option<Durability> {
    let index = files.records.binary_search_by_key(&write.number, |it| it.write.number).ok()?;
    Some(files.log.durability(files.base + 1 + index as u64))
}

impl<P: Edition> Illustrator<P> for Layers {
    fn observe(&mut self, edition: &P, cluster: &Cluster<P>, step: &Step<P>) {
        if step.node != THE_STORE {
            return;
        }
        let (files, store) = (files(cluster), store(cluster));
        if files.writes < self.writes.last().map_or(0, |it| it.write.number) {
            // The disk was wiped, and numbers begin again.
            self.is_wiped |= self.writes.iter().any(|history| history.is_acknowledged);
            self.writes.clear();
        }
        if let Some(record) = files.records.last()
            && self.writes.last().is_none_or(|it| it.write.number < record.write.number)
        {
            self.add(record.write);
        }
        let on_disk = store.is_none().then(|| files.after_power_failure());
        let left = left_on_disk(edition.rules(), cluster);
        let is_lost = |write| {
            lacks(cluster, write) || left.as_ref().is_some_and(|table| is_missing(table, write))
        };
        let fsync = self.fsyncs + 1;
        for it in &mut self.writes {
            let acknowledges =
                |sent| matches!(sent, (_, &Message::Ack(_, write)) if write == it.write);
            it.is_acknowledged |= step.sent().filter_map(released).any(acknowledges);
            it.update(on_disk.as_ref().unwrap_or(files), store, step);
            if step.expired() == Some(Timer::LogFsync)
                && it.record == Durability::Durable
                && it.fsync.is_none()
                && !it.is_recovered
            {
                (it.fsync, self.fsyncs) = (Some(fsync), fsync);
            }
            let held = store.and_then(|store| holds(&store.table, it.write));
            let evidence = match held {
                Some(held) if held != it.write => Some(Evidence::Garbage(held.value)),
                _ => (it.is_acknowledged && is_lost(it.write)).then_some(Evidence::Lost),
            };
            self.evidence = self.evidence.or(evidence.map(|evidence| (it.write, evidence)));
        }
    }

    fn figure(&self, edition: &P, cluster: &Cluster<P>) -> Figure {
        let it = edition.rules();
        let (files, store) = (files(cluster), store(cluster));
        let evidence =
            self.evidence.filter(|it| self.writes.iter().any(|known| known.write == it.0));
        let is_shown = |it: &&History| {
            it.write.number as usize + WINDOW > files.writes as usize
                || evidence.is_some_and(|(write, _)| write == it.write)
        };
        let shown = collect(self.writes.iter().filter(is_shown));
        let numbers = shown.iter().map(|it| it.write.number);
        let numbers = numbers.chain(files.writes + 1..=files.writes + WINDOW as u32);
        let mut grid = Grid {
            heading: "write".into(),
            columns: collect(numbers.map(|it| Column::new(it.into(), it))),
            is_sequence: true,
            letters: 7,
            rows: collect(ROWS.map(|label| Row { label: label.into(), ..Row::default() })),
            ..Grid::default()
        };
        for history in &shown {
            for (row, cell) in grid.rows.iter_mut().zip(history.cells(files, store)) {
                row.cells.push(cell);
            }
        }
        grid.rows[MEMORY].node = Some(THE_STORE);
        if files.drive.stall.is_some() && store.is_some() {
            grid.rows[LOG].status = Some(("stalled".into(), Hue::Bad));
        }
        let last = shown.iter().rfind(|it| it.is_checkpointed);
        grid.cursor = last.map(|it| (it.write.number.into(), "checkpoint".into()));
        let sentence = evidence.map(|it| mark(&mut grid, it));
        let sentence = sentence.filter(|_| store.is_none_or(|it| it.state != State::Corrupt));
        let sentence = sentence.unwrap_or_else(|| self.sentence(it, cluster));
        Figure::new("Where each write is", Content::Grid(grid), sentence)
    }
}

/// Outlines a write that is lost or garbled, and says so.
fn mark(grid: &mut Grid, (write, evidence): (Write, Evidence)) -> String {
    let column = write.number.into();
    match evidence {
        Evidence::Lost => {
            let text = format!("acknowledged {write} lost|{write} lost");
            grid.violation(column, vec![CLIENT, MEMORY], text);
            format!("{write} was acknowledged, but recovery cannot restore it from the disk")
        }
        Evidence::Garbage(value) => {
            let read = Write { value, ..write };
            grid.violation(column, vec![CLIENT, MEMORY], format!("garbage: {read}|garbage"));
            format!("Recovery replayed a damaged record as {read}, but the client wrote {write}")
        }
    }
}

impl Layers {
    fn add(&mut self, write: Write) {
        let is_latest = |old: &History| {
            let is_later =
                |it: &History| it.write.key == old.write.key && it.write.number > old.write.number;
            !self.writes.iter().any(|it| it.is_acknowledged && is_later(it)) && old.is_acknowledged
        };
        let stays = |it: &&History| {
            it.write.number as usize + 2 * WINDOW > write.number as usize
                || is_latest(it)
                || self.evidence.is_some_and(|(write, _)| write == it.write)
        };
        self.writes = collect(self.writes.iter().filter(stays).cloned());
        self.writes.push(History {
            write,
            is_acknowledged: false,
            record: Durability::Cached,
            fsync: None,
            is_recovered: false,
            is_logged: true,
            is_checkpointed: false,
            is_page_dropped: false,
        });
    }

    fn sentence(&self, it: &WriteAheadLog, cluster: &Cluster<impl Edition>) -> String {
        if self.is_wiped {
            return "The disk was wiped, so the writes that were acknowledged before are lost"
                .into();
        }
        let files = files(cluster);
        let Some(store) = store(cluster) else {
            return "The power has failed: memory and the page cache are gone, and only the disk is left".into();
        };
        let (cached, waiting) = (files.records.len() - files.synced().len(), store.waiting.len());
        let text = match store.state {
            State::Corrupt => {
                "A record within the log has a wrong checksum, so the store refuses to start"
            }
            State::Recovering => {
                let count = records(files.records.len());
                return format!("Recovery loads the data file, and reads the {count} in the log");
            }
            State::Serving => {
                match stalled(cluster, cluster.ids().skip(1).map(|id| (id, THE_STORE))) {
                    Some(sentence) => return sentence,
                    None if files.drive.stall.is_some() => {
                        "The disk is stalled: no fsync returns, so nothing becomes durable"
                    }
                    None if self.writes.iter().any(|it| it.is_only_in_memory(files, store)) => {
                        "A retried fsync has succeeded, but the data that the first one dropped is not on disk"
                    }
                    None if files.log.first(Damage::Flipped).is_some() => {
                        "A bit has flipped in the log, and nobody will notice before a recovery reads it"
                    }
                    None if cached > waiting => {
                        "Acknowledged writes are only in the page cache, so a power failure would lose them"
                    }
                    None if waiting > 1 && it.group_commit == 1 => {
                        "Each write needs an fsync of its own, so the writes queue up"
                    }
                    None if waiting > 0 => {
                        "Writes wait in the page cache, and one fsync makes all that it covers durable"
                    }
                    None if store.checkpoint.is_some() => {
                        "A checkpoint is syncing the data file, and will then discard the log"
                    }
                    None => "Every acknowledged write is on disk, in the log or in the data file",
                }
            }
        };
        text.into()
    }
}

impl History {
    fn update(&mut self, files: &Files, store: Option<&Store>, step: &Step<impl Edition>) {
        let record = durability(files, self.write);
        let is_discarded = self.is_logged && record.is_none();
        // A failed fsync of the data file keeps the log, so only a completed checkpoint discards synced records.
        self.is_checkpointed |= is_discarded
            && step.expired() == Some(Timer::DataFsync)
            && store.is_some_and(|it| it.state == State::Serving);
        self.is_logged = record.is_some();
        self.is_recovered |= step.expired() == Some(Timer::Recovery);
        // A record stays damaged even if a recovery accepts it.
        if !matches!(self.record, Durability::Damaged(_)) {
            self.record = record.unwrap_or(self.record);
        }
        if let Some(checkpoint) = store.and_then(|it| it.checkpoint.as_ref()) {
            self.is_page_dropped |= holds(&checkpoint.pages, self.write).is_some()
                && checkpoint.file.first(Damage::Dropped).is_some();
        }
    }

    /// Whether the store serves it, although the disk has lost it without a crash.
    fn is_only_in_memory(&self, files: &Files, store: &Store) -> bool {
        let is_dropped = match self.is_logged {
            true => self.record == Durability::Damaged(Damage::Dropped),
            false => holds(&files.pages, self.write).is_none(),
        };
        is_dropped && holds(&store.table, self.write).is_some()
    }

    /// Its cell in each row.
    fn cells(&self, files: &Files, store: Option<&Store>) -> [Option<Cell>; 5] {
        let write = self.write;
        let cell = |hue, fill, detail: &str| Some(Cell::new(write, hue, fill).with(detail));
        let gone =
            |text: &str, detail: &str| Some(Cell::new(text, Hue::Bad, Fill::Dashed).with(detail));
        let is_unsynced = matches!(self.record, Durability::Cached | Durability::Syncing);
        let client = match self.is_acknowledged {
            true => cell(Hue::Good, Fill::Solid, "acked"),
            false => cell(Hue::Quiet, Fill::Dashed, "no ack"),
        };
        let memory = store.and_then(|it| holds(&it.table, write)).map(|held| {
            let hue = if held == write { Hue::Leading } else { Hue::Violation };
            Cell::new(held, hue, Fill::Light).with(if self.is_recovered { "recovered" } else { "" })
        });
        let cache = match self.is_logged {
            _ if !is_unsynced => None,
            true => cell(Hue::Trying, Fill::Light, "dirty"),
            false => gone("lost", ""),
        };
        let fate = if self.is_logged { "" } else { "discarded|cut" };
        let log = match self.record {
            _ if self.is_checkpointed => cell(Hue::Quiet, Fill::Dashed, fate),
            Durability::Syncing if self.is_logged => cell(Hue::Trying, Fill::Dashed, "syncing"),
            Durability::Cached | Durability::Syncing => None,
            Durability::Durable => {
                let fsync = self.fsync.map(|it| format!("fsync {it}"));
                cell(Hue::Good, Fill::Light, &fsync.unwrap_or_default())
            }
            Durability::Damaged(Damage::Torn) => gone("torn", fate),
            Durability::Damaged(Damage::Flipped) => gone("bit flip|flip", fate),
            Durability::Damaged(Damage::Dropped) => gone("dropped|none", fate),
        };
        let checkpoint = store.and_then(|it| it.checkpoint.as_ref());
        let data = match holds(&files.pages, write) {
            Some(held) => Some(Cell::new(held, Hue::Good, Fill::Light)),
            None if self.is_page_dropped => gone("dropped|none", "I/O error|EIO"),
            None => checkpoint
                .and_then(|it| holds(&it.pages, write))
                .and_then(|_| cell(Hue::Trying, Fill::Dashed, "syncing")),
        };
        [client, memory, cache, log, data]
    }
}
