//! Tests of plans: of the gallery, of generated designs, and of arbitrary graphs.

mod designs;
mod keeping;
mod measure;
mod pins;

use kernel::ids::NodeId;
use pattern::architecture::{Architecture, Block, Edge, Kind, Region};
use pattern::language::Group;
use scenario::Scenario;
use scenario::stories::stories;

use self::designs::design;
use self::measure::{crossings, flaws};
use super::{Card, Density, Folding, LEGIBLE, Layout, Plan};
use crate::architecture::details::Details;
use crate::geometry::noise;

const DESKTOP: (f64, f64) = (1096.0, 560.0);
const CANVAS: (f64, f64) = (1000.0, 450.0);
const PHONE: (f64, f64) = (390.0, 400.0);
/// These, a tablet, a pane of a comparison and a projector.
const STAGES: [(f64, f64); 6] =
    [DESKTOP, CANVAS, PHONE, (700.0, 440.0), (544.0, 560.0), (1920.0, 900.0)];
/// The width of a document's column.
const COLUMN: f64 = 830.0;

const SHORTENER: &str = include_str!("shortener.txt");

fn scenario(text: &str) -> Scenario {
    Scenario::parse(text, catalogue::ALL).unwrap_or_else(|error| panic!("{error:?} in\n{text}"))
}

fn parse(text: &str) -> Architecture {
    scenario(text).architecture().expect("it is a design")
}

fn layout(text: &str) -> Layout {
    Layout::of(&parse(text), &Details::of(&scenario(text)), &Folding::default())
}

#[track_caller]
fn assert_sound(architecture: &Architecture, plan: &Plan, name: &str) {
    assert_eq!(flaws(architecture, plan), [""; 0], "{name} at {:?}", plan.size);
}

/// A plan that is checked for flaws.
#[track_caller]
fn checked(architecture: &Architecture, folding: &Folding, size: (f64, f64), name: &str) -> Plan {
    let plan = Plan::of(architecture, folding, size);
    assert_sound(architecture, &plan, &format!("{name} with {folding:?}"));
    plan
}

