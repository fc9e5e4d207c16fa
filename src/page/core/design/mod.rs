//! The canvas on which a design is drawn, and what the panels show of that design.

#[cfg(test)]
mod canvas_tests;
pub mod command;
pub mod palette;
pub mod requests;
pub mod slider;
mod steps;
pub mod update;

pub use language::editor::derived;
pub use language::keys::key_name;
pub use language::{Toolkit, flow};

use crate::cached::Cached;
use crate::design::command::Section;
use crate::design::requests::ChipId;
use crate::shared::{ByAddress, readable};
use kernel::action::Timed;
use kernel::ids::{Names, NodeId};
use pattern::declare::Info;
use pattern::editor::{Change, Part};
use run::frame::Frame;
use scenario::{Grammar, Scenario};
use std::rc::Rc;

/// The id of the pattern for users' own designs. Combinations and incidents have their own ids.
pub const DESIGN: &str = "design";

type Flows = ByAddress<Vec<flow::Flow>>;

/// What the user has opened on the canvas. All that they draw is in the text of the design.
#[derive(Default)]
pub struct Canvas {
    /// The section that popovers show.
    section: Section,
    /// The blocks that were copied last. A button cannot read the clipboard without asking.
    copied: Option<String>,
    /// The requests of the design, while it is on the canvas, by its document and its text.
    flows: Cached<(u32, ByAddress<Scenario>), Option<Flows>>,
    /// The name that the block of the open popover had before the last change.
    former_name: Option<String>,
    /// The open chip in the list of steps.
    chip: Option<ChipId>,
    /// Why the last change in the open popover or chip was impossible.
    refusal: Option<ByAddress<String>>,
}

/// The request that is chosen on the canvas, in the pane that has it.
#[derive(Default)]
pub struct ChosenFlow {
    chosen: Option<Rc<flow::Flow>>,
}

readable!(ChosenFlow.chosen: Option<Rc<flow::Flow>>);

impl Canvas {
    pub fn section(&self) -> Section {
        self.section
    }

    pub fn copied(&self) -> Option<&String> {
        self.copied.as_ref()
    }

    pub fn flows(&self) -> Option<&Flows> {
        self.flows.as_ref()
    }

    pub fn refusal(&self) -> Option<&ByAddress<String>> {
        self.refusal.as_ref()
    }

    pub(crate) fn keep_copy(&mut self, text: String) {
        self.copied = Some(text);
    }

    /// Forgets what has happened in the last popover.
    pub(crate) fn begin_popover(&mut self) {
        self.refusal = None;
        self.former_name = None;
    }
}

/// The statements of a scenario, as its editor takes them.
pub fn statements(scenario: &Scenario) -> Vec<&str> {
    scenario::places::without(scenario).iter().map(String::as_str).collect()
}

/// The change of one setting of one part.
pub fn set(part: Part, key: &str, value: String) -> Change {
    Change::Set { part, key: key.into(), value, everywhere: false }
}

/// The name of the block that a node belongs to.
pub fn block(info: &'static Info, frame: &Frame, node: NodeId) -> Option<&'static str> {
    let role = frame.nodes.get(node.index())?.role;
    info.roles.get(usize::from(role)).map(|role| role.name)
}

/// The name of a node's block, if the design states that block. What it only implies, such as an autoscaler,
/// cannot be edited.
pub fn stated_block(scenario: &Scenario, frame: &Frame, node: NodeId) -> Option<String> {
    let name = block(scenario.info(), frame, node)?;
    let form = (scenario.pattern.editor?.form)(&statements(scenario), &Part::Block(name.into()));
    form.map(|_| name.into())
}

/// Each of some actions as its scenario writes it: in a design, with the names of blocks, zones and regions.
pub fn write_actions(scenario: &Scenario, names: &Names, actions: &[Timed]) -> Vec<String> {
    let grammar = Grammar::of(scenario, names);
    actions.chunks(1).flat_map(|one| grammar.write(one)).map(|(_, text)| text).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;

    #[test]
    fn implied_blocks_cannot_be_edited() {
        let text = "faultline 3\npattern design\nload users open 1/s\n  do pay.charge\n\
                    service pay autoscale=2..3 at 70%\n  on charge: work 1ms\nedge users -> pay idempotent\n";
        let scenario = parse(text);
        let sim = scenario.start().expect("a run");
        let block =
            |name| stated_block(&scenario, &sim.frame(), sim.names().find(name).expect(name));
        assert_eq!(block("pay1").as_deref(), Some("pay"));
        assert_eq!([block("pay-keys"), block("pay-autoscaler")], [None, None]);
    }
}
