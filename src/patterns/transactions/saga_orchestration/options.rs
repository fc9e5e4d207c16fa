//! The further parameters of an orchestrated saga, and what follows from all parameters together.

use std::convert::Infallible;
use std::ops::Deref;

use super::{Disk, Node, RoleState, SagaOrchestration, model};
use pattern::prelude::*;

params! {
    /// The further parameters.
    pub struct Options {
        /// Number of services in a saga; 0 means three for a trip, and four for an order.
        services: u16 = 0, "Services", in 0..=6;
        /// The share of requests for a step that each service responds to. It drops the others.
        availability: Ppm = percent(100), "Service availability";
        /// The availability that the whole saga should reach. The figure shows it if services drop requests.
        target: Ppm = Ppm(999_000), "Availability target";
    }
    safeguards {}
}

impl Extensible for SagaOrchestration {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;

    fn validate_with(&self, options: &Options) -> Result<(), String> {
        let length = self.with(options).length();
        let setting = match options.services {
            0 => format!("model={}", self.model.word()),
            services => format!("services={services}"),
        };
        for (key, step) in [("failing_step", self.failing_step), ("pivot", self.pivot)] {
            if step > length.into() {
                let steps = if length == 1 { "step" } else { "steps" };
                return Err(format!(
                    "{key}={step} does not exist: with {setting} a saga has {length} {steps}"
                ));
            }
        }
        if self.failing_step > self.pivot && self.pivot > 0 {
            let (failing, pivot) = (self.failing_step, self.pivot);
            return Err(format!(
                "failing_step={failing} is after pivot={pivot}, but a step after the pivot must eventually succeed"
            ));
        }
        Ok(())
    }

    fn topology_with(&self, options: &Options) -> Vec<u16> {
        vec![1, self.with(options).length().into(), self.clients]
    }

    fn view_with(&self, options: &Options, node: &Node, disk: &Disk) -> NodeView {
        let mut view = self.view(node, disk);
        if let (RoleState::Orchestrator(it), true) = (&node.role, self.with(options).has_outages())
        {
            it.show_completed(&mut view);
        }
        view
    }

    fn label_with(&self, options: &Options, node: NodeId) -> Option<&'static str> {
        self.with(options).step(node).map(|step| self.services()[usize::from(step)].word)
    }
}

/// All parameters.
#[derive(Clone, Copy)]
pub(super) struct Rules<'a> {
    released: &'a SagaOrchestration,
    pub options: &'a Options,
}

impl Deref for Rules<'_> {
    type Target = SagaOrchestration;

    fn deref(&self) -> &SagaOrchestration {
        self.released
    }
}

impl SagaOrchestration {
    pub(super) fn with<'a>(&'a self, options: &'a Options) -> Rules<'a> {
        Rules { released: self, options }
    }

    /// All services of the model, in the order of the steps. A saga has the first ones.
    pub(super) fn services(&self) -> &'static [model::Service] {
        self.model.all_services()
    }
}

impl Rules<'_> {
    /// How many steps a saga has.
    pub fn length(self) -> u8 {
        match self.options.services {
            0 => self.model.services().len() as u8,
            services => services as u8,
        }
    }

    /// The step of a service; `None` if the node is not a service.
    pub fn step(self, node: NodeId) -> Option<u8> {
        node.0.checked_sub(1).filter(|step| *step < self.length().into()).map(|step| step as u8)
    }

    /// How long a client waits for its saga: each step can be tried as often as the parameters allow.
    pub fn client_timeout(self) -> Duration {
        self.step_timeout * (u64::from(self.retries) + 2) * u64::from(self.length())
    }

    /// Whether services drop some requests.
    pub fn has_outages(self) -> bool {
        self.options.availability != percent(100)
    }
}

/// The context of a handler.
pub(super) struct Context<'a, 'w> {
    pub rules: Rules<'a>,
    pub disk: &'a mut Disk,
    pub cx: &'a mut Cx<'w, SagaOrchestration>,
}

impl<'a, 'w> Context<'a, 'w> {
    pub fn new(
        it: &'a SagaOrchestration,
        disk: &'a mut Disk,
        cx: &'a mut Cx<'w, SagaOrchestration>,
    ) -> Context<'a, 'w> {
        Context { rules: it.with(cx.options()), disk, cx }
    }
}
