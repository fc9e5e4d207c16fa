//! The attempts of a call: what holds them back, which replica gets them, and what follows their responses.

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::telemetry::{Activity, Event};

use super::{Aim, Calls, Client, Connection, Outgoing, Owner, Persistence, Phase};
use crate::declaration::Metric;
use crate::model::{BackoffFor, FailureClass, Kind, RetryTo};
use crate::runtime::context::{Context, MIN_DELAY};
use crate::runtime::failure::{Failure, Reason};
use crate::runtime::message::{Body, Message, Outcome, Request};
use crate::runtime::slots::Handle;
use crate::runtime::timers::Timer;
use crate::runtime::workers::Offer;

impl Calls {
    /// Begins an attempt, which may have to wait for a connection.
    pub(super) fn attempt(&mut self, handle: Handle, cx: &mut Context) {
        let Some(call) = self.open.get_mut(handle) else { return };
        let (slot, policy) = (cx.model.edge(call.out.edge).slot, cx.policy(call.out.edge));
        (call.attempt, call.is_redirected) = (call.attempt.wrapping_add(1), false);
        if policy.retry_to != RetryTo::Untried || call.is_persistent() {
            call.excluded.clear();
        }
        if call.is_persistent() {
            call.out.deadline = Time::NEVER;
        }
        if let Some((pool, (_, timeout))) = self.clients[slot].pool.as_mut().zip(policy.pool)
            && call.out.connection != Connection::Unneeded
        {
            match pool.offer(handle, false, &mut cx.meters.edges[slot].usage, cx.now) {
                Offer::Started(connection) => {
                    call.connection = Some(connection);
                    cx.trace_took(handle, cx.connections(call.out.edge), connection);
                }
                Offer::Queued => {
                    call.phase = Phase::Pooling;
                    cx.trace_activity(handle, Activity::Queued(cx.connections(call.out.edge)));
                    let left = call.out.deadline.since(cx.now);
                    return cx.add_timer(Timer::Pool(handle), timeout.min(left));
                }
                Offer::Full => return self.settle(handle, Err(Reason::PoolTimeout.into()), cx),
            }
        }
        self.transmit(handle, cx);
    }

    /// Sends an attempt, unless a policy holds it back.
    pub(super) fn transmit(&mut self, handle: Handle, cx: &mut Context) {
        let Some(call) = self.open.get_mut(handle) else { return };
        let (slot, policy, now) =
            (cx.model.edge(call.out.edge).slot, cx.policy(call.out.edge), cx.now);
        let client = &mut self.clients[slot];
        let left = call.expiry(policy).since(now);
        call.sent = now;
        // A call that is repeated until it gets through would count without end, and throttle all others for minutes.
        let throttle = policy.throttle.filter(|_| call.attempt == 1 || !call.is_persistent());
        let refusal = if left == Duration::ZERO {
            Some(Reason::Deadline)
        } else if !client.limiter.admits(policy.limit, now) {
            Some(Reason::RateLimited)
        } else if throttle.is_some_and(|it| client.throttle.holds_back(it, now, cx.rng())) {
            Some(Reason::Throttled)
        } else if let Some((breaker, config)) = client.breaker.as_mut().zip(policy.breaker.as_ref())
        {
            call.permit = breaker.ask(config, now);
            call.permit.is_none().then_some(Reason::CircuitOpen)
        } else {
            None
        };
        let may_hedge = call.out.persistence != Persistence::Never
            && matches!(call.out.aim, Aim::Any(_) | Aim::Replica(_));
        if let Some(reason) =
            refusal.or_else(|| (!self.send(handle, 0, cx)).then_some(Reason::Unhealthy))
        {
            return self.settle(handle, Err(Failure { in_doubt: false, ..reason.into() }), cx);
        }
        cx.add_timer(Timer::Attempt(handle), policy.timeout.min(left));
        if let Some(hedge) = policy.hedge.filter(|_| may_hedge) {
            cx.add_timer(Timer::Hedge(handle), hedge);
        }
    }

