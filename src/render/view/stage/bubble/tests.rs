//! Tests the bubbles of all patterns' stories.

use super::*;

use kernel::ids::NodeId;
use scenario::{Scenario, stories};

/// The stages of a desktop, a small window and a phone.
const SIZES: [(f64, f64); 3] = [(1_096.0, 600.0), (724.0, 500.0), (390.0, 470.0)];

fn rooms(layout: &Layout) -> Vec<(NodeId, Rect)> {
    Obstacles::of(layout).nodes
}

#[test]
fn a_bubble_covers_no_node_if_there_is_space() {
    let info = catalogue::ALL[0].info;
    let groups = [vec![NodeId(3), NodeId(4)], vec![NodeId(0), NodeId(1), NodeId(2)]];
    for groups in [&groups[..], &[]] {
        let layout = Layout::of(info, &[0; 5], groups, SIZES[0]);
        for id in layout.ids() {
            let note = (Some(id), "n0", "Still believes that it leads term 1");
            let bubble = place(&layout, [note].into_iter()).remove(0);
            for (_, card) in rooms(&layout) {
                assert!(shared(bubble.room, card) == 0.0, "{id:?}");
            }
            let signs = Obstacles::of(&layout).signs;
            assert!(signs.iter().all(|it| shared(bubble.room, *it) == 0.0), "{id:?}");
        }
    }
}

/// The defects of the bubbles on a layout.
fn wrong(layout: &Layout, bubbles: &[(Option<NodeId>, Bubble)]) -> Vec<String> {
    let mut wrong = Vec::new();
    let things = rooms(layout);
    let stage = Rect { left: 0.0, top: 0.0, right: layout.size.0, bottom: layout.size.1 };
    for (index, (of, bubble)) in bubbles.iter().enumerate() {
        if !stage.covers(bubble.room) {
            wrong.push(format!("{:?} is cut", bubble.lines));
        }
        for (id, card) in &things {
            if shared(bubble.room, *card) > 0.0 {
                wrong.push(format!("{:?} lies over {id:?}", bubble.lines));
            }
            if let Some(stem) = bubble.stem
                && *of != Some(*id)
                && meets(*card, stem.0, stem.1)
            {
                wrong.push(format!("the stem of {:?} leads through {id:?}", bubble.lines));
            }
        }
        let over = bubbles[..index].iter().any(|(_, it)| shared(it.room, bubble.room) > 0.0);
        if over {
            wrong.push(format!("{:?} lies over another", bubble.lines));
        }
    }
    wrong
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn a_users_note_covers_no_node_in_any_story() {
    let mut complaints = Vec::new();
    for entry in catalogue::ALL {
        for story in stories::stories(entry.info.doc, catalogue::ALL).flatten() {
            let mut sim = story.start().expect("the story starts");
            for note in &story.notes {
                sim.seek(note.at).expect("in range");
                let frame = sim.frame();
                let lately = story.notes.iter().filter(|it| it.at == note.at);
                // A story's own notes are captions, and only give the nodes and the times.
                let notes: Vec<_> =
                    lately.map(|it| (it.node, "n0", "This is where it goes wrong")).collect();
                for size in SIZES {
                    let layout = Layout::of(sim.info(), sim.roles(), &frame.partition, size);
                    let placed = place(&layout, notes.iter().copied());
                    let placed: Vec<_> = notes.iter().map(|it| it.0).zip(placed).collect();
                    for it in wrong(&layout, &placed) {
                        complaints.push(format!("{} {size:?}: {it}", entry.info.id));
                    }
                }
            }
        }
    }
    assert!(complaints.is_empty(), "{}\n{}", complaints.len(), complaints.join("\n"));
}

#[test]
fn many_bubbles_lie_beside_each_other() {
    let text = "faultline 1\npattern raft nodes=7\nseed k3f9\nuntil 3s\n";
    let scenario = Scenario::parse(text, catalogue::ALL).expect("a scenario");
    let sim = scenario.start().expect("a run");
    let layout = Layout::of(sim.info(), sim.roles(), &[], SIZES[0]);
    let words = "Has not heard of anybody for a while and stands for election";
    let nodes: Vec<Option<NodeId>> = layout.ids().take(5).map(Some).chain([None]).collect();
    let bubbles = place(&layout, nodes.iter().map(|node| (*node, "n0", words)));
    let placed: Vec<_> = nodes.into_iter().zip(bubbles).collect();
    assert_eq!(wrong(&layout, &placed), Vec::<String>::new());
}
