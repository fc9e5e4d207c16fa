//! Reports spans, effects and changes to the tracer of a replay. Without one, these functions do nothing.

use pattern::tracing::{Activity, Change, Effect, Event, Pool, Source};

use super::calls::{Outgoing, Owner};
use super::context::Context;
use super::describe;
use super::endpoints::Endpoints;
use super::keys::KeyQuery;
use super::message::{Body, Caller, Origin, Outcome, Status};
use super::observation::Observation;
use super::slots::Handle;
use crate::model::{EdgeId, FactId, Key};

impl From<Caller> for Source {
    fn from(Caller { node, call, attempt }: Caller) -> Source {
        Source::Call { node, span: call.serial, attempt }
    }
}

fn error_of(result: &Outcome) -> Option<&'static str> {
    result.err().map(|it| it.reason.word())
}

impl Context<'_, '_> {
    #[inline]
    pub fn trace(&self, event: impl FnOnce() -> Event) {
        if let Some(tracer) = self.tracer {
            tracer.report(self.me(), event());
        }
    }

    /// The node has taken a request for this key.
    pub fn trace_received(
        &self,
        handle: Handle,
        (origin, key): (&Origin, Key),
        operation: &str,
        source: impl Into<Source>,
    ) {
        self.trace(|| Event::Received {
            span: handle.serial,
            request: (!origin.is_probe()).then_some(origin.request),
            key,
            operation: operation.into(),
            source: source.into(),
        });
    }

    pub fn trace_call(&self, handle: Handle, out: &Outgoing) {
        self.trace(|| {
            let is_own = matches!(out.body, Body::Rewind(_) | Body::Key(KeyQuery::Restarted(_)));
            Event::Called {
                span: handle.serial,
                request: (!is_own && !out.origin.is_probe()).then_some(out.origin.request),
                parent: match out.owner {
                    Owner::Task(it, _) | Owner::Aside(it) | Owner::Claim(it) => Some(it.serial),
                    _ => None,
                },
                callee: self.model.edge(out.edge).to,
                operation: describe::call(self.model, out.edge, &out.body),
            }
        });
    }

    pub fn trace_settled(&self, handle: Handle, result: &Outcome) {
        self.trace(|| Event::Settled { span: handle.serial, error: error_of(result) });
    }

    pub fn trace_activity(&self, handle: Handle, activity: Activity) {
        self.trace(|| Event::Entered { span: handle.serial, activity });
    }

    pub fn trace_took(&self, handle: Handle, pool: Pool, slot: u16) {
        self.trace(|| Event::Took { span: handle.serial, pool, slot });
    }

    /// The connection pool of an edge.
    pub fn connections(&self, edge: EdgeId) -> Pool {
        Pool::Connections(self.model.edge(edge).to)
    }

    pub fn trace_end(&self, handle: Handle, result: &Outcome) {
        self.trace(|| Event::Ended {
            span: handle.serial,
            error: error_of(result),
            is_miss: result.is_ok_and(|it| matches!(it.status, Status::Miss | Status::Stale)),
        });
    }

    pub fn trace_effect(&self, request: u32, span: Option<Handle>, it: impl FnOnce() -> Effect) {
        self.trace(|| Event::Affected { request, span: span.map(|it| it.serial), effect: it() });
    }

    pub fn trace_fact(&self, request: u32, span: Option<Handle>, fact: FactId, amount: i64) {
        let name = &self.model.facts[usize::from(fact)];
        self.trace_effect(request, span, || Effect::Fact { name: name.clone(), amount });
    }

    pub fn trace_change(&self, change: Change) {
        self.trace(|| Event::Changed(change));
    }

    /// What a caller knows of the replicas at the end of an edge, after a health check or an error.
    pub fn trace_health(&self, edge: EdgeId, endpoints: &Endpoints) {
        self.trace(|| {
            Event::Changed(Change::Health {
                callee: self.model.edge(edge).to,
                unhealthy: endpoints.unhealthy(self.now) as u16,
                ready: endpoints.ready().count() as u16,
            })
        });
    }

    /// Reports the commits and reads among the observations.
    #[cold]
    pub(super) fn trace_observation(&self, observation: &Observation) {
        match observation {
            Observation::Committed { version, commit, .. } => {
                let (request, version) = (commit.request, commit.timestamp.unwrap_or(*version).0);
                for it in &commit.writes {
                    let (key, before, after) = (it.key, it.before, it.after);
                    self.trace_effect(request, None, || Effect::Wrote {
                        key,
                        before,
                        after,
                        version,
                    });
                }
                commit.facts.iter().for_each(|it| self.trace_fact(request, None, it.0, it.1));
            }
            Observation::Read { request, seen, .. } => {
                let (store, key, version) = (seen.store, seen.key, seen.version.0);
                self.trace_effect(*request, None, || Effect::Read { store, key, version });
            }
            Observation::Promoted { last, .. } => {
                self.trace_change(Change::Leads { version: last.0 });
            }
            _ => {}
        }
    }
}
