//! A pattern in the list of all patterns, without its types. The page, the command line and the
//! search use patterns only through this type.

use std::marker::PhantomData;

use crate::Run;
use crate::Sim;
use kernel::action::{LinkSettings, Timed};
use kernel::demand::{self, Demand};
use kernel::ids::{Names, NodeId, Seed};
use pattern::declare::{Info, InputSpec, Param, StatementError, StatementSpec};
use pattern::dyn_pattern::DynPattern;
use pattern::editor::Editor;
use pattern::language::Language;
use pattern::names::names;
use pattern::unused::warnings;
use pattern::value::{ParamKind, Value};
use pattern::{InputKind, Pattern, Variant};

pub use pattern::declare::SafeguardInfo;

/// A pattern in the list of all patterns.
pub struct Entry {
    /// The declaration of the pattern.
    pub info: &'static Info,
    /// The declaration for a setup, whose statements may declare the nodes.
    pub info_for: fn(&Setup) -> &'static Info,
    /// The statements that only its scenarios have.
    pub statements: &'static [StatementSpec],
    /// Reads these statements, and returns them in their canonical form.
    pub read: fn(&[&str]) -> Result<Vec<String>, StatementError>,
    /// How people edit them without writing them.
    pub editor: Option<&'static Editor>,
    /// The language of these statements, if it is a design.
    pub language: Option<&'static dyn Language>,
    /// The inputs that its nodes accept.
    pub inputs: &'static [InputSpec],
    /// Its parameters with their defaults.
    pub params: fn() -> Vec<ParamInfo>,
    /// Its safeguards.
    pub safeguards: fn() -> Vec<SafeguardInfo>,
    /// The ids and names of its properties for a setup.
    pub properties: fn(&Setup) -> Vec<(&'static str, &'static str)>,
    /// The names of the nodes for a setup; the error says what is wrong with the parameters.
    pub names: fn(&Setup) -> Result<Names, String>,
    /// Checks an input to a node; the error says what was expected.
    pub check_input: fn(&Setup, NodeId, &str) -> Result<(), String>,
    /// Starts a run at time zero.
    pub start: fn(&Setup) -> Result<Box<dyn Sim>, String>,
}

/// A parameter, without the types of the pattern.
#[derive(Clone, Copy, Debug)]
pub struct ParamInfo {
    /// Its key in scenarios.
    pub key: &'static str,
    /// Its name on the page.
    pub label: &'static str,
    /// What it does.
    pub help: &'static str,
    /// The type and range of its values.
    pub kind: ParamKind,
    /// Its default.
    pub default: Value,
}

/// Everything that determines a run, except for the pattern.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Setup {
    /// Parameters that differ from their defaults, by key.
    pub params: Vec<(&'static str, Value)>,
    /// The statements that only this pattern has, in their canonical form.
    pub statements: Vec<String>,
    /// The ids of the safeguards that are switched off.
    pub without: Vec<&'static str>,
    /// The default settings of links.
    pub network: LinkSettings,
    /// The seed of all random numbers.
    pub seed: Seed,
    /// The actions, in order of time.
    pub actions: Vec<Timed>,
}

impl Entry {
    /// The entry for a pattern.
    pub const fn of<P: Pattern>() -> Entry {
        Entry::of_variant::<Original<P>>()
    }

    /// The entry for a variant of a pattern.
    pub const fn of_variant<V: Variant>() -> Entry {
        Entry {
            info: V::INFO,
            info_for: |setup| info(&mut V::pattern(), V::INFO, setup),
            statements: V::Pattern::STATEMENTS,
            read: |statements| Pattern::read(&mut V::pattern(), statements),
            editor: V::Pattern::EDITOR,
            language: V::Pattern::LANGUAGE,
            inputs: V::Pattern::INPUTS,
            params: || params(&mut V::pattern()),
            safeguards: || safeguards(&mut V::pattern()),
            properties: |setup| properties(&mut V::pattern(), setup),
            names: |setup| node_names(&mut V::pattern(), setup),
            check_input: |setup, node, text| check_input(&mut V::pattern(), setup, node, text),
            start: |setup| start(&mut V::pattern(), setup),
        }
    }

    /// The language of its statements, if it has one.
    pub fn language(&self) -> Option<&'static dyn Language> {
        self.language
    }
}

/// A pattern with its own default value.
struct Original<P>(PhantomData<P>);

