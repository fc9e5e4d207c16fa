//! The state of the text editor for designs: texts as they were typed, beside the canonical ones that run.

pub mod command;
pub mod typing;
pub mod update;

use pattern::editor::Part;
use scenario::Scenario;
use std::rc::Rc;

/// The id of the text field.
pub const FIELD: &str = "design";

/// The first line of a stored draft, which is the number of its format.
const FORMAT: &str = "1\n";

/// What stands between the statements that ran and the text, in a stored draft. Statements cannot contain it.
const SEPARATOR: char = '\u{c}';

/// The state of the text editor.
#[derive(Default)]
pub struct TextEditor {
    /// The draft of the shown document, and those of others that would be lost otherwise.
    drafts: Vec<Draft>,
    /// The stored draft, and the id of the document that the page has opened with.
    stored: Option<(String, u32)>,
    /// Whether the browser stores a draft of this visit.
    has_stored: bool,
    /// The latest [`Shown::revision`].
    revision: u32,
    /// Whether the field has to take the focus.
    wants_focus: bool,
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
    /// The state of a page that opens with a document, and may have a stored draft.
    pub fn new(stored: Option<&str>, document: u32) -> TextEditor {
        TextEditor { stored: stored.map(|it| (it.into(), document)), ..TextEditor::default() }
    }
}

/// What a stored draft for a scenario begins with.
fn stored_head(scenario: &Scenario) -> String {
    format!("{FORMAT}{}{SEPARATOR}", scenario.setup.statements.join("\n"))
}
