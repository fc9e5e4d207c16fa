//! A disk behind a page cache. A write only reaches the cache, and an fsync, which takes time, makes it durable.
//!
//! A [`File`] knows how far each of its writes has come, and its owner keeps their content and the timers. The
//! kernel's disks keep everything, so the owner calls [`File::lose_power`] when it boots: every crash is a power
//! failure. Nothing here is random: the owner sets the faults of its [`Drive`].

use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// The longest stall that an input may ask for.
const STALL_MAX: Duration = secs(600);

/// The faults of the device that holds a node's files.
#[derive(Clone, Debug, Default, Hash)]
pub struct Drive {
    /// The length of the stall, while it lasts. No fsync makes progress then.
    pub stall: Option<Duration>,
    /// Whether the next fsync reports an I/O error.
    pub fails_next: bool,
    /// Whether a power failure leaves out the write in progress, instead of tearing it.
    pub is_atomic: bool,
}

/// The state of the writes to a file, which are numbered from 1.
#[derive(Clone, Debug, Default, Hash)]
pub struct File {
    /// The last write that the page cache regards as clean.
    synced: u64,
    /// The last write that the running fsync covers.
    syncing: Option<u64>,
    damage: VecMap<u64, Damage>,
}

/// Why the disk does not hold what was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Damage {
    /// The power failed in the middle of the write.
    Torn,
    /// A bit has changed since.
    Flipped,
    /// Its fsync failed, and the page cache marked it clean anyway, as Linux does.
    Dropped,
}

/// How far a write has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Durability {
    /// It is only in the page cache.
    Cached,
    /// The running fsync covers it.
    Syncing,
    /// It survives a power failure.
    Durable,
    /// It cannot be read back as it was written.
    Damaged(Damage),
}

/// How an fsync ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fsync {
    /// Its writes are durable.
    Succeeded,
    /// Its writes are dropped, and no later fsync reports that again.
    Failed,
    /// It keeps running, and has to be completed after the stall.
    Stalled,
}

impl File {
    /// The last write that no further fsync will touch.
    pub fn synced(&self) -> u64 {
        self.synced
    }

    /// Whether an fsync is running.
    pub fn is_syncing(&self) -> bool {
        self.syncing.is_some()
    }

    /// The state of the write with this number.
    pub fn durability(&self, write: u64) -> Durability {
        match self.damage.get(&write) {
            Some(damage) => Durability::Damaged(*damage),
            None if write <= self.synced => Durability::Durable,
            None if Some(write) <= self.syncing => Durability::Syncing,
            None => Durability::Cached,
        }
    }

    /// The first write with this damage.
    pub fn first(&self, damage: Damage) -> Option<u64> {
        self.damage.iter().find(|(_, found)| *found == damage).map(|(write, _)| *write)
    }

    /// Starts an fsync of all writes up to `last`; false if one is running already.
    pub fn start_fsync(&mut self, last: u64) -> bool {
        let is_idle = self.syncing.is_none();
        self.syncing.get_or_insert(last);
        is_idle
    }

    /// Completes the running fsync, when its time is up.
    pub fn complete_fsync(&mut self, drive: &mut Drive) -> Fsync {
        if drive.stall.is_some() {
            return Fsync::Stalled;
        }
        let first = self.synced + 1;
        self.synced = self.synced.max(self.syncing.take().unwrap_or(0));
        if !std::mem::take(&mut drive.fails_next) {
            return Fsync::Succeeded;
        }
        for write in first..=self.synced {
            self.damage.insert(write, Damage::Dropped);
        }
        Fsync::Failed
    }

    /// Loses the page cache, and returns the last write that is left. A running fsync has written all its writes
    /// but the last, which is torn or missing; on a stalled drive it has written none.
    pub fn lose_power(&mut self, drive: &Drive) -> u64 {
        if let Some(last) = self.syncing.take().filter(|last| *last > self.synced)
            && drive.stall.is_none()
        {
            self.synced = last - u64::from(drive.is_atomic);
            if !drive.is_atomic {
                self.damage.insert(last, Damage::Torn);
            }
        }
        self.synced
    }

    /// Flips a bit in a write, if that is durable.
    pub fn flip(&mut self, write: u64) -> bool {
        let is_durable = self.durability(write) == Durability::Durable;
        if is_durable {
            self.damage.insert(write, Damage::Flipped);
        }
        is_durable
    }

