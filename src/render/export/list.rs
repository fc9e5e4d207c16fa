//! The numbered list of a run. For a design with a broken promise it is the chain of causes, which `view` cannot compute.

use kernel::time::Time;
use observer::story::report_of;
use observer::{Headline, Story};
use pattern::figure::sequence::Sequence;
use review::why::{self, Chain};
use run::Sim;
use run::assessment::Assessment;
use scenario::Scenario;
use view::explanation::{Cache, Event, Explanation, Kind, Place, explain};
use view::narration::{fault_lines, reason, tested_reason};

/// How a run has come about.
pub struct Account {
    pub list: Explanation,
    /// The line below its headline, without a full stop.
    pub reason: Option<String>,
    /// The request that tells the story of a design.
    pub request: Option<Sequence>,
}

/// What the command line prints of a run whose records were discarded.
pub struct Replay {
    pub list: Explanation,
    /// How far the replay has come. If that is not the cursor, there is nothing `below`.
    pub until: Time,
    /// The headline at the cursor. Without the records, it has no result of the pattern's own.
    pub headline: Headline,
    /// If the run has faults or such a result: the sentence below the headline, and the faults as a list.
    pub below: Vec<String>,
    /// See [`Account::request`].
    pub request: Option<Sequence>,
}

/// Replays a run up to its cursor, with at most some records. `results` are its final ones. A design's account needs none, so it is not replayed.
pub fn replay(
    scenario: &Scenario,
    sim: &dyn Sim,
    results: &[Assessment],
    records_max: u32,
    account: fn(&Scenario, &dyn Sim, &Story) -> Account,
) -> Result<Replay, String> {
    let mut copy = sim.language().is_none().then(|| scenario.start()).transpose()?;
    if let Some(copy) = &mut copy {
        // A replay that reaches a limit is still valid up to there.
        let _ = copy.seek_bounded(sim.now(), records_max);
    }
    let told = copy.as_deref().unwrap_or(sim);
    let is_whole = told.now() == sim.now();
    let story =
        if is_whole { Story::tested(told, results) } else { Story::tested(told, &told.assess()) };
    let Account { list, reason, request } = account(scenario, told, &story);
    if !is_whole {
        let headline = Headline::of(sim, results, report_of(sim).as_ref());
        return Ok(Replay { list, until: told.now(), headline, below: Vec::new(), request });
    }

    let faults = fault_lines(&story, told);
    let is_explained = !faults.is_empty() || story.result.is_some();
    let below = reason.into_iter().filter(|_| is_explained).chain(faults).collect();
    Ok(Replay { list, until: told.now(), headline: story.headline(told), below, request })
}

/// The account of a story, which is that of the run at its cursor.
pub fn of_story(scenario: &Scenario, sim: &dyn Sim, story: &Story) -> Account {
    let broken = story.broken.as_ref().filter(|_| sim.language().is_some());
    // A run that is too large to be diagnosed still has its faults and its result.
    let chain = broken.and_then(|broken| {
        let so_far = Scenario { until: sim.now(), ..scenario.clone() };
        why::quick_explanation(&so_far, broken.index).ok()?.map(why::confirmed_chain)
    });
    let request = review::sequence::of_story(scenario, sim, story).map(super::request::shortened);
    Account { request, ..with_chain(scenario, sim, story, chain.as_ref()) }
}

/// The same with a chain of causes that is known already, or without any. It has no request.
pub fn with_chain(
    scenario: &Scenario,
    sim: &dyn Sim,
    story: &Story,
    chain: Option<&Chain>,
) -> Account {
    let mut list = explain(scenario, sim, story, &mut Cache::default());
    let mut line = reason(story, sim, story.figure(sim).as_ref());
    if let Some(chain) = chain {
        // A chain ends with the violation, so a later recovery is the story's.
        let ended = chain.steps.last().map(|step| step.at);
        let recovery =
            list.events.pop().filter(|event| event.kind == Kind::Repair && Some(event.at) > ended);
        list = of_chain(chain, story.is_over());
        list.events.extend(recovery);

        let broken_at = story.broken.as_ref().and_then(|broken| broken.assessment.broken_at());
        if let Some(at) = broken_at.or(ended).filter(|_| !chain.cause.is_empty()) {
            line = Some(tested_reason(&chain.cause, at));
        }
    }
    Account { list, reason: line, request: None }
}

/// The list of a chain, whose last step is the violation. The others fade once the story `is_over`.
fn of_chain(chain: &Chain, is_over: bool) -> Explanation {
    let event = |(number, step): (usize, &why::Step)| Event {
        at: step.at,
        kind: if number == chain.steps.len() { Kind::Harm } else { Kind::Failure },
        sentence: kernel::prose::with_full_stop(&step.text),
        place: Place::Nowhere,
        is_past: is_over,
    };
    Explanation { events: (1..).zip(&chain.steps).map(event).collect(), bystanders: Vec::new() }
}
