//! Actions on nodes: crashes, restarts, pauses, slowness, wiped disks, clocks and timers.

use crate::clock::ClockChange;
use crate::host::Status;
use crate::host::{NO_TICKET, Pending};
use crate::ids::{NodeId, RecordId};
use crate::queue::{Owner, Rank};
use crate::record::{EventKind, Loss};
use crate::time::Duration;
use crate::world::{Env, NO_WORDS, World};

impl World {
    pub(crate) fn crash(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        let host = &mut self.hosts[id.index()];
        if host.status == Status::Down {
            return self.miss(&mut env.scribe, id, acted, "is already down");
        }
        host.status = Status::Down;
        host.moved = None;
        // A restarted process has its normal speed. The clock belongs to the machine, so it stays
        // as it is.
        (host.slow, host.work) = (Duration::ZERO, NO_TICKET);
        self.timers -= host.timers.len() as u32;
        host.timers.clear();
        host.alarm.place = None;
        let inbox = std::mem::take(&mut host.inbox);
        env.protocol.stop(id);
        self.forget_retransmissions(env, id);
        let record = self.record(&mut env.scribe, acted, id, EventKind::Crashed, NO_WORDS);
        for pending in inbox {
            // Waiting timers and inputs disappear with the node's memory. Waiting messages are
            // recorded as lost.
            match pending {
                Pending::Message(flight) => self.lose(env, *flight, Loss::Down),
                Pending::Input(index, _) => {
                    let reason =
                        format!("{} crashes before it handles it", env.scribe.plan.names.of(id));
                    self.miss_action(&mut env.scribe, index, reason);
                }
                Pending::Timer(_) => {}
            }
        }
        env.protocol.check_crash(self, &mut env.scribe, id, record);
    }

    pub(crate) fn restart(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        if self.hosts[id.index()].status != Status::Down {
            return self.miss(&mut env.scribe, id, acted, "is not down");
        }
        self.boot(env, id, acted);
    }

    pub(crate) fn pause(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        let host = &mut self.hosts[id.index()];
        if host.status != Status::Up {
            return self.miss(&mut env.scribe, id, acted, "is not running");
        }
        host.status = Status::Paused;
        // An event that was being processed starts again when the node resumes.
        host.work = NO_TICKET;
        self.record(&mut env.scribe, acted, id, EventKind::Paused, NO_WORDS);
    }

    pub(crate) fn resume(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        let host = &mut self.hosts[id.index()];
        if host.status != Status::Paused {
            return self.miss(&mut env.scribe, id, acted, "is not paused");
        }
        host.status = Status::Up;
        self.record(&mut env.scribe, acted, id, EventKind::Resumed, NO_WORDS);
        self.catch_up(env, id);
    }

    /// Handles the events that have accumulated: all at once, or only the first one if the node is
    /// slow.
    fn catch_up(&mut self, env: &mut Env, id: NodeId) {
        while self.hosts[id.index()].is_prompt() {
            let Some(pending) = self.hosts[id.index()].inbox.pop_front() else { return };
            self.take_up(env, id, pending);
        }
        self.begin_work(id);
    }

    /// Handles one of the accumulated events.
    fn take_up(&mut self, env: &mut Env, id: NodeId, pending: Pending) {
        match pending {
            Pending::Message(flight) => self.deliver(env, *flight),
            Pending::Timer(rank) => {
                if let Some(index) = self.still_armed(id, rank) {
                    self.expire(env, id, index);
                }
            }
            Pending::Input(number, acted) => self.input(env, id, number, acted),
        }
    }

    /// The index of a waiting timer, unless it was restarted or cancelled meanwhile.
    fn still_armed(&self, id: NodeId, rank: Rank) -> Option<usize> {
        self.hosts[id.index()].timers.iter().position(|armed| armed.rank == rank)
    }

    /// Adds an event to the inbox of a node that does not handle it immediately.
    pub(crate) fn wait(&mut self, id: NodeId, pending: Pending) {
        self.hosts[id.index()].inbox.push_back(pending);
        self.begin_work(id);
    }

