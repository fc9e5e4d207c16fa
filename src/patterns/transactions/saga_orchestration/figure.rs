//! The figure of an orchestrated saga. It shows one saga: the orchestrator with its current request on top, below it a
//! box for each step, and below these the compensations. `shared::saga` draws them and the caption from the facts that
//! this file collects. If services drop requests, a table of the measured availability comes first.

use super::properties::{Step as Report, was_rejected};
use super::{Cluster, Message, Node, Saga, SagaOrchestration, THE_ORCHESTRATOR};
use crate::shared::saga::{Action, Driver, Leg, Outcome, Past, obstacle};
use common::steps::{Picture, Recent, broken, idle, pending, settled, stalled};
use pattern::figure::ledger::{Ledger, Row, marked, plain};
use pattern::figure::{Chip, Content, Figure, Hue, Illustrator};
use pattern::prelude::*;

/// One event of the simulation, not to be confused with a step of a saga.
type Event<'a> = pattern::figure::Step<'a, SagaOrchestration>;

#[derive(Clone, Default)]
pub(super) struct Sagas {
    recent: Recent<Saga, Trace>,
    availability: Availability,
}

/// What the figure remembers of a saga, because no disk has it. Sets have one bit for each step.
#[derive(Clone, Default)]
struct Trace {
    past: Past,
    /// The steps that were compensated before a later one.
    early: u8,
    /// The steps whose compensation has failed.
    stumbled: u8,
    /// The steps whose request arrived after their compensation was requested.
    late: u8,
}

impl Illustrator<SagaOrchestration> for Sagas {
    fn observe(&mut self, params: &SagaOrchestration, cluster: &Cluster, event: &Event) {
        self.recent.note_ends(cluster.now, &|_, trace| trace.past.ended.is_none());
        let ran_handler = event.event.is_some();
        if ran_handler && let Some(node) = cluster.node(event.node) {
            self.availability.observe(params, cluster, event);
            for report in node.reports() {
                self.observe_report(params, cluster, event.node, *report);
            }
            self.observe_messages(params, event);
        }
    }

    fn figure(&self, params: &SagaOrchestration, cluster: &Cluster) -> Figure {
        let clients = cluster.ids().skip(1 + usize::from(params.length()));
        let stall = stalled(cluster, clients.map(|client| (client, THE_ORCHESTRATOR)));
        let draw = |saga, trace: &Trace| trace.draw(params, cluster, saga);
        let title = "Steps and compensations of";
        let steps = self.recent.show(title, Saga(1), cluster.subject(), stall, &draw);
        if params.has_outages() {
            return self.availability.figure(params, cluster, steps);
        }
        steps
    }
}

impl Sagas {
    fn observe_report(
        &mut self,
        params: &SagaOrchestration,
        cluster: &Cluster,
        id: NodeId,
        report: Report,
    ) {
        let length = params.length();
        match report {
            Report::Began(saga) => {
                let past = Past { has_begun: true, ..Past::default() };
                self.recent.begin(saga, Trace { past, ..Trace::default() }, cluster.now);
            }
            Report::Ended(saga, completed) => {
                self.recent.update(saga, &|trace| trace.past.ended = Some(Outcome::new(completed)));
            }
            Report::Compensated(saga, true) => {
                let mut later = (0..length).map(|step| params.service(step)).filter(|at| *at > id);
                if later.any(|service| cluster.disk(service).effect(saga).is_visible()) {
                    self.recent.update(saga, &|trace| trace.early |= step_bit(params, id));
                }
            }
            Report::Looked(saga, visible) => {
                self.recent.update(saga, &|trace| trace.past.see(id, visible, length.into()));
            }
            Report::Compensated(_, false) => {}
        }
    }

