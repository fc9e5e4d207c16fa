//! How text gets to the page: the file dialog, dropped files and pasted text.
//! The core decides what the text is; here only its size is limited.

use import::limits::TRACE_BYTES;
use js_sys::{Array, Reflect, Uint8Array};
use scenario::encoding;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{ClipboardEvent, DragEvent, Element, File, FileList, HtmlElement};
use yew::Callback;

use crate::dom::browser::{self, Listener};
use crate::dom::decoder::decoder;
use crate::dom::standalone;
use page_core::command::Command;
use page_core::importing::draft::Source;
use page_core::importing::update::{for_files, for_paste, for_paste_in_editor};
use page_core::storage::command::StorageCommand;
use page_core::storage::entry::PREFIX;

/// The id of the hidden file field.
pub const FIELD: &str = "open-file";

/// Opens the file dialog.
pub fn ask() {
    if let Some(field) = browser::element::<HtmlElement>(FIELD) {
        field.click();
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
    // Firefox denies access to the data of some drags, and `DataTransfer::types` would not catch that.
    let types = data.and_then(|data| Reflect::get(&data, &"types".into()).ok());
    types.is_some_and(|types| Array::from(&types).includes(&"Files".into(), 0))
}

fn drop(event: &web_sys::Event, run: &Callback<Command>) {
    if !files(event) {
        return;
    }
    // Otherwise the browser would open the file instead of the page.
    event.prevent_default();
    run.emit(Command::Storage(StorageCommand::Dragged(false)));
    let data = event.dyn_ref::<DragEvent>().and_then(DragEvent::data_transfer);
    if let Some(files) = data.and_then(|data| data.files()) {
        read(&files, run.clone());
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
    if within(".lines, .editor") {
        // The field gets the text in any case. If another tool wrote it, the import offers a design.
        return for_paste_in_editor(text).into_iter().for_each(|it| run.emit(it));
    }
    if within("input, textarea, select, [contenteditable], dialog") && !within("dialog.import") {
        return;
    }
    if let Some(files) = data.files().filter(|it| it.length() > 0) {
        read(&files, run.clone());
    } else if !text.trim().is_empty() {
        run.emit(for_paste(text));
    }
}

/// Reads files that belong together, and opens or imports them.
pub fn read(files: &FileList, run: Callback<Command>) {
    let files: Vec<File> = (0..files.length()).filter_map(|index| files.get(index)).collect();
    if files.is_empty() {
        return;
    }
    spawn_local(async move {
        let (mut sources, mut room) = (Vec::new(), TRACE_BYTES as f64);
        for file in files {
            let text = if file.size() <= room {
                room -= file.size();
                text_of(&file).await
            } else {
                let is_alone = file.size() > TRACE_BYTES as f64;
                let verb = if is_alone { "is" } else { "and the files before it are" };
                Err(format!("{verb} longer than {} MiB, the limit for imports", TRACE_BYTES >> 20))
            };
            sources.push(Source { name: file.name(), text: text.map(Into::into) });
        }
        run.emit(for_files(sources));
    });
}

/// The text of a file. The error is a sentence without its subject.
async fn text_of(file: &File) -> Result<String, String> {
    let bytes = JsFuture::from(file.array_buffer()).await;
    let bytes = bytes.map_err(|_| "cannot be read: if it is a folder, choose the files in it")?;
    let bytes = Uint8Array::new(&bytes).to_vec();
    if standalone::is_on() {
        // A saved HTML file lacks the decoder.
        let text = str::from_utf8(&bytes)
            .map_err(|_| "is not text in UTF-8: open it in the full Faultline page")?;
        return Ok(encoding::normalise(text).into_owned());
    }

    let decode = decoder().await.map_err(|_| catalogue::not_loaded("needs a decoder, which"))?;
    decode(&bytes)
}
