//! The text of a design: [`parse`] reads statements into a [`tree::Tree`], and [`print()`] writes their
//! canonical form.
//!
//! There are no reserved words, only positions: a store can be called `service`, and a fact `exactly`. The one
//! exception is that a variable cannot have the name of a word that may follow an expression.

mod backends;
pub(crate) mod calls;
mod claims;
pub(crate) mod decisions;
mod lines;
mod normalise;
mod options;
pub mod print;
mod reader;
mod requests;
mod scan;
pub mod settings;
mod statements;
mod steps;
pub mod tables;
pub mod tree;
pub(crate) mod units;
pub mod upgrade;
pub mod values;
pub mod version;
pub mod walk;

#[cfg(test)]
mod tests;

pub(crate) use lines::{closing_marks, comment_start};
pub(crate) use normalise::normalise;
pub use print::print;
pub(crate) use reader::keyword_of;
pub(crate) use scan::check_name;
pub use statements::STATEMENTS;

use pattern::diagnostic::Located;
use tree::Tree;

/// Reads a design as far as it can be read, and returns all errors in the order of the text. Names are not
/// resolved. `keywords` are those of the scenario, which a mistyped one may mean.
pub fn parse(lines: &[&str], keywords: &[&str]) -> (Tree, Vec<Located>) {
    let reader::Reader { mut tree, mut errors, repeated, .. } = reader::read(lines, keywords);
    errors.extend(repeated.iter().map(options::Repeated::error));
    errors.sort_by_key(|it| (it.statement, it.at));
    normalise(&mut tree);
    (tree, errors)
}
