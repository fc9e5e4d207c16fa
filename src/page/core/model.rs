//! The state of the page.

use crate::announcements::Announced;
use crate::comparison::{CHOOSER, Comparison};
use crate::decision_table::Deciding;
use crate::design::Canvas;
use crate::docs::Documentation;
use crate::editor::TextEditor;
use crate::effect::Effect;
use crate::events::EventTable;
use crate::gallery::thumbnails::Thumbnails;
use crate::gallery::{GALLERY, Gallery};
use crate::history::History;
use crate::importing::{IMPORT_DIALOG, ImportDialog};
use crate::notes::Notes;
use crate::notices::Notices;
use crate::onboarding::Onboarding;
use crate::pane::Pane;
use crate::pane::scene::SceneRoom;
use crate::panels::{HELP, Panels};
use crate::panes::Panes;
use crate::playback::Playback;
use crate::present::Presentation;
use crate::request::Dangers;
use crate::review::Review;
use crate::review::command::ReviewCommand;
use crate::search::panel::SearchPanel;
use crate::share::link::Opened;
use crate::share::{SHARE_DIALOG, Sharing};
use crate::shared::{ByAddress, readable};
use crate::snapshot::LatestSnapshot;
use crate::stage::menu::Menu;
use crate::startup::{PendingStartup, Startup};
use crate::storage::entry::{self, Entry, PREFIX};
use crate::storage::known::SavedWork;
use crate::storage::recent::RECENT;
use crate::storage::settings;
use crate::tables::Tables;
use crate::timeline::TimelineState;
use crate::until::Until;
use crate::views::Views;
use crate::whatif::WhatIf;

/// Everything that the page shows or needs to carry out a command.
///
/// Each field is a feature whose own fields are private. The others read it, and change it through its methods.
pub struct Model {
    pub panes: Panes,
    pub history: History,
    pub comparison: Comparison,
    pub playback: Playback,
    pub menu: Menu,
    pub panels: Panels,
    pub events: EventTable,
    pub announced: Announced,
    pub views: Views,
    pub canvas: Canvas,
    pub editor: TextEditor,
    pub notices: Notices,
    pub sharing: Sharing,
    pub notes: Notes,
    pub present: Presentation,
    pub guide: Onboarding,
    pub until: Until,
    pub gallery: Gallery,
    pub tables: Tables,
    pub thumbnails: Thumbnails,
    pub search: ByAddress<SearchPanel>,
    pub whatif: WhatIf,
    pub dangers: Dangers,
    pub review: Review,
    pub decision: Deciding,
    pub saved: SavedWork,
    pub importing: ImportDialog,
    pub docs: Documentation,
    pub snapshot: LatestSnapshot,
    pub browser: Environment,
    pub opening: PendingStartup,
    /// The handlers of the review, once the page has loaded them.
    pub reviewer: Option<&'static Reviewer>,
    /// What the browser has yet to carry out. Every feature adds to it.
    pub effects: Vec<Effect>,
}

/// The handlers of the review, which are in a lazy chunk. The first two return whether the page has to be rendered.
pub struct Reviewer {
    /// Carries out a command.
    pub execute: fn(&mut Model, ReviewCommand) -> bool,
    /// Keeps the review up to date with the panes.
    pub follow: fn(&mut Model) -> bool,
    /// Asks for what depends on the stories of the panes.
    pub prepare_render: fn(&mut Model),
}

/// The browser that the page runs in.
pub struct Environment {
    browser: Browser,
}

readable!(Environment.browser: Browser);

impl Environment {
    pub fn set_dark(&mut self, dark: bool) {
        self.browser.dark = dark;
    }

    pub(crate) fn set_single_keys(&mut self, is_on: bool) {
        self.browser.single_keys = is_on;
    }

    pub(crate) fn set_full_screen(&mut self, is_full: bool) {
        self.browser.full_screen = is_full;
    }
}

/// Properties of the browser, and access to its clock and random numbers.
#[derive(Clone, Debug)]
pub struct Browser {
    /// Whether the page is embedded in another one, where the run can only be watched.
    pub embedded: bool,
    /// Whether the user prefers reduced motion.
    pub reduced_motion: bool,
    /// Whether the dark theme is used.
    pub dark: bool,
    /// Whether single-key shortcuts are switched on.
    pub single_keys: bool,
    /// Whether the page fills the screen.
    pub full_screen: bool,
    /// The size of the stage in pixels, as far as it is known before the page is rendered.
    pub stage: (f64, f64),
    /// The page's address without a fragment.
    pub address: String,
    /// Whether the page was loaded by following a link or entering an address, and not by a reload or from the history.
    pub is_new_visit: bool,
    /// The wall time in milliseconds since 1970. It limits the work within a frame, and dates saved
    /// scenarios.
    pub clock: fn() -> f64,
    /// A random number, for seeds and keys. Written in base 36, it has at most four characters.
    pub random: fn() -> u64,
}

