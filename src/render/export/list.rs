//! The numbered list of a run. For a design with a broken promise it is the chain of causes, which `view` cannot compute.

use observer::Story;
use pattern::architecture::Architecture;
use review::why::{self, Chain};
use run::Sim;
use scenario::Scenario;
use view::explanation::{Cache, Event, Explanation, Kind, Place, explain};
use view::narration::{reason, tested_reason};

/// How a run has come about.
pub struct Account {
    pub list: Explanation,
    /// The line below its headline, without a full stop.
    pub reason: Option<String>,
}

/// The account of a story, which is that of the run at its cursor.
pub fn of_story(scenario: &Scenario, sim: &dyn Sim, story: &Story) -> Account {
    let broken = story.broken.as_ref().filter(|_| sim.language().is_some());
    // A run that is too large to be diagnosed still has the list from its metrics.
    let chain = broken.and_then(|broken| {
        let so_far = Scenario { until: sim.now(), ..scenario.clone() };
        why::quick_explanation(&so_far, broken.index).ok()?.map(why::confirmed_chain)
    });
    with_chain(scenario, sim, story, chain.as_ref())
}

/// The same with a chain of causes that is known already, or without any.
pub fn with_chain(
    scenario: &Scenario,
    sim: &dyn Sim,
    story: &Story,
    chain: Option<&Chain>,
) -> Account {
    let mut list = explain(scenario, sim, story, &mut Cache::default());
    let mut line = reason(story, sim, sim.figure().as_ref());
    if let Some(chain) = chain {
        // A chain ends with the violation, so a later recovery is the story's.
        let ended = chain.steps.last().map(|step| step.at);
        let recovery =
            list.events.pop().filter(|event| event.kind == Kind::Repair && Some(event.at) > ended);
        list = of_chain(chain, scenario.architecture().as_ref(), sim);
        list.events.extend(recovery);

        let steps: Vec<_> = chain.steps.iter().map(|step| step.at).collect();
        if !chain.cause.is_empty() {
            line = Some(tested_reason(story, sim, &chain.cause, &steps));
        }
    }
    Account { list, reason: line }
}

pub fn of_chain(chain: &Chain, design: Option<&Architecture>, sim: &dyn Sim) -> Explanation {
    // A released step has no field for its node. That is the first that it names, or else the one that its fault strikes.
    let episodes = run::faults::of(sim);
    let node = |step: &why::Step| {
        let own = Vec::from_iter(design?.blocks[step.block].ids());
        let struck = episodes
            .iter()
            .filter(|episode| episode.from == step.at)
            .flat_map(|episode| episode.struck(sim));
        let words = step.text.split([' ', ',', '.']);
        let named = words
            .filter_map(|word| own.iter().copied().find(|node| sim.labels().of(*node) == word));
        named.chain(struck).find(|node| own.contains(node))
    };
    let event = |step: &why::Step| {
        let sentence = kernel::prose::with_full_stop(&step.text);
        Event::new(
            step.at,
            Kind::Failure,
            sentence,
            Place::Block { block: step.block, edge: step.edge, node: node(step) },
        )
    };
    Explanation { events: chain.steps.iter().map(event).collect(), bystanders: Vec::new() }
}
