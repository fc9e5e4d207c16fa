//! The documentation of the patterns. The page fetches it after it has started, because the text is
//! a tenth of the page's size and is not needed to run a cluster.
//!
//! `cargo xtask` generates one file: for each pattern a line with `MARK` and its id, then its
//! document, and likewise the facts of its notes. The stories are part of the program, and so are
//! available without this file.

use crate::shared::{ByAddress, readable};

/// The beginning of the line before each document.
const MARK: &str = "%% ";

/// The state of the documentation.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Docs {
    /// It is being loaded.
    #[default]
    Awaited,
    /// It is loaded.
    There(ByAddress<str>),
    /// It could not be loaded.
    Missing,
}

/// What the page has of the documentation.
#[derive(Default)]
pub struct Documentation {
    docs: Docs,
}

readable!(Documentation.docs: Docs);

impl Documentation {
    pub(crate) fn receive(&mut self, docs: Docs) {
        self.docs = docs;
    }

    /// Awaits it again if it could not be loaded; true if it has to be fetched.
    pub(crate) fn retry(&mut self) -> bool {
        let is_missing = self.docs == Docs::Missing;
        if is_missing {
            self.docs = Docs::Awaited;
        }
        is_missing
    }
}

impl Docs {
    /// The document of a pattern, if it is loaded.
    pub fn of(&self, id: &str) -> Option<&str> {
        let Docs::There(text) = self else { return None };
        let parts = text.strip_prefix(MARK)?.split("\n%% ");
        parts.filter_map(|part| part.split_once('\n')).find(|it| it.0 == id).map(|it| it.1)
    }

    /// The facts of the notes in a pattern's stories, as [`scenario::facts`] reads them.
    pub fn facts(&self, id: &str) -> Option<&str> {
        self.of(&format!("{id} facts"))
    }
}

/// The host may answer with another file, such as an error page.
pub fn of_file(text: String) -> Docs {
    if text.starts_with(MARK) { Docs::There(ByAddress(text.into())) } else { Docs::Missing }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_pattern_has_its_own_document() {
        let docs = of_file("%% bully\n# Bully\n100 %% sure\n%% raft\n# Raft\n".into());
        assert_eq!(docs.of("bully"), Some("# Bully\n100 %% sure"));
        assert_eq!(docs.of("raft"), Some("# Raft\n"));
        assert_eq!(docs.of("paxos"), None);
    }

    #[test]
    fn a_host_that_answers_with_something_else_has_no_documentation() {
        assert_eq!(of_file("<!doctype html>".into()), Docs::Missing);
        assert_eq!(Docs::Awaited.of("raft"), None);
    }
}
