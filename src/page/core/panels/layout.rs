//! The layout of the side panel: the panels in Watch and their order, the collapsed ones, the
//! width, and whether the side panel is visible.
//!
//! It is stored in the browser and never part of a scenario. Stored values that are unknown or
//! damaged are ignored. This module uses no browser.

use crate::panels::tab::Tab;
use kernel::lists::distinct;
use pattern::declare::{Info, StoryPanel};

/// A panel of the side panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    /// The pattern's properties.
    Properties,
    /// The state diagram of a node.
    StateMachine,
    /// A summary of the moment in sentences.
    Situation,
    /// The table of events.
    Events,
    /// The selected message.
    Message,
    /// The messages in flight.
    Flights,
    /// A node's variables.
    Variables,
    /// A node's timers.
    Timers,
    /// How long services take in production and in the run.
    Services,
    /// The steps of the chosen request of a design.
    Blocks,
    /// A design as text.
    Statements,
    /// The operations of clients.
    History,
    /// The form for a new action.
    NewAction,
    /// The notes of the scenario.
    Notes,
    /// The branches of the scenario.
    Branches,
    /// The actions of the scenario.
    Actions,
    /// The parameters of the pattern.
    Parameters,
    /// The delay and loss of all links.
    Network,
    /// The safeguards of the pattern.
    Safeguards,
    /// Where most of many runs are in the charts.
    ManyRuns,
    /// A chart of the pattern, by its index.
    Chart(u8),
    /// The spans of a trace as a waterfall.
    Trace,
    /// The statistics of two compared runs.
    Metrics,
    /// The first difference between two runs.
    Divergence,
}

/// All panels except the charts: the id under which it is stored, its name, and its view.
const ALL: [(Panel, &str, &str, Tab); 23] = [
    (Panel::Properties, "properties", "Properties", Tab::Watch),
    (Panel::Events, "events", "Events", Tab::Events),
    (Panel::Situation, "situation", "In words", Tab::Events),
    (Panel::Statements, "statements", "Text", Tab::Design),
    (Panel::Services, "services", "Measured in production", Tab::Design),
    (Panel::Blocks, "blocks", "Steps", Tab::Steps),
    (Panel::Message, "message", "Message", Tab::Inspect),
    (Panel::Variables, "variables", "Variables", Tab::Inspect),
    (Panel::Timers, "timers", "Timers", Tab::Inspect),
    (Panel::StateMachine, "state-machine", "State machine", Tab::Inspect),
    (Panel::Flights, "flights", "In flight", Tab::Inspect),
    (Panel::History, "history", "Client history", Tab::History),
    (Panel::NewAction, "new-action", "Add an action", Tab::Faults),
    (Panel::Notes, "notes", "Notes", Tab::Faults),
    (Panel::Branches, "branches", "Branches", Tab::Faults),
    (Panel::Actions, "actions", "Actions of this scenario", Tab::Faults),
    (Panel::Parameters, "parameters", "Parameters", Tab::Setup),
    (Panel::Network, "network", "Network", Tab::Setup),
    (Panel::Safeguards, "safeguards", "Safeguards", Tab::Setup),
    (Panel::ManyRuns, "many-runs", "Many runs", Tab::Charts),
    (Panel::Trace, "trace", "Trace", Tab::Trace),
    (Panel::Metrics, "figures", "Metrics", Tab::Compare),
    (Panel::Divergence, "parting", "First difference", Tab::Compare),
];

/// The maximum number of charts of a pattern.
const CHARTS_MAX: u8 = 16;

impl Panel {
    /// All possible panels, in the order of their tabs.
    pub fn all() -> impl Iterator<Item = Panel> {
        ALL.iter().map(|it| it.0).chain((0..CHARTS_MAX).map(Panel::Chart))
    }

