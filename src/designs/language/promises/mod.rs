//! The promises of a design as they are written: how they are numbered, compared between versions, and changed.

mod strictness;

#[cfg(test)]
mod tests;

pub use strictness::Strictness;

use std::fmt;

use kernel::time::Duration;

use crate::model;
use crate::text::tree::{Claim, Tree};
use crate::text::{self, print};

/// How long after the last action the success rate has to be back, unless the design says otherwise.
pub(crate) const DEFAULT_RECOVERY: Duration = Duration::secs(10);
/// How long a fact that is promised exactly once may take, unless the design says otherwise.
pub(crate) const DEFAULT_EXACTLY_ONCE: Duration = Duration::secs(10);

/// The index of a promise among the properties of a run: recovery, then the others in the order of the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PromiseId(pub usize);

impl PromiseId {
    /// Every design promises to recover, whether it says so or not.
    pub const RECOVERY: PromiseId = PromiseId(0);
}

/// A promise of a design. It is displayed as its statement, without the keyword.
#[derive(Clone, Debug)]
pub struct Promise {
    id: PromiseId,
    claim: Claim,
    position: Option<usize>,
}

impl Promise {
    pub fn id(&self) -> PromiseId {
        self.id
    }

    /// How many statements of promises precede its own; `None` if it is only implied.
    pub fn position(&self) -> Option<usize> {
        self.position
    }

    /// How its limits differ from those of an earlier version; `None` if the two are about different things.
    pub fn compared_to(&self, earlier: &Promise) -> Option<Strictness> {
        strictness::compare(&earlier.claim, &self.claim)
    }
}

impl fmt::Display for Promise {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&print::claim(&self.claim))
    }
}

/// The promises of a valid design, in the order of their ids.
pub fn of(statements: &[String]) -> Vec<Promise> {
    numbered(&parse(statements))
}

/// The statements after one promise has taken the claim of another. It keeps its place and its comments.
pub fn replace(statements: &[String], id: PromiseId, with: &Promise) -> Vec<String> {
    let mut tree = parse(statements);
    let claim = with.claim.clone();
    match numbered(&tree).get(id.0).and_then(Promise::position) {
        Some(position) => tree.promises[position].claim = claim,
        None => tree.add_promise(claim),
    }
    print(&tree)
}

/// The statements with a promise of another version after their own; `None` if what it is about is gone.
pub fn add(statements: &[String], promise: &Promise) -> Option<Vec<String>> {
    let added = [statements, &[format!("promise {promise}")]].concat();
    let lines: Vec<&str> = added.iter().map(String::as_str).collect();
    let (tree, model) = model::read(&lines, &[]).ok()?;

    let mut unstated = model.unstated.iter().map(|fact| &model.facts[usize::from(*fact)]);
    let is_gone = unstated.any(|name| promise.claim.facts().iter().any(|fact| fact.text == *name));
    (!is_gone).then(|| print(&tree))
}

/// The index of each line that states a promise. The text can be a whole scenario, of any version.
pub fn lines(text: &[&str]) -> Vec<usize> {
    (0..text.len()).filter(|&index| text::keyword_of(text[index]) == Some("promise")).collect()
}

fn parse(statements: &[String]) -> Tree {
    let lines: Vec<&str> = statements.iter().map(String::as_str).collect();
    text::parse(&lines, &[]).0
}

fn numbered(tree: &Tree) -> Vec<Promise> {
    let claim = Claim::Recovers(DEFAULT_RECOVERY);
    let mut all = vec![Promise { id: PromiseId::RECOVERY, claim, position: None }];

    for (position, written) in tree.promises.iter().enumerate() {
        let promise = |id| Promise { id, claim: written.claim.clone(), position: Some(position) };
        match written.claim {
            // Of several times for recovery, the last one counts.
            Claim::Recovers(_) => all[PromiseId::RECOVERY.0] = promise(PromiseId::RECOVERY),
            _ => all.push(promise(PromiseId(all.len()))),
        }
    }
    all
}
