//! The background tasks of a node of the ring, and their messages: anti-entropy ([`merkle`]) and the compaction that
//! drops [`tombstones`]. Both are off by default.

use super::merkle::Index;
use super::replica::State;
use super::*;

messages! {
    /// A message between nodes, for anti-entropy or about a tombstone.
    #[derive(Clone, Debug, Hash)]
    pub enum Maintenance as Kind {
        /// A node sends hashes of its Merkle tree: first the root, then the children of those that differ.
        Hashes(Vec<(Index, u32)>), Dot, Quiet;
        /// A node sends its versions in the ranges that differ. The other one returns what it has beyond these.
        Ranges(Vec<Index>, Vec<(Key, Siblings)>), Diamond, Leading;
        /// During the grace period, a replica announces a tombstone to all nodes, in numbered rounds.
        Tombstone { round: u32, key: Key, tombstone: Version, is_first: bool }, Dot, Trying;
        /// A node confirms that it holds nothing that the tombstone replaces.
        Cleared(u32, Key, Version), Dot, Good;
    }
}

timers! {
    pub enum Task {
        /// It is time to compare Merkle trees with the next replica.
        Repair = "next repair";
        /// It is time to look for tombstones that can be dropped.
        Compaction = "next compaction";
    }
}

/// Starts the tasks that are on, each at a random time within its first interval.
pub(super) fn start_tasks(cx: &mut Context) {
    for task in [Task::Repair, Task::Compaction] {
        if let Some(every) = interval(task, cx) {
            let first = cx.rng().between(Duration::ZERO, every);
            cx.set_added_timer(task, first);
        }
    }
}

/// How often a task runs, unless it is off. Compaction runs once for each round of the grace period.
fn interval(task: Task, cx: &Context) -> Option<Duration> {
    let (period, runs) = match task {
        Task::Repair => (cx.options().repair_every, 1),
        Task::Compaction => (cx.options().gc_grace, u64::from(tombstones::ROUNDS)),
    };
    (period > Duration::ZERO).then(|| Duration(period.0 / runs).max(ms(1)))
}

impl Replica {
    pub(crate) fn on_task(&mut self, task: Task, cx: &mut Context) {
        let every = interval(task, cx).unwrap_or(Duration::ZERO);
        cx.set_added_timer(task, every);
        match task {
            Task::Repair => self.repairs.start(cx),
            Task::Compaction => self.compact(cx),
        }
        self.state = State::of(cx.disk);
    }

    pub(crate) fn on_maintenance(&mut self, from: NodeId, message: Maintenance, cx: &mut Context) {
        match message {
            Maintenance::Hashes(hashes) => self.repairs.on_hashes(from, &hashes, cx),
            Maintenance::Ranges(leaves, rows) => merkle::on_ranges(from, &leaves, &rows, cx),
            Maintenance::Tombstone { round, key, tombstone, is_first } => {
                self.clear(key, &tombstone, is_first, cx);
                cx.send_added(from, Maintenance::Cleared(round, key, tombstone));
            }
            Maintenance::Cleared(round, key, tombstone) => {
                self.grace.on_cleared(from, round, key, &tombstone)
            }
        }
        self.state = State::of(cx.disk);
    }
}