    /// What the disk returns for a value in a write. A torn write garbles several arbitrary bits, and a flip one.
    pub fn read(&self, write: u64, value: u32) -> u32 {
        match self.damage.get(&write) {
            None => value,
            Some(Damage::Torn) => value ^ 0x3a0,
            Some(Damage::Flipped) => value ^ 0x40,
            Some(Damage::Dropped) => 0,
        }
    }

    /// Removes the writes after `last`. Later ones take their numbers.
    pub fn truncate(&mut self, last: u64) {
        self.synced = self.synced.min(last);
        self.syncing = self.syncing.map(|covered| covered.min(last));
        self.damage.retain(|write, _| *write <= last);
    }

    /// The writes up to `last` no longer matter, because a durable copy has replaced them.
    pub fn supersede(&mut self, last: u64) {
        self.synced = self.synced.max(last);
        self.damage.retain(|write, _| *write > last);
    }
}

/// Parses the input `stall 500ms`; `None` if the text is not meant as that.
pub fn parse_stall(text: &str) -> Option<Result<Duration, String>> {
    let length = text.strip_prefix("stall ")?.parse::<Duration>();
    Some(length.and_then(|length| match length <= STALL_MAX {
        true => Ok(length),
        false => Err(format!("A stall lasts at most {STALL_MAX}, and {length} is longer")),
    }))
}

#[cfg(test)]
mod tests {
    use super::Damage::*;
    use super::Durability::*;
    use super::*;

    /// Write 1 is durable, an fsync covers 2 and 3, and 4 came after it had started.
    fn busy_file() -> File {
        let mut file = File::default();
        file.start_fsync(1);
        assert_eq!(file.complete_fsync(&mut Drive::default()), Fsync::Succeeded);
        assert!(file.start_fsync(3) && !file.start_fsync(4));
        assert_eq!(states(&file), [Durable, Syncing, Syncing, Cached]);
        file
    }

    fn states(file: &File) -> [Durability; 4] {
        [1, 2, 3, 4].map(|write| file.durability(write))
    }

    #[test]
    fn a_power_failure_tears_the_last_write_of_the_fsync_and_loses_the_cache() {
        let mut file = busy_file();
        assert_eq!(file.lose_power(&Drive::default()), 3);
        assert_eq!(states(&file), [Durable, Durable, Damaged(Torn), Cached]);
        assert!(file.read(2, 7) == 7 && file.read(3, 7) != 7);
        assert_eq!(busy_file().lose_power(&Drive { is_atomic: true, ..Drive::default() }), 2);
    }

    #[test]
    fn a_stalled_drive_writes_nothing() {
        let (mut file, mut drive) = (busy_file(), Drive { stall: Some(ms(1)), ..Drive::default() });
        assert_eq!(file.complete_fsync(&mut drive), Fsync::Stalled);
        assert_eq!(file.clone().lose_power(&drive), 1);
        drive.stall = None;
        assert_eq!((file.complete_fsync(&mut drive), file.synced()), (Fsync::Succeeded, 3));
    }

    #[test]
    fn a_retried_fsync_succeeds_without_the_writes_of_the_failed_one() {
        let (mut file, mut drive) = (busy_file(), Drive { fails_next: true, ..Drive::default() });
        assert_eq!(file.complete_fsync(&mut drive), Fsync::Failed);
        file.start_fsync(4);
        assert_eq!(file.complete_fsync(&mut drive), Fsync::Succeeded);
        assert_eq!(states(&file), [Durable, Damaged(Dropped), Damaged(Dropped), Durable]);
    }

    #[test]
    fn an_fsync_does_not_cover_writes_that_replace_truncated_ones() {
        let mut file = busy_file();
        file.truncate(2);
        file.complete_fsync(&mut Drive::default());
        assert_eq!(states(&file), [Durable, Durable, Cached, Cached]);
    }

    #[test]
    fn a_flip_changes_one_bit_of_a_durable_write() {
        let mut file = busy_file();
        assert!(file.flip(1) && !file.flip(2));
        assert_eq!((file.read(1, 7) ^ 7).count_ones(), 1);
        file.supersede(1);
        assert_eq!(file.first(Flipped), None);
    }
}
