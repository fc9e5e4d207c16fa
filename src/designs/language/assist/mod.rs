//! What a text editor needs to know of a design that is being typed: highlighting, errors, completion and
//! indentation, and which block a line belongs to. The text can be anything. Positions are in bytes.

mod complete;
mod declare;
mod diagnostics;
mod outline;
mod steps;
mod tokens;

#[cfg(test)]
mod tests;

pub use complete::completions;
pub use diagnostics::diagnostics;
pub use outline::{indentation, part_at, position_of};
pub use tokens::tokens;
