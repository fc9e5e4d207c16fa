//! Creates the scenario for the second pane of a comparison.

use crate::comparison::command::CompareWith;
use crate::session::Session;
use crate::startup::opening;
use catalogue::loaded;
use scenario::{BranchId, Scenario, link};

/// The created scenario.
pub struct SecondScenario {
    /// The scenario with all its branches.
    pub scenario: Scenario,
    /// The branch to show.
    pub branch: BranchId,
    /// The actions that have no counterpart in it.
    pub left_out: Vec<String>,
}

/// Creates the scenario to compare with a session; the error says why that is impossible.
pub fn make(session: &Session, with: &CompareWith) -> Result<SecondScenario, String> {
    let shown = Scenario::clone(session.scenario());
    let second =
        |scenario| Ok(SecondScenario { scenario, branch: BranchId::Trunk, left_out: Vec::new() });
    match with {
        CompareWith::Copy => second(titled(shown, session)),
        CompareWith::Changed(label, text) => {
            let other = Scenario::parse(text, loaded()).map_err(|error| error.to_string())?;
            second(renamed(Scenario { until: shown.until, ..other }, label.clone()))
        }
        CompareWith::Param(key, value) => {
            let mut other = titled(shown, session);
            other.set_param(key, value.trim())?;
            let params = (other.pattern.params)();
            let label = params.iter().find(|it| it.key == key).map_or(&**key, |it| it.label);
            let is_off = other.switches_off(&format!("{key}={}", value.trim()));
            let title = format!("{label}: {}", if is_off { "off" } else { value.trim() });
            second(renamed(other, title))
        }
        CompareWith::Branch(branch) => {
            let document = Scenario::clone(session.document());
            Ok(SecondScenario { scenario: document, branch: *branch, left_out: Vec::new() })
        }
        CompareWith::Pattern(id) => {
            let entry = loaded().iter().find(|entry| entry.info.id == *id);
            let entry = entry.ok_or("Choose a pattern first")?;
            // Uses the other pattern's own workload, so that the answers to its clients say
            // something about its properties.
            let trial = search::trial(entry, [], loaded()).ok().or_else(|| opening::nth(entry, 0));
            let trial = trial.unwrap_or_else(|| Scenario::new(entry));
            let (mut scenario, left_out) = shown.same_faults(trial)?;
            scenario.retitle(&format!("{} under the same faults", entry.info.name))?;
            Ok(SecondScenario { scenario, branch: BranchId::Trunk, left_out })
        }
        CompareWith::Text(text) => pasted(text.trim()),
    }
}

/// Drops the branches: only the shown one is compared.
fn titled(scenario: Scenario, session: &Session) -> Scenario {
    let mut scenario = scenario.alone();
    if scenario.title.is_empty() {
        scenario.title.clone_from(&session.document().title);
    }
    scenario
}

/// Replaces the title and the notes, which describe the run before something was changed.
fn renamed(scenario: Scenario, title: String) -> Scenario {
    Scenario { title, notes: Vec::new(), ..scenario.alone() }
}

/// A scenario with all safeguards on.
pub fn with_safeguards(scenario: &Scenario) -> Scenario {
    let mut whole = scenario.clone();
    let title = match std::mem::take(&mut whole.setup.without)[..] {
        [id] => {
            let guards = (whole.pattern.safeguards)();
            let name = guards.iter().find(|guard| guard.id == id).map_or(id, |guard| guard.name);
            format!("{name}: on")
        }
        _ => "All safeguards on".into(),
    };
    renamed(whole, title)
}

/// A story with the names that the user gave to the nodes of another scenario, as far as it has them.
pub fn with_names_of(story: &Scenario, other: &Scenario) -> Scenario {
    let (mut story, names) = (story.clone(), story.names().unwrap_or_default());
    if story.given_names.is_empty() {
        story.given_names.clone_from(&other.given_names);
        story.given_names.retain(|(name, _)| names.find(name).is_some());
    }
    story
}

/// Reads a link, or a scenario's text.
fn pasted(text: &str) -> Result<SecondScenario, String> {
    if text.is_empty() {
        return Err("Paste a link or a scenario first".into());
    }
    if text.starts_with("faultline") && text.contains('\n') {
        let scenario = Scenario::parse(text, loaded()).map_err(|error| error.to_string())?;
        return Ok(SecondScenario { scenario, branch: BranchId::Trunk, left_out: Vec::new() });
    }
    let opened = crate::share::link::open(link::fragment(text).unwrap_or(text))?;
    let branch = opened.session.branch();
    let scenario = Scenario::clone(opened.session.document());
    Ok(SecondScenario {
        scenario,
        branch,
        left_out: opened.warnings.into_iter().map(|it| it.text).collect(),
    })
}
