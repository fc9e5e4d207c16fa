//! The circuit breaker of an edge. To the common [`Breaker`] it adds a separate rate of slow attempts, and probes that
//! are judged together.

use common::breaker::{Breaker, Config, Permit, State, Trip};
use common::unhashed::Unhashed;
use common::window::{Outcome, Window};
use kernel::time::{Duration, Time};
use pattern::statistics::mechanisms::BreakerState;

use crate::model::{BreakerPolicy, HalfOpen};
use crate::runtime::meter::Transition;

#[derive(Clone, Debug, Hash)]
pub struct Circuit {
    /// It has the state, and gets one verdict on the attempts at a time.
    breaker: Breaker,
    /// Which of the last attempts in this state have failed.
    failed: Window,
    /// Which were slow. An attempt can be both.
    slow: Window,
    last_transition: Unhashed<Option<Transition>>,
}

/// With these settings, one bad verdict opens a breaker, and a good one for each probe closes it.
fn config(policy: &BreakerPolicy) -> Config {
    Config { probes: policy.probes.into(), ..Config::new(Trip::Consecutive(1), policy.trip.reset) }
}

impl Circuit {
    pub fn new(policy: &BreakerPolicy, now: Time) -> Circuit {
        let window = Window::new(policy.trip.calls);
        Circuit {
            breaker: Breaker::new(&config(policy), now),
            failed: window.clone(),
            slow: window,
            last_transition: Unhashed(None),
        }
    }

    pub fn is_closed(&self) -> bool {
        self.breaker.last_state() == State::Closed
    }

    pub fn state(&self) -> BreakerState {
        match self.breaker.last_state() {
            State::Closed => BreakerState::Closed,
            State::Open => BreakerState::Open,
            State::HalfOpen => BreakerState::HalfOpen,
        }
    }

    pub fn last_transition(&self) -> Option<Transition> {
        self.last_transition.0
    }

    fn note_transition(&mut self, from: BreakerState, now: Time) {
        if self.state() != from {
            self.last_transition.0 = Some(Transition::new(from as u8, self.state() as u8, now));
        }
    }

    /// Asks for permission to make an attempt.
    pub fn ask(&mut self, policy: &BreakerPolicy, now: Time) -> Option<Permit> {
        let before = self.state();
        let permit = self.breaker.ask(&config(policy), now).ok();
        self.note_transition(before, now);
        permit
    }

    /// Reports how an attempt has ended.
    pub fn report(
        &mut self,
        policy: &BreakerPolicy,
        permit: Permit,
        has_failed: bool,
        latency: Duration,
        now: Time,
    ) {
        if permit.generation != self.breaker.generation() {
            return;
        }
        let outcome = |is_bad| if is_bad { Outcome::Failure } else { Outcome::Success };
        let is_slow = policy.slow_call.is_some_and(|limit| latency > limit);
        self.failed.record(outcome(has_failed));
        self.slow.record(outcome(is_slow));

        let opens = match policy.half_open {
            HalfOpen::All if !self.is_closed() => has_failed || is_slow,
            _ => self.reaches_a_rate(policy),
        };
        let before = self.state();
        self.breaker.report(&config(policy), permit, outcome(opens), now);
        self.note_transition(before, now);

        if permit.generation != self.breaker.generation() {
            self.failed = Window::new(self.window_size(policy));
            self.slow = self.failed.clone();
        }
    }

    fn window_size(&self, policy: &BreakerPolicy) -> u16 {
        if self.is_closed() { policy.trip.calls } else { policy.probes }
    }

    /// Whether the window is full, with too many failed or slow attempts.
    fn reaches_a_rate(&self, policy: &BreakerPolicy) -> bool {
        let rate = |window: &Window| window.share(Outcome::Failure, self.window_size(policy));
        rate(&self.failed) >= Some(policy.trip.failures)
            || rate(&self.slow) >= Some(policy.slow_rate)
    }
}
