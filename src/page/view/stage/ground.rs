//! The background of the stage: partitions and links.

use crate::view::memo::MemoView;
use kernel::ids::NodeId;
use page_core::command::{Command, Selection};
use page_core::pane::looks::ground_looks_same;
use page_core::shared::{ByAddress, px};
use run::frame::Frame;
use view::geometry::Point;
use view::glyphs::{BARRED_ARROW, BREAK};
use view::layout::Layout;
use view::stage::links;
use view::stage::links::{Idle, LinkShape, LinkState};
use view::text;
use view::text::decimal::tenths;
use yew::prelude::*;

/// The groups of connected nodes, the links, and the lines between partitions.
pub struct Ground {
    pub frame: ByAddress<Frame>,
    pub layout: ByAddress<Layout>,
    pub selection: Selection,
    /// Whether the label of a partition line heals it.
    pub heals: bool,
    pub run: Callback<Command>,
}

/// Compares only what is drawn, so that the background is not rendered again while nodes work.
impl PartialEq for Ground {
    fn eq(&self, other: &Ground) -> bool {
        self.layout == other.layout
            && self.selection == other.selection
            && self.heals == other.heals
            && ground_looks_same(&self.frame, &other.frame)
    }
}

impl MemoView for Ground {
    fn view(&self) -> Html {
        let islands = self.layout.islands.iter().enumerate();
        let shapes = links::links(&self.layout, &self.frame);
        let idle = match Idle::of(&self.layout) {
            Idle::Thin => None,
            Idle::Faint => Some("faint"),
            Idle::Absent => Some("absent"),
        };
        html! {
            <g>
                <g>{ for islands.map(|(index, island)| html! {
                    <path key={index.to_string()} class="island" d={island.path.clone()} />
                }) }</g>
                <g>{ for links::bands(&self.layout).into_iter().enumerate().map(|(index, it)| html! {
                    <path key={index.to_string()} d={it.path}
                        class={classes!("band", it.separated.then_some("parted"))} />
                }) }</g>
                <g class={classes!("links", idle)}>{ for shapes.iter().map(|it| link(it, self)) }</g>
                // The motion layer draws it.
                <path class="busy-links" />
                { faults(self) }
            </g>
        }
    }
}

/// A link, with a wide invisible line that is easy to hit.
fn link(shape: &LinkShape, props: &Ground) -> Html {
    let (a, b) = (shape.a, shape.b);
    let name = |id: NodeId| props.frame.nodes[id.index()].name.clone();
    let state = match shape.state {
        LinkState::Whole => "whole",
        LinkState::Separated => "parted",
        LinkState::Cut => "cut",
        LinkState::CutOneWay(..) => "half",
    };
    let selected = props.selection == Selection::Link(a, b);
    let class = classes!(
        "link",
        state,
        shape.shaped.then_some("shaped"),
        shape.client.then_some("client"),
        selected.then_some("selected"),
        [a, b].map(Selection::Node).contains(&props.selection).then_some("of-selected"),
    );
    let (from, to) = shape.ends;
    html! {
        <g key={format!("{}-{}", a.0, b.0)} data-ends={format!("{} {}", a.0, b.0)}
            data-link={format!("{}-{}", name(a), name(b))} data-link-state={state}>
            <line class="link-hit" x1={px(from.x)} y1={px(from.y)} x2={px(to.x)} y2={px(to.y)} />
            <path {class} d={shape.path.clone()} />
            <g>{ mark(shape) }</g>
        </g>
    }
}

/// The sign of a cut link.
fn mark(shape: &LinkShape) -> Html {
    let at = shape.barrier();
    let transform = format!("translate({at}) rotate({})", tenths(shape.angle()));
    match shape.state {
        LinkState::Cut => html! { <path class="cut-mark" {transform} d={BREAK} /> },
        LinkState::CutOneWay(..) => {
            html! {
                <g {transform}>
                    <path class="cut-halo" d={BARRED_ARROW} />
                    <path class="cut-mark" d={BARRED_ARROW} />
                </g>
            }
        }
        // These have no sign, because the partition line shows them.
        LinkState::Whole | LinkState::Separated => html! {},
    }
}

/// The partition lines, with a label that shows their time and heals them.
fn faults(props: &Ground) -> Html {
    let layout = &props.layout;
    let lines = layout.faults.iter().enumerate().map(|(index, fault)| {
        html! {
            <g key={index.to_string()} data-fault={index.to_string()}>
                <path class="fault-halo" stroke-width={px(fault.halo)} d={fault.path.clone()} />
                <path class="fault-line" d={fault.path.clone()} />
            </g>
        }
    });
    // While a node is dragged, the new partition has no time yet.
    let labels = if props.frame.partition.is_empty() { Vec::new() } else { layout.fault_labels() };
    html! {
        <g>
            <g>{ for lines }</g>
            <g>{ for labels.into_iter().map(|at| pill(at, props)) }</g>
        </g>
    }
}

fn pill(at: Point, props: &Ground) -> Html {
    let since = text::clock(props.frame.partitioned_at);
    let transform = format!("translate({at})");
    if !props.heals {
        return html! { <g class="fault-pill told" {transform}>{ plate(format!("since {since}")) }</g> };
    }
    let run = props.run.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            run.emit(Command::Heal);
        }
    });
    html! {
        <g class="fault-pill" data-fault="label" role="button" tabindex="0" {onkeydown}
            aria-label={format!("Heal the partition of {since}")} {transform}>
            { plate(format!("since {since} · heal")) }
        </g>
    }
}

fn plate(words: String) -> Html {
    let width = words.chars().count() as f64 * 6.3 + 20.0;
    html! {
        <>
            <rect x={px(-width / 2.0)} y="-13" width={px(width)} height="26" rx="13" />
            <text y="4">{ words }</text>
        </>
    }
}
