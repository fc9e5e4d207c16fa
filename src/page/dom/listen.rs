//! Listens to global events: keys, presses and the address bar.

use crate::dom::browser::Listener;
use crate::dom::{browser, focus, history, storage};
use page_core::command::Command;
use page_core::present::command::PresentCommand;
use page_core::stage::command::StageCommand;
use page_core::storage::command::StorageCommand;
use page_core::{embed, keys};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;
use yew::Callback;

/// The global listeners. Dropping them unregisters them.
pub fn listeners(run: &Callback<Command>) -> Vec<Listener> {
    let Some(window) = browser::window() else { return Vec::new() };
    let [keyed, shrunk, released, arrived, returned] = std::array::from_fn(|_| run.clone());
    let clicked = Rc::new(Cell::new(false));
    let pointed = Rc::clone(&clicked);
    let on_key = move |event: web_sys::Event| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        if event.key() == "Tab" {
            clicked.set(false);
        }
        // A component has already handled the event.
        if event.default_prevented() {
            return;
        }
        let press = browser::press(event, clicked.get());
        let command = keys::command(&press, storage::single_keys());
        if let Some(command) = command.filter(|it| !crate::dom::embed::is_on() || embed::allows(it))
        {
            if command != Command::Escape {
                event.prevent_default();
            }
            // While Space is pressed, the pointer scrolls the stage, so the command to play waits
            // for the release.
            let command = match command {
                Command::TogglePlay if press.key == " " => {
                    Command::Stage(StageCommand::Space(true))
                }
                command => command,
            };
            keyed.emit(command);
        }
    };
    vec![
        Listener::on(&window, "keydown", on_key),
        Listener::on(&window, "keyup", move |event| {
            if event.dyn_ref::<KeyboardEvent>().is_some_and(|it| it.key() == " ") {
                released.emit(Command::Stage(StageCommand::Space(false)));
            }
        }),
        Listener::on(&window, "pointerdown", move |_| pointed.set(true)),
        Listener::on(&window, "hashchange", move |_| crate::dom::embed::follow_address()),
        Listener::on(&window, "hashchange", move |_| {
            let is_new = history::visit().is_none() && !history::is_going_back();
            let link = browser::fragment().filter(|_| is_new);
            link.into_iter().for_each(|link| arrived.emit(Command::FragmentChanged(link)));
        }),
        Listener::on(&window, "popstate", move |_| {
            if history::arrive() {
                return;
            }
            let shown = history::visit().into_iter();
            shown.for_each(|it| returned.emit(Command::Storage(StorageCommand::Return(it))));
        }),
        Listener::on(&window, "pagehide", |_| {
            history::set_leaving(true);
            focus::leave_field();
        }),
        Listener::on(&window, "pageshow", |_| history::set_leaving(false)),
        Listener::on(&window, "fullscreenchange", move |_| {
            let full = browser::is_full_screen();
            shrunk.emit(Command::Present(PresentCommand::FullScreenChanged(full)));
        }),
    ]
}

/// Tells `static/boot.js` that the page listens. It then repeats the keys and the changes of the address that
/// the page has missed while it was loaded.
pub fn catch_up() {
    if let (Some(window), Ok(event)) = (browser::window(), web_sys::Event::new("listening")) {
        let _ = window.dispatch_event(&event);
    }
}
