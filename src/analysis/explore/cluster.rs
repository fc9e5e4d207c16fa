//! A pattern's cluster as a model. Handlers, effects, state diagrams and checks are those of the kernel; only time is
//! missing. A message can arrive at any moment or never, and a timer can expire at any moment after it was set.
//!
//! This module is compiled for each pattern, so it only calls the handlers and the checks.
//! [`any_cluster`](crate::any_cluster) has the steps.
//!
//! # What is not explored
//!
//! Each node has one stream of random numbers, taken from the first path to the configuration. So
//! if a pattern makes random decisions, only one of them is explored. Clocks stand still.
//! Properties of client histories and liveness properties are not checked. Nodes are not paused and
//! links are not cut, but that makes no difference, because messages that never arrive and timers
//! that never expire are included anyway. Disks are never lost. A [`Coverage`](crate::coverage::Coverage) reports what these
//! limits meant for one exploration.

use std::sync::Arc;

use super::any_cluster::{Checked, Handlers, Stimulus, apply_checks};
use super::any_configuration::{AnyConfiguration, AnyFlight, AnyMachine, AnyMemory, typed};
use super::configuration::{Machine, Memory};
use super::coverage::Unchecked;
use super::fingerprint::fingerprint;
use super::terms::Terms;
use kernel::action::Action;
use kernel::clock::Clock;
use kernel::config::Config;
use kernel::effect::{Effect, Effects};
use kernel::ids::{MessageId, NodeId, RecordId};
use kernel::rng::Rng;
use kernel::time::Time;
use pattern::Pattern;
use pattern::declare::{Cause, Check, Cluster, Info, Nodes};
use pattern::handler::{Event, Subject, dispatch};
use pattern::scope::Scope;
use run::entry::{Setup, configure};
use run::exploration::ExplorationOptions;
use slab::Slab;

/// A cluster that gets some inputs, with a budget of timers and faults.
pub struct ClusterModel<P: Pattern> {
    pattern: P,
    terms: Terms,
    /// The inputs of each node, in the order of their texts in `terms`.
    inputs: Vec<Vec<P::Input>>,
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
        Ok(ClusterModel { pattern, terms, inputs })
    }

    /// The event that a stimulus is for a node that has yet to handle it.
    fn event(&self, id: NodeId, machine: &Machine<P>, stimulus: Stimulus) -> Event<'_, P> {
        match stimulus {
            Stimulus::Boot => Event::Boot,
            Stimulus::Input => Event::Input(&self.inputs[id.index()][machine.given as usize]),
            Stimulus::Timer(index) => Event::Timer(machine.timers[index]),
            Stimulus::Message(from, message) => Event::Message(from, P::Msg::clone(typed(message))),
        }
    }

    /// Checks the safety properties after an event of a node.
    fn check(&self, next: &mut AnyConfiguration, id: NodeId, cause: &Cause<P>) {
        apply_checks(next, &self.terms.probe, &|next, now| {
            let memory: &Memory<P> = typed(&*next.memory);
            let mut audit = memory.audit.clone();
            let nodes =
                ClusterNodes { config: &self.terms.config, machines: &next.machines, cause };
            let cluster = Cluster::new(&nodes, id, RecordId::NONE, now);
            self.pattern.observe(&mut audit, &cluster, id);

            let mut checked = Checked::default();
            let runs = cluster.node(id).is_some();
            for index in 0..P::PROPERTIES.len() {
                let property = &P::PROPERTIES[index];
                if let Check::Always(check) = property.check
                    && self.unchecked(index).is_none()
                    && (runs || Scope::<P>::of(index).is_checked_after_crashes())
                    && let Err(failure) = check(&self.pattern, &mut audit, &cluster, id)
                {
                    checked.broken.get_or_insert((property.heading.id, failure.why));
                }
            }

            // Most events do not change the memory of the checks, so configurations share it.
            let print = fingerprint(&audit);
            if print != memory.print {
                checked.memory = Some(Arc::new(Memory::<P> { audit, print }));
            }
            checked
        });
    }
}

impl<P: Pattern> Handlers for ClusterModel<P> {
    fn terms(&self) -> &Terms {
        &self.terms
    }

    fn info(&self) -> &'static Info {
        self.pattern.info()
    }

    fn action(&self, step: Step) -> Action {
        self.terms.action(step, P::INFO.timers)
    }

    fn new_machine(&self, rng: Rng) -> Arc<dyn AnyMachine> {
        let sent = vec![0; self.terms.config.roles.len()];
        let disk = P::Disk::default();
        Machine::<P> { node: None, disk, timers: Vec::new(), given: 0, rng, sent, print: 0 }.seal()
    }

    fn new_memory(&self) -> Arc<dyn AnyMemory> {
        let audit = P::Audit::default();
        Arc::new(Memory::<P> { print: fingerprint(&audit), audit })
    }

    fn handle(&self, next: &mut AnyConfiguration, id: NodeId, stimulus: Stimulus) {
        let mut machine = Machine::<P>::clone(typed(&*next.machines[id.index()]));
        let event = self.event(id, &machine, stimulus);
        match stimulus {
            Stimulus::Timer(index) => _ = kernel::order::remove(&mut machine.timers, index),
            Stimulus::Input => machine.given += 1,
            Stimulus::Boot | Stimulus::Message(..) => {}
        }

        let state_of = |machine: &Machine<P>| Some(self.pattern.state(machine.node.as_ref()?));
        let state_before = state_of(&machine);
        let mut cause = Cause::NONE;
        cause.set(&event);
        let mut effects = Effects::default();
        let mut messages = Slab::new();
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
        let transition = state_before.zip(state_of(&machine));

        // Millions of configurations are in memory at a time, so none should have unused capacity.
        next.flights.reserve_exact(messages.len());
        // Timers are set already. The other effects are for people, or for client histories, which are not checked.
        for effect in &effects.list {
            if let Effect::Send(to, _, parcel) = *effect {
                machine.sent[to.index()] += 1;
                let id = MessageId { from: id, to, nth: machine.sent[to.index()], copy: 0 };
                let message = messages.remove(parcel as usize);
                next.launch(AnyFlight {
                    id,
                    copies: 0,
                    print: fingerprint(&message),
                    msg: Arc::new(message),
                });
            }
        }
        next.machines[id.index()] = machine.seal();

        next.broken = self.terms.judge_handler(id, handled, transition).or(next.broken.take());
        self.check(next, id, &cause);
    }

    fn crash(&self, next: &mut AnyConfiguration, id: NodeId) {
        let mut machine = Machine::<P>::clone(typed(&*next.machines[id.index()]));
        machine.node = None;
        machine.timers.clear();
        next.machines[id.index()] = machine.seal();
        self.check(next, id, &Cause::NONE);
    }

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
}

/// The nodes of a configuration, for the checks.
struct ClusterNodes<'a, P: Pattern> {
    config: &'a Config,
    machines: &'a [Arc<dyn AnyMachine>],
    cause: &'a Cause<P>,
}

impl<P: Pattern> Nodes<P> for ClusterNodes<'_, P> {
    fn count(&self) -> u16 {
        self.machines.len() as u16
    }

    fn node(&self, id: NodeId) -> Option<&P::Node> {
        typed::<Machine<P>>(&*self.machines[id.index()]).node.as_ref()
    }

    fn disk(&self, id: NodeId) -> &P::Disk {
        &typed::<Machine<P>>(&*self.machines[id.index()]).disk
    }

    fn name(&self, id: NodeId) -> &str {
        self.config.names.of(id)
    }

    fn cause(&self) -> Option<&Cause<P>> {
        Some(self.cause)
    }
}