    /// Sends the first or the second request of an attempt. Returns whether there is a node for it.
    pub(super) fn send(&mut self, handle: Handle, nth: usize, cx: &mut Context) -> bool {
        let Some(call) = self.open.get_mut(handle) else { return false };
        let Outgoing { owner, edge, aim, origin, deadline, .. } = call.out;
        let slot = cx.model.edge(edge).slot;
        let key = if let Body::Cache(query) = &call.out.body { query.key } else { origin.key };
        let endpoints = &mut self.clients[slot].endpoints;
        let policy = cx.policy(edge);
        let stays = policy.retry_to == RetryTo::Same && nth == 0 && !call.is_redirected;
        let aim = match (aim, call.failed_at) {
            (Aim::Any(_) | Aim::Replica(_), Some(index)) if stays => Aim::Node(index),
            _ => aim,
        };
        let other = call.asked[0].or(call.failed_at).filter(|_| policy.retry_to != RetryTo::Any);
        let Some(index) = endpoints.choose(aim, key, other, &call.excluded, edge, cx) else {
            return false;
        };
        if owner != Owner::HealthCheck {
            endpoints.begin(index, policy, cx.now);
            cx.count_attempts(edge, cx.callee(edge).node(index), u64::from(!call.is_redirected));
        }
        if policy.retry_to == RetryTo::Untried {
            call.excluded.push(index);
        }
        (call.asked[nth], call.phase) = (Some(index), Phase::Sent);
        let left = (deadline != Time::NEVER).then(|| deadline.since(cx.now));
        // A hedged or redirected request has only what is left of its attempt's time.
        let expires = match policy.check {
            Some(checks) if owner == Owner::HealthCheck => call.sent + checks.timeout,
            _ => (call.sent + policy.timeout).min(call.expiry(policy)),
        };
        let timeout = Unhashed(expires.since(cx.now));
        let body = call.out.body.clone();
        let (to, attempt) = (cx.callee(edge).node(index), call.attempt);
        let request = Request { call: handle, attempt, edge, origin, left, timeout, body };
        cx.trace(|| Event::Sent { span: handle.serial, attempt, to, is_hedged: nth > 0 });
        cx.send(to, Message::Request(Box::new(request)));
        true
    }

    /// Handles the messages that are about calls, and ignores the others.
    pub fn on_message(&mut self, from: NodeId, message: &Message, cx: &mut Context) {
        let (model, sender) = (cx.model, cx.model.block_of(from));
        let edge = || {
            model
                .edge_between(cx.block_id(), model.node_blocks[from.index()])
                .map(|it| model.edge(it))
        };
        match *message {
            Message::Response { call, attempt, result } => {
                self.on_response(call, attempt, sender.index_of(from), result, cx)
            }
            Message::Redirect { call, attempt, to } => {
                self.on_redirect(call, attempt, sender.index_of(to), cx)
            }
            Message::Filling { call, attempt, within } => self.extend(call, attempt, within, cx),
            Message::Endpoint { is_ready, since, is_wanted } => {
                let Some(edge) = edge() else { return };
                if !edge.policy.has_discovery && !is_ready && is_wanted.0 {
                    return;
                }
                let endpoints = &mut self.clients[edge.slot].endpoints;
                endpoints.announced(sender.index_of(from), is_ready, since, &edge.policy, cx.now);
            }
            Message::Promoted(term) => {
                let Some(edge) = edge() else { return };
                self.clients[edge.slot].endpoints.promoted(sender.index_of(from), term, sender)
            }
            _ => {}
        }
    }

