//! Active health checks: calls to each replica that belong to no request.

use super::{Aim, Calls, Outgoing, Owner};
use crate::model::{CheckFrom, EdgeId};
use crate::runtime::context::Context;
use crate::runtime::message::{Body, Origin};
use crate::runtime::timers::Timer;

impl Calls {
    /// Checks all replicas at the end of an edge. If intervals count from the end of a check, this is only the first
    /// round: each replica has its own pace afterwards.
    pub(super) fn check_all(&mut self, edge: EdgeId, cx: &mut Context) {
        let Some(checks) = cx.policy(edge).check else { return };
        for index in 0..cx.callee(edge).node_count() {
            self.check(edge, index, cx);
        }
        if checks.from == CheckFrom::Start {
            cx.add_timer(Timer::HealthCheck(edge), checks.interval);
        }
    }

    /// Checks one replica, if it takes requests.
    pub(super) fn check(&mut self, edge: EdgeId, index: u16, cx: &mut Context) {
        let policy = cx.policy(edge);
        let Some(checks) = policy.check else { return };
        if !self.clients[cx.model.edge(edge).slot].endpoints.is_ready(index) {
            return schedule_next(edge, index, cx);
        }
        let body = policy.probe.map_or(Body::Ping, |operation| Body::Operation(operation, 0));
        let origin = Origin::probe().then(cx.next_serial().into()).then(cx.me().0.into());
        let check = Outgoing::reliable(Owner::HealthCheck, edge, Aim::Node(index), origin, body);
        let handle = self.insert(check, cx);
        self.send(handle, 0, cx);
        cx.add_timer(Timer::Attempt(handle), checks.timeout);
    }

    /// The check of a replica has ended.
    pub(super) fn on_checked(
        &mut self,
        edge: EdgeId,
        index: u16,
        has_passed: bool,
        cx: &mut Context,
    ) {
        let endpoints = &mut self.clients[cx.model.edge(edge).slot].endpoints;
        endpoints.checked(index, has_passed, cx.policy(edge), cx.now);
        cx.trace_health(edge, endpoints);
        schedule_next(edge, index, cx);
    }
}

/// Sets the timer of a replica that has its own pace.
fn schedule_next(edge: EdgeId, index: u16, cx: &mut Context) {
    if let Some(checks) = cx.policy(edge).check.filter(|checks| checks.from == CheckFrom::End) {
        cx.add_timer(Timer::Recheck(edge, index), checks.interval);
    }
}
