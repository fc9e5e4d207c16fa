//! Variants: further entries of the catalogue that share the code of a pattern.

use crate::Pattern;
use crate::declare::Info;

/// A pattern with another default value, which the catalogue lists under its own name.
pub trait Variant {
    /// The pattern whose code it uses.
    type Pattern: Pattern;
    /// Its id, name, family and documentation.
    const INFO: &'static Info;
    /// Its default value. [`Pattern::info`] of that value is what its runs report.
    fn pattern() -> Self::Pattern;
}