    /// Its name. Charts have names of their own.
    pub fn name(self) -> &'static str {
        ALL.iter().find(|it| it.0 == self).map_or("Chart", |it| it.2)
    }

    /// The view in which it appears if it is not in Watch.
    pub fn home(self) -> Tab {
        ALL.iter().find(|it| it.0 == self).map_or(Tab::Charts, |it| it.3)
    }

    /// The id under which it is stored. It is also part of the id of its element.
    pub fn id(self) -> String {
        match self {
            Panel::Chart(index) => format!("chart-{index}"),
            _ => ALL.iter().find(|it| it.0 == self).map_or("", |it| it.1).into(),
        }
    }

    /// The panel that tells a pattern's stories.
    fn telling(info: &Info) -> Panel {
        match info.telling {
            StoryPanel::States => Panel::StateMachine,
            StoryPanel::Chart(index) => Panel::Chart(index),
            StoryPanel::Trace => Panel::Trace,
            StoryPanel::History => Panel::History,
        }
    }

    /// The panel with this id.
    pub fn of(id: &str) -> Option<Panel> {
        Panel::all().find(|it| it.id() == id)
    }
}

/// The minimum and maximum width of the side panel in pixels.
pub const WIDTHS: (u16, u16) = (260, 900);

/// The layout of the side panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PanelLayout {
    /// The panels in Watch, from the top.
    pub watch: Vec<Panel>,
    /// The collapsed panels, in any tab.
    pub folded: Vec<Panel>,
    /// The width in pixels, if the user has changed it.
    pub width: Option<u16>,
    /// Whether the side panel is hidden.
    pub hidden: bool,
    /// Whether announcements for screen readers are off while the run plays.
    pub silent: bool,
}

impl Default for PanelLayout {
    fn default() -> PanelLayout {
        PanelLayout {
            watch: vec![Panel::Properties, Panel::StateMachine, Panel::Events],
            folded: Vec::new(),
            width: None,
            hidden: false,
            silent: false,
        }
    }
}

impl PanelLayout {
    /// Reads a stored layout.
    pub fn read(text: &str) -> PanelLayout {
        let mut layout = PanelLayout::default();
        for line in text.lines().take(16) {
            let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
            match word {
                "watch" => layout.watch = panels(rest),
                "folded" => layout.folded = panels(rest),
                "width" => layout.width = rest.parse().ok().map(clamp_width),
                "hidden" => layout.hidden = true,
                "silent" => layout.silent = true,
                // Unknown entries come from another version.
                _ => {}
            }
        }
        layout
    }

    /// The text to be stored.
    pub fn write(&self) -> String {
        let ids = |panels: &[Panel]| panels.iter().map(|it| it.id()).collect::<Vec<_>>().join(" ");
        let mut text = format!("watch {}\nfolded {}", ids(&self.watch), ids(&self.folded));
        if let Some(width) = self.width {
            text += &format!("\nwidth {width}");
        }
        for (on, word) in [(self.hidden, "\nhidden"), (self.silent, "\nsilent")] {
            text += if on { word } else { "" };
        }
        text
    }

    /// Whether panels or width differ from the default.
    pub fn is_arranged(&self) -> bool {
        let default = PanelLayout::default();
        (&self.watch, &self.folded, self.width) != (&default.watch, &default.folded, default.width)
    }

    /// Restores the default panels and width.
    pub fn reset(&mut self) {
        let (hidden, silent) = (self.hidden, self.silent);
        *self = PanelLayout { hidden, silent, ..PanelLayout::default() };
    }

    /// The panels that Watch shows. If the user has not chosen them, they begin with the properties
    /// and the panel that tells the pattern's stories.
    pub fn watched(&self, info: &Info) -> Vec<Panel> {
        let (mut watch, telling) = (self.watch.clone(), Panel::telling(info));
        if watch == PanelLayout::default().watch && !watch.contains(&telling) {
            watch.insert(1, telling);
        }
        watch
    }

    /// Whether a tab shows a panel, expanded.
    pub fn shows(&self, info: &Info, tab: Tab, panel: Panel) -> bool {
        let under = match tab {
            Tab::Watch => self.watched(info).contains(&panel),
            _ => panel.home() == tab,
        };
        under && !self.is_folded(panel)
    }

    /// Whether a panel is in Watch by the user's choice or by default.
    pub fn is_pinned(&self, panel: Panel) -> bool {
        self.watch.contains(&panel)
    }

    /// Whether a panel is collapsed.
    pub fn is_folded(&self, panel: Panel) -> bool {
        self.folded.contains(&panel)
    }

    /// Collapses or expands a panel.
    pub fn fold(&mut self, panel: Panel) {
        if self.is_folded(panel) {
            self.folded.retain(|it| *it != panel);
        } else {
            self.folded.push(panel);
        }
    }

