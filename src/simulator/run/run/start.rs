//! The ways to start a run.

use std::cell::OnceCell;
use std::rc::Rc;

use super::origin::{Booted, Origin};
use super::seek::SPACING;
use super::{Run, config};
use crate::Sim;
use crate::checkpoint::Checkpoint;
use crate::entry::Setup;
use kernel::config::Config;
use kernel::time::Time;
use pattern::Pattern;
use pattern::bugs::Mutation;
use pattern::dyn_pattern::DynPattern;
use pattern::instance::{ErasedPattern, Instance};
use pattern::labels::called;

impl Run {
    /// Starts a run at time zero; the error says which action is invalid.
    pub fn start<P: Pattern>(pattern: P, setup: &Setup) -> Result<Run, String> {
        Run::start_with(pattern, setup, Vec::new())
    }

    /// Starts a run whose nodes boot from the given disks, in the order of their ids.
    pub fn start_with<P: Pattern>(
        mut pattern: P,
        setup: &Setup,
        disks: Vec<P::Disk>,
    ) -> Result<Run, String> {
        let config = config(&pattern);
        let protocol = Instance::new(pattern.clone(), &config).with_disks(disks);
        Run::begin(&mut pattern, config, Box::new(protocol), setup)
    }

    /// Starts a run with a planted bug.
    pub fn start_mutated<P: Pattern>(
        mut pattern: P,
        setup: &Setup,
        mutation: &'static Mutation<P>,
    ) -> Result<Run, String> {
        let config = config(&pattern);
        let protocol = Instance::new(pattern.clone(), &config).with_mutation(mutation);
        Run::begin(&mut pattern, config, Box::new(protocol), setup)
    }

    /// Computes the run up to the cursor again, if a function changes what is observed from its start.
    pub(super) fn restart_if(&mut self, change: fn(&mut Checkpoint) -> bool) -> Result<(), String> {
        let mut start = Checkpoint::clone(&self.checkpoints[0]);
        if !change(&mut start) {
            return Ok(());
        }
        self.checkpoints = vec![Rc::new(start.clone())];
        self.here = start;
        self.forget_future();
        self.seek(self.cursor)
    }

    /// Adds the remarks about settings without effect.
    pub(crate) fn warn(&mut self, warnings: Vec<String>) {
        self.remarks.extend_from_slice(&warnings);
        self.warnings = warnings;
    }

    pub(crate) fn begin(
        pattern: &mut dyn DynPattern,
        mut config: Config,
        protocol: Box<dyn ErasedPattern>,
        setup: &Setup,
    ) -> Result<Run, String> {
        let info = pattern.info();
        let required = crate::requirements::impose(setup, &mut config);
        let called = called(&config.names, pattern);
        config.set_actions(setup.actions.clone(), &|text| protocol.check_input(text))?;
        let fault_model = pattern.fault_model();
        config.beyond = fault_model.first_outside(setup.network, &config.actions).map(|(at, _)| at);
        let off = |index| pattern.safeguard(index).map(|(it, is_on)| (!*is_on).then_some(it.name));
        let without = (0..).map_while(off).flatten().collect();
        let origin = Rc::new(Origin { protocol, judges: pattern.judges(), seed: setup.seed });
        let epoch = origin.epoch(&config, setup.network);
        let Booted { here, trace, boots } = origin.boot(&config, setup.network, epoch);
        let spacing = SPACING.max(4 * config.roles.len() as u32);
        let allowed = |role: usize| {
            let declared = info.roles[role].diagram.edges.iter();
            declared.filter(|edge| pattern.allows_transition(role as u8, edge)).collect()
        };
        Ok(Run {
            info,
            language: pattern.language(),
            config,
            called,
            fault_model,
            transitions: Rc::new((0..info.roles.len()).map(allowed).collect()),
            origin,
            epoch,
            reseeds: Vec::new(),
            controls: OnceCell::new(),
            warnings: Vec::new(),
            without,
            required,
            remarks: Vec::new(),
            labels: OnceCell::new(),
            checkpoints: vec![Rc::new(here.clone())],
            ahead: None,
            near: Vec::new(),
            here,
            trace,
            samples: Vec::new(),
            cursor: Time::ZERO,
            spacing,
            boots,
            cached_lines: Vec::new(),
            are_lines_read: false,
        })
    }
}
