//! Parameters that are declared apart from the others, because the released struct [`SagaOrchestration`] cannot gain a
//! field, and the methods of the pattern that depend on them. Handlers read them from `cx.options()`.

use std::convert::Infallible;

use super::{Disk, Node, SagaOrchestration, view};
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<SagaOrchestration>;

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

impl Options {
    /// Whether services drop some requests.
    pub(super) fn has_outages(&self) -> bool {
        self.availability != percent(100)
    }
}

impl Extensible for SagaOrchestration {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;

    fn validate_with(&self, options: &Options) -> Result<(), String> {
        let length = self.length(options);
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
        vec![1, self.length(options).into(), self.clients]
    }

    fn view_with(&self, options: &Options, node: &Node, disk: &Disk) -> NodeView {
        let mut view = self.view(node, disk);
        if options.has_outages() {
            view::show_completed(node, &mut view);
        }
        view
    }

    fn label_with(&self, options: &Options, node: NodeId) -> Option<&'static str> {
        self.step_of(options, node).map(|step| self.words(step).word)
    }
}
