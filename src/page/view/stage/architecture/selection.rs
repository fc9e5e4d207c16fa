//! The buttons over the canvas that act on the selected cards.

use crate::dom::platform;
use page_core::command::Command;
use page_core::model::Model;
use page_core::stage::command::{CardsCommand, StageCommand};
use yew::prelude::*;

/// The buttons, while blocks are selected or can be pasted. A popover would cover them, and has its own.
pub fn buttons(model: &Model, run: &Callback<Command>) -> Html {
    let count = model.selected_blocks().len();
    if !model.designs()
        || model.menu.target().is_some()
        || count == 0 && model.canvas.copied().is_none()
    {
        return html! {};
    }

    let button = |label: &'static str, key: &str, command: CardsCommand| {
        let title = format!("{label} ({})", key.replace("Mod", platform::command_key()));
        let onclick = run.reform(move |_| Command::Stage(StageCommand::Cards(command.clone())));
        html! { <button type="button" class="button plain" {title} {onclick}>{ label }</button> }
    };
    html! {
        <div class="selection-tools" role="group" aria-label="Selection">
            <span>
                if count > 0 {
                    <span role="status">{ format!("{count} selected") }</span>
                    { button("Select all", "Mod A", CardsCommand::SelectAll) }
                    { button("Duplicate", "Mod D", CardsCommand::Duplicate) }
                    { button("Copy", "Mod C", CardsCommand::Copy) }
                    { button("Delete", "Del", CardsCommand::Delete) }
                }
            </span>
            <span>{ for model.canvas.copied().cloned().map(|text| button("Paste", "Mod V", CardsCommand::Paste(text))) }</span>
        </div>
    }
}
