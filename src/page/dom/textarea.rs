//! Reads and changes a field for several lines, with positions in bytes.

use js_sys::{Array, Function, Reflect};
use page_core::editor::typing::{Replacement, position};
use std::ops::Range;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, HtmlTextAreaElement};

/// What is selected in a field that has this text, and the cursor, which is at one end of that.
pub fn selection(field: &HtmlTextAreaElement, text: &str) -> (Range<usize>, usize) {
    let [start, end] = [field.selection_start(), field.selection_end()]
        .map(|units| position(text, units.ok().flatten().unwrap_or(0) as usize));
    let is_backward = field.selection_direction().is_ok_and(|it| it.as_deref() == Some("backward"));
    (start..end, if is_backward { start } else { end })
}

/// Selects a part of the field's text.
pub fn select(field: &HtmlTextAreaElement, range: Range<usize>) {
    let text = field.value();
    let units = |at| text.get(..at).unwrap_or(&text).encode_utf16().count() as u32;
    let _ = field.set_selection_range(units(range.start), units(range.end));
}

/// Changes the text of the focused field as typing does: it sends the event `input`, and can be undone.
pub fn replace(field: &HtmlTextAreaElement, Replacement { range, text, selection }: Replacement) {
    if field.value().get(range.clone()) != Some(&text) {
        select(field, range);
        if type_text(field, &text) != Some(true) {
            let _ = field.set_range_text(&text);
            let _ = Event::new("input").and_then(|it| field.dispatch_event(&it));
        }
    }
    select(field, selection);
}

/// Nothing but the obsolete `execCommand` adds to the browser's own history of a field.
fn type_text(field: &HtmlTextAreaElement, text: &str) -> Option<bool> {
    let document = field.owner_document()?;
    let execute: Function = Reflect::get(&document, &"execCommand".into()).ok()?.dyn_into().ok()?;
    let command = if text.is_empty() { "delete" } else { "insertText" };
    execute
        .apply(&document, &Array::of3(&command.into(), &JsValue::FALSE, &text.into()))
        .ok()?
        .as_bool()
}
