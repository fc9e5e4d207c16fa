//! Browser storage. Settings and saved scenarios are in the local storage, and what a tab shows is
//! in the session storage of that tab. [`page_core`] decides what is stored under which keys.
//!
//! A browser can refuse, for example in private windows, in embedded pages or if the disk is full.
//! Then nothing is stored and the page works as usual. Embedded pages store nothing.

use crate::dom::{embed, platform, standalone};
use js_sys::{Function, Promise, Reflect};
use page_core::storage::entry::Entry;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Storage;
use yew::Callback;

/// The prefix of the page's keys, because other pages of the same host may use the storage too.
const OURS: &str = "faultline.";

/// The keys in the session storage.
const TAB: &str = "faultline.tab";
const REDIRECT: &str = "faultline.redirect";

/// All values with that prefix.
pub fn all() -> Vec<Entry> {
    let Some(store) = store() else { return Vec::new() };
    let keys = (0..store.length().unwrap_or(0)).filter_map(|at| store.key(at).ok()?);
    let scope = standalone::storage_scope();
    let keys = keys.filter_map(|key| key.strip_prefix(&scope).map(String::from));
    let keys = keys.filter(|key| key.starts_with(OURS));
    keys.filter_map(|key| Some(Entry { value: read(&key)?, key })).collect()
}

/// The value under a key.
pub fn read(key: &str) -> Option<String> {
    store()?.get_item(&scoped(key)).ok()?
}

/// Stores a text under a key; false if the browser refuses.
pub fn write(key: &str, text: &str) -> bool {
    store().is_some_and(|store| store.set_item(&scoped(key), text).is_ok())
}

/// Asks the browser not to evict what is stored, unless it would prompt the user. It may decline.
pub fn request_persistence(done: Callback<bool>) {
    if platform::persists_without_prompt() {
        ask_manager("persist", done);
    }
}

/// Finds out whether the browser has promised not to evict what is stored.
pub fn check_persistence(done: Callback<bool>) {
    ask_manager("persisted", done);
}

/// Calls a method of `navigator.storage`, and reports whether it has answered yes.
fn ask_manager(method: &str, done: Callback<bool>) {
    let call = || -> Option<Promise> {
        // It is missing without a secure connection.
        let manager = Reflect::get(&web_sys::window()?.navigator(), &"storage".into()).ok()?;
        let method: Function = Reflect::get(&manager, &method.into()).ok()?.dyn_into().ok()?;
        method.call0(&manager).ok()?.dyn_into().ok()
    };
    let promise = call();
    spawn_local(async move {
        let Some(promise) = promise else { return done.emit(false) };
        done.emit(JsFuture::from(promise).await.is_ok_and(|answer| answer.is_truthy()));
    });
}

/// Deletes the value under a key.
pub fn forget(key: &str) {
    if let Some(store) = store() {
        let _ = store.remove_item(&scoped(key));
    }
}

/// What this tab showed before it was reloaded.
pub fn of_tab() -> Option<String> {
    tab()?.get_item(&scoped(TAB)).ok()?
}

/// Stores what this tab shows, for a reload.
pub fn set_of_tab(text: &str) {
    if let Some(tab) = tab() {
        // If this fails, only a reload is affected, and no work is lost.
        let _ = tab.set_item(&scoped(TAB), text);
    }
}

/// Stores the old and the new address of a page that is being left: see [`super::history`].
pub fn set_redirect(addresses: &str) {
    let _ = tab().map(|tab| tab.set_item(REDIRECT, addresses));
}

pub fn take_redirect() -> Option<String> {
    let tab = tab()?;
    let addresses = tab.get_item(REDIRECT).ok()??;
    tab.remove_item(REDIRECT).ok()?;
    Some(addresses)
}

/// Whether single-key shortcuts are switched on.
pub fn single_keys() -> bool {
    read(page_core::storage::settings::KEYS).as_deref() != Some("off")
}

fn scoped(key: &str) -> String {
    standalone::storage_scope() + key
}

fn store() -> Option<Storage> {
    if embed::is_on() {
        return None;
    }
    web_sys::window()?.local_storage().ok()?
}

fn tab() -> Option<Storage> {
    store()?;
    web_sys::window()?.session_storage().ok()?
}
