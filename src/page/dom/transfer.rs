//! How text gets to and from the page: the file dialog, dropped files, pasted text, and downloads.
//! [`import`] reads the text; here only its length is limited.

use js_sys::{Reflect, Uint8Array, encode_uri_component};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{ClipboardEvent, DragEvent, Element, File, HtmlElement};
use yew::Callback;

use crate::dom::browser::{self, Listener};
use page_core::command::Command;
use page_core::storage::command::StorageCommand;
use page_core::storage::entry::PREFIX;
use page_core::storage::import;

/// The id of the hidden file field.
pub const FIELD: &str = "open-file";

/// Opens the file dialog.
pub fn ask() {
    if let Some(field) = browser::element::<HtmlElement>(FIELD) {
        field.click();
    }
}

/// Downloads a text as a file.
pub fn download(name: &str, text: &str) {
    let make = || {
        let link = browser::window()?.document()?.create_element("a").ok()?;
        let text = String::from(encode_uri_component(text));
        link.set_attribute("href", &format!("data:text/plain;charset=utf-8,{text}")).ok()?;
        link.set_attribute("download", name).ok()?;
        link.dyn_into::<HtmlElement>().ok()
    };
    if let Some(link) = make() {
        link.click();
    }
}

/// Listens to dropped files and pasted text, and to changes of the storage by other tabs. Dropping
/// the listeners unregisters them.
pub fn listeners(run: &Callback<Command>) -> Vec<Listener> {
    let Some(window) = browser::window() else { return Vec::new() };
    let emit = |command: StorageCommand| {
        let run = run.clone();
        move |_: web_sys::Event| run.emit(Command::Storage(command.clone()))
    };
    let changed = emit(StorageCommand::Changed);
    let (over, away, dropped, pasted) = (run.clone(), run.clone(), run.clone(), run.clone());
    vec![
        Listener::on(&window, "dragover", move |event| {
            if files(&event) {
                event.prevent_default();
                over.emit(Command::Storage(StorageCommand::Dragged(true)));
            }
        }),
        Listener::on(&window, "dragleave", move |event| {
            // The pointer has only moved to another element of the page.
            let drag = event.dyn_ref::<DragEvent>();
            if drag.is_some_and(|it| it.related_target().is_none()) {
                away.emit(Command::Storage(StorageCommand::Dragged(false)));
            }
        }),
        Listener::on(&window, "drop", move |event| drop(&event, &dropped)),
        Listener::on(&window, "paste", move |event| paste(&event, &pasted)),
        Listener::on(&window, "storage", move |event| {
            // Other tabs write their crash marks whenever they compute. Reacting to those would loop forever.
            let key = Reflect::get(&event, &"key".into()).ok().and_then(|it| it.as_string());
            if key.is_none_or(|key| key.starts_with(PREFIX)) {
                changed(event);
            }
        }),
        Listener::on(&window, "pagehide", emit(StorageCommand::Leave)),
    ]
}

/// Makes the browser ask before the page is closed, until the listener is dropped.
pub fn ask_before_leaving() -> Option<Listener> {
    let window = browser::window()?;
    Some(Listener::on(&window, "beforeunload", |event| event.prevent_default()))
}

/// Whether the dragged things are files.
fn files(event: &web_sys::Event) -> bool {
    let data = event.dyn_ref::<DragEvent>().and_then(DragEvent::data_transfer);
    data.is_some_and(|data| data.types().includes(&"Files".into(), 0))
}

fn drop(event: &web_sys::Event, run: &Callback<Command>) {
    if !files(event) {
        return;
    }
    // Otherwise the browser would open the file instead of the page.
    event.prevent_default();
    run.emit(Command::Storage(StorageCommand::Dragged(false)));
    let data = event.dyn_ref::<DragEvent>().and_then(DragEvent::data_transfer);
    let file = data.and_then(|data| data.files()).and_then(|files| files.get(0));
    if let Some(file) = file {
        read(file, run.clone());
    }
}

fn paste(event: &web_sys::Event, run: &Callback<Command>) {
    let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    let within = |what: &str| {
        target.as_ref().is_some_and(|it| it.closest(what).is_ok_and(|it| it.is_some()))
    };
    let data = event.dyn_ref::<ClipboardEvent>().and_then(ClipboardEvent::clipboard_data);
    let Some(data) = data else { return };
    let text = data.get_data("text/plain").unwrap_or_default();
    if within("input, textarea, select, [contenteditable], dialog") {
        // The text field of a design does not understand what other tools write, but the page does.
        if !within(".lines, .editor") || !import::is_of_another_tool(&text) {
            return;
        }
        event.prevent_default();
    }
    if let Some(file) = data.files().and_then(|files| files.get(0)) {
        read(file, run.clone());
    } else if !text.trim().is_empty() {
        run.emit(Command::Storage(StorageCommand::Paste(text)));
    }
}

/// Reads a file, unless it is larger than a scenario can be.
pub fn read(file: File, run: Callback<Command>) {
    let name: String = file.name().chars().take(80).collect();
    // Traces are longer than anything else.
    let most = if name.ends_with(".json") { import::MOST_OF_TRACE } else { import::MOST_BYTES };
    if file.size() > most as f64 {
        let sentence = format!("it is larger than the limit of {} kB", most / 1024);
        return run.emit(Command::Storage(StorageCommand::OpenFile(name, Err(sentence))));
    }
    spawn_local(async move {
        let bytes = JsFuture::from(file.array_buffer()).await;
        let bytes = bytes.map_err(|_| "the browser cannot read it".to_string());
        // The browser would silently replace invalid UTF-8.
        let text = bytes.and_then(|it| {
            String::from_utf8(Uint8Array::new(&it).to_vec()).map_err(|_| "it is not text".into())
        });
        run.emit(Command::Storage(StorageCommand::OpenFile(name, text)));
    });
}
