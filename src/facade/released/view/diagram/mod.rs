//! The library's geometry of a state diagram, for programs that draw it themselves. The positions of the states are
//! declared; the curves of the edges and the positions of the labels are chosen so that they do not overlap.
//!
//! For each edge several curves and positions of the label are tried, and the best combination is
//! taken. The result depends only on the declaration, so highlighting a state moves nothing.

mod curve;
mod router;

use ::pattern::declare::{Diagram, Tone};
use ::view::geometry::{Point, Rect, nearest_on, point};
use ::view::text::{capital, words};

/// A laid out state diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramScene {
    /// Its width and height.
    pub size: (f64, f64),
    /// The states, in the order of the declaration.
    pub states: Vec<StateShape>,
    /// The edges, in the order of the declaration.
    pub edges: Vec<EdgeShape>,
}

/// A state, drawn as a rectangle with half circles at its ends.
#[derive(Clone, Debug, PartialEq)]
pub struct StateShape {
    /// Its name, which is written in its centre.
    pub name: String,
    /// The tone of its colour.
    pub tone: Tone,
    /// Its centre.
    pub centre: Point,
    /// Half of its width and height.
    pub half: Point,
    /// Whether it is the node's current state.
    pub active: bool,
}

/// An edge, drawn as a curve with an arrowhead.
#[derive(Clone, Debug, PartialEq)]
pub struct EdgeShape {
    /// The index of the first state.
    pub from: u8,
    /// The index of the second state.
    pub to: u8,
    /// The curve as SVG path data.
    pub path: String,
    /// The arrowhead as SVG path data, to be filled.
    pub head: String,
    /// The reason for the transition.
    pub label: &'static str,
    /// The background of the label, which is written in its centre.
    pub ground: Rect,
    /// Whether it is the node's last transition.
    pub lit: bool,
}

/// The width of the panel in pixels.
const WIDTH: f64 = 304.0;

/// The height of a diagram with few edges, and what each further edge adds, to have space for its
/// label beside the arrows.
const HEIGHT: (f64, f64) = (150.0, 16.0);

/// The number of edges that need no additional height.
const FEW: usize = 4;

/// The width of a letter, in names and in labels.
const LETTER: (f64, f64) = (6.2, 5.7);

impl DiagramScene {
    /// The diagram. `active` is the current state, `previous` the one before.
    pub fn of(diagram: &Diagram, active: Option<u8>, previous: Option<u8>) -> DiagramScene {
        let more = diagram.edges.len().saturating_sub(FEW) as f64;
        let size = (WIDTH, HEIGHT.0 + HEIGHT.1 * more);
        let states = state_shapes(diagram, size);
        let routes = router::routes(&states, diagram, size);
        let edges = diagram
            .edges
            .iter()
            .zip(routes)
            .filter_map(|(edge, route)| Some((edge, route?)))
            .map(|(edge, route)| EdgeShape {
                from: edge.from,
                to: edge.to,
                path: route.curve.path(),
                head: route.curve.head(),
                label: edge.label,
                ground: route.label,
                lit: false,
            })
            .collect();
        let mut scene = DiagramScene { size, states, edges };
        scene.light(active, previous);
        scene
    }

    /// Highlights other states. This is much cheaper than a new layout.
    pub fn light(&mut self, active: Option<u8>, previous: Option<u8>) {
        for (i, state) in self.states.iter_mut().enumerate() {
            state.active = active.is_some_and(|it| usize::from(it) == i);
        }
        for edge in &mut self.edges {
            edge.lit = previous == Some(edge.from) && active == Some(edge.to);
        }
    }
}

impl StateShape {
    /// The bounding box.
    fn area(&self) -> Rect {
        Rect::around(self.centre, self.half.x * 2.0, self.half.y * 2.0)
    }

