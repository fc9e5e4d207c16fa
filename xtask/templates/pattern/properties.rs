//! What Skeleton guarantees.

use super::{Disk, Node, Sending, Skeleton, THE_RECEIVER, THE_SENDER};
use pattern::prelude::*;

/// What the checks remember of the run. Unlike the state of nodes, it survives crashes and lost disks.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How many messages the receiver had accepted after its last event.
    taken: u32,
    /// The number of the last of them, and the event in which it was accepted.
    last: Option<(u32, RecordId)>,
}

properties! {
    pub(super) const PROPERTIES: [Property<Skeleton>];

    /// No message is accepted twice
    "taken-once" from "Write the paper and its section here": always(taken_once)
        .exercised_when(|_, audit, _, _| audit.last.is_some()).until_then("no message has been accepted");

    /// Every message is accepted and acknowledged
    "delivered" from "Write the paper and its section here":
        each(outstanding: undelivered, sentence: awaited, within: within);
}

/// Runs after each event. It judges what the receiver has done, not whether its safeguard is on.
fn taken_once(_: &Skeleton, audit: &mut Audit, cluster: &Cluster<Skeleton>, id: NodeId) -> Verdict {
    let Disk { number, taken } = *cluster.disk(id);
    if id != THE_RECEIVER || taken <= std::mem::replace(&mut audit.taken, taken) {
        return Ok(());
    }
    match audit.last.replace((number, cluster.record)) {
        Some((last, earlier)) if number <= last => {
            let why = format!("{} has accepted a message a second time", cluster.name(id));
            cluster.violation_since(why, Some(earlier))
        }
        _ => Ok(()),
    }
}

/// The outstanding work: the numbers of the messages that are not both accepted and acknowledged.
fn undelivered(_: &Skeleton, _: &Audit, cluster: &Cluster<Skeleton>) -> Vec<u32> {
    let (sent, accepted) = (cluster.disk(THE_SENDER).number, cluster.disk(THE_RECEIVER).taken);
    let waits = matches!(cluster.node(THE_SENDER), Some(Node::Sender(Sending::Waiting)));
    let acknowledged = sent - u32::from(waits);
    collect(accepted.min(acknowledged) + 1..=sent)
}

fn awaited(_: &Skeleton, cluster: &Cluster<Skeleton>, number: u32) -> String {
    let (sender, receiver) = (cluster.name(THE_SENDER), cluster.name(THE_RECEIVER));
    format!("message {number} of {sender} is not accepted and acknowledged by {receiver}")
}

/// The allowance of a message on the default network: a fault may have hit an attempt just before it was
/// repaired. Allowances grow by themselves on a network that is slow or loses messages.
fn within(params: &Skeleton) -> Duration {
    params.retry_timeout * 4 + secs(1)
}
