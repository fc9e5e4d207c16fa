//! The space-time diagram, its caption, and the edge that changes the height of the timeline.

use crate::view::memo::{MemoView, memo};
use crate::view::timeline::pointer::{keys, pointers};
use kernel::host::Status;
use page_core::command::Command;
use page_core::shared::{ByAddress, px, tone_class};
use page_core::timeline::command::TimelineCommand;
use page_core::timeline::scene::{Highlight, Scene};
use page_core::timeline::{SHARE, SPACETIME, TimelineState};
use pattern::declare::Tone;
use view::geometry::point;
use view::spacetime::cone::Relation;
use view::spacetime::{Arrow, Event, EventMark, MessageEnd};
use view::timeline::Segment;
use wasm_bindgen::JsCast;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The caption while no event is selected.
const HINT: &str =
    "Point at an event, or select it with the arrow keys, to see its causes and effects.";

/// The diagram with its caption, if it is shown.
pub fn spacetime(timeline_state: &TimelineState, run: &Callback<Command>) -> Html {
    let Some(scene) = &timeline_state.scene else { return html! {} };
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
    let onpointerdown = Callback::from(|event: PointerEvent| {
        if let Some(edge) = event.target().and_then(|it| it.dyn_into::<Element>().ok()) {
            let _ = edge.set_pointer_capture(event.pointer_id());
        }
    });
    let dragged = run.clone();
    let onpointermove = Callback::from(move |event: PointerEvent| {
        if event.buttons() == 1 {
            let height = page_height - f64::from(event.client_y());
            dragged.emit(Command::Timeline(TimelineCommand::Height(height)));
        }
    });
    let (pressed, share) = (run.clone(), timeline_state.share);
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let to = match event.key().as_str() {
            "ArrowUp" => share + 0.03,
            "ArrowDown" => share - 0.03,
            "Home" => SHARE.0,
            "End" => SHARE.2,
            // Other keys belong to the page.
            _ => return,
        };
        event.prevent_default();
        pressed.emit(Command::Timeline(TimelineCommand::Height(to * page_height)));
    });
    let usual = run.reform(move |_: MouseEvent| {
        Command::Timeline(TimelineCommand::Height(SHARE.1 * page_height))
    });
    let percent = |share: f64| ((share * 100.0) as u32).to_string();
    html! {
        <div class="strip-edge" role="separator" tabindex="0" aria-orientation="horizontal"
            aria-label="Height of the space-time diagram" title="Drag to make the diagram taller; double-click to reset"
            aria-controls={SPACETIME} aria-valuemin={percent(SHARE.0)} aria-valuemax={percent(SHARE.2)}
            aria-valuenow={percent(share)} {onpointerdown} {onpointermove} {onkeydown} ondblclick={usual} />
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
        let (scene, diagram) = (&self.scene, &self.scene.diagram);
        let (floor, height) = (diagram.floor, scene.height);
        let whole = scene.left + scene.width + 26.0;
        let listeners = pointers(&self.run);
        let take = self.run.reform(|_: MouseEvent| Command::Timeline(TimelineCommand::Take));
        let highlight = self.highlight.as_deref();
        let relation_class = |relations: Option<&Vec<Relation>>, at: usize| {
            relations.and_then(|it| it.get(at)).map(|it| class_of(*it))
        };
        html! {
            <svg id={SPACETIME} class={classes!("spacetime", highlight.map(|_| "lit"))} width="100%" height={px(height)}
                viewBox={format!("0 0 {}", point(whole, height))} preserveAspectRatio="xMinYMin"
                role="application" tabindex="0" aria-label="Space-time diagram" aria-describedby="st-told"
                aria-roledescription="diagram" onkeydown={keys(&self.run)} ondblclick={take}
                onpointerdown={listeners.down} onpointermove={listeners.moved} onpointerup={listeners.up}
                onpointerleave={listeners.left.clone()} onpointercancel={listeners.left} onwheel={listeners.wheel}>
                <defs><clipPath id="st-clip"><rect x={px(scene.left - 6.0)} y="0" width={px(scene.width + 26.0)} height={px(height)} />
                    // Hides what is to the left of the axis, except for the first label.
                    <rect x="0" y={px(floor + 4.0)} width={px(scene.left)} height={px(height - floor)} /></clipPath></defs>
                <g>{ for scene.names.iter().zip(&diagram.lanes).map(|(name, lane)| html! {
                    <text class="lane-name" x="4" y={px(lane.y + 3.5)}>{ name }</text>
                }) }</g>
                <g clip-path="url(#st-clip)">
                    <g id="st-moving">
                        <g>{ for scene.link_faults.iter().map(|it| shade(*it, floor)) }</g>
                        <g>{ for diagram.ticks.iter().map(|it| html! {
                            <path class="st-grid" d={format!("M{}V{}", point(it.x, 4.0), px(floor))} />
                        }) }</g>
                        <g>{ for diagram.lanes.iter().zip(&scene.states).map(|(lane, states)| html! {
                            <g>
                                <path class="st-lane" d={format!("M{}H{}", point(0.0, lane.y), px(diagram.scale.right))} />
                                { for states.iter().map(|it| state(it, lane.y)) }
                            </g>
                        }) }</g>
                        <g>{ for highlight.iter().flat_map(|highlight| highlight.reaches.iter().zip(&diagram.lanes)).map(|((past, future), lane)| html! {
                            <g>
                                <path class="st-reach past" d={format!("M{}H{}", point(0.0, lane.y), px(*past))} />
                                <path class="st-reach future" d={format!("M{}H{}", point(*future, lane.y), px(diagram.scale.right))} />
                            </g>
                        }) }</g>
                        <g>{ for diagram.arrows.iter().enumerate().map(|(at, it)| {
                            arrow(it, relation_class(highlight.map(|highlight| &highlight.arrows), at))
                        }) }</g>
                        <g>{ for diagram.events.iter().enumerate().map(|(at, it)| {
                            event(it, relation_class(highlight.map(|highlight| &highlight.events), at))
                        }) }</g>
                        <g>{ for scene.labels.iter().map(|it| {
                            let class = classes!("st-label", relation_class(highlight.map(|highlight| &highlight.arrows), it.arrow));
                            html! { <text {class} x={px(it.area.centre().x)} y={px(it.area.bottom - 2.5)}>{ &it.text }</text> }
                        }) }</g>
                        <g>{ for diagram.ticks.iter().map(|it| html! {
                            <text class="tick" x={px(it.x)} y={px(floor + 15.0)}>{ &it.label }</text>
                        }) }</g>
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

fn class_of(relation_class: Relation) -> &'static str {
    match relation_class {
        Relation::Itself => "itself",
        Relation::Cause => "cause",
        Relation::Past => "past",
        Relation::Future => "future",
        Relation::Apart => "apart",
    }
}

fn shade((from, to): (f64, f64), floor: f64) -> Html {
    let (floor, room) = (px(floor), px(to - from));
    html! {
        <g>
            <rect class="split" x={px(from)} y="0" width={room} height={floor.clone()} />
            <path class="split-edge" d={format!("M{}V{floor}M{}V{floor}", point(from, 0.0), point(to, 0.0))} />
        </g>
    }
}

/// The state of a node over time, in colour.
fn state((time_range, tone): &(Segment, Tone), y: f64) -> Html {
    let class = match time_range.status {
        Status::Up => classes!("st-state", tone_class(*tone)),
        Status::Paused | Status::Down => classes!("st-state", "out"),
    };
    html! { <path {class} d={format!("M{}H{}", point(time_range.from, y), px(time_range.to))} /> }
}

fn arrow(arrow: &Arrow, relation_class: Option<&'static str>) -> Html {
    let lost = matches!(arrow.fate, MessageEnd::Lost(_));
    let class = classes!(
        "st-arrow",
        tone_class(arrow.tone),
        arrow.quiet.then_some("faint"),
        lost.then_some("lost"),
        (arrow.fate == MessageEnd::Unknown).then_some("open"),
        relation_class
    );
    html! { <path {class} d={arrow.path()} /> }
}

fn event(event: &Event, relation_class: Option<&'static str>) -> Html {
    let class = match event.mark {
        EventMark::Plain => "plain",
        EventMark::Logged => "said",
        EventMark::Timer => "timer",
        EventMark::Client => "client",
        EventMark::Moved(_) => "moved",
        EventMark::Up => "up",
        EventMark::Down => "down",
        EventMark::Acted => "acted",
        EventMark::Broken => "broken",
    };
    let tone = match event.mark {
        EventMark::Moved(tone) => Some(tone_class(tone)),
        _ => None,
    };
    let class = classes!("st-event", class, tone, relation_class);
    let d = format!("M{}{}", event.place, event.mark.shape());
    html! { <path {class} {d} data-record={event.records.start.to_string()} /> }
}
