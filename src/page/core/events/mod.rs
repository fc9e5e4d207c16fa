//! The state of the table of events: filter, search, and visible rows.
//!
//! Only the visible rows are rendered, and slow work is done in portions: see [`view::events`].

pub mod command;
pub mod update;

use crate::command::Selection;
use crate::pane::Pane;
use kernel::narrate::Line;
use kernel::time::Time;
use view::events;
use view::events::{EventCategory, EventRows, EventText, Filter, TextSearch};

/// A time in seconds with three decimals, without a unit.
pub fn clock(at: Time) -> String {
    let ms = at.0 / 1_000;
    format!("{}.{:03}", ms / 1_000, ms % 1_000)
}

/// The height of a row in pixels.
pub const ROW: f64 = 24.0;

/// The maximum number of rows, because browsers limit the height of scrollable elements.
pub const ROWS_MAX: usize = 650_000;

/// The id of the search field.
pub const SEARCH: &str = "event-search";

/// The id of the scrollable element.
pub const SCROLLER: &str = "events-scroll";

/// The number of rows that are rendered above and below the visible ones, so that they are there when
/// the user scrolls.
const SPARE: usize = 8;

/// While the run plays so fast that each update would replace all rows, this many updates are
/// skipped after each one, so that the rows stay readable.
const KEPT: u8 = 3;

/// The number of records that are filtered in one portion.
const PORTION: usize = 100_000;

/// The time for portions within one animation frame, in milliseconds.
pub const FRAME_MS: f64 = 5.0;

/// The table's state.
#[derive(Default)]
pub struct EventTable {
    /// The rows that match the filter.
    rows: EventRows,
    /// The texts of records.
    words: EventText,
    /// The search for a text.
    search: Option<TextSearch>,
    /// The search text, as typed.
    query: String,
    /// Whether only rows that contain the search text are listed.
    only: bool,
    /// Whether only records of the selected node are listed.
    of_selected: bool,
    /// The edition of the run for which rows and texts were computed.
    edition: u32,
    /// The index of the first visible row.
    top: usize,
    /// The number of rows that fit.
    fit: usize,
    /// The last scroll offset, set by the user or by the page.
    scrolled: f64,
    /// Whether the user has scrolled away from the cursor.
    scrolled_away: bool,
    /// The row that gets the focus when the table does.
    active: Option<u32>,
    /// Whether that row has to be focused after rendering.
    focus: bool,
    /// Whether the number of rows that fit has changed.
    resized: bool,
    /// Whether there are more portions to do.
    busy: bool,
    /// Whether the table is on the page.
    visible: bool,
    /// Whether it is scrolled off the screen. Then it does not follow a playing run.
    off_screen: bool,
    /// Whether the next update is due because the run plays, and not because of the user.
    playing: bool,
    /// The number of rows before the cursor when the table was last updated.
    passed: usize,
    /// How often it was not updated since then.
    kept: u8,
    /// The scroll offset that the browser reported after the last request. `None` if it has to be
    /// asked again, because the height of the table may have changed.
    settled: Option<i32>,
}

/// The table as it is shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Listing {
    /// The number of rows.
    pub count: usize,
    /// The index of the first rendered row.
    pub first: usize,
    /// The rendered rows.
    pub rows: Vec<Row>,
    /// The row that gets the focus when the table does.
    pub active: Option<u32>,
    /// The last row before the cursor.
    pub reached: Option<u32>,
    /// The filter.
    pub filter: Filter,
    /// Whether only records of the selected node are listed.
    pub of_selected: bool,
    /// The search text.
    pub query: String,
    /// Whether only rows that contain it are listed.
    pub only: bool,
    /// The progress of the search: the number of matches, the index of the active row among them,
    /// and the searched share of the run in percent.
    pub found: Option<(usize, Option<usize>, u32)>,
    /// Whether the table does not scroll along with the cursor.
    pub scrolled_away: bool,
    /// The times of the first and the last event in memory, if the run has discarded others.
    pub kept: Option<(Time, Time)>,
    /// The last event before the cursor.
    pub last: Option<Line>,
}

/// A row.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The index of the record.
    pub record: u32,
    /// Its time.
    pub at: Time,
    /// The class of its style.
    pub look: &'static str,
    /// Its text, once it is computed.
    pub line: Option<Line>,
    /// Whether it contains the search text.
    pub found: bool,
    /// Whether it concerns the selected node or message.
    pub selected: bool,
    /// Whether it lies after the cursor.
    pub ahead: bool,
}

