//! Facts about paths, and their text: each path on a line, and its facts indented below it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Begins the fact that a path is another name of an item.
pub const ALIAS: &str = "= ";
/// Begins the fact that a type implements a plain trait. These share a line.
pub const IMPLEMENTS: &str = "is ";
/// Begins the fact that lists the rules of a macro.
const MACRO: &str = "macro_rules! ";
/// Begins the name of a type that has no public path.
pub const UNNAMED: char = '~';

/// An API, or the difference between two.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Listing(BTreeMap<String, BTreeSet<String>>);

impl Listing {
    pub fn parse(text: &str) -> Listing {
        let mut listing = Listing::default();
        let mut path = "";
        for line in text.lines() {
            let Some(fact) = line.strip_prefix("  ") else {
                path = line;
                continue;
            };
            match fact.strip_prefix(IMPLEMENTS) {
                Some(traits) => {
                    listing.add(path, traits.split(" + ").map(|name| format!("{IMPLEMENTS}{name}")))
                }
                None => listing.add(path, [fact.into()]),
            }
        }
        listing
    }

    pub fn add(&mut self, path: &str, facts: impl IntoIterator<Item = String>) {
        for fact in facts {
            self.0.entry(path.into()).or_default().insert(fact);
        }
    }

    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Whether an item is described under this path, rather than just having it as another name.
    pub fn describes(&self, path: &str) -> bool {
        self.0.get(path).is_some_and(|facts| facts.iter().any(|fact| !fact.starts_with(ALIAS)))
    }

    /// The facts that `other` lacks.
    pub fn without(&self, other: &Listing) -> Listing {
        let mut rest = Listing::default();
        for (path, facts) in &self.0 {
            rest.add(path, facts - other.0.get(path).unwrap_or(&BTreeSet::new()));
        }
        rest
    }

    /// The facts that no longer hold in a later listing. A macro may gain rules after its last one: the first rule that
    /// matches applies, so they cannot affect a call that has compiled.
    pub fn broken_in(&self, later: &Listing) -> Listing {
        let mut broken = Listing::default();
        for (path, facts) in self.without(later).0 {
            let is_extended = |fact: &str| {
                let Some(rules) = fact.strip_suffix('}') else { return false };
                let mut later_facts = later.0.get(&path).into_iter().flatten();
                fact.starts_with(MACRO) && later_facts.any(|later| later.starts_with(rules))
            };
            broken.add(&path, facts.into_iter().filter(|fact| !is_extended(fact)));
        }
        broken
    }
}

impl fmt::Display for Listing {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        for (path, facts) in &self.0 {
            writeln!(f, "{path}")?;

            let mut traits = Vec::new();
            for fact in facts {
                match fact.strip_prefix(IMPLEMENTS) {
                    Some(name) => traits.push(name),
                    None => writeln!(f, "  {fact}")?,
                }
            }
            if !traits.is_empty() {
                writeln!(f, "  {IMPLEMENTS}{}", traits.join(" + "))?;
            }
        }
        Ok(())
    }
}