impl<P: Pattern> Variant for Original<P> {
    type Pattern = P;
    const INFO: &'static Info = P::INFO;

    #[inline(always)]
    fn pattern() -> P {
        P::default()
    }
}

/// Starts a run. This is compiled once for all patterns.
#[inline(never)]
fn start(pattern: &mut dyn DynPattern, setup: &Setup) -> Result<Box<dyn Sim>, String> {
    let remarks = set_up(pattern, setup)?;
    let config = crate::run::config(pattern);
    let protocol = pattern.instance(&config);
    let mut run = Run::begin(pattern, config, protocol, setup)?;
    run.remarks = remarks;
    run.warn(warnings(pattern, &setup.params, &setup.without));
    Ok(Box::new(run))
}

/// Creates a pattern from the parameters and safeguards of a setup.
pub fn configure<P: Pattern>(setup: &Setup) -> Result<P, String> {
    let mut pattern = P::default();
    set_up(&mut pattern, setup)?;
    Ok(pattern)
}

/// Sets the parameters and safeguards of a setup, and returns a remark on each that had to be changed.
fn set_up(pattern: &mut dyn DynPattern, setup: &Setup) -> Result<Vec<String>, String> {
    let id = pattern.info().id;
    let unknown = |what, name| format!("{id} has no {what} “{name}”");
    for (key, value) in &setup.params {
        let mut keys = (0..).map_while(|index| Some(pattern.param(index)?.0.key));
        let index = keys.position(|known| known == *key);
        let index = index.ok_or_else(|| unknown("parameter", key))?;
        if let Some((param, field)) = pattern.param(index) {
            field.set(param.kind, *value);
        }
    }
    for id in &setup.without {
        let mut ids = (0..).map_while(|index| Some(pattern.safeguard(index)?.0.id));
        let index = ids.position(|known| known == *id);
        let index = index.ok_or_else(|| unknown("safeguard", id))?;
        if let Some((_, is_on)) = pattern.safeguard(index) {
            *is_on = false;
        }
    }
    if !setup.statements.is_empty() {
        let statements: Vec<&str> = setup.statements.iter().map(String::as_str).collect();
        pattern.read(&statements).map_err(|mistake| mistake.message)?;
    }
    let remarks = pattern.adjust_params();
    pattern.validate().map(|()| remarks)
}

fn info(pattern: &mut dyn DynPattern, usual: &'static Info, setup: &Setup) -> &'static Info {
    set_up(pattern, setup).map_or(usual, |_| pattern.info())
}

fn params(pattern: &mut dyn DynPattern) -> Vec<ParamInfo> {
    let param = |index| {
        let (Param { key, label, help, kind }, field) = pattern.param(index)?;
        Some(ParamInfo { key, label, help, kind: *kind, default: field.get(*kind) })
    };
    (0..).map_while(param).collect()
}

fn safeguards(pattern: &mut dyn DynPattern) -> Vec<SafeguardInfo> {
    (0..).map_while(|index| Some(*pattern.safeguard(index)?.0)).collect()
}

fn properties(pattern: &mut dyn DynPattern, setup: &Setup) -> Vec<(&'static str, &'static str)> {
    // A setup with a mistake has the properties of the pattern.
    let _ = set_up(pattern, setup);
    pattern.headings().iter().map(|heading| (heading.id, heading.name)).collect()
}

fn node_names(pattern: &mut dyn DynPattern, setup: &Setup) -> Result<Names, String> {
    set_up(pattern, setup)?;
    Ok(names(pattern.info().roles, &pattern.topology()))
}

fn check_input(
    pattern: &mut dyn DynPattern,
    setup: &Setup,
    node: NodeId,
    text: &str,
) -> Result<(), String> {
    set_up(pattern, setup)?;
    let Some(demand) = Demand::of(text) else {
        return demand::check_input(text, &|input| pattern.check_input(node, input));
    };
    if pattern.language().is_some() {
        return Err("A design states its traffic with “load”".into());
    }

    demand::check_input(text, &|request| pattern.check_input(node, request))?;
    let faults = pattern.fault_model();
    match demand.requests.iter().find(|input| faults.input_kind(node, input) != InputKind::REQUEST)
    {
        Some(input) => {
            Err(format!("“{input}” is a fault or a repair, and users only make requests"))
        }
        None => Ok(()),
    }
}
