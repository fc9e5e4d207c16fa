//! Scrolls and measures the table of events.

use js_sys::Array;
use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlElement, IntersectionObserver, IntersectionObserverEntry};
use yew::Callback;

use crate::dom::browser;
use page_core::command::Command;
use page_core::events::command::EventsCommand;
use page_core::events::{EventTable, SCROLLER};
use page_core::panels::command::PanelCommand;

/// Reports when the table comes onto the screen or leaves it, until this is dropped.
pub struct VisibilityObserver {
    table: Element,
    observer: IntersectionObserver,
    _report: Closure<dyn FnMut(Array)>,
}

impl VisibilityObserver {
    /// Observes the table, if it is on the page.
    pub fn observe(run: Callback<Command>) -> Option<VisibilityObserver> {
        let table = browser::element::<Element>(SCROLLER)?;
        let report = Closure::new(move |entries: Array| {
            let latest: IntersectionObserverEntry = entries.at(-1).unchecked_into();
            let command = EventsCommand::InSight(latest.is_intersecting());
            run.emit(Command::Panels(PanelCommand::Events(command)));
        });
        let observer = IntersectionObserver::new(report.as_ref().unchecked_ref()).ok()?;
        observer.observe(&table);
        Some(VisibilityObserver { table, observer, _report: report })
    }

    /// Whether its table was removed from the page.
    pub fn is_outdated(&self) -> bool {
        !self.table.is_connected()
    }
}

impl Drop for VisibilityObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Scrolls to the wanted row before rendering. Afterwards, the browser would have to lay out the page
/// for it, and again for what is rendered next.
pub fn scroll_ahead(table: &mut EventTable) {
    if let Some(wanted) = table.scroll_ahead()
        && let Some(scroller) = browser::element::<Element>(SCROLLER)
    {
        scroller.set_scroll_top(wanted);
        table.was_scrolled_to(scroller.scroll_top());
    }
}

/// Scrolls to the wanted row and focuses it, after rendering. True if another number of rows fits
/// than before.
pub fn settle(table: &mut EventTable) -> bool {
    if !table.is_to_be_settled() {
        return false;
    }
    let Some(scroller) = browser::element::<Element>(SCROLLER) else { return false };
    // Reading an offset makes the browser lay out the page, so this is done once, at the end.
    if let Some(wanted) = table.wanted_scroll() {
        scroller.set_scroll_top(wanted);
    }
    table.was_scrolled_to(scroller.scroll_top());
    if table.takes_focus()
        && let Some(row) = scroller.query_selector("tr[tabindex='0']").ok().flatten()
        && let Ok(row) = row.dyn_into::<HtmlElement>()
    {
        let _ = row.focus();
    }
    table.fit(f64::from(scroller.client_height()))
}

/// Scrolls the table to an offset.
pub fn scroll(to: f64) {
    if let Some(scroller) = browser::element::<Element>(SCROLLER) {
        scroller.set_scroll_top(to as i32);
    }
}
