//! The figure of an orchestrated saga: where the orchestrator is in a saga, and what its services have done.

use super::availability::Availability;
use super::message::Message;
use super::options::Rules;
use super::orchestrator::Orchestrator;
use super::service::Effect;
use super::{RoleState, Saga, SagaOrchestration, THE_ORCHESTRATOR, properties};
use crate::shared::saga::{Driver, Leg, Past, obstacle};
use common::steps::{Picture, Recent, broken, idle, pending, settled, stalled};
use pattern::figure::{Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, SagaOrchestration>;

#[derive(Clone, Default)]
pub(super) struct Sagas(Recent<Saga, Trace>, Availability);

/// What is remembered of a saga. Sets of steps are bits.
#[derive(Clone, Default)]
struct Trace {
    past: Past,
    /// The steps that were compensated before a later one.
    early: u8,
    /// The steps whose compensation has failed.
    stumbled: u8,
    /// The steps that were requested after their compensation.
    late: u8,
}

impl Illustrator<SagaOrchestration> for Sagas {
    fn observe(&mut self, it: &SagaOrchestration, all: &All, step: &Step<SagaOrchestration>) {
        self.0.note_ends(all.now, &|_, trace| trace.past.ended.is_none());
        let Some(node) = all.node(step.node).filter(|_| step.event.is_some()) else { return };
        let it = it.with(all.options());
        self.1.observe(it, all, step);
        let bit = |id| it.step(id).map_or(0, |index| 1 << index);
        for done in node.steps() {
            match *done {
                properties::Step::Began(saga, _) => {
                    let past = Past { has_begun: true, ..Past::default() };
                    self.0.begin(saga, Trace { past, ..Trace::default() }, all.now);
                }
                properties::Step::Ended(saga, completed) => {
                    self.note(saga, &|it| it.past.ended = Some(completed));
                }
                properties::Step::Compensated(saga, true) => {
                    let mut later = (0..it.length())
                        .map(|index| it.service(index))
                        .filter(|id| *id > step.node);
                    if later.any(|id| effect(all, id, saga).is_visible()) {
                        self.note(saga, &|it| it.early |= bit(step.node));
                    }
                }
                properties::Step::Looked(saga, there) => {
                    self.note(saga, &|trace| trace.past.see(step.node, there, it.length().into()));
                }
                properties::Step::Executed(_) | properties::Step::Compensated(..) => {}
            }
        }
        let request = match step.received() {
            Some((_, Message::Execute(saga, _))) => Some(*saga),
            _ => None,
        };
        if let Some(trace) = request.and_then(|saga| self.0.get_mut(saga)) {
            trace.late |= trace.past.requested[1] & bit(step.node);
        }
        for (to, message) in step.sent() {
            match *message {
                Message::Execute(saga, _) => self.note(saga, &|it| it.past.requested[0] |= bit(to)),
                Message::Compensate(saga, _) => {
                    self.note(saga, &|it| it.past.requested[1] |= bit(to))
                }
                Message::CompensationFailed(saga) => {
                    self.note(saga, &|it| it.stumbled |= bit(step.node))
                }
                Message::Executed(saga) if request.is_some() => {
                    self.note(saga, &|it| it.past.ignored |= bit(step.node));
                }
                _ => {}
            }
        }
    }

    fn figure(&self, it: &SagaOrchestration, all: &All) -> Figure {
        let it = it.with(all.options());
        let clients = all.ids().skip(1 + usize::from(it.length())).map(|id| (id, THE_ORCHESTRATOR));
        let draw = |saga, trace: &Trace| trace.draw(it, all, saga);
        let steps = self.0.show(
            "Steps and compensations of",
            Saga(1),
            all.subject(),
            stalled(all, clients),
            &draw,
        );
        if it.has_outages() { self.1.figure(it, all, steps) } else { steps }
    }
}

impl Sagas {
    fn note(&mut self, saga: Saga, change: &dyn Fn(&mut Trace)) {
        self.0.get_mut(saga).into_iter().for_each(change);
    }
}

impl Trace {
    fn draw(&self, it: Rules, all: &All, saga: Saga) -> Picture {
        let legs = collect((0..it.length()).map(|index| self.leg(it, all, saga, index)));
        let request = orchestrator(all).and_then(|own| own.request(it, saga));
        let state = match (self.past.ended, request) {
            (Some(true), _) => settled("completed", Hue::Good),
            (Some(false), _) => settled("ended as compensated", Hue::Quiet),
            (None, Some((index, undoes, attempts))) => {
                let service = &it.services()[usize::from(index)];
                let what = if undoes { service.undo } else { service.step };
                let again =
                    if attempts > 1 { format!(" (attempt {attempts})") } else { String::new() };
                let way = if undoes { "compensating" } else { "executing" };
                settled(
                    &format!("{way}: {what}{again}|{way}"),
                    if undoes { Hue::Trying } else { Hue::Leading },
                )
            }
            _ if !self.past.has_begun => idle("no saga yet"),
            _ if all.node(THE_ORCHESTRATOR).is_none() => pending("interrupted"),
            _ => broken(&format!("has forgotten {saga}")),
        };
        let peer = request.map_or(THE_ORCHESTRATOR, |(index, ..)| it.service(index));
        let driver = Driver {
            node: THE_ORCHESTRATOR,
            title: all.name(THE_ORCHESTRATOR).into(),
            state,
            detail: if it.durable_log { "saga log on disk" } else { "saga log only in memory" }
                .into(),
            obstacle: obstacle(all, THE_ORCHESTRATOR, peer),
        };
        let viewer = self.past.seen.map_or("", |(client, _)| all.name(client));
        self.past.draw(&saga.to_string(), &legs, &driver, viewer)
    }

    fn leg(&self, it: Rules, all: &All, saga: Saga, index: u8) -> Leg {
        let (node, service) = (it.service(index), &it.services()[usize::from(index)]);
        let (effect, has) = (effect(all, node, saga), |steps: u8| steps >> index & 1 == 1);
        let is_pivot = u16::from(index) + 1 == it.pivot;
        let runs = |undo| {
            let role = all.node(node).map(|it| &it.role);
            matches!(role, Some(RoleState::Service(it)) if it.works_on(saga, undo))
        };
        let detail = match has(self.late) {
            true if effect.done > 0 && effect.undone == 0 => "request came late|came late",
            true if it.late_check => "late request rejected|late: rejected",
            _ if is_pivot => "pivot",
            _ if it.is_retriable(index) && effect.refused => "retried",
            _ if it.is_retriable(index) => "retriable",
            _ => "",
        };
        let mistake = match is_pivot && effect.undone > 0 {
            true => Some("after the pivot|too late"),
            false => has(self.early).then_some("out of order|early"),
        };
        Leg {
            node,
            name: service.word,
            titles: titles(service.word),
            times: [effect.done, effect.undone],
            has_failed: effect.refused,
            is_running: [runs(false), runs(true)],
            details: [detail.into(), if has(self.stumbled) { "failed once" } else { "" }.into()],
            is_compensatable: !it.is_retriable(index + 1),
            mistake,
        }
    }
}

/// The names of a service's step and compensation, each with a shorter form.
fn titles(service: &str) -> [&'static str; 2] {
    match service {
        "flight" => ["book flight|flight", "cancel flight|cancel"],
        "hotel" => ["book hotel|hotel", "cancel hotel|cancel"],
        "car" => ["book car|car", "cancel car|cancel"],
        "tour" => ["book tour|tour", "cancel tour|cancel"],
        "insurer" => ["insure trip|insure", "cancel policy|cancel"],
        "taxi" => ["book taxi|taxi", "cancel taxi|cancel"],
        "bonus" => ["add points|points", "take points|undo"],
        "order" => ["create order|order", "cancel order|cancel"],
        "pay" => ["charge $100|charge", "refund $100|refund"],
        "stock" => ["reserve item|reserve", "release item|release"],
        "notify" => ["send email|email", "revoke email|revoke"],
        _ => ["ship parcel|ship", "recall parcel|recall"],
    }
}

fn effect(all: &All, id: NodeId, saga: Saga) -> Effect {
    all.disk(id).effects.get(&saga).copied().unwrap_or_default()
}

fn orchestrator<'a>(all: &'a All) -> Option<&'a Orchestrator> {
    let RoleState::Orchestrator(it) = &all.node(THE_ORCHESTRATOR)?.role else { return None };
    Some(it)
}
