//! Tests of plans: of the gallery, of generated designs, and of arbitrary graphs.

mod designs;
mod measure;

use kernel::ids::NodeId;
use pattern::architecture::{Architecture, Block, Edge, Kind, Region};
use pattern::language::Group;
use scenario::Scenario;
use scenario::stories::stories;

use self::designs::design;
use self::measure::{crossings, flaws};
use super::{Density, Folding, Plan};
use crate::geometry::noise;

const DESKTOP: (f64, f64) = (1096.0, 560.0);
const TABLET: (f64, f64) = (700.0, 440.0);
const PHONE: (f64, f64) = (390.0, 400.0);
/// These, and the stages of comparisons.
const STAGES: [(f64, f64); 5] = [DESKTOP, TABLET, PHONE, (544.0, 560.0), (346.0, 440.0)];

fn parse(text: &str) -> Architecture {
    let scenario =
        Scenario::parse(text, catalogue::ALL).unwrap_or_else(|it| panic!("{it:?} in\n{text}"));
    scenario.architecture().expect("it is a design")
}

/// A plan that is checked for flaws.
#[track_caller]
fn checked(architecture: &Architecture, folding: &Folding, size: (f64, f64), name: &str) -> Plan {
    let plan = Plan::of(architecture, folding, size);
    assert_eq!(flaws(architecture, &plan), [""; 0], "{name} at {size:?} with {folding:?}");
    plan
}

/// A plan that also fits its stage.
#[track_caller]
fn fitted(architecture: &Architecture, size: (f64, f64), name: &str) -> Plan {
    let plan = checked(architecture, &Folding::default(), size, name);
    assert_eq!(plan.size, size, "{name}");
    plan
}

fn groups(plan: &Plan) -> Vec<&str> {
    plan.cards.iter().filter(|it| it.blocks.len() > 1).map(|it| &*it.title).collect()
}

/// Any graph, with cycles, loops, unconnected blocks, equal and long labels, and replicas in any regions.
fn arbitrary(seed: u64) -> Architecture {
    let mut index = 0;
    let mut draw = |count: usize| {
        index += 1;
        ((noise(seed, index) + 1.0) / 2.0 * count as f64) as usize
    };
    let (count, regions) =
        (1 + draw([4, 12, 30, 200][seed as usize % 4]), [0, 0, 1, 2, 3, 16][draw(6)]);
    let mut zones = vec![vec![Vec::new(); 1 + draw(6)]; regions];
    let mut architecture = Architecture::default();
    let mut next = 0;
    for block in 0..count {
        let kinds = [Kind::Load, Kind::External, Kind::Store, Kind::Cache, Kind::Broker];
        let kind = kinds.get(draw(10)).copied().unwrap_or(Kind::Service);
        let name = format!("{}{block}", ["s", "orders-", "a_b-", &"long".repeat(15)][draw(4)]);
        let label = [&name, &name, "same", &"注文".repeat(31)][draw(4)].to_owned();
        let nodes = next..next + 1 + draw(3) as u16;
        next = nodes.end;
        if regions > 0 && (draw(8) == 0 || !matches!(kind, Kind::Load | Kind::External)) {
            for node in nodes.clone() {
                let region = &mut zones[if draw(2) == 0 { 0 } else { draw(regions) }];
                let zone = draw(region.len());
                region[zone].push(NodeId(node));
            }
        }
        architecture.blocks.push(Block {
            name,
            label,
            kind,
            nodes,
            auxiliary: Vec::new(),
            shards: 1,
            latency: None,
        });
    }
    for _ in 0..draw(2 * count + 1) {
        let (from, to) = (draw(count), draw(count));
        if architecture.blocks[to].kind != Kind::Load
            && architecture.edge_between(from, to).is_none()
        {
            architecture.edges.push(Edge { from, to, is_async: false });
        }
    }
    for (index, zones) in zones.into_iter().enumerate().filter(|it| !it.1.concat().is_empty()) {
        let name = format!("{}{index}", ["eu-west-", &"far".repeat(20)][draw(2)]);
        let mut nodes = zones.concat();
        nodes.sort();
        let zone = |nodes| Group { kind: "zone", name: format!("{name}a"), nodes };
        let zones = zones.into_iter().filter(|it| !it.is_empty()).map(zone).collect();
        architecture.regions.push(Region { whole: Group { kind: "region", name, nodes }, zones });
    }
    architecture
}

