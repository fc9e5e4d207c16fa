//! The functions that the page offers to scripts as `window.faultline`. Each takes a text, loads what it
//! needs, and promises a text or an error with a sentence.

use crate::app::InteractiveChunk;
use crate::chunks::rest;
use catalogue::Card;
use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::future_to_promise;

/// The digest of a scenario's run up to its end, as 16 hexadecimal digits.
#[wasm_bindgen]
pub fn digest(text: JsValue) -> Promise {
    answer(text, catalogue::missing, |interactive, text| (interactive.digest)(text))
}

/// The fragment of a link to a scenario.
#[wasm_bindgen]
pub fn link(text: JsValue) -> Promise {
    answer(text, catalogue::missing, |interactive, text| (interactive.link)(text))
}

/// The scenario in the fragment of a link.
#[wasm_bindgen]
pub fn unlink(fragment: JsValue) -> Promise {
    answer(fragment, |_| Vec::new(), |interactive, fragment| (interactive.unlink)(fragment))
}

/// Loads the patterns that are `missing` for a text, and the interactive chunk, and then calls `compute`.
/// The argument is a `JsValue` because a `&str` parameter would trap on any other type.
fn answer(
    given: JsValue,
    missing: fn(&str) -> Vec<&'static Card>,
    compute: fn(&InteractiveChunk, &str) -> Result<String, String>,
) -> Promise {
    let answer = async move {
        let text = given.as_string().ok_or("This function takes a text")?;
        catalogue::load(missing(&text)).await?;
        let interactive =
            rest().await.map_err(|_| catalogue::not_loaded("The rest of the page"))?;
        compute(interactive, &text)
    };
    future_to_promise(async move {
        answer.await.map(JsValue::from).map_err(|sentence| js_sys::Error::new(&sentence).into())
    })
}
