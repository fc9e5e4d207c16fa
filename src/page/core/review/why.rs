//! Keeps the chain of each pane up to date with its run.
//!
//! A worker looks further ahead than the page has computed, so the chain is there when the cursor reaches the violation.

use std::rc::Rc;
use std::sync::Arc;

use crate::pane::Pane;
use crate::panes::Panes;
use crate::review::crew::Crew;
use crate::review::work::{bare, explain};
use kernel::time::Time;
use review::why::Chain;
use review::{Trial, Work};
use scenario::Scenario;
use scenario::pins::same_setup;

/// How far a run is looked at, at least. Beyond that it is twice as far as the page knows it.
const HORIZON: Time = Time(30_000_000);

/// The questions about the runs of the panes, and their worker.
#[derive(Default)]
pub struct Explanations {
    /// The worker.
    pub crew: Crew,
    /// The questions.
    pub questions: Questions,
    /// How often the worker has been checked since the last new question. That happens once a second.
    pub ticks: u32,
}

impl Explanations {
    /// Whether the runs have stayed the same until they were explained, or for a second. Other jobs wait for that, so
    /// that a slider does not start workers with each step.
    pub fn is_settled(&self) -> bool {
        !self.crew.is_running() || self.ticks > 1
    }
}

/// A question for each pane with a design.
#[derive(Default)]
pub struct Questions {
    list: Vec<Question>,
    /// The number of questions so far.
    count: usize,
    /// The ticket of the one that the worker has.
    asked: Option<usize>,
}

/// Why a run breaks a promise.
pub struct Question {
    /// Identifies the run.
    pub ticket: usize,
    pane: u32,
    /// The pane's scenario when this was asked.
    scenario: Rc<Scenario>,
    until: Time,
    /// The property to explain, if not the one that breaks first.
    property: Option<usize>,
    /// The chain, or that nothing breaks; `None` until it is known.
    pub answer: Option<Option<Rc<Chain>>>,
}

impl Question {
    /// Whether the pane's run is known beyond the time up to which nothing broke.
    fn is_overtaken(&self, pane: &Pane) -> bool {
        matches!(self.answer, Some(None)) && pane.session.known_until() > self.until
    }

    fn fits(&self, pane: &Pane) -> bool {
        let now = pane.session.scenario();
        same_setup(&self.scenario.setup, &now.setup)
            && self.scenario.given_names == now.given_names
            && std::ptr::eq(self.scenario.pattern, now.pattern)
            && !self.is_overtaken(pane)
    }
}

impl Questions {
    /// The question about a pane.
    pub fn of(&self, pane: &Pane) -> Option<&Question> {
        self.list.iter().find(|it| it.pane == pane.id())
    }

    /// Whether a run is still that of a pane.
    pub fn has(&self, ticket: usize) -> bool {
        self.list.iter().any(|it| it.ticket == ticket)
    }

    /// Whether a pane has to be looked at further.
    pub fn is_overtaken(&self, panes: &Panes) -> bool {
        panes.iter().any(|pane| self.of(pane).is_some_and(|it| it.is_overtaken(pane)))
    }

    /// Whether the worker is busy with a run that no pane has any more.
    pub fn is_working_in_vain(&self) -> bool {
        self.asked.is_some_and(|it| !self.has(it))
    }

    /// The worker has been stopped.
    pub fn forget_worker(&mut self) {
        self.asked = None;
    }

    /// Replaces the questions about runs that have changed, and gives each pane its chain. True if there is a new
    /// question.
    pub fn follow(&mut self, panes: &mut Panes) -> bool {
        let wanted = |pane: &Pane| pane.session.finding();
        self.list.retain(|question| {
            let pane = panes.iter().find(|pane| pane.id() == question.pane);
            pane.is_some_and(|pane| question.fits(pane) && question.property == wanted(pane))
        });

        let before = self.count;
        for pane in panes.iter_mut() {
            let (scenario, known) = (pane.session.scenario(), pane.session.known_until());
            if pane.stage().is_design() && self.of(pane).is_none() {
                self.count += 1;
                self.list.push(Question {
                    ticket: self.count,
                    pane: pane.id(),
                    scenario: Rc::clone(scenario),
                    until: HORIZON.max(Time(2 * known.0)).min(scenario.until).max(known),
                    property: wanted(pane),
                    answer: None,
                });
            }
            let chain = self.of(pane).and_then(|it| it.answer.clone()?);
            if pane.review.chain != chain {
                pane.review.chain = chain;
                pane.follow();
            }
        }
        self.count > before
    }
}

impl Work for Questions {
    /// The property to explain, if not the one that breaks first.
    type Order = Option<usize>;
    type Outcome = Option<Chain>;
    type Error = String;

    fn next(&mut self) -> Option<Trial<Self::Order>> {
        let question = self.list.iter().find(|question| question.answer.is_none())?;
        self.asked = Some(question.ticket);
        let scenario = Arc::new(bare(&question.scenario, question.until));
        Some(Trial { id: question.ticket, order: question.property, scenario })
    }

    fn perform(property: &Self::Order, scenario: &Scenario) -> Result<Self::Outcome, String> {
        explain(scenario, *property)
    }

    fn accept(&mut self, ticket: usize, chain: Self::Outcome) -> Result<(), String> {
        self.asked = None;
        if let Some(question) = self.list.iter_mut().find(|question| question.ticket == ticket) {
            question.answer = Some(chain.map(Rc::new));
        }
        Ok(())
    }

    fn is_done(&self) -> bool {
        self.list.iter().all(|question| question.answer.is_some())
    }
}
