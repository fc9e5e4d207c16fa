//! Matches the promises of two versions, and decides whether a changed one is weaker or stronger.

use std::cmp::Ordering;

use kernel::time::Duration;
use scenario::Scenario;
use serde::Serialize;

/// What every design promises, unless it says otherwise.
const RECOVERY: &str = "recovers within 10s";

/// A promise of a design, or a property of a pattern.
#[derive(Clone)]
pub struct Promise {
    /// Its index among the properties of a run.
    pub index: usize,
    pub id: &'static str,
    pub name: &'static str,
    /// Its statement without the keyword; the id, for a pattern.
    pub claim: String,
    /// How many statements of promises precede its own; `None` if it has none.
    pub position: Option<usize>,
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
    let claims = scenario.setup.statements.iter().filter_map(|it| claim(it)).enumerate();
    let (recovery, others): (Vec<_>, Vec<_>) =
        claims.partition(|(_, it)| it.starts_with("recovers within "));
    let is_design = scenario.architecture().is_some();
    let promise = |(index, (id, name)): (usize, (&'static str, &'static str))| {
        let written = index.checked_sub(1).map_or(recovery.last(), |it| others.get(it));
        let written = written.filter(|_| is_design);
        let unwritten = if is_design && index == 0 { RECOVERY } else { id };
        let claim = written.map_or(unwritten, |it| it.1).into();
        Promise { index, id, name, claim, position: written.map(|it| it.0) }
    };
    (scenario.pattern.properties)(&scenario.setup).into_iter().enumerate().map(promise).collect()
}

/// What a line promises, if it is a promise.
pub fn claim(line: &str) -> Option<&str> {
    Some(line.strip_prefix("promise ")?.split('#').next()?.trim())
}

/// Pairs promises with the same text, then those that differ only in their limits. Their order does not matter.
pub fn matched(mut before: Vec<Promise>, after: Vec<Promise>) -> Vec<Match> {
    let added = |it| Match { edit: Edit::Added, before: None, after: Some(it) };
    let mut matches: Vec<Match> = after.into_iter().map(added).collect();
    for only_unchanged in [true, false] {
        for it in matches.iter_mut().filter(|it| it.before.is_none()) {
            let Some(after) = &it.after else { continue };
            let found = before.iter().enumerate().find_map(|(index, old)| {
                let edit = edit(&old.claim, &after.claim)?;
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
    let lines = &mut scenario.setup.statements;
    for it in matches.iter().filter(|it| it.edit.is_stricter()) {
        let (before, after) = it.before.as_ref().zip(it.after.as_ref())?;
        let mut written = lines.iter_mut().filter(|it| claim(it).is_some());
        let earlier = format!("promise {}", before.claim);
        match after.position.and_then(|it| written.nth(it)) {
            Some(line) => *line = earlier,
            None => lines.push(earlier),
        }
    }
    (*lines != after.setup.statements).then_some(scenario)
}

/// How one claim became the other; `None` if they are about different things.
fn edit(before: &str, after: &str) -> Option<Edit> {
    let (before, after) = (Terms::of(before), Terms::of(after));
    let has = |order| before.limits.iter().zip(&after.limits).any(|(a, b)| b.total_cmp(a) == order);
    (before.words == after.words).then(|| match (has(Ordering::Less), has(Ordering::Greater)) {
        (false, false) => Edit::Unchanged,
        (true, false) => Edit::Weakened,
        (false, true) => Edit::Tightened,
        (true, true) => Edit::Changed,
    })
}

/// A claim, divided into what it is about and how strict it is.
struct Terms<'a> {
    words: Vec<&'a str>,
    /// The deadline, the window, and then the other numbers. Each is signed so that more is stricter.
    limits: Vec<f64>,
}

impl Terms<'_> {
    fn of(claim: &str) -> Terms<'_> {
        let micros = |word: &str| word.parse::<Duration>().ok().map(|it| it.0 as f64);
        let deadline = if claim.contains(" exactly once") { 10e6 } else { 0.0 };
        let mut terms = Terms { words: Vec::new(), limits: vec![-deadline, f64::MIN] };
        let words: Vec<&str> = claim.split(' ').collect();
        for (index, word) in words.iter().copied().enumerate() {
            let previous = index.checked_sub(1).map_or("", |it| words[it]);
            let number = word.parse::<i64>().ok().map(|it| it as f64);
            let percentile = word.strip_prefix('p').filter(|_| words.get(1) == Some(&"of"));
            let share = word.strip_suffix('%').or(percentile.filter(|_| index == 0));
            let (kind, limit) = match (previous, number, micros(word)) {
                ("within" | "over", _, Some(time)) => {
                    terms.words.pop();
                    terms.limits[usize::from(previous == "over")] = -time;
                    continue;
                }
                ("<" | "<=", Some(number), _) => ("COUNT", Some(-number)),
                (">" | ">=", Some(number), _) => ("COUNT", Some(number)),
                ("<" | "most", _, Some(time)) => ("TIME", Some(-time)),
                _ => ("SHARE", share.and_then(|it| it.parse().ok())),
            };
            terms.words.push(if limit.is_some() { kind } else { word });
            terms.limits.extend(limit);
        }
        terms
    }
}
