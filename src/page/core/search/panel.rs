//! The state of the search panel: its form, the search for violations, and the results of reruns.

use crate::charts::ChartRuns;
use crate::reruns::Reruns;
use crate::search::state::SearchState;
use crate::workers::messages::CounterExample;
use crate::workers::pool::WorkerPool;
use kernel::action::Timed;
use kernel::ids::Names;
use kernel::time::{Duration, Time};
use scenario::Scenario;
use search::stretch::Stretch;
use std::rc::Rc;
use view::text;

/// The default number of schedules.
const SCHEDULES: u64 = 1_000;

/// The maximum number of schedules.
const SCHEDULES_MAX: u64 = 1_000_000;

/// The default length of a schedule.
const LASTS: Time = Time(10_000_000);

/// The panel.
#[derive(Clone)]
pub struct SearchPanel {
    /// The number of schedules, as typed.
    pub(super) schedules: String,
    /// The length of each schedule, as typed; `None` for the default.
    pub(super) lasts: Option<String>,
    /// The id of the property to violate. If the pattern has no such property, any will do.
    pub(super) property: String,
    /// Why the form is invalid.
    pub(super) mistake: Option<String>,
    /// The current or last search.
    pub(super) search: Option<Searching>,
    /// What repeated runs have shown, if the user has asked.
    pub reruns: Option<Reruns>,
    /// The charts of many runs, if the user has asked for them.
    pub charts: Option<ChartRuns>,
}

/// A search, and what the panel shows of it.
#[derive(Clone)]
pub struct Searching {
    /// The state of the search.
    pub state: SearchState,
    /// Its workers; `None` when it is over.
    pub pool: Option<WorkerPool>,
    /// The number of web workers that it uses or used.
    pub workers: usize,
    /// The searched scenario, for further searches.
    pub base: Scenario,
    /// How it adapts to long timeouts.
    pub stretch: Option<Stretch>,
    /// Whether the user has stopped it.
    pub stopped: bool,
    /// The wall time at which the first worker began.
    pub began_ms: Option<f64>,
    /// The wall time spent on trying seeds.
    pub lasted_ms: f64,
    /// The wall time of the last rendering.
    pub drawn_ms: f64,
    /// The smallest counter-example, prepared for the panel.
    pub example: Option<Example>,
    /// Whether the browser has copied a link to it.
    pub copied: Option<bool>,
}

/// A counter-example, prepared for the panel.
#[derive(Clone)]
pub struct Example {
    /// The violation.
    pub found: CounterExample,
    /// Its scenario.
    pub scenario: Rc<Scenario>,
    /// The names of its nodes.
    pub names: Names,
}

impl Default for SearchPanel {
    fn default() -> SearchPanel {
        let (lasts, property, mistake, search, reruns, charts) = Default::default();
        let schedules = text::count(SCHEDULES);
        SearchPanel { schedules, lasts, property, mistake, search, reruns, charts }
    }
}

impl SearchPanel {
    pub fn schedules(&self) -> &str {
        &self.schedules
    }

    pub fn mistake(&self) -> Option<&str> {
        self.mistake.as_deref()
    }

    pub fn search(&self) -> Option<&Searching> {
        self.search.as_ref()
    }

    /// Forgets what was found out about a scenario that is no longer open. What is still running goes on.
    pub fn drop_results(&mut self) {
        self.search.take_if(|it| it.pool.is_none());
        self.reruns.take_if(|runs| runs.pool.is_none());
        self.charts.take_if(|runs| runs.pool.is_none());
    }

    /// The text for the field with the length of schedules.
    pub fn lasts(&self, scenario: &Scenario) -> String {
        let usual = || usual_length(&scenario.setup.actions).to_string();
        self.lasts.clone().unwrap_or_else(usual)
    }

    /// The property to violate, if the pattern has it.
    pub fn property(&self, scenario: &Scenario) -> Option<&'static str> {
        let properties = (scenario.pattern.properties)(&scenario.setup);
        properties.iter().map(|it| it.0).find(|id| *id == self.property)
    }

    /// Reads the form: the scenario with the chosen length, and the number of schedules. The error
    /// says what is invalid.
    pub fn read(&self, scenario: &Scenario) -> Result<(Scenario, u64), String> {
        let count = self.schedules.trim().replace(',', "").parse().ok();
        let count = count.filter(|count| (1..=SCHEDULES_MAX).contains(count));
        let count = count.ok_or("A search tries between 1 and 1,000,000 schedules.")?;
        let mut base = scenario.clone();
        let lasts = self.lasts(scenario);
        base.until = lasts.trim().parse().map_err(|error| format!("Each lasts: {error}."))?;
        let last = last_action(&base.setup.actions);
        if base.until <= last {
            return Err(format!(
                "A schedule has to last longer than the scenario's actions: {last}."
            ));
        }
        Ok((base, count))
    }
}

impl Searching {
    /// Prepares the smallest counter-example for the panel, if it has changed.
    pub fn prepare_example(&mut self) {
        let Some(found) = self.state.smallest() else { return };
        if self.example.as_ref().is_some_and(|example| example.found == *found) {
            return;
        }
        // This cannot fail: the worker is the same program.
        let scenario = Scenario::parse(&found.text, catalogue::loaded()).ok();
        self.example = scenario.and_then(|scenario| {
            let names = scenario.names().ok()?;
            Some(Example { found: found.clone(), scenario: Rc::new(scenario), names })
        });
    }
}

/// The default length of schedules: beyond the last action of the scenario.
fn usual_length(actions: &[Timed]) -> Time {
    let second = Duration::secs(1).0;
    LASTS.max(Time((last_action(actions).0 / second + 5) * second))
}

fn last_action(actions: &[Timed]) -> Time {
    actions.last().map_or(Time::ZERO, |timed| timed.at)
}
