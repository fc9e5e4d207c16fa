//! The stage: nodes, links and partitions, with the layers that [`crate::dom::motion`] moves.
//!
//! It renders a layout; [`picture`] decides what gestures mean.

pub mod architecture;
pub mod arrows;
pub mod caption;
mod chips;
pub mod cluster;
pub mod figure;
pub mod keys;
pub mod machine;
pub mod menu;
pub mod naming;
pub mod note;
pub mod request;
pub mod surroundings;
mod tabs;
pub mod verdict;
use crate::dom::pointer;
use crate::dom::pointer::Listeners;
use crate::view::controls::side_id;
use crate::view::props::Page;
use compare::Side;
use page_core::command::Command;
use view::geometry::point;
use view::stage::verdict::Verdict;
use view::stage::zoom::Zoom;
use yew::prelude::*;

/// The elements around a stage.
#[derive(Default)]
pub struct StageSlots {
    pub notices: Html,
    /// The properties that do not hold.
    pub verdicts: Vec<Verdict>,
    /// The palette of a design.
    pub palette: Html,
    /// What is above and below the picture.
    pub strip: Html,
    pub caption: Html,
    pub foot: Html,
    pub notes: Html,
    pub list: Html,
    pub arrows: Html,
    /// The diagram of a design.
    pub diagram: Html,
    /// What the card of the state machine contains. The card is there from the start, so that nothing moves.
    pub machine: Html,
    /// The table of changes, which covers the cards.
    pub changes: Html,
    /// The menu or form over the stage.
    pub over: Html,
}

impl Page<'_> {
    /// The stage of a pane.
    pub fn stage_view(&self, side: Side, around: StageSlots) -> Html {
        let Some(pane) = self.model.panes.on(side) else { return html! {} };
        let run = self.run_on(side);
        let is_second = side == Side::B;
        let is_design = pane.stage().is_design();
        let id = |name: &'static str| side_id(name, is_second);

        let stroke = pane.picture.stroke();
        let [below, above] = if is_design {
            [around.diagram, html! {}]
        } else {
            let offers_healing = !self.model.is_watched();
            [
                cluster::cluster(pane, self.marked(side), &around.verdicts, offers_healing),
                html! { if let Some(d) = stroke.clone() { <path class="stroke" {d} /> } },
            ]
        };

        let split = pane.scene.split();
        let hovered =
            if side == self.model.panes.side() { &self.model.panels.marked[..] } else { &[] };
        let figure =
            pane.figure().map(|it| figure::figure(it, (pane.selection().node(), hovered), run));
        let machine = split.machine.map(|_| {
            let class = classes!("machine", split.is_machine_below.then_some("below"));
            let subject = if is_design { "Request" } else { "State machine" };
            let label = format!("{subject} on the {}", if is_second { "right" } else { "stage" });
            html! { <section {class} aria-label={label}>{ around.machine }</section> }
        });

        let (width, height) = pane.picture.shown().size;
        let size = point(width, height);
        let zoom = pane.gestures.zoom();
        let class = classes!(
            "stage",
            pane.picture.is_cutting().then_some("cutting"),
            stroke.map(|_| "stroked"),
            (zoom != Zoom::FIT).then_some("near"),
            pane.gestures.is_ready().then_some("ready"),
            pane.gestures.is_pushing().then_some("pushing"),
        );
        let canvas = &self.refs.stages[side.index()];
        let listen = Listeners::new(canvas, &run.reform(Command::Pointer));
        let onkeydown = keys::pressed(canvas, run, move |at| zoom.back(at));
        let onfocusin = keys::focused(canvas, run);
        html! {
            <section {class} aria-label={if is_second { "Stage on the right" } else { "Stage" }}>
                <div>{ around.palette }<div class="strip">{ around.strip }</div>{ around.caption }<div>{ around.notes }</div></div>
                { around.notices }
                <div class="scene" id={id("scene")} tabindex="-1">
                    <div class="canvas" ref={canvas.clone()}>
                        <svg id={id("stage")} viewBox={format!("0 0 {size}")} role="group" tabindex="0"
                            aria-label={format!("{} {}", pane.session.info().name, if is_design { "diagram" } else { "cluster" })}
                            onpointerdown={listen.down} onpointermove={listen.moved}
                            onpointerup={listen.up} onpointercancel={listen.cancel}
                            onwheel={listen.wheel} oncontextmenu={listen.menu} onauxclick={listen.aux_click}
                            {onkeydown} {onfocusin}
                            onfocusout={run.reform(|_: FocusEvent| Command::Hover(None))}
                            onpointerover={pointer::hovering(run)}
                            onpointerleave={run.reform(|_: PointerEvent| Command::Mark(Vec::new()))}>
                            <g id={id("world")}>
                                <g>{ below }{ around.arrows }</g>
                                <g id={id("crosses")} />
                                <g id={id("flights")} class="drawing" />
                                <g id={id("captions")} class="captions drawing" pointer-events="none" aria-hidden="true" />
                                <g>{ above }</g>
                            </g>
                            <text id={id("sampled")} class="sampled" x="24" y="32" />
                            <g id={id("label")} class="flight-label" pointer-events="none"><rect /><text /></g>
                        </svg>
                        <div>{ around.over }</div>
                    </div>
                    { for figure }
                    { for machine }
                    { for split.has_tabs.then(|| tabs::tabs(pane, is_second)) }
                    { around.changes }
                </div>
                <div class="foot">{ around.foot }</div>
                if !is_design { <div class="explanation"><div>{ around.list }</div></div> }
            </section>
        }
    }
}
