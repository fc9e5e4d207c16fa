//! The card with the state machine. [`view::diagram`] decides what is drawn.
//!
//! Its transitions are one stop for the Tab key. Arrow keys move among them, and Enter or Space presses one.

use crate::dom::focus::give_focus;
use crate::view::controls::{maybe, value_of};
use crate::view::drawing::element;
use crate::view::memo::{MemoView, memo};
use crate::view::stage::figure;
use kernel::ids::NodeId;
use page_core::command::Command;
use page_core::machine::DrawnMachine;
use page_core::pane::Pane;
use page_core::shared::Declared;
use page_core::stage::Stage;
use page_core::stage::command::StageCommand;
use pattern::declare::Info;
use std::rc::Rc;
use view::diagram::Arrow;
use view::geometry::point;
use web_sys::Element;
use yew::prelude::*;

/// What the card of a pane contains. The tokens of the selected node and of the marked ones stand out.
pub fn machine(pane: &Pane, marked: &[NodeId], run: &Callback<Command>) -> Html {
    let view = |drawn: DrawnMachine| {
        let (info, selected) = (Declared(pane.session.info()), pane.selection().node());
        memo(MachineView {
            info,
            drawn,
            stage: pane.stage(),
            selected,
            marked: marked.to_vec(),
            run: run.clone(),
        })
    };
    pane.machine.drawn().cloned().map(view).unwrap_or_default()
}

#[derive(PartialEq)]
struct MachineView {
    info: Declared<Info>,
    drawn: DrawnMachine,
    /// The transitions of a design are not in its records, so they lead nowhere.
    stage: Stage,
    selected: Option<NodeId>,
    marked: Vec<NodeId>,
    run: Callback<Command>,
}

impl MemoView for MachineView {
    fn view(&self) -> Html {
        let picture = &self.drawn.picture;
        let items: Vec<_> = picture.items.iter().cloned().map(Rc::new).collect();
        let (role, label) = match self.stage.is_design() {
            true => ("img", "States and transitions"),
            false => ("toolbar", "Go to the next time at which a transition is taken"),
        };
        html! {
            <>
                <div class="machine-roles">{ self.roles() }</div>
                <svg class="drawing" viewBox={format!("0 0 {}", point(picture.size.0, picture.size.1))}
                    {role} aria-label={label}>
                    <g>{ for picture.arrows.iter().enumerate().map(|(index, arrow)| self.transition(arrow, index == 0)) }</g>
                    <g aria-hidden="true">{ figure::items(&items, (self.selected, &self.marked), &self.run) }</g>
                </svg>
                { figure::text_equivalent(&items) }
            </>
        }
    }
}

impl MachineView {
    /// The list that chooses the role, if there is a choice.
    fn roles(&self) -> Html {
        let DrawnMachine { role, roles, .. } = &self.drawn;
        if roles.len() < 2 {
            return html! {};
        }
        let onchange = maybe(&self.run, |event| {
            Some(Command::Stage(StageCommand::ShowMachine(value_of(&event).parse().ok()?)))
        });
        let option = |(index, name): &(u8, String)| {
            html! { <option key={format!("{index} {role}")} value={index.to_string()} selected={index == role}>{ name }</option> }
        };
        // A list that was used ignores the attribute `selected`, so it is replaced when something else changes the role.
        let key =
            format!("{} {}", self.info.0.id, self.selected.map_or(0, |node| node.index() + 1));
        html! { <select {key} aria-label="Whose state machine" title="Show the state machine of another role" {onchange}>{ for roles.iter().map(option) }</select> }
    }

    fn transition(&self, arrow: &Arrow, is_first: bool) -> Html {
        let Arrow { transition, is_lit, item, target } = arrow;
        if self.stage.is_design() {
            return html! { <g transform={format!("translate({})", item.at)}>{ for item.elements.iter().map(element) }</g> };
        }
        let go = Command::Stage(StageCommand::GoToTransition(*transition));
        let pressed = go.clone();
        let onclick = self.run.reform(move |_: MouseEvent| go.clone());
        let onkeydown = maybe(&self.run, move |event| is_press(&event).then(|| pressed.clone()));
        // Without the focus, Space still plays the run after a click.
        let onmousedown = |event: MouseEvent| event.prevent_default();
        html! {
            <g class="transition" role="button" tabindex={if is_first { "0" } else { "-1" }}
                aria-current={is_lit.then_some("true")}
                transform={format!("translate({})", item.at)} {onclick} {onkeydown} {onmousedown}>
                <title>{ format!("{}. Press to go to the next time.", item.description) }</title>
                <path class="target" d={target.clone()} />
                <g>{ for item.elements.iter().map(element) }</g>
            </g>
        }
    }
}

/// Handles a key on a transition; true if it presses that.
fn is_press(event: &KeyboardEvent) -> bool {
    let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
    let Some(own) = event.target_dyn_into::<Element>().filter(|_| !has_modifier) else {
        return false;
    };
    let all = own.parent_element();
    let next = match event.key().as_str() {
        "Enter" | " " => None,
        "ArrowRight" | "ArrowDown" => {
            own.next_element_sibling().or(all.and_then(|all| all.first_element_child()))
        }
        "ArrowLeft" | "ArrowUp" => {
            own.previous_element_sibling().or(all.and_then(|all| all.last_element_child()))
        }
        _ => return false,
    };
    event.prevent_default();
    next.inspect(give_focus).is_none()
}
