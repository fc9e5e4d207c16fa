//! Tests that every stage shows all of a design, and that nothing covers its words.

use kernel::time::{Duration, Time};
use scenario::Scenario;
use scenario::stories::stories;

use super::Diagram;
use crate::architecture::plan::{Folding, Layout, NARROW};
use crate::architecture::scene::Item;
use crate::drawing::{Element, Text};
use crate::geometry::{Point, Rect, point};

/// The stages of a window of 1366×650: alone, beside a panel, side by side and in Present; and that of a phone.
const STAGES: [(f64, f64); 5] =
    [(1_366.0, 400.0), (1_020.0, 330.0), (680.0, 330.0), (1_366.0, 380.0), (390.0, 350.0)];

/// The stories of the gallery's designs, and the designs that were reviewed.
pub(super) fn designs() -> Vec<Scenario> {
    let entries = catalogue::ALL.iter().filter(|entry| entry.editor.is_some());
    let mut all =
        Vec::from_iter(entries.flat_map(|entry| stories(entry.info.doc, catalogue::ALL).flatten()));
    for file in
        std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/designs")).unwrap()
    {
        let path = file.unwrap().path();
        if path.extension().is_some_and(|extension| extension == "faultline") {
            all.push(
                Scenario::parse(&std::fs::read_to_string(path).unwrap(), catalogue::ALL).unwrap(),
            );
        }
    }
    all
}

fn texts(items: &[Item]) -> Vec<&Text> {
    let elements = items.iter().flat_map(|item| &item.elements);
    elements.filter_map(Element::as_text).collect()
}

#[test]
fn each_stage_shows_the_whole_design_without_overlaps() {
    let mut flaws = Vec::new();
    for scenario in designs() {
        let first_action = scenario.setup.actions.first().map_or(Time::ZERO, |timed| timed.at);
        let until = (first_action + Duration::secs(2)).min(scenario.until).min(Time(12_000_000));
        let mut diagram = Diagram::of(&Scenario { until, ..scenario.clone() });
        let layout = Layout::of(&diagram.architecture, &diagram.details, &Folding::default());
        for stage in STAGES {
            diagram.plan = layout.on_stage(stage);
            let place = format!("{} on {stage:?}", scenario.title);
            let (width, height) = diagram.plan.size;
            assert!((width / height - stage.0 / stage.1).abs() < 0.01, "{place}");
            if stage.0 < NARROW && stage.0 / width < 0.55 {
                flaws.push(format!("{place}: scaled to {}", stage.0 / width));
            }

            let items = diagram.items();
            let texts = texts(&items);
            let whole = Rect::spanned(Point::default(), point(width, height)).grown(1.0);
            let cards = diagram.plan.cards.iter().map(|card| card.area);
            if let Some(outside) =
                cards.chain(texts.iter().map(|text| text.area())).find(|area| !whole.covers(*area))
            {
                flaws.push(format!("{place}: {outside:?} is clipped"));
            }
            for (index, text) in texts.iter().enumerate() {
                let covered = texts[..index]
                    .iter()
                    .find(|other| other.area().grown(-0.5).overlaps(text.area()));
                flaws.extend(
                    covered
                        .map(|other| format!("{place}: “{}” covers “{}”", text.text, other.text)),
                );
            }
        }
    }
    assert!(flaws.is_empty(), "{}:\n{}", flaws.len(), flaws.join("\n"));
}

#[test]
fn calls_go_downwards_on_a_phone() {
    let diagram = Diagram::parse(
        "load users every 1s\n  do api.buy\nservice api\n  on buy: bank.pay; write orders\nexternal bank\nstore orders\nuntil 1s",
    );
    let plan = Layout::of(&diagram.architecture, &diagram.details, &Folding::default())
        .on_stage((390.0, 350.0));
    assert!(plan.size.0 <= 390.0);
    for route in &plan.routes {
        assert!(plan.cards[route.from].area.bottom < plan.cards[route.to].area.top, "{route:?}");
    }
}
