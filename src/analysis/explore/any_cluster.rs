//! Which steps are possible in a configuration of any pattern, and what they result in.
//!
//! The steps and the search through them are compiled once. They reach a pattern only to let a node handle an event or crash.

use std::any::Any;
use std::sync::Arc;

pub use super::any_configuration::AnyConfiguration;
use super::any_configuration::{AnyFlight, AnyMachine, AnyMemory};
use super::cluster::{ClusterModel, Step};
use super::coverage::{TimeProbe, Unchecked};
use super::model::Model;
use super::terms::Terms;
use kernel::action::Action;
use kernel::ids::{MessageId, NodeId, Numbers};
use kernel::rng::{Purpose, Rng};
use kernel::time::Time;
use pattern::Pattern;
use pattern::declare::Info;

/// The model of any pattern's cluster.
pub struct AnyCluster(pub(crate) Box<dyn Handlers>);

/// The part of a [`ClusterModel`] that needs the types of its pattern.
pub(crate) trait Handlers: Sync {
    fn terms(&self) -> &Terms;
    fn info(&self) -> &'static Info;
    fn action(&self, step: Step) -> Action;
    /// A node that has never booted.
    fn new_machine(&self, rng: Rng) -> Arc<dyn AnyMachine>;
    fn new_memory(&self) -> Arc<dyn AnyMemory>;
    /// Lets a node handle an event, sends its messages, and checks the result.
    fn handle(&self, next: &mut AnyConfiguration, id: NodeId, stimulus: Stimulus);
    /// Takes a node down, and checks the result.
    fn crash(&self, next: &mut AnyConfiguration, id: NodeId);
    /// Why a property is not checked; `None` if it is.
    fn unchecked(&self, index: usize) -> Option<Unchecked>;
}

/// An event without the types of its pattern.
#[derive(Clone, Copy)]
pub(crate) enum Stimulus<'a> {
    Boot,
    /// The node's next input.
    Input,
    /// The index among the node's active timers.
    Timer(usize),
    Message(NodeId, &'a dyn Any),
}

/// What the safety checks make of an event.
#[derive(Default)]
pub(crate) struct Checked {
    /// Their new memory, if it has changed.
    pub memory: Option<Arc<dyn AnyMemory>>,
    /// The first violated property, with the reason.
    pub broken: Option<(&'static str, String)>,
}

impl AnyCluster {
    /// The cluster without its types.
    pub fn of<P: Pattern>(cluster: ClusterModel<P>) -> AnyCluster {
        AnyCluster(Box::new(cluster))
    }

    /// The action that has the same effect in a run.
    pub fn action(&self, step: Step) -> Action {
        self.0.action(step)
    }
}

impl Model for AnyCluster {
    type State = AnyConfiguration;
    type Step = Step;

    fn initial(&self) -> Vec<AnyConfiguration> {
        vec![booted(&*self.0)]
    }

    fn successors(&self, now: &AnyConfiguration, mut each: impl FnMut(Step, AnyConfiguration)) {
        steps(&*self.0, now, &mut each);
    }

    fn broken(&self, state: &AnyConfiguration) -> Option<&'static str> {
        state.broken.as_ref().map(|broken| broken.0)
    }
}

/// The configuration after all nodes have booted, one after the other.
fn booted(handlers: &dyn Handlers) -> AnyConfiguration {
    let Terms { config, seed, budget, .. } = handlers.terms();
    let machine = |id| handlers.new_machine(Rng::stream(*seed, Purpose::Node(id)));
    let mut initial = AnyConfiguration {
        machines: config.names.ids().map(machine).collect(),
        flights: Vec::new(),
        left: *budget,
        memory: handlers.new_memory(),
        numbers: Numbers::default(),
        broken: None,
    };
    config.names.ids().for_each(|id| handlers.handle(&mut initial, id, Stimulus::Boot));
    initial
}

type EachStep<'a> = dyn FnMut(Step, AnyConfiguration) + 'a;