    /// The distance of a point from the border; negative inside.
    fn gap(&self, at: Point) -> f64 {
        let core = point(self.half.x - self.half.y, 0.0);
        nearest_on(self.centre - core, self.centre + core, at).distance(at) - self.half.y
    }

    /// The distance of a rectangle from the border.
    fn gap_to(&self, area: Rect) -> f64 {
        let core = self.half.x - self.half.y;
        let spots = (-4..=4).map(|i| self.centre + point(core * f64::from(i) / 4.0, 0.0));
        let nearest = spots.map(|at| area.clamp(at).distance(at)).fold(f64::MAX, f64::min);
        nearest - self.half.y
    }

    /// The point at a distance from the border, on the line from the centre to another point.
    fn exit(&self, to: Point, gap: f64) -> Point {
        let along = (to - self.centre).unit();
        let (mut low, mut high) = (0.0, self.half.x + gap + 1.0);
        for _ in 0..16 {
            let middle = (low + high) / 2.0;
            if self.gap(self.centre + along * middle) < gap {
                low = middle;
            } else {
                high = middle;
            }
        }
        self.centre + along * high
    }
}

/// The states at their declared positions, moved so that they are completely within the panel.
fn state_shapes(diagram: &Diagram, size: (f64, f64)) -> Vec<StateShape> {
    let high = if diagram.states.len() > 5 { 12.0 } else { 14.0 };
    let place = |state: &pattern::declare::State| {
        let name = capital(&words(state.name));
        let letters = name.chars().count() as f64;
        let half = point((letters * LETTER.0 / 2.0 + 9.0).max(high + 8.0), high);
        // Space for the ring around the current state.
        let margin = half + point(8.0, 8.0);
        let room = Rect {
            left: margin.x,
            top: margin.y,
            right: (size.0 - margin.x).max(margin.x),
            bottom: (size.1 - margin.y).max(margin.y),
        };
        let (x, y) = (f64::from(state.place.0) / 100.0, f64::from(state.place.1) / 100.0);
        let centre = room.clamp(point(x * size.0, y * size.1));
        StateShape { name, tone: state.tone, centre, half, active: false }
    };
    diagram.states.iter().map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::curve::Curve;
    use super::*;

    use ::pattern::declare::{Edge, State};

    const SERVER: Diagram = Diagram {
        states: &[
            State { name: "Follower", tone: Tone::Quiet, place: (18, 60) },
            State { name: "Candidate", tone: Tone::Trying, place: (50, 30) },
            State { name: "Leader", tone: Tone::Leading, place: (82, 60) },
        ],
        edges: &[
            Edge { from: 0, to: 1, label: "election timeout" },
            Edge { from: 1, to: 2, label: "majority" },
            Edge { from: 1, to: 0, label: "leader found" },
            Edge { from: 2, to: 0, label: "higher term seen" },
        ],
    };

    /// The diagrams of all patterns, that of a server, and one with a loop.
    fn diagrams() -> Vec<(&'static str, &'static Diagram)> {
        const LOOPED: Diagram = Diagram {
            states: &[
                State { name: "Closed", tone: Tone::Good, place: (15, 50) },
                State { name: "Open", tone: Tone::Bad, place: (85, 50) },
            ],
            edges: &[
                Edge { from: 0, to: 1, label: "too many failures" },
                Edge { from: 1, to: 0, label: "probe succeeded" },
                Edge { from: 1, to: 1, label: "timeout" },
            ],
        };
        let declared = ::catalogue::ALL.iter().map(|entry| entry.info);
        let mut list: Vec<_> = declared
            .flat_map(|info| info.roles.iter().map(|role| (info.id, &role.diagram)))
            .collect();
        list.extend([("server", &SERVER), ("looped", &LOOPED)]);
        list
    }

    /// Points along the curve of an edge, close together.
    fn points_of(edge: &EdgeShape) -> Vec<Point> {
        let numbers = edge.path.split(['M', 'C', ' ', ',']).filter_map(|it| it.parse().ok());
        let list: Vec<f64> = numbers.collect();
        let at: Vec<Point> = list.chunks(2).map(|it| point(it[0], it[1])).collect();
        let curve = Curve::new(at[0], (at[1], at[2]), at[3]);
        (0..=100).map(|i| curve.at(f64::from(i) / 100.0)).collect()
    }

    #[test]
    fn names_fit_into_their_states_and_states_keep_apart() {
        for (name, diagram) in diagrams() {
            let scene = DiagramScene::of(diagram, Some(0), None);
            let room = Rect { left: 0.0, top: 0.0, right: scene.size.0, bottom: scene.size.1 };
            for (i, state) in scene.states.iter().enumerate() {
                let letters = state.name.chars().count() as f64 * LETTER.0;
                assert!(letters + 12.0 <= state.half.x * 2.0, "{name}: {}", state.name);
                assert!(room.covers(state.area().grown(5.0)), "{name}: {}", state.name);
                for other in &scene.states[..i] {
                    let apart = !state.area().grown(8.0).overlaps(other.area());
                    assert!(apart, "{name}: {} on {}", state.name, other.name);
                }
            }
        }
    }

    #[test]
    fn labels_stay_clear_of_states_of_each_other_and_of_all_arrows() {
        let mut wrong = Vec::new();
        for (name, diagram) in diagrams() {
            let scene = DiagramScene::of(diagram, Some(0), None);
            assert_eq!(scene.edges.len(), diagram.edges.len(), "{name}");
            let room = Rect { left: 0.0, top: 0.0, right: scene.size.0, bottom: scene.size.1 };
            for (i, edge) in scene.edges.iter().enumerate() {
                let mut check = |right: bool, what: &str| {
                    if !right {
                        wrong.push(format!("{name}: “{}” {what}", edge.label));
                    }
                };
                check(room.covers(edge.ground), "leaves the panel");
                for state in &scene.states {
                    check(state.gap_to(edge.ground) > 1.0, &state.name);
                    let ends = [edge.from, edge.to].map(|it| &scene.states[usize::from(it)].name);
                    let near = if ends.contains(&&state.name) { 1.0 } else { 3.0 };
                    let clear = points_of(edge).into_iter().all(|at| state.gap(at) > near);
                    check(clear, &format!("runs through {}", state.name));
                }
                for (j, other) in scene.edges.iter().enumerate() {
                    let apart = j >= i || !edge.ground.overlaps(other.ground);
                    check(apart, &format!("on “{}”", other.label));
                    let near = edge.ground.grown(if i == j { 0.0 } else { 2.0 });
                    let crossed = points_of(other).into_iter().any(|at| near.contains(at));
                    check(!crossed, &format!("is crossed by “{}”", other.label));
                }
            }
        }
        assert!(wrong.is_empty(), "{wrong:#?}");
    }

    #[test]
    fn what_is_lit_changes_nothing_else() {
        let diagram = &SERVER;
        let (idle, lit) =
            (DiagramScene::of(diagram, None, None), DiagramScene::of(diagram, Some(1), Some(0)));
        let path = |scene: &DiagramScene| {
            scene.edges.iter().map(|edge| (edge.path.clone(), edge.ground)).collect::<Vec<_>>()
        };
        assert_eq!(path(&idle), path(&lit));
        let mut relit = idle.clone();
        relit.light(Some(1), Some(0));
        assert_eq!(relit, lit);
        assert_eq!(
            lit.edges.iter().map(|edge| edge.lit).collect::<Vec<_>>(),
            [true, false, false, false]
        );
        assert!(lit.states[1].active && !idle.states[1].active);
    }

    #[test]
    fn a_diagram_without_states_is_empty() {
        let empty = Diagram { states: &[], edges: &[Edge { from: 0, to: 1, label: "x" }] };
        assert!(DiagramScene::of(&empty, Some(0), None).edges.is_empty());
    }
}
