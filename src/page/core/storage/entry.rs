//! Stored values under their keys: which of them are saved scenarios, and how they are sorted.
//!
//! Each saved scenario has its own key, and there is no index, because two tabs could write an
//! index at once. This module uses no storage and no clock.

use std::rc::Rc;

use super::format;
use super::saved::SavedScenario;

use kernel::order::by_key;
use kernel::prose;
use scenario::{Scenario, import_base};

/// The prefix of the keys of saved scenarios.
pub const PREFIX: &str = "faultline.work.";

/// A stored value with its key. Values are compared byte by byte to find changes by other tabs.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// The key.
    pub key: String,
    /// The stored text, in the format of any version.
    pub value: String,
}

/// The document numbers of the left pane and, in a comparison, of the right one. A comparison is
/// saved separately from its two scenarios.
pub type Documents = (u32, Option<u32>);

/// A value to be stored.
#[derive(Clone, Debug, PartialEq)]
pub struct Saving {
    /// The value and its key.
    pub entry: Entry,
    /// The documents that it contains, if they have been open on this page.
    pub of: Option<Documents>,
    /// The key of the value that it replaces, which is deleted once it is stored.
    pub in_place_of: Option<String>,
    /// Whether it has changes that would be lost if the browser refused it.
    pub is_work: bool,
}

impl Saving {
    /// A value that the user can do without, such as a converted or a renamed one.
    pub fn optional(entry: Entry) -> Saving {
        Saving { entry, of: None, in_place_of: None, is_work: false }
    }

    /// A value with changes that are stored nowhere else.
    pub fn work(entry: Entry) -> Saving {
        Saving { is_work: true, ..Saving::optional(entry) }
    }
}

impl Entry {
    /// The scenario of the left pane; the error says why it cannot be read.
    pub fn scenario(&self) -> Result<Rc<Scenario>, String> {
        parse(&format::decode(&self.value)?, 0).map(Rc::new)
    }

    /// The scenario in the right pane, if there is one.
    pub fn right(&self) -> Option<Scenario> {
        parse(&format::decode(&self.value).ok()?, 1).ok()
    }

    /// The time of the last change in milliseconds since 1970; 0 if unknown.
    pub fn edited_ms(&self) -> u64 {
        format::edited_ms(&self.value)
    }

    /// Whether the page has panicked or hung on it.
    pub fn has_crashed(&self) -> bool {
        // Most values need not be decoded.
        self.value.contains("\"crashed\"") && format::decode(&self.value).is_ok_and(|it| it.crashed)
    }

    /// The same value with another title.
    pub fn retitled(&self, title: &str) -> Result<Entry, String> {
        let mut saved = format::decode(&self.value)?;
        let mut scenario = parse(&saved, 0)?;
        scenario.retitle(title)?;
        saved.panes[0].scenario = scenario.to_text();
        Ok(Entry { key: self.key.clone(), value: format::encode(&saved) })
    }

    /// The same value in the current format, if it is in an older one and can be read completely.
    pub fn migrated(&self) -> Option<Entry> {
        let saved =
            format::decode(&self.value).ok().filter(|_| !format::is_encoded(&self.value))?;
        (0..saved.panes.len()).try_for_each(|pane| parse(&saved, pane).map(|_| ())).ok()?;
        Some(Entry { key: self.key.clone(), value: format::encode(&saved) })
    }
}

fn parse(saved: &SavedScenario, pane: usize) -> Result<Scenario, String> {
    let pane = saved.panes.get(pane).ok_or("There is no such pane")?;
    Scenario::parse(&pane.scenario, catalogue::loaded()).map_err(|error| error.to_string())
}

/// The value under a key.
pub fn find<'a>(stored: &'a [Entry], key: &str) -> Option<&'a str> {
    stored.iter().find(|it| it.key == key).map(|it| it.value.as_str())
}

/// The text of a link, with the base of its import if it was made from one of these values. Links lack the base, and
/// the page returns to the user's own work through the link in the address bar.
pub fn with_own_base(shared: &str, own: &[Entry]) -> String {
    let imported = own.iter().filter(|entry| entry.value.contains(import_base::PREFIX));
    let mut panes = imported
        .filter_map(|entry| format::decode(&entry.value).ok())
        .flat_map(|saved| saved.panes);
    panes
        .find_map(|pane| import_base::restore(shared, &pane.scenario))
        .unwrap_or_else(|| shared.into())
}

/// The saved scenarios among all stored values, the latest first.
pub fn saved(mut stored: Vec<Entry>) -> Vec<Entry> {
    stored.retain(|it| it.key.starts_with(PREFIX));
    by_key(&mut stored, |it| !it.edited_ms());
    stored
}

/// Describes an age in a few words.
pub fn ago(ms: u64) -> String {
    const UNITS: [(&str, u64); 3] = [("day", 1_440), ("hour", 60), ("minute", 1)];
    let minutes = ms / 60_000;
    match UNITS.into_iter().find(|(_, per)| minutes >= *per) {
        None => "just now".into(),
        Some((name, per)) => format!("{} ago", prose::count(minutes / per, name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved::SavedPane;

    const RAFT: &str = "faultline 1\npattern raft\nseed 1\nuntil 3s\n";

    fn pane(scenario: &str) -> SavedPane {
        SavedPane::new(scenario, "trunk")
    }

    #[test]
    fn another_title_changes_nothing_else() {
        let mut saved = SavedScenario { edited_ms: 17, ..SavedScenario::new(pane(RAFT)) };
        saved.panes.push(pane(&RAFT.replace("seed 1", "seed 2")));
        let entry = Entry { key: "a".into(), value: format::encode(&saved) };
        assert_eq!(entry.right().map(|it| it.setup.seed.to_string()), Some("2".into()));
        let again = entry.retitled("Ours").expect("a title");
        assert_eq!(again.value.replace("title Ours\\n", ""), entry.value);
        assert_eq!(again.retitled("").expect("none"), entry);
        assert!(entry.retitled("\u{202e}").is_err());
        // Renaming also converts an old value to the new format.
        let old = Entry { key: "a".into(), value: format!("{RAFT}# at 1s in trunk\n# kept 17\n") };
        let renamed = old.retitled("Ours").expect("a title");
        assert_eq!(renamed.scenario().expect("a scenario").title, "Ours");
        assert!(format::is_encoded(&renamed.value) && renamed.edited_ms() == 17);
    }

    #[test]
    fn a_value_is_migrated_once_and_only_if_all_of_it_can_be_read() {
        let old = |value: String| Entry { key: "a".into(), value };
        let migrated =
            old(format!("{RAFT}# at 1.5s\n# kept 17\n")).migrated().expect("can be read");
        assert_eq!((migrated.key.as_str(), migrated.edited_ms()), ("a", 17));
        assert_eq!(migrated.migrated(), None);
        let damaged =
            format!("{RAFT}# at 1.5s in trunk\n# beside left both #1eNpDamaged\n# kept 17\n");
        assert_eq!(old(damaged).migrated(), None);
    }

    #[test]
    fn how_long_ago_is_said_in_few_words() {
        const MINUTE: u64 = 60_000;
        for (ms, words) in [
            (59_999, "just now"),
            (MINUTE, "1 minute ago"),
            (59 * MINUTE, "59 minutes ago"),
            (60 * MINUTE, "1 hour ago"),
            (47 * 60 * MINUTE, "1 day ago"),
            (72 * 60 * MINUTE, "3 days ago"),
        ] {
            assert_eq!(ago(ms), words);
        }
    }
}