    /// A response to an attempt that the caller has given up is dropped, unless the edge accepts late successes.
    fn on_response(
        &mut self,
        handle: Handle,
        attempt: u16,
        from: u16,
        result: Outcome,
        cx: &mut Context,
    ) {
        let Some(call) = self.open.get_mut(handle) else { return };
        let is_current = attempt == call.attempt && call.phase == Phase::Sent;
        let asked = call.asked.iter_mut().find(|it| is_current && **it == Some(from));
        if asked.is_none() && (result.is_err() || cx.policy(call.out.edge).drops_late) {
            return;
        }
        if call.out.owner != Owner::HealthCheck {
            let edge = cx.model.edge(call.out.edge);
            let endpoints = &mut self.clients[edge.slot].endpoints;
            if let Some(asked) = asked {
                (*asked, call.failed_at) = (None, Some(from));
                endpoints.end(from, Some(&result), &edge.policy, cx.now);
            }
            if result.is_ok() && matches!(call.out.aim, Aim::Primary(_)) {
                endpoints.confirm_primary(from, cx.callee(call.out.edge));
            }
            if let Err(failure) = result {
                call.in_doubt |= failure.in_doubt;
                if matches!(failure.reason, Reason::Fenced | Reason::Refused) {
                    endpoints.doubt_primary(from, cx.callee(call.out.edge));
                }
                // A hedged request may still succeed.
                if call.asked != [None; 2] {
                    return;
                }
                // A caller with lasting connections would not have sent this request, so it uses up no retry.
                if edge.policy.reconnect.is_some()
                    && failure.class() == FailureClass::Refused
                    && !matches!(call.out.aim, Aim::Node(_))
                {
                    call.excluded.push(from);
                    call.is_redirected = true;
                    if self.send(handle, 0, cx) {
                        return;
                    }
                }
            }
        }
        self.settle(handle, result, cx);
    }

    /// Two replicas may each take the other for the primary, so an attempt is redirected only once.
    fn on_redirect(&mut self, handle: Handle, attempt: u16, to: u16, cx: &mut Context) {
        let call =
            self.open.get_mut(handle).filter(|it| it.attempt == attempt && it.phase == Phase::Sent);
        let Some(call) = call else { return };
        let edge = cx.model.edge(call.out.edge);
        let endpoints = &mut self.clients[edge.slot].endpoints;
        for index in call.asked.iter_mut().filter_map(Option::take) {
            endpoints.end(index, None, &edge.policy, cx.now);
        }
        endpoints.presume_primary(to, cx.callee(call.out.edge));
        if std::mem::replace(&mut call.is_redirected, true) || !self.send(handle, 0, cx) {
            self.settle(handle, Err(Failure { in_doubt: false, ..Reason::Unavailable.into() }), cx);
        }
    }

    /// Handles the timers of calls, and returns the others.
    pub fn on_timer(&mut self, timer: Timer, cx: &mut Context) -> Option<Timer> {
        match timer {
            Timer::Attempt(handle) | Timer::Pool(handle) => {
                let call = self.open.get(handle)?;
                let reason = match call.phase {
                    _ if call.out.deadline <= cx.now => Reason::Deadline,
                    Phase::Pooling => Reason::PoolTimeout,
                    _ => Reason::Timeout,
                };
                let in_doubt = call.phase == Phase::Sent;
                self.settle(handle, Err(Failure { in_doubt, ..reason.into() }), cx);
            }
            Timer::Retry(handle) => {
                self.open.get_mut(handle)?.phase = Phase::Idle;
                self.attempt(handle, cx);
            }
            Timer::Hedge(handle) => _ = self.send(handle, 1, cx),
            Timer::HealthCheck(edge) => self.check_all(edge, cx),
            Timer::Recheck(edge, index) => self.check(edge, index, cx),
            other => return Some(other),
        }
        None
    }

    /// An attempt has ended. The call is retried, or ends.
    fn settle(&mut self, handle: Handle, result: Outcome, cx: &mut Context) {
        let Some(call) = self.open.get_mut(handle) else { return };
        let (edge, now) = (call.out.edge, cx.now);
        let (slot, policy) = (cx.model.edge(edge).slot, cx.policy(edge));
        let client = &mut self.clients[slot];
        cx.trace_settled(handle, &result);
        match std::mem::replace(&mut call.phase, Phase::Idle) {
            Phase::Idle => {}
            Phase::BackingOff => cx.cancel_timer(Timer::Retry(handle)),
            Phase::Sent => {
                cx.cancel_timer(Timer::Attempt(handle));
                policy.hedge.into_iter().for_each(|_| cx.cancel_timer(Timer::Hedge(handle)));
            }
            Phase::Pooling => {
                cx.cancel_timer(Timer::Pool(handle));
                if let Some(pool) = &mut client.pool {
                    pool.withdraw(handle, &mut cx.meters.edges[slot].usage, now);
                }
            }
        }
        if let (Owner::HealthCheck, Aim::Node(index)) = (call.out.owner, call.out.aim) {
            self.on_checked(edge, index, is_healthy(&result), cx);
            cx.trace_end(handle, &result);
            self.open.remove(handle);
            return;
        }
        // These nodes have not responded.
        let is_their_fault = result.is_err() && now < call.out.abandoned;
        for index in call.asked.iter_mut().filter_map(Option::take) {
            client.endpoints.end(index, is_their_fault.then_some(&result), policy, now);
            if result.is_err() && matches!(call.out.aim, Aim::Primary(_)) {
                client.endpoints.doubt_primary(index, cx.callee(edge));
            }
            call.failed_at = Some(index);
        }
        if policy.eject.is_some() {
            cx.trace_health(edge, &client.endpoints);
        }
        client.throttle.accepted += u64::from(is_healthy(&result));
        if let (Some(breaker), Some(config), Some(permit)) =
            (&mut client.breaker, &policy.breaker, call.permit.take())
        {
            let has_failed =
                if policy.fails_on_rejection { result.is_err() } else { !is_healthy(&result) };
            breaker.report(config, permit, has_failed, now.since(call.sent), now);
        }
        let connection =
            call.connection.take_if(|_| call.out.connection != Connection::Kept || result.is_err());
        connection.into_iter().for_each(|it| self.release(edge, it, cx));
        match result {
            Ok(_) => self.end(handle, result, cx),
            Err(failure) => self.retry(handle, failure, cx),
        }
    }

