//! The numbered list of a run. For a design with a broken promise it is the chain of causes, which `view` cannot compute.

use review::why::{self, Chain};
use run::Sim;
use scenario::Scenario;
use view::explanation::{Cache, EVENTS_MAX, Event, Explanation, Kind, Place, explain};
use view::narration::tested_reason;

/// How a run has come about.
pub struct Account {
    pub list: Explanation,
    /// What an experiment has shown to break a design's promise, as a sentence without a full stop.
    pub reason: Option<String>,
}

/// The account at the cursor.
pub fn of_run(scenario: &Scenario, sim: &dyn Sim) -> Account {
    let results = sim.assess();
    let is_broken_design =
        sim.language().is_some() && results.iter().any(|found| found.result.is_broken());
    let chain = || {
        let so_far = Scenario { until: sim.now(), ..scenario.clone() };
        let property = *why::broken(&so_far).ok()?.first()?;
        why::quick_explanation(&so_far, property).ok()?.map(why::confirmed_chain)
    };
    let mut plain = explain(scenario, sim, &results, &mut Cache::default());
    // A run that is too large to be diagnosed still has the list from its metrics.
    let Some(chain) = is_broken_design.then(chain).flatten() else {
        return Account { list: plain, reason: None };
    };

    // A chain ends with the violation, so a later recovery comes from the metrics.
    let mut listed = of_chain(&chain);
    let ended = listed.events.last().map(|event| event.at);
    let recovery =
        plain.events.pop().filter(|event| event.kind == Kind::Repair && Some(event.at) > ended);
    listed.events.extend(recovery.filter(|_| chain.steps.len() < EVENTS_MAX));
    let steps: Vec<_> = chain.steps.iter().map(|step| step.at).collect();
    let reason = (!chain.cause.is_empty()).then(|| tested_reason(sim, &chain.cause, &steps));
    Account { list: listed, reason }
}

pub fn of_chain(chain: &Chain) -> Explanation {
    let event = |step: &why::Step| Event {
        at: step.at,
        kind: Kind::Failure,
        sentence: format!("{}.", step.text.trim_end_matches('.')),
        place: Place::Block(step.block, step.edge),
    };
    Explanation { events: chain.steps.iter().map(event).collect(), bystanders: Vec::new() }
}
