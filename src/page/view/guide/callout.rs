//! Highlights a place of the page with a frame, and shows a box next to it.
//!
//! It measures the page after each rendering, so it follows moving elements. It takes the focus
//! when it appears, and does not block the rest of the page.

use crate::dom::browser;
use crate::dom::browser::Listener;
use crate::view::controls::icon_button;
use gloo_timers::callback::Timeout;
use page_core::command::Command;
use page_core::onboarding::command::TourCommand;
use page_core::onboarding::{STEPS, TOUR};
use view::geometry::clamp;
use view::icons;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The milliseconds after which a missing place is looked for again.
const RETRY_MS: u32 = 50;

#[derive(Properties, PartialEq)]
pub struct CalloutProps {
    /// The index of the step.
    pub at: usize,
    /// Whether the tour continues after it.
    pub all: bool,
    pub run: Callback<Command>,
}

/// A frame around the place of a step, and a box with its text.
#[component]
pub fn Callout(props: &CalloutProps) -> Html {
    let (ring, card) = (use_node_ref(), use_node_ref());
    {
        let at = props.at;

        // A panel that the step itself opens appears later than the callout.
        let has_place = found(at).is_some();
        let rerender = use_force_update();
        use_effect(move || {
            let retry =
                (!has_place).then(|| Timeout::new(RETRY_MS, move || rerender.force_update()));
            move || drop(retry)
        });

        use_effect_with((at, has_place), move |(at, _)| {
            // On small screens the place can be outside of the visible part.
            if let Some(element) = found(*at) {
                element.scroll_into_view_with_bool(false);
            }
        });
        let (here, there) = ((ring.clone(), card.clone()), (ring.clone(), card.clone()));
        let grown = there.clone();
        use_effect(move || position_callout(&here.0, &here.1, at));
        use_effect_with((at, has_place), move |(at, _)| {
            let at = *at;
            let scrolled = browser::window().map(|window| {
                Listener::on(&window, "scroll", move |_| position_callout(&there.0, &there.1, at))
            });
            let sized = found(at).and_then(|it| {
                Listener::size(&it, move || position_callout(&grown.0, &grown.1, at))
            });
            move || drop((scrolled, sized))
        });
    }
    let step = &STEPS[props.at];
    let act = |act: TourCommand| props.run.reform(move |_: MouseEvent| Command::Tour(act.clone()));
    let count = STEPS.len();
    let last = props.at + 1 == count || !props.all;
    html! {
        <>
            <div class="tour-ring" ref={ring} aria-hidden="true" />
            <section class="box tour" id={TOUR} ref={card} tabindex="-1" aria-label="Tour">
                <div aria-live="polite">
                    <h2>{ step.title }</h2>
                    <p>{ step.text }</p>
                    if !step.keys.is_empty() {
                        <p class="small">{ step.keys }</p>
                    }
                </div>
                <div class="row">
                    if props.all {
                        <span class="count">{ format!("{} of {count}", props.at + 1) }</span>
                    }
                    <button type="button" class="button" title={if last { "End the tour (Esc)" } else { "The next step" }}
                        onclick={act(TourCommand::Next)}>{ if last { "Done" } else { "Next" } }</button>
                </div>
                <span class="close">{ icon_button(icons::CLOSE, "Leave the tour (Esc)", act(TourCommand::Leave)) }</span>
            </section>
        </>
    }
}

/// The element of a step.
fn found(at: usize) -> Option<Element> {
    let document = web_sys::window()?.document()?;
    let mut selectors = STEPS[at].selectors.iter();
    selectors.find_map(|selector| document.query_selector(selector).ok().flatten())
}

/// Positions the frame around the place, and the box below it, above it, or wherever there is
/// space.
fn position_callout(ring: &NodeRef, card: &NodeRef, at: usize) {
    const AROUND: f64 = 6.0;
    const GAP: f64 = 12.0;
    let (Some(ring), Some(card)) = (ring.cast::<HtmlElement>(), card.cast::<HtmlElement>()) else {
        return;
    };
    let Some(target) = found(at) else { return };
    let Some(root) = target.owner_document().and_then(|it| it.document_element()) else { return };
    let view = (f64::from(root.client_width()), f64::from(root.client_height()));
    let framed = browser::area_of(&target).grown(AROUND);
    put(&ring, "left", framed.left.max(2.0));
    put(&ring, "top", framed.top.max(2.0));
    put(&ring, "width", framed.right.min(view.0 - 2.0) - framed.left.max(2.0));
    put(&ring, "height", framed.bottom.min(view.1 - 2.0) - framed.top.max(2.0));
    let size = (f64::from(card.offset_width()), f64::from(card.offset_height()));
    let beside = |left: f64| (left, framed.top);
    let middle = framed.centre().x - size.0 / 2.0;
    let (x, y) = if framed.left - size.0 - GAP > 8.0 && framed.height() > size.1 {
        beside(framed.left - size.0 - GAP)
    } else if framed.bottom + GAP + size.1 < view.1 - 8.0 {
        (middle, framed.bottom + GAP)
    } else if framed.top - GAP - size.1 > 8.0 {
        (middle, framed.top - GAP - size.1)
    } else {
        beside(framed.right + GAP)
    };
    put(&card, "left", clamp(x, 8.0, (view.0 - size.0 - 8.0).max(8.0)));
    put(&card, "top", clamp(y, 8.0, (view.1 - size.1 - 8.0).max(8.0)));
}

fn put(element: &HtmlElement, property: &str, length: f64) {
    browser::set_pixels(element, property, length.max(0.0));
}
