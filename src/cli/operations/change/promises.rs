//! Matches the promises of two versions, and says what became of each.
//!
//! **Promises** are matched by what they are about, in any order. One is *weakened* or *tightened* if its limits moved
//! in one direction, as from `99%` to `95%` or from `within 5s` to `within 10s`, and *changed* if they moved in both.
//! Any other edit removes one promise and adds another. The new design also runs with the earlier claim of each edited
//! or removed promise, unless its facts or blocks are gone. If that newly breaks, the review fails.

use language::promises::{self, Strictness};
use run::requirements;
use scenario::Scenario;
use serde::Serialize;

/// A promise of a design, or a property of a pattern.
#[derive(Clone)]
pub struct Promise {
    /// Its index among the properties of a run.
    pub index: usize,
    pub id: &'static str,
    pub name: &'static str,
    /// `None` for a property of a pattern.
    declared: Option<promises::Promise>,
    /// Whether it is a property of a pattern that the scenario requires.
    is_required: bool,
}

impl Promise {
    /// Its statement without the keyword; the id or its requirement, for a pattern.
    pub fn claim(&self) -> String {
        match &self.declared {
            Some(promise) => promise.to_string(),
            None if self.is_required => format!("require {}", self.id),
            None => self.id.into(),
        }
    }

    /// Whether the scenario's text claims it. A pattern's properties and a design's recovery can be merely implied.
    pub fn is_stated(&self) -> bool {
        self.position().is_some() || self.is_required
    }

    /// How many statements of promises precede its own; `None` if it has none.
    pub fn position(&self) -> Option<usize> {
        self.declared.as_ref()?.position()
    }
}

/// What a change did to the text of a promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Edit {
    /// It claims the same.
    Unchanged,
    /// Only the later version has it.
    Added,
    /// Only the earlier version has it.
    Removed,
    /// It claims less.
    Weakened,
    /// It claims more.
    Tightened,
    /// One limit is weaker and another stronger.
    Changed,
}

impl Edit {
    /// Whether the later version claims something that the earlier one did not.
    pub(super) fn claims_more(self) -> bool {
        matches!(self, Edit::Added | Edit::Tightened | Edit::Changed)
    }
}

/// A promise before and after a change.
pub struct Match {
    pub edit: Edit,
    pub before: Option<Promise>,
    pub after: Option<Promise>,
}

/// The promises of a scenario, in the order of its properties.
pub fn of(scenario: &Scenario) -> Vec<Promise> {
    let is_design = scenario.architecture().is_some();
    let declared = if is_design { promises::of(&scenario.setup.statements) } else { Vec::new() };

    let properties = (scenario.pattern.properties)(&scenario.setup).into_iter().enumerate();
    properties
        .map(|(index, (id, name))| Promise {
            index,
            id,
            name,
            declared: declared.get(index).cloned(),
            is_required: requirements::is_required(&scenario.setup, id),
        })
        .collect()
}

/// Pairs promises with the same claim, then those that differ only in their limits. Their order does not matter.
pub fn matched(mut before: Vec<Promise>, after: Vec<Promise>) -> Vec<Match> {
    let added = |it| Match { edit: Edit::Added, before: None, after: Some(it) };
    let mut matches: Vec<Match> = after.into_iter().map(added).collect();
    for only_unchanged in [true, false] {
        for it in matches.iter_mut().filter(|it| it.before.is_none()) {
            let Some(after) = &it.after else { continue };
            let found = before.iter().enumerate().find_map(|(index, old)| {
                let edit = edit(old, after)?;
                (edit == Edit::Unchanged || !only_unchanged).then_some((index, edit))
            });
            if let Some((index, edit)) = found {
                (it.edit, it.before) = (edit, Some(before.remove(index)));
            }
        }
    }
    let removed = |it| Match { edit: Edit::Removed, before: Some(it), after: None };
    matches.extend(before.into_iter().map(removed));
    matches
}

/// The later version with the earlier claims of the promises that were edited or removed; `None` if there are none. Its
/// own promises keep their ids.
pub fn with_earlier_claims(after: &Scenario, matches: &[Match]) -> Option<Scenario> {
    let declared = |promise: &Option<Promise>| promise.as_ref()?.declared.clone();

    let mut scenario = after.clone();
    for edited in matches.iter().filter(|pair| pair.edit != Edit::Unchanged) {
        if let (Some(property @ Promise { declared: None, .. }), Some(_)) =
            (&edited.before, &edited.after)
        {
            // This only fails for a pattern that takes no requirements, and so had none.
            _ = scenario::requirements::set(&mut scenario, property.id, property.is_required);
        }

        let statements = &mut scenario.setup.statements;
        let Some(earlier) = declared(&edited.before) else { continue };
        if let Some(later) = declared(&edited.after) {
            *statements = promises::replace(statements, later.id(), &earlier);
        } else if let Some(restored) = promises::add(statements, &earlier) {
            *statements = restored;
        }
    }
    (scenario.setup.statements != after.setup.statements).then_some(scenario)
}

/// How one promise became the other; `None` if they are about different things.
fn edit(before: &Promise, after: &Promise) -> Option<Edit> {
    match (&before.declared, &after.declared) {
        (Some(earlier), Some(later)) => Some(match later.compared_to(earlier)? {
            Strictness::Same => Edit::Unchanged,
            Strictness::Weaker => Edit::Weakened,
            Strictness::Stricter => Edit::Tightened,
            Strictness::Mixed => Edit::Changed,
        }),
        (None, None) if before.id == after.id => {
            Some(match (before.is_required, after.is_required) {
                (true, false) => Edit::Weakened,
                (false, true) => Edit::Tightened,
                _ => Edit::Unchanged,
            })
        }
        _ => None,
    }
}
