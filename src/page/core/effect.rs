//! What the browser has to do after a command.

use std::rc::Rc;

use crate::panels::layout::Panel;
use crate::share::command::{Copied, HtmlRequest};
use crate::shared::AttrValue;
use crate::storage::command::StorageCommand;
use crate::storage::entry::Saving;
use crate::workers::job::Job;
use crate::workers::messages::Request;
use kernel::ids::NodeId;

/// One thing that the browser has to do.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Render the page.
    Render,
    /// Request another animation frame.
    Frame,
    /// Focus the element with this id, after rendering.
    Focus(AttrValue),
    /// Focus the second element after rendering, if the focus is within the first.
    MoveFocus(&'static str, &'static str),
    /// Focus a node on the stage, after rendering.
    FocusNode(NodeId),
    /// Focus the button that moves a panel down (`true`) or up.
    FocusPanelButton(Panel, bool),
    /// On a phone the panels are below everything else: scroll to them.
    ShowPanels,
    /// Set the text of the field with this id.
    SetField(&'static str, String),
    /// Set or remove the fragment in the address bar.
    SetFragment(Option<String>),
    /// Set the title of the tab.
    SetTitle(String),
    /// Open an address in a new tab.
    OpenTab(String),
    /// Copy a text to the clipboard.
    Copy(String, Copied),
    /// Copy the picture in pixels.
    CopyPicture,
    /// Create an address for a file with this content and media type.
    OfferFile(Rc<Vec<u8>>, &'static str),
    /// Release the address of the last file.
    WithdrawFile,
    /// Convert the current picture to pixels.
    DrawPixels,
    /// Open a trace in Perfetto, with this title.
    OpenPerfetto(Rc<Vec<u8>>, String),
    /// Scroll the element with this id to so many pixels from its top.
    Scroll(&'static str, i32),
    /// Store a setting.
    Store(&'static str, String),
    /// Read everything that is stored, and carry out a command with it.
    ReadStored(StorageCommand),
    /// Store a saved scenario, and report whether that succeeded.
    Save(Saving),
    /// Delete the value under a key.
    RemoveStored(String),
    /// Store what this tab shows, for a reload and for the browser's buttons Back and Forward.
    RememberTab(String),
    /// The page shows the scenario in this file, which the user gets after a crash.
    Showing(String),
    /// Add an entry to the browser's history, because something else is opened.
    PushHistory,
    /// Go back by so many entries of the browser's history, to what the page shows already.
    GoBack(u8),
    /// Whether to ask the user before the page is closed.
    AskBeforeLeaving(bool),
    /// Open the file dialog.
    ChooseFile,
    /// Download a text as a file with this name.
    Download(String, String),
    /// Download a ZIP archive with this name.
    DownloadArchive(String, Vec<u8>),
    /// Find out whether the browser's storage is persistent.
    CheckPersistence,
    /// Write and download a standalone HTML file.
    SaveHtml(Box<HtmlRequest>),
    /// Start workers for a job, at most so many. Those that it had are stopped.
    StartWorkers(Job, usize),
    /// Send a request to a worker of a job.
    AskWorker(Job, u32, Request),
    /// Stop a worker of a job.
    StopWorker(Job, u32),
    /// Stop all workers of a job.
    DismissWorkers(Job),
    /// Have the next picture made for a visible card of the gallery.
    PictureNextCard,
    /// Open what the gallery's search finds first for a query. Its code is among the tools.
    OpenBestMatch(String),
    /// Switch to the dark (`true`) or light theme.
    Theme(bool),
    /// Enter or leave full screen.
    FullScreen(bool),
    /// Set the width of the side panel in pixels; `None` is the default.
    PanelWidth(Option<u16>),
    /// Scroll the table of events to this offset.
    ScrollEvents(f64),
    /// Show a tooltip for a point of a pane's timeline.
    TimelineHint {
        /// Whether it is the active pane.
        active: bool,
        /// The point; `None` hides the tooltip.
        at: Option<view::geometry::Point>,
    },
    /// Load all patterns that are not loaded yet.
    LoadPatterns,
    /// Fetch the patterns' documentation.
    FetchDocs,
    /// Fetch the site's list of releases from this address.
    FetchReleases(String),
}