    fn observe_messages(&mut self, params: &SagaOrchestration, event: &Event) {
        let own_step = step_bit(params, event.node);
        let received = event.received().map(|(_, message)| message);
        if let Some(Message::Execute(saga, _)) = received
            && let Some(trace) = self.recent.get_mut(*saga)
        {
            trace.late |= trace.past.requested_compensations & own_step;
        }

        for (to, message) in event.sent() {
            let target = step_bit(params, to);
            match *message {
                Message::Execute(saga, _) => {
                    self.recent.update(saga, &|trace| trace.past.requested_steps |= target)
                }
                Message::Compensate(saga, _) => {
                    self.recent.update(saga, &|trace| trace.past.requested_compensations |= target)
                }
                Message::CompensationFailed(saga) => {
                    self.recent.update(saga, &|trace| trace.stumbled |= own_step)
                }
                // A service responds with Executed immediately only if it has recognised a duplicate.
                Message::Executed(saga) if matches!(received, Some(Message::Execute(..))) => {
                    self.recent.update(saga, &|trace| trace.past.deduplicated |= own_step);
                }
                _ => {}
            }
        }
    }
}

/// The set with the step of a service, which is empty for other nodes.
fn step_bit(params: &SagaOrchestration, id: NodeId) -> u8 {
    params.step_of(id).map_or(0, |step| 1 << step)
}

impl Trace {
    fn draw(&self, params: &SagaOrchestration, cluster: &Cluster, saga: Saga) -> Picture {
        let steps = 0..params.length();
        let legs = collect(steps.map(|step| self.leg(params, cluster, saga, step)));
        let driver = self.orchestrator(params, cluster, saga);
        let viewer = self.past.seen.map_or("", |(client, _)| cluster.name(client));
        self.past.draw(&saga.to_string(), &legs, &driver, viewer)
    }

    /// The box on top: what the orchestrator is doing, and what keeps it from the service that it waits for.
    fn orchestrator(&self, params: &SagaOrchestration, cluster: &Cluster, saga: Saga) -> Driver {
        let node = THE_ORCHESTRATOR;
        let open = match cluster.node(node) {
            Some(Node::Orchestrator(orchestrator)) => orchestrator.open.get(&saga),
            _ => None,
        };
        let step = open.and_then(|open| open.current_step(params));
        let state = match (self.past.ended, open.zip(step)) {
            (Some(Outcome::Completed), _) => settled("completed", Hue::Good),
            (Some(Outcome::Cancelled), _) => settled("ended as cancelled", Hue::Quiet),
            (None, Some((open, step))) => {
                let action = params.words(step).action(open.is_compensating());
                let retry = match open.attempts {
                    ..=1 => String::new(),
                    attempts => format!(" (attempt {attempts})"),
                };
                let verb = if open.is_compensating() { "compensating" } else { "executing" };
                let hue = if open.is_compensating() { Hue::Trying } else { Hue::Leading };
                settled(&format!("{verb}: {action}{retry}|{verb}"), hue)
            }
            _ if !self.past.has_begun => idle("no saga yet"),
            _ if cluster.node(node).is_none() => pending("interrupted"),
            _ => broken(&format!("has forgotten {saga}")),
        };

        let title = cluster.name(node).into();
        let log = if params.durable_log { "saga log on disk" } else { "saga log only in memory" };
        let obstacle = obstacle(cluster, node, step.map_or(node, |step| params.service(step)));
        Driver { node, title, state, detail: log.into(), obstacle }
    }

    /// The facts for one service's two boxes.
    fn leg(&self, params: &SagaOrchestration, cluster: &Cluster, saga: Saga, step: u8) -> Leg {
        let node = params.service(step);
        let effect = cluster.disk(node).effect(saga);
        let is_in = |steps: u8| steps & (1 << step) != 0;
        let is_pivot = u16::from(step) + 1 == params.pivot;
        let (is_executing, is_compensating) = match cluster.node(node) {
            Some(Node::Service(own)) => (own.is_executing(saga), own.is_compensating(saga)),
            _ => (false, false),
        };

        let step_detail = if is_in(self.late) && effect.done > 0 && effect.undone == 0 {
            "request came late|came late"
        } else if is_in(self.late) && params.late_check {
            "late request rejected|late: rejected"
        } else if is_pivot {
            "pivot"
        } else if params.is_retriable(step) {
            if effect.refused { "retried" } else { "retriable" }
        } else {
            ""
        };
        let compensation_detail = if is_in(self.stumbled) { "failed once" } else { "" };
        let mistake = if is_pivot && effect.undone > 0 {
            Some("after the pivot|too late")
        } else {
            is_in(self.early).then_some("out of order|early")
        };

        let [step_title, compensation_title] = titles(params.words(step).word);
        Leg {
            node,
            name: params.words(step).word,
            step: Action {
                title: step_title,
                times: effect.done,
                is_running: is_executing,
                detail: step_detail.into(),
            },
            compensation: Action {
                title: compensation_title,
                times: effect.undone,
                is_running: is_compensating,
                detail: compensation_detail.into(),
            },
            has_failed: effect.refused,
            is_compensatable: params.is_compensatable(step),
            mistake,
        }
    }
}

