//! What a model of a cluster takes from its setup and its options, apart from the types of its pattern.
//!
//! [`ClusterModel`](crate::cluster::ClusterModel) is compiled for each pattern. This part is compiled once.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use crate::cluster::Step;
use crate::coverage::{Coverage, TimeProbe, Unchecked};
use kernel::action::Action;
use kernel::config::Config;
use kernel::demand::Demand;
use kernel::ids::{NodeId, Seed};
use pattern::declare::TimerKind;
use pattern::handler::Handled;
use run::condition::DIAGRAMS;
use run::entry::Setup;
use run::exploration::{Budget, ExplorationOptions};

pub(crate) struct Terms {
    pub config: Config,
    pub seed: Seed,
    pub budget: Budget,
    /// The texts of each node's inputs, in order.
    pub inputs: Vec<Vec<String>>,
    /// The id of the property to check; `None` for all that the pattern guarantees.
    only: Option<&'static str>,
    pub probe: TimeProbe,
}

impl Terms {
    /// Takes the inputs of a setup, each of which has to pass `accept`.
    pub fn new(
        mut config: Config,
        setup: &Setup,
        options: &ExplorationOptions,
        accept: &mut dyn FnMut(NodeId, &str) -> Result<(), String>,
    ) -> Result<Terms, String> {
        run::requirements::impose(setup, &mut config);

        let mut inputs = vec![Vec::new(); config.roles.len()];
        for timed in &setup.actions {
            let Action::Input(node, text) = &timed.action else { continue };
            if Demand::of(text).is_some() {
                return Err(
                    "A demand has no end, so it cannot be explored: give single inputs".into()
                );
            }
            let given = inputs.get_mut(node.index());
            given.ok_or_else(|| format!("there is no node {}", node.0))?.push(text.clone());
            accept(*node, text)?;
        }
        Ok(Terms {
            config,
            seed: setup.seed,
            budget: options.budget,
            inputs,
            only: options.only,
            probe: TimeProbe::default(),
        })
    }

    /// Why the safety property with this index is not checked; `None` if it is.
    pub fn excludes(&self, index: usize, id: &str) -> Option<Unchecked> {
        match self.only {
            Some(only) => (id != only).then_some(Unchecked::NotSelected),
            None => self.config.properties.get(index)?.limit.map(|_| Unchecked::KnownLimitation),
        }
    }

    /// What the exploration has covered so far.
    pub fn coverage(&self, unchecked: &dyn Fn(usize) -> Option<Unchecked>) -> Coverage {
        let mut coverage = Coverage {
            handlers_read_clocks: self.probe.handlers.load(Relaxed),
            checks_read_time: self.probe.checks.load(Relaxed),
            ..Coverage::default()
        };
        for (index, heading) in self.config.properties.iter().enumerate() {
            match unchecked(index) {
                None => coverage.checked.push(heading.id),
                Some(reason) => coverage.unchecked.push((heading.id, reason)),
            }
        }
        coverage
    }

    /// The action that has the same effect as a step in a run.
    pub fn action(&self, step: Step, timers: &[TimerKind]) -> Action {
        match step {
            Step::Input(node, index) => {
                Action::Input(node, self.inputs[node.index()][index as usize].clone())
            }
            Step::Fire(node, kind) => Action::Fire(node, timers[usize::from(kind)].name),
            Step::Deliver(id) => Action::Deliver(id),
            Step::Crash(node) => Action::Crash(vec![node]),
            Step::Restart(node) => Action::Restart(vec![node]),
            Step::Drop(id) => Action::Drop(id),
            Step::Duplicate(id) => Action::Duplicate(id),
        }
    }

    /// Notes whether a handler has read a clock. Returns the violation, if it has reported a bug or made a transition that its diagram lacks.
    pub fn judge_handler(
        &self,
        node: NodeId,
        handled: Handled,
        transition: Option<(u8, u8)>,
    ) -> Option<Arc<(&'static str, String)>> {
        if handled.has_read_clock {
            TimeProbe::set(&self.probe.handlers);
        }
        let undeclared = || {
            let (from, to) = transition.filter(|(from, to)| from != to)?;
            self.config.undeclared(node, from, to)
        };
        let reason =
            handled.bug.map(|bug| self.config.describe_bug(node, bug)).or_else(undeclared)?;
        self.only.is_none_or(|only| only == DIAGRAMS).then(|| Arc::new((DIAGRAMS, reason)))
    }
}
