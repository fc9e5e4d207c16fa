//! A node's machine, as the world sees it: its status, its clock, its timers, and the events that
//! wait while it is paused or slow. Its state and disk, and the values of its timers, are in the
//! [`crate::protocol`].

use std::collections::VecDeque;

use crate::clock::{Clock, Drift};
use crate::flights::InFlight;
use crate::ids::{NodeId, RecordId, Seed};
use crate::queue::Rank;
use crate::rng::{Purpose, Rng};
use crate::time::{Duration, Time};

/// Whether a node is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// It is running.
    Up,
    /// It is paused: events are not handled and accumulate.
    Paused,
    /// It crashed.
    Down,
}

/// A node's machine.
#[derive(Clone, Debug)]
pub struct Host {
    /// Whether the machine is running.
    pub status: Status,
    /// Its clock, which a crash does not change.
    pub clock: Clock,
    /// The processing time for each event; zero unless it is slow.
    pub slow: Duration,
    /// While a slow node is processing an event: the rank of the queue entry for the end of that.
    /// Otherwise [`NO_TICKET`].
    pub work: Rank,
    /// The index of its state in the state diagram.
    pub state: u8,
    /// The previous state, and the time of the transition.
    pub moved: Option<(u8, Time)>,
    /// Its stream of random numbers.
    pub rng: Rng,
    /// The active timers in the order in which they were set, which is that of their ranks. They have the
    /// same indexes as in the pattern's instance.
    pub timers: Vec<ActiveTimer>,
    /// The queue entry for the next of them.
    pub(crate) alarm: Alarm,
    /// The events that wait because it is paused or slow.
    pub inbox: VecDeque<Pending>,
}

/// An active timer.
#[derive(Clone, Copy, Debug)]
pub struct ActiveTimer {
    /// The index of its kind.
    pub kind: u8,
    /// The record of the event in which it was set.
    pub set_by: RecordId,
    /// When it was set.
    pub set: Time,
    /// When it expires.
    pub due: Time,
    /// Its rank among events of the same time.
    pub rank: Rank,
    /// Whether it has expired, and waits in the inbox.
    pub waits: bool,
}

/// The one queue entry for all timers of a node. It is never later than the next of them, so the queue
/// stays as it is when a timer is cancelled or postponed, which protocols do all the time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Alarm {
    /// Its time and rank, which are those of a timer.
    pub entry: (Time, Rank),
    /// The index of that timer, if it still is as it was.
    pub place: Option<u32>,
    /// All other timers come at this time, or later.
    pub others: Time,
}

impl Alarm {
    /// There is no entry, and no timer.
    pub const NONE: Alarm =
        Alarm { entry: (Time::NEVER, Rank::MAX), place: None, others: Time::NEVER };

    /// A timer is removed. Those after it move up.
    #[inline]
    pub fn without(self, removed: u32) -> Alarm {
        let index = self.place.filter(|index| *index != removed);
        Alarm { place: index.map(|index| index - u32::from(removed < index)), ..self }
    }
}

/// An event that waits for a paused or slow node.
#[derive(Clone, Debug)]
pub enum Pending {
    /// A message that has arrived.
    Message(Box<InFlight>),
    /// A timer that has expired, by its rank at that time. It is ignored if the timer was restarted
    /// or cancelled meanwhile.
    Timer(Rank),
    /// An input of the scenario, by the index of the action, and the record of the action.
    Input(u32, RecordId),
}

/// The value for idle nodes.
pub const NO_TICKET: Rank = Rank::MAX;

impl Host {
    /// A machine that has not booted.
    pub fn new(id: NodeId, seed: Seed) -> Host {
        Host {
            status: Status::Down,
            clock: Clock::TRUE,
            slow: Duration::ZERO,
            work: NO_TICKET,
            state: 0,
            moved: None,
            rng: Rng::stream(seed, Purpose::Node(id)),
            timers: Vec::new(),
            alarm: Alarm::NONE,
            inbox: VecDeque::new(),
        }
    }

    /// Whether it handles events immediately: it is running and not slow.
    #[inline]
    pub fn is_prompt(&self) -> bool {
        self.status == Status::Up && self.slow == Duration::ZERO
    }

    /// Whether it is running and not slow, and its timers take as long as they should.
    pub fn is_healthy(&self) -> bool {
        self.is_prompt() && self.clock.drift() == Drift(0)
    }
}
