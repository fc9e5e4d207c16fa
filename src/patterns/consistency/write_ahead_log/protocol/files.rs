//! The store's log and data file: what they hold, what a power failure leaves of them, and what recovery can read.

use super::*;
use common::digest::digest_of;

/// How long the process takes to start.
const STARTUP: Duration = ms(200);
/// How long recovery takes for each record of the log.
const REPLAY: Duration = ms(10);

/// The latest write of each key.
pub(crate) type Table = VecMap<Key, Write>;
/// The latest request of each client.
pub(super) type Sessions = VecMap<NodeId, Session>;

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Session {
    pub serial: u32,
    /// The request's write, once that may be acknowledged.
    pub done: Option<Write>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct RequestId {
    pub client: NodeId,
    pub serial: u32,
}

/// A record of the log.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Record {
    pub write: Write,
    /// With this, the store recognises retries and late duplicates even after a crash.
    request: RequestId,
    checksum: u64,
}

/// The log and the data file, with what is still in the page cache.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Files {
    /// The faults of the device.
    pub drive: Drive,
    /// The number of the last write that was accepted.
    pub writes: u32,
    /// Which records are synced, and which are damaged, by their positions from 1.
    pub log: File,
    /// The position of the last record that a checkpoint has discarded.
    pub base: u64,
    /// The records after that.
    pub records: Vec<Record>,
    /// The pages of the data file that are on disk. Each key has its own.
    pub pages: Table,
    /// The sessions as of the last checkpoint.
    pub(super) sessions: Sessions,
}

/// What recovery finds in the log.
pub(super) struct Scan {
    /// The number of records before the first damaged one.
    pub intact: usize,
    /// Whether an intact record follows that one.
    pub is_corrupt: bool,
}

impl Record {
    pub(super) fn new(write: Write, request: RequestId) -> Record {
        Record { write, request, checksum: digest_of(write) }
    }

    /// Notes that its request is done.
    pub(super) fn add_to(&self, sessions: &mut Sessions) {
        let RequestId { client, serial } = self.request;
        sessions.insert(client, Session { serial, done: Some(self.write) });
    }
}

impl Files {
    /// The position of the last record.
    pub(super) fn end(&self) -> u64 {
        self.base + self.records.len() as u64
    }

    /// The records that no further fsync will touch.
    pub(crate) fn synced(&self) -> &[Record] {
        &self.records[..(self.log.synced() - self.base) as usize]
    }

    /// The synced records as the disk returns them: a damaged one has a wrong value.
    pub(crate) fn read(&self) -> impl Iterator<Item = Record> {
        (self.base + 1..).zip(self.synced()).map(|(position, record)| {
            let value = self.log.read(position, record.write.value);
            Record { write: Write { value, ..record.write }, ..*record }
        })
    }

    pub(crate) fn after_power_failure(&self) -> Files {
        let mut files = self.clone();
        let last = files.log.lose_power(&files.drive);
        files.records.truncate((last - files.base) as usize);
        files.drive.stall = None;
        files
    }

    /// Without checksums, every record looks intact.
    pub(super) fn scan(&self, has_checksums: bool) -> Scan {
        let is_intact =
            |record: &Record| !has_checksums || digest_of(record.write) == record.checksum;
        let intact = self.read().take_while(is_intact).count();
        Scan { intact, is_corrupt: self.read().skip(intact).any(|record| is_intact(&record)) }
    }

    /// For the checks: the table that a recovery would restore, unless it refuses to start.
    pub(crate) fn recoverable(&self, has_checksums: bool) -> Option<Table> {
        let Scan { intact, is_corrupt } = self.scan(has_checksums);
        let mut table = self.pages.clone();
        for Record { write, .. } in self.read().take(intact) {
            table.insert(write.key, write);
        }
        (!is_corrupt).then_some(table)
    }

    pub(crate) fn recovery_time(&self) -> Duration {
        STARTUP + REPLAY * self.records.len() as u64
    }
}
