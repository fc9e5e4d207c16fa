//! Tests over the stories of all patterns: cluster, figure and lanes agree on colours, and labels of messages cover nothing.

use super::*;
use crate::drawing::Colour;
use crate::drawing::colours::{self, Owners};
use crate::geometry::Rect;
use crate::text::words;
use crate::timeline::Timeline;
use crate::timeline::lane::{Period, Periods, RESTARTED};
use crate::timeline::scale::Scale;
use kernel::host::Status;
use kernel::time::Time;
use pattern::declare::{State, Tone};
use pattern::figure::timeline::{LaneId, Shape};
use pattern::figure::{Content, Figure, Hue};
use run::Sim;
use scenario::stories::stories;
use std::collections::BTreeSet;

/// The cluster's part of the stage on a laptop.
const LAPTOP: (f64, f64) = (690.0, 430.0);
const PHONE: (f64, f64) = (390.0, 360.0);

/// Lanes count leaders, since records have no terms. So a lane differs where a term has no leader, or a second one.
const LANES_DIFFER: [&str; 5] = [
    "kafka, “A power failure erases every page cache”: b2 is Some(Busy), but Good in its lane",
    "kafka, “Clean election: offline, but nothing is lost”: b0 is Some(Good), but Busy in its lane",
    "raft, “Forgotten vote: two leaders in one term”: n2 is Some(Busy), but Good in its lane",
    "raft, “No joint consensus: two leaders in one term”: n3 is Some(Good), but Violet in its lane",
    "raft, “Split brain: two leaders without majorities”: n0 is Some(Busy), but Good in its lane",
];

/// Visits every story of every pattern at each of its notes. Those with crowds take long, and have few drawn nodes.
fn at_every_note(mut visit: impl FnMut(&str, &dyn Sim)) {
    for entry in catalogue::ALL.iter().filter(|entry| entry.editor.is_none()) {
        for story in stories(entry.info.doc, catalogue::ALL).flatten() {
            let mut sim = story.start().expect("the story starts");
            if sim.roles().len() > 20 {
                continue;
            }
            sim.illustrate().expect("it can be drawn");
            for note in &story.notes {
                sim.seek(note.at).expect("the note is within the run");
                visit(&format!("{}, “{}”", entry.info.id, story.title), &*sim);
            }
        }
    }
}

fn states(sim: &dyn Sim, node: NodeId) -> &'static [State] {
    sim.info().roles[usize::from(sim.roles()[node.index()])].diagram.states
}

/// The texts with which a figure can name the state of a node.
fn remarks(figure: &Figure) -> Vec<(NodeId, &str, Hue)> {
    let mut found = Vec::new();
    for panel in &figure.panels {
        let chips: Vec<_> = match &panel.content {
            Content::Grid(grid) => {
                for row in &grid.rows {
                    let status = row.node.zip(row.status.as_ref());
                    found.extend(status.map(|(node, (text, hue))| (node, text.as_str(), *hue)));
                }
                continue;
            }
            Content::Timeline(timeline) => {
                let entries = timeline.open.iter().chain(&timeline.ended);
                let bars = entries.filter_map(|entry| match entry.shape {
                    Shape::Bar(lane) => Some((lane.0, &entry.chip)),
                    _ => None,
                });
                bars.collect()
            }
            Content::Pools(pools) => {
                pools.rows.iter().filter_map(|row| Some((row.node, row.state.as_ref()?))).collect()
            }
            Content::Steps(steps) => {
                steps.tiles.iter().map(|tile| (tile.node, &tile.state)).collect()
            }
            Content::Offsets(offsets) => {
                offsets.rows.iter().map(|row| (row.node, &row.status)).collect()
            }
            Content::Ledger(ledger) => {
                let rows = ledger.rows.iter().filter_map(|row| Some((row.node?, &row.cells)));
                rows.filter(|_| ledger.is_of_nodes)
                    .flat_map(|(node, cells)| cells.iter().map(move |cell| (node, cell)))
                    .collect()
            }
            _ => continue,
        };
        found.extend(chips.into_iter().map(|(node, chip)| (node, chip.text.as_str(), chip.hue)));
    }
    found
}