impl Browser {
    /// The room of a new pane's scene, until that is measured.
    pub fn scene(&self) -> SceneRoom {
        SceneRoom { size: self.stage, can_scroll: !self.embedded }
    }

    /// A browser with reduced motion, whose clock stands still.
    #[cfg(test)]
    pub(crate) fn still() -> Browser {
        Browser {
            embedded: false,
            reduced_motion: true,
            dark: false,
            single_keys: true,
            full_screen: false,
            stage: crate::stage::picture::USUAL_SIZE,
            address: "https://here/".into(),
            is_new_visit: false,
            clock: || 0.0,
            random: || 1,
        }
    }

    /// The time in milliseconds since 1970.
    pub fn now_ms(&self) -> u64 {
        (self.clock)() as u64
    }

    /// A new random key for a saved scenario.
    pub fn new_key(&self) -> String {
        format!("{PREFIX}{}-{}", self.now_ms(), (self.random)())
    }
}

impl Model {
    /// Whether the run is only watched, as on a slide or in an embedded page.
    pub fn is_watched(&self) -> bool {
        self.present.is_some() || self.browser.embedded
    }

    /// A page that shows `startup`, with the stored settings.
    pub fn new(startup: Startup, stored: &[Entry], browser: Browser) -> Model {
        let Startup { opened, playing, linked, .. } = startup;
        let Opened { session, selection, warnings, stamp, .. } = opened;
        let setting = |key: &str| entry::find(stored, key);
        let mut timeline = TimelineState::read(setting(settings::TIMELINE).unwrap_or_default());
        // An embedded page has no button to unfold it.
        timeline.is_folded &= !browser.embedded;
        let mut pane =
            Pane::new(session, selection, stamp, browser.reduced_motion, browser.scene(), timeline);
        let auto = setting(settings::PACE) != Some("even");
        Model {
            snapshot: LatestSnapshot::new(&mut pane),
            views: Views::default(),
            canvas: Canvas::default(),
            editor: TextEditor::new(stored),
            panes: Panes::new(pane),
            history: History::default(),
            comparison: Comparison::default(),
            playback: Playback::new(playing).with_auto(auto),
            menu: Menu::default(),
            panels: Panels::read(stored),
            events: EventTable::default(),
            announced: Announced::default(),
            notices: Notices::new(warnings),
            sharing: Sharing::new(linked),
            whatif: WhatIf::default(),
            notes: Notes::new(setting(settings::AUTHOR).unwrap_or_default()),
            present: Presentation::default(),
            guide: Onboarding::read(setting(settings::GUIDE)),
            until: Until::default(),
            gallery: Gallery::default(),
            tables: Tables::default(),
            thumbnails: Thumbnails::default(),
            search: ByAddress::new(SearchPanel::default()),
            dangers: Dangers::default(),
            review: Review::new(setting(settings::RECAP)),
            decision: Deciding::default(),
            reviewer: None,
            saved: SavedWork::default(),
            importing: ImportDialog::default(),
            docs: Documentation::default(),
            browser: Environment { browser },
            opening: PendingStartup::default(),
            effects: Vec::new(),
        }
    }

    /// The ids of the modal dialogs, and whether each is open.
    pub fn dialogs(&self) -> [(&'static str, bool); 6] {
        [
            (HELP, self.panels.has_help),
            (GALLERY, self.gallery.is_some()),
            (RECENT, self.saved.recent().is_some()),
            (CHOOSER, self.comparison.chooser().is_some()),
            (SHARE_DIALOG, self.sharing.is_open()),
            (IMPORT_DIALOG, self.importing.is_some()),
        ]
    }

    /// Adds an effect for the browser.
    pub fn emit(&mut self, effect: Effect) {
        self.effects.push(effect);
    }

    /// Returns a function that says whether so many milliseconds have passed.
    pub fn deadline_after(&self, ms: f64) -> impl Fn() -> bool + use<> {
        let clock = self.browser.clock;
        let end = clock() + ms;
        move || clock() >= end
    }
}
