//! The parser of a pattern's language, as a table of functions.
//!
//! The trait [`Language`] is released, and returns strings. This table is private to the workspace, and returns types.
//! Whoever calls a parser through it does not link that parser, which keeps it in its own chunk of the page.

use std::any::Any;

use kernel::action::Action;
use pattern::language::Language;

use crate::diagnostic::Located;

/// The comment of a statement to which [`Parser::from_version_2`] has added an old default.
pub const UPGRADE_MARK: &str = "defaults of version 2";

/// What [`Language::internals`] returns. The functions take all statements of a scenario, one a line.
pub struct Parser {
    /// The errors. `keywords` are those of the scenario itself, which a mistyped one may mean.
    pub diagnose: fn(statements: &[&str], keywords: &[&str]) -> Diagnosis,
    /// The inputs after which no new requests arrive.
    pub stop_loads: fn(statements: &[&str]) -> Vec<Action>,
    /// Whether they state the property with this index, and do not only imply it.
    pub states: fn(statements: &[&str], property: usize) -> bool,
    /// Rewrites statements of version 2 for version 3. Lines keep their indexes, and more can follow. `actions` are the
    /// scenario's lines that begin with a time.
    pub from_version_2: fn(statements: &[&str], actions: &[&str]) -> Vec<String>,
    /// The oldest version of the scenario language that has all the words of these canonical statements.
    pub version: fn(statements: &[String]) -> u32,
    /// The functions whose types only the crate of the language can name.
    pub toolkit: &'static (dyn Any + Send + Sync),
}

/// What is wrong with some statements, and what is known in spite of that.
pub struct Diagnosis {
    /// All errors, in the order of the text.
    pub errors: Vec<Located>,
    /// `None` if the errors leave all nodes in doubt.
    pub stand_in: Option<StandIn>,
}

/// Valid statements with the nodes of invalid ones, so that the rest of a scenario can be checked.
pub struct StandIn {
    /// The statements, in their canonical form.
    pub statements: Vec<String>,
    /// The names and keywords that may mean something else once the errors are corrected.
    pub doubtful: Vec<String>,
}

impl Parser {
    /// The parser of one of Faultline's own languages. Entries and the trait are released and cannot name this table, so it
    /// comes through `dyn Any`.
    pub fn of(language: &dyn Language) -> Option<&Parser> {
        language.internals()?.downcast_ref()
    }
}
