//! Scrolls to the editor's cursor, and puts the list of completions beside it.

use crate::dom::browser;
use crate::view::editor::layer::ANCHOR;
use view::geometry::clamp;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The space around the cursor that is scrolled into view with it, in pixels.
const MARGIN: f64 = 40.0;

/// Places what belongs to the cursor, after the editor was rendered. `reveals` scrolls to it first.
pub fn place(root: &Element, reveals: bool) -> Option<()> {
    let find = |selector: &str| root.query_selector(selector).ok()?;
    let (anchor, code) = (find(&format!(".{ANCHOR}"))?, find(".code")?);
    if reveals {
        browser::reveal(&code, &anchor, MARGIN);
    }
    let popup: HtmlElement = find(".completions")?.dyn_into().ok()?;
    browser::reveal(&find("[role=listbox]")?, &find(".next")?, 0.0);
    let [word, size, frame] = [&anchor, &*popup, root].map(Element::get_bounding_client_rect);
    let panel = root.closest(".tab-body").ok()??.get_bounding_client_rect();
    let below = panel.bottom().min(browser::page_height()) - word.bottom();
    let is_above = below < size.height() && word.top() - panel.top().max(0.0) > below;
    let top = if is_above { word.top() - size.height() - 3.0 } else { word.bottom() + 3.0 };
    let left = clamp(word.left() - frame.left() - 9.0, 0.0, frame.width() - size.width());
    browser::set_pixels(&popup, "left", left);
    browser::set_pixels(&popup, "top", top - frame.top());
    Some(())
}
