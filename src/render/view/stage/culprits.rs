//! Moves the mark of a violation from those who witnessed the harm to the node that did it.
//!
//! A check names all nodes that its sentence is about, and a history checker knows only clients. The records tell who
//! gave the response that was wrong.

use super::verdict::{Verdict, verdicts_of};
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::record::{EventKind, Record};
use observer::story::{gravest_property, is_client};
use run::Sim;
use run::assessment::Assessment;

/// The verdicts of a run, that of its story first, each with the nodes to mark.
pub fn verdicts(sim: &dyn Sim, assessments: &[Assessment]) -> Vec<Verdict> {
    let mut verdicts = verdicts_of(assessments, sim.labels());
    if verdicts.len() > 1 {
        let gravest = gravest_property(sim, assessments);
        by_key(&mut verdicts, |verdict| u64::from(Some(verdict.index) != gravest));
    }
    // The promises of a design name their blocks themselves.
    if sim.language().is_none() {
        for verdict in verdicts.iter_mut().filter(|verdict| !verdict.nodes.is_empty()) {
            if let Some(nodes) = culprits(sim, verdict) {
                verdict.nodes = nodes;
            }
        }
    }
    verdicts
}

/// `None` if the records tell no more than the check does.
fn culprits(sim: &dyn Sim, verdict: &Verdict) -> Option<Vec<NodeId>> {
    let violation = sim.records().get(verdict.record?.index())?;
    let event = cause(sim, violation)?;
    if let EventKind::Completed(_) = event.what {
        // A server that takes requests itself is its own client.
        let is_remote = is_client(sim, event.node);
        return Some(vec![if is_remote {
            responder(sim, cause(sim, event)?)?
        } else {
            event.node
        }]);
    }

    // Clients are victims, unless the check names one of them first and it has acted itself.
    let first = *verdict.nodes.first()?;
    let servers: Vec<NodeId> =
        verdict.nodes.iter().copied().filter(|node| !is_client(sim, *node)).collect();
    (servers.contains(&first) || servers.contains(&violation.node)).then_some(servers)
}

/// The server whose response a client has received, behind those of other roles that have only passed it on.
fn responder(sim: &dyn Sim, delivery: &Record) -> Option<NodeId> {
    let EventKind::Delivered { from: sender, .. } = delivery.what else { return None };
    let role = |node: NodeId| sim.roles()[node.index()];
    let trigger = cause(sim, delivery).and_then(|sent| cause(sim, sent));
    Some(match trigger.map(|record| record.what) {
        Some(EventKind::Delivered { from, .. })
            if role(from) != role(sender) && !is_client(sim, from) =>
        {
            from
        }
        _ => sender,
    })
}

fn cause<'a>(sim: &'a dyn Sim, record: &Record) -> Option<&'a Record> {
    sim.records().get(record.cause.index())
}
