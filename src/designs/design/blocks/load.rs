//! A load: where requests come from, at a rate, on a schedule, or from users who wait for their responses.

use common::spans::SpanContext;
use common::unhashed::Unhashed;
use common::window::{Outcome as Counted, Window};
use kernel::time::{Duration, Time};
use pattern::declare::Tone;
use pattern::ledger::{self, Class};
use pattern::macros::states;
use pattern::telemetry::{OperationKind, Source};
use pattern::view::NodeView;

use super::{Event, Kept};
use crate::declaration::Metric;
use crate::input::Input;
use crate::model::{self, Arrivals, Block, FailureClass, Model};
use crate::promises::recovery::Outcomes;
use crate::quantity::{Multiplier, Rate};
use crate::runtime::context::{Context, MIN_DELAY};
use crate::runtime::failure::Reason;
use crate::runtime::message::{Origin, Outcome};
use crate::runtime::observation::{Deed, Observation};
use crate::runtime::runner::{self, Client, Runner, Task};
use crate::runtime::slots::Handle;
use crate::runtime::timers::Timer;

/// The shortest time between two requests of a load that are traced.
const TRACED: Duration = Duration::millis(200);
/// In a long run that time grows to one in so many parts of it, so that the traces need little memory.
const TRACES: u64 = 300;
/// How many arrivals are drawn and thinned out in one event at most.
const CANDIDATES: u32 = 1_000;

states! {
    /// How the requests of a load end.
    pub enum LoadState {
        /// More than half of the last requests succeeded.
        Served: Good at (20, 50);
        /// Half of the last requests failed, or more.
        Failing: Bad at (80, 50);
    }
    moves { Served -> Failing: "half fail"; Failing -> Served: "most are answered"; }
}

#[derive(Clone, Debug, Hash)]
pub struct Load {
    pub(super) runner: Runner,
    /// Whether it sends requests by itself.
    is_on: bool,
    /// The rate that an input has set.
    rate: Option<Rate>,
    multiplier: Multiplier,
    /// For each user of a closed load, whether they think or wait for a response. Others have left.
    is_present: Vec<bool>,
    /// The rate at the last request before it is multiplied, for pictures.
    shown: Option<Rate>,
    /// When the next arrival is due in nanoseconds, so that rounding does not change the rate.
    due: u64,
    /// Whether that one is thinned out.
    is_skipped: bool,
    results: Window,
    traced: Option<Time>,
    pub outcomes: Unhashed<Outcomes>,
}

impl Load {
    pub fn boot(declared: &model::Load, kept: &mut Kept, is_on: bool, cx: &mut Context) -> Load {
        let mut load = Load {
            runner: Runner::new(cx),
            is_on,
            rate: None,
            multiplier: Multiplier::ONE,
            is_present: Vec::new(),
            shown: rate_at(declared, cx.now),
            due: cx.now.0 * 1_000,
            is_skipped: false,
            results: Window::new(20),
            traced: None,
            outcomes: Unhashed::default(),
        };
        load.runner.recover(&mut kept.journal, cx);
        match declared.arrivals {
            _ if !is_on => {}
            Arrivals::Closed(users) => load.admit(users, declared, cx),
            Arrivals::Once(at) if Time::ZERO + at >= cx.now => {
                cx.add_timer(Timer::Arrival, Duration(at.0 - cx.now.0))
            }
            _ => load.schedule(declared, cx),
        }
        load
    }

    pub fn handle(
        &mut self,
        event: &Event,
        declared: &model::Load,
        kept: &mut Kept,
        cx: &mut Context,
    ) {
        match *event {
            Event::Message(from, ref message) => {
                self.runner.on_message(from, message, &kept.journal, cx)
            }
            Event::Timer(timer) => match self.runner.on_timer(timer, cx) {
                Some(Timer::Arrival | Timer::Think(_)) if !self.is_on => {}
                Some(Timer::Arrival) => {
                    let overlaps = declared.no_overlap && self.runner.tasks.len() > 0;
                    if !self.is_skipped && !overlaps {
                        cx.kernel.workload("request");
                        self.request(Client::Nobody, declared, kept, cx);
                    }
                    self.schedule(declared, cx);
                }
                Some(Timer::Think(user)) if self.is_surplus(user, declared) => {
                    self.is_present[usize::from(user)] = false;
                }
                Some(Timer::Think(user)) => {
                    cx.kernel.workload("request");
                    self.request(Client::User(user), declared, kept, cx);
                }
                _ => {}
            },
            Event::Input(Input::Request) => self.request(Client::Nobody, declared, kept, cx),
            Event::Input(Input::Stop) => (self.is_on, self.shown) = (false, None),
            Event::Input(Input::Rate(rate)) => self.set_rate(Some(*rate), declared, cx),
            Event::Input(Input::Traffic(multiplier)) => self.multiply(*multiplier, declared, cx),
            Event::Input(_) if self.rate.is_some() => self.set_rate(None, declared, cx),
            Event::Input(_) | Event::Crash => {}
        }
        while let Some(event) = self.runner.next(&mut kept.journal, cx) {
            if let runner::Event::Finished(handle, result) = event {
                self.end(handle, result, declared, cx);
            }
        }
        for timeout in self.runner.calls.timeouts.drain(..) {
            self.outcomes.0.attempt(cx.now, timeout, false);
        }
    }

