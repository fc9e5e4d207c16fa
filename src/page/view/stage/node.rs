//! A node: its shape shows the role, its look the state, with badges and widgets.
//!
//! [`crate::dom::motion`] draws the ring of its timer.

use crate::view::memo::{MemoView, memo};
use crate::view::shapes::piece;
use kernel::host::Status;
use kernel::ids::NodeId;
use page_core::command::{Command, Selection};
use page_core::pane::looks::node_looks_same;
use page_core::shared::{ByAddress, Declared, px, tone_class};
use pattern::declare::{Info, Outline, Role, State, Tone};
use pattern::labels::Labels;
use pattern::view::Badge;
use run::frame::{Frame, NodeFrame};
use std::sync::Arc;
use view::geometry::{Point, Rect};
use view::layout::Clearance;
use view::layout::formation::{Measures, NodeShape, inner_name};
use view::stage::impairments::{Impairment, impairments};
use view::symbol::Symbol;
use view::text::decimal::tenths;
use view::{glyphs, text, widgets};
use web_sys::Element;
use yew::prelude::*;

/// A node at its position. It can be reached by keyboard.
pub struct Node {
    pub info: Declared<Info>,
    pub frame: ByAddress<Frame>,
    /// The index of the node in the frame.
    pub index: usize,
    pub at: Point,
    /// The sizes of the drawing.
    pub measures: Measures,
    /// The elements that need space around it.
    pub build: NodeShape,
    /// The free space for its badge and its impairments.
    pub clearance: Clearance,
    pub selected: bool,
    /// Whether the pointer is over a row that mentions it.
    pub marked: bool,
    /// Whether it is being dragged.
    pub dragged: bool,
    pub run: Callback<Command>,
}

/// Compares only what is drawn, because most events only set timers.
impl PartialEq for Node {
    fn eq(&self, other: &Node) -> bool {
        let flags = |it: &Node| (it.selected, it.marked, it.dragged);
        self.info == other.info
            && self.at == other.at
            && self.measures == other.measures
            && self.build == other.build
            && self.clearance == other.clearance
            && flags(self) == flags(other)
            && node_looks_same(self.shown(), other.shown())
    }
}

impl Node {
    /// The frame, and the node in it.
    fn shown(&self) -> (&Frame, &NodeFrame) {
        (&self.frame, &self.frame.nodes[self.index])
    }
}

impl MemoView for Node {
    fn view(&self) -> Html {
        let node = &self.frame.nodes[self.index];
        let role = &self.info.0.roles[usize::from(node.role)];
        let state = &role.diagram.states[usize::from(node.state)];
        let status = match node.status {
            Status::Up => "up",
            Status::Paused => "paused",
            Status::Down => "down",
        };
        let wrong = impairments(&self.frame, node);
        let (id, at, run) = (node.id, self.at, self.run.clone());
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            // With the cut tool, the stage handles the key.
            let key = event.key();
            if key == " " || (key == "Enter" && !is_cutting(&event)) {
                event.prevent_default();
                run.emit(Command::Open(Selection::Node(id), at));
            }
        });
        html! {
            <g class={classes!("node", self.dragged.then_some("dragged"))} role="button" tabindex="0"
                aria-haspopup="dialog" aria-label={describe(node, self.frame.labels.of(id), role, &wrong)} data-node={node.name.to_string()}
                data-status={status} data-state-name={state.name} data-id={id.0.to_string()}
                transform={format!("translate({at})")} {onkeydown}>
                { node_body(self, node, role, state, &wrong) }
            </g>
        }
    }
}

/// Whether the cut tool is on.
pub fn is_cutting(event: &KeyboardEvent) -> bool {
    let element = event.target_dyn_into::<Element>();
    element.is_some_and(|it| it.closest(".cutting").is_ok_and(|it| it.is_some()))
}

fn node_body(
    props: &Node,
    node: &NodeFrame,
    role: &'static Role,
    state: &State,
    wrong: &[Impairment],
) -> Html {
    let (measures, build) = (props.measures, props.build);
    let look = match node.status {
        Status::Up => tone_class(state.tone),
        Status::Paused => "quiet paused",
        Status::Down => "bad down",
    };
    html! {
        <g class={classes!("figure", look)}>
            { memo(Body {
                role: Declared(role),
                status: node.status,
                state: node.state,
                name: Arc::clone(&node.name),
                labels: Arc::clone(&props.frame.labels),
                id: node.id,
                measures,
                build,
                selected: props.selected,
                marked: props.marked,
            }) }
            <g>{ for node.view.badges.iter().take(1).map(|it| badge(it, props)) }</g>
            <g>{ widgets(node, measures, build) }</g>
            <g>{ crate::view::stage::marks::marks(wrong, measures, build, props.clearance) }</g>
        </g>
    }
}

/// What most events leave as it is: the shape of a node, its state and its names.
#[derive(PartialEq)]
struct Body {
    role: Declared<Role>,
    status: Status,
    state: u8,
    name: Arc<str>,
    labels: Arc<Labels>,
    id: NodeId,
    measures: Measures,
    build: NodeShape,
    selected: bool,
    marked: bool,
}

