//! The figure of a saga whose services drop requests: the measured availability of each, and of all together.

use super::message::Message;
use super::options::Rules;
use super::{RoleState, SagaOrchestration, THE_ORCHESTRATOR, properties};
use pattern::figure::ledger::{Ledger, Row, marked, plain};
use pattern::figure::{Chip, Content, Figure, Hue, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, SagaOrchestration>;

const COLUMNS: &[(&str, u8)] = &[("requests", 2), ("failed", 2), ("availability", 5)];

/// What has been counted since the start of the run.
#[derive(Clone, Default)]
pub(super) struct Availability {
    services: [Tally; 6],
    /// A saga that a service has rejected is a valid response, not a failure.
    sagas: Tally,
}

#[derive(Clone, Copy, Default)]
struct Tally {
    all: u32,
    failed: u32,
}

impl Availability {
    pub fn observe(&mut self, it: Rules, all: &All, step: &Step<SagaOrchestration>) {
        let Some(node) = all.node(step.node) else { return };
        if let (RoleState::Service(service), Some((_, Message::Execute(..))), Some(index)) =
            (&node.role, step.received(), it.step(step.node))
        {
            self.services[usize::from(index)].count(service.has_dropped.0);
        }
        for done in node.steps().iter().filter(|_| step.node == THE_ORCHESTRATOR) {
            let properties::Step::Ended(saga, completed) = *done else { continue };
            let rejects =
                |index| all.disk(it.service(index)).effects.get(&saga).is_some_and(|it| it.refused);
            self.sagas.count(!completed && !(0..it.length()).any(rejects));
        }
    }

    /// The table, before the figure of one saga. That keeps its sentence while a fault needs explaining.
    pub fn figure(&self, it: Rules, all: &All, steps: Figure) -> Figure {
        let row = |index: u8| {
            let (node, tally) = (it.service(index), self.services[usize::from(index)]);
            let share = plain(tally.share().map_or(String::new(), |it| it.to_string()));
            Row::new(index.into(), Some(node), all.name(node), tally.cells(share))
        };
        let (target, mut sentence) = (it.options.target, steps.sentence);
        let mut verdict = plain("");
        if let Some(share) = self.sagas.share() {
            let (word, sign, hue) = match share.0 < target.0 {
                true => ("misses", "<", Hue::Bad),
                false => ("meets", "≥", Hue::Good),
            };
            verdict = marked(format!("{share} {word} {target}|{share} {sign} {target}"), hue);
            if all.ids().all(|id| all.are_connected(THE_ORCHESTRATOR, id)) {
                let Tally { all, failed } = self.sagas;
                sentence = format!(
                    "Sagas that failed: {failed} of {all}; an availability of {share} {word} the target of {target}"
                );
            }
        }
        let ledger = Ledger {
            columns: COLUMNS,
            rows: collect((0..it.length()).map(row)),
            earlier: 0,
            totals: vec![Row::new(0, None, "whole saga|saga", self.sagas.cells(verdict))],
            is_of_nodes: true,
        };
        let mut figure = Figure::new("Measured availability", Content::Ledger(ledger), sentence);
        figure.panels.extend(steps.panels);
        figure
    }
}

impl Tally {
    fn count(&mut self, has_failed: bool) {
        self.all += 1;
        self.failed += u32::from(has_failed);
    }

    /// The share that has succeeded, rounded down to a hundredth of a percent.
    fn share(self) -> Option<Ppm> {
        let share = (u64::from(self.all - self.failed) * 10_000).checked_div(self.all.into())?;
        Some(Ppm(share as u32 * 100))
    }

    fn cells(self, last: Chip) -> Vec<Chip> {
        vec![plain(self.all.to_string()), plain(self.failed.to_string()), last]
    }
}
