//! The circuit breaker as a state machine. It is asked before a call, and gets the result
//! afterwards. Time is an argument.
//!
//! After M. Nygard, *Release It!* (2007, 2018), with the generations of Sony's gobreaker: every
//! change of state begins a new generation, and a result counts only in the generation in which its
//! call was let through. The rate over a window, slow calls included, is resilience4j's.

use super::window::{Outcome, TimeWindow, Window};
use kernel::action::Ppm;
use kernel::time::{Duration, Time};
use pattern::macros::states;

/// When a circuit opens and closes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Config {
    /// What opens it.
    pub trip: Trip,
    /// How long it stays open before it lets probes through.
    pub reset: Duration,
    /// How many calls a half-open circuit lets through; that many successes close it.
    pub probes: u32,
    /// Whether a half-open circuit counts the calls that it lets through.
    pub probe_limit: bool,
    /// Whether results of earlier generations are ignored.
    pub generations: bool,
    /// How many successes close a half-open circuit. With it, [`Config::probes`] limits the calls in flight.
    pub successes: Option<u32>,
    /// How many calls a rate needs, if not a full window.
    pub min_calls: Option<u16>,
    /// The period over which [`Trip::Window`] measures, instead of a number of calls.
    pub period: Option<Duration>,
    /// A flaw: any success closes an open circuit.
    pub closes_while_open: bool,
    /// A flaw: a half-open circuit needs this many failures in a row to open again.
    pub failures_to_reopen: u32,
}

impl Config {
    /// A circuit without flaws, which one successful probe closes.
    pub const fn new(trip: Trip, reset: Duration) -> Config {
        Config {
            trip,
            reset,
            probes: 1,
            probe_limit: true,
            generations: true,
            successes: None,
            min_calls: None,
            period: None,
            closes_while_open: false,
            failures_to_reopen: 1,
        }
    }
}

/// What opens a closed circuit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trip {
    /// This many consecutive failures; a slow call is a failure.
    Consecutive(u32),
    /// At least this share of failures, or of slow calls, among the last this many calls.
    Window(u16, Ppm),
}

/// A circuit breaker.
#[derive(Clone, Debug, Hash)]
pub struct Breaker {
    state: State,
    /// The number of the generation.
    generation: u32,
    counts: Counts,
    window: Window,
    recent: TimeWindow,
    /// The last moment of the reset timeout, while it is open.
    expiry: Option<Time>,
}

states! {
    /// The state of a circuit.
    pub enum State {
        /// Calls go through.
        Closed: Good at (15, 30);
        /// Calls fail fast, without being made.
        Open: Bad at (85, 30);
        /// A few probe calls test whether the dependency has recovered.
        HalfOpen: Trying at (50, 80);
    }
    moves {
        Closed -> Open: "failure threshold";
        Open -> HalfOpen: "reset timeout";
        HalfOpen -> Closed: "probes succeed";
        HalfOpen -> Open: "a probe fails";
        Open -> Closed: "late success (flaw)";
    }
}

impl State {
    /// Its name within a sentence.
    pub fn in_words(self) -> &'static str {
        match self {
            State::Closed => "closed",
            State::Open => "open",
            State::HalfOpen => "half-open",
        }
    }
}

/// What was counted in a generation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Counts {
    /// Calls let through.
    pub requests: u32,
    /// Calls that succeeded.
    pub successes: u32,
    /// Calls that failed, or were slow.
    pub failures: u32,
    /// Successes since the last failure.
    pub consecutive_successes: u32,
    /// Failures since the last success.
    pub consecutive_failures: u32,
}

/// The permission to make a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Permit {
    /// The generation in which it was given.
    pub generation: u32,
}

/// Why a call may not be made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Refusal {
    /// The circuit is open.
    Open,
    /// It is half-open, and enough probes are under way or done.
    TooManyProbes,
}

impl Breaker {
    /// A closed circuit.
    pub fn new(config: &Config, now: Time) -> Breaker {
        let size = match config.trip {
            Trip::Window(size, _) => size,
            Trip::Consecutive(_) => 1,
        };
        let mut breaker = Breaker {
            state: State::Closed,
            generation: 0,
            counts: Counts::default(),
            window: Window::new(size),
            recent: TimeWindow::default(),
            expiry: None,
        };
        breaker.enter(config, State::Closed, now);
        breaker
    }

