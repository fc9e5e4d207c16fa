//! The browser's history: the address of the current entry, and what the page showed there.
//!
//! Browsers ignore changes beyond a rate, Safari after 100 in 30 seconds, and a slider makes more. So after a burst,
//! changes are merged and written a little later.
//!
//! Going back takes a moment. Changes that follow it wait, because they are meant for the entry at which it arrives.
//!
//! Text that is still being typed changes the scenario while the page is left. By then a reload has taken the old address,
//! so the new one is passed on through the tab's storage.

use crate::dom::{browser, storage};
use gloo_timers::callback::Timeout;
use js_sys::Date;
use page_core::gallery::address::is_address;
use std::cell::{Cell, RefCell};
use wasm_bindgen::JsValue;
use web_sys::History;

/// The number of changes that are written without delay.
const BURST: f64 = 20.0;
/// The time between later ones.
const INTERVAL_MS: u32 = 400;

/// A change of the current entry.
struct Change {
    /// The fragment that the entry had. If it has another one now, the user has left it.
    from: Option<String>,
    fragment: Option<String>,
    state: JsValue,
}

/// Something that is done to the history.
type Operation = Box<dyn FnOnce()>;

thread_local! {
    /// What waits while the page goes back; `None` at other times.
    static WAITING: RefCell<Option<Vec<Operation>>> = const { RefCell::new(None) };
    /// While the page is left, the address that a reload opens.
    static LEFT_AT: RefCell<Option<String>> = const { RefCell::new(None) };
    static PENDING: RefCell<Option<Change>> = const { RefCell::new(None) };
    /// When the changes so far would have been written at one per interval.
    static DUE_MS: Cell<f64> = const { Cell::new(0.0) };
}

/// Sets or removes the fragment in the address bar.
pub fn set_fragment(fragment: Option<String>) {
    if let Some(old) = LEFT_AT.with_borrow(Clone::clone) {
        storage::set_redirect(&format!(
            "{old}\n{}{}",
            browser::address(),
            fragment.as_deref().unwrap_or_default()
        ));
    }
    in_turn(Box::new(|| change(|it| it.fragment = fragment)));
}

/// The page is being left, or is shown again.
pub fn set_leaving(is_leaving: bool) {
    LEFT_AT.set(if is_leaving { href() } else { None });
    // The timer of a merged change will not fire any more.
    if let Some(fragment) = PENDING.with_borrow(|pending| Some(pending.as_ref()?.fragment.clone()))
    {
        set_fragment(fragment);
    }
}

/// After a reload, goes on to the address that the page got while it was left.
pub fn follow_redirect() -> Option<()> {
    let redirect = storage::take_redirect()?;
    let new = redirect.strip_prefix(&href()?)?.strip_prefix('\n')?;
    let history = history()?;
    // An entry without a state is a new visit to the old address.
    let state = history.state().ok().filter(JsValue::is_string)?;
    history.replace_state_with_url(&state, "", Some(new)).ok()
}

fn href() -> Option<String> {
    browser::window()?.location().href().ok()
}

/// What the page showed at the current entry; `None` if it was not open then, as for an address that the user has
/// just entered, and if the entry belongs to the gallery.
pub fn visit() -> Option<String> {
    let is_gallery = browser::fragment().is_some_and(|fragment| is_address(&fragment));
    history()?.state().ok()?.as_string().filter(|_| !is_gallery)
}

/// Stores what the page shows at the current entry.
pub fn set_visit(text: String) {
    in_turn(Box::new(|| change(|it| it.state = text.into())));
}

/// Adds an entry, without a fragment.
pub fn push() {
    in_turn(Box::new(|| {
        flush();
        DUE_MS.set(0.0);
        let address = browser::address();
        let _ = history().map(|it| it.push_state_with_url(&JsValue::NULL, "", Some(&address)));
    }));
}

/// Goes back by some entries that the page has added.
pub fn go_back(entries: u8) {
    in_turn(Box::new(move || {
        flush();
        if history().is_some_and(|history| history.go_with_delta(-i32::from(entries)).is_ok()) {
            WAITING.set(Some(Vec::new()));
        }
    }));
}

/// Whether the page is going back.
pub fn is_going_back() -> bool {
    WAITING.with_borrow(Option::is_some)
}

/// The browser has come to another entry; true if the page itself has gone there.
pub fn arrive() -> bool {
    let Some(waiting) = WAITING.take() else { return false };
    waiting.into_iter().for_each(in_turn);
    true
}

fn in_turn(operation: Operation) {
    if is_going_back() {
        WAITING.with_borrow_mut(|waiting| waiting.get_or_insert_default().push(operation));
    } else {
        operation();
    }
}

fn change(edit: impl FnOnce(&mut Change)) {
    let from = browser::fragment();
    let pending = PENDING.take().filter(|it| it.from == from);
    let is_scheduled = pending.is_some();
    let state = history().and_then(|it| it.state().ok()).unwrap_or_default();
    let mut change = pending.unwrap_or(Change { fragment: from.clone(), from, state });
    edit(&mut change);
    PENDING.set(Some(change));
    if DUE_MS.get() - Date::now() < BURST * f64::from(INTERVAL_MS) {
        flush();
    } else if !is_scheduled {
        Timeout::new(INTERVAL_MS, flush).forget();
    }
}

/// Writes the pending change. If that fails, only the address bar and the browser's buttons are affected.
fn flush() {
    let Some(change) = PENDING.take().filter(|it| it.from == browser::fragment()) else { return };
    DUE_MS.set(DUE_MS.get().max(Date::now()) + f64::from(INTERVAL_MS));
    let address = browser::address() + &change.fragment.unwrap_or_default();
    let _ = history().map(|it| it.replace_state_with_url(&change.state, "", Some(&address)));
}

fn history() -> Option<History> {
    browser::window()?.history().ok()
}
