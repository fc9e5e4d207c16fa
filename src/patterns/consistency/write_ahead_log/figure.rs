//! The figure of a write-ahead log: a column for each write, and a row for each place that can hold it, from the
//! client's acknowledgement down to the data file. The first write that is lost or garbled is outlined.

use super::properties::{files, is_missing, lacks, left_on_disk, store};
use super::protocol::files::{Files, Table};
use super::protocol::store::{Store, records};
use super::{Cluster, Message, State, THE_STORE, Timer, Write, WriteAheadLog};
use common::disk::{Damage, Durability};
use common::steps::stalled;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many of the latest writes are shown. Twice as many are remembered.
const WINDOW: u32 = 12;
const ROWS: [&str; 5] =
    ["client", "memory", "page cache|cache", "log on disk|log", "data file|data"];
/// Indices into `ROWS`.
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
    harmed: Option<(Write, Harm)>,
    /// Whether a wipe has destroyed acknowledged writes.
    is_wiped: bool,
}

#[derive(Clone, Copy)]
enum Harm {
    Lost,
    /// The table has this value instead.
    Garbled(u32),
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

impl Illustrator<WriteAheadLog> for Layers {
    fn observe(&mut self, params: &WriteAheadLog, cluster: &Cluster, step: &Step<WriteAheadLog>) {
        if step.node != THE_STORE {
            return;
        }
        let files = files(cluster);
        let store = store(cluster);
        if files.writes < self.last_number() {
            // The disk was wiped, and numbers begin again.
            self.is_wiped |= self.writes.iter().any(|history| history.is_acknowledged);
            self.writes.clear();
        }
        if let Some(record) = files.records.last()
            && record.write.number > self.last_number()
        {
            self.add(record.write);
        }

        // A store that is down discards its page cache only when it boots.
        let files = if store.is_some() { files } else { &files.after_power_failure() };
        let fsync = self.fsyncs + 1;
        for history in &mut self.writes {
            history.update(files, store, step);
            let is_synced =
                step.expired() == Some(Timer::LogFsync) && history.record == Durability::Durable;
            if is_synced && history.fsync.is_none() && !history.is_recovered {
                history.fsync = Some(fsync);
                self.fsyncs = fsync;
            }
        }
        if self.harmed.is_none() {
            self.harmed = self.find_harm(params, cluster);
        }
    }

    fn figure(&self, params: &WriteAheadLog, cluster: &Cluster) -> Figure {
        let mut grid = self.grid(files(cluster), store(cluster));
        let mut caption = self.caption(params, cluster);
        // After a wipe, the harmed write has no column.
        if let Some((write, harm)) = self.harmed
            && self.writes.iter().any(|history| history.write == write)
        {
            let explanation = outline(&mut grid, write, harm);
            // That the store refuses to start matters more than what it lacks.
            if store(cluster).is_none_or(|store| store.state != State::Corrupt) {
                caption = explanation;
            }
        }
        Figure::new("Where each write is", Content::Grid(grid), caption)
    }
}

impl Layers {
    fn last_number(&self) -> u32 {
        self.writes.last().map_or(0, |history| history.write.number)
    }

    fn is_harmed(&self, history: &History) -> bool {
        self.harmed.is_some_and(|(write, _)| write == history.write)
    }

