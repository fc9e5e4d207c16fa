//! The card of a message: its content, and what can be done to it in flight.

use crate::view::stage::menu::{Menu, act, row};
use kernel::action::Action;
use kernel::flights::Flight;
use kernel::ids::MessageId;
use kernel::time::Duration;
use pattern::view::MessageView;
use view::text;
use yew::prelude::*;

/// The delays that can be added by a click.
const DELAYS: [(&str, Duration); 3] = [
    ("+20 ms", Duration::millis(20)),
    ("+100 ms", Duration::millis(100)),
    ("+1 s", Duration::secs(1)),
];

/// The card. It stays readable after the message has arrived.
pub fn body(menu: &Menu, id: MessageId) -> Html {
    let ends = text::way(id.from, id.to, menu.names);
    let flight = menu.frame.flights.iter().find(|flight| flight.id == id);
    let Some((flight, view)) = flight.zip(menu.model.snapshot.message.as_ref()) else {
        return html! {
            <div><h2>{ ends }</h2><p>{ "This message is no longer in flight." }</p></div>
        };
    };
    let kind = &menu.info.messages[usize::from(flight.kind)];
    let delays = DELAYS.map(|(label, by)| act(label, Action::Delay(id, by), menu.run));
    html! {
        <div>
            <h2>{ kind.name }<span class="sub">{ ends }</span></h2>
            { fields_of(flight, view) }
            <p>{ kind.help }</p>
            if flight.held {
                <p>{ held(menu, id) }</p>
            }
            { row("Fate", html! {
                <>
                    { act("Deliver now", Action::Deliver(id), menu.run) }
                    { act("Drop", Action::Drop(id), menu.run) }
                    { act("Duplicate", Action::Duplicate(id), menu.run) }
                </>
            }) }
            { row("Delay", delays.into_iter().collect()) }
        </div>
    }
}

/// The times and the content of a message.
pub fn fields_of(flight: &Flight, view: &MessageView) -> Html {
    html! {
        <dl class="fields">
            <dt>{ "sent" }</dt><dd>{ text::clock(flight.sent) }</dd>
            <dt>{ "due" }</dt><dd>{ text::clock(flight.due) }</dd>
            { for view.fields.iter().map(|field| html! {
                <><dt>{ field.name }</dt><dd>{ &field.value }</dd></>
            }) }
        </dl>
    }
}

/// Why a message waits at its receiver.
fn held(menu: &Menu, id: MessageId) -> String {
    let clogged = [id.to, id.from].into_iter().find(|it| menu.frame.clogged.contains(it));
    let end = clogged.map_or("an end", |it| menu.names.of(it));
    format!("It has arrived, but the messages of {end} are being held.")
}