/// The states that a figure names in another colour than theirs. It may show them as an owner's, or as a violation.
fn miscoloured_states(sim: &dyn Sim, figure: &Figure) -> Vec<String> {
    let plain = |text: &str| words(text).replace('-', " ");
    let differs = |(node, text, hue): (NodeId, &str, Hue)| {
        let text = plain(text.split('|').next()?);
        let state = states(sim, node).iter().find(|state| plain(state.name) == text)?;
        let agrees = matches!(hue, Hue::Violation | Hue::Series(_))
            || colours::hue(hue) == colours::tone(state.tone);
        (!agrees).then(|| format!("“{text}” is {:?}, but {hue:?} in the figure", state.tone))
    };
    remarks(figure).into_iter().filter_map(differs).collect()
}

/// The owner that a figure shows for a node: its term, its arc, or the bar that lasts in its lane.
fn shown_owner(figure: &Figure, node: NodeId) -> Option<Colour> {
    let hue = match &figure.panels[0].content {
        Content::Grid(grid) if grid.fixed > 0 => {
            grid.rows.iter().find(|row| row.node == Some(node))?.cells.first()?.as_ref()?.chip.hue
        }
        Content::Ring(ring) => ring.owners.iter().find(|owner| owner.node == node)?.hue,
        Content::Timeline(timeline) => {
            timeline.open.iter().find(|bar| bar.shape == Shape::Bar(LaneId(node, 0)))?.chip.hue
        }
        _ => return None,
    };
    matches!(hue, Hue::Series(_)).then(|| colours::hue(hue))
}

/// The period in a node's lane at the cursor.
fn period(sim: &dyn Sim, owners: &Owners, node: NodeId) -> Period {
    let mut timeline = Timeline::new(sim.roles().len());
    timeline.begin(sim.first_states());
    timeline.extend(sim.records());

    // A pixel is a microsecond, so that no later change counts.
    let scale = Scale { from: sim.now(), to: Time(sim.now().0 + 1_000), left: 0.0, right: 1_000.0 };
    Periods::of(&timeline, sim.info(), sim.roles(), owners).of_node(node, &scale, scale.to)[0]
}

fn body(item: &Item) -> &Path {
    match item.layers.iter().find(|layer| layer.name == "body").map(|layer| &layer.elements[0]) {
        Some(Element::Path(path)) => path,
        _ => panic!("{item:?} has no body"),
    }
}

fn leads(body: &Path) -> bool {
    body.stroke.is_some_and(|(_, width)| width == node::LEADER_BORDER)
}

/// The nodes whose body, figure and lane do not all have one colour.
fn miscoloured_nodes(sim: &dyn Sim, figure: &Figure, scene: &Scene) -> Vec<String> {
    let mut wrong = Vec::new();
    for node in scene.frame.nodes.iter().filter(|node| node.status == Status::Up) {
        let tone = states(sim, node.id)[usize::from(node.state)].tone;
        let item = scene.node(node.id).expect("the node exists");
        let drawn = body(&item).stroke.map(|(colour, _)| colour);

        let owner = shown_owner(figure, node.id).filter(|_| tone != Tone::Bad);
        if owner.is_some() && owner != drawn {
            wrong.push(format!("{} is {drawn:?}, but {owner:?} in the figure", node.name));
        }
        if leads(body(&item)) {
            let Period { colour: lane, name, .. } = period(sim, scene.owners, node.id);
            if Some(lane) != drawn && name != RESTARTED {
                wrong.push(format!("{} is {drawn:?}, but {lane:?} in its lane", node.name));
            }
        }
    }
    wrong
}

fn texts(item: &Item, name: Option<&str>) -> Vec<(String, Rect)> {
    let layers = item.layers.iter().filter(|layer| name.is_none_or(|name| layer.name == name));
    let texts = layers.flat_map(|layer| &layer.elements).filter_map(Element::as_text);
    let written = texts.filter(|text| !text.text.is_empty());
    written.map(|text| (text.text.clone(), text.area().moved(item.at))).collect()
}

