//! The banner, the cards and the charts agree at every moment of every story.

use kernel::time::Time;
use language::model::{Claim, Model};
use scenario::stories::stories;

use super::Diagram;
use crate::architecture::gesture::Grip;
use crate::architecture::scene::{self, Item};
use crate::drawing::{Colour, Element};
use crate::geometry::Rect;
use crate::timeline::metrics::{self, Metrics, Quantity, Subject};
use crate::timeline::scale::Scale;

/// The number of evenly spread moments. It is prime, so that they fall between the samples.
const MOMENTS: u64 = 23;
/// There is room for all charts.
const CHARTS: Rect = Rect { left: 0.0, top: 0.0, right: 900.0, bottom: 400.0 };

#[test]
fn banner_cards_and_charts_agree_in_all_stories() {
    let designs = catalogue::ALL.iter().filter(|entry| entry.language().is_some());
    let mut compared = 0;
    let mut contradictions = Vec::new();
    for story in designs.flat_map(|entry| stories(entry.info.doc, catalogue::ALL).flatten()) {
        let mut diagram = Diagram::of(&story);
        let charts = all_charts(&diagram);
        let model = language::model_of(story.pattern, &story.setup).expect("a design");

        let mut moments: Vec<Time> =
            (1..=MOMENTS).map(|nth| Time(story.until.0 * nth / MOMENTS)).collect();
        moments.extend(story.notes.iter().map(|note| note.at));
        moments.extend(diagram.verdicts().iter().map(|verdict| verdict.at));
        moments.sort();

        for at in moments {
            diagram.sim.seek(at).expect("it has run before");
            let mut moment = Moment {
                diagram: &diagram,
                items: diagram.items(),
                compared: 0,
                contradictions: Vec::new(),
            };
            charts.iter().for_each(|(subject, charts)| moment.compare_charts(*subject, charts));
            moment.compare_banner();
            moment.compare_damage(&model);

            compared += moment.compared;
            contradictions.extend(
                moment
                    .contradictions
                    .iter()
                    .map(|found| format!("{} at {at}: {found}", story.title)),
            );
        }
    }
    assert!(contradictions.is_empty(), "{}", contradictions.join("\n"));
    assert!(compared > 20_000, "only {compared} values were compared");
}

/// The charts of the whole run, each with the part that they are about. Those of the system are about its only load.
fn all_charts(diagram: &Diagram) -> Vec<(Subject, Metrics)> {
    let Diagram { architecture, sim, .. } = diagram;
    let scale =
        Scale { from: Time::ZERO, to: sim.now(), left: metrics::LABELS, right: CHARTS.right };
    let charts = |subject| Metrics::of(architecture, sim.samples(), subject, scale, CHARTS);

    let blocks = (0..architecture.blocks.len()).map(Subject::Block);
    let parts = blocks.chain((0..architecture.edges.len()).map(Subject::Edge));
    let mut all: Vec<_> = parts.map(|part| (part, charts(part))).collect();
    if let [load] = metrics::loads(architecture)[..] {
        let mut system = charts(Subject::System);
        system
            .charts
            .retain(|chart| matches!(chart.quantity, Quantity::SuccessRate | Quantity::Latency));
        all.push((Subject::Block(load), system));
    }
    all
}

struct Moment<'a> {
    diagram: &'a Diagram,
    items: Vec<Item>,
    compared: usize,
    contradictions: Vec<String>,
}

