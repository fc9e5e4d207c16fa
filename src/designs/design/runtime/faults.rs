//! The latency, errors and rate limit of a node and of each of its operations: as declared, or as inputs set them.

use common::limiter::rate;
use common::limiter::token_bucket::{Bucket, TokenBucket};
use kernel::action::Ppm;
use kernel::time::{Duration, Time};
use pattern::statistics::NodeStatus;
use pattern::view::NodeView;

use super::context::Context;
use super::failure::Reason;
use super::observation::Observation;
use crate::input::{Fault, Input};
use crate::model::{Block, Fails, Reliability};
use crate::quantity::{Delay, Rate};

#[derive(Clone, Debug, Default, Hash)]
pub struct Faults {
    node: Injected,
    /// By the index of the operation, as far as needed.
    operations: Vec<Injected>,
}

#[derive(Clone, Debug, Default, Hash)]
struct Injected {
    latency: Option<Delay>,
    errors: Option<(Ppm, Option<Fails>)>,
    limit: Option<Rate>,
    limiter: Limiter,
}

/// A rate limiter: a token bucket with the tokens of one second.
#[derive(Clone, Debug, Default, Hash)]
pub struct Limiter(Option<TokenBucket>);

impl Limiter {
    /// Takes a token, if there is a limit.
    pub fn admits(&mut self, limit: Option<Rate>, now: Time) -> bool {
        let Some(limit) = limit else { return true };
        let rate = rate::Rate { count: limit.0 as u32, per: Duration::secs(1_000) };
        let bucket = Bucket { rate, burst: rate.count.div_ceil(1_000), capped: true };
        self.0.get_or_insert_with(|| TokenBucket::full(&bucket, now)).take(&bucket, 1, now)
    }
}

impl Injected {
    fn strikes(&self, declared: &Reliability, when: Fails, cx: &mut Context) -> bool {
        let (share, fails) = self.errors.unwrap_or((declared.errors, None));
        share > Ppm(0) && fails.unwrap_or(declared.fails) == when && cx.rng().chance(share)
    }

    fn is_set(&self) -> bool {
        self.latency.is_some()
            || self.errors.is_some_and(|it| it.0 > Ppm(0))
            || self.limit.is_some()
    }
}

impl Faults {
    /// Applies an input that sets a fault, or resets all.
    pub fn apply(&mut self, input: &Input, cx: &mut Context) {
        match input {
            Input::Fault(fault, operation) => {
                let operation = operation.as_ref().and_then(|name| cx.block.operation(name));
                let injected = match operation {
                    Some(operation) => self.of(operation),
                    None => &mut self.node,
                };
                match *fault {
                    Fault::Latency(delay) => injected.latency = Some(delay),
                    Fault::Errors(share, fails) => injected.errors = Some((share, fails)),
                    Fault::Limit(rate) => {
                        (injected.limit, injected.limiter) = (Some(rate), Limiter::default())
                    }
                }
            }
            Input::Reset => *self = Faults::default(),
            _ => return,
        }
        cx.observations.push(Observation::Impaired(self.are_set()));
    }

    pub fn are_set(&self) -> bool {
        self.operations.iter().chain([&self.node]).any(Injected::is_set)
    }

    fn of(&mut self, operation: u8) -> &mut Injected {
        let index = usize::from(operation);
        if self.operations.len() <= index {
            self.operations.resize(index + 1, Injected::default());
        }
        &mut self.operations[index]
    }

    /// How long work takes instead of its declared time.
    pub fn latency(&self, operation: Option<u8>) -> Option<Delay> {
        let own = operation.and_then(|it| self.operations.get(usize::from(it)));
        own.and_then(|it| it.latency).or(self.node.latency)
    }

    /// Decides whether a request is within the rate limits, and does not fail before its effect.
    pub fn admit(
        &mut self,
        node: &Reliability,
        operation: u8,
        cx: &mut Context,
    ) -> Result<(), Reason> {
        let declared = &cx.block.operations[usize::from(operation)].reliability;
        let own = self.of(operation);
        if !own.limiter.admits(own.limit.or(declared.limit), cx.now)
            || !self.node.limiter.admits(self.node.limit.or(node.limit), cx.now)
        {
            return Err(Reason::RateLimited);
        }
        if self.strikes(node, operation, Fails::Before, cx) { Err(Reason::Error) } else { Ok(()) }
    }

    /// Draws whether a request fails at this point.
    pub fn strikes(
        &mut self,
        node: &Reliability,
        operation: u8,
        when: Fails,
        cx: &mut Context,
    ) -> bool {
        let declared = &cx.block.operations[usize::from(operation)].reliability;
        self.node.strikes(node, when, cx) || self.of(operation).strikes(declared, when, cx)
    }

    /// Draws whether a request to a block without declared errors fails.
    pub fn strikes_node(&self, when: Fails, cx: &mut Context) -> bool {
        self.node.strikes(&Reliability::PERFECT, when, cx)
    }

    /// Lists the faults that inputs have set.
    pub fn report(&self, block: &Block, status: &mut NodeStatus) {
        let operations = self.operations.iter().zip(&block.operations);
        let operations = operations.map(|(injected, it)| (injected, Some(&it.name)));
        for (injected, operation) in [(&self.node, None)].into_iter().chain(operations) {
            let errors = injected.errors.filter(|it| it.0 > Ppm(0));
            let faults = [
                injected.latency.map(|it| format!("latency {it}")),
                errors.map(|(share, _)| format!("errors {share}")),
                injected.limit.map(|it| format!("limit {it}")),
            ];
            status.faults.extend(faults.into_iter().flatten().map(|fault| match operation {
                Some(name) => format!("{fault} on {name}"),
                None => fault,
            }));
        }
    }

    pub fn view(&self, view: &mut NodeView) {
        for injected in self.operations.iter().chain([&self.node]) {
            if let Some(latency) = injected.latency {
                view.badge(latency, format_args!("work takes {latency}"));
            }
            if let Some((share, _)) = injected.errors.filter(|it| it.0 > Ppm(0)) {
                view.badge(format_args!("✗{share}"), format_args!("{share} of the requests fail"));
            }
            if let Some(limit) = injected.limit {
                view.field("rate limit", limit);
            }
        }
    }
}