    fn multiply(&mut self, multiplier: Multiplier, declared: &model::Load, cx: &mut Context) {
        if !self.is_on || multiplier == self.multiplier {
            return;
        }

        self.multiplier = multiplier;
        match declared.arrivals {
            Arrivals::Closed(users) => self.admit(multiplier.users(users), declared, cx),
            _ => self.set_rate(self.rate, declared, cx),
        }
    }

    /// Starts those of the first so many users who are not present.
    fn admit(&mut self, users: u16, declared: &model::Load, cx: &mut Context) {
        self.is_present.resize(self.is_present.len().max(users.into()), false);
        for (user, is_present) in (0..users).zip(&mut self.is_present) {
            if !std::mem::replace(is_present, true) {
                think(user, declared, None, cx);
            }
        }
    }

    /// Whether a user leaves before their next request, because the traffic has fallen.
    fn is_surplus(&self, user: u16, declared: &model::Load) -> bool {
        matches!(declared.arrivals, Arrivals::Closed(users) if user >= self.multiplier.users(users))
    }

    fn set_rate(&mut self, rate: Option<Rate>, declared: &model::Load, cx: &mut Context) {
        (self.rate, self.due) = (rate, cx.now.0 * 1_000);
        self.shown = rate.or(rate_at(declared, cx.now));
        if self.is_on {
            cx.cancel_timer(Timer::Arrival);
            self.schedule(declared, cx);
        }
    }

    /// Sets the timer for the next arrival. A rate that changes over time is the highest one, thinned out.
    fn schedule(&mut self, declared: &model::Load, cx: &mut Context) {
        match (declared.arrivals, self.rate) {
            (Arrivals::Every(span), _) => self.due += self.multiplier.interval(span).0 * 1_000,
            (Arrivals::Open(_), Some(rate)) => {
                self.is_skipped = false;
                self.due += cx.rng().exponential(self.multiplier.rate(rate).interval());
            }
            (Arrivals::Open(base), None) => {
                let others = [
                    declared.ramp.map(|it| it.0),
                    declared.daily.map(|it| it.0),
                    declared.burst.map(|it| it.rate),
                ];
                let peak =
                    Rate(others.into_iter().flatten().fold(base.0, |peak, it| peak.max(it.0)));
                for _ in 0..CANDIDATES {
                    self.due += cx.rng().exponential(self.multiplier.rate(peak).interval());
                    self.shown = rate_at(declared, Time(self.due / 1_000));
                    self.is_skipped = self
                        .shown
                        .is_some_and(|it| it.0 < peak.0 && cx.rng().below(peak.0) >= it.0);
                    if !self.is_skipped {
                        break;
                    }
                }
            }
            (Arrivals::Closed(_) | Arrivals::Once(_), _) => return,
        }
        cx.add_timer(Timer::Arrival, Time(self.due / 1_000).since(cx.now));
    }

    fn request(
        &mut self,
        client: Client,
        declared: &model::Load,
        kept: &mut Kept,
        cx: &mut Context,
    ) {
        let (loads, now) = (&cx.model.loads, cx.now);
        let turn = loads.iter().position(|it| *it == cx.block_id()).unwrap_or(0);
        let request = kept.sent.wrapping_mul(loads.len() as u32).wrapping_add(turn as u32);
        kept.sent += 1;
        let is_traced =
            self.traced.is_none_or(|last| now.since(last) >= TRACED.max(Duration(now.0 / TRACES)));
        let trace = match is_traced {
            true => SpanContext::begin(cx.kernel, request, &cx.block.name),
            false => SpanContext::default(),
        };
        self.traced = if is_traced { Some(now) } else { self.traced };
        let is_hot = declared.hot.0 > 0 && cx.rng().chance(declared.hot);
        let key = if is_hot { 0 } else { declared.keys.draw(cx.rng()) };
        let other = Some(declared.keys.draw(cx.rng())).filter(|other| *other != key);
        let other = other.unwrap_or((key + 1) % declared.keys.count().max(2));
        let origin = Origin { request, key, other, order: request, trace, ..Origin::default() };
        let handle = self.runner.tasks.insert(cx.next_serial(), Task::new(0, origin, client, cx));
        let kind = OperationKind::Declared(0);
        cx.trace_received(handle, (&origin, key), kind, &cx.block.name, Source::Load);
        cx.watch_task(handle, &cx.block.name);
        cx.meters.own.begin(cx.now);
        ledger::open(cx.kernel, request, Class::Request);
        cx.observe(Observation::Began(request));
        self.outcomes.0.begin(now, request);
        self.runner.start(handle, cx);
    }

