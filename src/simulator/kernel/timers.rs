//! The timers of a world: setting, expiring and rescaling them.
//!
//! Timers run on the clocks of their nodes, but the event queue uses virtual time. The conversion
//! takes one division when a timer is set, and another one when the clock's drift changes.

use std::hint::select_unpredictable;

use crate::host::{ActiveTimer, Alarm, Pending};
use crate::ids::{NodeId, RecordId};
use crate::order::remove;
use crate::protocol::Call;
use crate::queue::{Owner, Queue, ScheduledEvent};
use crate::record::EventKind;
use crate::time::{Duration, Time};
use crate::world::{Env, NO_WORDS, World};

impl World {
    /// Sets a timer of a node. `old` is the index of the timer that it replaces, if there is one.
    pub(crate) fn arm(
        &mut self,
        id: NodeId,
        set_by: RecordId,
        kind: u8,
        old: Option<u32>,
        after: Duration,
    ) {
        let rank = self.draw();
        if let Some(index) = old {
            self.disarm(id, index as usize);
        }
        let host = &mut self.hosts[id.index()];
        let (set, due) = (self.now, host.clock.after(self.now, after));
        host.timers.push(ActiveTimer { kind, set_by, set, due, rank, waits: false });
        self.timers += 1;
        // Of those at the same time, the one that was set last comes last.
        let (first, _) = host.alarm.entry;
        if due < first {
            let index = host.timers.len() as u32 - 1;
            self.set_alarm(id, index, first);
        } else {
            host.alarm.others = host.alarm.others.min(due);
        }
    }

    /// Removes the timer with this index. The others stay in the order in which they were set.
    #[inline(always)]
    pub(crate) fn disarm(&mut self, id: NodeId, index: usize) -> ActiveTimer {
        let host = &mut self.hosts[id.index()];
        host.alarm = host.alarm.without(index as u32);
        self.timers -= 1;
        remove(&mut host.timers, index)
    }

    /// The queue entry of a node's timers has been reached.
    #[inline]
    pub(crate) fn ring(&mut self, env: &mut Env, id: NodeId) {
        let alarm = &mut self.hosts[id.index()].alarm;
        let index = alarm.place.take();
        // What the node sets now has an entry at once if it comes before all others.
        alarm.entry.0 = alarm.others;
        if let Some(index) = index {
            self.come_up(env, id, index as usize);
        }
        if self.hosts[id.index()].alarm.place.is_none() {
            self.choose_alarm(id);
        }
    }

    /// A timer has expired. Its node handles it now or later.
    #[inline]
    pub(crate) fn come_up(&mut self, env: &mut Env, id: NodeId, index: usize) {
        let host = &mut self.hosts[id.index()];
        if host.is_prompt() {
            return self.expire(env, id, index);
        }
        let armed = &mut host.timers[index];
        armed.waits = true;
        host.alarm.place = host.alarm.place.filter(|alarm| *alarm as usize != index);
        let pending = Pending::Timer(armed.rank);
        self.wait(id, pending);
    }

    /// Lets a node handle an expired timer, by its index.
    #[inline]
    pub(crate) fn expire(&mut self, env: &mut Env, node: NodeId, index: usize) {
        let ActiveTimer { kind, set_by, .. } = self.disarm(node, index);
        let what = EventKind::Expired { kind };
        let record = self.record_here(&mut env.scribe, set_by, node, what, NO_WORDS);
        self.call(env, node, record, &Call::Timer(index));
    }

    /// Adapts the timers of a node to a change of its clock's drift. `left` converts the remaining
    /// virtual time of a timer to its remaining time on the clock.
    pub(crate) fn rescale(&mut self, id: NodeId, left: impl Fn(Time) -> Duration) {
        let host = &mut self.hosts[id.index()];
        // Expired timers are already waiting in the inbox, and stay there.
        for armed in host.timers.iter_mut().filter(|armed| !armed.waits) {
            armed.due = host.clock.after(self.now, left(armed.due));
        }
        self.choose_alarm(id);
    }

    /// Creates the queue entry for the next timer of a node.
    fn choose_alarm(&mut self, id: NodeId) {
        let host = &mut self.hosts[id.index()];
        let (mut first, mut second, mut index) = (Time::NEVER, Time::NEVER, 0);
        // No branches, because no processor can predict which timer is earlier.
        for (number, armed) in host.timers.iter().enumerate() {
            let due = select_unpredictable(armed.waits, Time::NEVER, armed.due);
            second = second.min(due.max(first));
            index = select_unpredictable(due < first, number, index);
            first = first.min(due);
        }
        host.alarm = Alarm::NONE;
        if first < Time::NEVER {
            self.set_alarm(id, index as u32, second);
        }
    }

    /// Creates the queue entry for this timer. All others come at this time, or later.
    #[inline(always)]
    fn set_alarm(&mut self, id: NodeId, index: u32, others: Time) {
        let host = &mut self.hosts[id.index()];
        let ActiveTimer { due, rank, .. } = host.timers[index as usize];
        host.alarm = Alarm { entry: (due, rank), place: Some(index), others };
        self.queue.push(due, rank, Owner::Timer(id));
    }

    /// Removes outdated entries from the head of the queue.
    #[inline(always)]
    pub(crate) fn settle(&mut self) {
        while self.queue.first().is_some_and(|event| !self.is_valid(event)) {
            self.drop_first();
        }
    }

    /// Removes the outdated entries once they are most of the queue. Each request with a long timeout can leave one.
    #[cold]
    pub(crate) fn compact_queue(&mut self) {
        if self.queue.count() > 2 * (self.under_way as usize + self.hosts.len()) + 1_000 {
            let mut queue = std::mem::replace(&mut self.queue, Queue::empty());
            queue.retain(|event| match event.owner {
                // The entry of a cancelled timer still leads to the node's other timers.
                Owner::Timer(node) => {
                    self.hosts[node.index()].alarm.entry == (event.at, event.rank)
                }
                _ => self.is_valid(event),
            });
            self.queue = queue;
        }
    }

    /// Whether an entry of the queue still stands for what its owner awaits.
    #[inline(always)]
    fn is_valid(&self, ScheduledEvent { at, rank, owner }: ScheduledEvent) -> bool {
        match owner {
            Owner::Flight(slot) => self.flights.holds(slot, rank),
            Owner::Retransmission(slot) => self.retransmissions.scheduled.holds(slot, rank),
            Owner::Timer(node) => {
                let alarm = self.hosts[node.index()].alarm;
                alarm.place.is_some() && alarm.entry == (at, rank)
            }
            Owner::Work(node) => self.hosts[node.index()].work == rank,
            Owner::Users(_) => self.users.awaits(rank),
            Owner::Swizzle => self.clogs.awaits(rank),
        }
    }

    /// Removes the first entry of the queue. If its node has other timers, one of them gets an entry.
    #[cold]
    fn drop_first(&mut self) {
        let Some(ScheduledEvent { at, rank, owner: Owner::Timer(node) }) = self.queue.pop() else {
            return;
        };
        if self.hosts[node.index()].alarm.entry == (at, rank) {
            self.choose_alarm(node);
        }
    }
}
