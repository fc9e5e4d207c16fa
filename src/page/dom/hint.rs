//! Shows a tooltip on the timeline with the time and the node's state. It changes the elements
//! directly, so that hovering does not render the page.

use page_core::pane::Pane;
use page_core::shared::px;
use view::geometry::{Point, clamp, point};
use view::text::decimal::decimal;
use web_sys::Element;

/// The width of a character, and the padding of the box, in pixels.
const CHARACTER: (f64, f64) = (6.7, 14.0);

/// Shows the tooltip for a point of a timeline, or hides it.
pub fn show(timeline: &Element, pane: &Pane, at: Option<Point>) {
    // The elements of the tooltip: a line, a box and a text.
    let Some(hint) = timeline.query_selector(".hint").ok().flatten() else {
        return;
    };
    let shown = at.and_then(|at| Some((at, pane.timeline.chart().describe_at(at)?)));
    let Some((at, words)) = shown else {
        let _ = hint.set_attribute("display", "none");
        return;
    };
    let scale = &pane.timeline.chart().scale;
    let width = words.chars().count() as f64 * CHARACTER.0 + CHARACTER.1;
    let left = clamp(at.x - width / 2.0, scale.left - 8.0, scale.right + 20.0 - width);
    let pixels = |x: f64| decimal(x, 1).to_string();
    let set = |selector: &str, values: &[(&str, String)]| {
        if let Ok(Some(part)) = hint.query_selector(selector) {
            values.iter().for_each(|(name, value)| {
                let _ = part.set_attribute(name, value);
            });
        }
    };
    let (from, to) = pane.timeline.chart().between();
    set("path", &[("d", format!("M{}V{}", point(at.x, from), px(to)))]);
    let above = pane.timeline.chart().above(at.y);
    set("rect", &[("x", pixels(left)), ("y", pixels(above)), ("width", pixels(width))]);
    set("text", &[("x", pixels(left + CHARACTER.1 / 2.0)), ("y", pixels(above + 13.0))]);
    if let Ok(Some(text)) = hint.query_selector("text") {
        text.set_text_content(Some(&words));
    }
    let _ = hint.remove_attribute("display");
}
