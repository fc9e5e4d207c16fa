//! The space-time diagram, its caption, and the edge that changes the height of the timeline.

use crate::view::controls::{capture_pointer, maybe, on_key};
use crate::view::memo::{MemoView, memo, memo_of};
use crate::view::picture::group;
use crate::view::timeline::pointer::{keys, pointers};
use page_core::command::Command;
use page_core::shared::{ByAddress, px};
use page_core::timeline::command::TimelineCommand;
use page_core::timeline::scene::{Highlight, Scene};
use page_core::timeline::{SHARE, SPACETIME, TimelineState};
use view::geometry::point;
use view::spacetime::picture::Layer;
use web_sys::PointerEvent;
use yew::prelude::*;

/// The caption while no event is selected.
const HINT: &str =
    "Point at an event, or select it with the arrow keys, to see its causes and effects.";

/// The diagram with its caption, if it is shown.
pub fn spacetime(timeline_state: &TimelineState, run: &Callback<Command>) -> Html {
    let Some(scene) = timeline_state.scene.as_ref() else { return html! {} };
    let highlight = timeline_state.highlight.clone();
    html! {
        <>
            { memo(Picture { scene: scene.clone(), highlight: highlight.clone(), run: run.clone() }) }
            { caption(scene, highlight.as_deref()) }
        </>
    }
}

/// The upper edge of the timeline. It follows the ARIA pattern “window splitter”.
pub fn edge(timeline_state: &TimelineState, run: &Callback<Command>) -> Html {
    let page_height = timeline_state.page_height;
    if !timeline_state.diagram {
        return html! {};
    }
    let onpointermove = maybe(run, move |event: PointerEvent| {
        let height = page_height - f64::from(event.client_y());
        (event.buttons() == 1).then_some(Command::Timeline(TimelineCommand::Height(height)))
    });
    let share = timeline_state.share;
    let onkeydown = on_key(run, move |event| {
        let to = match event.key().as_str() {
            "ArrowUp" => share + 0.03,
            "ArrowDown" => share - 0.03,
            "Home" => SHARE.0,
            "End" => SHARE.2,
            _ => return None,
        };
        Some(Command::Timeline(TimelineCommand::Height(to * page_height)))
    });
    let usual = run.reform(move |_: MouseEvent| {
        Command::Timeline(TimelineCommand::Height(SHARE.1 * page_height))
    });
    let percent = |share: f64| ((share * 100.0) as u32).to_string();
    html! {
        <div class="strip-edge" role="separator" tabindex="0" aria-orientation="horizontal"
            aria-label="Height of the space-time diagram" title="Drag to make the diagram taller; double-click to reset"
            aria-controls={SPACETIME} aria-valuemin={percent(SHARE.0)} aria-valuemax={percent(SHARE.2)}
            aria-valuenow={percent(share)} onpointerdown={capture_pointer} {onpointermove} {onkeydown} ondblclick={usual} />
    }
}

/// Describes the highlighted event.
fn caption(scene: &Scene, highlight: Option<&Highlight>) -> Html {
    html! {
        <p class="st-told" id="st-told" role="status">
            if let Some(highlight) = highlight {
                <b>{ &highlight.place }</b>
                <span class="what">{ &highlight.text }</span>
                <span class="before">{ &highlight.before }</span>
                <span class="after">{ &highlight.after }</span>
            } else {
                <span class="what">{ HINT }</span>
            }
            if !scene.text.is_empty() {
                <span class="said">{ &scene.text }</span>
            }
        </p>
    }
}

#[derive(PartialEq)]
struct Picture {
    scene: ByAddress<Scene>,
    highlight: Option<ByAddress<Highlight>>,
    run: Callback<Command>,
}

impl MemoView for Picture {
    fn view(&self) -> Html {
        let scene = &self.scene;
        let (floor, height) = (scene.diagram.floor, scene.height);
        let whole = scene.left + scene.width + 26.0;
        let listeners = pointers(&self.run);
        let take = self.run.reform(|_: MouseEvent| Command::Timeline(TimelineCommand::Take));
        let highlight = self.highlight.as_deref();

        // Pointing at another event renders only its causes and effects again.
        let drawn = scene.clone();
        let drawn = memo_of(scene.clone(), move || {
            html! { <>{ layers("st-ground", &drawn.ground) }{ layers("st-run", &drawn.run) }</> }
        });
        html! {
            <svg id={SPACETIME} class={classes!("spacetime", "drawing", highlight.map(|_| "lit"))} width="100%" height={px(height)}
                viewBox={format!("0 0 {}", point(whole, height))} preserveAspectRatio="xMinYMin"
                role="application" tabindex="0" aria-label="Space-time diagram" aria-describedby="st-told"
                aria-roledescription="diagram" onkeydown={keys(&self.run)} ondblclick={take}
                onpointerdown={listeners.down} onpointermove={listeners.moved} onpointerup={listeners.up}
                onpointerleave={listeners.left.clone()} onpointercancel={listeners.left} onwheel={listeners.wheel}>
                <defs><clipPath id="st-clip"><rect x={px(scene.left - 6.0)} y="0" width={px(scene.width + 26.0)} height={px(height)} />
                    // Hides what is to the left of the axis, except for the first label.
                    <rect x="0" y={px(floor + 4.0)} width={px(scene.left)} height={px(height - floor)} /></clipPath></defs>
                { group("st-names", &scene.names) }
                <g clip-path="url(#st-clip)">
                    <g id="st-moving">
                        { drawn }
                        { layers("st-cone", highlight.map_or(&[], |highlight| &highlight.layers)) }
                    </g>
                    <g id="st-cursor">
                        <rect class="st-ahead" x="0" y="0" width={px(whole + 4_000.0)} height={px(floor)} />
                        <path class="st-now" d={format!("M0 0V{}", px(floor))} />
                    </g>
                </g>
            </svg>
        }
    }
}

fn layers(class: &'static str, layers: &[Layer]) -> Html {
    let layer = |layer: &Layer| html! { <g opacity={px(layer.opacity)}>{ group(layer.name, &layer.elements) }</g> };
    html! { <g {class}>{ for layers.iter().map(layer) }</g> }
}
