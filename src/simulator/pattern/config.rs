//! Creates the kernel's configuration of a run from the declaration of a pattern.

use kernel::action::Action;
use kernel::config::{Config, PropertyInfo};
use kernel::ids::Names;
use kernel::narrate::{Machine, Vocabulary};

use crate::Pattern;
use crate::declare::{Info, Role};
use crate::dyn_pattern::DynPattern;
use crate::names::names;
use crate::view::collect;

/// The configuration of a run without actions. `write_action` writes actions in the syntax of scenarios.
pub fn config(pattern: &dyn DynPattern, write_action: fn(&Action, &Names) -> String) -> Config {
    let (info, counts) = (pattern.info(), pattern.topology());
    let vocabulary = vocabulary(info, write_action);
    Config::new(vocabulary, pattern.headings(), names(info.roles, &counts), &counts)
}

/// The properties of a pattern without their checks.
pub fn headings<P: Pattern>() -> Vec<PropertyInfo> {
    collect(P::PROPERTIES.iter().map(|property| property.heading))
}

/// The names from the declaration.
fn vocabulary(info: &Info, write_action: fn(&Action, &Names) -> String) -> Vocabulary {
    let machine = |role: &Role| Machine {
        states: role.diagram.states.iter().map(|state| state.name).collect(),
        moves: role.diagram.edges.iter().map(|edge| (edge.from, edge.to)).collect(),
    };
    Vocabulary {
        protocol: info.id,
        messages: info.messages.iter().map(|kind| kind.name).collect(),
        timers: info.timers.iter().map(|kind| kind.name).collect(),
        metrics: info.metrics.iter().map(|metric| (metric.name, metric.unit)).collect(),
        machines: info.roles.iter().map(machine).collect(),
        write_action,
    }
}
