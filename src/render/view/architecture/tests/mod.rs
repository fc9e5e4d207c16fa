//! Tests what diagrams say about runs of designs.

mod agreement;
mod cards;
mod edges;
mod failover;
mod geometry;
mod mechanisms;
mod request;

use pattern::architecture::Architecture;
use run::Sim;
use scenario::Scenario;

use super::details::Details;
use super::marks::Marks;
use super::plan::{Folding, Layout, Plan};
use super::readings::Readings;
use super::scene::{self, Item, Overlay};
use crate::drawing::Element;
use crate::stage::verdict::{Verdict, verdicts_of};

/// A monitored run with its plan.
struct Diagram {
    architecture: Architecture,
    details: Details,
    plan: Plan,
    marks: Marks,
    sim: Box<dyn Sim>,
}

impl Diagram {
    /// That of a scenario at its end.
    fn of(scenario: &Scenario) -> Diagram {
        let architecture = scenario.architecture().expect("a design");
        let mut sim = scenario.start().expect("a run");
        sim.monitor().and_then(|()| sim.seek(scenario.until)).expect("it ends");

        let details = Details::of(scenario);
        let plan =
            Layout::of(&architecture, &details, &Folding::default()).within((1_600.0, 900.0));
        Diagram { architecture, details, plan, marks: Marks::default(), sim }
    }

    fn parse(statements: &str) -> Diagram {
        let text = format!("faultline 3\npattern design\n{statements}\n");
        Diagram::of(&Scenario::parse(&text, catalogue::ALL).expect("a scenario"))
    }

    fn verdicts(&self) -> Vec<Verdict> {
        verdicts_of(&self.sim.assess(), self.sim.labels())
    }

    fn items(&self) -> Vec<Item> {
        let frame = self.sim.frame();
        let readings = Readings::of(&self.architecture, &*self.sim, &frame);
        let overlay = Overlay { verdicts: &self.verdicts(), ..Overlay::default() };
        scene::draw(&self.plan, &readings, &self.details, &overlay, &self.marks)
    }

    /// The first card or route with a name: `api`, `api to db`.
    fn item(&self, name: &str) -> Item {
        let is_named = |item: &Item| item.description.starts_with(&format!("{name}: "));
        self.items().into_iter().find(is_named).expect(name)
    }
}

/// All that is written on an item, with bars between its texts.
fn written(item: &Item) -> String {
    let texts = item.elements.iter().filter_map(Element::as_text).map(|text| &*text.text);
    texts.collect::<Vec<_>>().join("|")
}
