//! The properties that a scenario requires. Nothing excuses them: neither a known limitation nor the fault model.
//!
//! A requirement changes verdicts, never records. Requirements are kept among the statements of a [`Setup`], so whatever
//! copies, compares or lists those covers them too. Only [`required`] and [`store`] know their form, and only patterns
//! without statements of their own take them.

use crate::entry::Setup;
use kernel::config::Config;
use kernel::verdicts::{PropertySet, only};

const PREFIX: &str = "require ";

/// Replaces the required properties.
pub fn store<'a>(setup: &mut Setup, ids: impl IntoIterator<Item = &'a str>) {
    setup.statements = ids.into_iter().map(|id| [PREFIX, id].concat()).collect();
}

/// The ids of the required properties.
pub fn required(setup: &Setup) -> impl Iterator<Item = &str> {
    setup.statements.iter().filter_map(|line| line.strip_prefix(PREFIX))
}

/// Whether the property with this id is required.
pub fn is_required(setup: &Setup, id: &str) -> bool {
    required(setup).any(|required| required == id)
}

/// Turns the required limitations into guarantees, and returns all required properties.
pub fn impose(setup: &Setup, config: &mut Config) -> PropertySet {
    let mut required = 0;
    for (index, property) in config.properties.iter_mut().enumerate() {
        if is_required(setup, property.id) {
            property.limit = None;
            required |= only(index);
        }
    }
    required
}
