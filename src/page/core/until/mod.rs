//! “Run until” moves the cursor to the next time at which a condition becomes true.
//!
//! A copy of the run is searched, with some records in each frame. So the page stays responsive,
//! and the cursor does not move if the condition never becomes true. [`run::condition`] defines the
//! conditions and their syntax.

#[cfg(test)]
mod tests;
pub mod update;

use crate::comparison::divergence::word;
use crate::session::{LONGEST, Session};
use compare::Side;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use run::Sim;
use run::watch::{Watch, WatchResult};
use view::text;

/// The id of the field for the condition.
pub const FIELD: &str = "until";

/// The id of the button that opens the form.
pub const BUTTON: &str = "run-until";

/// The default limit of the search.
const AHEAD: Duration = Duration::secs(60);

/// The number of records that are searched in one portion: about a millisecond of work.
const PORTION: u32 = 2_048;

/// The time for the search within one frame, in milliseconds.
pub const FRAME_MS: f64 = 7.0;

/// The form “Run until”, and its search.
#[derive(Default)]
pub struct Until {
    /// Whether the form is open.
    open: bool,
    /// The condition, typed or chosen from the list.
    text: String,
    /// The result of the last search, or why the condition is invalid.
    result: String,
    /// The search in progress.
    search: Option<ConditionSearch>,
}

/// A search in progress.
pub struct ConditionSearch {
    sim: Box<dyn Sim>,
    watch: Watch,
    /// The condition.
    words: String,
    limit: Time,
    /// The numbers of the document and its edition. A change stops the search.
    of: (u32, u32),
    /// The searched pane of a comparison.
    pub side: Option<Side>,
}

impl Until {
    pub fn is_open(&self) -> bool {
        self.open
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn result(&self) -> &str {
        &self.result
    }

    /// Whether a search is in progress.
    pub fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// The condition of the search in progress.
    pub fn awaited(&self) -> Option<String> {
        let search = self.search.as_ref()?;
        Some(format!("Looking for “{}”{} …", search.words, on(search.side)))
    }

    /// Opens or closes the form.
    pub fn set_open(&mut self, open: bool) {
        self.open = open;
        self.result.clear();
        self.search = None;
    }

    /// Stops the search.
    pub fn stop(&mut self) {
        self.search = None;
    }

    /// Sets the text of the field.
    pub fn choose(&mut self, words: String) {
        self.text = words;
        self.result.clear();
    }

    /// Starts a search. If the condition is only a time, returns it at once.
    pub fn begin(
        &mut self,
        session: &mut Session,
        side: Option<Side>,
        text: String,
    ) -> Option<Time> {
        self.search = None;
        self.text.clone_from(&text);
        let end = match session.scenario().read_end(&text) {
            Ok(end) => end,
            Err(mistake) => {
                self.result = format!("{}.", mistake.message);
                return None;
            }
        };
        let Some(goal) = end.goal else { return Some(end.until) };
        let limited = text.contains(" or ");
        let limit = if limited { end.until } else { (session.now() + AHEAD).min(LONGEST) };
        let words = session.scenario().condition_in_words(&goal);
        let sim = session.sim().fork();
        let watch = Watch::after_cursor(goal, limit, &*sim);
        self.result.clear();
        let of = (session.document_id(), session.edition());
        self.search = Some(ConditionSearch { sim, watch, words, limit, of, side });
        None
    }

    /// Continues the search until `late` returns true. Returns the result once it is known.
    pub fn look(&mut self, of: (u32, u32), late: &dyn Fn() -> bool) -> Option<(NodeId, Time)> {
        let search = self.search.as_mut()?;
        let mut sight = Ok(WatchResult::Pending);
        while sight == Ok(WatchResult::Pending) && !late() {
            sight = search.watch.look(&mut *search.sim, PORTION);
        }
        if of != search.of {
            self.search = None;
            return None;
        }
        match sight {
            Ok(WatchResult::Pending) => return None,
            Ok(WatchResult::Met(record, at)) => {
                let node = search.sim.records().get(record.index()).map(|it| it.node);
                self.search = None;
                return node.map(|node| (node, at));
            }
            Ok(WatchResult::Never) => {
                let limit = text::clock(search.limit);
                let on = on(search.side);
                self.result = format!("“{}” does not become true{on} by {limit}.", search.words);
            }
            Err(sentence) => self.result = format!("{sentence}."),
        }
        self.search = None;
        None
    }
}

/// The pane, as a part of a sentence.
fn on(side: Option<Side>) -> String {
    side.map(|side| format!(" on the {}", word(side))).unwrap_or_default()
}
