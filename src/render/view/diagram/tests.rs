//! Tests that the machine of every role can be read at every size, and shows what its nodes do.

use super::layout::Layout;
use super::measures::need;
use super::moves::last_move;
use super::{Graph, Heading, Machine, MachinePicture};
use crate::drawing::colours::Owners;
use crate::drawing::{Element, Item};
use crate::figure::defects;
use crate::geometry::Rect;
use crate::test_cluster::run_to;
use kernel::time::Time;
use pattern::declare::{Diagram, Edge, State, Tone};
use run::Sim;
use run::entry::Setup;

/// The side panel, a phone, a half of a comparison, a laptop, and an exported picture.
const ROOMS: [(f64, f64); 5] = [
    (300.0, f64::INFINITY),
    (344.0, 180.0),
    (480.0, 150.0),
    (620.0, 156.0),
    (772.0, f64::INFINITY),
];

fn run(text: &str, until: Time) -> Box<dyn Sim> {
    run_to(&format!("faultline 1\n{text}"), until)
}

fn picture(sim: &dyn Sim, role: u8, room: (f64, f64)) -> MachinePicture {
    let machine =
        Machine::new(sim.info(), sim.roles(), role, Graph::of(sim, role), room, Heading::Titled);
    machine.draw(&sim.frame(), &Owners::default(), last_move(sim, role, 0))
}

fn texts(item: &Item) -> impl Iterator<Item = &str> {
    item.elements.iter().filter_map(Element::as_text).map(|text| text.text.as_str())
}

/// The first state or label that lies on another, or that an arrow runs through.
fn collision(layout: &Layout) -> Option<String> {
    let labels = layout.routes.iter().flat_map(|route| &route.label);
    let labels = labels.map(|text| (text.text.clone(), text.area()));
    let states = layout.states.iter().enumerate();
    let states = states.map(|(index, area)| (format!("state {index}"), area.grown(-0.5)));
    let areas: Vec<(String, Rect)> = labels.chain(states).collect();

    areas.iter().enumerate().find_map(|(index, (name, area))| {
        let covered = areas[..index].iter().find(|(_, other)| other.overlaps(*area));
        let crossing = layout.routes.iter().find(|route| {
            let mut sides = route.strokes.iter().flat_map(|corners| corners.windows(2));
            sides.any(|side| area.meets(side[0], side[1]))
        });
        let other =
            covered.map(|(other, _)| other.as_str()).or(crossing.map(|route| route.edge.label));
        other.map(|other| format!("“{name}” collides with “{other}”"))
    })
}

#[test]
fn every_machine_can_be_read_at_every_size() {
    let mut wrong = Vec::new();
    for entry in catalogue::ALL.iter().filter(|entry| entry.language().is_none()) {
        let mut sim = (entry.start)(&Setup::default()).unwrap();
        sim.seek(Time(500_000)).unwrap();
        let graphs = (0u8..).zip(sim.info().roles).flat_map(|(role, declared)| {
            let whole = Graph::new(&declared.diagram, declared.diagram.edges.iter().collect());
            [(role, whole), (role, Graph::of(&*sim, role))]
        });

        for (role, graph) in graphs.filter(|(_, graph)| !graph.edges.is_empty()) {
            for room in ROOMS.into_iter().chain([need(&graph)]) {
                let machine = Machine::new(
                    sim.info(),
                    sim.roles(),
                    role,
                    graph.clone(),
                    room,
                    Heading::Titled,
                );
                let drawn =
                    machine.draw(&sim.frame(), &Owners::default(), last_move(&*sim, role, 0));
                let (size, arrows) = (drawn.size, drawn.arrows.len());
                let items = drawn.into_items();
                let defects = [
                    defects::first(&items, size),
                    defects::first_cut(&items).map(|text| format!("“{text}” is cut")),
                    collision(&Layout::of(&graph, 5, room)),
                    (arrows != graph.edges.len()).then(|| "an arrow is missing".into()),
                    (room == need(&graph) && size.1 > room.1 + 0.1)
                        .then(|| format!("it is {} high", size.1)),
                ];
                let name = format!("role {role} of {} in {room:?}", entry.info.id);
                wrong.extend(
                    defects.into_iter().flatten().map(|defect| format!("{name}: {defect}")),
                );
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn loops_twins_and_long_texts_overlap_nothing() {
    const STATE: State = State { name: "Idle", tone: Tone::Quiet, place: (0, 0) };
    const ODD: Diagram = Diagram {
        states: &[STATE, STATE, STATE, STATE, STATE, STATE, STATE, STATE],
        edges: &[
            Edge { from: 0, to: 1, label: "first" },
            Edge { from: 0, to: 1, label: "twin" },
            Edge { from: 1, to: 1, label: "loop" },
            Edge {
                from: 7,
                to: 2,
                label: "a label that is much longer than any gap or track could be",
            },
            Edge { from: 3, to: 2, label: "" },
            Edge { from: 3, to: 9, label: "to an unknown state" },
        ],
    };
    for room in ROOMS {
        let layout = Layout::of(&Graph::new(&ODD, ODD.edges.iter().collect()), 3, room);
        assert_eq!((layout.routes.len(), collision(&layout)), (5, None), "{room:?}");
    }
}

#[test]
fn tokens_stand_on_their_states_and_the_last_transition_is_lit() {
    let sim = run("pattern raft\nat 1.5s crash n0\nat 1.5s pause n1\nuntil 5s", Time(3_000_000));
    let (frame, drawn) = (sim.frame(), picture(&*sim, 0, (620.0, 156.0)));
    let graph = Graph::of(&*sim, 0);
    let layout = Layout::of(&graph, 5, (620.0, 156.0));
    for node in frame.nodes.iter().filter(|node| node.role == 0).skip(1) {
        let token = drawn.items.iter().find(|item| item.node == Some(node.id)).unwrap();
        let place = graph.states.iter().position(|state| *state == node.state).unwrap();
        let state = layout.states[place];
        assert!(state.left < token.at.x && token.at.x < state.right, "{}", node.name);
    }

    let words: Vec<&str> = crate::figure::describe(&drawn.items).collect();
    assert!(
        ["Down: n0", "n1 (paused)"].iter().all(|text| words.concat().contains(text)),
        "{words:?}"
    );
    let lit: Vec<_> = drawn.arrows.iter().filter(|arrow| arrow.is_lit).collect();
    let last = last_move(&*sim, 0, 0).unwrap();
    assert!(matches!(lit[..], [only] if only.transition == last.transition));
    let heading = texts(&drawn.items[0]).last().unwrap();
    assert!(heading.starts_with(frame.labels.of(last.node)), "{heading}");
    assert!(heading.ends_with(&crate::text::clock(last.at)), "{heading}");
}

#[test]
fn nodes_without_room_are_counted_by_their_status() {
    let sim =
        run("pattern swim members=40\nat 1ms pause n0\nat 1ms pause n1\nuntil 5s", Time(2_000));
    let drawn = picture(&*sim, 0, (620.0, 156.0));
    let counts = drawn.items.iter().flat_map(texts).filter(|text| text.starts_with('×'));
    assert_eq!(counts.collect::<Vec<_>>(), ["×38", "×2"]);
}
