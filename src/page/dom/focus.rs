//! Keeps the keyboard focus when the focused element disappears.
//!
//! A button can remove itself, its row or its whole panel, or become disabled. The browser then
//! resets the focus, and users of screen readers lose their place. So this module records the
//! ancestors of the focused element at every key press. If the element has gone after rendering,
//! the focus moves to the same control if it was created again, or else to a neighbour.
//!
//! Menus and dialogs restore the focus themselves.

use crate::dom::browser;
use crate::dom::browser::Listener;
use kernel::ids::NodeId;
use page_core::panels::SIDE;
use page_core::panels::layout::Panel;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, HtmlInputElement, SvgElement};

/// Selects the elements that can have the focus.
const TAKES: &str = "button:not(:disabled), [href], summary, input:not(:disabled), \
                     select:not(:disabled), textarea, [tabindex='0']";

/// Selects the elements that restore the focus themselves.
const BOXES: &str = "dialog, [role=dialog], [role=menu]";

/// Records where the focus was.
pub struct FocusKeeper {
    way: Rc<RefCell<Vec<Step>>>,
    _listeners: Option<[Listener; 2]>,
}

/// An ancestor of the focused element, and its neighbours.
struct Step {
    element: Element,
    next: Option<Element>,
    previous: Option<Element>,
}

impl FocusKeeper {
    /// Starts to record at every key press, until a pointer is used.
    pub fn new() -> FocusKeeper {
        let way = Rc::new(RefCell::new(Vec::new()));
        let listeners = browser::window().map(|window| {
            let (keyed, pointed) = (Rc::clone(&way), Rc::clone(&way));
            // This runs before any other listener. If an element has just gone, the focus is
            // restored first.
            let key = move |_| {
                let way = way_of_focus();
                if !way.is_empty() {
                    *keyed.borrow_mut() = way;
                }
            };
            let press = move |_| pointed.borrow_mut().clear();
            [
                Listener::early(&window, "keydown", key),
                Listener::early(&window, "pointerdown", press),
            ]
        });
        FocusKeeper { way, _listeners: listeners }
    }

    /// Restores the focus, if the element that had it at the last key press has gone.
    pub fn mend(&self) {
        let way = self.way.borrow();
        let Some(last) = way.first().map(|it| &it.element) else { return };
        // A button in a picture is disabled by losing its place in the tab order.
        let is_off = |it: &Element| it.matches(":disabled, g:not([tabindex])").unwrap_or(false);
        let astray = focused().is_none_or(|it| is_off(&it));
        if !astray
            || (last.is_connected() && !is_off(last))
            || last.closest(BOXES).is_ok_and(|it| it.is_some())
        {
            return;
        }
        let found = way.windows(2).filter(|pair| pair[1].element.is_connected()).find_map(|pair| {
            let beside =
                || [&pair[0].next, &pair[0].previous].into_iter().flatten().find_map(first_within);
            anew(last, &pair[1].element).or_else(beside).or_else(|| first_within(&pair[1].element))
        });
        if let Some(it) = found {
            give_focus(&it);
        }
    }
}

/// The focused element. The page's body, which has the focus by default, does not count.
pub fn focused() -> Option<Element> {
    browser::document()?.active_element().filter(|it| it.tag_name() != "BODY")
}

/// Focuses an element.
pub fn give_focus(element: &Element) {
    // Nodes on the stage are SVG elements, all others are HTML elements.
    if let Some(svg) = element.dyn_ref::<SvgElement>() {
        let _ = svg.focus();
    } else if let Some(html) = element.dyn_ref::<HtmlElement>() {
        let _ = html.focus();
    }
}

/// Leaves the focused field, so that its text counts before it is removed or the page is closed.
pub fn leave_field() {
    let Some(field) = focused().and_then(|field| field.dyn_into::<HtmlInputElement>().ok()) else {
        return;
    };
    let _ = field.blur();
    // Browsers send no event if the window does not have the focus.
    if let Ok(event) = Event::new("blur") {
        let _ = field.dispatch_event(&event);
    }
}

/// The ancestors of the focused element, or nothing if none has the focus.
fn way_of_focus() -> Vec<Step> {
    let up = std::iter::successors(focused(), |it: &Element| it.parent_element());
    let step = |element: Element| Step {
        next: element.next_element_sibling(),
        previous: element.previous_element_sibling(),
        element,
    };
    up.map(step).collect()
}

/// Finds the same control, created again, within an element.
fn anew(last: &Element, within: &Element) -> Option<Element> {
    let who = |it: &Element| (it.tag_name(), it.id(), name_of(it));
    let gone = who(last);
    all_within(within).find(|it| who(it) == gone)
}

/// The accessible name of a control.
fn name_of(control: &Element) -> Option<String> {
    control.get_attribute("aria-label").or_else(|| control.text_content())
}

/// The first element that can have the focus: the element itself, or one in it.
fn first_within(element: &Element) -> Option<Element> {
    let itself = element.matches(TAKES).is_ok_and(|it| it).then(|| element.clone());
    itself.filter(is_shown).or_else(|| all_within(element).next())
}

/// All visible elements within another one that can have the focus.
fn all_within(element: &Element) -> impl Iterator<Item = Element> {
    browser::all_within(element, TAKES).into_iter().filter(is_shown)
}

fn is_shown(element: &Element) -> bool {
    element.is_connected() && element.get_bounding_client_rect().width() > 0.0
}

/// Whether the focus is on the element with this id, or within it.
pub fn is_within(id: &str) -> bool {
    let element: Option<Element> = browser::element(id);
    element.is_some_and(|it| it.matches(":focus-within") == Ok(true))
}

/// Focuses a node on the stage.
pub fn node(id: NodeId) {
    let node = format!("[data-node][data-id='{0}'], [data-block='{0}']", id.0);
    if let Some(node) = browser::document().and_then(|it| it.query_selector(&node).ok()?) {
        give_focus(&node);
    }
}

/// Focuses the button that moves a panel down or up.
pub fn panel_button(panel: Panel, down: bool) {
    let buttons = format!("[data-panel='{}'] .panel-tools button", panel.id());
    let Some(side) = browser::element(SIDE) else { return };
    let all = browser::all_within(&side, &buttons);
    // At the end of the list, only the other button is enabled.
    let (own, other) = if down { (1, 0) } else { (0, 1) };
    let free = |it: &&Element| !it.has_attribute("disabled");
    if let Some(button) = all.get(own).filter(free).or(all.get(other)) {
        give_focus(button);
    }
}
