//! What a comparison begins with, in the page, in its picture and on the command line: what the second scenario
//! changes, and what effect that has.

mod changes;
mod effects;

pub use changes::changes;
pub(crate) use changes::lacking;
pub use effects::{Outcome, effects};

/// The first of some clauses, and how many more there are.
pub fn brief(clauses: &[String], most: usize) -> String {
    match clauses.split_at_checked(most) {
        Some((shown, rest @ [_, ..])) => format!("{} (and {} more)", shown.join("; "), rest.len()),
        _ => clauses.join("; "),
    }
}