    /// Adds a panel to the end of Watch, or removes it.
    pub fn set_pinned(&mut self, panel: Panel, pinned: bool) {
        self.watch.retain(|it| *it != panel);
        if pinned {
            self.watch.push(panel);
            self.folded.retain(|it| *it != panel);
        }
    }

    /// Moves a panel of Watch to before or after another.
    pub fn put_beside(&mut self, panel: Panel, other: Panel, after: bool) {
        if panel == other || !self.is_pinned(panel) {
            return;
        }
        self.watch.retain(|it| *it != panel);
        let index = self.watch.iter().position(|it| *it == other);
        let index = index.map_or(self.watch.len(), |it| it + usize::from(after));
        self.watch.insert(index, panel);
    }

    /// Sets the width, limited to [`WIDTHS`].
    pub fn widen(&mut self, width: f64) {
        self.width = Some(clamp_width(width.max(0.0) as u16));
    }
}

fn clamp_width(width: u16) -> u16 {
    width.clamp(WIDTHS.0, WIDTHS.1)
}

/// Reads a list of ids, without duplicates.
fn panels(ids: &str) -> Vec<Panel> {
    distinct(ids.split_whitespace().filter_map(Panel::of))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arrangement_is_read_as_it_was_written() {
        let mut layout = PanelLayout::default();
        layout.set_pinned(Panel::Chart(1), true);
        layout.set_pinned(Panel::StateMachine, false);
        layout.put_beside(Panel::Events, Panel::Properties, false);
        layout.fold(Panel::Timers);
        layout.widen(412.6);
        layout.hidden = true;
        assert_eq!(layout.watch, [Panel::Events, Panel::Properties, Panel::Chart(1)]);
        assert_eq!(PanelLayout::read(&layout.write()), layout);
        layout.reset();
        assert_eq!(layout, PanelLayout { hidden: true, ..PanelLayout::default() });
    }

    #[test]
    fn watch_begins_with_what_tells_the_stories_unless_the_user_has_chosen() {
        let info = Info { telling: StoryPanel::Trace, ..Info::EMPTY };
        let mut layout = PanelLayout::default();
        let usual = [Panel::Properties, Panel::StateMachine, Panel::Events];
        assert_eq!(layout.watched(&Info::EMPTY), usual);
        assert_eq!(layout.watched(&info)[..3], [usual[0], Panel::Trace, usual[1]]);
        layout.set_pinned(Panel::Events, false);
        assert_eq!(layout.watched(&info), usual[..2]);
    }

    #[test]
    fn unknown_entries_are_ignored() {
        let text = "watch events nonsense events chart-99\nwidth wide\nmood calm\n\u{0}\nfolded";
        let read = PanelLayout::read(text);
        assert_eq!(read, PanelLayout { watch: vec![Panel::Events], ..PanelLayout::default() });
        assert_eq!(PanelLayout::read(""), PanelLayout::default());
        assert_eq!(PanelLayout::read("width 60000").width, Some(WIDTHS.1));
    }

    #[test]
    fn a_panel_is_moved_up_and_down_and_never_doubled() {
        let mut layout = PanelLayout::default();
        layout.put_beside(Panel::Properties, Panel::StateMachine, true);
        assert_eq!(layout.watch, [Panel::StateMachine, Panel::Properties, Panel::Events]);
        layout.put_beside(Panel::Properties, Panel::Properties, true);
        layout.put_beside(Panel::Timers, Panel::Events, true);
        assert_eq!(layout.watch, [Panel::StateMachine, Panel::Properties, Panel::Events]);
        layout.set_pinned(Panel::Events, true);
        assert_eq!(layout.watch.len(), 3);
    }

    #[test]
    fn a_layout_from_before_the_four_tabs_opens_whole() {
        let stored =
            "watch statements parting chart-2 events\nfolded timers blocks\nwidth 500\nsilent";
        assert_eq!(PanelLayout::read(stored).write(), stored);
    }

    #[test]
    fn every_panel_has_an_id_of_its_own() {
        for panel in Panel::all() {
            assert_eq!(Panel::of(&panel.id()), Some(panel));
        }
    }
}
