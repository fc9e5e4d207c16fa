//! The parts of the two liveness properties, that every call ends and that calls keep succeeding: what each waits for,
//! how a report describes that wait, what it assumes, and how long it may take.

use super::*;
use crate::retry::Contention;
use common::goodput::{Capacity, Load};
use pattern::odds::{self, both, not};

/// The numbers of the open calls, with their clients. The iterator is lazy, because most events need only the first.
pub(super) fn open_calls<'a>(
    _: &Retry,
    audit: &Audit,
    cluster: &'a Cluster,
) -> impl Iterator<Item = (NodeId, u32)> + use<'a> {
    // Before the first call no node is visited, or the boot of each client would have to look at all others.
    let ids = cluster.ids().take(if audit.has_calls.0 { usize::MAX } else { 0 });
    ids.flat_map(move |id| calls(cluster, id).iter().map(move |call| (id, call.attempt.call)))
}

pub(super) fn call_awaited(_: &Retry, cluster: &Cluster, (id, call): (NodeId, u32)) -> String {
    format!("{} waits for its call {call}", cluster.name(id))
}

pub(super) fn ends_within(params: &Retry, _: &Cluster) -> Duration {
    params.longest_call(0)
}

/// The number of calls that have succeeded. Each new number ends the wait for the previous one.
pub(super) fn next_success(params: &Retry, _: &Audit, cluster: &Cluster) -> Option<u32> {
    Some((1..=params.clients).map(|id| successes(cluster, NodeId(id))).sum())
}

pub(super) fn success_awaited(_: &Retry, cluster: &Cluster, _: u32) -> String {
    format!("clients wait for a call to {} to succeed", cluster.name(THE_SERVER))
}

pub(super) fn successes(cluster: &Cluster, id: NodeId) -> u32 {
    client(cluster, id).map_or(0, |client| client.successes.0)
}

/// An attempt is one request, or a read and a write.
fn requests_per_attempt(params: &Retry) -> u16 {
    if params.contend == Contention::Versions { 2 } else { 1 }
}

/// The server under the clients' calls and as many retries as their budgets allow in the long run.
fn capacity(params: &Retry, network: Network) -> Capacity {
    let share = if retries(params) { params.share } else { Ppm(0) };
    let calls = Load::of(params.clients * requests_per_attempt(params), params.every);
    let sent = calls.plus(share).times(not(params.invalid));
    // Each hop may duplicate requests.
    let load = (0..params.hops).fold(sent, |load, _| load.over(network));
    Capacity { workers: params.workers, service: params.service.1, load }
}

/// Assumes that an attempt fits into its timeout, and that the workers keep up.
pub(super) fn has_capacity(params: &Retry, network: Network) -> Result<(), String> {
    let attempt = (network.round_trip() + params.service.1) * requests_per_attempt(params).into();
    longer("timeout", params.timeout, "an attempt may take", attempt)?;
    capacity(params, network).suffices("workers")
}

/// Time for a restart, a full queue and the reserves of all budgets, and for calls that fail by chance.
pub(super) fn succeeds_within(params: &Retry, cluster: &Cluster) -> Duration {
    let network = cluster.network();
    let hops = params.hops;
    let requests = requests_per_attempt(params);
    let reserves = u64::from(params.clients * requests) * u64::from(params.reserve);
    let backlog = capacity(params, network).drain(u64::from(params.queue) + reserves);

    // A call succeeds if it is valid and passes the services both ways, and the server serves each of its requests.
    let passes = both(not(params.invalid), network.all_arrive(2 * (hops - 1)));
    let served = both(not(params.errors), network.all_arrive(2));
    let success = (0..requests).fold(passes, |chance, _| both(chance, served));
    let unlucky_calls = params.every * (odds::attempts(success) + 1);

    params.start.1.max(params.restart) + backlog + unlucky_calls + params.timeout * hops.into()
}