    /// Lets a slow node start to process the first waiting event, if it is running and idle.
    fn begin_work(&mut self, id: NodeId) {
        let host = &self.hosts[id.index()];
        if host.status != Status::Up || host.slow == Duration::ZERO || host.work != NO_TICKET {
            return;
        }
        // Cancelled timers need no processing time.
        while let Some(Pending::Timer(rank)) = self.hosts[id.index()].inbox.front() {
            if self.still_armed(id, *rank).is_some() {
                break;
            }
            self.hosts[id.index()].inbox.pop_front();
        }
        let rank = self.rank;
        let host = &mut self.hosts[id.index()];
        if !host.inbox.is_empty() {
            host.work = rank;
            self.queue.push(self.now + host.slow, rank, Owner::Work(id));
            self.rank += 1;
        }
    }

    /// A slow node has processed the first waiting event, whose effects happen now.
    #[cold]
    pub(crate) fn finish_work(&mut self, env: &mut Env, id: NodeId) {
        let host = &mut self.hosts[id.index()];
        host.work = NO_TICKET;
        if let Some(pending) = host.inbox.pop_front() {
            self.take_up(env, id, pending);
        }
        self.begin_work(id);
    }

    pub(crate) fn slow(&mut self, env: &mut Env, acted: RecordId, id: NodeId, by: Duration) {
        let host = &mut self.hosts[id.index()];
        if host.status == Status::Down {
            return self.miss(&mut env.scribe, id, acted, "is down");
        }
        if host.slow == by {
            let text = if by == Duration::ZERO { "is not slow" } else { "is already that slow" };
            return self.miss(&mut env.scribe, id, acted, text);
        }
        host.slow = by;
        // The parser limits the value, so it always fits.
        let what = EventKind::Slowed(u32::try_from(by.0).unwrap_or(u32::MAX));
        self.record(&mut env.scribe, acted, id, what, NO_WORDS);
        let host = &mut self.hosts[id.index()];
        if host.is_prompt() {
            host.work = NO_TICKET;
            self.catch_up(env, id);
        }
    }

    pub(crate) fn wipe(&mut self, env: &mut Env, id: NodeId, acted: RecordId) {
        if self.hosts[id.index()].status != Status::Down {
            self.crash(env, id, acted);
        }
        env.protocol.wipe(id);
        let record = self.record(&mut env.scribe, acted, id, EventKind::Wiped, NO_WORDS);
        env.protocol.check_crash(self, &mut env.scribe, id, record);
    }

    pub(crate) fn set_clock(&mut self, env: &mut Env, id: NodeId, change: ClockChange) {
        let host = &mut self.hosts[id.index()];
        let (now, before) = (self.now, host.clock);
        host.clock.change(change, now);
        if (host.clock.offset(), host.clock.drift()) == (before.offset(), before.drift()) {
            let name = env.scribe.plan.names.of(id);
            self.miss_silently(
                &mut env.scribe,
                format!("the clock of {name} already has these settings"),
            );
        }
        let host = &self.hosts[id.index()];
        if host.clock.drift() != before.drift() {
            self.rescale(id, |due| before.monotonic(due).since(before.monotonic(now)));
        }
    }

    pub(crate) fn fire(&mut self, env: &mut Env, acted: RecordId, id: NodeId, timer: &str) {
        let host = &mut self.hosts[id.index()];
        let kinds = &env.scribe.plan.vocabulary.timers;
        let armed = host.timers.iter_mut().enumerate();
        let armed = armed.filter(|(_, armed)| {
            // An expired timer is already waiting for its node.
            !armed.waits && kinds[usize::from(armed.kind)] == timer
        });
        match armed.min_by_key(|(_, armed)| (armed.due, armed.rank)) {
            Some((index, armed)) => {
                armed.set_by = acted;
                self.come_up(env, id, index);
            }
            None => self.miss(&mut env.scribe, id, acted, "has no such timer set"),
        }
    }
}
