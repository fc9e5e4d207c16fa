//! The state of the text editor for designs: texts as they were typed, beside the canonical ones that run.
//!
//! **The text editor is a native field over a highlighted copy of its text**, so it needs no JavaScript library, and
//! undo, input methods and screen readers are the browser's. The model keeps the text as typed (`editor::Draft`). Each
//! valid text is applied to the scenario from before the typing began, so a fault outlives a text in between that lacks
//! its node. A text that does not run is stored beside the text of its scenario (`editor::kept`), because stories and
//! links have no key. It takes in whatever changes the running design meanwhile (`editor::merge`).

pub mod command;
mod drafts;
pub mod kept;
mod merge;
#[cfg(test)]
mod tests;
pub mod typing;
pub mod update;

use crate::editor::kept::KeptDraft;
use crate::storage::entry::Entry;
use crate::storage::settings;
use pattern::editor::Part;
use scenario::Scenario;
use std::rc::Rc;

/// The id of the text field.
pub const FIELD: &str = "design";

/// The parameter of a link with which `faultline open` identifies the file that it watches.
const FILE_PARAMETER: &str = "&file=";

/// The state of the text editor.
#[derive(Default)]
pub struct TextEditor {
    /// The draft of the design that was shown last.
    draft: Option<Draft>,
    /// All drafts that do not run, the latest last.
    kept: Vec<KeptDraft>,
    /// Stored drafts that are not in `kept` yet, because the first picture does not need them.
    unread: Vec<Entry>,
    /// The documents that come from a watched file.
    watched: Vec<Watched>,
    /// The latest [`Shown::revision`].
    revision: u32,
    /// Whether the field has to take the focus.
    wants_focus: bool,
}

/// A document that comes from the watched file with this id.
struct Watched {
    document: u32,
    file: String,
}

/// The text of a document's design.
struct Draft {
    document: u32,
    shown: Shown,
    /// The scenario that the text last stood for.
    applied: Rc<Scenario>,
    /// The scenario before the user began to type. Each text is applied to it, so that a fault outlives a text in
    /// between that lacks its node.
    base: Rc<Scenario>,
}

/// What the editor shows.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Shown {
    /// The text.
    pub text: Rc<str>,
    /// It changes whenever something other than typing has changed the text.
    pub revision: u32,
    /// Whether the design that runs is another one.
    pub is_pending: bool,
    /// Whether the text was typed for another version of the watched file.
    pub is_outdated: bool,
    /// The drafts of other scenarios, the latest first.
    pub others: Vec<KeptDraft>,
    /// Why a text without errors cannot run.
    pub refusal: Option<String>,
    /// How many faults were removed, because the text lacks their nodes.
    pub removed: usize,
    /// The part that is selected on the stage.
    pub selected: Option<Part>,
    /// Whether the field has to take the focus.
    pub wants_focus: bool,
}

impl TextEditor {
    /// The state of a page that opens with these stored values.
    pub fn new(stored: &[Entry]) -> TextEditor {
        let drafts = stored.iter().filter(|entry| entry.key.starts_with(settings::DRAFT));
        TextEditor { unread: drafts.cloned().collect(), ..TextEditor::default() }
    }

    /// Notes the watched file, if any, in the link that has opened a document.
    pub fn opened_by(&mut self, document: u32, fragment: &str) {
        if let Some((_, rest)) = fragment.split_once(FILE_PARAMETER) {
            let length = rest.bytes().take_while(u8::is_ascii_hexdigit).count();
            self.watched.push(Watched { document, file: rest[..length].into() });
        }
    }

    /// Adds a document's watched file to its address, so that it is still known after a reload.
    pub fn with_file(&self, document: u32, fragment: String) -> String {
        match self.file_of(document) {
            Some(file) => fragment + FILE_PARAMETER + file,
            None => fragment,
        }
    }

    /// Whether a draft is too long to be stored.
    pub(crate) fn has_oversized_draft(&self) -> bool {
        self.kept.iter().any(|kept| kept.text.len() > scenario::limits::TEXT_BYTES)
    }

    fn file_of(&self, document: u32) -> Option<&str> {
        let watched = self.watched.iter().rfind(|watched| watched.document == document);
        watched.map(|watched| watched.file.as_str()).filter(|file| !file.is_empty())
    }
}
