//! Tells the style sheet where the parts of a scene are. The content security policy forbids style attributes, but
//! properties can be set by scripts.

use crate::dom::browser;
use view::stage::split::Split;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::NodeRef;

/// The scene around the canvas of a cluster.
pub fn around(canvas: &NodeRef) -> Option<Element> {
    canvas.cast::<Element>()?.parent_element()
}

/// Sets the properties that `styles/figure.css` reads. A browser does nothing for those that keep their value.
pub fn arrange(canvas: &NodeRef, split: &Split) {
    // The first scene is replaced when the page is whole, and the new one may be painted before this is called for it.
    let lasting = around(canvas).and_then(|scene| scene.closest(".half + .half, #app").ok()?);
    let Some(lasting) = lasting.and_then(|element| element.dyn_into::<HtmlElement>().ok()) else {
        return;
    };
    let set = |part: &str, name: &str, length: f64| {
        browser::set_pixels(&lasting, &format!("--{part}-{name}"), length);
    };

    set("cluster", "width", split.cluster.0);
    set("cluster", "height", split.cluster.1);
    for (part, card) in [("figure", split.figure), ("machine", split.machine)] {
        let Some(card) = card else { continue };
        set(part, "left", card.left);
        set(part, "top", card.top);
        set(part, "width", card.width());
        set(part, "height", card.height());
    }
}
