//! What the errors of a header leave unknown, so that the lines that depend on it cause no further errors.
//!
//! After `service api replcas=3`, the node in `at 1s crash api2` may well exist, so only the time and the verb of that
//! action are checked. `at 1s crash dbb` names nothing doubtful, and is checked in full.

use super::line::Statement;

/// How far a scenario may differ from what its text means.
#[derive(Clone, PartialEq, Eq)]
pub enum Doubt {
    /// Its header has no error.
    None,
    /// Its nodes are right, apart from what these names and keywords stand for.
    Words(Vec<String>),
    /// Its nodes are unknown.
    Nodes,
}

impl Doubt {
    /// Adds another doubt.
    pub fn raise(&mut self, other: Doubt) {
        match (self, other) {
            (Doubt::Nodes, _) | (_, Doubt::None) => {}
            (Doubt::Words(known), Doubt::Words(more)) => known.extend(more),
            (lesser, other) => *lesser = other,
        }
    }

    /// Whether a line may name something doubtful.
    pub fn covers(&self, statement: &Statement) -> bool {
        match self {
            Doubt::None => false,
            Doubt::Words(words) => words.iter().any(|word| mentions(&statement.text, word)),
            Doubt::Nodes => true,
        }
    }
}

/// Whether a line has a name, alone or in that of a node or a link: `api`, `api2`, `web-api`.
fn mentions(line: &str, name: &str) -> bool {
    line.match_indices(name).any(|(at, _)| {
        !line[..at].ends_with(char::is_alphanumeric)
            && !line[at + name.len()..].starts_with(char::is_alphabetic)
    })
}
