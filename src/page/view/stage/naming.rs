//! The field for the name of a node, at the place of its label. A double press on the label, F2 or the
//! node's menu opens it.

use crate::dom::browser::document;
use crate::dom::pointer::under;
use crate::view::controls::{maybe, value_of};
use crate::view::props::Page;
use kernel::ids::NodeId;
use page_core::command::Command;
use page_core::shared::px;
use page_core::stage::command::StageCommand;
use page_core::stage::pointer::Target;
use page_core::stage::update::NODE_NAME;
use scenario::limits;
use view::geometry::{Rect, point};
use web_sys::Element;
use yew::prelude::*;

/// The width and height of the field.
const SIZE: (f64, f64) = (168.0, 30.0);

/// A double press on a label, or on the name within the node, opens the field.
pub fn pressed_twice(run: &Callback<Command>) -> Callback<MouseEvent> {
    maybe(run, |event: MouseEvent| {
        // The stage captures the pointer, so it is the target of the event.
        let (x, y) = (event.client_x() as f32, event.client_y() as f32);
        let hit = document()?.element_from_point(x, y)?;
        let is_name = hit.matches(".node :is(.called, .name) text, .block .body") == Ok(true);
        if is_name { open(&hit) } else { None }
    })
}

/// F2 on a node opens the field.
pub fn key_pressed(run: &Callback<Command>) -> Callback<KeyboardEvent> {
    maybe(run, |event: KeyboardEvent| {
        let element = event.target_dyn_into::<Element>()?;
        if event.key() == "F2" { open(&element) } else { None }
    })
}

fn open(element: &Element) -> Option<Command> {
    let card = element.closest("[data-block]").ok().flatten();
    let first = card.and_then(|it| it.get_attribute("data-block")?.parse().ok());
    match first.map_or_else(|| under(element), |id| Target::Node(NodeId(id))) {
        Target::Node(id) => Some(Command::Stage(StageCommand::EditName(Some(id)))),
        _ => None,
    }
}

impl Page<'_> {
    /// The field, if it is open. Enter or leaving it saves the name, Escape cancels.
    pub fn name_field(&self) -> Option<Html> {
        let id = self.model.menu.naming()?;
        let pane = self.pane();
        let (layout, frame) = (pane.picture.shown(), pane.session.frame());
        let node = frame.nodes.get(id.index())?;
        let name_line = layout.measures.label(point(0.0, 0.0), layout.build(id));
        let offset = name_line.filter(|_| !pane.stage().is_design()).unwrap_or_default().centre();
        let middle = pane.gestures.zoom().onto(pane.position(id) + offset);
        let area = Rect::around(middle, SIZE.0, SIZE.1);
        let area = area.moved(point(
            (4.0 - area.left).max(0.0) - (area.right + 4.0 - layout.size.0).max(0.0),
            -(area.bottom + 4.0 - layout.size.1).max(0.0),
        ));
        let given = pane.session.scenario().given_names.iter().find(|it| *it.0 == *node.name);
        let name = given.map_or(String::new(), |it| it.1.clone());
        let act = self.send.run.reform(Command::Stage);
        let onblur = act.reform(|event: FocusEvent| StageCommand::Name(value_of(&event)));
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            let command = match event.key().as_str() {
                "Enter" => StageCommand::Name(value_of(&event)),
                "Escape" => StageCommand::EditName(None),
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            act.emit(command);
        });
        Some(html! {
            <svg class="naming" key={id.0}>
                <foreignObject x={px(area.left)} y={px(area.top)} width={px(SIZE.0)} height={px(SIZE.1)}>
                    <input xmlns="http://www.w3.org/1999/xhtml" id={NODE_NAME} class="field"
                        aria-label={format!("Name of {}", node.name)} autocomplete="off" spellcheck="false"
                        maxlength={limits::NODE_CHARS.to_string()} placeholder={frame.labels.of(id).to_string()}
                        ~defaultValue={name} {onblur} {onkeydown} />
                </foreignObject>
            </svg>
        })
    }
}
