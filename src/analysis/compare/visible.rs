//! Compares runs of two patterns. Their messages and states cannot be compared, so only what users
//! see counts: violated properties, and answers to clients.

use super::Side;
use super::results::operations;
use kernel::history::Outcome;
use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;

/// The first difference that users see.
#[derive(Clone, Debug, PartialEq)]
pub enum VisibleDifference {
    /// A property was violated in one run.
    Violated {
        /// The time of the violation.
        at: Time,
        /// The run.
        side: Side,
        /// The name of the property.
        name: &'static str,
        /// Whether it is a known limitation of the protocol.
        limit: bool,
    },
    /// A client got another answer, or none.
    Answered {
        /// The time of the first answer in either run.
        at: Time,
        /// Its name.
        client: String,
        /// The number of the operation, beginning with 1.
        number: usize,
        /// The answer in each run, in a word or two.
        sides: [&'static str; 2],
    },
}

impl VisibleDifference {
    /// When.
    pub fn at(&self) -> Time {
        match self {
            VisibleDifference::Violated { at, .. } | VisibleDifference::Answered { at, .. } => *at,
        }
    }
}

/// The first difference that users see, up to the cursors.
pub fn visible_difference(a: &dyn Sim, b: &dyn Sim) -> Option<VisibleDifference> {
    let broken = Side::BOTH.into_iter().filter_map(|side| broken([a, b][side.index()], side));
    let all = broken.chain(first_answer_difference(a, b));
    all.min_by_key(VisibleDifference::at)
}

/// The first violation in a run.
fn broken(sim: &dyn Sim, side: Side) -> Option<VisibleDifference> {
    let frame = sim.frame();
    let past = sim.records().entries(0).take_while(|it| it.0 < sim.position() as usize);
    past.map(|it| it.1).find_map(|record| match record.what {
        EventKind::Violated(index) => {
            let it = frame.properties.get(usize::from(index))?;
            Some(VisibleDifference::Violated {
                at: record.at,
                side,
                name: it.name,
                limit: it.excuse().is_some(),
            })
        }
        // The property is not violated.
        _ => None,
    })
}

/// The first operation of a client with another result. A different latency does not count.
fn first_answer_difference(a: &dyn Sim, b: &dyn Sim) -> Option<VisibleDifference> {
    let mut first: Option<VisibleDifference> = None;
    for client in super::union(a.names(), b.names()) {
        let [ours, theirs] = [a, b].map(|sim| answers(sim, &client));
        // If a client has no operation in one run, the answers cannot be compared.
        let pairs = ours.iter().zip(&theirs).enumerate();
        let different = pairs.filter(|(_, (a, b))| a.1 != b.1).map(|(index, (a, b))| {
            VisibleDifference::Answered {
                at: a.0.min(b.0),
                client: client.clone(),
                number: index + 1,
                sides: [a.1, b.1],
            }
        });
        let earliest = different.min_by_key(VisibleDifference::at);
        first = first.into_iter().chain(earliest).min_by_key(VisibleDifference::at);
    }
    first
}

/// The results of a client's operations up to the cursor, with their times.
fn answers(sim: &dyn Sim, client: &str) -> Vec<(Time, &'static str)> {
    let answers = operations(sim, client).map(|(_, answer)| match answer {
        Some((record, outcome)) => (sim.records()[record.index()].at, word(outcome)),
        None => (Time::NEVER, "no response yet"),
    });
    answers.collect()
}

fn word(outcome: &Outcome) -> &'static str {
    match outcome {
        Outcome::Done(_) | Outcome::Listed(_) => "done",
        Outcome::Failed => "failed",
        Outcome::Refused => "refused",
        Outcome::Unknown => "given up",
    }
}
