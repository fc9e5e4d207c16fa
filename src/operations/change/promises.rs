//! Matches the promises of two versions, and says what became of each.

use language::promises::{self, Strictness};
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
}

impl Promise {
    /// Its statement without the keyword; the id, for a pattern.
    pub fn claim(&self) -> String {
        self.declared.as_ref().map_or_else(|| self.id.into(), ToString::to_string)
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
    /// Whether some limit is stricter than before.
    pub fn is_stricter(self) -> bool {
        matches!(self, Edit::Tightened | Edit::Changed)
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

/// The later version with the earlier claims of the promises that have become stricter in some way; `None` if none has.
pub fn with_earlier_claims(after: &Scenario, matches: &[Match]) -> Option<Scenario> {
    let mut scenario = after.clone();
    let statements = &mut scenario.setup.statements;
    for stricter in matches.iter().filter(|pair| pair.edit.is_stricter()) {
        let earlier = stricter.before.as_ref()?.declared.as_ref()?;
        let later = stricter.after.as_ref()?.declared.as_ref()?;
        *statements = promises::replace(statements, later.id(), earlier);
    }
    (*statements != after.setup.statements).then_some(scenario)
}

/// Removes some of its promises from a design.
pub fn remove(design: &mut Scenario, unwanted: &[Promise]) {
    let declared = unwanted.iter().flat_map(|promise| &promise.declared);
    let ids: Vec<_> = declared.map(promises::Promise::id).collect();
    design.setup.statements = promises::remove(&design.setup.statements, &ids);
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
        (None, None) if before.id == after.id => Some(Edit::Unchanged),
        _ => None,
    }
}
