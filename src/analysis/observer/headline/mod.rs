//! The headline: one sentence about the gravest entry of a [`Story`], and its other entries as numbers.
//!
//! ```text
//! 36 acknowledged records were lost · 7 of 80 requests failed · 1.2 s outage
//! n2 took over after 456 ms · 27 requests succeeded
//! ```
//!
//! It names no faults, which have a list of their own.

mod numbers;
mod sentence;
mod tally;

use std::fmt;

use kernel::ids::RecordId;
use kernel::prose;
use run::Sim;
use run::assessment::Assessment;
use serde::Serialize;

use crate::story::{Fact, Shown, Trigger, declared_results, is_client};
use crate::{Kind, Report, Story, Tone};
pub use numbers::Number;
pub use tally::Summary;

/// The summary of a run up to its cursor. It displays as one line without a full stop, and serializes to the field
/// `headline` of JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Headline {
    pub kind: Kind,
    pub tone: Tone,
    /// How many operations or requests the lead is about, if it counts any.
    pub size: Option<u64>,
    /// The sentence, without a full stop.
    pub lead: String,
    /// The numbers as text, each after a dot: ` · 1.2 s outage`.
    pub detail: String,
    #[serde(skip)]
    pub numbers: Vec<Number>,
    /// The index of the gravest broken property, and the record of its violation.
    #[serde(skip)]
    pub property: Option<usize>,
    #[serde(skip)]
    pub record: Option<RecordId>,
}

struct Writer<'a> {
    story: &'a Story,
    sim: &'a dyn Sim,
}

impl Headline {
    /// The headline at the cursor.
    pub fn of(sim: &dyn Sim, assessments: &[Assessment], report: Option<&Report>) -> Headline {
        Story::of(sim, assessments, report).headline(sim)
    }
}

impl Story {
    pub fn headline(&self, sim: &dyn Sim) -> Headline {
        let writer = Writer { story: self, sim };
        let numbers = writer.numbers();
        Headline {
            kind: self.kind(),
            tone: self.tone,
            size: self.lead().size,
            lead: sim.labels().capital(&writer.sentence()),
            detail: numbers.iter().map(|number| format!(" · {number}")).collect(),
            numbers,
            property: self.broken.as_ref().map(|broken| broken.index),
            record: self.broken.as_ref().and_then(|broken| broken.record()),
        }
    }

    /// What the pattern has done about the harm of the headline, or what it still waits for, as a clause.
    pub fn mechanism(&self, sim: &dyn Sim) -> Option<String> {
        match (&self.result, &self.outcomes[0].fact) {
            (_, Fact::HalfDone(blocks)) => {
                let names = Vec::from_iter(blocks.iter().map(|block| &*self.parts[*block].name));
                Some(format!("the step at {} never happened", prose::list(&names)))
            }
            (Some(result), _)
                if self.headline_result().is_none() && !self.tells_twice(result, sim) =>
            {
                Some(Writer { story: self, sim }.result(result))
            }
            (None, Fact::Kept { awaited: Some(awaited), .. } | Fact::Blocked(awaited)) => {
                Some(message(awaited, sim))
            }
            _ => None,
        }
    }

    /// Whether a result only repeats what the headline and its numbers have counted.
    fn tells_twice(&self, result: &Shown, sim: &dyn Sim) -> bool {
        match (&result.declared.trigger, &self.lead().fact) {
            (Trigger::Outage | Trigger::Backlog, _) => true,
            (Trigger::State(..), Fact::Failures) => {
                result.nodes.iter().all(|node| is_client(sim, *node))
            }
            (trigger, Fact::Harmed(count)) => {
                trigger.is_property() && self.broken.as_ref().is_some_and(|it| it.denies(count))
            }
            _ => false,
        }
    }

    /// The pattern's own sentence for a broken property, in the present tense.
    pub(crate) fn property_clause(&self, sim: &dyn Sim, found: &Assessment) -> Option<String> {
        let nodes = &found.violation.as_ref()?.nodes;
        let shown = Shown::of_property(&declared_results(sim.info()), found, nodes, self.now)?;
        Some(Writer { story: self, sim }.declared(&shown, true))
    }

    /// The declared result in the present tense, or else the violation. It is a step of the list.
    pub fn result_step(&self, sim: &dyn Sim) -> String {
        // The headline has the declared sentence, so the list gives the example.
        let is_event =
            |trigger: &Trigger| matches!(trigger, Trigger::Violated(_) | Trigger::Expected(_));
        let declared = self.result.as_ref().filter(|result| !is_event(&result.declared.trigger));
        match (declared, &self.broken) {
            (Some(result), _) => Writer { story: self, sim }.declared(result, true),
            (None, Some(broken)) => message(&broken.assessment, sim),
            (None, None) => String::new(),
        }
    }
}

/// What the check of a property has reported.
fn message(assessment: &Assessment, sim: &dyn Sim) -> String {
    let violation = assessment.violation.as_ref();
    let text = violation.map_or(assessment.property.name, |it| &it.message);
    sim.labels().phrase(text.trim_end_matches('.'))
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}{}", self.lead, self.detail)
    }
}
