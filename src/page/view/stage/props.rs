//! What a stage is rendered from.

use kernel::ids::NodeId;
use page_core::command::{Command, Selection};
use page_core::shared::{ByAddress, Declared};
use page_core::stage::Stage;
use page_core::stage::gestures::Gestures;
use page_core::stage::pointer::PointerInput;
use pattern::declare::Info;
use run::frame::Frame;
use view::drawing::colours::Owners;
use view::layout::{DragTarget, Layout};
use view::stage::verdict::Verdict;
use yew::prelude::*;

pub struct StageProps<'a> {
    pub info: Declared<Info>,
    pub stage: Stage,
    /// Whether this is the right pane.
    pub second: bool,
    pub frame: &'a ByAddress<Frame>,
    pub layout: &'a ByAddress<Layout>,
    pub owners: &'a Owners,
    pub selection: Selection,
    /// The nodes of the row under the pointer.
    pub marked: &'a [NodeId],
    /// The messages that mattered, and the nodes that had no part in them.
    pub arrows: Html,
    pub bystanders: &'a [NodeId],
    pub gestures: &'a Gestures,
    pub dragged: Option<DragTarget>,
    /// The stroke that is being drawn, as SVG path data.
    pub stroke: Option<String>,
    /// Whether the cut tool is on.
    pub cutting: bool,
    /// The properties that do not hold.
    pub verdicts: &'a [Verdict],
    /// The row of the users' notes, and the numbered list.
    pub notes: Html,
    pub list: Html,
    /// Whether the run can only be watched: during a presentation, or on an embedded page.
    pub watched: bool,
    /// The palette of a design.
    pub palette: Html,
    /// What is above the picture.
    pub strip: Html,
    /// The caption line.
    pub caption: Html,
    /// What is below it.
    pub foot: Html,
    /// The element by which the stage is measured.
    pub canvas: &'a NodeRef,
    pub point: &'a Callback<PointerInput>,
    pub run: &'a Callback<Command>,
    /// For a design, its diagram, which is drawn instead of the nodes.
    pub diagram: Html,
    /// The figure beside the cluster.
    pub figure: Option<Html>,
    /// The card of the state machine.
    pub machine: Option<Html>,
    /// The table of changes, which covers the cards.
    pub changes: Html,
    /// Whether tabs choose between the cluster and the cards.
    pub has_tabs: bool,
    pub notices: Html,
    pub menu: Html,
}
