//! The write-ahead log of a coordinator or a participant.
//!
//! A node appends records to a tail in memory, which a crash loses. It *forces* the tail to disk before it sends a
//! message that promises something, such as a Yes vote. After a restart it replays the records on disk.

use super::Disk;
use super::message::Work;
use super::sets::Members;
use common::spans::SpanContext;
use common::transaction::Tid;

/// A record of the log. Participants write the first three kinds, and coordinators the last two.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// The participant votes Yes. The record has all that it needs to commit after a crash.
    Prepared(Tid, Work),
    /// The participant has committed.
    Committed(Tid),
    /// The participant has aborted.
    Aborted(Tid),
    /// The coordinator has decided to commit, and must inform these participants. The span is the transaction's.
    Commit(Tid, Members, SpanContext),
    /// All participants have acknowledged the commit, so recovery can skip the transaction.
    End(Tid),
}

impl Disk {
    /// Makes the tail of the log durable. A log is sequential, so forcing one record forces all earlier ones.
    pub(super) fn force(&mut self, unforced: &mut Vec<Record>) {
        self.log.append(unforced);
    }
}
