//! Moves SVG elements without writing attributes.

use view::geometry::Point;
use wasm_bindgen::prelude::*;
use web_sys::{Element, SvgGraphicsElement, SvgsvgElement};

#[wasm_bindgen]
extern "C" {
    /// The only transform of an element, which no component renders. The methods of
    /// `web_sys::SvgTransform` catch exceptions, and allocate for that with each call.
    pub type Transform;

    #[wasm_bindgen(method, js_name = setTranslate)]
    fn set_translate(this: &Transform, x: f32, y: f32);

    #[wasm_bindgen(method, js_name = setRotate)]
    fn set_rotate(this: &Transform, degrees: f32, x: f32, y: f32);
}

impl Transform {
    /// Gives an element of a picture a transform in place of those that it has.
    pub fn of(svg: &SvgsvgElement, element: &Element) -> Option<Transform> {
        let list = element.dyn_ref::<SvgGraphicsElement>()?.transform().base_val();
        Some(list.initialize(&svg.create_svg_transform()).ok()?.unchecked_into())
    }

    /// Moves the origin of the element to a point.
    pub fn move_to(&self, at: Point) {
        let (x, y) = (at.x as f32, at.y as f32);
        // The browser throws an exception for other numbers.
        if x.is_finite() && y.is_finite() {
            self.set_translate(x, y);
        }
    }

    /// Turns the element clockwise around its origin.
    pub fn turn_to(&self, degrees: f64) {
        let degrees = degrees as f32;
        if degrees.is_finite() {
            self.set_rotate(degrees, 0.0, 0.0);
        }
    }
}
