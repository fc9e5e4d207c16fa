//! A limiter: a node with one of the six algorithms, which decides alone and from memory.
//!
//! It responds immediately, except that the leaky bucket admits a request only when that leaves its queue.

use super::*;
use crate::rate_limiter::{FIXED_WINDOW, LEAKY_BUCKET, SLIDING_COUNTER, SLIDING_LOG, TOKEN_BUCKET};
use common::limiter::fixed_window::FixedWindow;
use common::limiter::gcra::Gcra;
use common::limiter::leaky_bucket::{Leak, LeakyBucket};
use common::limiter::rate::Rate;
use common::limiter::sliding_counter::SlidingCounter;
use common::limiter::sliding_log::SlidingLog;
use common::limiter::token_bucket::{Bucket, TokenBucket};
use common::queue::Queue;

states! {
    /// The decision about the last request, at a limiter or a gateway. A limiter without requests admits again.
    pub enum State {
        Admitting: Good at (25, 50);
        Limiting: Bad at (75, 50);
    }
    moves {
        Admitting -> Limiting: "over the limit";
        Limiting -> Admitting: "within the limit";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Limiter {
    pub(crate) algorithm: Algorithm,
    pub(crate) state: State,
    /// How many requests the limiter has admitted and rejected since it started.
    pub(crate) admitted: u32,
    pub(crate) rejected: u32,
    /// The requests in the leaky bucket.
    pub(crate) waiting: Queue<Waiting>,
    /// For its card: the time of its last event, and the times of its admissions within a window's length.
    pub(crate) last_event: Time,
    pub(crate) recent: Unhashed<Queue<Time>>,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Waiting {
    client: NodeId,
    number: u32,
    /// When the request leaves the bucket.
    due: Time,
}

#[derive(Clone, Debug, Hash)]
pub(crate) enum Algorithm {
    TokenBucket(TokenBucket),
    LeakyBucket(LeakyBucket),
    FixedWindow(FixedWindow),
    SlidingLog(SlidingLog),
    SlidingCounter(SlidingCounter),
    Gcra(Gcra),
}

impl Limiter {
    pub(super) fn boot(cx: &mut Context) -> Limiter {
        let now = cx.now();
        if cx.role() == LEAKY_BUCKET {
            cx.measure(Metric::Waiting, 0);
        }
        Limiter {
            algorithm: Algorithm::of(cx.role(), cx.params(), now),
            state: State::Admitting,
            admitted: 0,
            rejected: 0,
            waiting: Queue::default(),
            last_event: now,
            recent: Unhashed::default(),
        }
    }

    pub(super) fn on_message(&mut self, client: NodeId, message: Message, cx: &mut Context) {
        let Message::Request { number, sent } = message else { return };
        let params = cx.params();
        self.leak(cx);
        cx.set_timer(Timer::Quiet, params.window);

        // By the senders' timestamps, a backlog that arrives all at once looks evenly spread, and passes. The leaky
        // bucket always uses its own clock.
        let now = cx.now();
        let uses_own_clock = params.arrival_time || cx.role() == LEAKY_BUCKET;
        let Some(due) = self.algorithm.take(params, if uses_own_clock { now } else { sent }) else {
            self.state = State::Limiting;
            self.rejected += 1;
            return cx.send(client, Message::Rejected(number));
        };

        self.state = State::Admitting;
        if due <= now {
            return self.admit(client, number, cx);
        }
        self.waiting.push(Waiting { client, number, due });
        cx.measure(Metric::Waiting, self.waiting.len() as u32);
        self.set_leak_timer(cx);
    }

    pub(super) fn on_leak(&mut self, cx: &mut Context) {
        self.leak(cx);
        self.set_leak_timer(cx);
    }

    /// No request has come for as long as a window, so the limiter shows that it has room again.
    pub(super) fn on_quiet(&mut self, cx: &mut Context) {
        let now = cx.now();
        self.last_event = now;
        self.state = State::Admitting;
        self.algorithm.refresh(cx.params(), now);
        self.forget_old(cx.params().window, now);
    }

    /// Admits the first waiting request, if it is due.
    fn leak(&mut self, cx: &mut Context) {
        let now = cx.now();
        self.last_event = now;
        let Some(first) = self.waiting.pop_if(|first| first.due <= now) else { return };

        // If the limiter is late, as after a pause, it delays all others too, so that its output stays even.
        let delay = now.since(first.due);
        self.waiting.iter_mut().for_each(|request| request.due += delay);
        if let Algorithm::LeakyBucket(bucket) = &mut self.algorithm {
            bucket.postpone(delay);
        }
        cx.measure(Metric::Waiting, self.waiting.len() as u32);
        self.admit(first.client, first.number, cx);
    }

    fn set_leak_timer(&self, cx: &mut Context) {
        if let Some(first) = self.waiting.first() {
            cx.set_timer(Timer::Leak, first.due.since(cx.now()));
        }
    }

    fn admit(&mut self, client: NodeId, number: u32, cx: &mut Context) {
        self.admitted += 1;
        self.forget_old(cx.params().window, cx.now());
        self.recent.0.push(cx.now());
        // Each role has its own metric.
        cx.measure(Metric::TokenBucket as u8 + cx.role(), 1);
        cx.send(client, Message::Admitted(number));
    }

    fn forget_old(&mut self, window: Duration, now: Time) {
        while self.recent.0.pop_if(|at| now.since(*at) >= window).is_some() {}
    }
}

impl Algorithm {
    /// The initial state of a role's algorithm.
    fn of(role: u8, params: &RateLimiter, now: Time) -> Algorithm {
        match role {
            TOKEN_BUCKET => Algorithm::TokenBucket(TokenBucket::full(&params.bucket(), now)),
            LEAKY_BUCKET => Algorithm::LeakyBucket(LeakyBucket::default()),
            FIXED_WINDOW => Algorithm::FixedWindow(FixedWindow::default()),
            SLIDING_LOG => Algorithm::SlidingLog(SlidingLog::default()),
            SLIDING_COUNTER => Algorithm::SlidingCounter(SlidingCounter::default()),
            _ => Algorithm::Gcra(Gcra::default()),
        }
    }

    /// When a request that arrives now passes; `None` if it is rejected.
    fn take(&mut self, params: &RateLimiter, now: Time) -> Option<Time> {
        let limit = u32::from(params.limit);
        let passes = match self {
            Algorithm::LeakyBucket(bucket) => return bucket.take(&params.leak(), now),
            Algorithm::TokenBucket(bucket) => bucket.take(&params.bucket(), 1, now),
            Algorithm::FixedWindow(counter) => counter.take(limit, params.window, now),
            Algorithm::SlidingLog(log) => log.take(limit, params.window, now),
            Algorithm::SlidingCounter(counter) => counter.take(limit, params.window, now),
            Algorithm::Gcra(gcra) => gcra.take(&params.bucket(), 1, now),
        };
        passes.then_some(now)
    }

    /// Brings the state up to date without a request. With a limit of 0, `take` counts nothing.
    fn refresh(&mut self, params: &RateLimiter, now: Time) {
        match self {
            Algorithm::TokenBucket(bucket) => _ = bucket.tokens(&params.bucket(), now),
            Algorithm::FixedWindow(counter) => _ = counter.take(0, params.window, now),
            Algorithm::SlidingLog(log) => _ = log.take(0, params.window, now),
            Algorithm::SlidingCounter(counter) => _ = counter.estimate(params.window, now),
            // These depend on the time only.
            Algorithm::LeakyBucket(_) | Algorithm::Gcra(_) => {}
        }
    }
}

/// The settings of the algorithms. An uncapped bucket saves up tokens beyond its burst while it is idle.
impl RateLimiter {
    pub(crate) fn rate(&self) -> Rate {
        Rate { count: self.limit.into(), per: self.window }
    }

    pub(crate) fn bucket(&self) -> Bucket {
        Bucket { rate: self.rate(), burst: self.burst.into(), capped: self.burst_cap }
    }

    fn leak(&self) -> Leak {
        Leak { rate: self.rate(), room: self.burst.into() }
    }
}
