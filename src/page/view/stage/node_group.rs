//! The box of a node group: it shows the number of nodes in each state, and can be dragged and
//! opened.

use crate::view::memo::MemoView;
use crate::view::shapes::piece;
use page_core::command::{Command, Selection};
use page_core::shared::{ByAddress, Declared, px};
use pattern::declare::Info;
use view::layout::Layout;
use view::layout::node_group::{Count, pieces, words};
use yew::prelude::*;

pub struct NodeGroupBox {
    pub info: Declared<Info>,
    pub layout: ByAddress<Layout>,
    /// The index of the group in the layout.
    pub index: usize,
    /// The number of nodes in each state.
    pub counts: Vec<Count>,
    pub selected: bool,
    /// Whether it is being dragged.
    pub dragged: bool,
    pub run: Callback<Command>,
}

impl PartialEq for NodeGroupBox {
    fn eq(&self, other: &NodeGroupBox) -> bool {
        let flags = |it: &NodeGroupBox| (it.index, it.selected, it.dragged);
        self.layout == other.layout && flags(self) == flags(other) && self.counts == other.counts
    }
}

impl MemoView for NodeGroupBox {
    fn view(&self) -> Html {
        let node_group = &self.layout.node_groups[self.index];
        let role = &self.info.0.roles[usize::from(node_group.role)];
        let (index, at, run) = (self.index, node_group.area.centre(), self.run.clone());
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                run.emit(Command::Open(Selection::NodeGroup(index), at));
            }
        });
        let class = classes!(
            "crowd",
            self.selected.then_some("selected"),
            self.dragged.then_some("dragged"),
        );
        let shapes: Html = pieces(node_group, role, &self.counts).iter().map(piece).collect();
        let area = node_group.area.grown(5.0);
        html! {
            <g {class} role="button" tabindex="0" aria-haspopup="dialog" {onkeydown}
                aria-label={words(node_group, role, &self.counts)} data-crowd={index.to_string()}
                data-members={node_group.members.len().to_string()}>
                <rect class="focus" x={px(area.left)} y={px(area.top)} width={px(area.width())}
                    height={px(area.height())} rx="12" />
                { shapes }
            </g>
        }
    }
}