/// The labels of messages at a moment, after checking that none covers a node, a node's text or another label.
fn clear_labels(sim: &dyn Sim, scene: &Scene) -> Vec<String> {
    let layout = scene.layout;
    let mut taken: Vec<Rect> = layout.drawn.iter().map(|id| layout.card(*id)).collect();
    taken.extend(scene.nodes().iter().flat_map(|item| texts(item, None)).map(|(_, area)| area));

    let labels = texts(
        &scene.messages(&arrows::reserved(layout, scene.frame, scene.owners), &|id| {
            Some(sim.message(id)?.label)
        }),
        Some("caption"),
    );
    for (text, area) in &labels {
        assert!(
            !taken.iter().any(|other| other.overlaps(*area)),
            "{}: “{text}” at {}",
            sim.info().id,
            sim.now()
        );
        taken.push(*area);
    }
    labels.into_iter().map(|(text, _)| text).collect()
}

fn with_scene<T>(sim: &dyn Sim, look: impl FnOnce(&Figure, &Scene) -> T) -> T {
    let (info, frame, figure) = (sim.info(), &sim.frame(), sim.figure().expect("a figure"));
    let layout = &Layout::labelled(info, &frame.labels, sim.roles(), &frame.partition, LAPTOP);
    let owners = &Owners::of(Some(&figure), info, frame).with_past_faults(sim);
    look(&figure, &Scene { info, layout, frame, owners, verdicts: &[] })
}

#[test]
fn colours_agree_and_labels_cover_nothing_in_all_stories() {
    let (mut wrong, mut labels) = (BTreeSet::new(), 0);
    at_every_note(|story, sim| {
        with_scene(sim, |figure, scene| {
            let id = sim.info().id;
            wrong.extend(
                miscoloured_states(sim, figure).iter().map(|state| format!("{id}: {state}")),
            );
            wrong.extend(
                miscoloured_nodes(sim, figure, scene).iter().map(|node| format!("{story}: {node}")),
            );
            labels += clear_labels(sim, scene).len();
        });
    });
    assert_eq!(Vec::from_iter(wrong), LANES_DIFFER);
    assert!(labels > 500, "{labels}");
}

/// What is wrong with the texts of a node's card.
fn card_defects(scene: &Scene, id: NodeId) -> Vec<String> {
    let item = scene.node(id).expect("the node exists");
    let (mut defects, mut taken) = (Vec::new(), Vec::new());
    for layer in &item.layers {
        for element in &layer.elements {
            let Element::Text(text) = element else { continue };
            let area = text.area().moved(item.at);
            let facts = &scene.frame.nodes[id.index()].view.badges;
            let is_cut = text.text.contains('…') && facts.iter().all(|fact| fact.text != text.text);
            let checks = [
                (text.font.size < 12.0, "is small"),
                (is_cut && (scene.layout.size == LAPTOP || layer.name == "state"), "is cut"),
                (
                    layer.name == "called" && text.text != scene.frame.labels.of(id),
                    "is not its label",
                ),
                (layer.name != "mark" && !scene.layout.card(id).covers(area), "leaves its card"),
                (taken.iter().any(|other| area.overlaps(*other)), "covers a text"),
            ];
            let failed = checks.iter().filter(|(has_failed, _)| *has_failed);
            defects.extend(failed.map(|(_, defect)| format!("“{}” {defect}", text.text)));
            taken.push(area);
        }
    }
    defects
}

