//! What components do: the part of the design language's operations that an import uses.

use kernel::action::Ppm;
use language::keys;
use language::quantity::Delay;

use super::{Graph, Settings, Stated};

/// An operation of a component, or an event of a broker.
#[derive(Clone, Default)]
pub struct Operation {
    /// Any text. Those of stores and caches are `read` and `write`.
    pub name: String,
    /// The event that it consumes.
    pub event: Option<Target>,
    pub settings: Settings,
    /// Why it is there, if that is a guess.
    pub why: String,
    /// Without any, it gets some work, and calls along the arrows of its component.
    pub steps: Vec<Step>,
    /// Whether its steps and their times are those of a trace, which nothing may distort.
    pub is_measured: bool,
    /// Whether a diagram begins a flow with it, so that it needs a load.
    pub is_entry: bool,
}

/// A step of an operation.
#[derive(Clone)]
pub struct Step {
    pub act: Act,
    /// The share of requests for which it happens.
    pub share: Ppm,
    /// The values that the requests of that share have, if chance does not pick them.
    pub cases: Vec<usize>,
    /// How often it happens in a row.
    pub times: u16,
    /// Whether the operation continues if it fails.
    pub is_optional: bool,
    /// Whether it follows a loop that a response ends, and so happens by chance whatever its share.
    pub is_run_out: bool,
    pub stated: Stated,
    /// Why it is so, if that is a guess.
    pub why: String,
}

/// What a step does.
#[derive(Clone)]
pub enum Act {
    Work(Delay),
    /// Calls at the same time. A call of a broker publishes an event.
    Call(Vec<Call>),
    /// A call that nobody waits for. That of a store's write is its outbox.
    Send(Call),
    /// One of a few branches, each with its weight.
    Choose(Vec<(u32, Vec<Step>)>),
    /// The body, and then the handler if it fails, or else the steps for its success.
    Try {
        body: Vec<Step>,
        handler: Vec<Step>,
        on_success: Vec<Step>,
    },
    /// Sets the value that calls and events pass on.
    Assign(usize),
    Return,
    Reject,
    Fail,
}

/// An operation of a component, by their indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Target {
    pub component: usize,
    pub operation: usize,
}

/// A call of an operation.
#[derive(Clone, Copy)]
pub struct Call {
    pub target: Target,
    /// The cache that is asked first.
    pub via: Option<usize>,
    /// The activation that it starts in a sequence diagram.
    pub frame: Option<usize>,
}

impl From<Target> for Call {
    fn from(target: Target) -> Call {
        Call { target, via: None, frame: None }
    }
}

impl From<Act> for Step {
    fn from(act: Act) -> Step {
        Step {
            act,
            share: Ppm::ONE,
            cases: Vec::new(),
            times: 1,
            is_optional: false,
            is_run_out: false,
            stated: Stated::default(),
            why: String::new(),
        }
    }
}

impl From<Call> for Step {
    fn from(call: Call) -> Step {
        Act::Call(vec![call]).into()
    }
}

impl Step {
    /// Some steps as one.
    pub fn group(mut steps: Vec<Step>) -> Step {
        match &steps[..] {
            [only] if only.share == Ppm::ONE && only.times == 1 => steps.remove(0),
            _ => Act::Choose(vec![(1, steps)]).into(),
        }
    }

    /// Adds a phrase to its reasons.
    pub fn explain(&mut self, phrase: &str) {
        if !self.why.contains(phrase) {
            self.why += if self.why.is_empty() { "" } else { "; " };
            self.why += phrase;
        }
    }

    pub fn bodies(&self) -> Vec<&Vec<Step>> {
        match &self.act {
            Act::Choose(branches) => branches.iter().map(|(_, steps)| steps).collect(),
            Act::Try { body, handler, on_success } => vec![body, handler, on_success],
            _ => Vec::new(),
        }
    }

    pub fn bodies_mut(&mut self) -> Vec<&mut Vec<Step>> {
        match &mut self.act {
            Act::Choose(branches) => branches.iter_mut().map(|(_, steps)| steps).collect(),
            Act::Try { body, handler, on_success } => vec![body, handler, on_success],
            _ => Vec::new(),
        }
    }

    /// The step, and all that are nested in it.
    pub fn all(&self) -> Vec<&Step> {
        [self].into_iter().chain(self.bodies().into_iter().flatten().flat_map(Step::all)).collect()
    }

    /// The calls that it makes itself.
    pub fn own_calls(&self) -> &[Call] {
        match &self.act {
            Act::Call(calls) => calls,
            Act::Send(call) => std::slice::from_ref(call),
            _ => &[],
        }
    }

    /// The calls that it or a nested step may make.
    pub fn calls(&self) -> Vec<Call> {
        self.all().into_iter().flat_map(Step::own_calls).copied().collect()
    }

    pub fn uses(&self, component: usize) -> bool {
        self.calls().iter().any(|call| call.target.component == component)
    }

