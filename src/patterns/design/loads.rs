//! Where requests come from: at a rate, or from users who wait for their answers.

use crate::blueprint::{Arrivals, Block, BlockKind, Target};
use crate::calls::{MIN_DELAY, Origin};
use crate::delay::Delay;
use crate::node::{Failure, Handler, LoadState, Task};
use crate::promises::recovery::Outcomes;
use crate::{Metric, Timer};
use kernel::time::{Duration, Time};
use patterns::common::spans::SpanContext;
use patterns::common::unhashed::Unhashed;
use patterns::common::window::Outcome;

/// The minimum time between two requests of a load that are traced.
const TRACED: Duration = Duration::millis(200);

/// The user of requests that come at a rate.
const NOBODY: u16 = u16::MAX;

impl Handler<'_, '_> {
    /// Starts the requests of a load; does nothing for other blocks.
    pub fn open(&mut self) {
        match self.block.kind {
            BlockKind::Load(Arrivals::Open(_) | Arrivals::Every(_)) => self.schedule(),
            BlockKind::Load(Arrivals::Closed(users, think)) => {
                (0..users).for_each(|user| self.think(user, think, None));
            }
            _ => {}
        }
    }

    /// Sets the timer for the next request of a load with a rate. Its time is kept in nanoseconds, so that
    /// rounding does not change the rate.
    pub fn schedule(&mut self) {
        let wait = match self.block.kind {
            BlockKind::Load(Arrivals::Every(span)) => span.0 * 1_000,
            _ => self.cx.rng().exponential(self.node.interval),
        };
        self.node.due += wait;
        let wait = Time(self.node.due / 1_000).since(self.now);
        self.cx.add_timer(Timer::Arrival, wait);
    }

    /// Starts a user's think time. `took` is the latency of their last request.
    fn think(&mut self, user: u16, think: Delay, took: Option<Duration>) {
        let wait = think.draw(self.cx.rng());
        let wait =
            if (took, wait) == (Some(Duration::ZERO), Duration::ZERO) { MIN_DELAY } else { wait };
        self.cx.add_timer(Timer::Think(user), wait);
    }

    /// A request of a load with a rate begins, and the next one is scheduled.
    pub fn arrive(&mut self) {
        self.cx.workload("request");
        self.request(NOBODY);
        self.schedule();
    }

    /// A user sends a request.
    pub fn request_as(&mut self, user: u16) {
        self.cx.workload("request");
        self.request(user);
    }

    /// A request that an input asks for.
    pub fn request_once(&mut self) {
        self.request(NOBODY);
    }

    fn request(&mut self, user: u16) {
        let (now, role) = (self.now, self.cx.role());
        // Each load has its own numbers.
        let (blocks, loads) = (&self.design.blocks, |blocks: &[Block]| {
            blocks.iter().filter(|block| block.is_load()).count() as u32
        });
        let request = self.node.sent * loads(blocks) + loads(&blocks[..usize::from(role)]);
        self.node.sent += 1;
        self.disk.sent = self.node.sent;
        let traced = self.node.traced.is_none_or(|last| now.since(last) >= TRACED);
        let trace = if traced {
            self.node.traced = Some(now);
            SpanContext::begin(self.cx, request, &self.block.name)
        } else {
            SpanContext::default()
        };
        let key = self.block.keys.draw(self.cx.rng());
        let target = Target { block: role, operation: 0, edge: u8::MAX };
        let from = (self.cx.me(), u32::from(user), 0);
        let origin = Origin { request, key, trace, leader: None, path: Unhashed(0) };
        let id = self.begin(Task::new(from, target, origin, now));
        self.resume(id);
    }

    /// A request of a load has ended.
    pub fn answered(&mut self, user: u16, took: Duration, outcome: Result<(), Failure>) {
        let ok = outcome.is_ok();
        self.node.last_event.0.answers.push((took, ok));
        self.node.answered.0 += u32::from(ok);
        self.node.answered.1 += u32::from(!ok);
        Outcomes::record(self.node, self.now, took, ok);
        self.cx.measure(if ok { Metric::Answered } else { Metric::Failed }, 1);
        self.cx.measure(Metric::Latency, u32::try_from(took.0 / 1_000).unwrap_or(u32::MAX));
        self.node.results.record(if ok { Outcome::Success } else { Outcome::Failure });
        let failing = self.node.results.count(Outcome::Failure) * 2 >= self.node.results.len();
        let state = if failing { LoadState::Failing } else { LoadState::Served };
        self.node.state = state as u8;
        if let BlockKind::Load(Arrivals::Closed(_, think)) = self.block.kind
            && user != NOBODY
        {
            self.think(user, think, Some(took));
        }
    }
}
