//! The architecture diagram of a design, on the stage. [`view::architecture`] decides what is drawn.

mod handles;
mod item;
pub mod selection;
pub mod tools;

use crate::view::drawing::element;
use crate::view::memo::keyed;
use item::{ItemView, Role};
use kernel::ids::NodeId;
use page_core::architecture::Diagram;
use page_core::architecture::drops::Landing;
use page_core::architecture::update::marquee;
use page_core::command::{Command, Selection};
use page_core::pane::Pane;
use page_core::shared::px;
use std::rc::Rc;
use view::architecture::gesture::Grip;
use view::architecture::scene::{Item, Subject, crack};
use view::geometry::{Point, Rect, polyline};
use view::text::decimal::decimal;
use yew::prelude::*;

/// Something that is being dragged.
struct Lifted<'a> {
    item: &'a Rc<Item>,
    /// The cards that move along.
    cards: Vec<usize>,
    by: Point,
    /// What dropping it now would do to the network.
    landing: Landing,
    /// Where it was before it was cut off, if it is elsewhere.
    home: Option<Rect>,
}

/// The diagram of a pane. `marked` are the nodes of the row under the pointer, and `edits` says whether it is on the canvas.
pub fn diagram(pane: &Pane, marked: &[NodeId], edits: bool, run: &Callback<Command>) -> Html {
    let Some(diagram) = pane.diagram.as_ref() else { return html! {} };
    let lifted = lifted(diagram, pane);
    let selected = match pane.selection() {
        Selection::Node(node) => diagram.card_of(node).map(|it| Subject::Grip(Grip::Card(it))),
        Selection::Link(a, b) => diagram.route_of(a, b).map(Subject::Route),
        Selection::Message(id) => Some(Subject::Message(id)),
        Selection::NodeGroup(_) | Selection::Nothing => None,
    };
    let stroke = diagram.hold.stroke();
    let marquee = stroke.filter(|_| edits && !pane.picture.is_cutting()).and_then(marquee);
    let mut together = diagram.selected_cards();
    together.extend(marquee.into_iter().flat_map(|area| diagram.cards_in(area)));

    // Tab stops at one card, and arrow keys lead to the others.
    let stop = selected
        .filter(|it| matches!(it, Subject::Grip(_)))
        .unwrap_or(Subject::Grip(Grip::Card(0)));
    let marked: Vec<usize> = marked.iter().filter_map(|it| diagram.card_of(*it)).collect();
    let over = match lifted.as_ref().map(|lifted| lifted.landing) {
        Some(Landing::Onto(card, _)) => Some(card),
        _ => diagram.hold.wire().and_then(|(card, at)| diagram.wired(card, at)),
    };
    let view = |(index, item): (usize, &Rc<Item>)| {
        let view = ItemView {
            item: Rc::clone(item),
            role: Role::of(item, diagram, pane),
            at: item.area.centre() * diagram.scale(),
            is_selected: selected == Some(item.subject) || is_among(item, &together),
            is_stop: stop == item.subject,
            is_marked: matches!(item.subject, Subject::Grip(Grip::Card(it)) if marked.contains(&it) || over == Some(it)),
            is_lifted: lifted.as_ref().is_some_and(|it| it.carries(item)),
            run: run.clone(),
        };
        keyed(index, view)
    };
    html! {
        <g class={classes!("architecture", "drawing", diagram.is_arranging.then_some("movable"))} transform={format!("scale({})", decimal(diagram.scale(), 4))}>
            <g>{ for diagram.items.iter().enumerate().map(view) }</g>
            // The popover does the same for keys and screen readers.
            <g aria-hidden="true">
                if edits { { handles::handles(diagram) } }
            </g>
            <g pointer-events="none">
                { handles::landings(diagram) }
                { for lifted.map(|lifted| lifted.view(diagram)) }
                if let Some(area) = marquee {
                    { item::rect("marquee", area) }
                } else if let Some(points) = stroke {
                    <path class="stroke" d={polyline(points)} />
                }
            </g>
        </g>
    }
}

fn is_among(item: &Item, cards: &[usize]) -> bool {
    matches!(item.subject, Subject::Grip(Grip::Card(card)) if cards.contains(&card))
}

fn lifted<'a>(diagram: &'a Diagram, pane: &Pane) -> Option<Lifted<'a>> {
    let drag = diagram.hold.drag()?;
    let item = diagram.dragged(drag)?;
    Some(Lifted {
        item,
        cards: match item.subject {
            Subject::Grip(Grip::Card(card)) => diagram.moving_with(card),
            _ => Vec::new(),
        },
        by: drag.at - drag.from,
        landing: match diagram.is_arranging {
            true => Landing::Nothing,
            false => diagram.landing(drag, pane.session.frame()),
        },
        home: diagram.home(drag.grip).filter(|home| {
            matches!(item.subject, Subject::Grip(Grip::Card(_) | Grip::Region(_)))
                && *home != item.area
        }),
    })
}

impl Lifted<'_> {
    /// Whether an item moves with it: a region takes along what it holds.
    fn carries(&self, item: &Item) -> bool {
        let Item { subject, area, .. } = **self.item;
        (item.subject, item.area) == (subject, area)
            || is_among(item, &self.cards)
            || matches!(subject, Subject::Grip(Grip::Region(_))) && area.covers(item.area)
    }

    /// A copy under the pointer, within the line of a partition if dropping it there would leave it cut off.
    fn view(&self, diagram: &Diagram) -> Html {
        let items = diagram.picked_up.iter().chain(&diagram.items);
        let carried = items.filter(|item| self.carries(item)).flat_map(|item| &item.elements);
        let crack = (self.landing == Landing::Apart).then(|| crack(self.item.area));
        html! {
            <>
                { for self.home.map(|home| item::rect("landing", home)) }
                <g class="lifted" aria-hidden="true" transform={format!("translate({} {})", px(self.by.x), px(self.by.y))}>
                    { for carried.chain(&crack).map(element) }
                </g>
            </>
        }
    }
}
