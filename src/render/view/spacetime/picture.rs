//! Draws a space-time diagram, for the page and for documents. The axis begins at x = 0, and the names are left of it.

use super::cone::{Cone, Relation};
use super::{Arrow, Diagram, Event, EventMark, Label, MessageEnd, Source};
use crate::charts::axis;
use crate::drawing::{Colour, Element, Font, Path, Text, colours};
use crate::geometry::{Rect, clamp, point, polyline};
use crate::timeline::lane::Periods;
use crate::timeline::link_faults;
use kernel::action::Timed;
use kernel::ids::NodeId;
use kernel::time::Time;

/// The least distance between the ticks of the axis.
const TICKS: f64 = 110.0;
/// The dashes of what follows from the selected event.
const FUTURE: Option<&str> = Some("5 3");

/// Elements of one kind.
#[derive(Clone, Debug, PartialEq)]
pub struct Layer {
    /// What they are, as a class of the page.
    pub name: &'static str,
    /// How opaque they are, up to 1.
    pub opacity: f64,
    /// The paths and texts.
    pub elements: Vec<Element>,
}

fn layer<T: Into<Element>>(
    name: &'static str,
    opacity: f64,
    elements: impl IntoIterator<Item = T>,
) -> Layer {
    Layer { name, opacity, elements: elements.into_iter().map(T::into).collect() }
}

/// The name of each lane, from an x coordinate.
pub fn names(
    diagram: &Diagram,
    x: f64,
    name_of: &dyn Fn(Option<NodeId>) -> String,
) -> Vec<Element> {
    let name = |lane: &super::Lane| {
        let colour = if lane.node.is_some() { Colour::Ink } else { Colour::Quiet };
        Font::SMALL.write(&name_of(lane.node), point(x, lane.y + 4.0), colour).into()
    };
    diagram.lanes.iter().map(name).collect()
}

/// What is behind the events: the times of network faults among some actions, the lanes and the axis.
pub fn ground(diagram: &Diagram, actions: &[Timed]) -> Vec<Layer> {
    let Diagram { scale, floor, .. } = diagram;
    let area = Rect { left: scale.left, top: 0.0, right: scale.right, bottom: *floor };
    let (mut shades, mut lines) = (Vec::new(), Vec::new());
    for fault in link_faults(actions) {
        let ends = [fault.from, fault.to.unwrap_or(Time::NEVER)];
        let [left, right] = ends.map(|at| clamp(scale.x(at), area.left, area.right));
        if right > left {
            shades.push(Path::rounded(Rect { left, right, ..area }, 0.0).tinted(Colour::Fault));
        }
        for x in
            ends.into_iter().filter(|at| (scale.from..=scale.to).contains(at)).map(|at| scale.x(at))
        {
            lines.push(
                Path::new(polyline(&[point(x, 0.0), point(x, *floor)])).stroked(Colour::Fault, 1.2),
            );
        }
    }
    let lanes = diagram.lanes.iter().map(|lane| along(lane.y, area.left, area.right));
    lines.extend(lanes.map(|lane| lane.stroked(Colour::Line, 1.0)));

    // The labels may reach beyond the ends, because the page slides the diagram along.
    let ticks = axis::times(scale, TICKS);
    let labels = axis::labels(&ticks, *floor, (area.left - TICKS, area.right + TICKS));
    let axis = labels.into_iter().chain([axis::grid(&ticks, area)]);
    vec![
        layer("st-faults", 0.4, shades),
        layer("st-axis", 1.0, axis),
        layer("st-lanes", 1.0, lines),
    ]
}

/// What happens: the states of the nodes, up to the time that is known, the messages and the events.
pub fn run(diagram: &Diagram, (periods, known): (&Periods, Time), labels: &[Label]) -> Vec<Layer> {
    let mut states = Vec::new();
    for lane in &diagram.lanes {
        let Some(node) = lane.node else { continue };
        states.extend(periods.of_node(node, &diagram.scale, known).into_iter().map(|period| {
            let line = along(lane.y, period.from, period.to);
            match period.tone {
                Some(_) => line.stroked(period.colour, 2.0),
                None => line.stroked(period.colour, 1.2).dashed(Some("2 4")),
            }
        }));
    }

    let arrows = |is_quiet: bool| {
        diagram.arrows.iter().filter(move |arrow| arrow.quiet == is_quiet).map(arrow)
    };
    vec![
        layer("st-states", 1.0, states),
        layer("st-heartbeats", 0.5, arrows(true)),
        layer("st-arrows", 1.0, arrows(false)),
        layer("st-events", 1.0, diagram.events.iter().map(event)),
        layer("st-labels", 1.0, labels.iter().map(label)),
    ]
}

