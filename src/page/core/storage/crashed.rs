//! Scenarios on which the page has panicked or hung. They stay saved, but only the user opens them again.
//!
//! `static/boot.js` leaves such a scenario in the storage, as a file under a key with [`PREFIX`]. The next start
//! turns it into a saved scenario with the flag [`SavedScenario::crashed`].

use super::entry::{self, Entry, Saving};
use super::format;
use super::saved::SavedScenario;
use scenario::Scenario;

/// The prefix of the keys that `static/boot.js` writes.
pub const PREFIX: &str = "faultline.crashed.";

/// All scenarios on which the page has crashed.
pub struct Crashed(Vec<SavedScenario>);

impl Crashed {
    /// Finds them among stored values.
    pub fn among(stored: &[Entry]) -> Crashed {
        let crashed = stored.iter().filter(|it| it.key.starts_with(PREFIX) || it.has_crashed());
        Crashed(crashed.filter_map(|it| format::decode(&it.value).ok()).map(canonical).collect())
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether opening this would run one of them again, alone or in a comparison.
    pub fn is_in(&self, saved: &SavedScenario) -> bool {
        !self.is_empty() && {
            let saved = canonical(saved.clone());
            self.0.iter().any(|crashed| saved.contains(crashed))
        }
    }

    /// The same for a stored value.
    pub fn is_in_value(&self, value: &str) -> bool {
        !self.is_empty() && format::decode(value).is_ok_and(|saved| self.is_in(&saved))
    }
}

/// The same scenarios as this page writes them, as far as their patterns are loaded. A person or another version may
/// have written them differently.
fn canonical(mut saved: SavedScenario) -> SavedScenario {
    for pane in &mut saved.panes {
        if let Ok(scenario) = Scenario::parse(&pane.scenario, catalogue::loaded()) {
            pane.scenario = scenario.to_text();
        }
    }
    saved
}

/// The saved scenario for a value that `static/boot.js` has left: the one with the same work if there is any, or else
/// a new one.
pub fn adopt(left: &Entry, stored: &[Entry], new_key: String, now_ms: u64) -> Option<Saving> {
    let crashed = format::decode(&left.value).ok()?;
    let same = stored.iter().filter(|it| it.key.starts_with(entry::PREFIX)).find_map(|it| {
        let saved = format::decode(&it.value).ok()?;
        saved.is_same_work(&crashed).then(|| (it.key.clone(), saved))
    });
    let (key, mut saved) = same.unwrap_or((new_key, crashed));
    (saved.crashed, saved.edited_ms) = (true, now_ms);
    let entry = Entry { key, value: format::encode(&saved) };
    Some(Saving { in_place_of: Some(left.key.clone()), ..Saving::optional(entry) })
}
