//! Labels next to messages in flight: the content of the message under the pointer, and at low
//! speed the kinds of all messages if there is enough space.
//!
//! The elements are created once and reused. [`view::stage::captions`] positions them.

use crate::dom::transform::Transform;
use view::geometry::{Point, clamp, point};
use view::layout::Layout;
use view::stage::captions::place;
use web_sys::Element;

/// The labels.
#[derive(Default)]
pub struct Captions {
    list: Vec<Caption>,
}

/// The element of a label.
pub struct Caption {
    pub element: Element,
    /// Its position.
    pub transform: Transform,
    /// Its text; empty while it is hidden.
    pub words: &'static str,
}

/// The label of the message under the pointer.
pub struct Label {
    /// The whole label.
    pub element: Element,
    /// Its background.
    pub room: Element,
    pub text: Element,
    /// Its position.
    pub transform: Transform,
    pub words: String,
}

impl Captions {
    /// Shows the kinds of messages at these points, and hides all other labels. `more` creates an
    /// element.
    pub fn draw(
        &mut self,
        layout: &Layout,
        messages: &[(Point, &'static str)],
        more: impl Fn() -> Option<Caption>,
    ) {
        if messages.is_empty() && self.list.iter().all(|it| it.words.is_empty()) {
            return;
        }
        for (nth, foot) in place(layout, messages).into_iter().enumerate() {
            if nth == self.list.len() {
                let Some(caption) = more() else { return };
                self.list.push(caption);
            }
            match foot {
                Some(foot) => self.list[nth].show(foot, messages[nth].1),
                None => self.list[nth].hide(),
            }
        }
        self.list.iter_mut().skip(messages.len()).for_each(Caption::hide);
    }
}

impl Caption {
    fn show(&mut self, foot: Point, words: &'static str) {
        if self.words != words {
            if self.words.is_empty() {
                let _ = self.element.remove_attribute("display");
            }
            self.words = words;
            self.element.set_text_content(Some(words));
        }
        self.transform.move_to(foot);
    }

    fn hide(&mut self) {
        if !self.words.is_empty() {
            self.words = "";
            let _ = self.element.set_attribute("display", "none");
        }
    }
}

impl Label {
    /// Shows a text above a point, within the stage.
    pub fn show(&mut self, at: Point, words: &str, right: f64) {
        let width = words.chars().count() as f64 * 6.7 + 18.0;
        if self.words != words {
            self.words = words.into();
            self.text.set_text_content(Some(words));
            let _ = self.text.set_attribute("x", "9");
            let _ = self.text.set_attribute("y", "16");
            let _ = self.room.set_attribute("width", &(width as u32).to_string());
            let _ = self.room.set_attribute("height", "24");
            let _ = self.room.set_attribute("rx", "6");
            let _ = self.element.remove_attribute("display");
        }
        let x = clamp(at.x - width / 2.0, 4.0, right - width - 4.0);
        let above = at.y - 40.0;
        let y = if above < 4.0 { at.y + 16.0 } else { above };
        self.transform.move_to(point(x, y));
    }

    /// Hides the label.
    pub fn hide(&mut self) {
        if !self.words.is_empty() {
            self.words.clear();
            let _ = self.element.set_attribute("display", "none");
        }
    }
}
