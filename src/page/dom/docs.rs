//! Loads what the page may need later, when it has nothing else to do: the documentation, and the
//! patterns that are not loaded yet.

use crate::dom::{browser, standalone};
use gloo_timers::callback::Timeout;
use page_core::docs::Docs;
use wasm_bindgen_futures::spawn_local;
use yew::Callback;

/// The file with the documentation, in the page's own folder.
const FILE: &str = "docs.md";

/// The delay after the page has started.
const IDLE_MS: u32 = 1_000;

/// The number of patterns that are fetched at the same time.
const LANES: usize = 3;

/// Loads the documentation after the delay, and reports the result.
pub fn fetch(done: Callback<Docs>) {
    Timeout::new(IDLE_MS, move || {
        let done = done
            .reform(|text: Option<String>| text.map_or(Docs::Missing, page_core::docs::of_file));
        browser::fetch(FILE, done);
    })
    .forget();
}

/// Loads all patterns after the delay, unless the user wants to save data. Then the gallery loads them.
pub fn load_patterns_later(loaded: Callback<()>) {
    if !browser::saves_data() {
        Timeout::new(IDLE_MS, || load_patterns(loaded)).forget();
    }
}

/// Loads all patterns, a few at a time, and reports each. If one fails, it is loaded when it is
/// needed.
pub fn load_patterns(loaded: Callback<()>) {
    for lane in 0..LANES {
        let loaded = loaded.clone();
        spawn_local(async move {
            let cards = catalogue::CARDS.iter().skip(lane).step_by(LANES);
            for card in
                cards.filter(|card| card.entry().is_none() && standalone::has_pattern(card.id))
            {
                let _ = catalogue::load(vec![card]).await;
                loaded.emit(());
            }
        });
    }
}
