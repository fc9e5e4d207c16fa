//! What other crates ask of the language of designs, as one table of functions that the pattern hands out.
//!
//! Whoever calls a function through it does not link that function, which keeps the parser, the editor and the tactics in
//! their own chunk of the page.

use std::sync::Arc;

use run::entry::{Entry, Setup};

use crate::assumptions::Answer;
use crate::decisions::DecisionEdit;
use crate::edit::{self, Adviser, Edit, Target};
use crate::flow::{Control, Flow, FlowEdit, RequestId};
use crate::input::Input;
use crate::model::Model;
use crate::{editor, read, text};

/// The statements after a change, or a sentence that says why it does not fit.
type Changed = Result<Vec<String>, String>;

/// The functions take all statements of a scenario, one a line.
pub struct Toolkit {
    model: fn(statements: &[&str]) -> Option<Arc<Model>>,
    input: fn(text: &str) -> Option<Input>,
    pub answer: fn(statements: &[&str], answer: &Answer) -> Changed,
    pub apply: fn(statements: &[&str], edits: &[Edit]) -> Changed,
    pub decide: fn(statements: &[&str], edit: &DecisionEdit) -> Changed,
    /// What each request does.
    pub flows: fn(statements: &[&str]) -> Vec<Flow>,
    /// What one request does, with its controls and offers.
    pub editable_flow: fn(statements: &[&str], request: &RequestId) -> Option<Flow>,
    pub block_controls: fn(statements: &[&str], block: &str) -> Vec<Control>,
    pub edit: fn(statements: &[&str], edit: &FlowEdit) -> Changed,
    /// The keys that the statements give, each with what has it.
    pub written: fn(statements: &[&str]) -> Vec<(Target, &'static str)>,
    pub adviser: Adviser,
}

impl Toolkit {
    /// The table, completed with the tactics of the engine.
    pub const fn new(adviser: Adviser) -> Toolkit {
        Toolkit {
            model: |lines| Some(read(lines, &[]).ok()?.model),
            input: |text| Input::parse(text).ok(),
            answer: editor::assumptions::answer,
            apply: edit::apply,
            decide: |lines, edit| {
                let (mut tree, _) = text::parse(lines, &[]);
                text::decisions::apply(&mut tree, edit).map(|()| text::print(&tree))
            },
            flows: editor::flow::flows,
            editable_flow: editor::flow::editable_flow,
            block_controls: editor::flow::block_controls,
            edit: editor::flow::edit,
            written: |lines| edit::written(&text::parse(lines, &[]).0),
            adviser,
        }
    }

    /// The table of a pattern; `None` if it is not a design.
    pub fn of(pattern: &Entry) -> Option<&'static Toolkit> {
        pattern.language?.toolkit()?.downcast_ref()
    }
}

/// The model of a scenario's design; `None` if its pattern is not a design.
pub fn model_of(pattern: &Entry, setup: &Setup) -> Option<Arc<Model>> {
    let toolkit = Toolkit::of(pattern)?;
    // Without statements, a pattern has its default ones.
    let statements =
        if setup.statements.is_empty() { &(pattern.read)(&[]).ok()? } else { &setup.statements };

    let lines: Vec<&str> = statements.iter().map(String::as_str).collect();
    (toolkit.model)(&lines)
}

/// What the text of an input means to a design, if it is valid.
pub fn input_of(pattern: &Entry, text: &str) -> Option<Input> {
    (Toolkit::of(pattern)?.input)(text)
}
