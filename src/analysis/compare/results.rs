//! Compares the results of two runs: the status of properties, and the answers to clients.

use super::union;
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
    let clients = union(a.names(), b.names()).into_iter();
    clients
        .flat_map(|client| {
            let [a, b] = [a, b].map(|sim| operations(sim, &client));
            let count = a.len().max(b.len());
            let pairs =
                (0..count).map(move |at| (at + 1, [a.get(at).cloned(), b.get(at).cloned()]));
            let different = pairs.filter(|(_, [a, b])| a != b);
            different
                .map(move |(number, sides)| AnswerDifference {
                    client: client.clone(),
                    number,
                    sides,
                })
                .collect::<Vec<_>>()
        })
        .collect()
}

/// The operations of a client up to the cursor, as text.
fn operations(sim: &dyn Sim, client: &str) -> Vec<String> {
    let known = sim.position();
    let of_client = sim.history().iter().filter(|operation| {
        operation.invoked.0 < known && sim.names().of(operation.client) == client
    });
    of_client
        .map(|operation| {
            let answer = operation.answer.as_ref().filter(|(record, _)| record.0 < known);
            match answer {
                Some((_, outcome)) => format!("{}: {outcome}", operation.call),
                None => format!("{}: no response yet", operation.call),
            }
        })
        .collect()
}
