//! The headline: one sentence about the gravest entry of a [`Story`], and its other entries as numbers.
//!
//! ```text
//! 36 acknowledged records were lost, as acks=1 allows · 7 of 80 requests failed · 1.2 s outage
//! n2 took over after 456 ms · 27 requests succeeded
//! ```
//!
//! It names no faults, which have a list of their own.

mod numbers;
mod sentence;

use std::fmt;

use kernel::ids::RecordId;
use kernel::prose;
use pattern::labels::Labels;
use run::Sim;
use run::assessment::Assessment;
use serde::Serialize;

use crate::story::{Fact, Trigger};
use crate::{Kind, Report, Story, Tone};
pub use numbers::Number;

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
    /// The headline at the cursor, with the labels that pictures give to nodes.
    pub fn of(sim: &dyn Sim, assessments: &[Assessment], report: Option<&Report>) -> Headline {
        Story::of(sim, assessments, report).headline(sim, sim.labels())
    }
}

impl Story {
    pub fn headline(&self, sim: &dyn Sim, labels: &Labels) -> Headline {
        let writer = Writer { story: self, sim };
        let mut numbers = writer.numbers();
        numbers.iter_mut().for_each(|number| number.label = labels.substitute(&number.label));
        Headline {
            kind: self.kind(),
            tone: self.tone,
            size: self.lead().size,
            lead: labels.sentence(&prose::sentence_case(&writer.sentence(), sim.names())),
            detail: numbers.iter().map(|number| format!(" · {number}")).collect(),
            numbers,
            property: self.broken.as_ref().map(|broken| broken.index),
            record: self.broken.as_ref().and_then(|broken| broken.record()),
        }
    }

    /// What the pattern has done about the harm of the headline, or what it still waits for. It has the names of nodes.
    pub fn mechanism(&self, sim: &dyn Sim) -> Option<String> {
        match (&self.result, &self.outcomes[0].fact) {
            (_, Fact::HalfDone(blocks)) => {
                let names = Vec::from_iter(blocks.iter().map(|block| &*self.parts[*block].name));
                Some(format!("The step at {} never happened", prose::list(&names)))
            }
            // The numbers have the outage.
            (Some(result), _) if result.declared.trigger == Trigger::Outage => None,
            (Some(result), _) if self.headline_result().is_none() => {
                Some(Writer { story: self, sim }.result(result))
            }
            (None, Fact::Kept { awaited: Some(awaited), .. }) => Some(message(awaited).into()),
            _ => None,
        }
    }

    /// The first violation, if the headline counts such cases.
    pub fn example(&self) -> Option<&str> {
        let broken = self.broken.as_ref().filter(|broken| broken.times > 0)?;
        (!self.quotes_violation()).then(|| message(&broken.assessment))
    }

    /// The pattern's own sentence for the broken property, in the present tense.
    pub(crate) fn property_clause(&self, sim: &dyn Sim) -> Option<String> {
        let result = self.result.as_ref().filter(|result| result.declared.trigger.is_property())?;
        Some(Writer { story: self, sim }.declared(result, true))
    }

    /// The declared result in the present tense, or else the violation, with the names of nodes. It is a step of the list.
    pub fn result_step(&self, sim: &dyn Sim) -> String {
        // The headline has the declared sentence, so the list gives the example.
        let is_event =
            |trigger: &Trigger| matches!(trigger, Trigger::Violated(_) | Trigger::Expected(_));
        let declared = self.result.as_ref().filter(|result| !is_event(&result.declared.trigger));
        match (declared, &self.broken) {
            (Some(result), _) => Writer { story: self, sim }.declared(result, true),
            (None, Some(broken)) => message(&broken.assessment).into(),
            (None, None) => String::new(),
        }
    }

    /// Whether the sentence is the message of the violation, or the pattern's own words for it.
    fn quotes_violation(&self) -> bool {
        match self.headline_result() {
            Some(result) => result.declared.trigger.is_property(),
            None => {
                matches!(self.lead().fact, Fact::Broken)
                    && self.broken.as_ref().is_some_and(|it| it.times <= 1 && !it.is_past())
            }
        }
    }
}

fn message(assessment: &Assessment) -> &str {
    let violation = assessment.violation.as_ref();
    violation.map_or(assessment.property.name, |it| &it.message).trim_end_matches('.')
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}{}", self.lead, self.detail)
    }
}
