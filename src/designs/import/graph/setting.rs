//! The settings that readers give to blocks, edges and operations.
//!
//! The printer drops a setting that its statement cannot have, and would drop a misspelled one too. So each is made from a [`Key`].

use std::fmt::Display;

use language::keys::Key;

/// If several have the same key, the first one counts.
pub type Settings = Vec<Setting>;

#[derive(Clone, PartialEq, Eq)]
pub struct Setting {
    key: &'static str,
    /// As it is written; empty for a flag.
    pub value: String,
}

impl Setting {
    pub fn new<T>(key: Key<T>, value: impl Display) -> Setting {
        Setting { key: key.name, value: value.to_string() }
    }

    pub fn flag(key: Key<bool>) -> Setting {
        Setting::new(key, "")
    }

    pub fn key(&self) -> &'static str {
        self.key
    }

    pub fn is<T>(&self, key: Key<T>) -> bool {
        self.key == key.name
    }
}
