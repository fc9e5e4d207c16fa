//! Parts of the figures about load: a worker pool drawn as a row with its queue, a time axis that grows with the run,
//! and captions for a server that does not respond.

use super::pool::Pool;
use super::steps::stopped;
use pattern::figure::pools::{Body, Row};
use pattern::figure::{Chip, Fill, Hue};
use pattern::prelude::*;

/// The most requests of a queue that a figure has room for.
const QUEUED_MAX: usize = 24;
/// The lengths through which a time axis grows before it reaches `AXIS_MAX`.
const AXES: [Duration; 4] = [ms(2_500), secs(4), secs(6), secs(9)];
/// The interval in which arrivals are counted.
pub const BIN: Duration = ms(100);
/// The greatest length of an axis.
pub const AXIS_MAX: Duration = secs(14);
/// For how long a figure counts what has gone wrong.
pub const RECENT: Duration = secs(2);

const UNREACHABLE: &str = "is unreachable";

/// A pool as a row: its workers, its queue, and a count of both. `body` draws one request.
pub fn row<J>(node: NodeId, label: &str, pool: &Pool<J>, body: &dyn Fn(&J) -> Body) -> Row {
    let size = pool.size();
    let mut row = idle(node, label, size);
    let mut busy = 0;
    for (worker, job) in pool.busy() {
        row.workers[usize::from(worker)] = Some(body(job));
        busy += 1;
    }

    let waiting = pool.waiting().len() as u32;
    row.status = format!("{busy}/{size} busy, {waiting} queued|{busy}/{size} busy|{busy}/{size}");
    row.queue = Some((collect(pool.waiting().iter().take(QUEUED_MAX).map(body)), waiting));
    row
}

/// The row of a pool whose node is down.
pub fn idle(node: NodeId, label: &str, size: u16) -> Row {
    Row {
        node,
        label: label.into(),
        state: None,
        workers: vec![None; size.into()],
        queue: Some((Vec::new(), 0)),
        status: String::new(),
        notice: None,
    }
}

/// A solid chip.
pub fn solid(text: impl Into<String>, hue: Hue) -> Chip {
    Chip::new(text, hue, Fill::Solid)
}

/// The length of the time axis: the shortest of which the run fills less than nine tenths, or else `AXIS_MAX`.
pub fn axis(now: Time) -> Duration {
    AXES.into_iter().find(|length| now.0 < length.0 / 10 * 9).unwrap_or(AXIS_MAX)
}

/// Why a node does not respond to a caller, as the rest of a sentence about it.
pub fn silence<P: Pattern>(
    cluster: &Cluster<P>,
    caller: NodeId,
    id: NodeId,
) -> Option<&'static str> {
    let is_cut = cluster.is_cut(caller, id) || cluster.is_cut(id, caller);
    stopped(cluster, id).or(is_cut.then_some(UNREACHABLE))
}

/// A sentence about a node that serves clients, if it is silent or cut off from some. Clients are the last nodes.
pub fn outage<P: Pattern>(cluster: &Cluster<P>, id: NodeId, clients: u16) -> Option<String> {
    let name = cluster.name(id);
    if let Some(why) = silence(cluster, id, id) {
        return Some(format!("{name} {why}, and cannot respond to requests"));
    }

    let client_ids = cluster.ids().rev().take(clients.into());
    let cut =
        collect(client_ids.filter(|client| silence(cluster, id, *client) == Some(UNREACHABLE)));
    match cut[..] {
        [] => None,
        [client] => Some(format!(
            "{} is cut off from {name}, so its requests get no response",
            cluster.name(client)
        )),
        _ => Some(format!(
            "{} clients are cut off from {name}, so their requests get no response",
            cut.len()
        )),
    }
}
