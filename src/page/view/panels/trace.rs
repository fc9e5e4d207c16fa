//! A trace as a waterfall, and the choice of another one.

use crate::view::controls::{option, value_of};
use crate::view::panels::waterfall;
use page_core::command::Command;
use page_core::snapshot::Snapshot;
use view::charts::waterfall::{Trace, spans};
use view::text;
use yew::prelude::*;

/// The selected trace, with a list of the others.
pub fn trace(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let Some(waterfall) = &snapshot.waterfall else { return html! {} };
    let Some(shown) = waterfall.shown else {
        return html! { <p class="help">{ "No span has started yet." }</p> };
    };
    let onchange = run.reform(|event: Event| Command::Trace(value_of(&event).parse().ok()));
    let choice = |it: &Trace| {
        option(
            &it.id.to_string(),
            &format!("{} at {}", it.name, text::clock(it.from)),
            it.id == shown,
        )
    };
    let length = waterfall.to.since(waterfall.from);
    let commands = waterfall.rows.iter().map(|row| Command::Show(row.record)).collect();
    html! {
        <>
            <div class="setting wide">
                <label for="trace">{ "Trace" }</label>
                <select id="trace" class="field" {onchange}>{ for waterfall.traces.iter().map(choice) }</select>
            </div>
            <p class="help">
                { format!("From {}, {} in total.", text::clock(waterfall.from), text::span(length)) }
            </p>
            { waterfall::waterfall(spans(waterfall, snapshot.now), commands, waterfall.hidden, snapshot, run) }
        </>
    }
}
