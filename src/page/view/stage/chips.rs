//! The faults of a run as chips. Pressing one offers other lengths, and its × removes it.

use kernel::prose;
use page_core::account::{Chip, FaultChange, LENGTHS, Mark};
use page_core::command::Command;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

pub fn chips(chips: &[Chip], run: &Callback<Command>) -> Html {
    html! {
        if !chips.is_empty() {
            <ul class="fault-chips" aria-label="Faults of this run">
                { for chips.iter().map(|it| chip(it, run)) }
            </ul>
        }
    }
}

fn chip(Chip { fault, text, name, mark, has_length }: &Chip, run: &Callback<Command>) -> Html {
    let fault = *fault;
    let onchange = run.reform(move |event: Event| {
        let select: HtmlSelectElement = event.target_unchecked_into();
        // The first option is the heading, and the last has no length.
        let length = LENGTHS.get(select.selected_index() as usize - 1).copied();
        select.set_selected_index(0);
        Command::ChangeFault(fault, FaultChange::Length(length))
    });
    let onclick = run.reform(move |_| Command::ChangeFault(fault, FaultChange::Remove));
    html! {
        <li class={classes!((*mark == Some(Mark::Cause)).then_some("cause"))}>
            <span class="what" title={text.clone()}>
                <span><span>{ name }</span><span>{ text.strip_prefix(name).unwrap_or_default() }</span></span>
                if let Some(mark) = mark { { " " }<b>{ mark.word() }</b> }
                if *has_length {
                    <select aria-label={format!("Length: {text}")} title={format!("{text}: change its length")} {onchange}>
                        <option selected=true disabled=true>{ "Repair it after" }</option>
                        { for LENGTHS.map(|it| html! { <option>{ prose::duration(it) }</option> }) }
                        <option>{ "never" }</option>
                    </select>
                }
            </span>
            <button type="button" aria-label={format!("Remove: {text}")} title="Remove this fault" {onclick}>{ "×" }</button>
        </li>
    }
}
