//! The state machine of the selected node alone, with its current state and its last transition.

use crate::view::drawing::element;
use kernel::host::Status;
use kernel::ids::NodeId;
use page_core::shared::{ByAddress, Declared};
use pattern::declare::Info;
use run::frame::{Frame, NodeFrame};
use view::diagram::moves::{Move, Transition};
use view::diagram::{Graph, Heading, Machine};
use view::drawing::Item;
use view::drawing::colours::Owners;
use view::geometry::point;
use yew::prelude::*;

/// The width of the panel, unless the user changes it.
const WIDTH: f64 = 300.0;

#[derive(Properties, PartialEq)]
pub struct StateMachineProps {
    pub info: Declared<Info>,
    pub graph: Graph,
    pub frame: ByAddress<Frame>,
    pub owners: Owners,
    pub node: NodeId,
}

#[component]
pub fn StateMachine(
    StateMachineProps { info, graph, frame, owners, node }: &StateMachineProps,
) -> Html {
    let Some(node) = frame.nodes.get(node.index()) else { return html! {} };
    // The layout takes the most work and depends only on the settings.
    let machine = use_memo((*info, node.role, graph.clone()), |(info, role, graph)| {
        Machine::new(
            info.0,
            &[*role],
            *role,
            graph.clone(),
            (WIDTH, f64::INFINITY),
            Heading::Untitled,
        )
    });
    let last = node.moved.map(|(from, at)| Move {
        transition: Transition { role: node.role, from, to: node.state },
        node: node.id,
        at,
    });
    let picture = machine.draw_nodes(std::slice::from_ref(node), frame, owners, last);

    let size = point(picture.size.0, picture.size.1);
    let group = |item: Item| {
        html! { <g transform={format!("translate({})", item.at)}>{ for item.elements.iter().map(element) }</g> }
    };
    html! {
        <svg class="diagram drawing" viewBox={format!("0 0 {size}")} role="img" aria-label={label(info.0, node)}>
            { for picture.into_items().into_iter().map(group) }
        </svg>
    }
}

fn label(info: &Info, node: &NodeFrame) -> String {
    let state = view::cluster::state::name(&info.roles[usize::from(node.role)], node);
    match node.status {
        Status::Up => format!("{} is {state}", node.name),
        Status::Paused => format!("{} is {state}, paused", node.name),
        Status::Down => format!("{} is down", node.name),
    }
}