    /// The state at a time: an open circuit is half-open once its time is up.
    pub fn state(&mut self, config: &Config, now: Time) -> State {
        if self.expiry.is_some_and(|expiry| expiry < now) {
            self.enter(config, State::HalfOpen, now);
        }
        self.state
    }

    /// Asks for permission to make a call.
    pub fn ask(&mut self, config: &Config, now: Time) -> Result<Permit, Refusal> {
        let state = self.state(config, now);
        let Counts { requests, successes, failures, .. } = self.counts;
        // With a success threshold, only the probes in flight count towards the limit.
        let probes = requests.saturating_sub(config.successes.map_or(0, |_| successes + failures));
        match state {
            State::Open => return Err(Refusal::Open),
            State::HalfOpen if config.probe_limit && probes >= config.probes => {
                return Err(Refusal::TooManyProbes);
            }
            State::HalfOpen | State::Closed => {}
        }
        self.counts.requests += 1;
        Ok(Permit { generation: self.generation })
    }

    /// Reports the result of a permitted call. True if it was taken into account.
    pub fn report(&mut self, config: &Config, permit: Permit, outcome: Outcome, now: Time) -> bool {
        let state = self.state(config, now);
        if config.closes_while_open && state == State::Open && outcome != Outcome::Failure {
            self.enter(config, State::Closed, now);
            return true;
        }
        if config.generations && permit.generation != self.generation {
            return false;
        }
        match (state, outcome) {
            // Without generations, calls from before the circuit opened are reported here.
            (State::Open, _) => return false,
            (State::Closed | State::HalfOpen, Outcome::Success) => self.counts.succeed(),
            (State::Closed | State::HalfOpen, Outcome::Slow | Outcome::Failure) => {
                self.counts.fail();
            }
        }
        match state {
            State::Closed => {
                match config.period {
                    Some(period) => self.recent.record(outcome, now, period),
                    None => self.window.record(outcome),
                }
                if self.trips(config) {
                    self.enter(config, State::Open, now);
                }
            }
            State::HalfOpen
                if self.counts.consecutive_failures >= config.failures_to_reopen.max(1) =>
            {
                self.enter(config, State::Open, now);
            }
            State::HalfOpen
                if self.counts.consecutive_successes
                    >= config.successes.unwrap_or(config.probes) =>
            {
                self.enter(config, State::Closed, now);
            }
            State::HalfOpen | State::Open => {}
        }
        true
    }

    /// Takes back the permit of a call whose result says nothing about the dependency.
    pub fn ignore(&mut self, permit: Permit) {
        if permit.generation == self.generation {
            self.counts.requests = self.counts.requests.saturating_sub(1);
        }
    }

    /// Opens a half-open circuit whose probes take too long.
    pub fn stop_probing(&mut self, config: &Config, now: Time) {
        if self.state == State::HalfOpen {
            self.enter(config, State::Open, now);
        }
    }

    /// The number of calls in its window, and the higher of their rates of failures and of slow calls.
    pub fn rate(&self) -> (u64, Ppm) {
        // Results go into only one of the two windows, so the other is empty.
        let [successes, slow, failures] = [Outcome::Success, Outcome::Slow, Outcome::Failure]
            .map(|outcome| (self.window.count(outcome) + self.recent.count(outcome)) as u64);
        let calls = successes + slow + failures;
        (calls, Ppm((slow.max(failures) * u64::from(Ppm::ONE.0) / calls.max(1)) as u32))
    }

    /// The number of its generation.
    pub fn generation(&self) -> u32 {
        self.generation
    }

    /// The state after the last request or report.
    pub fn last_state(&self) -> State {
        self.state
    }

    /// What was counted in this generation.
    pub fn counts(&self) -> Counts {
        self.counts
    }

    /// When it will have been open for long enough, while it is open.
    pub fn half_open_at(&self) -> Option<Time> {
        // It is open up to and including its expiry.
        self.expiry.map(|expiry| expiry + Duration(1))
    }

