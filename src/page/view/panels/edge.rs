//! The edge of the side panel, which changes its width.

use crate::dom::browser;
use crate::view::controls::{capture_pointer, maybe, on_key};
use page_core::command::Command;
use page_core::panels::SIDE;
use page_core::panels::command::PanelCommand;
use page_core::panels::layout::{PanelLayout, WIDTHS};
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The number of pixels by which an arrow key changes the width.
const STEP: f64 = 16.0;

/// The default width on a large screen, in pixels.
const USUAL: u16 = 344;

/// The edge between the stage and the side panel. It follows the ARIA pattern “window splitter”.
pub fn edge(layout: &PanelLayout, run: &Callback<Command>) -> Html {
    let act = |act: PanelCommand| run.reform(move |_: MouseEvent| Command::Panels(act.clone()));
    let onpointermove = maybe(run, |event: PointerEvent| {
        if event.buttons() != 1 {
            return None;
        }
        let (_, right) = bounds()?;
        Some(Command::Panels(PanelCommand::Width(right - f64::from(event.client_x()))))
    });
    let onkeydown = on_key(run, |event| {
        let width = bounds().map_or(f64::from(USUAL), |(left, right)| right - left);
        let act = match event.key().as_str() {
            "ArrowLeft" => PanelCommand::Width(width + STEP),
            "ArrowRight" => PanelCommand::Width(width - STEP),
            "Home" => PanelCommand::Width(f64::from(WIDTHS.0)),
            "End" => PanelCommand::Width(f64::from(WIDTHS.1)),
            "Enter" => PanelCommand::Toggle,
            _ => return None,
        };
        Some(Command::Panels(act))
    });
    html! {
        <div class="side-edge" key="edge" role="separator" tabindex="0" aria-orientation="vertical"
            aria-label="Width of the panels" title="Drag to resize the panels; double-click to reset"
            aria-controls={SIDE} aria-valuemin={WIDTHS.0.to_string()} aria-valuemax={WIDTHS.1.to_string()}
            aria-valuenow={layout.width.unwrap_or(USUAL).to_string()}
            onpointerdown={capture_pointer} {onpointermove} {onkeydown} ondblclick={act(PanelCommand::UsualWidth)} />
    }
}

/// The x coordinates of the left and right side of the side panel.
fn bounds() -> Option<(f64, f64)> {
    let bounds = browser::element::<Element>(SIDE)?.get_bounding_client_rect();
    Some((bounds.left(), bounds.right()))
}

/// On a phone the panels are below everything else: scrolls to them if only their tabs can be seen.
pub fn bring_up() {
    if let Some(side) = browser::element::<Element>(SIDE)
        && side.get_bounding_client_rect().top() > 0.7 * browser::page_height()
    {
        side.scroll_into_view();
    }
}