    fn end(&mut self, handle: Handle, result: Outcome, declared: &model::Load, cx: &mut Context) {
        let Some(Task { origin, client, since, address, .. }) = self.runner.tasks.remove(handle)
        else {
            return;
        };
        let (latency, error) = (cx.now.since(since), result.err().map(|it| it.reason));
        origin.trace.close(cx.kernel, if error.is_none() { Tone::Good } else { Tone::Bad });
        cx.trace_end(handle, &result);
        cx.meters.own.end(since, cx.now, error);
        ledger::close(cx.kernel, origin.request, for_user(&result));
        cx.observe(Observation::Ended { request: origin.request, error });
        cx.kernel.measure(if error.is_none() { Metric::Answered } else { Metric::Failed }, 1);
        cx.kernel.measure(Metric::Latency, u32::try_from(latency.0 / 1_000).unwrap_or(u32::MAX));
        // A rejection is a response of a system that works.
        let is_served = error.is_none_or(|it| it.is_final());
        cx.deeds.extend((!is_served).then_some(Deed::Failed(origin.request, address)));
        if !is_served && !cx.meters.failed_at.contains(&address) {
            cx.meters.failed_at.push(address);
        }
        self.outcomes.0.end(cx.now, since, origin.request, is_served);
        self.results.record(if is_served { Counted::Success } else { Counted::Failure });
        if let Client::User(user) = client {
            think(user, declared, Some(latency), cx);
        }
    }

    pub fn state(&self) -> LoadState {
        let failures = self.results.count(Counted::Failure);
        if failures > 0 && failures * 2 >= self.results.len() {
            LoadState::Failing
        } else {
            LoadState::Served
        }
    }

    pub fn view(&self, model: &Model, block: &Block, now: Time, view: &mut NodeView) {
        let shown = self.shown.map(|rate| self.multiplier.rate(rate));
        // A rate that changes is shown in whole requests.
        if let Some(rate) =
            shown.map(|it| if it.0 > 10_000 { Rate(it.0 / 1_000 * 1_000) } else { it })
        {
            view.badge(rate, format_args!("{rate} requests"));
        }
        self.runner.view(model, block, now, view);
    }

    pub fn size(&self) -> u64 {
        self.runner.size() + self.outcomes.0.size()
    }
}

/// What the result of a request means for its user.
fn for_user(result: &Outcome) -> ledger::Outcome {
    match result {
        Ok(reply) if reply.is_degraded.0 => ledger::Outcome::Degraded,
        Ok(_) => ledger::Outcome::Succeeded,
        Err(failure) if failure.reason.is_final() => ledger::Outcome::Declined,
        // It was not turned away, but has waited in vain.
        Err(failure) if failure.reason == Reason::PoolTimeout => ledger::Outcome::Failed,
        Err(failure) if failure.class() == FailureClass::Overload => ledger::Outcome::Rejected,
        Err(_) => ledger::Outcome::Failed,
    }
}

/// Starts a user's think time. `latency` is that of their last request.
fn think(user: u16, declared: &model::Load, latency: Option<Duration>, cx: &mut Context) {
    let wait = declared.think.draw(cx.rng());
    let takes_no_time = (latency, wait) == (Some(Duration::ZERO), Duration::ZERO);
    cx.add_timer(Timer::Think(user), if takes_no_time { MIN_DELAY } else { wait });
}

/// The rate of an open load at a time.
fn rate_at(declared: &model::Load, at: Time) -> Option<Rate> {
    /// The unit of how far a rate has come on its way to another.
    const WHOLE: u64 = 1 << 16;
    let Arrivals::Open(mut rate) = declared.arrivals else { return None };
    let towards =
        |from: Rate, to: Rate, part: u64| Rate((from.0 * (WHOLE - part) + to.0 * part) / WHOLE);
    if let Some((to, over)) = declared.ramp {
        rate = towards(rate, to, at.0.min(over.0) * WHOLE / over.0);
    }
    if let Some((peak, day)) = declared.daily {
        // Smoothstep, up in the first half of the day and down in the second.
        let x = WHOLE - (2 * (at.0 % day.0) * WHOLE / day.0).abs_diff(WHOLE);
        rate = towards(rate, peak, x * x * (3 * WHOLE - 2 * x) / (WHOLE * WHOLE));
    }
    let burst = declared.burst.filter(|it| at.0 % it.every.0 + it.length.0 >= it.every.0);
    Some(burst.map_or(rate, |it| it.rate))
}
