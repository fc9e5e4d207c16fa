//! The checker's own timers: deadlines of safety properties, and polls of liveness properties.
//!
//! They come after the events of their time and before its actions. They are not in the event queue,
//! and leave no record unless a property is violated, so checking never changes what nodes do.

use crate::ids::{NodeId, RecordId};
use crate::time::{Duration, Time};
use crate::vec_map::VecMap;
use crate::world::{Env, World};

/// The timers of the checker.
#[derive(Clone, Debug)]
pub(crate) struct Alarms {
    /// The earliest of them.
    pub(crate) next: Time,
    /// The next deadline of a property at a node, and the event that set it.
    deadlines: VecMap<(usize, NodeId), (Time, RecordId)>,
    poll: Time,
    /// The number of steps at the last poll, and the time of the first poll that found this number.
    polled: (u64, Time),
}

impl Alarms {
    pub(crate) fn none() -> Alarms {
        let (next, poll) = (Time::NEVER, Time::NEVER);
        Alarms { next, deadlines: VecMap::default(), poll, polled: (0, Time::ZERO) }
    }

    /// Whether one of them is set for this time or before.
    #[inline]
    pub(crate) fn is_due(&self, until: Time) -> bool {
        self.next <= until && self.next != Time::NEVER
    }

    /// Whether a safety property has a deadline.
    pub(crate) fn has_deadline(&self) -> bool {
        !self.deadlines.is_empty()
    }

    fn find_next(&mut self) {
        self.next = self.deadlines.iter().map(|(_, (at, _))| *at).fold(self.poll, Time::min);
    }
}

impl World {
    /// Has a safety property checked at a node again at a time, whether or not an event happens then. Only
    /// the earliest such time of a property and a node is kept.
    pub fn check_at(&mut self, at: Time, index: usize, id: NodeId, cause: RecordId) {
        if at == Time::NEVER {
            return;
        }
        let new = (at.max(self.now), cause);
        let deadline = self.alarms.deadlines.get_or_insert_with((index, id), || new);
        *deadline = new.min(*deadline);
        self.alarms.next = self.alarms.next.min(new.0);
    }

    /// Moves past the next timer of the checker. It counts as a step only if it leaves a record.
    #[cold]
    pub(crate) fn pass_alarm(&mut self, env: &mut Env) {
        self.now = self.alarms.next;
        let due = self.alarms.deadlines.iter().find(|(_, (at, _))| *at <= self.now).copied();
        let Some(((index, id), (_, cause))) = due else { return self.poll(env) };
        self.alarms.deadlines.remove(&(index, id));
        self.alarms.find_next();
        let records = self.records;
        env.protocol.check_deadline(self, &mut env.scribe, index, id, cause);
        if self.records > records {
            self.count_step(env);
        }
    }

    /// Polls the liveness properties, and sets the timer for the next poll.
    pub(crate) fn poll(&mut self, env: &mut Env) {
        self.verdicts.begin_poll(self.now);
        let period = env.protocol.poll(self, env.scribe.plan);
        if self.alarms.polled.0 != self.steps {
            self.alarms.polled = (self.steps, self.now);
        }
        // While nothing happens, polls become rare, so that a run can go on to any time.
        let silence = self.now.since(self.alarms.polled.1);
        let event = self.queue.first().map_or(Time::NEVER, |ticket| ticket.at);
        let next = |period: Duration| {
            (self.now + period).max(event.min(self.now + Duration(silence.0 / 8)))
        };
        self.alarms.poll = period.map_or(Time::NEVER, next);
        self.alarms.find_next();
    }
}
