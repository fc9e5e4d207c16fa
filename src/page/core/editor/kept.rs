//! Drafts that do not run, as the browser stores them. A text that runs is saved with its scenario instead.
//!
//! | format | key | value, with `␌` for a form feed |
//! |---|---|---|
//! | 1 | `faultline.draft` | `1`, a line end, the statements that ran `␌` the text |
//! | 2 | `faultline.draft.<time>-<random>` | `2`, a line end, the watched file `␌` the scenario `␌` the text |
//!
//! Each write takes a new key and then removes the old one, so two tabs that continue one draft keep both results.
//! Format 1 does not name its scenario, and is converted when one with its statements is opened. Values of other
//! formats are left alone. A draft for a design of version 2 is upgraded with that design.

use crate::storage::entry::Entry;
use crate::storage::settings::DRAFT;
use scenario::{Scenario, upgrade};
use std::rc::Rc;

/// What stands between the fields. A scenario cannot contain it.
const SEPARATOR: char = '\u{c}';

/// A text that does not run, and what it was typed for.
#[derive(Clone, Debug, PartialEq)]
pub struct KeptDraft {
    /// Its key in the browser's storage.
    pub key: String,
    /// The text as it was typed.
    pub text: Rc<str>,
    /// The [`identity`] of its scenario; in format 1, only the statements.
    pub(super) scenario: Rc<str>,
    /// The id of the file that `faultline open` has read the scenario from; empty if there is none.
    pub(super) file: String,
    /// The document that has last shown it during this visit. This is not stored.
    pub(super) document: Option<u32>,
}

impl KeptDraft {
    pub(crate) fn read(Entry { key, value }: Entry) -> Option<KeptDraft> {
        let (file, rest) = match value.split_once('\n')? {
            ("1", rest) => ("", rest),
            ("2", rest) => rest.split_once(SEPARATOR)?,
            _ => return None,
        };
        let (scenario, text) = rest.split_once(SEPARATOR)?;
        Some(KeptDraft {
            key,
            text: text.into(),
            scenario: scenario.into(),
            file: file.into(),
            document: None,
        })
    }

    pub(super) fn entry(&self) -> Entry {
        let KeptDraft { key, file, scenario, text, .. } = self;
        Entry {
            key: key.clone(),
            value: format!("2\n{file}{SEPARATOR}{scenario}{SEPARATOR}{text}"),
        }
    }

    /// Upgrades it if it was typed for this design while that was of version 2, so that both keep the same defaults.
    pub(super) fn upgrade_for(&mut self, design: &Scenario) {
        let statements = design.setup.statements.join("\n");
        let is_for_design = if self.scenario.starts_with("faultline 2\n") {
            Scenario::parse(&self.scenario, catalogue::loaded())
                .is_ok_and(|old| identity(&old) == identity(design))
        } else if self.key == DRAFT && *self.scenario != statements {
            let mut old = design.clone();
            old.set_statements(&upgrade::draft(design, &self.scenario)).is_ok()
                && old.setup.statements == design.setup.statements
        } else {
            false
        };

        if is_for_design {
            self.text = upgrade::draft(design, &self.text).into();
            self.scenario = statements.into();
        }
    }

    /// The title of its scenario, if that is known.
    pub fn title(&self) -> Option<&str> {
        self.scenario.lines().find_map(|line| line.strip_prefix("title "))
    }
}

/// The text by which a document is recognised when it is opened again. It lacks the end of the run, which moves while
/// the run is watched.
pub(super) fn identity(document: &Scenario) -> Rc<str> {
    let text = document.to_text();
    let lines = text.split_inclusive('\n').filter(|line| !line.trim_start().starts_with("until "));
    lines.collect::<String>().into()
}

pub(super) fn new_key(now_ms: u64, random: u64) -> String {
    format!("{DRAFT}.{now_ms}-{random}")
}

/// The time in a key, in milliseconds since 1970; 0 for format 1.
pub(super) fn written_ms(key: &str) -> u64 {
    key.split(['.', '-']).find_map(|part| part.parse().ok()).unwrap_or(0)
}
