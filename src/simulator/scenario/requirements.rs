//! The header line `require`: reads and changes the properties that a scenario requires.
//!
//! [`run::requirements`] says what they mean. They do not change the run, so a branch can have others from any time
//! on, and a story keeps its captions.

use super::header::NOTHING;
use super::line::Mistake;
use super::{Scenario, drain, places};
use run::Sim;
use run::assessment::PropertyResult;
use run::entry::{Entry, Setup};
use run::requirements::{is_required, required, store};
use run::syntax::{Tokens, unknown_name_error};

pub(crate) const KEYWORD: &str = "require";

/// The error for a requirement in a design.
pub(crate) const USE_PROMISE: &str = "A design states its requirements with “promise”";

/// Whether the scenarios of a pattern can have requirements. A design has promises instead.
pub fn are_accepted(pattern: &Entry) -> bool {
    pattern.statements.is_empty()
}

/// The ids of the properties that a scenario requires, in the order of their declaration.
pub fn of(scenario: &Scenario) -> Vec<&str> {
    required(&scenario.setup).filter(|_| are_accepted(scenario.pattern)).collect()
}

/// The ids of the properties that a scenario itself requires, or that its design promises.
pub fn own(scenario: &Scenario) -> Vec<&'static str> {
    let ids = property_ids(scenario.pattern, &scenario.setup).into_iter().enumerate();
    ids.filter(|(index, id)| is_required(&scenario.setup, id) || drain::states(scenario, *index))
        .map(|(_, id)| id)
        .collect()
}

/// Requires a property, or stops requiring it.
pub fn set(scenario: &mut Scenario, id: &str, is_wanted: bool) -> Result<(), String> {
    let places = places::stored(scenario);
    let Scenario { pattern, setup, .. } = scenario;
    if !are_accepted(pattern) {
        return Err(USE_PROMISE.into());
    }
    let known = property_ids(pattern, setup);
    if !known.contains(&id) {
        return Err(unknown_name_error("property", id, known));
    }

    let stays = |other: &&str| if *other == id { is_wanted } else { is_required(setup, other) };
    let ids: Vec<&str> = known.into_iter().filter(stays).collect();
    store(setup, ids);
    places::store(scenario, places);
    Ok(())
}

/// A sentence for each required property that a run does not check, because it belongs to another mode.
pub fn inapplicable(scenario: &Scenario, sim: &dyn Sim) -> Vec<String> {
    let required = of(scenario);
    if required.is_empty() {
        return Vec::new();
    }
    let sentences = sim.assess().into_iter().filter_map(|assessment| {
        let id = assessment.property.id;
        let is_in_vain =
            assessment.result == PropertyResult::NotApplicable && required.contains(&id);
        let reason = assessment.reason.filter(|_| is_in_vain)?;
        Some(format!("{id} is required, but does not apply: {reason}"))
    });
    sentences.collect()
}

/// The statements of a scenario that are not requirements.
pub(crate) fn other_statements(scenario: &Scenario) -> &[String] {
    if are_accepted(scenario.pattern) { &[] } else { places::without(scenario) }
}

/// The words after the keyword.
pub(crate) fn write(scenario: &Scenario) -> String {
    match of(scenario).as_slice() {
        [] => NOTHING.into(),
        ids => ids.join(" "),
    }
}

/// Parses the words after the keyword into the ids of properties, in the order of their declaration.
pub(crate) fn read(
    words: &mut Tokens,
    pattern: &Entry,
    setup: &Setup,
) -> Result<Vec<&'static str>, Mistake> {
    let known = property_ids(pattern, setup);
    let mut listed = Vec::new();
    while listed.is_empty() || !words.is_empty() {
        let word = words.word("a property")?;
        if listed.is_empty() && word.text == NOTHING {
            break;
        }
        let Some(&id) = known.iter().find(|id| **id == word.text) else {
            return Err(Mistake::unknown(word, "property", known));
        };
        if listed.contains(&id) {
            return Err(word.mistake(format!("{} is listed twice", word.quoted())).into());
        }
        listed.push(id);
    }
    Ok(known.into_iter().filter(|id| listed.contains(id)).collect())
}

fn property_ids(pattern: &Entry, setup: &Setup) -> Vec<&'static str> {
    (pattern.properties)(setup).into_iter().map(|(id, _)| id).collect()
}
