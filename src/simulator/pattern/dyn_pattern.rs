//! A pattern without its types, before any of its nodes has booted.
//!
//! Code that uses patterns through this trait is compiled once, and not for each pattern.

use kernel::config::{Config, PropertyInfo};
use kernel::history::HistoryChecker;
use kernel::ids::NodeId;

use crate::Pattern;
use crate::declare::{Check, Edge, Info, Param, SafeguardInfo, StatementError};
use crate::fault_model::FaultModel;
use crate::instance::{ErasedPattern, Instance};
use crate::language::Language;
use crate::unused::Unused;
use crate::value::Slot;
use crate::view::collect;

/// What setups and runs need of a pattern. Methods without a comment are those of [`Pattern`].
pub trait DynPattern {
    /// The parameter with this index, and its field.
    fn param(&mut self, index: usize) -> Option<(&'static Param, Slot<'_>)>;
    /// The safeguard with this index, and its field.
    fn safeguard(&mut self, index: usize) -> Option<(&'static SafeguardInfo, &mut bool)>;
    /// Checks an input to a node; the error says what is wrong.
    fn check_input(&self, node: NodeId, text: &str) -> Result<(), String>;
    /// The history checkers, each with the index of its property.
    fn judges(&self) -> Vec<(usize, Box<dyn HistoryChecker>)>;
    /// Its nodes in a run, before they boot.
    fn instance(&self, config: &Config) -> Box<dyn ErasedPattern>;
    /// Its fault model with these parameters.
    fn fault_model(&self) -> FaultModel;
    /// [`Pattern::UNUSED`].
    fn unused(&self) -> &'static [Unused];
    /// [`Pattern::allows`].
    fn allows_transition(&self, role: u8, edge: &Edge) -> bool;
    /// [`Pattern::adjust`].
    fn adjust_params(&mut self) -> Vec<String>;
    /// [`Pattern::LANGUAGE`].
    fn language(&self) -> Option<&'static dyn Language>;

    fn read(&mut self, statements: &[&str]) -> Result<Vec<String>, StatementError>;
    fn info(&self) -> &'static Info;
    fn headings(&self) -> Vec<PropertyInfo>;
    fn validate(&self) -> Result<(), String>;
    fn topology(&self) -> Vec<u16>;
    fn label(&self, node: NodeId) -> Option<&'static str>;
}

impl<P: Pattern> DynPattern for P {
    fn param(&mut self, index: usize) -> Option<(&'static Param, Slot<'_>)> {
        let param = P::PARAMS.get(index)?;
        Some((&param.about, (param.field)(self)))
    }

    fn safeguard(&mut self, index: usize) -> Option<(&'static SafeguardInfo, &mut bool)> {
        let safeguard = P::SAFEGUARDS.get(index)?;
        Some((&safeguard.about, (safeguard.field)(self)))
    }

    fn check_input(&self, node: NodeId, text: &str) -> Result<(), String> {
        self.accepts(node, &self.parse_input(text)?)
    }

    fn judges(&self) -> Vec<(usize, Box<dyn HistoryChecker>)> {
        let properties = P::PROPERTIES.iter().enumerate();
        collect(properties.filter_map(|(index, property)| match property.check {
            Check::History(checker) => Some((index, checker())),
            Check::Always(_) | Check::Eventually { .. } => None,
        }))
    }

    fn instance(&self, config: &Config) -> Box<dyn ErasedPattern> {
        Box::new(Instance::new(self.clone(), config))
    }

    fn fault_model(&self) -> FaultModel {
        FaultModel::of(self)
    }

    fn adjust_params(&mut self) -> Vec<String> {
        self.adjust()
    }

    fn unused(&self) -> &'static [Unused] {
        P::UNUSED
    }

    fn allows_transition(&self, role: u8, edge: &Edge) -> bool {
        self.allows(role, edge)
    }

    fn language(&self) -> Option<&'static dyn Language> {
        P::LANGUAGE
    }

    fn read(&mut self, statements: &[&str]) -> Result<Vec<String>, StatementError> {
        Pattern::read(self, statements)
    }

    fn info(&self) -> &'static Info {
        Pattern::info(self)
    }

    fn headings(&self) -> Vec<PropertyInfo> {
        Pattern::headings(self)
    }

    fn validate(&self) -> Result<(), String> {
        Pattern::validate(self)
    }

    fn topology(&self) -> Vec<u16> {
        Pattern::topology(self)
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        Pattern::label(self, node)
    }
}