impl Moment<'_> {
    /// The descriptions of the cards of a block, or of the routes of an edge.
    fn descriptions(&self, part: Subject) -> Vec<String> {
        let plan = &self.diagram.plan;
        let own = self.items.iter().filter(|item| match (item.subject, part) {
            (scene::Subject::Grip(Grip::Card(card)), Subject::Block(block)) => {
                plan.cards[card].blocks == [block]
            }
            (scene::Subject::Route(route), Subject::Edge(edge)) => {
                plan.routes[route].edges == [edge]
            }
            _ => false,
        });
        own.map(|item| item.description.clone()).collect()
    }

    fn expect(&mut self, agrees: bool, claim: &str, description: &str) {
        self.compared += 1;
        self.contradictions.extend((!agrees).then(|| format!("“{claim}”, but “{description}”")));
    }

    fn compare_charts(&mut self, part: Subject, charts: &Metrics) {
        // Each card of a block in several regions has only a part of it.
        let [description] = &self.descriptions(part)[..] else { return };
        for (chart, value) in
            charts.charts.iter().zip(metrics::values_now(charts, &*self.diagram.sim))
        {
            let (before, after) = match chart.quantity {
                Quantity::SuccessRate => (String::new(), " succeed".into()),
                Quantity::Latency => ("p99 ".into(), String::new()),
                Quantity::Rate => (String::new(), "/s".into()),
                Quantity::Retries => ("+".into(), " retries".into()),
                Quantity::InFlight | Quantity::Damage(_) => {
                    (String::new(), format!(" {}", chart.name))
                }
                Quantity::Errors => continue,
                _ => (format!("{} ", chart.name), String::new()),
            };
            if let Some(stated) = number(description, &before, &after).filter(|_| !value.is_empty())
            {
                let agrees = stated == value.trim_end_matches(&after);
                self.expect(agrees, &format!("{} {value}", chart.name), description);
            }
        }
    }

    /// A card counts damage exactly if a promise about data is broken, or the headline is about damage.
    fn compare_damage(&mut self, model: &Model) {
        let results = self.diagram.sim.assess();
        let is_broken = results[1..].iter().zip(&model.promises).any(|(assessment, promise)| {
            assessment.result.is_broken()
                && !matches!(
                    promise.claim,
                    Claim::Objective(_) | Claim::LevelBelow(..) | Claim::AgeBelow(..)
                )
        });
        let headline = observer::Headline::of(&*self.diagram.sim, &results, None);
        let is_broken = is_broken || headline.kind == observer::Kind::Data;
        let is_counted = (self.items.iter().flat_map(|item| &item.elements)).any(
            |element| matches!(element, Element::Text(text) if text.colour == Colour::Violation),
        );
        self.expect(
            is_broken == is_counted,
            &format!("damage: {is_broken}"),
            &format!("counter: {is_counted}"),
        );
    }

    fn compare_banner(&mut self) {
        let verdicts = self.diagram.verdicts();
        for verdict in &verdicts {
            let blocks =
                verdict.nodes.iter().filter_map(|node| self.diagram.architecture.block_of(*node));
            let cards: Vec<String> =
                blocks.flat_map(|block| self.descriptions(Subject::Block(block))).collect();
            let cards = cards.join(", ");
            let is_marked = verdicts.iter().any(|shown| cards.contains(shown.property));
            self.expect(is_marked || verdict.nodes.is_empty(), &verdict.why, &cards);

            // Unlike a violation, being stuck is worded in the present tense.
            let success =
                number(&cards, "", "% succeed").and_then(|share| share.parse::<f64>().ok());
            let claimed = verdict
                .why
                .split_once("% of the requests")
                .and_then(|(share, _)| share.parse::<f64>().ok());
            if let Some((claimed, success)) = claimed.zip(success) {
                self.expect((claimed - success).abs() <= 1.0, &verdict.why, &cards);
            } else if verdict.why.contains("at least half of the requests")
                || verdict.why.contains("get no response")
            {
                self.expect(success.is_none_or(|success| success <= 50.0), &verdict.why, &cards);
            }
        }
    }
}

/// The number between two texts among the words of a description.
fn number<'a>(description: &'a str, before: &str, after: &str) -> Option<&'a str> {
    let words = description.split(", ").flat_map(|word| word.split(": "));
    let mut middles = words.filter_map(|word| word.strip_prefix(before)?.strip_suffix(after));
    middles.find(|middle| middle.starts_with(|first: char| first.is_ascii_digit()))
}
