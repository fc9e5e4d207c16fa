//! The figure of a choreographed saga: what each service has done, the event that it has published, and the latest
//! event on the bus.

use super::{Event, Id, Message, Node, SagaChoreography, Timer, What};
use crate::shared::saga::{Driver, Leg, Past, obstacle};
use common::steps::{Picture, Recent, broken, idle, settled, stalled};
use pattern::figure::{Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, SagaChoreography>;

#[derive(Clone, Default)]
pub(super) struct Sagas(Recent<Id, Trace>);

/// What is remembered of an attempt at a saga.
#[derive(Clone, Default)]
struct Trace {
    past: Past,
    /// Its latest event on the bus.
    latest: Option<Event>,
}

impl Illustrator<SagaChoreography> for Sagas {
    fn observe(&mut self, it: &SagaChoreography, all: &All, step: &Step<SagaChoreography>) {
        self.0.note_ends(all.now, &|_, trace| trace.past.ended.is_none());
        match step.received().map(|it| *it.1) {
            Some(Message::Publish(event)) => self.note(event.id, &|it| it.latest = Some(event)),
            Some(Message::Progress(saga, steps)) => {
                if let Some((_, trace)) = self.0.iter_mut().rfind(|it| it.0.saga == saga) {
                    trace.past.see(step.node, steps, it.services.into());
                }
            }
            _ => {}
        }
        let Some(Node::Service(service)) = all.node(step.node) else { return };
        let (disk, bit) = (all.disk(step.node), 1 << (step.node.0 - it.clients));
        let finished = service.last.0.filter(|_| matches!(step.expired(), Some(Timer::Work)));
        if let Some(id) = finished.filter(|_| step.node == it.service(0)) {
            let next = Id { attempt: id.attempt.saturating_add(1), ..id };
            let is_retried = disk.effects.get(&next).is_some();
            let ended = disk.sagas.get(&id.saga).and_then(|it| it.1);
            self.note(id, &|it| it.past.ended = if is_retried { Some(false) } else { ended });
            if is_retried {
                self.begin(next, all.now);
            }
        }
        if let Some((id, undoes)) = service.work() {
            if step.node == it.service(0) && disk.effects.get(&id).is_none() {
                self.begin(id, all.now);
            }
            let is_duplicate = !undoes && it.idempotence && disk.effects.get(&id).is_some();
            self.note(id, &|it| {
                it.past.requested[usize::from(undoes)] |= bit;
                it.past.ignored |= if is_duplicate { bit } else { 0 };
            });
        }
    }

    fn figure(&self, it: &SagaChoreography, all: &All) -> Figure {
        let first = Id { saga: 1, attempt: 1 };
        let clients = (0..it.clients).map(|index| (NodeId(index), it.service(0)));
        self.0.show(
            "Steps and compensations of",
            first,
            all.subject(),
            stalled(all, clients),
            &|id, trace| trace.draw(it, all, id),
        )
    }
}

impl Sagas {
    fn begin(&mut self, id: Id, now: Time) {
        if self.0.get_mut(id).is_none() {
            let past = Past { has_begun: true, requested: [1, 0], ..Past::default() };
            self.0.begin(id, Trace { past, latest: None }, now);
        }
    }

    fn note(&mut self, id: Id, change: &dyn Fn(&mut Trace)) {
        self.0.get_mut(id).into_iter().for_each(change);
    }
}

impl Trace {
    fn draw(&self, it: &SagaChoreography, all: &All, id: Id) -> Picture {
        let legs = collect((0..it.services).map(|index| leg(it, all, id, index)));
        let listeners = |event| (0..it.services).filter(move |step| it.listens(*step, event));
        let (state, detail) = match self.latest {
            Some(event) => {
                let name =
                    it.model.all_services()[usize::from(event.step)].events[event.what as usize];
                let readers = join(listeners(event).map(|step| all.name(it.service(step))), ", ");
                let detail = if readers.is_empty() {
                    "no subscriber".into()
                } else {
                    format!("subscribers: {readers}")
                };
                let hue = if event.what == What::Done { Hue::Leading } else { Hue::Trying };
                (settled(&format!("latest event: {name}|{name}"), hue), detail)
            }
            None => (idle("no event yet"), String::new()),
        };
        let next = match legs.iter().any(|leg| leg.has_failed) {
            true => legs.iter().rfind(|leg| leg.is_visible()),
            false => legs.iter().find(|leg| !leg.is_visible()).or(legs.first()),
        };
        let publishing = legs.iter().filter(|leg| !all.disk(leg.node).outbox.is_empty());
        let obstacle = publishing.chain(next).find_map(|leg| obstacle(all, it.bus(), leg.node));
        let driver =
            Driver { node: it.bus(), title: all.name(it.bus()).into(), state, detail, obstacle };
        let viewer = self.past.seen.map_or("", |(client, _)| all.name(client));
        let mut picture = self.past.draw(&id.to_string(), &legs, &driver, viewer);
        if id.attempt > it.tries && picture.steps.remark.hue != Hue::Violation {
            let remark = format!("Event cycle: attempt {} and no limit", id.attempt);
            picture.steps.remark = broken(&remark);
            picture.sentence = format!(
                "Every cancellation of S{} starts another attempt, without a limit",
                id.saga
            );
        }
        picture
    }
}

fn leg(it: &SagaChoreography, all: &All, id: Id, step: u16) -> Leg {
    let (node, service) = (it.service(step), &it.model.all_services()[usize::from(step)]);
    let effect = |step| all.disk(it.service(step)).effects.get(&id).copied().unwrap_or_default();
    let own = effect(step);
    let work = match all.node(node) {
        Some(Node::Service(service)) => service.work(),
        _ => None,
    };
    let event = |what: What, has_happened: bool| match all.disk(node).outbox.contains(&Event {
        id,
        step,
        what,
    }) {
        true => "event in outbox|in outbox".into(),
        false if has_happened => service.events[what as usize].into(),
        false => String::new(),
    };
    let result = if own.refused { What::Refused } else { What::Done };
    let has_failed = (0..it.services).any(|step| effect(step).refused);
    Leg {
        node,
        name: service.name,
        titles: service.titles,
        times: [own.done, own.undone],
        has_failed: own.refused,
        is_running: [work == Some((id, false)), work == Some((id, true))],
        details: [event(result, own.refused || own.done > 0), event(What::Undone, own.undone > 0)],
        is_compensatable: true,
        mistake: (own.undone > 0 && !has_failed).then_some("in the wrong saga|wrong saga|wrong"),
    }
}