/// Checks that a design has the same cards in the same rows and columns on every stage and in a document.
#[track_caller]
fn assert_one_arrangement(text: &str, name: &str) {
    let (architecture, layout) = (parse(text), layout(text));
    let whole = layout.for_arranging((100_000.0, 100_000.0), &mut None);
    let on_stages = STAGES.map(|stage| (layout.on_stage(stage), stage.0 < super::NARROW));
    for (plan, is_upright) in on_stages.iter().chain([&(layout.in_column(COLUMN), false)]) {
        assert_sound(&architecture, plan, name);
        if *is_upright {
            continue;
        }
        let pairs = || whole.cards.iter().zip(&plan.cards);
        for ((a, shown_a), (b, shown_b)) in pairs().flat_map(|a| pairs().map(move |b| (a, b))) {
            let (way, shown) =
                (b.area.centre() - a.area.centre(), shown_b.area.centre() - shown_a.area.centre());
            let is_kept = way.x.partial_cmp(&0.0) == shown.x.partial_cmp(&0.0)
                && (way.y < 0.0 || shown.y >= 0.0);
            assert!(
                is_kept && a.nodes == shown_a.nodes,
                "{} and {} of {name} at {:?}",
                a.title,
                b.title,
                plan.size
            );
        }
    }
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
fn the_gallery_has_one_arrangement_that_is_complete_on_a_desktop_and_fits_a_column() {
    let mut count = 0;
    for entry in catalogue::ALL {
        for story in stories(entry.info.doc, catalogue::ALL).flatten() {
            let Some(architecture) = story.architecture() else { continue };
            let name = format!("{}: {}", entry.info.id, story.title);
            assert_one_arrangement(&story.to_text(), &name);

            let layout = layout(&story.to_text());
            assert_eq!(layout.in_column(COLUMN).size.0, COLUMN, "{name}");
            let plan = layout.on_stage(DESKTOP);
            assert_eq!(
                (groups(&plan), plan.frames.len()),
                (vec![], architecture.regions.len()),
                "{name}"
            );
            assert_eq!((plan.density, crossings(&plan)), (Density::Full, 0), "{name}");
            assert!(
                plan.routes[..layout.graph.links.len()].iter().all(|route| route.label.is_some()),
                "{name}"
            );
            count += 1;
        }
    }
    assert!(count >= 17, "{count}");
}

#[test]
fn five_layers_have_full_cards_and_policies_on_a_laptop() {
    let layout = layout(SHORTENER);
    let plan = layout.on_stage(CANVAS);
    assert_eq!([plan.density, layout.in_column(COLUMN).density], [Density::Full; 2]);
    assert!(CANVAS.0 / plan.size.0 >= LEGIBLE);
    assert!(
        plan.routes.iter().all(|route| route.label.is_some_and(|label| label.height() >= 28.0))
    );
}

/// For browser tests and benchmarks, and to look at.
#[test]
fn the_shared_designs_are_those_of_the_generator() {
    for blocks in [5, 15, 40, 200] {
        let path =
            format!("{}/../../../tests/designs/{blocks}-blocks.txt", env!("CARGO_MANIFEST_DIR"));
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
fn generated_designs_have_one_arrangement() {
    for blocks in [5, 15, 20, 40, 200] {
        for seed in 0..9 {
            let (regions, name) = (seed as usize % 3, format!("{blocks} blocks with seed {seed}"));
            let text = design(blocks, regions, seed);
            assert_one_arrangement(&text, &name);

            let plan = layout(&text).in_column(COLUMN);
            assert_eq!((plan.size.0, plan.frames.len()), (COLUMN, regions), "{name}");
            assert!(plan.cards.len() >= 5, "{name} is folded too far");
            if blocks <= 20 && regions < 2 {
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
        let mut plan = Plan::default();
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
    assert_eq!(checked(&architecture, &Folding::default(), DESKTOP, "a ladder").cards.len(), 15);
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
fn opening_a_group_folds_no_other() {
    let architecture = parse(&design(200, 0, 1));
    let before = Plan::of(&architecture, &Folding::default(), CANVAS);
    for title in groups(&before) {
        let folding = Folding { opened: vec![title.to_owned()], focus: Vec::new() };
        let after = checked(&architecture, &folding, CANVAS, title);
        let is_kept = |card: &Card| after.cards.iter().any(|other| other.blocks == card.blocks);
        assert!(before.cards.iter().all(|card| is_kept(card) != (card.title == title)), "{title}");
    }
}

#[test]
fn the_stores_that_many_share_stay_out_of_the_groups() {
    let plan = layout(&designs::pipeline()).in_column(COLUMN);
    let titles: Vec<&str> = plan.cards.iter().map(|card| &*card.title).collect();
    assert!(titles.len() <= 16, "{titles:?}");
    for name in
        ["postgres", "redis", "kafka", "clickhouse", "memcached", "web", "24 consumer services"]
    {
        assert!(titles.contains(&name), "{name} in {titles:?}");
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
    let details = Details::default();
    let groups = super::groups::Groups::of(&architecture, &details, true);
    let unfolding = groups.unfolding();
    let vertices =
        (0..unfolding.len()).flat_map(|count| groups.graph(&unfolding[..count]).vertices);
    let titles: Vec<String> = vertices.map(|vertex| groups.card(&vertex).title).collect();
    for title in ["orders +12", "12 stores", "12 caches", "mail"] {
        assert!(titles.iter().any(|it| it == title), "{title} in {titles:?}");
    }
}

#[test]
fn an_arrow_between_the_names_of_two_blocks_is_a_call_between_them() {
    let mut folded = 0;
    for seed in 0..12 {
        let architecture = parse(&design([40, 60, 200][seed as usize % 3], 0, seed));
        let folding = Folding { opened: Vec::new(), focus: vec![9; seed as usize % 2] };
        let plan = Plan::of(&architecture, &folding, DESKTOP);
        let named = |card: usize| {
            let name = plan.cards[card].title.split(" +").next()?;
            architecture.blocks.iter().position(|block| block.label == name)
        };
        for route in &plan.routes {
            let Some((from, to)) = named(route.from).zip(named(route.to)) else { continue };
            assert!(architecture.edge_between(from, to).is_some(), "seed {seed}: {from} to {to}");
            folded += usize::from(plan.cards[route.to].blocks.len() > 1);
        }
    }
    assert!(folded > 0);
}

#[test]
fn a_large_design_folds_into_the_groups_of_its_author() {
    let calls: String = (0..30).map(|index| format!("; s{index}.get")).collect();
    let mut text = format!(
        "faultline 4\npattern design\nload users 1/s\n  do api.get\nservice api\n  on get: work 1ms{calls}\n\
         store db group=billing\n"
    );
    for (index, group) in (0..30).zip(["billing", "search", "api"].iter().cycle()) {
        text += &format!("service s{index} group={group}\n  on get: read db\n");
    }

    let cards = layout(&text).cards;
    let sizes: Vec<_> = cards.iter().map(|card| (&*card.title, card.blocks.len())).collect();
    assert_eq!(
        sizes,
        [("users", 1), ("api", 1), ("billing", 11), ("search", 10), ("api group", 10)]
    );
}

#[test]
fn a_small_design_fills_its_stage() {
    let plan = layout(&design(3, 0, 1)).on_stage(CANVAS);
    assert!(super::used_area(&plan).width() > 0.8 * plan.size.0);
}

#[test]
fn a_block_has_a_card_in_each_of_its_regions_with_routes_for_a_failover() {
    let architecture = parse(
        "faultline 2\npattern design\nregion east zones=2\nregion west\nload users open 1/s\n  do api.get\n\
         service api replicas=4 region=east,west\n  on get: read db\nstore db replicas=2 region=east,west\n",
    );
    let plan = checked(&architecture, &Folding::default(), DESKTOP, "two regions");
    let name = |card: usize| {
        let region = architecture.region_of(plan.cards[card].nodes[0]);
        format!("{}{}", plan.cards[card].title, region.map_or("", |it| ["@east", "@west"][it]))
    };
    let route = |it: &super::Route| format!("{} {} {}", name(it.from), it.edges.len(), name(it.to));
    let mut routes: Vec<String> = plan.routes.iter().map(route).collect();
    routes.sort();
    let expected = [
        "api@east 1 db@east",
        "api@east 1 db@west",
        "api@west 1 db@east",
        "api@west 1 db@west",
        "db@east 0 db@west",
        "users 1 api@east",
        "users 1 api@west",
    ];
    assert_eq!(routes, expected);
    assert_eq!(Vec::from_iter(plan.frames.iter().map(|it| it.zones.len())), [2, 0]);
}

/// How far the cards of a layout move on average in that of a larger design.
fn movement(before: &Layout, after: &Layout) -> f64 {
    let cards = before.cards.iter().zip(before.spots.cards());
    let distances = cards.map(|(card, spot)| {
        let same =
            after.cards.iter().position(|other| other.title == card.title).expect("it stays");
        after.spots.all[same].area.centre().distance(spot.area.centre())
    });
    distances.sum::<f64>() / before.cards.len() as f64
}

#[test]
fn an_added_block_moves_the_others_little() {
    let mut moves = Vec::new();
    for seed in 0..6 {
        let layouts: Vec<Layout> =
            (3..=20).map(|blocks| layout(&design(blocks, 0, seed))).collect();
        moves.extend(layouts.windows(2).map(|pair| movement(&pair[0], &pair[1])));
    }
    moves.sort_by(f64::total_cmp);
    let (median, ninth_decile) = (moves[moves.len() / 2], moves[moves.len() * 9 / 10]);
    assert!(median < 40.0 && ninth_decile < 100.0, "{median} px, {ninth_decile} px");
}

#[test]
fn blocks_without_calls_move_no_others() {
    for text in [SHORTENER, &design(3, 0, 1)] {
        for count in 1..8 {
            let caches: String = (0..count).map(|index| format!("cache c{index}\n")).collect();
            let larger = text.replace("until", &(caches + "until"));
            assert_eq!(movement(&layout(text), &layout(&larger)), 0.0, "{larger}");
        }
    }
}
