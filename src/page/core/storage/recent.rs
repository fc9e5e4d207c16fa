//! The list of recent scenarios: the saved ones, the latest first. A deleted scenario stays in the
//! list until it is closed, and can be restored.

use super::crashed::Crashed;
use super::entry::{self, Entry};

use kernel::order::by_key;
use scenario::Scenario;
use std::rc::Rc;

/// The id of its dialog.
pub const RECENT: &str = "recent";

/// The id of the field in which a title is changed.
pub const NAME: &str = "recent-name";

/// The number of scenarios that the list shows at first, and of those that its button adds.
pub const SHOWN: usize = 100;

/// The list, while it is open.
#[derive(Default)]
pub struct Recent {
    /// The scenarios.
    pub items: Vec<Item>,
    /// How often the user has asked for older ones.
    pub further: usize,
    /// How many older ones are not shown.
    pub older: usize,
    /// The key of the scenario whose title is being edited.
    pub renaming: Option<String>,
    /// Why the last command for one of the scenarios failed.
    pub refused: Option<String>,
}

/// A scenario of the list.
#[derive(Clone, Debug)]
pub struct Item {
    /// The stored value.
    pub entry: Entry,
    /// How long ago it was changed.
    pub ago: String,
    /// The scenario, or why it cannot be read.
    pub read: Result<Rc<Scenario>, String>,
    /// The title of the right pane, for a comparison.
    pub beside: Option<String>,
    /// What the list calls it.
    pub name: String,
    /// Whether the page has crashed on it, or on one of its panes. It is not run for a picture then.
    pub crashed: bool,
    /// Whether it was deleted.
    pub gone: bool,
}

impl Recent {
    /// Lists what is saved now. Scenarios that were deleted since the list was opened stay in their
    /// place.
    pub fn renew(&mut self, mut saved: Vec<Entry>, now_ms: u64) {
        let crashed = Crashed::among(&saved);
        let item = |entry: Entry, gone: bool| {
            let read = entry.scenario();
            Item {
                ago: entry::ago(now_ms.saturating_sub(entry.edited_ms())),
                name: read
                    .as_ref()
                    .map_or("A scenario that cannot be read".into(), |scenario| name(scenario)),
                read,
                beside: entry.right().map(|scenario| name(&scenario)),
                crashed: crashed.is_in_value(&entry.value),
                entry,
                gone,
            }
        };
        let before = std::mem::take(&mut self.items).into_iter().map(|it| it.entry);
        let removed = before.filter(|it| saved.iter().all(|other| other.key != it.key));
        let mut items: Vec<Item> = removed.map(|it| item(it, true)).collect();
        let shown = SHOWN * (self.further + 1);
        self.older = saved.len().saturating_sub(shown);
        saved.truncate(shown);
        items.extend(saved.into_iter().map(|it| item(it, false)));
        by_key(&mut items, |it| !it.entry.edited_ms());
        self.items = items;
    }
}

/// The title of a scenario, or its origin if it is an edited story.
fn name(scenario: &Scenario) -> String {
    if scenario.title.is_empty() { "Untitled".into() } else { scenario::titles::of(scenario) }
}

/// The id of the button that edits the title of the scenario saved under a key.
pub fn title_button(key: &str) -> String {
    format!("rename-{key}")
}
