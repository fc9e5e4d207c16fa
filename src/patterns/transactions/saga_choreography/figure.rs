//! The figure of a choreographed saga. It shows one attempt: the bus with its latest event on top, below it a box for
//! each service's step, and below these the compensations. Each box names the event that its service has published.
//!
//! The boxes and the caption are drawn by `shared::saga`. This file collects the facts for them.

use super::service::{Effect, Job, Task};
use super::{Cluster, Event, Id, Message, Node, SagaChoreography, Timer, What};
use crate::shared::saga::{Action, Driver, Leg, Outcome, Past, obstacle};
use common::steps::{Picture, Recent, broken, idle, settled, stalled};
use pattern::figure::{Chip, Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Sagas {
    attempts: Recent<Id, Attempt>,
}

/// What the figure remembers of an attempt, because no disk has it.
#[derive(Clone, Default)]
struct Attempt {
    past: Past,
    latest_event: Option<Event>,
}

impl Illustrator<SagaChoreography> for Sagas {
    fn observe(
        &mut self,
        params: &SagaChoreography,
        cluster: &Cluster,
        step: &Step<SagaChoreography>,
    ) {
        self.attempts.note_ends(cluster.now, &|_, attempt| attempt.past.ended.is_none());
        if let Some((_, message)) = step.received() {
            self.observe_message(params, step.node, message);
        }

        let Some(Node::Service(service)) = cluster.node(step.node) else { return };
        let has_finished_job = step.expired() == Some(Timer::Work);
        if has_finished_job
            && service.step == 0
            && let Some(id) = service.last.0
        {
            self.observe_outcome(params, cluster, id);
        }
        if let Some(job) = service.jobs.waiting() {
            self.observe_job(params, cluster, service.step, job);
        }
    }

    fn figure(&self, params: &SagaChoreography, cluster: &Cluster) -> Figure {
        let first = Id { saga: 1, attempt: 1 };
        let routes = (0..params.clients).map(|client| (NodeId(client), params.service(0)));
        let stall = stalled(cluster, routes);
        let draw = |id, attempt: &Attempt| attempt.draw(params, cluster, id);
        self.attempts.show("Steps and compensations of", first, cluster.subject(), stall, &draw)
    }
}

impl Sagas {
    /// Remembers what the bus has been sent, and what a client has seen.
    fn observe_message(&mut self, params: &SagaChoreography, receiver: NodeId, message: &Message) {
        if let Message::Publish(event) = *message
            && let Some(attempt) = self.attempts.get_mut(event.id)
        {
            attempt.latest_event = Some(event);
        } else if let Message::Progress(saga, steps) = *message
            && let Some((_, latest)) = self.attempts.iter_mut().rfind(|(id, _)| id.saga == saga)
        {
            latest.past.see(receiver, steps, params.services.into());
        }
    }

    /// The first service has finished a job. That may have ended the saga, or cancelled this attempt for another.
    fn observe_outcome(&mut self, params: &SagaChoreography, cluster: &Cluster, id: Id) {
        let disk = cluster.disk(params.service(0));
        let is_retried = disk.effects.get(&id.next_attempt()).is_some();
        if let Some(attempt) = self.attempts.get_mut(id) {
            let outcome = disk.sagas.get(&id.saga).and_then(|saga| saga.outcome);
            attempt.past.ended =
                if is_retried { Some(Outcome::Cancelled) } else { outcome.map(Outcome::new) };
        }
        if is_retried {
            self.begin(id.next_attempt(), cluster.now);
        }
    }

    /// A running job shows that its step or compensation was requested.
    fn observe_job(&mut self, params: &SagaChoreography, cluster: &Cluster, step: u16, job: &Job) {
        let is_compensation = match job.task {
            Task::Execute => false,
            Task::Compensate => true,
            Task::Track(_) => return,
        };
        let is_known = cluster.disk(params.service(step)).effects.get(&job.id).is_some();
        if step == 0 && !is_known {
            self.begin(job.id, cluster.now);
        }

        let Some(Attempt { past, .. }) = self.attempts.get_mut(job.id) else { return };
        if is_compensation {
            past.requested_compensations |= 1 << step;
            return;
        }
        past.requested_steps |= 1 << step;
        if is_known && params.idempotence {
            past.deduplicated |= 1 << step;
        }
    }

    fn begin(&mut self, id: Id, now: Time) {
        if self.attempts.get_mut(id).is_none() {
            // So far the first step is requested.
            let past = Past { has_begun: true, requested_steps: 1, ..Past::default() };
            self.attempts.begin(id, Attempt { past, latest_event: None }, now);
        }
    }
}

impl Attempt {
    fn draw(&self, params: &SagaChoreography, cluster: &Cluster, id: Id) -> Picture {
        let legs = collect((0..params.services).map(|step| leg(params, cluster, id, step)));
        let (state, detail) = match self.latest_event {
            Some(event) => event_on_bus(params, cluster, event),
            None => (idle("no event yet"), String::new()),
        };
        let obstacle = why_stalled(params, cluster, &legs);
        let title = cluster.name(params.bus()).into();
        let bus = Driver { node: params.bus(), title, state, detail, obstacle };
        let viewer = self.past.seen.map_or("", |(client, _)| cluster.name(client));
        let mut picture = self.past.draw(&id.to_string(), &legs, &bus, viewer);

        // Endless retries are the caption, unless this attempt has its own violation.
        let Id { saga, attempt } = id;
        if attempt > params.tries && picture.steps.remark.hue != Hue::Violation {
            picture.steps.remark = broken(&format!("Event cycle: attempt {attempt} and no limit"));
            picture.sentence =
                format!("Every cancellation of S{saga} starts another attempt, without a limit");
        }
        picture
    }
}

/// The chip with an event's name, and the line below it that lists the subscribers.
fn event_on_bus(params: &SagaChoreography, cluster: &Cluster, event: Event) -> (Chip, String) {
    let name = params.words(event.step).events[event.what as usize];
    let hue = if event.what == What::Done { Hue::Leading } else { Hue::Trying };
    let names =
        join(params.subscribers(event).map(|step| cluster.name(params.service(step))), ", ");
    let detail =
        if names.is_empty() { "no subscriber".into() } else { format!("subscribers: {names}") };
    (settled(&format!("latest event: {name}|{name}"), hue), detail)
}

/// A saga stalls if the bus cannot talk to a service that has events to publish, or to the one that acts next.
fn why_stalled(params: &SagaChoreography, cluster: &Cluster, legs: &[Leg]) -> Option<String> {
    let acts_next = if legs.iter().any(|leg| leg.has_failed) {
        legs.iter().rfind(|leg| leg.is_visible())
    } else {
        // After the last step, the first service has to end the saga.
        legs.iter().find(|leg| !leg.is_visible()).or(legs.first())
    };
    let publishing = legs.iter().filter(|leg| !cluster.disk(leg.node).outbox.is_empty());
    publishing.chain(acts_next).find_map(|leg| obstacle(cluster, params.bus(), leg.node))
}

/// The facts for one service's two boxes.
fn leg(params: &SagaChoreography, cluster: &Cluster, id: Id, step: u16) -> Leg {
    let node = params.service(step);
    let words = params.words(step);
    let effect_at = |step| cluster.disk(params.service(step)).effects.get(&id).copied();
    let Effect { done, undone, refused } = effect_at(step).unwrap_or_default();
    let has_saga_failed = (0..params.services).filter_map(effect_at).any(|effect| effect.refused);

    let running = match cluster.node(node) {
        Some(Node::Service(service)) => service.jobs.waiting(),
        _ => None,
    };
    let is_running = |task| running.is_some_and(|job| job.id == id && job.task == task);
    let event_label = |what: What, has_happened: bool| {
        if cluster.disk(node).outbox.contains(&Event { id, step, what }) {
            "event in outbox|in outbox".into()
        } else if has_happened {
            words.events[what as usize].into()
        } else {
            String::new()
        }
    };
    let step_label =
        if refused { event_label(What::Refused, true) } else { event_label(What::Done, done > 0) };

    let [step_title, compensation_title] = words.titles;
    Leg {
        node,
        name: words.name,
        step: Action {
            title: step_title,
            times: done,
            is_running: is_running(Task::Execute),
            detail: step_label,
        },
        compensation: Action {
            title: compensation_title,
            times: undone,
            is_running: is_running(Task::Compensate),
            detail: event_label(What::Undone, undone > 0),
        },
        has_failed: refused,
        is_compensatable: true,
        mistake: (undone > 0 && !has_saga_failed).then_some("in the wrong saga|wrong saga|wrong"),
    }
}