    fn retry(&mut self, handle: Handle, failure: Failure, cx: &mut Context) {
        let Failure { reason, in_doubt, .. } = failure;
        let Some(call) = self.open.get_mut(handle) else { return };
        let (edge, policy) = (call.out.edge, cx.policy(call.out.edge));
        let is_settled =
            reason.is_decision() && matches!(call.out.persistence, Persistence::UntilKnown(_));
        call.in_doubt = (call.in_doubt || in_doubt) && !is_settled && !reason.is_final();
        // A persistent call would repeat a rejected request forever.
        let retries_rejections = policy.fails_on_rejection && !call.is_persistent();
        // A conditional write has to be read again before it can succeed.
        let is_futile = reason.is_final() && !retries_rejections
            || reason == Reason::Conflict && matches!(call.out.body, Body::Statement(_));
        let (attempt, previous, in_doubt, deadline) =
            (call.attempt, call.waited, call.in_doubt, call.expiry(policy));

        let slot = cx.model.edge(edge).slot;
        let Client { endpoints, retrying, .. } = &self.clients[slot];
        let has_too_many = !call.is_retrying
            && policy.concurrent_retries.is_some_and(|most| *retrying >= most.into());
        let waits = policy.backoff_for == BackoffFor::All
            || failure.class() == FailureClass::Refused
                && (policy.retry_to == RetryTo::Same
                    || endpoints.ready().count() - endpoints.unhealthy(cx.now) <= 1);
        let has_tried_all = policy.retry_to == RetryTo::Untried
            && endpoints.ready().all(|index| call.excluded.contains(&index));
        let wait = match call.out.persistence {
            _ if is_futile => None,
            _ if call.is_persistent() => {
                Some(policy.backoff.wait(attempt, previous, cx.rng()).max(MIN_DELAY))
            }
            Persistence::Never => None,
            _ if has_tried_all || has_too_many => None,
            _ => self
                .back_off(edge, failure, attempt, previous, cx)
                .map(|wait| if waits { wait } else { Duration::ZERO })
                .filter(|wait| cx.now + *wait < deadline),
        };
        let Some((wait, call)) = wait.zip(self.open.get_mut(handle)) else {
            return self.end(handle, Err(Failure { in_doubt, ..failure }), cx);
        };
        (call.waited, call.phase) = (wait, Phase::BackingOff);
        self.clients[slot].retrying += u32::from(!std::mem::replace(&mut call.is_retrying, true));
        if reason == Reason::Timeout && matches!(cx.block.kind, Kind::Load(_)) {
            self.timeouts.push(policy.timeout);
        }
        cx.kernel.measure(Metric::Retries, 1);
        cx.trace_activity(handle, Activity::BackingOff);
        cx.add_timer(Timer::Retry(handle), wait);
    }
}

/// Whether a response shows that the called node works.
fn is_healthy(result: &Outcome) -> bool {
    result.err().is_none_or(|failure| failure.reason.is_healthy())
}