#[test]
fn the_gallery_is_unfolded_on_every_stage_and_complete_on_a_desktop() {
    let mut count = 0;
    for entry in catalogue::ALL {
        let all = stories(entry.info.doc, catalogue::ALL).flatten();
        for (story, architecture) in all.filter_map(|it| it.architecture()).enumerate() {
            let name = format!("story {story} of {}", entry.info.id);
            for size in STAGES {
                let plan = fitted(&architecture, size, &name);
                assert_eq!(plan.frames.len(), architecture.regions.len(), "{name} at {size:?}");
                assert_eq!(groups(&plan), [""; 0], "{name} at {size:?}");
            }
            let plan = fitted(&architecture, DESKTOP, &name);
            assert_eq!((plan.density, crossings(&plan)), (Density::Full, 0), "{name}");
            assert!(plan.routes.iter().all(|it| it.label.is_some()), "{name}");
            count += 1;
        }
    }
    assert!(count >= 17, "{count}");
}

/// For browser tests and benchmarks, and to look at.
#[test]
fn the_shared_designs_are_those_of_the_generator() {
    for blocks in [5, 15, 40, 200] {
        let path =
            format!("{}/../../tests/designs/{blocks}-blocks.txt", env!("CARGO_MANIFEST_DIR"));
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            std::fs::write(&path, design(blocks, 0, 1)).expect("the file can be written");
        }
        assert_eq!(
            std::fs::read_to_string(&path).expect("the file is there"),
            design(blocks, 0, 1)
        );
    }
}

#[test]
fn generated_designs_fit_every_stage() {
    for blocks in [5, 15, 40, 200] {
        for seed in 0..9 {
            let (regions, name) = (seed as usize % 3, format!("{blocks} blocks with seed {seed}"));
            let architecture = parse(&design(blocks, regions, seed));
            assert_eq!(architecture.blocks.len(), blocks);
            for size in STAGES {
                let plan = fitted(&architecture, size, &name);
                assert_eq!(plan.frames.len(), regions, "{name} at {size:?}");
                assert!(plan.cards.len() >= 4, "{name} at {size:?} is folded too far");
            }
            let plan = fitted(&architecture, DESKTOP, &name);
            if blocks <= 40 && regions < 2 {
                assert_eq!(plan.cards.len(), blocks, "{name}");
                assert!(crossings(&plan) <= blocks * blocks / 50, "{name}");
            }
        }
    }
}

#[test]
fn arbitrary_graphs_have_no_flaws_whatever_is_opened() {
    for seed in 0..400 {
        let (architecture, name) = (arbitrary(seed), format!("seed {seed}"));
        let size = STAGES[seed as usize % STAGES.len()];
        let mut plan = fitted(&architecture, size, &name);
        let mut folding =
            Folding { opened: Vec::new(), focus: vec![0, 3, 7][..seed as usize / 7 % 4].to_vec() };
        for _ in 0..3 {
            plan = checked(&architecture, &folding, size, &name);
            assert!(
                groups(&plan).iter().all(|it| !folding.opened.iter().any(|open| open == it)),
                "{name}"
            );
            folding.opened.extend(groups(&plan).first().map(|it| (*it).to_owned()));
        }
        for &block in folding.focus.iter().filter(|it| **it < architecture.blocks.len()) {
            assert!(plan.cards.iter().any(|it| it.blocks == [block]), "{name}");
        }
    }
}

#[test]
fn a_small_design_is_not_folded_however_many_edges_it_has() {
    let mut architecture = parse(&design(15, 0, 1));
    let pairs = (1..15).flat_map(|from| (from + 1..15).take(3).map(move |to| (from, to)));
    architecture.edges = pairs.map(|(from, to)| Edge { from, to, is_async: false }).collect();
    assert_eq!(fitted(&architecture, DESKTOP, "a ladder").cards.len(), 15);
}

#[test]
fn a_stage_without_room_gets_a_larger_plan() {
    let architecture = parse(&design(15, 2, 1));
    for size in [(0.0, 0.0), (60.0, 900.0), (900.0, 40.0)] {
        assert_ne!(checked(&architecture, &Folding::default(), size, "15 blocks").size, size);
    }
    assert_eq!(Plan::of(&Architecture::default(), &Folding::default(), PHONE).cards, []);
}

