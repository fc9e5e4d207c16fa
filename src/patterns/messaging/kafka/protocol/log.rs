//! Records, and a broker's log of them: where a leader epoch ends, and what became of a transaction.

use std::fmt;

use super::*;

/// A topic. Each has one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Topic {
    /// What the producer writes.
    Input,
    /// What the consumers of a pipeline write.
    Output,
}

/// The content of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// The producer's record with this number.
    Event(u32),
    /// The result of processing the record with this number, which is at this offset of the input topic.
    Result(u32, u32),
    /// The marker that commits its producer's transaction.
    Commit,
    /// The marker that aborts it.
    Abort,
}

/// A record, as its producer sends it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    pub(crate) producer: NodeId,
    /// The producer epoch. A marker has that of the next transaction, which fences the one that it ends.
    pub(crate) epoch: u32,
    /// Its position within the producer epoch, from 1. A marker has 0.
    pub(crate) sequence: u32,
    pub(crate) value: Value,
}

/// A record in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The epoch of the leader that appended it.
    pub(crate) leader_epoch: u32,
    pub(crate) record: Record,
}

/// A broker's replica of a partition.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Replica {
    pub(crate) log: Vec<Entry>,
    /// The records below this offset are known to be committed.
    pub(crate) high_water_mark: u32,
    /// With a flush interval: the records from this offset on are only in the page cache.
    pub(crate) flushed: u32,
    /// The ISR that the broker has proposed as the leader, and that the controller may still accept.
    pub(super) proposal: Option<NodeSet>,
}

impl Value {
    pub(crate) fn topic(self) -> Topic {
        if matches!(self, Value::Event(_)) { Topic::Input } else { Topic::Output }
    }

    pub(super) fn is_marker(self) -> bool {
        matches!(self, Value::Commit | Value::Abort)
    }

    /// The number of the producer's record that it is or stems from; 0 for a marker.
    pub(crate) fn number(self) -> u32 {
        match self {
            Value::Event(number) | Value::Result(number, _) => number,
            Value::Commit | Value::Abort => 0,
        }
    }
}

impl Replica {
    /// The log end offset: where the next record goes.
    pub(crate) fn end(&self) -> u32 {
        self.log.len() as u32
    }

    pub(crate) fn value(&self, offset: u32) -> Option<Value> {
        self.log.get(offset as usize).map(|entry| entry.record.value)
    }

    /// Removes the records from an offset on, and returns their number.
    pub(super) fn truncate(&mut self, end: u32) -> u32 {
        let removed = self.end().saturating_sub(end);
        self.log.truncate(end as usize);
        self.high_water_mark = self.high_water_mark.min(end);
        self.flushed = self.flushed.min(end);
        removed
    }

    /// The last offset of a value.
    pub(crate) fn find(&self, value: Value) -> Option<u32> {
        self.log.iter().rposition(|entry| entry.record.value == value).map(|offset| offset as u32)
    }

    /// The leader epoch of the record before an offset.
    pub(super) fn epoch_before(&self, offset: u32) -> Option<u32> {
        self.log.get(offset.checked_sub(1)? as usize).map(|entry| entry.leader_epoch)
    }

    /// The offset after all records of a leader epoch and of earlier ones.
    pub(super) fn end_of(&self, epoch: Option<u32>) -> u32 {
        self.log.partition_point(|entry| Some(entry.leader_epoch) <= epoch) as u32
    }

    /// The marker that ends the transaction of the record at an offset, if that is below the high-water mark.
    pub(crate) fn marker_after(&self, offset: u32) -> Option<Value> {
        let committed = self.log.get(offset as usize..self.high_water_mark as usize)?;
        let producer = committed.first()?.record.producer;
        let own = committed.iter().filter(|entry| entry.record.producer == producer);
        own.map(|entry| entry.record.value).find(|value| value.is_marker())
    }

    /// At most `limit` records for a consumer, and the offset after them. Markers are skipped. With `read_committed`,
    /// so are aborted records, and the read ends at the last stable offset: the first record of an open transaction.
    pub(super) fn read(&self, from: u32, limit: u16, read_committed: bool) -> (Vec<Value>, u32) {
        let mut values = Vec::new();
        let mut next = from;
        while next < self.high_water_mark && values.len() < limit.into() {
            let value = self.log[next as usize].record.value;
            let marker = if read_committed { self.marker_after(next) } else { Some(Value::Commit) };
            match marker {
                None => break,
                Some(Value::Commit) if !value.is_marker() => values.push(value),
                Some(_) => {}
            }
            next += 1;
        }
        (values, next)
    }
}

impl fmt::Display for Topic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Topic::Input { "input" } else { "output" })
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Event(number) => write!(f, "m{number}"),
            Value::Result(number, _) => write!(f, "r{number}"),
            Value::Commit => f.write_str("commit"),
            Value::Abort => f.write_str("abort"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn replica(entries: &[(u32, u16, Value)]) -> Replica {
        let entry = |&(leader_epoch, producer, value): &(u32, u16, Value)| Entry {
            leader_epoch,
            record: Record { producer: NodeId(producer), epoch: 0, sequence: 0, value },
        };
        let log = collect(entries.iter().map(entry));
        Replica { high_water_mark: log.len() as u32, log, ..Replica::default() }
    }

    #[test]
    fn an_epoch_without_records_ends_where_the_one_before_it_does() {
        let log = replica(&[1, 1, 3].map(|epoch| (epoch, 0, Value::Event(1))));
        let ends = [None, Some(0), Some(1), Some(2), Some(3)].map(|epoch| log.end_of(epoch));
        assert_eq!(ends, [0, 0, 2, 2, 3]);
    }

    #[test]
    fn an_open_transaction_holds_back_later_ones_until_its_marker_is_replicated() {
        let [first, second] = [1, 2].map(|number| Value::Result(number, 0));
        let mut log =
            replica(&[(0, 1, first), (0, 2, second), (0, 2, Value::Commit), (0, 1, Value::Abort)]);
        assert_eq!(log.read(0, 9, true), (vec![second], 4));
        log.high_water_mark = 3;
        assert_eq!(log.read(0, 9, true), (vec![], 0));
        assert_eq!(log.read(0, 9, false), (vec![first, second], 3));
    }
}