/// Calls `each` with every possible step and its result: those of the nodes, then those of the messages.
fn steps(handlers: &dyn Handlers, now: &AnyConfiguration, each: &mut EachStep) {
    for id in handlers.terms().config.names.ids() {
        node_steps(handlers, now, id, each);
    }

    // It makes no difference which of several equal messages on a link is taken.
    let content = |flight: &AnyFlight| (flight.id.to, flight.id.from, flight.print);
    for (index, flight) in now.flights.iter().enumerate() {
        if index == 0 || content(&now.flights[index - 1]) != content(flight) {
            message_steps(handlers, now, index, each);
        }
    }
}

/// A node restarts, gets an input, has a timer expire, or crashes.
fn node_steps(handlers: &dyn Handlers, now: &AnyConfiguration, id: NodeId, each: &mut EachStep) {
    let terms = handlers.terms();
    let machine = &now.machines[id.index()];
    let after = |stimulus| {
        let mut next = now.clone();
        handlers.handle(&mut next, id, stimulus);
        next
    };
    if !machine.is_running() {
        return each(Step::Restart(id), after(Stimulus::Boot));
    }

    let given = machine.inputs_given();
    if (given as usize) < terms.inputs[id.index()].len() {
        each(Step::Input(id, given), after(Stimulus::Input));
    }

    // Timers are sorted by kind, and only the first of each kind can expire.
    let mut previous_kind = None;
    for (index, kind) in (0..).map_while(|index| machine.timer_kind(index)).enumerate() {
        if previous_kind.replace(kind) != Some(kind) && now.left.timers != Some(0) {
            let mut next = after(Stimulus::Timer(index));
            next.left.timers = next.left.timers.map(|left| left - 1);
            each(Step::Fire(id, kind), next);
        }
    }

    let role = &handlers.info().roles[usize::from(terms.config.roles[id.index()])];
    if role.fails && now.left.crashes > 0 {
        let mut next = now.clone();
        next.left.crashes -= 1;
        handlers.crash(&mut next, id);
        each(Step::Crash(id), next);
    }
}

/// The message with this index arrives, is lost, or is duplicated.
fn message_steps(
    handlers: &dyn Handlers,
    now: &AnyConfiguration,
    index: usize,
    each: &mut EachStep,
) {
    let flight @ AnyFlight { id, msg, .. } = &now.flights[index];
    let without_message = || {
        let mut next = now.clone();
        next.flights.remove(index);
        next
    };

    let mut delivered = without_message();
    if now.machines[id.to.index()].is_running() {
        handlers.handle(&mut delivered, id.to, Stimulus::Message(id.from, &**msg));
    }
    each(Step::Deliver(*id), delivered);

    if now.left.drops > 0 {
        let mut next = without_message();
        next.left.drops -= 1;
        each(Step::Drop(*id), next);
    }

    if now.left.duplicates > 0
        && let Some(copy) = flight.copies.checked_add(1)
    {
        let mut next = now.clone();
        next.left.duplicates -= 1;
        next.launch(AnyFlight { id: MessageId { copy, ..*id }, ..flight.clone() });
        // The kernel numbers the copies of a message in turn, so each has to know the last number.
        let is_copy = |other: &&mut AnyFlight| MessageId { copy: id.copy, ..other.id } == *id;
        next.flights.iter_mut().filter(is_copy).for_each(|other| other.copies = copy);
        each(Step::Duplicate(*id), next);
    }
}

/// Runs the safety checks on a configuration, and stores their results in it.
pub(crate) fn apply_checks(
    next: &mut AnyConfiguration,
    probe: &TimeProbe,
    check_at: &dyn Fn(&AnyConfiguration, Time) -> Checked,
) {
    let checked = check_at(next, Time::ZERO);

    // Checks read the time from a field, so only their results can show that they do.
    let result = |checked: &Checked| {
        (checked.memory.as_ref().map(|memory| memory.print()), checked.broken.is_some())
    };
    if probe.repeats_checks() && result(&check_at(next, TimeProbe::LATER)) != result(&checked) {
        TimeProbe::set(&probe.checks);
    }

    next.broken = next.broken.take().or(checked.broken.map(Arc::new));
    if let Some(memory) = checked.memory {
        next.memory = memory;
    }
}
