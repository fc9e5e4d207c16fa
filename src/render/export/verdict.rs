//! The result of a whole run in words, for the readers of pictures, documents and comments.

use std::io;
use std::rc::Rc;

use super::{Excerpt, moment, objectives};
use kernel::prose;
use kernel::time::{Duration, Time};
use observer::Headline;
use pattern::labels::Labels;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use run::monitor::Sample;
use scenario::{End, Ending, Scenario, drain};
use view::text::capital;

/// The most records that a picture computes beyond its moment, because the page is blocked meanwhile.
const AHEAD_MAX: u32 = 2_000_000;

/// The result of a whole run. Its texts are plain, and contain the user's names.
pub struct Verdict {
    /// Its headline, with a full stop.
    pub sentence: String,
    /// A line for each broken property, the gravest first, and for an expected ending that the run has missed.
    pub broken: Vec<String>,
    /// The result of each property.
    pub assessments: Vec<Assessment>,
    /// The time that shows the result best; `None` for the end.
    pub moment: Option<Time>,
}

/// Runs a scenario to its end.
pub fn of(scenario: &Scenario) -> Result<Verdict, String> {
    let (sim, reached) = run_to(scenario, &scenario.end())?;
    let sim = sim.as_ref();
    let results = drain::results(scenario, sim);
    let headline = Headline::of(sim, &results, observer::observe(sim).as_ref());
    let assessments = objectives::qualified(scenario, results);

    let mut broken: Vec<_> = assessments.iter().filter(|found| found.result.is_broken()).collect();
    broken.sort_by_key(|found| (std::cmp::Reverse(found.result), found.broken_at()));
    let lines = broken.into_iter().map(|found| named_result(found, sim, scenario));
    let missed = ending(scenario, &scenario.end(), &reached).filter(|_| reached == Ending::Missed);

    Ok(Verdict {
        sentence: format!("{headline}."),
        broken: lines.chain(missed).map(|line| capital(&line)).collect(),
        moment: moment::telling(scenario, sim),
        assessments,
    })
}

/// The headline of a whole run, if it breaks this property and that is a promise about a share of requests.
pub fn harm(scenario: &Scenario, property: usize) -> Option<String> {
    let verdict = of(scenario).ok()?;
    let missed = objectives::missed_objectives(scenario, &verdict.assessments);
    missed.iter().any(|(index, _)| *index == property).then_some(verdict.sentence)
}

/// Runs a scenario up to an end, with what its picture and its verdict need.
pub fn run_to(scenario: &Scenario, end: &End) -> Result<(Box<dyn Sim>, Ending), String> {
    let mut sim = scenario.start()?;
    if scenario.architecture().is_some() {
        // A design needs only metrics, so its run may be longer than its records allow.
        sim.keep_window();
        sim.monitor()?;
    }
    let ending = end.reach(sim.as_mut())?;
    Ok((sim, ending))
}

/// What a picture of one moment says about all of its run.
pub(crate) struct WholeRun {
    /// The end of the run, or of its part that could be computed.
    pub until: Time,
    /// The headline at that time.
    pub headline: Headline,
    /// The result of each property.
    pub results: Vec<Assessment>,
    /// The metrics of a design.
    pub samples: Vec<Rc<Sample>>,
    /// The run, with its cursor at `until`.
    pub sim: Box<dyn Sim>,
}

impl WholeRun {
    /// Continues a copy of an excerpt's run to the end of its scenario.
    pub fn of(excerpt: &mut Excerpt) -> io::Result<WholeRun> {
        let scenario = excerpt.scenario;
        if scenario.architecture().is_some() {
            excerpt.sim.monitor().map_err(io::Error::other)?;
        }
        let at_goal = scenario.goal.and_then(|_| run_to(scenario, &scenario.end()).ok());
        let end = at_goal.map_or(scenario.until, |(sim, _)| sim.now()).max(excerpt.to());

        // A run that reaches a limit later still has a picture now.
        let mut sim = excerpt.sim.fork();
        let is_complete = sim.seek_bounded(end, AHEAD_MAX) == Ok(true);

        let results =
            if is_complete { drain::results(scenario, sim.as_ref()) } else { sim.assess() };
        let results = objectives::qualified(scenario, results);
        let report = observer::observe(sim.as_ref());
        let headline = Headline::of(sim.as_ref(), &results, report.as_ref());
        let samples = sim.samples().iter().take_while(|sample| sample.to <= sim.now());
        Ok(WholeRun {
            until: sim.now(),
            headline,
            results,
            samples: samples.cloned().collect(),
            sim,
        })
    }

    /// The headline as a sentence that says which time it covers.
    pub fn sentence(&self) -> String {
        format!("After {}: {}.", prose::duration(Duration(self.until.0)), self.headline)
    }
}

/// For how long a property has been blocked, and under which faults: `for 8 s, while n0 is down`.
pub fn blockage(assessment: &Assessment, sim: &dyn Sim) -> Option<String> {
    let length = prose::duration(sim.now().since(assessment.blocked_since?));
    let faults = run::faults::in_force(sim).map(|faults| format!(", while {faults}"));
    Some(format!("for {length}{}", faults.unwrap_or_default()))
}

/// A property and its result, in one line, with the names that the scenario gives to nodes.
pub fn named_result(assessment: &Assessment, sim: &dyn Sim, scenario: &Scenario) -> String {
    let mut line = result(assessment);
    line.extend(blockage(assessment, sim).map(|blockage| format!(" ({blockage})")));
    Labels::given(sim.names(), &scenario.given_names).substitute(&line)
}

/// A property and its result, in one line.
pub fn result(assessment: &Assessment) -> String {
    let Assessment { property, violation, reason, .. } = assessment;
    let (name, outcome) = (property.name, outcome(assessment));
    match (violation.as_ref().map(|it| &it.message), reason) {
        (None, None) => format!("{outcome}: {name} ({})", property.source),
        (Some(text), None) | (None, Some(text)) => format!("{outcome}: {name}: {text}"),
        (Some(message), Some(reason)) => format!("{outcome}: {name}: {message} ({reason})"),
    }
}

/// The result of a property with its time, such as “violated at 1.2s”.
pub fn outcome(assessment: &Assessment) -> String {
    let when = match (assessment.broken_at(), assessment.result) {
        (None, _) => String::new(),
        (Some(since), PropertyResult::Stuck) => format!(" since {since}"),
        (Some(since), _) if assessment.is_stuck() => format!(", stuck since {since}"),
        (Some(at), PropertyResult::OutsideFaultModel) => format!(", at {at}"),
        (Some(at), _) => format!(" at {at}"),
    };
    format!("{}{when}", run::assessment::label(assessment))
}

/// The ending of a run, if its scenario expects one.
pub fn ending(scenario: &Scenario, end: &End, ending: &Ending) -> Option<String> {
    let goal = scenario.condition_in_words(&end.goal?);
    match ending {
        Ending::InTime => None,
        Ending::Reached(_) => Some(format!("ended: {goal}")),
        Ending::Missed => Some(format!("ended before: {goal}")),
    }
}
