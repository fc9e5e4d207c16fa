//! Rewrites the statements of older versions, so that they keep their meaning.
//!
//! Each step leads to the next version, and spells out the defaults that differ there. Lines keep their indexes, so
//! errors are reported where the author sees them. Nothing after the upgrade knows the version of a text.

mod calls;
pub(super) mod changes;
mod processes;
mod respell;
mod stores;
mod version_1;
mod version_2;

pub use version_1::from_version_1;
pub use version_2::{from_version_2, old_defaults, warnings, without_old_defaults};