#[test]
fn every_block_is_reached_by_opening_groups() {
    let architecture = parse(&design(200, 0, 1));
    let mut folding = Folding::default();
    loop {
        let plan = checked(&architecture, &folding, PHONE, "200 blocks");
        if groups(&plan).is_empty() {
            return assert_eq!(plan.cards.len(), 200);
        }
        assert!(folding.opened.len() < 200);
        folding.opened.extend(groups(&plan).into_iter().map(str::to_owned));
    }
}

#[test]
fn other_groups_fold_before_the_plan_grows() {
    let architecture = parse(&design(200, 0, 1));
    let plan = fitted(&architecture, TABLET, "200 blocks");
    for title in groups(&plan) {
        let folding = Folding { opened: vec![title.to_owned()], focus: vec![150, 199] };
        assert_eq!(checked(&architecture, &folding, TABLET, title).size, TABLET, "{title}");
    }
}

#[test]
fn groups_are_named_after_their_owner_their_prefix_or_their_kind() {
    let mut text = "faultline 2\npattern design\nload users open 1/s\n  do api.get\n".to_owned();
    text += "service api\n  on get: orders.get\nservice orders\n  on get: work 1ms";
    text.extend((0..12).map(|it| format!("; read db{it}")));
    text += "\n";
    text.extend(
        (0..12).map(|it| {
            format!("store db{it}\nservice mail-{it}\n  on get: work 1ms\ncache c{it}\n")
        }),
    );
    let architecture = parse(&text);
    let mut titles: Vec<String> = Vec::new();
    // On a stage without room, only what is opened unfolds.
    for _ in 0..4 {
        let folding = Folding { opened: titles.clone(), focus: Vec::new() };
        titles.extend(
            groups(&Plan::of(&architecture, &folding, (0.0, 0.0))).into_iter().map(str::to_owned),
        );
    }
    for title in ["orders +12", "12 stores", "12 caches", "mail"] {
        assert!(titles.iter().any(|it| it == title), "{title} in {titles:?}");
    }
}

#[test]
fn a_block_has_a_card_in_each_of_its_regions() {
    let architecture = parse(
        "faultline 2\npattern design\nregion east zones=2\nregion west\nload users open 1/s\n  do api.get\n\
         service api replicas=4 region=east,west\n  on get: read db\nstore db replicas=2 region=east,west\n",
    );
    let plan = fitted(&architecture, DESKTOP, "two regions");
    let name = |card: usize| {
        let region = architecture.region_of(plan.cards[card].nodes[0]);
        format!("{}{}", plan.cards[card].title, region.map_or("", |it| ["@east", "@west"][it]))
    };
    let route = |it: &super::Route| format!("{} {} {}", name(it.from), it.edges.len(), name(it.to));
    let mut routes: Vec<String> = plan.routes.iter().map(route).collect();
    routes.sort();
    let expected = [
        "api@east 1 db@east",
        "api@west 1 db@west",
        "db@east 0 db@west",
        "users 1 api@east",
        "users 1 api@west",
    ];
    assert_eq!(routes, expected);
    assert_eq!(Vec::from_iter(plan.frames.iter().map(|it| it.zones.len())), [2, 0]);
}

/// The mean distance by which the cards move, for designs that grow block by block.
#[test]
fn an_added_block_moves_the_others_little() {
    let mut moves = Vec::new();
    for seed in 0..6 {
        let plans: Vec<Plan> =
            (3..=40).map(|it| fitted(&parse(&design(it, 0, seed)), DESKTOP, "growing")).collect();
        for pair in plans.windows(2) {
            let distance = |card: &super::Card| {
                let same = pair[1].cards.iter().find(|it| it.title == card.title);
                same.expect("it stays").area.centre().distance(card.area.centre())
            };
            moves
                .push(pair[0].cards.iter().map(distance).sum::<f64>() / pair[0].cards.len() as f64);
        }
    }
    moves.sort_by(f64::total_cmp);
    let (median, ninth_decile) = (moves[moves.len() / 2], moves[moves.len() * 9 / 10]);
    assert!(median < 60.0 && ninth_decile < 200.0, "{median} px, {ninth_decile} px");
}
