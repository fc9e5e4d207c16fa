//! The replicated log: the writes with their log sequence numbers. The primary appends entries. A replica stores each
//! at its position when it arrives, so its log can have gaps.

use super::*;

/// A log sequence number: a position in the primary's log, from 1. 0 is the position before the first entry.
pub type Lsn = u32;

/// A write in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The client whose session wrote it.
    pub(crate) client: NodeId,
    /// The number of the write within its session. Retries have the same number.
    pub(crate) serial: u32,
    /// The list to which the value is appended.
    pub(crate) key: Key,
    pub(crate) value: u32,
}

/// A log, with gaps where entries have not arrived.
#[derive(Clone, Debug, Default, Hash)]
pub struct Log {
    /// The entries by position; the first one has index 0.
    slots: Vec<Option<Entry>>,
    /// The last position before the first gap.
    gapless: Lsn,
}

impl Log {
    /// Appends an entry, and returns its position.
    pub(super) fn append(&mut self, entry: Entry) -> Lsn {
        let lsn = self.gapless + 1;
        self.store(lsn, entry);
        lsn
    }

    /// Stores an entry at its position; false if it is there already.
    pub(super) fn store(&mut self, lsn: Lsn, entry: Entry) -> bool {
        if lsn == 0 || self.entry(lsn).is_some() {
            return false;
        }
        if self.slots.len() < lsn as usize {
            self.slots.resize(lsn as usize, None);
        }
        self.slots[lsn as usize - 1] = Some(entry);
        while self.entry(self.gapless + 1).is_some() {
            self.gapless += 1;
        }
        true
    }

    pub(crate) fn gapless(&self) -> Lsn {
        self.gapless
    }

    pub(crate) fn entry(&self, lsn: Lsn) -> Option<&Entry> {
        self.slots.get((lsn as usize).checked_sub(1)?)?.as_ref()
    }

    /// The stored entries with their positions.
    pub(crate) fn entries(&self) -> impl DoubleEndedIterator<Item = (Lsn, &Entry)> + Clone {
        let last = self.slots.len() as Lsn;
        (1..=last).filter_map(|lsn| Some((lsn, self.entry(lsn)?)))
    }

    /// At most `limit` entries from a position on, up to the first gap.
    pub(super) fn from(&self, first: Lsn, limit: usize) -> Vec<Entry> {
        collect((first..).map_while(|lsn| self.entry(lsn).copied()).take(limit))
    }

    /// The last write of a session: its serial number and its position.
    pub(super) fn last_of(&self, client: NodeId) -> Option<(u32, Lsn)> {
        let last = self.entries().rev().find(|(_, entry)| entry.client == client);
        last.map(|(lsn, entry)| (entry.serial, lsn))
    }

    /// The list that results from the entries at these positions.
    pub(super) fn list(&self, key: Key, positions: impl Iterator<Item = Lsn>) -> Vec<Post> {
        // Long lists are made for every read, so there is room for all entries from the start.
        let mut list = Vec::with_capacity(positions.size_hint().0);
        list.extend(positions.filter_map(|lsn| {
            let entry = self.entry(lsn)?;
            (entry.key == key).then_some(Post { lsn, value: entry.value })
        }));
        list
    }
}

/// A value of a list with the position of its entry. Lists of several servers are merged by position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Post {
    pub(crate) lsn: Lsn,
    pub(crate) value: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    const ENTRY: Entry = Entry { client: NodeId(3), serial: 1, key: Key(b't'), value: 1 };

    #[test]
    fn a_late_entry_closes_the_gap_before_those_that_overtook_it() {
        let mut log = Log::default();
        assert!(log.store(1, ENTRY) && log.store(3, ENTRY) && log.store(4, ENTRY));
        assert_eq!((log.gapless(), log.from(1, 8).len(), log.from(3, 8).len()), (1, 1, 2));
        assert!(log.store(2, ENTRY) && !log.store(2, ENTRY));
        assert_eq!((log.gapless(), log.from(1, 3).len()), (4, 3));
    }

    #[test]
    fn a_session_is_known_by_its_last_write() {
        let mut log = Log::default();
        let other = Entry { client: NodeId(4), ..ENTRY };
        let positions = [ENTRY, Entry { serial: 3, ..ENTRY }, other].map(|entry| log.append(entry));
        assert_eq!(positions, [1, 2, 3]);
        assert_eq!(log.last_of(NodeId(3)), Some((3, 2)));
        assert_eq!(log.last_of(NodeId(4)), Some((1, 3)));
        assert_eq!(log.last_of(NodeId(5)), None);
    }
}
