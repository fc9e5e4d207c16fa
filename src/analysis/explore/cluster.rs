//! A pattern's cluster as a model: which steps are possible in a configuration, and what they
//! result in. Handlers, effects, state diagrams and checks are those of the kernel; only time is
//! missing. A message can arrive at any moment or never, and a timer can expire at any moment after
//! it was set.
//!
//! # What is not explored
//!
//! Each node has one stream of random numbers, taken from the first path to the configuration. So
//! if a pattern makes random decisions, only one of them is explored. Clocks stand still.
//! Properties of client histories and liveness properties are not checked. Nodes are not paused and
//! links are not cut, but that makes no difference, because messages that never arrive and timers
//! that never expire are included anyway. Disks are never lost. A [`Coverage`] reports what these
//! limits meant for one exploration.

use std::sync::Arc;

use super::configuration::{Configuration, Flight, Machine, Memory};
use super::coverage::{Coverage, TimeProbe, Unchecked};
use super::fingerprint::fingerprint;
use super::model::Model;
use super::terms::Terms;
use kernel::action::Action;
use kernel::clock::Clock;
use kernel::config::Config;
use kernel::effect::{Effect, Effects};
use kernel::ids::{MessageId, NodeId, Numbers, RecordId};
use kernel::rng::{Purpose, Rng};
use kernel::time::Time;
use pattern::declare::{Cause, Check, Cluster, Nodes};
use pattern::handler::{Event, Subject, dispatch};
use pattern::scope::Scope;
use pattern::{HasKind, Pattern};
use run::entry::{Setup, configure};
use run::exploration::ExplorationOptions;
use slab::Slab;

/// A cluster that gets some inputs, with a budget of timers and faults.
pub struct ClusterModel<P: Pattern> {
    pattern: P,
    terms: Terms,
    /// The inputs of each node, in the order of their texts in `terms`.
    inputs: Vec<Vec<P::Input>>,
    pub(crate) probe: Arc<TimeProbe>,
}

/// A step from one configuration to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// A node gets its next input; the number is its index.
    Input(NodeId, u32),
    /// A timer of this kind expires at a node: the one that was set first.
    Fire(NodeId, u8),
    /// A message arrives. If its receiver is down, it is lost.
    Deliver(MessageId),
    /// A node crashes.
    Crash(NodeId),
    /// A node that is down boots.
    Restart(NodeId),
    /// A message is lost.
    Drop(MessageId),
    /// A message is duplicated.
    Duplicate(MessageId),
}

impl<P: Pattern> ClusterModel<P> {
    /// Creates the model from the inputs of a setup. Its other actions, its network and all times
    /// are ignored. The error says what is wrong with it.
    pub fn new(setup: &Setup, question: &ExplorationOptions) -> Result<ClusterModel<P>, String> {
        let pattern: P = configure(setup)?;
        let config = run::config(&pattern);
        let mut inputs = vec![Vec::new(); config.roles.len()];
        let terms = Terms::new(config, setup, question, &mut |node, text| {
            inputs[node.index()].push(pattern.parse_input(text)?);
            Ok(())
        })?;
        Ok(ClusterModel { pattern, terms, inputs, probe: Arc::default() })
    }

    /// The properties that it checks, and those that it does not.
    pub(crate) fn coverage(&self) -> Coverage {
        self.terms.coverage(&|index| self.unchecked(index))
    }

    /// The action that has the same effect in a run.
    pub fn action(&self, step: Step) -> Action {
        self.terms.action(step, P::INFO.timers)
    }

    /// A node handles an event, together with all immediate effects.
    fn after(&self, before: &Configuration<P>, id: NodeId, event: Event<P>) -> Configuration<P> {
        let mut next = before.clone();
        let mut machine = Machine::clone(&next.machines[id.index()]);
        let state = machine.node.as_ref().map(|node| self.pattern.state(node));
        if let Event::Timer(timer) = event {
            machine.timers.retain(|other| *other != timer);
            next.left.timers = next.left.timers.map(|left| left - 1);
        }
        if let Event::Input(_) = event {
            machine.given += 1;
        }
        let (booting, cause) = (matches!(event, Event::Boot), Cause::of(&event));
        let (mut effects, mut messages) = (Effects::default(), Slab::new());
        let subject = Subject {
            id,
            node: &mut machine.node,
            disk: &mut machine.disk,
            timers: &mut machine.timers,
            clock: &Clock::TRUE,
            at: Time::ZERO,
            rng: &mut machine.rng,
            numbers: &mut next.numbers,
            messages: &mut messages,
            effects: &mut effects,
        };
        let handled = dispatch(&self.pattern, &self.terms.config, subject, event);
        if handled.has_read_clock {
            TimeProbe::set(&self.probe.handlers);
        }
        let moved = machine.node.as_ref().map(|node| self.pattern.state(node));
        let transition = state.zip(moved).filter(|_| !booting);
        if let Some(violation) = self.terms.handler_violation(id, handled.bug, transition) {
            next.broken = Some(violation);
        }
        // Millions of configurations are in memory at a time, so none should have unused capacity.
        next.flights.reserve_exact(messages.len());
        // The other effects are for people, for charts and traces, or for client histories, which are not
        // checked. Timers are set already.
        for effect in effects.list {
            if let Effect::Send(to, _, parcel) = effect {
                let sent = &mut machine.sent[to.index()];
                *sent += 1;
                let id = MessageId { from: id, to, nth: *sent, copy: 0 };
                next.launch(Flight::new(id, messages.remove(parcel as usize)));
            }
        }
        machine.update_fingerprint();
        next.machines[id.index()] = Arc::new(machine);
        self.check(&mut next, id, &cause);
        next
    }

