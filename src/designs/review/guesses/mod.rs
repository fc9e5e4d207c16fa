//! Tests the results of a review against the opposite of each [guess](language::assumptions) that they may rest on.
//!
//! Say that an import assumes that `api` fails without `ads`, and that both have one node. The review finds two single
//! points of failure, and each is a `case`. A `trial` applies the answer `api:ads.call=optional`, takes `ads` down again, and
//! no longer finds that cause. So the finding about `ads` depends on a guess, which becomes one of the `questions`. No guess
//! lies between the users and `api`, so that finding follows from the files.
//!
//! There are two rounds, each with a budget of runs. The first tries the likeliest guesses of each case. The second takes
//! the cases that still stand, and tries their other guesses and mixes of them, since a block can be needed along two
//! guessed paths. A case is untested if the budget leaves it out, a guess has no opposite, or only some seeds show it.

mod case;
mod guess;
mod questions;
#[cfg(test)]
mod tests;
mod trial;
pub(crate) mod users;
pub(crate) mod words;

use kernel::lists::PushNew;
use kernel::order::by_key;
use language::Toolkit;
use scenario::Scenario;

pub(crate) use case::{Case, Standing};
pub use language::assumptions::Answer;
pub(crate) use questions::ask;
pub use questions::{Choice, Question};
pub use trial::{Outcome, Trial, run};
pub use words::caveat;

use crate::faults::Table;
use crate::findings::{self, Basis};
use trial::Check;

/// The runs that a round may take in any case. In a larger review, it may take half as many as there are single faults.
const LEAST_BUDGET: usize = 200;

/// Records an answer in the design of a scenario. The error says why it does not fit.
pub fn apply_answer(scenario: &mut Scenario, answer: &Answer) -> Result<(), String> {
    let toolkit = Toolkit::of(scenario.pattern).ok_or("This pattern has no design to edit")?;
    let statements = (toolkit.answer)(&crate::restate::lines(scenario), answer)?;
    scenario.set_statements(&statements.join("\n")).map(drop)
}

/// The trials that a complete table needs next. Once it has [recorded](Table::record) their outcomes, there may be more.
pub fn trials(table: &Table) -> Vec<Trial> {
    if !table.plan.model.has_assumptions() {
        return Vec::new();
    }
    let cases = findings::cases(table);

    // Every case gets its first trial before any gets its second.
    let mut likely = Vec::new();
    for case in &cases {
        let ranked = (0..).zip(case.likely_variants(&table.plan));
        likely.extend(ranked.map(|(rank, answers)| (rank, case, answers)));
    }
    by_key(&mut likely, |(rank, ..)| *rank);
    let first = within_budget(table, likely.into_iter().map(|(_, case, answers)| (case, answers)));
    let is_open = |trial: &Trial| table.outcomes.iter().all(|outcome| outcome.trial != *trial);
    if first.iter().any(is_open) {
        return first.into_iter().filter(is_open).collect();
    }

    // The second round must not change as its own outcomes arrive.
    let known: Vec<Outcome> =
        table.outcomes.iter().filter(|outcome| first.contains(&outcome.trial)).cloned().collect();
    let mut remaining = Vec::new();
    for case in cases.iter().filter(|case| case.cause.is_some()) {
        if case.standing(&table.plan, &known).basis == Basis::Untested {
            let variants = case.all_variants(&table.plan).into_iter();
            let new =
                variants.filter(|answers| trial::effect(&known, answers, case.cell).is_none());
            remaining.extend(new.map(|answers| (case, answers)));
        }
    }
    within_budget(table, remaining.into_iter()).into_iter().filter(is_open).collect()
}

/// One trial for each variant of the design, with the first checks that fit into a round.
fn within_budget<'a>(
    table: &Table,
    wanted: impl Iterator<Item = (&'a Case, Vec<String>)>,
) -> Vec<Trial> {
    let budget = (table.singles() / 2).max(LEAST_BUDGET);
    let mut trials: Vec<Trial> = Vec::new();
    let mut checks = 0;
    for (case, answers) in wanted {
        // Each trial also runs once without a fault.
        if checks + trials.len() >= budget {
            break;
        }
        let index = trials.iter().position(|trial| trial.answers == answers).unwrap_or_else(|| {
            trials.push(Trial { answers, checks: Vec::new() });
            trials.len() - 1
        });

        if trials[index].checks.push_new(Check::of(table, case.cell)) {
            checks += 1;
        }
    }
    trials
}
