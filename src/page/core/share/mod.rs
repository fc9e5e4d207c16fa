//! The dialog for sharing.

pub mod command;
pub mod export_file;
pub mod hosting;
pub mod link;
pub mod releases;
pub mod stamp;
#[cfg(test)]
mod tests;
pub mod time_range;
pub mod update;

use crate::share::command::{CopyTarget, HtmlStatus, ReviewDraft, ShareTab};
use crate::share::export_file::{ExportFile, Exporter};
use crate::share::hosting::{Audience, Hosting};
use crate::stage::Stage;
use kernel::time::Time;

/// The id of the dialog.
pub const SHARE_DIALOG: &str = "share-dialog";

/// The id of the field with the link.
pub const SHARE_LINK: &str = "link";

/// The id of the button that saves the HTML file.
pub const SAVE_HTML: &str = "save-html";

/// The dialog's state.
#[derive(Default)]
pub struct Sharing {
    /// What creates files, once it is loaded with the dialog.
    exporter: Option<&'static Exporter>,
    /// Where the page runs.
    hosting: Hosting,
    /// What is being shared, while the dialog is open.
    shared: Option<ShareContent>,
    /// The tab that was open last.
    page: ShareTab,
    /// The index of the format that was chosen last.
    format: Option<usize>,
    /// What was copied last, and whether the browser allowed it.
    copied: Option<(CopyTarget, bool)>,
    /// The fragment that was copied for a dialog that is still being loaded.
    copied_early: Option<String>,
    /// Whether the address bar has the link that was opened or shared, and the scenario is still the same.
    is_linked: bool,
}

/// What is shared.
pub struct ShareContent {
    /// The address of the current moment, and the address of the start.
    pub addresses: [String; 2],
    /// Who can open them.
    pub audience: Audience,
    /// What became of the HTML file, if the user has asked for it.
    pub html: Option<HtmlStatus>,
    /// Only a design has a review.
    pub stage: Stage,
    /// That review, while its tab is open.
    pub review: ReviewDraft,
    /// Whether the link opens the start of the run.
    pub from_start: bool,
    /// Whether the link opens a presentation.
    pub slides: bool,
    /// Whether the scenario has notes for a presentation.
    pub noted: bool,
    /// The note of this moment that is about no node, with its index.
    pub note: Option<(usize, String)>,
    /// A note that could not be written.
    pub refused_note: Option<RefusedNote>,
    /// The current time.
    pub at: Time,
    /// Whether somebody has sent the run.
    pub is_reply: bool,
    /// The start and end of the exported time range, as typed.
    pub time_range: [String; 2],
    /// Whether pictures are dark.
    pub dark: bool,
    /// The file of the open tab, or why it cannot be created.
    pub export_file: Option<Result<ExportFile, String>>,
}

/// What was typed as the note, and why the scenario does not take it.
pub struct RefusedNote {
    pub text: String,
    pub reason: String,
}

/// The tabs in order, with their names.
const TABS: [(ShareTab, &str); 5] = [
    (ShareTab::Link, "Link"),
    (ShareTab::Review, "Review"),
    (ShareTab::Picture, "Picture"),
    (ShareTab::Animation, "Animation"),
    (ShareTab::Export, "Export"),
];

impl Sharing {
    pub(crate) fn new(is_linked: bool) -> Sharing {
        Sharing { is_linked, ..Sharing::default() }
    }

    pub fn shared(&self) -> Option<&ShareContent> {
        self.shared.as_ref()
    }

    pub fn page(&self) -> ShareTab {
        self.page
    }

    pub fn copied(&self) -> Option<(CopyTarget, bool)> {
        self.copied
    }

    pub fn hosting(&self) -> &Hosting {
        &self.hosting
    }

    pub fn is_linked(&self) -> bool {
        self.is_linked
    }

    pub(crate) fn set_linked(&mut self, is_linked: bool) {
        self.is_linked = is_linked;
    }

    pub fn set_hosting(&mut self, hosting: Hosting) {
        self.hosting = hosting;
    }

    pub fn install(&mut self, exporter: Option<&'static Exporter>) {
        self.exporter = exporter;
    }

    /// The dialog that a link was copied for is not going to open.
    pub fn forget_early_copy(&mut self) {
        self.copied_early = None;
    }

    pub(crate) fn offer_review(&mut self, review: ReviewDraft) {
        if let Some(shared) = &mut self.shared {
            // What was copied lacks the new results.
            if shared.review.work != review.work {
                self.copied.take_if(|(what, _)| *what == CopyTarget::Review);
            }
            shared.review = review;
        }
    }

    /// Closes the dialog, and forgets what was chosen in it.
    pub fn reset(&mut self) {
        let hosting = std::mem::take(&mut self.hosting);
        *self = Sharing { exporter: self.exporter, hosting, ..Sharing::new(self.is_linked) };
    }

    /// Whether the dialog is open.
    pub fn is_open(&self) -> bool {
        self.shared.is_some()
    }

    /// Whether the dialog offers the review, which then has to run.
    pub fn wants_review(&self) -> bool {
        self.is_open() && self.page == ShareTab::Review
    }

    /// The index of the format that the open tab exports; `None` if it exports nothing.
    pub fn format(&self) -> Option<usize> {
        let find = |id: &str| self.exporter?.formats.iter().position(|format| format.id == id);
        match self.page {
            ShareTab::Link | ShareTab::Review => None,
            ShareTab::Picture => find("slide-svg"),
            ShareTab::Animation => find("animated-svg"),
            ShareTab::Export => self.format.or_else(|| find("mermaid")),
        }
    }
}

impl ShareContent {
    /// Its tabs in order, with their names.
    pub fn tabs(&self) -> Vec<(ShareTab, &'static str)> {
        TABS.into_iter()
            .filter(|(tab, _)| self.stage.is_design() || *tab != ShareTab::Review)
            .collect()
    }

    /// The shared address, depending on the options.
    pub fn address(&self) -> String {
        let address = &self.addresses[usize::from(self.from_start)];
        if self.slides { link::as_slides(address) } else { address.clone() }
    }
}
