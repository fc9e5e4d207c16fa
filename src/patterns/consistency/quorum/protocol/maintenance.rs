//! The background tasks of a node of the ring: anti-entropy ([`merkle`]) and the compaction that drops
//! [`tombstones`]. Both are off by default.

use super::replica::State;
use super::*;

/// Starts the tasks that are on, each at a random time within its first interval.
pub(super) fn start_tasks(cx: &mut Context) {
    for task in [Timer::Repair, Timer::Compaction] {
        if let Some(every) = interval(task, cx) {
            let first = cx.rng().between(Duration::ZERO, every);
            cx.set_timer(task, first);
        }
    }
}

/// How often a task runs, unless it is off. Compaction runs once for each round of the grace period.
fn interval(task: Timer, cx: &Context) -> Option<Duration> {
    let (period, runs) = match task {
        Timer::Repair => (cx.params().repair_every, 1),
        _ => (cx.params().gc_grace, u64::from(tombstones::ROUNDS)),
    };
    (period > Duration::ZERO).then(|| Duration(period.0 / runs).max(ms(1)))
}

impl Replica {
    pub(super) fn on_task(&mut self, task: Timer, cx: &mut Context) {
        let every = interval(task, cx).unwrap_or(Duration::ZERO);
        cx.set_timer(task, every);
        match task {
            Timer::Repair => self.repairs.start(cx),
            _ => self.compact(cx),
        }
        self.state = State::of(cx.disk);
    }
}