    /// Whether it can make up for a failed call of a component.
    pub fn recovers_from(&self, component: usize) -> bool {
        self.all().into_iter().any(|step| {
            matches!(&step.act, Act::Try { body, handler, .. }
                if !raises(handler) && body.iter().any(|step| step.uses(component)))
        })
    }
}

/// Whether some steps always end with a failure.
pub fn fails(steps: &[Step]) -> bool {
    matches!(steps.last(), Some(Step { act: Act::Fail, share: Ppm::ONE, .. }))
}

/// Whether some steps always end with a failure or a rejection.
pub fn raises(steps: &[Step]) -> bool {
    matches!(steps.last(), Some(Step { act: Act::Fail | Act::Reject, share: Ppm::ONE, .. }))
}

/// Lets `change` see each step, after those that are nested in it.
pub fn visit(steps: &mut [Step], change: &mut dyn FnMut(&mut Step)) {
    for step in steps {
        step.bodies_mut().into_iter().for_each(|body| visit(body, change));
        change(step);
    }
}

fn retain_calls(steps: &mut Vec<Step>, keep: &mut dyn FnMut(&mut Call) -> bool) {
    steps.retain_mut(|step| {
        step.bodies_mut().into_iter().for_each(|body| retain_calls(body, keep));
        match &mut step.act {
            Act::Call(calls) => {
                calls.retain_mut(&mut *keep);
                !calls.is_empty()
            }
            Act::Send(call) => keep(call),
            Act::Choose(branches) => branches.iter().any(|(_, steps)| !steps.is_empty()),
            Act::Try { body, on_success, .. } if body.is_empty() => {
                let has_steps = !on_success.is_empty();
                *step = Step::group(std::mem::take(on_success));
                has_steps
            }
            _ => true,
        }
    });
}

impl Operation {
    pub fn is_probe(&self) -> bool {
        self.settings.iter().any(|setting| setting.is(keys::LIVENESS))
    }

    /// Lets `keep` change each call, and removes those that it rejects.
    pub fn retain_calls(&mut self, mut keep: impl FnMut(&mut Call) -> bool) {
        retain_calls(&mut self.steps, &mut keep);
    }
}

impl Graph {
    /// The operation of a component with this name, which is created on first use.
    pub fn operation(&mut self, component: usize, name: &str) -> Target {
        self.find_or_add(component, name, None)
    }

    /// The operation of a component that consumes an event, which is created on first use.
    pub fn consumer(&mut self, component: usize, event: Target) -> Target {
        let name = self[event].name.clone();
        self.find_or_add(component, &name, Some(event))
    }

    fn find_or_add(&mut self, component: usize, name: &str, event: Option<Target>) -> Target {
        let operations = &mut self.components[component].operations;
        let known = operations.iter().position(|it| it.name == name && it.event == event);
        let operation = known.unwrap_or_else(|| {
            operations.push(Operation { name: name.into(), event, ..Operation::default() });
            operations.len() - 1
        });
        Target { component, operation }
    }

    /// The operations of a component.
    pub fn targets(&self, component: usize) -> impl Iterator<Item = Target> + use<> {
        let count = self.components[component].operations.len();
        (0..count).map(move |operation| Target { component, operation })
    }

    /// The components that the operations of one call, or consume from. A cache is listed with each call through it.
    pub fn used_by(&self, component: usize) -> Vec<usize> {
        let mut used = Vec::new();
        for operation in &self.components[component].operations {
            used.extend(operation.event.map(|event| event.component));
            for call in operation.steps.iter().flat_map(Step::calls) {
                used.extend(call.via.into_iter().chain([call.target.component]));
            }
        }
        used
    }

    /// Gives the operations of a component to another, and redirects everything that refers to them. Of two
    /// operations with one name, the measured one keeps its steps, or else the one that was there.
    pub fn move_operations(&mut self, from: usize, to: usize) {
        let mut moved = Vec::new();
        for operation in std::mem::take(&mut self.components[from].operations) {
            let target = self.find_or_add(to, &operation.name, operation.event);
            let known = &mut self[target];
            if known.steps.is_empty() || operation.is_measured && !known.is_measured {
                *known = operation;
            }
            moved.push(target);
        }
        self.redirect(
            |it| if it.component == from { moved[it.operation] } else { it },
            |cache| if cache == from { to } else { cache },
        );
    }

    /// Changes each target, and each cache of a call.
    pub fn redirect(&mut self, target: impl Fn(Target) -> Target, cache: impl Fn(usize) -> usize) {
        for operation in self.components.iter_mut().flat_map(|it| &mut it.operations) {
            operation.event = operation.event.map(&target);
            operation.retain_calls(|call| {
                *call = Call { target: target(call.target), via: call.via.map(&cache), ..*call };
                true
            });
        }
    }
}

impl std::ops::Index<Target> for Graph {
    type Output = Operation;

    fn index(&self, target: Target) -> &Operation {
        &self.components[target.component].operations[target.operation]
    }
}

impl std::ops::IndexMut<Target> for Graph {
    fn index_mut(&mut self, target: Target) -> &mut Operation {
        &mut self.components[target.component].operations[target.operation]
    }
}