/// The titles of a service's step and compensation. A shorter form follows after `|`.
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

/// The requests to each service and the whole sagas, counted since the start of the run.
#[derive(Clone, Default)]
struct Availability {
    services: [Tally; 6],
    sagas: Tally,
}

#[derive(Clone, Copy, Default)]
struct Tally {
    total: u32,
    failed: u32,
}

impl Availability {
    fn observe(&mut self, params: &SagaOrchestration, cluster: &Cluster, event: &Event) {
        let Some(node) = cluster.node(event.node) else { return };
        match (node, event.received()) {
            (Node::Service(service), Some((_, Message::Execute(..)))) => {
                self.services[usize::from(service.step)].count(service.has_dropped.0);
            }
            (Node::Orchestrator(_), _) => {
                for report in node.reports() {
                    let Report::Ended(saga, completed) = *report else { continue };
                    // A rejection is a valid response, so it does not lower the availability.
                    self.sagas.count(!completed && !was_rejected(params, cluster, saga));
                }
            }
            _ => {}
        }
    }

    /// Puts the table before the figure of one saga, whose caption stays while a fault needs explaining.
    fn figure(&self, params: &SagaOrchestration, cluster: &Cluster, steps: Figure) -> Figure {
        let target = params.target;
        let mut sentence = steps.sentence;
        let mut verdict = plain("");
        if let Some(share) = self.sagas.availability() {
            let (word, sign, hue) = if share.0 < target.0 {
                ("misses", "<", Hue::Bad)
            } else {
                ("meets", "≥", Hue::Good)
            };
            verdict = marked(format!("{share} {word} {target}|{share} {sign} {target}"), hue);
            if cluster.ids().all(|id| cluster.are_connected(THE_ORCHESTRATOR, id)) {
                let Tally { total, failed } = self.sagas;
                sentence = format!(
                    "Sagas that failed: {failed} of {total}; an availability of {share} {word} the target of {target}"
                );
            }
        }

        let row = |step: u8| {
            let node = params.service(step);
            let tally = self.services[usize::from(step)];
            let share = tally.availability().map_or(String::new(), |share| share.to_string());
            Row::new(step.into(), Some(node), cluster.name(node), tally.cells(plain(share)))
        };
        let table = Ledger {
            columns: &[("requests", 2), ("failed", 2), ("availability", 5)],
            rows: collect((0..params.length()).map(row)),
            earlier: 0,
            totals: vec![Row::new(0, None, "whole saga|saga", self.sagas.cells(verdict))],
            is_of_nodes: true,
        };
        let mut figure = Figure::new("Measured availability", Content::Ledger(table), sentence);
        figure.panels.extend(steps.panels);
        figure
    }
}

impl Tally {
    fn count(&mut self, has_failed: bool) {
        self.total += 1;
        self.failed += u32::from(has_failed);
    }

    /// The share that has succeeded, rounded down to a hundredth of a percent.
    fn availability(self) -> Option<Ppm> {
        let share =
            (u64::from(self.total - self.failed) * 10_000).checked_div(self.total.into())?;
        Some(Ppm(share as u32 * 100))
    }

    fn cells(self, last: Chip) -> Vec<Chip> {
        vec![plain(self.total.to_string()), plain(self.failed.to_string()), last]
    }
}
