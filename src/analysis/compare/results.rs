//! Compares the results of two runs: the status of properties, and the answers to clients.

use super::union;
use kernel::history::{Call, Outcome};
use kernel::ids::RecordId;
use run::Sim;
use run::assessment::Assessment;
use run::frame::PropertyStatus;

/// An operation of a client in both runs.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerDifference {
    /// The client's name.
    pub client: String,
    /// The number of the operation among those of its client, beginning with 1.
    pub number: usize,
    /// The request and the answer; `None` if the client did not get that far.
    pub sides: [Option<String>; 2],
}

/// The properties with different results in two runs; `None` if a run's pattern does not have one.
pub fn result_differences(a: &[Assessment], b: &[Assessment]) -> Vec<[Option<Assessment>; 2]> {
    let find = |all: &[Assessment], id| all.iter().find(|it| it.property.id == id).cloned();
    let ours = a.iter().map(|it| [Some(it.clone()), find(b, it.property.id)]);
    let theirs = b.iter().filter(|it| find(a, it.property.id).is_none());
    let pairs = ours.chain(theirs.map(|it| [None, Some(it.clone())]));
    pairs
        .filter(|[a, b]| match (a, b) {
            (Some(a), Some(b)) => {
                a.result != b.result || !alike(&a.property.status, &b.property.status)
            }
            (Some(_), None) | (None, Some(_)) | (None, None) => true,
        })
        .collect()
}

/// Whether two statuses are the same, except for record numbers.
fn alike(a: &PropertyStatus, b: &PropertyStatus) -> bool {
    match (a, b) {
        (PropertyStatus::Violated(a), PropertyStatus::Violated(b)) => {
            (a.at, &a.why) == (b.at, &b.why)
        }
        (a, b) => a == b,
    }
}

/// The operations with different requests or answers, up to the cursors.
pub fn answer_differences(a: &dyn Sim, b: &dyn Sim) -> Vec<AnswerDifference> {
    let mut differences = Vec::new();
    for client in union(a.names(), b.names()) {
        let texts = [a, b].map(|sim| Vec::from_iter(operations(sim, &client).map(describe)));
        for index in 0..texts[0].len().max(texts[1].len()) {
            let sides = texts.each_ref().map(|texts| texts.get(index).cloned());
            if sides[0] != sides[1] {
                differences.push(AnswerDifference {
                    client: client.clone(),
                    number: index + 1,
                    sides,
                });
            }
        }
    }
    differences
}

/// The request of an operation, and its answer if it has one.
type Exchange<'a> = (&'a Call, Option<&'a (RecordId, Outcome)>);

/// The operations of a client up to the cursor.
pub fn operations<'a>(sim: &'a dyn Sim, client: &str) -> impl Iterator<Item = Exchange<'a>> {
    let known = sim.position();
    let of_client = sim.history().iter().filter(move |operation| {
        operation.invoked.0 < known && sim.names().of(operation.client) == client
    });
    of_client.map(move |operation| {
        (&operation.call, operation.answer.as_ref().filter(|(record, _)| record.0 < known))
    })
}

fn describe((call, answer): Exchange) -> String {
    match answer {
        Some((_, outcome)) => format!("{call}: {outcome}"),
        None => format!("{call}: no response yet"),
    }
}