impl EventTable {
    /// Updates rows and texts to the run, in portions, and returns the visible rows. `visible` says
    /// whether the table is on the page. `before` is what it shows now.
    pub fn list(
        &mut self,
        pane: &mut Pane,
        visible: bool,
        [late, late_again]: [&dyn Fn() -> bool; 2],
        before: &Listing,
    ) -> Listing {
        let edition = pane.session.edition();
        if self.edition != edition {
            self.edition = edition;
            self.words = EventText::default();
            self.begin(self.rows.filter());
        }
        if self.of_selected && self.rows.filter().node != pane.selection().node() {
            self.begin(Filter { node: pane.selection().node(), ..self.rows.filter() });
        }
        let kept = pane.session.kept_events();
        // Texts cost a replay, for which there is no time while a dense run plays.
        let tells_last = visible || !(self.playing && pane.session.is_dense());
        let (selection, sim) = (pane.selection(), pane.session.sim());
        let position = sim.position();
        let mut done = true;
        if visible {
            done &= self.rows.extend(sim, PORTION);
            done &= self.search.as_mut().is_none_or(|search| search.resume(sim, late));
        }
        let ids: &[u32] = match &self.search {
            Some(search) if self.only => search.found(),
            _ => self.rows.ids(),
        };
        let ids = &ids[..ids.len().min(ROWS_MAX)];
        let passed = ids.partition_point(|id| *id < position);
        let fit = self.fit.max(3);
        let follows = std::mem::take(&mut self.playing) && !self.scrolled_away;
        let too_fast = self.kept < KEPT && passed > self.passed + fit;
        if follows && visible == self.visible && (too_fast || self.off_screen) {
            self.kept += u8::from(too_fast);
            return before.clone();
        }
        (self.passed, self.kept) = (passed, 0);
        let lost = !(self.top + 1..=self.top + fit * 5 / 6).contains(&passed);
        if !self.scrolled_away && (lost || std::mem::take(&mut self.resized)) {
            // Half a page at a time: each jump interrupts reading, and costs a layout of the page.
            self.top = passed.saturating_sub(fit / 3);
        }
        // The browser scrolls no further.
        self.top = self.top.min(ids.len().saturating_sub(fit));
        let spare = if follows { 1 } else { SPARE };
        let first = self.top.saturating_sub(spare);
        let last = (self.top + fit + spare).min(ids.len());
        let shown = if visible { &ids[first.min(last)..last] } else { &[] };
        let last = last_listed(sim, position).filter(|_| tells_last);
        // In their order, so that the run is read once.
        let before = shown.partition_point(|id| Some(*id) < last);
        let wanted = [&shown[..before], last.as_slice(), &shown[before..]].concat();
        done &= self.words.want(sim, &wanted, late_again);
        self.busy = !done;
        if !std::mem::replace(&mut self.visible, visible) {
            self.settled = None;
        }
        let (records, labels) = (sim.records(), sim.labels());
        let found = self.search.as_ref().map_or(&[][..], TextSearch::found);
        let row = |id: &u32| {
            let record = &records[*id as usize];
            Row {
                record: *id,
                at: record.at,
                look: if run::faults::is_request_record(record, sim) {
                    "noted"
                } else {
                    events::class(record)
                },
                line: self.words.of(*id).map(|it| events::labelled(it, labels)),
                found: found.binary_search(id).is_ok(),
                selected: match selection {
                    Selection::Node(node) => events::nodes_of(record).contains(&node),
                    Selection::Message(id) => record.message() == Some(id),
                    _ => false,
                },
                ahead: *id >= position,
            }
        };
        let reached = passed.checked_sub(1).map(|at| ids[at]);
        let active = self.active.filter(|it| ids.binary_search(it).is_ok()).or(reached);
        let active = active.or(ids.first().copied());
        let share = |checked: u32| {
            let checked = u64::from(checked).saturating_sub(records.start() as u64);
            (checked * 100 / (records.iter().len() as u64).max(1)) as u32
        };
        Listing {
            count: ids.len(),
            first,
            rows: shown.iter().map(row).collect(),
            active,
            reached,
            filter: self.rows.filter(),
            of_selected: self.of_selected,
            query: self.query.clone(),
            only: self.only,
            found: self.search.as_ref().map(|search| {
                let index = active.and_then(|it| found.binary_search(&it).ok());
                (found.len(), index, share(search.checked()))
            }),
            scrolled_away: self.scrolled_away,
            kept,
            last: last.and_then(|it| self.words.of(it)).map(|it| events::labelled(it, labels)),
        }
    }

    /// Whether there are more portions to do.
    pub fn is_busy(&self) -> bool {
        self.busy
    }

    pub fn is_visible(&self) -> bool {
        self.visible
    }

