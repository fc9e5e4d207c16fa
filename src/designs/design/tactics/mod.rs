//! The standard cures of each mechanism of failure: in words, and where that is safe as edits of the syntax tree.
//!
//! ```text
//! trouble (problem, place) ──► table ──► remedies ──► sizes at the site ──► product ──► rules ──► cures
//! ```
//!
//! For example, `why` finds that calls from api to pay hold all workers. The row of that problem in the [`table`] begins
//! with moving the call out of a transaction. If there is one, that is the answer, but the call would then happen
//! before a write that can fail, so the [`rules`] allow no edit. If there is none, the answer is a bulkhead, in sizes
//! from half of the workers down. Whether a size helps is decided by running it.
//!
//! A cure looks at the structure of the design and at metrics, never at names. It brings its safeguards even if no promise
//! needs them: retries get idempotency keys, a short queue gets a retry budget, a failover gets synchronous replication.

mod calls;
mod capacity;
mod correctness;
mod effects;
mod events;
mod locks;
mod prescription;
mod redundancy;
#[cfg(test)]
mod rule_tests;
mod rules;
mod sequence;
mod site;
#[cfg(test)]
mod spelling_tests;
mod survey;
mod table;
#[cfg(test)]
mod tests;

use language::edit::{Adviser, Concern, Cure, Evidence, Trouble};
use pattern::statistics::Statistics;

use crate::text::tree::{Claim, Tree};
use crate::{model, text};
use survey::Survey;

pub const ADVISER: Adviser = Adviser { concerns, cures };

/// The promises in the order of their properties, which follow that of recovery.
fn claims(tree: &Tree) -> impl Iterator<Item = &Claim> {
    tree.promises.iter().map(|it| &it.claim).filter(|it| !matches!(it, Claim::Recovers(_)))
}

fn concern(claim: &Claim) -> Concern {
    match claim {
        Claim::Answered { .. }
        | Claim::Succeeds { .. }
        | Claim::Percentile { .. }
        | Claim::Rto(..)
        | Claim::LagBelow(..)
        | Claim::AgeBelow(..)
        | Claim::QueueBelow(..) => Concern::ServiceLevel,
        _ => Concern::Correctness,
    }
}

fn concerns(statements: &[&str]) -> Vec<Concern> {
    let (tree, _) = text::parse(statements, &[]);
    let is_stated = claims(&tree).count() < tree.promises.len();
    [Concern::Recovery { is_stated }].into_iter().chain(claims(&tree).map(concern)).collect()
}

/// A design with errors has no cures.
fn cures(statements: &[&str], troubles: &[Trouble], evidence: &Evidence) -> Vec<Cure> {
    let Ok((tree, model)) = model::read(statements, &[]) else { return Vec::new() };
    let claim = evidence.property.checked_sub(1).and_then(|index| claims(&tree).nth(index));
    let idle = Statistics::default();
    let survey = Survey::new(&tree, &model, claim, evidence, &idle);

    let mut all = troubles.iter().map(|trouble| prescription::cures(statements, &survey, trouble));
    all.find(|cures| cures.iter().any(|cure| !cure.is_question)).unwrap_or_default()
}