#[test]
fn cards_hold_their_texts_and_a_role_has_one_size_in_all_stories() {
    let mut wrong = BTreeSet::new();
    at_every_note(|story, sim| {
        let (info, frame, roles) = (sim.info(), &sim.frame(), sim.roles());
        for size in [LAPTOP, PHONE] {
            let layout = &Layout::labelled(info, &frame.labels, roles, &[], size);
            if size == LAPTOP && layout.measures.cells == 0 {
                wrong.insert(format!("{story}: no widgets"));
            }
            let scene = Scene { info, layout, frame, owners: &Owners::default(), verdicts: &[] };
            for id in &layout.drawn {
                let first = roles.iter().position(|role| *role == roles[id.index()]);
                assert_eq!(
                    first.map(|index| layout.builds[index]),
                    Some(layout.build(*id)),
                    "{story}"
                );
                wrong.extend(
                    card_defects(&scene, *id)
                        .iter()
                        .map(|defect| format!("{} on {size:?}: {defect}", info.id)),
                );
            }
        }
    });
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_card_says_what_was_done_to_its_node() {
    let text = "faultline 1\npattern raft clients=0\nat 1s crash n0\nat 1s pause n1\nat 1s slow n2 by 5ms\n\
                at 1s crash n3 n4\nat 1.1s wipe n3\nat 1.2s restart n3 n4\nuntil 2s\n";
    for (at, is_done) in [(Time(900_000), false), (Time(1_500_000), true)] {
        with_scene(&*run(text, at), |_, scene| {
            for (item, word) in scene.nodes().iter().zip([
                "crashed",
                "paused",
                "slow 5ms",
                "disk wiped",
                "restarted",
            ]) {
                assert_eq!(
                    texts(item, None).iter().any(|(text, _)| text == word),
                    is_done,
                    "{word}"
                );
            }
        });
    }
}

fn run(text: &str, at: Time) -> Box<dyn Sim> {
    let scenario = scenario::Scenario::parse(text, catalogue::ALL).expect("a scenario");
    let mut sim = scenario.start().expect("it starts");
    sim.illustrate().and_then(|()| sim.seek(at)).expect("it runs");
    sim
}

#[test]
fn two_leaders_differ_and_share_their_colours_with_their_followers() {
    let text = "faultline 1\npattern raft clients=0\nseed 1\nuntil 3s\n";
    let first = run(text, Time(1_000_000));
    let is_leader = |node: &&run::frame::NodeFrame| {
        states(&*first, node.id)[usize::from(node.state)].tone == Tone::Leading
    };
    let old = first.frame().nodes.iter().find(is_leader).expect("a leader").id.index();
    let names: Vec<String> = (0..5).map(|step| format!("n{}", (old + step) % 5)).collect();
    let partition =
        format!("at 1s partition {} | {}\nuntil", names[..2].join(" "), names[2..].join(" "));

    let sim = run(&text.replace("until", &partition), Time(2_500_000));
    let bodies: Vec<Path> = with_scene(&*sim, |_, scene| {
        let node = |step: usize| scene.node(NodeId(((old + step) % 5) as u16)).expect("a node");
        (0..5).map(|step| body(&node(step)).clone()).collect()
    });
    let outlines: Vec<Colour> = bodies.iter().filter_map(|body| Some(body.stroke?.0)).collect();
    assert_eq!(outlines, [Colour::Busy, Colour::Busy, Colour::Good, Colour::Good, Colour::Good]);
    let leaders = bodies.iter().filter(|body| leads(body)).filter_map(|body| Some(body.stroke?.0));
    assert_eq!(Vec::from_iter(leaders), [Colour::Busy, Colour::Good]);
}

#[test]
fn a_message_is_labelled_with_its_kind_and_its_content() {
    let text = "faultline 1\npattern raft clients=1\nseed 1\nat 1s input c0 put a=1\nuntil 2s\n";
    let mut sim = run(text, Time(1_000_000));
    let mut labels = Vec::new();
    for ms in 1_001..1_100 {
        sim.seek(Time(ms * 1_000)).expect("it runs");
        labels.extend(with_scene(&*sim, |_, scene| clear_labels(&*sim, scene)));
    }
    let is_append = |lines: &[String]| lines[0] == "AppendEntries" && lines[1].contains("a=1");
    assert!(labels.windows(2).any(is_append), "{labels:?}");
}