    /// The next update is due because the run plays.
    pub(crate) fn follow_playback(&mut self) {
        self.playing = true;
    }

    /// The height of the table may have changed.
    pub(crate) fn measure_again(&mut self) {
        self.settled = None;
    }

    /// The offset to scroll to before rendering, which is known while the table keeps its height.
    pub fn scroll_ahead(&self) -> Option<i32> {
        if self.settled.is_some() && self.is_to_be_settled() { self.wanted_scroll() } else { None }
    }

    /// Sets the filter and restarts the search.
    pub fn begin(&mut self, filter: Filter) {
        self.rows = EventRows::of(filter);
        let query = self.query.trim();
        self.search = (!query.is_empty()).then(|| TextSearch::of(query, filter));
    }

    /// Whether the browser has to scroll the table, focus a row or report the height. This is
    /// avoided where possible, because it makes the browser lay out the page.
    pub fn is_to_be_settled(&self) -> bool {
        // At the end of the table, the browser stops up to a row earlier.
        let near = |to: i32| self.settled.is_some_and(|it| it.abs_diff(to) < ROW as u32);
        let stays = self.settled.is_some() && self.wanted_scroll().is_none_or(near);
        self.visible && (!stays || self.focus)
    }

    /// The scroll offset to set, if any. Where the user has scrolled to is only set again if the table may be a
    /// new element.
    pub fn wanted_scroll(&self) -> Option<i32> {
        match self.scrolled_away {
            true => self.settled.is_none().then_some(self.scrolled as i32),
            false => Some((self.top as f64 * ROW) as i32),
        }
    }

    /// The browser has scrolled the table. The offset can differ from the requested one if not all
    /// rows are rendered yet.
    pub fn was_scrolled_to(&mut self, top: i32) {
        self.scrolled = f64::from(top);
        self.settled = Some(top);
    }

    /// Whether the active row has to be focused. Returns true once.
    pub fn takes_focus(&mut self) -> bool {
        std::mem::take(&mut self.focus)
    }

    /// Sets the height of the table; true if another number of rows fits.
    pub fn fit(&mut self, height: f64) -> bool {
        let fit = rows_in(height);
        let changed = std::mem::replace(&mut self.fit, fit) != fit;
        self.busy |= changed;
        self.resized |= changed;
        changed
    }

    /// The table was scrolled; true if rows have become visible that are not rendered.
    pub fn scrolled(&mut self, top: f64, height: f64) -> bool {
        self.fit = rows_in(height);
        if (top - self.scrolled).abs() < 2.0 {
            return false;
        }
        self.was_scrolled_to(top as i32);
        self.scrolled_away = true;
        let before = std::mem::replace(&mut self.top, (top / ROW) as usize);
        before != self.top
    }
}

#[cfg(test)]
impl EventTable {
    /// A table with room for this many rows, which has begun to search for a text.
    pub(crate) fn searching(query: &str, fit: usize) -> EventTable {
        let mut table = EventTable { query: query.into(), fit, ..EventTable::default() };
        table.begin(Filter::default());
        table
    }

    pub(crate) fn search_mut(&mut self) -> &mut Option<TextSearch> {
        &mut self.search
    }
}

/// The number of complete rows below the heading.
fn rows_in(height: f64) -> usize {
    ((height / ROW) as usize).saturating_sub(1)
}

/// The last record before the cursor that has a row. Only the latest records are searched.
fn last_listed(sim: &dyn run::Sim, position: u32) -> Option<u32> {
    let (records, info, filter) = (sim.records(), sim.info(), Filter::default());
    let lately = (position.saturating_sub(1_000)..position).rev();
    lately
        .into_iter()
        .find(|id| records.get(*id as usize).is_some_and(|record| filter.passes(record, info)))
}

/// The kinds of records for the filter, each with a key.
pub fn kinds(info: &pattern::declare::Info) -> Vec<(String, String, EventCategory)> {
    let fixed = [
        ("any", "Everything", EventCategory::Any),
        ("moves", "State changes", EventCategory::Moves),
        ("faults", "Faults and losses", EventCategory::Faults),
        ("operations", "Client operations", EventCategory::Operations),
        ("notes", "Node logs", EventCategory::Notes),
        ("timers", "Timers", EventCategory::Timers),
    ];
    let fixed = fixed.into_iter().map(|(key, name, kind)| (key.into(), name.into(), kind));
    let messages = info.messages.iter().zip(0..);
    fixed
        .chain(
            messages.map(|(it, at): (_, u8)| {
                (at.to_string(), it.name.into(), EventCategory::Message(at))
            }),
        )
        .collect()
}
