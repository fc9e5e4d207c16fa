//! What the canvas adds to a diagram: the handles from which calls are dragged, and where dragged cards would land.

use crate::view::stage::architecture::item::rect;
use page_core::architecture::Diagram;
use page_core::shared::px;
use view::geometry::{Point, Rect, point, polyline};
use view::layout::DragTarget;
use yew::prelude::*;

/// How far a handle is above the lower corner of its card. Edges leave in the middle.
const ABOVE_CORNER: f64 = 12.0;

/// A handle for each card of one block, and the wire that is dragged from one.
pub fn handles(diagram: &Diagram) -> Html {
    let cards = &diagram.plan.cards;
    let handles = cards.iter().enumerate().filter_map(|(index, card)| {
        let [block] = card.blocks[..] else { return None };
        let name = &diagram.architecture.blocks[block].name;
        Some(html! {
            <g class="handle" data-handle={index.to_string()} data-of={name.clone()} transform={moved_to(card.area)}>
                <title>{ format!("Drag to what {name} calls") }</title>
                <circle class="reach" r="14" /><circle r="5.5" />
            </g>
        })
    });
    let wire = diagram.hold.wire().and_then(|(card, at)| {
        Some(html! { <path class="wire" d={polyline(&[handle_of(cards.get(card)?.area), at])} /> })
    });
    html! { <><g>{ for wire }</g><g>{ for handles }</g></> }
}

/// The places where the dragged cards would land.
pub fn landings(diagram: &Diagram) -> Html {
    let Some(drag) = diagram.hold.drag().filter(|_| diagram.is_arranging) else { return html! {} };
    match drag.grip {
        DragTarget::NodeGroup(card) if card < diagram.plan.cards.len() => {
            let areas = diagram.landings(card, drag.at - drag.from);
            areas.into_iter().map(|area| rect("landing", area)).collect()
        }
        _ => html! {},
    }
}

fn handle_of(card: Rect) -> Point {
    point(card.right, card.bottom - ABOVE_CORNER)
}

fn moved_to(card: Rect) -> String {
    let at = handle_of(card);
    format!("translate({} {})", px(at.x), px(at.y))
}