    fn trips(&self, config: &Config) -> bool {
        match config.trip {
            Trip::Consecutive(most) => self.counts.consecutive_failures >= most,
            Trip::Window(size, share) => {
                let (calls, rate) = self.rate();
                calls >= config.min_calls.unwrap_or(size).into() && rate >= share
            }
        }
    }

    /// A generation begins, in this state.
    fn enter(&mut self, config: &Config, state: State, now: Time) {
        self.state = state;
        self.generation += 1;
        self.counts = Counts::default();
        self.window.clear();
        self.recent = TimeWindow::default();
        self.expiry = (state == State::Open).then(|| now + config.reset);
    }
}

/// For checks: whether a circuit is open, or has opened less than its reset timeout ago.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct OpenPeriod {
    is_open: bool,
    until: Time,
}

impl OpenPeriod {
    /// Notes the state of the circuit after an event.
    pub fn observe(&mut self, state: State, reset: Duration, now: Time) {
        match state {
            State::Closed => self.until = Time::ZERO,
            State::Open if !self.is_open => self.until = now + reset,
            State::Open | State::HalfOpen => {}
        }
        self.is_open = state == State::Open;
    }

    /// Whether the circuit still has to reject calls.
    pub fn lasts(self, now: Time) -> bool {
        self.is_open || now < self.until
    }
}

impl Counts {
    fn succeed(&mut self) {
        self.successes += 1;
        self.consecutive_successes += 1;
        self.consecutive_failures = 0;
    }

    fn fail(&mut self) {
        self.failures += 1;
        self.consecutive_failures += 1;
        self.consecutive_successes = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONFIG: Config =
        Config { probes: 2, ..Config::new(Trip::Consecutive(2), Duration::secs(1)) };

    /// A breaker that opened at time zero, and the permit of a call that is still under way.
    fn opened() -> (Breaker, Permit) {
        let mut breaker = Breaker::new(&CONFIG, Time::ZERO);
        let permits: Vec<Permit> =
            (0..3).filter_map(|_| breaker.ask(&CONFIG, Time::ZERO).ok()).collect();
        for permit in &permits[..2] {
            assert!(breaker.report(&CONFIG, *permit, Outcome::Failure, Time::ZERO));
        }
        assert_eq!(breaker.last_state(), State::Open);
        (breaker, permits[2])
    }

    #[test]
    fn an_open_circuit_lets_probes_through_when_its_time_is_up() {
        let (mut breaker, _) = opened();
        assert_eq!(breaker.ask(&CONFIG, Time(1_000_000)), Err(Refusal::Open));
        let first = breaker.ask(&CONFIG, Time(1_000_001)).expect("a probe");
        let second = breaker.ask(&CONFIG, Time(1_000_001)).expect("a probe");
        assert_eq!(breaker.ask(&CONFIG, Time(1_000_001)), Err(Refusal::TooManyProbes));
        assert!(breaker.report(&CONFIG, first, Outcome::Success, Time(1_100_000)));
        assert_eq!(breaker.last_state(), State::HalfOpen);
        assert!(breaker.report(&CONFIG, second, Outcome::Success, Time(1_100_000)));
        assert_eq!(breaker.last_state(), State::Closed);
    }

    #[test]
    fn a_slow_probe_opens_the_circuit_again() {
        let (mut breaker, _) = opened();
        let probe = breaker.ask(&CONFIG, Time(1_000_001)).expect("a probe");
        assert!(breaker.report(&CONFIG, probe, Outcome::Slow, Time(1_500_000)));
        assert_eq!(breaker.half_open_at(), Some(Time(2_500_001)));
    }

    #[test]
    fn a_result_from_before_the_opening_decides_nothing_unless_generations_are_off() {
        let (mut breaker, stale) = opened();
        assert_eq!(breaker.state(&CONFIG, Time(1_000_001)), State::HalfOpen);
        let mut careless = breaker.clone();
        assert!(!breaker.report(&CONFIG, stale, Outcome::Failure, Time(1_000_002)));
        assert_eq!(breaker.last_state(), State::HalfOpen);
        let config = Config { generations: false, ..CONFIG };
        assert!(careless.report(&config, stale, Outcome::Failure, Time(1_000_002)));
        assert_eq!(careless.last_state(), State::Open);
    }
}
