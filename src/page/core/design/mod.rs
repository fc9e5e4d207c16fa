//! What the panels show of a design that the scenario declares.

pub mod slider;
pub mod update;

use crate::command::Selection;
use kernel::ids::NodeId;
use pattern::declare::Info;
use pattern::editor::{Form, Part};
use run::frame::Frame;
use scenario::Scenario;

/// The name of the block that a node belongs to.
pub fn block(info: &'static Info, frame: &Frame, node: NodeId) -> Option<&'static str> {
    let role = frame.nodes.get(node.index())?.role;
    info.roles.get(usize::from(role)).map(|role| role.name)
}

/// The selected part of a design, and what can be changed there.
pub fn selected(scenario: &Scenario, frame: &Frame, selection: Selection) -> Option<(Part, Form)> {
    let editor = scenario.pattern.editor?;
    let name = |node| block(scenario.info(), frame, node).map(str::to_string);
    let edge = |from, to| Some(Part::Edge(name(from)?, name(to)?));
    let parts = match selection {
        Selection::Link(a, b) => [edge(a, b), edge(b, a)],
        _ => [selection.node().and_then(name).map(Part::Block), None],
    };
    let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
    parts.into_iter().flatten().find_map(|part| Some((part.clone(), (editor.form)(&lines, &part)?)))
}

/// What is wrong with statements, as typed.
pub fn mistake(scenario: &Scenario, text: &str) -> Option<String> {
    scenario.clone().set_statements(text).err()
}
