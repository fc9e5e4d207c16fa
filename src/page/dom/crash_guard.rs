//! Tells `static/boot.js` what the page is computing. That script outlives a panic of this program, and what it has
//! stored outlives a tab that hangs. [`page_core::storage::crashed`] reads it at the next start.

use wasm_bindgen::prelude::*;

// A browser may have cached a script without these functions, so their errors are caught and ignored.
#[wasm_bindgen(js_namespace = faultlineGuard)]
extern "C" {
    #[wasm_bindgen(catch, js_name = showing)]
    fn js_showing(file: &str) -> Result<(), JsValue>;
    #[wasm_bindgen(catch, js_name = trying)]
    fn js_trying(file: &str) -> Result<(), JsValue>;
    #[wasm_bindgen(catch, js_name = working)]
    fn js_working() -> Result<(), JsValue>;
    #[wasm_bindgen(catch, js_name = panicked)]
    fn js_panicked(reason: &str) -> Result<(), JsValue>;
}

/// The page shows the scenario in this file from now on.
pub fn showing(file: &str) {
    let _ = js_showing(file);
}

/// The page is about to run the scenario in this file, which may not be saved yet.
pub fn trying(file: &str) {
    let _ = js_trying(file);
}

/// The page is about to work on what it shows.
pub fn working() {
    let _ = js_working();
}

/// The page has panicked.
pub fn panicked(reason: &str) {
    let _ = js_panicked(reason);
}
