//! The chunks that are loaded on demand.
//!
//! Code that only one chunk uses is left out of the main file. So a chunk is a table of functions,
//! and nothing else may call them. A direct call still works, but moves that code into an earlier file, which the ceilings
//! in `tests/e2e/weight.spec.mjs` catch. The chunks of the patterns are in `src/patterns/catalogue/parts.rs`.
//!
//! Each chunk needs those above it in this tree, and shared code goes into the lowest common ancestor.
//!
//! ```text
//! main file                plays a run and shows the stage
//! ├─ raft                  the opening scenario needs no third file
//! └─ drag                  partitions, cuts and heals while the rest is on its way
//!    └─ shared             reads scenarios and links; what patterns share
//!       ├─ opener          for a link or a saved scenario
//!       ├─ decoder         when a file is opened
//!       ├─ each pattern    with its stories, when it is opened
//!       ├─ design          with the combinations and incidents
//!       │  └─ import       when another tool's file is opened
//!       └─ rest            after the first picture: menus, the timeline, the state machine, and what Watch shows
//!          └─ search       what workers do: searches and reviews
//!             ├─ tools     after the rest: the other panels, the canvas, the gallery, help, the tour, the dialog of the import, the space-time diagram
//!             │  └─ editor when the text of a design is shown
//!             └─ share     after the tools: the dialog for sharing, and the exports
//! ```
//!
//! - **xtask splits the binary.** A step of the build has to save 5 % of the first visit. Trunk has no hook between the linker and
//!   wasm-bindgen, so xtask stands in for wasm-bindgen and splits first (`xtask/src/split.rs`). The splitter has no
//!   option for a tree, so one of its functions is patched when it is installed.
//! - **Nothing competes with the first picture.** The opening scenario is a value, not a text to parse, and only its
//!   kind of figure is in the main file. Other chunks and the service worker start afterwards. The stage stays hidden
//!   until it has its size, so it does not jump.
//! - **Early commands wait for their chunk.** A waiting command is dropped when the user closes its dialog or opens
//!   something else.

// The macro links chunks by functions that the compiler cannot check.
#![allow(unsafe_code)]

use crate::app::{App, EarlyUpdate, InteractiveChunk, Open};
use crate::dom::html_file;
use crate::view::editor::EDITOR;
use crate::view::panels::EditorView;
use crate::view::props::{Share, Tools};
use crate::view::share::dialog::dialog;
use crate::view::tools::TOOLS;
use catalogue::{Card, LoadError, chunk};
use page_core::importing::draft::{IMPORTER, Importer};
use page_core::model::Model;
use page_core::share::export_file::EXPORTER;
use page_core::stage::Stage;
use page_core::startup::first_drag;
use page_core::startup::update::StartupSources;
use page_core::storage::file;
use scenario::Scenario;
use scenario::link::Link;
use scenario::salvage::salvage;

static INTERACTIVE: InteractiveChunk = InteractiveChunk {
    begin: App::begin,
    run: App::run_interactive,
    rendered: App::rendered_interactive,
    loaded: App::loaded,
    view: |page| page.view(),
    digest: |text| {
        let scenario = read(text)?;
        let mut sim = scenario.start()?;
        if Stage::of(scenario.pattern).is_design() {
            sim.keep_window();
        }
        scenario.end().reach(sim.as_mut())?;
        Ok(format!("{:016x}", sim.digest()))
    },
    link: |text| {
        let link = Link { text: read(text)?.to_text(), moment: None };
        let fragment = link.encode().map_err(|error| error.to_string())?;
        Ok(scenario::checkpoints::add(&fragment, catalogue::loaded()))
    },
    unlink: |fragment| match Link::decode(&salvage(fragment).fragment) {
        Ok(link) => Ok(link.text),
        Err(error) => Err(error.to_string()),
    },
};

/// Reads a scenario whose pattern is loaded.
fn read(text: &str) -> Result<Scenario, String> {
    Scenario::parse(text, catalogue::loaded()).map_err(|error| error.to_string())
}

chunk! {
    /// Loads the chunk that lets the user drag while the interactive one is on its way.
    pub fn drag() -> Result<EarlyUpdate, LoadError> {
        Ok(first_drag::update)
    }
}

chunk! {
    /// Loads the interactive chunk.
    pub fn rest() -> Result<&'static InteractiveChunk, LoadError> {
        Ok(&INTERACTIVE)
    }
}

chunk! {
    /// Loads the chunk with the tools.
    pub fn tools() -> Result<&'static Tools, LoadError> {
        Ok(&TOOLS)
    }
}

chunk! {
    /// Loads the chunk with the text editor for designs.
    pub fn editor() -> Result<&'static EditorView, LoadError> {
        Ok(&EDITOR)
    }
}

chunk! {
    /// Loads the chunk for sharing.
    pub fn share() -> Result<&'static Share, LoadError> {
        static SHARE: Share = Share {
            dialog: |page| dialog(&page.model.sharing, &page.pane().title(), &page.send.run),
            exporter: &EXPORTER,
            save_html: html_file::save,
        };
        Ok(&SHARE)
    }
}

/// What opens links and saved scenarios. A first visit does not need it.
pub struct Opener {
    /// The patterns that have to be loaded before the page can open; empty when everything is there.
    pub missing: fn(&StartupSources) -> Vec<&'static Card>,
    /// What the page is going to open, as a file; `None` for the opening scenario.
    pub file: fn(&StartupSources) -> Option<String>,
    /// Opens the page.
    pub open: Open,
}

chunk! {
    /// Loads the chunk that opens links and saved scenarios.
    pub fn opener() -> Result<&'static Opener, LoadError> {
        static OPENER: Opener = Opener {
            missing: StartupSources::missing,
            file: |sources| sources.first_choice().ok().as_ref().map(file::write),
            open: Model::open,
        };
        Ok(&OPENER)
    }
}

chunk! {
    /// Loads the chunk that makes designs of other tools' files.
    pub fn import() -> Result<&'static Importer, LoadError> {
        Ok(&IMPORTER)
    }
}