    /// Checks the safety properties after an event of a node.
    fn check(&self, next: &mut Configuration<P>, id: NodeId, cause: &Cause<P>) {
        let (audit, broken) = self.check_at(next, id, cause, Time::ZERO);
        let print = fingerprint(&audit);
        // Checks read the time from a field, so only their results can show that they do.
        if self.probe.repeats_checks() {
            let (later, broken_later) = self.check_at(next, id, cause, TimeProbe::LATER);
            if fingerprint(&later) != print || broken_later.is_some() != broken.is_some() {
                TimeProbe::set(&self.probe.checks);
            }
        }
        next.broken = next.broken.take().or(broken.map(Arc::new));
        // Most events do not change the memory of the checks, so configurations share it.
        if print != next.memory.print {
            next.memory = Arc::new(Memory { audit, print });
        }
    }

    /// The memory of the checks after an event at a time, and the first violated property with the reason.
    fn check_at(
        &self,
        next: &Configuration<P>,
        id: NodeId,
        cause: &Cause<P>,
        now: Time,
    ) -> (P::Audit, Option<(&'static str, String)>) {
        let (mut audit, mut broken) = (next.memory.audit.clone(), None);
        let node_group =
            ClusterNodes { config: &self.terms.config, machines: &next.machines, cause };
        let cluster = Cluster::new(&node_group, id, RecordId::NONE, now);
        self.pattern.observe(&mut audit, &cluster, id);
        let runs = cluster.node(id).is_some();
        let is_due = |index: usize| runs || Scope::<P>::of(index).is_checked_after_crashes();
        let indexes =
            (0..P::PROPERTIES.len()).filter(|it| self.unchecked(*it).is_none() && is_due(*it));
        for property in indexes.map(|index| &P::PROPERTIES[index]) {
            let Check::Always(check) = property.check else { continue };
            if let Err(suspicion) = check(&self.pattern, &mut audit, &cluster, id) {
                broken.get_or_insert((property.heading.id, suspicion.why));
            }
        }
        (audit, broken)
    }

    /// Why a property is not checked; `None` if it is.
    fn unchecked(&self, index: usize) -> Option<Unchecked> {
        let property = &P::PROPERTIES[index];
        match property.check {
            _ if Scope::of(index).inapplicable(&self.pattern).is_some() => {
                Some(Unchecked::NotApplicable)
            }
            Check::Eventually { .. } => Some(Unchecked::Liveness),
            Check::History(_) => Some(Unchecked::History),
            Check::Always(_) => self.terms.excludes(index, property.heading.id),
        }
    }

    /// The configuration without one message.
    fn without(&self, before: &Configuration<P>, index: usize) -> (Configuration<P>, Flight<P>) {
        let mut next = before.clone();
        let flight = next.flights.remove(index);
        (next, flight)
    }

    fn crash(&self, before: &Configuration<P>, id: NodeId) -> Configuration<P> {
        let mut next = before.clone();
        next.left.crashes -= 1;
        let mut machine = Machine::clone(&next.machines[id.index()]);
        machine.node = None;
        machine.timers.clear();
        machine.update_fingerprint();
        next.machines[id.index()] = Arc::new(machine);
        self.check(&mut next, id, &Cause::NONE);
        next
    }

    fn deliver(&self, before: &Configuration<P>, index: usize) -> Configuration<P> {
        let (next, flight) = self.without(before, index);
        let MessageId { from, to, .. } = flight.id;
        if next.machines[to.index()].node.is_none() {
            return next;
        }
        self.after(&next, to, Event::Message(from, P::Msg::clone(&flight.msg)))
    }

    /// Sends a copy of a message. All copies in flight know the total number.
    fn duplicate(&self, before: &Configuration<P>, index: usize) -> Option<Configuration<P>> {
        let mut next = before.clone();
        next.left.duplicates -= 1;
        let original = &before.flights[index];
        let identity = |id: MessageId| (id.from, id.to, id.nth);
        let same = |flight: &&mut Flight<P>| identity(flight.id) == identity(original.id);
        let copies = before.flights.iter().filter(|it| identity(it.id) == identity(original.id));
        let copy = copies.map(|it| it.copies).max()?.checked_add(1)?;
        next.flights.iter_mut().filter(same).for_each(|flight| flight.copies = copy);
        let id = MessageId { copy, ..original.id };
        next.launch(Flight { id, copies: copy, ..original.clone() });
        Some(next)
    }

    /// The possible steps of nodes: inputs, timers, crashes and restarts.
    fn node_steps(&self, now: &Configuration<P>, each: &mut dyn FnMut(Step, Configuration<P>)) {
        for (id, machine) in self.terms.config.names.ids().zip(&now.machines) {
            if machine.node.is_none() {
                each(Step::Restart(id), self.after(now, id, Event::Boot));
                continue;
            }
            if let Some(input) = self.inputs[id.index()].get(machine.given as usize) {
                let next = self.after(now, id, Event::Input(input));
                each(Step::Input(id, machine.given), next);
            }
            let timers = machine.due();
            for timer in timers.filter(|_| now.left.timers != Some(0)) {
                let kind = timer.kind();
                each(Step::Fire(id, kind), self.after(now, id, Event::Timer(timer)));
            }
            let role = &self.pattern.info().roles[usize::from(self.terms.config.roles[id.index()])];
            if role.fails && now.left.crashes > 0 {
                each(Step::Crash(id), self.crash(now, id));
            }
        }
    }

    /// The possible steps of messages in flight.
    fn message_steps(&self, now: &Configuration<P>, each: &mut dyn FnMut(Step, Configuration<P>)) {
        for (index, flight) in now.distinct_flights() {
            each(Step::Deliver(flight.id), self.deliver(now, index));
            if now.left.drops > 0 {
                let (mut next, _) = self.without(now, index);
                next.left.drops -= 1;
                each(Step::Drop(flight.id), next);
            }
            if now.left.duplicates > 0
                && let Some(next) = self.duplicate(now, index)
            {
                each(Step::Duplicate(flight.id), next);
            }
        }
    }
}

impl<P: Pattern> Model for ClusterModel<P> {
    type State = Configuration<P>;
    type Step = Step;

