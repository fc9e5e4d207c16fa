//! What follows a commit once it is durable: its facts become true, and its events are published.
//!
//! The events leave the outbox in order, a batch at a time, until the broker has acknowledged them.

use std::sync::Arc;

use pattern::ledger;

use pattern::telemetry::Effect;

use super::Handler;
use super::data::{Applied, Entry};
use crate::model::EdgeId;
use crate::runtime::calls::{Aim, Outgoing, Owner, Persistence};
use crate::runtime::message::{Body, Event, Origin};
use crate::runtime::observation::{Deed, Observation};

/// The maximum number of events that are published together.
const BATCH: usize = 500;

impl Handler<'_, '_, '_> {
    /// The node that takes the events of the broker at the end of an edge.
    fn broker(&self, edge: EdgeId) -> Aim {
        if self.cx.callee(edge).replicas() > 1 { Aim::Primary(0) } else { Aim::Node(0) }
    }

    /// Returns whether there may be more to do.
    pub(super) fn relay(&mut self) -> bool {
        if !self.it.role.is_primary() {
            return false;
        }
        let (durable, log) = (self.durable(), self.log());
        while let Some(Applied { version, commit, is_promised }) =
            self.data.unobserved.0.pop_front_if(|it| it.version.index() <= durable)
        {
            let has_writes = !commit.writes.is_empty();
            for write in commit.writes.iter().filter(|_| !is_promised) {
                self.cx.trace_step(commit.request, None, Effect::Stored(write.after));
            }
            let news = Observation::Committed { log, version, commit };
            if is_promised {
                self.cx.observe(news.clone());
            }
            self.cx.deeds.extend(has_writes.then_some(Deed::Logged(news)));
        }
        // Only a store that calls other blocks can have an outbox.
        if !self.cx.block.edges.is_empty() {
            let size = self.data.outbox.len() as u64;
            ledger::backlog(self.cx.kernel, "unpublished event", log.0.into(), size);
        }
        if let Some(ended) = self.it.calls.next_ended(self.cx) {
            if ended.owner == Owner::Outbox {
                self.data.outbox.drain(..std::mem::take(&mut self.it.publishing));
            }
            return true;
        }
        let Some(&(_, edge, first)) =
            self.data.outbox.front().filter(|it| it.0 <= durable && self.it.publishing == 0)
        else {
            return false;
        };
        let batch =
            self.data.outbox.iter().take_while(|it| it.0 <= durable && it.1 == edge).take(BATCH);
        let batch: Arc<[Event]> = batch.map(|it| it.2).collect();
        self.it.publishing = batch.len();
        let body = Body::Publish(batch);
        let mut out =
            Outgoing::reliable(Owner::Outbox, edge, self.broker(edge), first.origin, body);
        let policy = self.cx.policy(edge);
        if policy.states_retries && policy.retries > 0 {
            out.persistence = Persistence::Policy;
        }
        self.it.calls.start(out, self.cx);
        true
    }

    /// Empties a projection, and has its consumers read their logs again from the start.
    pub(super) fn rebuild(&mut self) {
        if !self.it.role.is_primary() {
            return;
        }
        self.append(Entry::Truncate);
        self.cx.observe_log(Observation::Truncated);
        // The first shard asks for all.
        if self.cx.index() >= self.declared.replicas {
            return;
        }
        for &(edge, subscription) in &self.declared.projections {
            let (broker, body) = (self.broker(edge), Body::Rewind(subscription));
            let out = Outgoing::reliable(Owner::Nobody, edge, broker, Origin::default(), body);
            self.it.calls.start(out, self.cx);
        }
    }
}
