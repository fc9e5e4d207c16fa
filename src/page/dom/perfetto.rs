//! Opens a trace in Perfetto, a viewer for timelines that runs in the browser.
//!
//! The viewer opens in a new tab. The trace is passed from tab to tab within the browser, without a
//! server.

use crate::dom::browser;
use crate::dom::browser::Listener;
use gloo_timers::callback::Interval;
use js_sys::{Object, Reflect, Uint8Array};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{MessageEvent, Window};
use yew::Callback;

/// The address of the viewer.
const PLACE: &str = "https://ui.perfetto.dev";

/// The interval between two attempts to reach it.
const ASK_MS: u32 = 100;

/// The maximum number of attempts.
const ASKS: u32 = 300;

/// The timer and the listener that are needed until it answers.
type Waiting = Rc<RefCell<Option<(Interval, Listener)>>>;

/// Opens a trace in the viewer. Calls `failed` if it does not answer.
pub fn open(trace: &Rc<Vec<u8>>, title: &str, failed: Callback<()>) {
    let (trace, title) = (Rc::clone(trace), title.to_string());
    browser::open_tab(PLACE.into(), "", move |viewer| match viewer {
        Some(viewer) => send_when_ready(viewer, trace, title, failed),
        None => failed.emit(()),
    });
}

fn send_when_ready(there: Window, trace: Rc<Vec<u8>>, title: String, failed: Callback<()>) {
    let Some(window) = browser::window() else { return };
    let waiting: Waiting = Rc::default();
    let (asked, answered) = (there.clone(), Rc::clone(&waiting));
    let listener = Listener::on(&window, "message", move |event| {
        let Some(event) = event.dyn_ref::<MessageEvent>() else { return };
        if event.origin() == PLACE && event.data().as_string().as_deref() == Some("PONG") {
            let data = handed_over(&trace, &title);
            let _ = there.post_message(&data, PLACE);
            stop(&answered);
        }
    });
    let (count, given_up) = (Cell::new(0), Rc::clone(&waiting));
    let asking = Interval::new(ASK_MS, move || {
        count.set(count.get() + 1);
        if count.get() > ASKS {
            failed.emit(());
            stop(&given_up);
        } else {
            let _ = asked.post_message(&"PING".into(), PLACE);
        }
    });
    *waiting.borrow_mut() = Some((asking, listener));
}

/// Stops the timer and the listener. This is delayed, because one of them is still running.
fn stop(waiting: &Waiting) {
    let over = waiting.borrow_mut().take();
    gloo_timers::callback::Timeout::new(0, move || drop(over)).forget();
}

/// The message format of the viewer.
fn handed_over(trace: &[u8], title: &str) -> Object {
    let (message, data) = (Object::new(), Object::new());
    let title = if title.is_empty() { "Faultline" } else { title };
    let _ = Reflect::set(&data, &"buffer".into(), &Uint8Array::from(trace).buffer());
    let _ = Reflect::set(&data, &"title".into(), &title.into());
    let _ = Reflect::set(&message, &"perfetto".into(), &data);
    message
}
