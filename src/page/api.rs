//! The functions that the page offers to scripts as `window.faultline`. Each takes a text, loads what it
//! needs, and promises a text or an error with a sentence.

use crate::app::Rest;
use crate::chunks::rest;
use catalogue::Card;
use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::future_to_promise;

/// The digest of a scenario's run up to its end, as 16 hexadecimal digits.
#[wasm_bindgen]
pub fn digest(text: JsValue) -> Promise {
    answer(text, catalogue::missing, |rest, text| (rest.digest)(text))
}

/// The fragment of a link to a scenario.
#[wasm_bindgen]
pub fn link(text: JsValue) -> Promise {
    answer(text, catalogue::missing, |rest, text| (rest.link)(text))
}

/// The scenario in the fragment of a link.
#[wasm_bindgen]
pub fn unlink(fragment: JsValue) -> Promise {
    answer(fragment, |_| Vec::new(), |rest, fragment| (rest.unlink)(fragment))
}

/// Loads the patterns that are `missing` for a text, and the rest of the program, and then calls `compute`.
/// If the text was declared as one, any other value would stop the page.
fn answer(
    given: JsValue,
    missing: fn(&str) -> Vec<&'static Card>,
    compute: fn(&Rest, &str) -> Result<String, String>,
) -> Promise {
    let answer = async move {
        let text = given.as_string().ok_or("This function takes a text")?;
        catalogue::load(missing(&text)).await?;
        let rest = rest().await.map_err(|_| catalogue::not_loaded("The rest of the page"))?;
        compute(rest, &text)
    };
    future_to_promise(async move {
        answer.await.map(JsValue::from).map_err(|sentence| js_sys::Error::new(&sentence).into())
    })
}
