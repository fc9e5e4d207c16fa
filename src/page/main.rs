//! The page of Faultline: gestures become actions of a scenario, and its run is drawn as SVG.
//!
//! [`page_core`] has the state and the effect of each command; it does not use the browser. [`effects`]
//! carries out its effects through [`dom`], which also turns browser events into commands. [`view`] renders the state.
//! [`app`] ties them together, and [`root`] is its component.
//! [`effects`] and most of the views belong to a chunk that
//! is loaded later ([`chunks`]).
//!
//! `static/boot.js` calls [`main`], which finds what to open ([`startup`]) and mounts the root. After the first picture, the
//! chunks `drag` and `rest` are loaded.
//!
//! # Design
//!
//! - **Playback is drawn at four rates.** Every animation frame moves the cursor and the messages, bypassing Yew. A
//!   frame of the run is made at most every 30 ms, the stage is rendered every 100 ms and the panels every 250 ms. On
//!   pause, all show the same moment.
//! - **The picture gets the screen.** Lanes, legend and side panel are folded until the user asks, and notices have a
//!   row of their own. `tests/e2e/room.spec.mjs` measures the picture's share and counts the controls, for every
//!   pattern.
//! - **An embedded page is read-only.** One switch, read at startup, disables editing, storage and most keys.
//!   `static/embed.js` wraps it in an element for other sites. `index.html` does not name that file, so the page
//!   neither loads nor caches it.
//! - **Workers run the page's own binary.** A second one, compiled for speed, would download every pattern again, and
//!   shared-memory threads need headers that many static hosts cannot send. Workers get seeds in small slices, and are
//!   terminated to stop them. Those of a review have no watchdog, and their work never falls back to the main thread.
//!   After such a job, a few fresh ones stand by for the next.
//! - **A standalone file is the same page with another host** (`src/render/export/html`). Its loader answers `fetch` from
//!   packed copies of the page's files, so chunks, workers and saving the next file work as on a server. Its scenario
//!   is a link, with that format's digests and promises.
//! - **The service worker caches what `index.html` names, and the page itself last**, so the cache is always one whole
//!   version.
//! - **The page is compiled for size, and the kernel for speed.** Pictures print decimals with `view::text::decimal`,
//!   and the page parses only integers, because the standard library's float code is large.

mod api;
mod app;
mod chunks;
mod dom;
mod effects;
mod lazy;
mod root;
mod startup;
mod view;
mod worker;

use root::Root;
use std::panic::PanicHookInfo;

/// It is 3 kB lighter than the standard library's allocator, and as fast.
#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// The memory that the page has from the start, in bytes. Most stories need no more.
const FIRST_MEMORY: usize = 8 << 20;

fn main() {
    // The memory would grow in steps of 64 kB, and a small step takes as long as a large one.
    drop(std::hint::black_box(Vec::<u8>::with_capacity(FIRST_MEMORY)));
    // Yew would replace a hook that it does not know of.
    yew::set_custom_panic_hook(Box::new(report));
    // The same binary runs in workers, which have no window.
    let Some(window) = dom::browser::window() else {
        return wasm_bindgen_futures::spawn_local(worker::serve());
    };
    let element = window.document().and_then(|document| document.get_element_by_id("app"));
    let Some(element) = element else { return };
    dom::embed::begin();
    dom::theme::restore();
    wasm_bindgen_futures::spawn_local(async move {
        match startup::find().await {
            Ok(start) => drop(yew::Renderer::<Root>::with_root_and_props(element, start).render()),
            Err(sentence) => dom::browser::replace_notice(&sentence),
        }
    });
}

/// Passes on the reason of a panic, after which the program stops.
fn report(panic: &PanicHookInfo) {
    let message = panic.payload_as_str().unwrap_or("no reason");
    let reason = panic.location().map_or(message.into(), |it| format!("{message}, at {it}"));
    match dom::browser::window() {
        Some(_) => dom::crash_guard::panicked(&reason),
        None => worker::panicked(&reason),
    }
}