impl MemoView for Body {
    fn view(&self) -> Html {
        let Body { role: Declared(role), measures, build, .. } = *self;
        let (radius, ring) = (measures.radius(build), measures.ring(build));
        let (state, label) =
            (&role.diagram.states[usize::from(self.state)], self.labels.of(self.id));
        html! {
            <>
                <g>{ halos(self, ring) }</g>
                <circle class="focus" r={px(ring + 4.0)} />
                <circle class="hit" r={px(measures.target(build))} />
                { symbol(Symbol::of(role), radius) }
                <g>{ second_line(self.status, build.outline, state, ring) }</g>
                <path class="ring" d={glyphs::ring(build.outline, ring).0} pathLength="200"
                    stroke-dasharray="1 200" />
                <g>{ words(self, label, state) }</g>
                <g>{ called(label, measures, build) }</g>
            </>
        }
    }
}

/// Describes a node for screen readers.
fn describe(node: &NodeFrame, label: &str, role: &Role, wrong: &[Impairment]) -> String {
    let state = role.diagram.states.get(usize::from(node.state)).map_or("", |state| state.name);
    let state = match node.status {
        Status::Up => state.to_string(),
        Status::Paused => format!("{state}, paused"),
        Status::Down => "down".into(),
    };
    let badges: String = node.view.badges.iter().map(|it| format!(", {}", it.meaning)).collect();
    let wrong: String = wrong.iter().map(|it| format!(", {}", it.meaning)).collect();
    let widgets = node.view.widgets.iter().map(|it| format!(", {}", widgets::words(it)));
    let widgets: String = widgets.collect();
    let known = label.starts_with(role.name) || *label == *node.name;
    let label = if known { String::new() } else { format!("{label}, ") };
    format!("{label}{} {}: {state}{badges}{wrong}{widgets}", role.name, node.name)
}

fn halos(props: &Body, ring: f64) -> Html {
    html! {
        <>
            if props.selected {
                <circle class="halo" r={px(ring + 8.0)} />
            }
            if props.marked {
                <circle class="halo marked" r={px(ring + 8.0)} />
            }
        </>
    }
}

fn symbol(symbol: Symbol, radius: f64) -> Html {
    let class = classes!("body", (symbol == Symbol::Outside).then_some("outside"));
    html! {
        <>
            <path {class} d={symbol.body(radius)} />
            if let Some(d) = symbol.detail(radius) {
                <path class="detail" {d} />
            }
        </>
    }
}

/// The line that distinguishes states without colour: the second circle of a leader, the cross of a
/// crashed node, the bars of a paused one.
fn second_line(status: Status, outline: Outline, state: &State, ring: f64) -> Html {
    let (r, s) = (ring * 0.5, ring * 0.16);
    match status {
        Status::Down => html! {
            <path class="cross" d={format!("M-{0} -{0}L{0} {0}M{0} -{0}L-{0} {0}", tenths(r))}
                opacity="0.35" />
        },
        Status::Paused => html! {
            <path class="bars" d={format!("M-{0} -{1}V-{2}M{0} -{1}V-{2}", tenths(s), tenths(ring * 0.72), tenths(ring * 0.5))} />
        },
        Status::Up if state.tone == Tone::Leading && outline != Outline::Hexagon => {
            html! { <path class="second" d={glyphs::outline(outline, ring)} /> }
        }
        Status::Up => html! {},
    }
}

fn words(body: &Body, label: &str, state: &State) -> Html {
    let (measures, build) = (body.measures, body.build);
    let word = match body.status {
        Status::Up => text::words(state.name),
        Status::Paused => "paused".into(),
        Status::Down => "down".into(),
    };
    let name = inner_name(&body.name, label, build);
    let (foot, size, word) = match name {
        "" => measures.state_alone(build, &word),
        _ => measures.state(build, &word),
    };
    let below = (foot.y > measures.radius(build)).then_some("below");
    let letters = measures.name();
    let middle = measures.name_foot(below.is_some() || word.is_empty());
    html! {
        <>
            <text class={classes!("name", (build.label > 0).then_some("id"))} font-size={px(letters)} y={px(middle)}>
                { name }
            </text>
            <text class={classes!("state", below)} font-size={px(size)} y={px(foot.y)}>{ word }</text>
        </>
    }
}

/// What the node is called, below it.
fn called(label: &str, measures: Measures, build: NodeShape) -> Html {
    let Some(room) = measures.label(Point::default(), build) else { return html! {} };
    let letters = measures.label_letters();
    html! {
        <text class="called" font-size={px(letters)} y={px(room.centre().y + 0.3 * letters)}>
            { label }
        </text>
    }
}

fn badge(badge: &Badge, node: &Node) -> Html {
    let measures = node.measures;
    let Some(rect) = measures.badge_within(node.clearance, node.build, &badge.text) else {
        return html! {};
    };
    let (centre, size) = (rect.centre(), measures.letters());
    html! {
        <g class="badge">
            <title>{ &badge.meaning }</title>
            { rectangle(rect, rect.height() / 2.0) }
            <text x={px(centre.x)} y={px(centre.y + 0.35 * size)} font-size={px(size)}>
                { &badge.text }
            </text>
        </g>
    }
}

fn widgets(node: &NodeFrame, measures: Measures, build: NodeShape) -> Html {
    let Some(room) = measures.room(Point::default(), build) else { return html! {} };
    let pieces = widgets::pieces(&node.view.widgets, room, measures);
    pieces.iter().map(piece).collect()
}

fn rectangle(rect: Rect, radius: f64) -> Html {
    html! {
        <rect x={px(rect.left)} y={px(rect.top)} width={px(rect.width())}
            height={px(rect.height())} rx={px(radius)} />
    }
}