    /// Adds a write, and forgets the old ones, except for the harmed one and the last acknowledged one of each key.
    fn add(&mut self, write: Write) {
        let is_overwritten = |old: Write| {
            let mut acknowledged = self.writes.iter().filter(|history| history.is_acknowledged);
            acknowledged
                .any(|History { write, .. }| write.key == old.key && write.number > old.number)
        };
        let stays = |history: &&History| {
            history.write.number + 2 * WINDOW > write.number
                || history.is_acknowledged && !is_overwritten(history.write)
                || self.is_harmed(history)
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

    fn find_harm(&self, params: &WriteAheadLog, cluster: &Cluster) -> Option<(Write, Harm)> {
        let recoverable = left_on_disk(params, cluster);
        let is_lost = |write| {
            lacks(cluster, write)
                || recoverable.as_ref().is_some_and(|table| is_missing(table, write))
        };
        self.writes.iter().find_map(|&History { write, is_acknowledged, .. }| {
            match store(cluster).and_then(|store| held(&store.table, write)) {
                Some(held) if held != write => Some((write, Harm::Garbled(held.value))),
                _ => (is_acknowledged && is_lost(write)).then_some((write, Harm::Lost)),
            }
        })
    }

    fn grid(&self, files: &Files, store: Option<&Store>) -> Grid {
        let is_recent = |history: &History| history.write.number + WINDOW > files.writes;
        let shown = collect(
            self.writes.iter().filter(|history| is_recent(history) || self.is_harmed(history)),
        );
        let future = files.writes + 1..=files.writes + WINDOW;
        let numbers = shown.iter().map(|history| history.write.number).chain(future);

        let mut rows = ROWS.map(|label| Row { label: label.into(), ..Row::default() });
        for history in &shown {
            for (row, cell) in rows.iter_mut().zip(history.cells(files, store)) {
                row.cells.push(cell);
            }
        }
        rows[MEMORY].node = Some(THE_STORE);
        if files.drive.stall.is_some() && store.is_some() {
            rows[LOG].status = Some(("stalled".into(), Hue::Bad));
        }

        let checkpoint = shown.iter().rfind(|history| history.is_checkpointed);
        Grid {
            heading: "write".into(),
            columns: collect(numbers.map(|number| Column::new(number.into(), number))),
            is_sequence: true,
            letters: 7,
            rows: rows.into(),
            cursor: checkpoint.map(|history| (history.write.number.into(), "checkpoint".into())),
            ..Grid::default()
        }
    }

    fn caption(&self, params: &WriteAheadLog, cluster: &Cluster) -> String {
        if self.is_wiped {
            return "The disk was wiped, so the writes that were acknowledged before are lost"
                .into();
        }
        let files = files(cluster);
        let Some(store) = store(cluster) else {
            return "The power has failed: memory and the page cache are gone, and only the disk is left".into();
        };
        match store.state {
            State::Corrupt => {
                "A record within the log has a wrong checksum, so the store refuses to start".into()
            }
            State::Recovering => {
                let count = records(files.records.len());
                format!("Recovery loads the data file, and reads the {count} in the log")
            }
            State::Serving => {
                stalled(cluster, cluster.ids().skip(1).map(|client| (client, THE_STORE)))
                    .unwrap_or_else(|| self.serving_caption(params, files, store).into())
            }
        }
    }

    fn serving_caption(&self, params: &WriteAheadLog, files: &Files, store: &Store) -> &str {
        let cached = files.records.len() - files.synced().len();
        let waiting = store.waiting.len();
        if files.drive.stall.is_some() {
            "The disk is stalled: no fsync returns, so nothing becomes durable"
        } else if self.writes.iter().any(|history| history.is_only_in_memory(files, store)) {
            "A retried fsync has succeeded, but the data that the first one dropped is not on disk"
        } else if files.log.first(Damage::Flipped).is_some() {
            "A bit has flipped in the log, and nobody will notice before a recovery reads it"
        } else if cached > waiting {
            "Acknowledged writes are only in the page cache, so a power failure would lose them"
        } else if waiting > 1 && params.group_commit == 1 {
            "Each write needs an fsync of its own, so the writes queue up"
        } else if waiting > 0 {
            "Writes wait in the page cache, and one fsync makes all that it covers durable"
        } else if store.checkpoint.is_some() {
            "A checkpoint is syncing the data file, and will then discard the log"
        } else {
            "Every acknowledged write is on disk, in the log or in the data file"
        }
    }
}

impl History {
    fn update(&mut self, files: &Files, store: Option<&Store>, step: &Step<WriteAheadLog>) {
        self.is_acknowledged |= step
            .sent()
            .any(|(_, message)| matches!(*message, Message::Ack(_, write) if write == self.write));
        self.is_recovered |= step.expired() == Some(Timer::Recovery);

        let index =
            files.records.binary_search_by_key(&self.write.number, |record| record.write.number);
        // A failed fsync of the data file keeps the log, so only a completed checkpoint discards synced records.
        let is_discarded = self.is_logged && index.is_err();
        self.is_checkpointed |= is_discarded
            && step.expired() == Some(Timer::DataFsync)
            && store.is_some_and(|store| store.state == State::Serving);
        self.is_logged = index.is_ok();

        // A record stays damaged even if a recovery accepts it.
        if let Ok(index) = index
            && !matches!(self.record, Durability::Damaged(_))
        {
            // The first record follows the last position that a checkpoint has discarded, `base`.
            self.record = files.log.durability(files.base + 1 + index as u64);
        }
        if let Some(checkpoint) = store.and_then(|store| store.checkpoint.as_ref()) {
            self.is_page_dropped |= held(&checkpoint.pages, self.write).is_some()
                && checkpoint.file.first(Damage::Dropped).is_some();
        }
    }

    /// Whether the store serves it, although the disk has lost it without a crash.
    fn is_only_in_memory(&self, files: &Files, store: &Store) -> bool {
        let is_dropped = if self.is_logged {
            self.record == Durability::Damaged(Damage::Dropped)
        } else {
            held(&files.pages, self.write).is_none()
        };
        is_dropped && held(&store.table, self.write).is_some()
    }

    /// Its cell in each row.
    fn cells(&self, files: &Files, store: Option<&Store>) -> [Option<Cell>; 5] {
        let write = self.write;
        let cell = |hue, fill, detail: &str| Some(Cell::new(write, hue, fill).with(detail));
        let gone = |text: &str, detail| Some(Cell::new(text, Hue::Bad, Fill::Dashed).with(detail));

        let client = if self.is_acknowledged {
            cell(Hue::Good, Fill::Solid, "acked")
        } else {
            cell(Hue::Quiet, Fill::Dashed, "no ack")
        };

        let memory = store.and_then(|store| held(&store.table, write)).map(|held| {
            let hue = if held == write { Hue::Leading } else { Hue::Violation };
            Cell::new(held, hue, Fill::Light).with(if self.is_recovered { "recovered" } else { "" })
        });

        let cache = match self.record {
            Durability::Durable | Durability::Damaged(_) => None,
            _ if self.is_logged => cell(Hue::Trying, Fill::Light, "dirty"),
            _ => gone("lost", ""),
        };

        let fate = if self.is_logged { "" } else { "discarded|cut" };
        let log = match self.record {
            _ if self.is_checkpointed => cell(Hue::Quiet, Fill::Dashed, fate),
            Durability::Syncing if self.is_logged => cell(Hue::Trying, Fill::Dashed, "syncing"),
            Durability::Cached | Durability::Syncing => None,
            Durability::Durable => {
                let fsync = self.fsync.map(|number| format!("fsync {number}"));
                cell(Hue::Good, Fill::Light, &fsync.unwrap_or_default())
            }
            Durability::Damaged(Damage::Torn) => gone("torn", fate),
            Durability::Damaged(Damage::Flipped) => gone("bit flip|flip", fate),
            Durability::Damaged(Damage::Dropped) => gone("dropped|none", fate),
        };

        let checkpoint = store.and_then(|store| store.checkpoint.as_ref());
        let is_syncing =
            checkpoint.is_some_and(|checkpoint| held(&checkpoint.pages, write).is_some());
        let data = match held(&files.pages, write) {
            Some(held) => Some(Cell::new(held, Hue::Good, Fill::Light)),
            None if self.is_page_dropped => gone("dropped|none", "I/O error|EIO"),
            None if is_syncing => cell(Hue::Trying, Fill::Dashed, "syncing"),
            None => None,
        };
        [client, memory, cache, log, data]
    }
}

/// A table's copy of a write, whose value may be garbled.
fn held(table: &Table, write: Write) -> Option<Write> {
    table.get(&write.key).copied().filter(|held| held.number == write.number)
}

/// Outlines a write that is lost or garbled, and returns the caption for that.
fn outline(grid: &mut Grid, write: Write, harm: Harm) -> String {
    let column = write.number.into();
    match harm {
        Harm::Lost => {
            let text = format!("acknowledged {write} lost|{write} lost");
            grid.violation(column, vec![CLIENT, MEMORY], text);
            format!("{write} was acknowledged, but recovery cannot restore it from the disk")
        }
        Harm::Garbled(value) => {
            let read = Write { value, ..write };
            grid.violation(column, vec![CLIENT, MEMORY], format!("garbage: {read}|garbage"));
            format!("Recovery replayed a damaged record as {read}, but the client wrote {write}")
        }
    }
}