    /// All nodes have booted, one after the other.
    fn initial(&self) -> Vec<Configuration<P>> {
        let nodes = self.terms.config.roles.len();
        let machine = |id| {
            let mut machine = Machine {
                node: None,
                disk: P::Disk::default(),
                timers: Vec::new(),
                given: 0,
                rng: Rng::stream(self.terms.seed, Purpose::Node(id)),
                sent: vec![0; nodes],
                print: 0,
            };
            machine.update_fingerprint();
            Arc::new(machine)
        };
        let audit = P::Audit::default();
        let print = fingerprint(&audit);
        let off = Configuration {
            machines: self.terms.config.names.ids().map(machine).collect(),
            flights: Vec::new(),
            left: self.terms.budget,
            memory: Arc::new(Memory { audit, print }),
            numbers: Numbers::default(),
            broken: None,
        };
        let booted = self.terms.config.names.ids();
        vec![booted.fold(off, |before, id| self.after(&before, id, Event::Boot))]
    }

    fn successors(&self, now: &Configuration<P>, mut each: impl FnMut(Step, Configuration<P>)) {
        self.node_steps(now, &mut each);
        self.message_steps(now, &mut each);
    }

    fn broken(&self, state: &Configuration<P>) -> Option<&'static str> {
        state.broken.as_ref().map(|broken| broken.0)
    }
}

/// The nodes of a configuration, for the checks.
struct ClusterNodes<'a, P: Pattern> {
    config: &'a Config,
    machines: &'a [Arc<Machine<P>>],
    cause: &'a Cause<P>,
}

impl<P: Pattern> Nodes<P> for ClusterNodes<'_, P> {
    fn count(&self) -> u16 {
        self.machines.len() as u16
    }

    fn node(&self, id: NodeId) -> Option<&P::Node> {
        self.machines[id.index()].node.as_ref()
    }

    fn disk(&self, id: NodeId) -> &P::Disk {
        &self.machines[id.index()].disk
    }

    fn name(&self, id: NodeId) -> &str {
        self.config.names.of(id)
    }

    fn cause(&self) -> Option<&Cause<P>> {
        Some(self.cause)
    }
}