/// The selected event with its causes and effects, to be drawn over a faint [`run()`]. They differ in colour and in their
/// lines.
pub fn cone(diagram: &Diagram, source: Source, cone: &Cone, labels: &[Label]) -> Vec<Layer> {
    let (of_events, of_arrows) = diagram.relations(source.records, cone);
    let reaches = diagram.reaches(source.records, cone, source.roles.len());
    let reaches = diagram.lanes.iter().zip(reaches).flat_map(|(lane, (past, future))| {
        let future = along(lane.y, future, diagram.scale.right).stroked(Colour::Good, 2.0);
        [along(lane.y, 0.0, past).stroked(Colour::Busy, 2.0), future.dashed(FUTURE)]
    });

    let arrows = |wanted: Relation, colour: Colour, width: f64| {
        let related =
            diagram.arrows.iter().zip(&of_arrows).filter(move |(_, relation)| **relation == wanted);
        related.map(move |(related, _)| arrow(related).stroked(colour, width))
    };
    let (mut events, mut itself) = (Vec::new(), Vec::new());
    for (related, relation) in diagram.events.iter().zip(of_events) {
        let mark = event(related);
        match relation {
            Relation::Apart => {}
            Relation::Itself => itself.extend([mark.clone().stroked(Colour::Ink, 4.5), mark]),
            _ if related.mark != EventMark::Plain => events.push(mark),
            Relation::Past | Relation::Cause => events.push(mark.filled(Colour::Busy)),
            Relation::Future => events.push(mark.filled(Colour::Good)),
        }
    }

    let labels = labels.iter().filter(|label| of_arrows[label.arrow] != Relation::Apart);
    vec![
        layer("st-reaches", 1.0, reaches),
        layer("st-past", 1.0, arrows(Relation::Past, Colour::Busy, 1.2)),
        layer(
            "st-future",
            1.0,
            arrows(Relation::Future, Colour::Good, 1.6).map(|arrow| arrow.dashed(FUTURE)),
        ),
        layer("st-cause", 1.0, arrows(Relation::Cause, Colour::Busy, 3.0)),
        layer("st-related", 1.0, events),
        layer("st-itself", 1.0, itself),
        layer("st-labels", 1.0, labels.map(label)),
    ]
}

/// Says which nodes and messages are left out; `chosen` says which nodes have a lane.
pub fn omissions(diagram: &Diagram, chosen: &str) -> String {
    let (shown, omitted) = (diagram.lanes.len() - 1, &diagram.omitted);
    match diagram.hidden {
        0 => omitted.clone(),
        hidden => format!("{shown} of {} nodes: {chosen}. {omitted}", shown + hidden),
    }
}

fn along(y: f64, left: f64, right: f64) -> Path {
    Path::new(polyline(&[point(left, y), point(right, y)]))
}

fn arrow(arrow: &Arrow) -> Path {
    let path = Path::new(arrow.path());
    match arrow.fate {
        MessageEnd::Arrived => path.stroked(colours::tone(arrow.tone), 1.2),
        MessageEnd::Lost(_) => path.stroked(Colour::Fault, 1.2),
        MessageEnd::Unknown => path.stroked(colours::tone(arrow.tone), 1.2).dashed(Some("2 3")),
    }
}

fn event(event: &Event) -> Path {
    let path = Path::new(format!("M{}{}", event.place, event.mark.shape()));
    let (fill, outline, width) = match event.mark {
        EventMark::Plain => return path.filled(Colour::Quiet),
        EventMark::Down => return path.stroked(Colour::Fault, 2.0),
        EventMark::Logged | EventMark::Timer => (Colour::Card, Colour::Ink, 1.3),
        EventMark::Client => (Colour::Ink, Colour::Ink, 1.3),
        EventMark::Moved(tone) => (colours::tone(tone), Colour::Card, 1.3),
        EventMark::Up => (Colour::Quiet, Colour::Card, 1.3),
        EventMark::Acted => (Colour::Card, Colour::Fault, 2.0),
        EventMark::Broken => (Colour::Violation, Colour::Card, 1.3),
    };
    path.filled(fill).stroked(outline, width)
}

fn label(label: &Label) -> Text {
    Text { has_halo: true, ..Font::SMALL.centre(&label.text, label.area, Colour::Ink) }
}
